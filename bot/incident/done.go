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

// This file judges whether a playbook step that somebody did has helped. The step has worked if its effect is seen, and
// the subject is measured to be better soon after. It has failed if the subject is no better when the playbook's
// waiting time is over, or if the evictions go on.

// Done is a playbook step that somebody did.
type Done struct {
	Class diagnose.Class `json:"class"`
	Step  string         `json:"step"`
	Title string         `json:"title"`
	By    string         `json:"by"`
	// ByID is the same person's id in Slack.
	ByID string    `json:"by_id,omitempty"`
	At   time.Time `json:"at"`
	// Question is what the step asked, if it asked anything. Found puts the Answer into words, as a clause for the
	// card. For the answer Unknown, Found says what the person couldn't tell.
	Question string          `json:"question,omitempty"`
	Answer   diagnose.Answer `json:"answer,omitzero"`
	Found    string          `json:"found,omitempty"`
	// Loss identifies the lost consumer that the step's question was about, such as what its log says. It is zero if
	// the card wasn't about a lost consumer.
	Loss diagnose.EarlierLoss `json:"loss,omitzero"`
	// WithdrawnBy is who took the answer back, which opens the step again.
	WithdrawnBy string `json:"withdrawn_by,omitempty"`
	// Occurrence, Subject and Urgency record what the card was about when the step was done: which spell of trouble
	// (see [State.Occurrence]), which group, and how urgent it was.
	Occurrence int              `json:"occurrence,omitempty"`
	Subject    Subject          `json:"subject,omitzero"`
	Urgency    diagnose.Urgency `json:"urgency,omitempty"`
	// Wait is how long the step's effect may take to show. It is 0 for a step that isn't judged.
	Wait time.Duration `json:"wait,omitempty"`
	// Restarts says that the step only restarts something. A restart can end an outage, but doesn't keep the fault from
	// coming back.
	Restarts bool `json:"restarts,omitempty"`
	// StopsConsumers says that the step restarts the group's consumers, as any change to their settings or code does.
	StopsConsumers bool `json:"stops_consumers,omitempty"`
	// Before and After are the figure that the step should improve, in words such as "lag 1,200". Before is from when
	// the step was done, and After from when it was judged.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// Judged is when the step was judged, and Worked is the result.
	Judged time.Time `json:"judged,omitzero"`
	Worked bool      `json:"worked,omitempty"`
	// Uncredited says that the trouble ended after the step, but nothing shows that the step ended it.
	Uncredited bool `json:"uncredited,omitempty"`
	// Passed says that the step had the direct effect that the playbook tests for, although the trouble goes on. For
	// example, the consumers were started but commit nothing. Saw is what the bot observed, such as "the group has 3
	// members".
	Passed bool   `json:"passed,omitempty"`
	Saw    string `json:"saw,omitempty"`
	// Later is the last change, such as a deploy, that came between the step and its judgement. That change may be what
	// helped, so the step gets no credit.
	Later *diagnose.Change `json:"later,omitempty"`
	// LastStopped is the last check, up to the step's judgement, that found the group stopped. If that is long after
	// the step, the step isn't what got the group going.
	LastStopped time.Time `json:"last_stopped,omitzero"`
}

// Pending reports whether the bot has yet to judge if a playbook step that somebody marked as done in Slack has helped.
// It is false for a step that has no waiting time for its effect.
func (d Done) Pending() bool { return d.Wait > 0 && d.Judged.IsZero() }

func (s *State) isOfOccurrence(d Done) bool { return d.Occurrence == s.Occurrence }

// DoneSteps returns the ids of the steps in the card's playbook that people have marked as done or skipped during the
// present spell of trouble. A step is left out if its answer was taken back, or if it has to be done again.
func (s State) DoneSteps() []string {
	var ids []string
	for _, step := range slices.Concat(s.Done, s.Skipped) {
		if s.isDoneForCard(step) {
			ids = append(ids, step.Step)
		}
	}
	return ids
}

// isDoneForCard reports whether a step that somebody did still counts as done in the playbook that the card shows now.
// It doesn't if it was for another occurrence, cause or lost consumer, if its answer was taken back, or if it has to be
// done again.
func (s *State) isDoneForCard(step Done) bool {
	isOfPlaybook := s.isOfOccurrence(step) && (step.Class == s.advisedClass() || s.survivesNewClass(step))
	if step.Loss.Times > 0 {
		isOfLoss := s.isAboutShownLoss(step) || (isOfPlaybook && !s.showsSeparateLoss(step))
		isOfPlaybook = isOfLoss && !eviction.HitsOthers(s.describeShownLoss(), step.Loss)
	}

	return isOfPlaybook && !s.fellShort(step) && step.WithdrawnBy == ""
}

