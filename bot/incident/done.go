package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Done is a playbook step that somebody did, answered or skipped.
type Done struct {
	Class diagnose.Class `json:"class"`
	Step  string         `json:"step"`
	Title string         `json:"title"`
	By    string         `json:"by"`
	ByID  string         `json:"by_id,omitempty"`
	At    time.Time      `json:"at"`
	// Occurrence and Subject say which trouble the card was about.
	Occurrence int     `json:"occurrence,omitempty"`
	Subject    Subject `json:"subject,omitzero"`

	// Question is what the step asked, if anything. Found puts the Answer into words, as a clause for the card. Loss is
	// the lost consumer that the question was about, and WithdrawnBy who has taken the answer back.
	Question    string               `json:"question,omitempty"`
	Answer      diagnose.Answer      `json:"answer,omitzero"`
	Found       string               `json:"found,omitempty"`
	Loss        diagnose.EarlierLoss `json:"loss,omitzero"`
	WithdrawnBy string               `json:"withdrawn_by,omitempty"`

	// Wait is how long the step's effect may take to show, and 0 for a step that isn't judged. Restarts says that the
	// step only restarts something, and StopsConsumers that it restarts the consumers, as any change to them does.
	Wait           time.Duration `json:"wait,omitempty"`
	Restarts       bool          `json:"restarts,omitempty"`
	StopsConsumers bool          `json:"stops_consumers,omitempty"`

	// Before and After are the figure that the step should improve, when it was done and when it was Judged.
	Before string    `json:"before,omitempty"`
	After  string    `json:"after,omitempty"`
	Judged time.Time `json:"judged,omitzero"`
	// Worked says that the trouble ended with the step, and Uncredited that it ended without a sign that the step did
	// that. Passed says that the step had its direct effect, which Saw describes, although the trouble goes on.
	Worked     bool   `json:"worked,omitempty"`
	Uncredited bool   `json:"uncredited,omitempty"`
	Passed     bool   `json:"passed,omitempty"`
	Saw        string `json:"saw,omitempty"`
	// Later is the last change between the step and its judgement, and LastStopped the last check until then that
	// found the group stopped. Either can show that something else has helped.
	Later       *diagnose.Change `json:"later,omitempty"`
	LastStopped time.Time        `json:"last_stopped,omitzero"`
}

// Pending reports whether the bot has yet to judge the step.
func (d Done) Pending() bool { return d.Wait > 0 && d.Judged.IsZero() }

// HasFailed reports whether the step was judged, and the trouble went on.
func (d Done) HasFailed() bool { return !d.Judged.IsZero() && !d.Worked && !d.Uncredited }

// maxDone bounds the steps that an incident keeps.
const maxDone = 50

// StepDone says that somebody did, answered or skipped the card's step. Count is how many steps were done when the
// button was made, so that two presses count as one.
type StepDone struct {
	Done
	Count   int
	Skipped bool
}

func (e StepDone) apply(m *move) {
	state := &m.state
	lead := state.Lead()
	_, wasAsked := state.FindOpenQuestion(FindAskingStep(e.Step))
	isOfCard := !lead.IsWaiting() && (lead.Advised().Primary().Class == e.Class || wasAsked)
	if !isOfCard || len(state.DoneSteps()) != e.Count || len(state.Done) >= maxDone {
		return
	}

	step := e.Done
	step.At, step.Occurrence = m.now, state.Occurrence

	if e.Skipped {
		step = Done{Class: e.Class, Step: e.Step, Title: e.Title, By: e.By, ByID: e.ByID, At: m.now, Occurrence: state.Occurrence}
		state.Skipped = keepLast(state.Skipped, step, maxDone)
		m.log(Entry{What: StepSkipped, By: e.By, Step: &step})
		return
	}

	if loss := state.describeShownLoss(); e.Question != "" && loss.Times > 0 {
		step.Loss = loss
	}
	step.Subject = lead.Subject
	step.Before = lead.describeMeasure(*lead.Advised(), e.Class)

	state.Done = append(slices.Clip(state.Done), step)
	m.log(Entry{What: StepTaken, By: e.By, Step: &step})

	m.checkWithin(time.Minute)
	m.checksNow = step.isClue()
}

