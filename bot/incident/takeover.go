package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// How one cause takes the card from another, and what the card shows while it keeps its own.

// Cause is what a finding blames. Two that differ have other steps.
type Cause struct {
	Class   diagnose.Class `json:"class"`
	Subject string         `json:"subject,omitempty"`
	Shift   Shift          `json:"shift,omitzero"`
}

// Shift says which rates had changed when a lag began to grow. It is zero where that isn't known.
type Shift struct {
	WritesRose bool `json:"writes_rose,omitempty"`
	ReadsFell  bool `json:"reads_fell,omitempty"`
}

const factWritesRose, factReadsFell = "writes_rose", "reads_fell"

func causeOf(f diagnose.Finding) Cause {
	rose, _ := f.Fact(factWritesRose)
	fell, _ := f.Fact(factReadsFell)
	return Cause{f.Class, f.Subject, Shift{rose.Text == "yes", fell.Text == "yes"}}
}

// namesCause reports whether a finding names a cause. A deploy is only what a diagnosis leads with while it finds no trouble.
func namesCause(f diagnose.Finding) bool {
	return f.Class.Decides() && f.Class != diagnose.RollingDeploy
}

// includes reports whether other is this cause, or a vaguer form of it.
func (c Cause) includes(other Cause) bool {
	return c.Class == other.Class && (c.Shift == other.Shift || other.Shift == Shift{})
}

// hasNamed reports whether the card has had a cause in this occurrence. Losses that follow an improvement are news again.
func (s *State) hasNamed(c Cause) bool {
	since := s.Since
	if x := s.LeadStanding(); c.Class.Is(diagnose.TellsLosses) && x.Evicted.After(x.Course.Improved) && !s.cause().Class.IsSameCause(c.Class) {
		since = later(since, x.Course.Improved)
	}
	return slices.ContainsFunc(s.History, func(v Verdict) bool {
		return Cause{Class: v.Class, Shift: v.Shift}.includes(c) && !v.At.Before(since)
	})
}

// lastCheck is what the check before this one left.
type lastCheck struct {
	kept    bool
	present *diagnose.Diagnosis
	rival   Cause
}

// needsSecondCheck reports whether a finding would replace a group's cause on the word of one check. An outage can't
// wait: its mention must have its own cause.
func (m *move) needsSecondCheck(f diagnose.Finding, x Standing) bool {
	was := m.state.cause()
	isRival := m.state.Lead.isGroup() && !m.state.Lead.isOtherGroupThan(was) && namesCause(was) && !causeOf(was).includes(causeOf(f))
	beginsOutage := (x.IsUrgent() && urgencyOf(was) != diagnose.ActNow) || m.outageGrew
	return isRival && !beginsOutage && m.lastCheck.rival != causeOf(f)
}

// awaitSecondCheck leaves the card as it is until the next check, which comes soon. If that has yet another cause, the
// card tells only what is measured.
func (m *move) awaitSecondCheck(d diagnose.Diagnosis, x Standing) {
	m.state.Rival = causeOf(d.Primary())
	if m.lastCheck.rival == (Cause{}) {
		m.awaitNextCheck(confirmWithin)
		return
	}
	m.checkWithin(confirmWithin)
	m.keepCause(d, x)
}

// keepCause keeps the card's cause. The latest diagnosis names it anew if it still finds it.
func (m *move) keepCause(d diagnose.Diagnosis, x Standing) {
	s, was, f := &m.state, m.state.cause(), d.Primary()
	again, isFound := leadWithCause(d, was)

	urgency := x.Urgency
	if isFound && !isOfGroup(was) { // the brokers' outage goes on, whatever the group does
		urgency = slices.MinFunc([]diagnose.Urgency{urgency, again.Primary().Urgency}, diagnose.ByUrgency)
	}

	if isFound && !forgetsLoop(was, again.Primary()) {
		m.reviseVerdict(verdict{again, urgency})
	} else {
		m.reviseUrgency(urgency)
	}

	if needsOwnSteps(was, f, x) || (x.missesMemberOf(f) && !was.Class.Is(diagnose.TellsLosses)) {
		s.Present = &d
		return
	}

	isCurrent := x.State == diagnose.Unwell || !isOfGroup(was)
	m.shown = isFound && isCurrent && !was.Class.Is(diagnose.TellsLosses)
}

// forgetsLoop reports whether a finding tells of a loop's last loss alone, because the others have left its window.
func forgetsLoop(was, f diagnose.Finding) bool {
	isSameLoss := f.Dropout().At.Sub(was.Dropout().At).Abs() < sameEviction
	return was.Class == f.Class && isSameLoss && countLosses(f) < countLosses(was)
}

func countLosses(f diagnose.Finding) float64 {
	lost, _ := f.Fact("lost_members")
	return lost.Number
}

// leadWithCause returns a group's diagnosis led by its finding of the card's cause, if it has one. A loss must be no other
// than the card's: the restart that is to fix it may be one.
func leadWithCause(d diagnose.Diagnosis, was diagnose.Finding) (diagnose.Diagnosis, bool) {
	i := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool {
		isSameLoss := was.Class.Is(diagnose.KillsMembers) || f.Dropout().At.Sub(was.Dropout().At).Abs() < sameEviction
		return causeOf(was).includes(causeOf(f)) && f.Subject == was.Subject && !f.Aside && isSameLoss
	})

	if i < 0 || (!isOfGroup(was) && !was.Class.Is(diagnose.CutsOffClients)) || !was.Class.Decides() {
		return d, false
	}

	return withFirst(d, i), true
}

// findNamedAt returns since when the card has had its cause.
func (s *State) findNamedAt() (at time.Time) {
	for _, v := range slices.Backward(s.History) {
		if v.Class != s.cause().Class {
			break
		}
		at = v.At
	}
	return at
}

// Conclusion is what the evidence in the thread was given for.
type Conclusion struct {
	Cause
	IsConfirmed bool `json:"is_confirmed,omitempty"`
	// Groups counts those that share the card.
	Groups int `json:"groups,omitempty"`
}

// updateConclusion reports whether the card has come to another conclusion than its evidence has, and notes it.
// Another group's turn to lead, or less certainty as evidence ages out, is none.
func (s *State) updateConclusion() bool {
	f := s.cause()
	was := s.Conclusion
	now := Conclusion{causeOf(f), f.Confidence == diagnose.Confirmed, len(s.Common())}
	isSame := (was.includes(now.Cause) && was.Subject == now.Subject && (was.IsConfirmed || !now.IsConfirmed)) || was.Groups > 0

	if s.Diagnosis == nil || (isSame && was.Groups == now.Groups) {
		return false
	}

	s.Conclusion = now
	return true
}