// survivesNewClass reports whether a playbook step still counts as done after the diagnosis has changed its mind about
// why a consumer was lost. An answer about what the consumer's log says stays true whatever the cause. And all steps
// for a session timeout stay done when the timeout turns out to be a dead process.
func (s *State) survivesNewClass(step Done) bool {
	isRenamed := step.Class == diagnose.SessionTimeout && s.advisedClass() == diagnose.ProcessGone
	mayStillHold := isRenamed || step.isChoice()

	if !mayStillHold || s.Advised() == nil {
		return false
	}

	lost := s.Advised().Primary().Dropout().At
	isAboutLoss := isRenamed || !lost.IsZero()

	return isAboutLoss && step.Subject == s.Lead && step.At.After(lost)
}

// fellShort reports whether a playbook step that somebody marked as done was too small a fix for a broker's full fetch
// session cache: max.incremental.fetch.session.cache.slots was raised, but a later check found that the step hadn't
// helped. The card then advises the step again.
func (s *State) fellShort(d Done) bool {
	hasFailed := !d.Judged.IsZero() && !d.Worked && !d.Uncredited
	return hasFailed && d.Class.Is(diagnose.FullCache) && s.Fix.ChangesSetting()
}

// apply records that somebody did or skipped a playbook step. It ignores a second press of the same Slack button, and a
// button from a playbook that the card no longer shows, unless that button answers a question which is still open.
func (e StepDone) apply(m *move) {
	state := &m.state
	_, wasAsked := state.FindOpenQuestion(FindAskingStep(e.Step))

	if state.Diagnosis == nil || (state.advisedClass() != e.Class && !wasAsked) {
		return
	}
	if len(state.DoneSteps()) != e.Count || len(state.Done) >= maxDone {
		return
	}

	step := Done{
		Class:      e.Class,
		Step:       e.Step,
		Title:      e.Title,
		By:         e.By,
		ByID:       e.ByID,
		At:         m.now,
		Occurrence: state.Occurrence,
	}

	if e.Skipped {
		state.Skipped = keepLast(state.Skipped, step, maxDone)
		m.requestEdit()
		return
	}

	step.Wait = e.Wait
	step.Restarts = e.Restarts
	step.StopsConsumers = e.StopsConsumers
	step.Question = e.Question
	step.Answer = e.Answer
	step.Found = e.Found
	step.Subject = state.leadSubject()
	if loss := state.describeShownLoss(); e.Question != "" && loss.Times > 0 {
		step.Loss = loss
	}

	step.Urgency = state.urgency()
	step.Before = state.LeadStanding().describeMeasure(*state.Advised(), e.Class)
	state.Done = append(state.Done, step)

	m.requestEdit()
	m.checkWithin(time.Minute)
	m.checkNow = m.checkNow || step.isClue()
}

// describeMeasure returns, in words, the figure that a playbook step should improve, so that the card can compare
// before and after. For a group that has stopped or is behind, that is the lag, as in "lag 1,200". Otherwise it is the
// main piece of evidence in the finding of the given class, or "" if the diagnosis has no such finding.
func (s Standing) describeMeasure(diagnosis diagnose.Diagnosis, class diagnose.Class) string {
	if !s.Course.Stopped.IsZero() || s.Sign.Kind == diagnose.SignBehind {
		return "lag " + say.Count(s.lag())
	}
	if i := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Class == class }); i >= 0 {
		return verdictOf(diagnosis.Findings[i], s.At).Observed
	}
	return ""
}

// describeMembers says how many members the group has, or "" if it has none. Most playbook steps for a group test their
// success by that number.
func (s Standing) describeMembers() string {
	if s.Traits.Members == 0 {
		return ""
	}
	return "the group has " + say.Plural(s.Traits.Members, "member", "members")
}

// restartShowsWithin is how long a group needs to commit again after a restart: the default session timeout, a
// rebalance and a commit. A step gets no credit if the group stayed stopped for longer after it.
const restartShowsWithin = time.Minute

