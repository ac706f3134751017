package diagnose

// Advice is a next step that a finding brings along.
//
// Deprecated: steps come from playbooks; use playbooks.Set.Next.
type Advice struct {
	// Safety is the most that the text asks to touch; empty when it only looks.
	Safety Safety `json:"safety,omitempty"`
	Title  string `json:"title"`
	Text   string `json:"text"`
	// Avoid says what not to do, Why the reason.
	Avoid string `json:"avoid,omitempty"`
	Why   string `json:"why,omitempty"`
}

// Safety says what an [Advice] touches.
//
// Deprecated: use playbooks.Safety.
type Safety string

// What an [Advice] may touch.
//
// Deprecated: use playbooks.ChangeClient, ChangeBroker and Restart.
const (
	TouchesClient Safety = "change-client"
	TouchesBroker Safety = "change-broker"
	Restarts      Safety = "restart"
)

// Kinds of log lines in older evidence files.
//
// Deprecated: no line is recognised as one of these any more.
const (
	LogBrokerStarved   LogKind = "broker-starved"
	LogConsumptionHalt LogKind = "consumption-halt"
	LogPollGap         LogKind = "poll-gap"
	LogProcessPause    LogKind = "process-pause"
	LogProcessStart    LogKind = "process-start"
	LogSharedAddress   LogKind = "shared-address"
)

// SignalPollIdle is a consumer's poll-idle-ratio-avg in older evidence files.
//
// Deprecated: it is no longer collected.
const SignalPollIdle Signal = "client.poll_idle_ratio"

// Habit is the former name of [Schedule].
//
// Deprecated: use [Schedule].
type Habit = Schedule
