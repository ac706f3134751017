package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Process is what a consumer's process did around its drop.
type Process string

// The things that a process can be seen to do.
const (
	Ended        Process = "ended"
	Froze        Process = "froze"
	StoppedPolls Process = "stopped polling"
	KeptPolling  Process = "kept polling"
)

// readProcess reads what the member's process did while the coordinator waited for it.
func (g group) readProcess(f *Features) {
	wait := f.lastSession()

	for _, client := range g.facts.Evidence.Clients {
		if client.ClientID == f.Member.ClientID && f.Process == "" {
			f.Process = readClient(client, f, wait)
		}
	}

	for _, pod := range g.facts.Evidence.PodList {
		if pod.IP == diagnose.MemberAddress(f.Member.Host) && rose(pod.Signals[diagnose.SignalPodRestarts], wait) {
			f.Process = Ended
		}
	}
}

// readClient compares the age of a client's last poll with that of its last heartbeat. A process that lives sends
// heartbeats without polling, one without a network polls without heartbeats, and a frozen one does neither.
func readClient(client diagnose.Client, f *Features, wait timeline.Span) Process {
	for _, start := range listSamples(client, diagnose.SignalClientStart) {
		if at := time.Unix(int64(start.V), 0); at.After(wait.From) && at.Before(wait.To.Add(comesBackWithin)) {
			return Ended
		}
	}

	polls := listSamples(client, diagnose.SignalLastPoll)
	beats := listSamples(client, diagnose.SignalLastHeartbeat)
	late := min(10*time.Second, f.Session.Duration*2/3).Seconds()

	var seen Process
	for _, poll := range polls {
		beat := slices.IndexFunc(beats, func(s diagnose.Sample) bool { return s.T.Equal(poll.T) })
		if beat < 0 || !wait.Holds(poll.T) {
			continue
		}

		switch beatAge := beats[beat].V; {
		case poll.V-beatAge >= late:
			return StoppedPolls
		case beatAge-poll.V >= late:
			seen = KeptPolling
		case beatAge >= late:
			seen = Froze
		}
	}

	if seen == "" && missedScrapes(polls, timeline.Span{From: f.Out.From.Add(-heartbeat), To: f.Out.To}) {
		return Froze
	}

	return seen
}

func listSamples(client diagnose.Client, signal diagnose.Signal) facts.Chain {
	return slices.Concat(facts.Chains(client.Signals[signal])...)
}

// missedScrapes reports whether a target that was scraped before and after a span didn't answer in some of it.
func missedScrapes(samples facts.Chain, span timeline.Span) bool {
	var times []time.Time
	for _, sample := range samples {
		times = append(times, sample.T)
	}

	usual := facts.MedianGap(times)
	for i := 1; i < len(times); i++ {
		if gap := (timeline.Span{From: times[i-1], To: times[i]}); gap.Length() > usual*5/2 && overlap(gap, span) {
			return true
		}
	}

	return false
}

// rose reports whether a counter rose in a span, or was scraped higher soon after it.
func rose(metric diagnose.Metric, span timeline.Span) bool {
	span.To = span.To.Add(comesBackWithin)

	for _, chain := range facts.Chains(metric) {
		for i := 1; i < len(chain); i++ {
			if chain[i].V > chain[i-1].V && span.Holds(chain[i].T) {
				return true
			}
		}
	}

	return false
}