func (m *move) checkSteps(e Examined) {
	for i := range m.state.Done {
		if step := &m.state.Done[i]; step.Pending() {
			m.judgeStepIfDue(step, e)
		}
	}
}

// judgeStepIfDue decides whether a playbook step that somebody has marked as done, such as restarting the consumers,
// has helped. It decides only once the group or broker is better, or once the step clearly wasn't enough, for example
// because the step's waiting time is over and the trouble goes on. The result is stored in step for the card. A step
// that wasn't enough also gets a reply in the Slack thread.
func (m *move) judgeStepIfDue(step *Done, e Examined) {
	state := &m.state
	diagnosis := e.Diagnosis

	standing := state.standingOf("", step.Subject)
	if !state.isOfOccurrence(*step) || standing.At.IsZero() { // its trouble is no longer the card's
		step.Wait = 0
		return
	}

	isWaitOver := !m.now.Before(step.At.Add(step.Wait))
	hasRecovered := state.recoveredAt().After(step.At)
	passesOwnCheck := slices.Contains(e.Worked, step.Step) && diagnosis.At.After(step.At)

	// A fault that comes and goes, such as evictions, has to stay away for the step's whole waiting time. A continuous
	// fault can be judged at once, and so can a mere restart once the group has recovered.
	isDue := isWaitOver || step.Class.Is(diagnose.Continuous) || (step.Restarts && hasRecovered)
	isBetter := isDue && standing.isBetterSince(step.At) && (passesOwnCheck || hasRecovered)
	hasFailed := (isWaitOver && !standing.isUnsettledSince(step.At)) || standing.isEvictedDespite(*step)
	if !isBetter && !hasFailed {
		return
	}

	step.Judged = m.now
	step.After = standing.describeMeasure(diagnosis, step.Class)
	step.Later = changelog.FindLastChange(diagnosis, step.At)
	step.LastStopped = standing.Course.LastStopped

	isEffectSeen := !slices.Contains(e.Unseen, step.Step)
	deservesCredit := isEffectSeen && step.Later == nil && step.LastStopped.Sub(step.At) < restartShowsWithin
	step.Worked = isBetter && deservesCredit
	step.Uncredited = isBetter && !deservesCredit

	step.Passed = passesOwnCheck && isEffectSeen && !isBetter
	if step.Passed {
		step.Saw = cmp.Or(findRuledOut(diagnosis, step.Class), standing.describeMembers())
	}

	// A step that has worked needs no reply, because the incident's end gets one. Only a step that wasn't enough is
	// reported.
	m.requestEdit()
	if !isBetter || standing.fallsBehind() {
		m.reply(Say{Line: LineStep, Step: new(*step)})
	}
}

// isBetterSince reports whether a group or cluster has improved since somebody carried out a playbook step at the given
// time. It has if it is healthy now. A group has also improved if it has begun to consume again since then, and no
// longer has the highest urgency, Act now.
func (s Standing) isBetterSince(at time.Time) bool {
	switch {
	case !s.Course.Ailed: // its health was never measured to be bad, so nothing speaks against it
		return true
	case s.Course.Halt.isActive():
		return false
	}

	return s.State == diagnose.Healthy || (s.Course.Resumed.After(at) && !s.IsUrgent())
}

func (s Standing) fallsBehind() bool {
	return s.State == diagnose.Unhealthy && s.Sign.Kind == diagnose.SignBehind && s.Sign.PerMinute > 0
}

// isUnsettledSince reports whether it is too early to say that a step done at the given time has failed. That is so if
// the subject's health can't be measured. It is also so for a group with repeated evictions that has had none since the
// step.
func (s Standing) isUnsettledSince(at time.Time) bool {
	isUnmeasured := s.Course.Ailed && s.State == diagnose.HealthUnknown
	awaitsEviction := s.isLooping() && s.Evicted.Before(at)
	return isUnmeasured || awaitsEviction
}

// CheckBy returns when the bot next has to check whether a playbook step has helped. After somebody marks a step as
// done in Slack, the step gets a waiting time to take effect, and CheckBy returns the earliest end of such a wait. It
// is zero if no step awaits its result.
func (s State) CheckBy() (at time.Time) {
	for _, x := range s.Done {
		if x.Pending() {
			at = timeline.EarliestKnown(at, x.At.Add(x.Wait))
		}
	}
	return at
}