// DoneSteps returns the ids of the steps in the card's playbook that count as done or skipped.
func (s State) DoneSteps() (ids []string) {
	for _, step := range slices.Concat(s.Done, s.Skipped) {
		if s.countsAsDone(step) {
			ids = append(ids, step.Step)
		}
	}
	return ids
}

// countsAsDone is false for a step of another occurrence, cause or lost consumer, for an answer that was taken back,
// and for a cache's slots that were raised by too little.
func (s State) countsAsDone(step Done) bool {
	lead := s.Lead()
	if lead.IsWaiting() {
		return false
	}

	advised := lead.Advised().Primary()
	isOfPlaybook := step.Occurrence == s.Occurrence && (step.Class == advised.Class || lead.survivesNewClass(step, advised))

	if step.Loss.Times > 0 {
		shown := eviction.Describe(advised)
		isSameLoss := step.Subject == lead.Subject && eviction.IsSameLoss(step.Loss, shown)
		isSeparateLoss := shown.First.After(step.At) && lead.Episode.Losses.Gap == 0
		isOfPlaybook = (isSameLoss || (isOfPlaybook && !isSeparateLoss)) && !eviction.HitsOthers(shown, step.Loss)
	}

	fellShort := step.HasFailed() && step.Class.Is(diagnose.FullCache) && lead.Episode.Fix.ChangesSetting()
	return isOfPlaybook && !fellShort && step.WithdrawnBy == ""
}

// survivesNewClass reports whether a step still counts after the cause of a loss has changed. What a log says stays
// true, and the steps for a session timeout hold when that turns out to be a dead process.
func (c *Case) survivesNewClass(step Done, advised diagnose.Finding) bool {
	isRenamed := step.Class == diagnose.SessionTimeout && advised.Class == diagnose.ProcessGone
	lost := advised.Dropout().At
	return (isRenamed || (step.isChoice() && !lost.IsZero())) && step.Subject == c.Subject && step.At.After(lost)
}

// describeMeasure returns the figure that a step should improve: a group's lag, or the strongest observation of a class.
func (c *Case) describeMeasure(diagnosis diagnose.Diagnosis, class diagnose.Class) string {
	if !c.Episode.Stopped.IsZero() || c.Last.isBehind() {
		return "lag " + say.Count(c.Last.lag())
	}

	for _, finding := range diagnosis.Findings {
		if finding.Class == class {
			return verdictOf(finding, c.Last.At).Observed
		}
	}
	return ""
}

// CheckBy returns when the next step has to be judged, and zero if none awaits that.
func (s State) CheckBy() (at time.Time) {
	for _, step := range s.Done {
		if step.Pending() {
			at = timeline.EarliestKnown(at, step.At.Add(step.Wait))
		}
	}
	return at
}

// judgeSteps judges the steps that were done for a case, once it is better or they clearly weren't enough. Only a step
// that wasn't enough gets a reply, because the incident's end gets one anyway.
func (m *move) judgeSteps(c *Case, e Checked) {
	state := &m.state
	state.Done = slices.Clone(state.Done)

	for i := range state.Done {
		step := &state.Done[i]
		isOfCase := step.Subject == c.Subject || (step.Subject.IsOfBrokers() && c.Subject.IsOfBrokers())

		switch {
		case !step.Pending() || !isOfCase:
		case step.Occurrence != state.Occurrence:
			step.Wait = 0
		case c.judgeStep(step, e, m.now):
			m.log(Entry{What: StepChecked, By: step.By, Step: new(*step)})

			fallsBehind := c.Last.State == diagnose.Unhealthy && c.Last.isBehind() && c.Last.Sign.PerMinute > 0
			if step.HasFailed() || fallsBehind {
				m.reply(Say{Line: LineStep, Step: new(*step)})
			}
		}
	}
}

