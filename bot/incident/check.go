package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A step that somebody did has worked once its effect is seen, and its subject is measured to be better
// soon after. It has failed if that isn't so by the end of the playbook's wait, or once the evictions go on.

// Done is a playbook step that somebody did.
type Done struct {
	Class diagnose.Class `json:"class"`
	Step  string         `json:"step"`
	Title string         `json:"title"`
	By    string         `json:"by"`
	// ByID is the same person's id in Slack.
	ByID string    `json:"by_id,omitempty"`
	At   time.Time `json:"at"`
	// Question is what the step asked, if it did. Found is the Answer as a clause. For Unknown, it is what couldn't be told.
	Question string          `json:"question,omitempty"`
	Answer   diagnose.Answer `json:"answer,omitzero"`
	Found    string          `json:"found,omitempty"`
	// WithdrawnBy took that answer back, so that the step is open again.
	WithdrawnBy string `json:"withdrawn_by,omitempty"`
	// Occurrence, Subject and Urgency are, with Class, the trouble that it was for.
	Occurrence int              `json:"occurrence,omitempty"`
	Subject    Subject          `json:"subject,omitzero"`
	Urgency    diagnose.Urgency `json:"urgency,omitempty"`
	// Wait is how long it may take to show, 0 when nothing tells.
	Wait time.Duration `json:"wait,omitempty"`
	// Restarts says that it only restarts something: that ends an outage, and keeps no fault away.
	Restarts bool `json:"restarts,omitempty"`
	// Before and After are the measure that it should move, then and when it was judged.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// Judged is when that was, and Worked what came out.
	Judged time.Time `json:"judged,omitzero"`
	Worked bool      `json:"worked,omitempty"`
	// Uncredited says that the trouble ended after it, and that nothing shows this to be its doing.
	Uncredited bool `json:"uncredited,omitempty"`
	// Passed says that its own check passed although the trouble stands, and Saw what that check saw.
	Passed bool   `json:"passed,omitempty"`
	Saw    string `json:"saw,omitempty"`
	// Later is the last change between the step and its judgement: that may be what helped.
	Later *diagnose.Change `json:"later,omitempty"`
	// LastStopped is when its group had last been seen stopped, as of the judgement.
	LastStopped time.Time `json:"last_stopped,omitzero"`
}

// Pending says that it is not known yet whether the step has worked.
func (d Done) Pending() bool { return d.Wait > 0 && d.Judged.IsZero() }

func (s *State) isOfOccurrence(d Done) bool { return d.Occurrence == s.Occurrence }

// DoneSteps returns the ids of the steps that were done or skipped in this occurrence, of the playbook that the card shows.
func (s State) DoneSteps() []string {
	var out []string
	for _, d := range slices.Concat(s.Done, s.Skipped) {
		if s.isDoneForCard(d) {
			out = append(out, d.Step)
		}
	}
	return out
}

// isDoneForCard reports whether a step is done for the playbook that the card shows.
func (s *State) isDoneForCard(d Done) bool {
	return s.isOfOccurrence(d) && d.Class == s.advisedClass() && !s.fellShort(d) && d.WithdrawnBy == ""
}

// fellShort reports whether a step against a full cache was judged to have failed although the slots were raised. They
// are still too few, so it is to be done again.
func (s *State) fellShort(d Done) bool {
	hasFailed := !d.Judged.IsZero() && !d.Worked && !d.Uncredited
	return hasFailed && d.Class.Is(diagnose.FullCache) && s.Fix.ChangesSetting()
}

// apply records the step, unless the button was for another verdict or was pressed twice.
func (e StepDone) apply(m *move) {
	s, x := &m.state, m.state.LeadStanding()
	if s.Diagnosis == nil || s.advisedClass() != e.Class || len(s.DoneSteps()) != e.Count || len(s.Done) >= maxDone {
		return
	}

	if e.Skipped {
		s.Skipped = keepLast(s.Skipped, Done{Class: e.Class, Step: e.Step, Title: e.Title, By: e.By, ByID: e.ByID, At: m.now, Occurrence: s.Occurrence}, maxDone)
		m.requestEdit()
		return
	}

	s.Done = append(s.Done, Done{
		Class: e.Class, Step: e.Step, Title: e.Title, By: e.By, ByID: e.ByID, At: m.now, Wait: e.Wait, Restarts: e.Restarts,
		Question: e.Question, Answer: e.Answer, Found: e.Found,
		Occurrence: s.Occurrence, Subject: s.leadSubject(), Urgency: s.urgency(), Before: x.describeMeasure(*s.Advised(), e.Class),
	})

	m.needsEdit = true
	m.checkWithin(time.Minute)
}