// judgeStep reports whether it could judge the step.
func (c *Case) judgeStep(step *Done, e Checked, now time.Time) bool {
	// A group commits within a session timeout, a rebalance and a commit interval of the restart that helps it.
	const restartShowsWithin = time.Minute

	episode := &c.Episode
	diagnosis := e.Diagnosis
	isWaitOver := !now.Before(step.At.Add(step.Wait))
	hasRecovered := episode.IsTroubled() && episode.Ended.After(step.At)
	isFixed := !episode.Fix.At.IsZero()
	passesOwnTest := slices.Contains(e.Worked, step.Step) && diagnosis.At.After(step.At)

	// A fault that comes and goes has to stay away for the whole wait.
	isDue := isWaitOver || step.Class.Is(diagnose.Continuous) || (step.Restarts && hasRecovered)
	isBetter := isFixed || (isDue && c.isBetterSince(step.At) && (passesOwnTest || hasRecovered))
	hasFailed := (isWaitOver && !c.isUnsettledSince(step.At)) || c.isEvictedDespite(*step)
	if !isBetter && !hasFailed {
		return false
	}

	step.Judged, step.LastStopped = now, episode.Stop.Seen
	step.After = c.describeMeasure(diagnosis, step.Class)
	step.Later = changelog.FindLastChange(diagnosis, step.At)

	isSeen := !slices.Contains(e.Unseen, step.Step)
	deservesCredit := isSeen && (isFixed || (step.Later == nil && step.LastStopped.Sub(step.At) < restartShowsWithin))
	step.Worked = isBetter && deservesCredit
	step.Uncredited = isBetter && !deservesCredit
	step.Passed = !isBetter && passesOwnTest && isSeen

	if members := c.Last.Traits.Members; step.Passed && members > 0 {
		step.Saw = "the group has " + say.Plural(members, "member", "members")
	}
	if step.Passed {
		step.Saw = cmp.Or(findRuledOut(diagnosis, step.Class), step.Saw)
	}
	return true
}

func (c *Case) isBetterSince(at time.Time) bool {
	episode := &c.Episode
	readsAgain := episode.Stop.Resumed.After(at) && episode.Level < Outage
	return !episode.IsTroubled() || (!episode.Stop.Holds() && (episode.IsWell() || readsAgain))
}

// isUnsettledSince reports whether it is too early to call a step failed: health can't be measured, or a loop's next
// eviction is still due.
func (c *Case) isUnsettledSince(at time.Time) bool {
	isUnmeasured := c.Episode.IsTroubled() && (c.Blind != "" || c.Last.State == diagnose.HealthUnknown)
	awaitsEviction := c.Last.isLooping() && c.Episode.Losses.Last.Before(at)
	awaitsRecovery := c.IsInTrouble() && c.Episode.IsWell()
	return isUnmeasured || awaitsEviction || awaitsRecovery
}

// DoneWithin is how long before pressing Done somebody may have carried a step out.
const DoneWithin = 10 * time.Minute

// isEvictedDespite reports whether evictions go on after a step. If the consumers were seen to restart for it, any
// eviction of the new ones counts. Otherwise an early one may be of a batch that began before the step.
func (c *Case) isEvictedDespite(step Done) bool {
	losses := &c.Episode.Losses
	if restart := losses.Evictions.Restart; step.StopsConsumers && restart.At.After(step.At.Add(-DoneWithin)) {
		return restart.Relapses > 0 && losses.Evictions.Last.After(step.At)
	}

	changed := timeline.Later(losses.Restarted, step.At)
	return c.Last.isLooping() && losses.Last.After(changed.Add(losses.findGrace()))
}