// describeMeasure words what a step should move: the lag where that is the trouble, else the strongest
// observation of the class. It is empty where the diagnosis no longer has either.
func (s Standing) describeMeasure(d diagnose.Diagnosis, c diagnose.Class) string {
	if !s.Course.Stopped.IsZero() || s.Sign.Kind == diagnose.SignBehind {
		return "lag " + say.Count(s.lag())
	}
	if i := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == c }); i >= 0 {
		return verdictOf(d.Findings[i], s.At).Observed
	}
	return ""
}

// describeMembers words what most checks of a group's steps read.
func (s Standing) describeMembers() string {
	if s.Traits.Members == 0 {
		return ""
	}
	return "the group has " + say.Plural(s.Traits.Members, "member", "members")
}

// restartShowsWithin is how long a restart takes to show: the default session timeout, a rebalance and a commit.
const restartShowsWithin = time.Minute

// checkSteps judges the steps whose time has come.
func (m *move) checkSteps(e Examined) {
	s := &m.state
	d := e.Diagnosis
	for i := range s.Done {
		step := &s.Done[i]
		x := s.standingOf("", step.Subject)
		waitOver := !m.now.Before(step.At.Add(step.Wait))
		recovered := s.recoveredAt().After(step.At)

		// After a change, an intermittent fault has to stay away for the whole wait.
		due := waitOver || step.Class.Is(diagnose.Continuous) || (step.Restarts && recovered)
		passes := slices.Contains(e.Worked, step.Step) && d.At.After(step.At)
		isBetter := due && x.isBetterSince(step.At) && (passes || recovered)

		switch {
		case !step.Pending():
		case !s.isOfOccurrence(*step), x.At.IsZero(): // its trouble is no longer the card's
			step.Wait = 0
		case isBetter, waitOver && !x.isUnsettledSince(step.At), x.loopsDespite(step.At):
			isSeen := !slices.Contains(e.Unseen, step.Step)
			step.Judged, step.After = m.now, x.describeMeasure(d, step.Class)
			step.Later = journal.FindLastChange(d, step.At)
			step.LastStopped = x.Course.LastStopped
			step.Worked = isBetter && isSeen && step.Later == nil && step.LastStopped.Sub(step.At) < restartShowsWithin
			step.Uncredited = isBetter && !step.Worked

			if step.Passed = passes && isSeen && !isBetter; step.Passed {
				step.Saw = cmp.Or(findRuledOut(d, step.Class), x.describeMembers())
			}

			// The end has its own reply, so only a step that wasn't enough gets one.
			m.requestEdit()
			if !isBetter || x.fallsBehind() {
				m.reply(Say{Line: LineStep, Step: new(*step)})
			}
		}
	}
}

// isBetterSince reports whether it is measured well, or has read again since a moment. Where no health
// was ever measured to be wrong, nothing speaks against it.
func (s Standing) isBetterSince(at time.Time) bool {
	return !s.Course.Ailed || (!s.Course.Halt.isActive() && (s.State == diagnose.Well || (s.Course.Resumed.After(at) && !s.IsUrgent())))
}

func (s Standing) fallsBehind() bool {
	return s.State == diagnose.Unwell && s.Sign.Kind == diagnose.SignBehind && s.Sign.PerMinute > 0
}

// isUnsettledSince reports whether it is too early to say that trouble stands: health can't be measured, or
// the next eviction of a loop has yet to come.
func (s Standing) isUnsettledSince(at time.Time) bool {
	return (s.Course.Ailed && s.State == diagnose.HealthUnknown) || (s.isLooping() && s.Evicted.Before(at))
}

// CheckBy is when the next step has to be judged, zero without one.
func (s State) CheckBy() (at time.Time) {
	for _, x := range s.Done {
		if x.Pending() {
			at = earliest(at, x.At.Add(x.Wait))
		}
	}
	return at
}
