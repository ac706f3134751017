package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// How one cause takes the card from another, and what the card shows while it keeps its own.

// Cause is what a finding blames. Causes that differ have different steps.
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

func causeOf(finding diagnose.Finding) Cause {
	rose, _ := finding.Fact(factWritesRose)
	fell, _ := finding.Fact(factReadsFell)
	shift := Shift{WritesRose: rose.Text == "yes", ReadsFell: fell.Text == "yes"}

	return Cause{Class: finding.Class, Subject: finding.Subject, Shift: shift}
}

// namesCause reports whether a finding names a cause. A deploy is none: a diagnosis leads with it only while it finds
// no trouble.
func namesCause(f diagnose.Finding) bool {
	return f.Class.Decides() && f.Class != diagnose.RollingDeploy
}

// includes reports whether other is this cause, or a vaguer form of it.
func (c Cause) includes(other Cause) bool {
	return c.Class == other.Class && (c.Shift == other.Shift || other.Shift == Shift{})
}

// hasNamed reports whether the card has had a cause in this occurrence. Losses that follow an improvement count as new.
func (s *State) hasNamed(cause Cause) bool {
	lead := s.LeadStanding()
	isNewLoss := cause.Class.Is(diagnose.TellsLosses) && lead.Evicted.After(lead.Course.Improved)

	since := s.Since
	if isNewLoss && !s.cause().Class.IsSameCause(cause.Class) {
		since = moment.Later(lead.Course.Improved, since)
	}

	return slices.ContainsFunc(s.History, func(v Verdict) bool {
		named := Cause{Class: v.Class, Shift: v.Shift}
		return named.includes(cause) && !v.At.Before(since)
	})
}

// lastCheck holds the values that the previous check left in [State.Kept], [State.Present] and [State.Rival].
type lastCheck struct {
	kept    bool
	present *diagnose.Diagnosis
	rival   Cause
}

// needsSecondCheck reports whether a finding would replace a group's cause on the word of one check. A new outage can't
// wait for the second, because its mention must name the right cause.
func (m *move) needsSecondCheck(finding diagnose.Finding, standing Standing) bool {
	lead := m.state.Lead
	cause := m.state.cause()

	showsLeadsCause := lead.isGroup() && !lead.isOtherGroupThan(cause) && namesCause(cause)
	isRival := showsLeadsCause && !causeOf(cause).includes(causeOf(finding))
	beginsOutage := (standing.IsUrgent() && urgencyOf(cause) != diagnose.ActNow) || m.outageGrew
	isConfirmed := m.lastCheck.rival == causeOf(finding)

	return isRival && !beginsOutage && !isConfirmed
}

// awaitSecondCheck leaves the card as it is until the next check, which comes soon. If that has yet another cause, the
// card tells only what is measured.
func (m *move) awaitSecondCheck(diagnosis diagnose.Diagnosis, standing Standing) {
	m.state.Rival = causeOf(diagnosis.Primary())
	if m.lastCheck.rival == (Cause{}) {
		m.awaitNextCheck(confirmWithin)
		return
	}
	m.checkWithin(confirmWithin)
	m.keepCause(diagnosis, standing)
}

// keepCause keeps the card's cause. If the latest diagnosis still finds that cause, it becomes the card's diagnosis.
func (m *move) keepCause(diagnosis diagnose.Diagnosis, standing Standing) {
	cause := m.state.cause()
	finding := diagnosis.Primary()
	reordered, isFound := leadWithCause(diagnosis, cause)

	urgency := standing.Urgency
	if isFound && !isOfGroup(cause) { // the brokers' outage goes on, whatever the group does
		urgency = slices.MinFunc([]diagnose.Urgency{urgency, reordered.Primary().Urgency}, diagnose.ByUrgency)
	}

	if isFound && !forgetsLoop(cause, reordered.Primary()) {
		m.reviseVerdict(verdict{reordered, urgency})
	} else {
		m.reviseUrgency(urgency)
	}

	isCauseALoss := cause.Class.Is(diagnose.TellsLosses)
	if needsOwnSteps(cause, finding, standing) || (standing.missesMemberOf(finding) && !isCauseALoss) {
		m.state.Present = &diagnosis
		return
	}

	isCurrent := standing.State == diagnose.Unwell || !isOfGroup(cause)
	m.shown = isFound && isCurrent && !isCauseALoss
}

// forgetsLoop reports whether a finding tells of a loop's last loss alone, because the others have left its window.
func forgetsLoop(cause, finding diagnose.Finding) bool {
	isSameLoss := finding.Dropout().At.Sub(cause.Dropout().At).Abs() < sameEviction
	return cause.Class == finding.Class && isSameLoss && countLosses(finding) < countLosses(cause)
}

func countLosses(f diagnose.Finding) float64 {
	lost, _ := f.Fact("lost_members")
	return lost.Number
}

// leadWithCause returns a group's diagnosis led by its finding of the card's cause, and whether it has one. A loss must
// be the very one that the card shows, because the restart that is to fix it may look like another.
func leadWithCause(diagnosis diagnose.Diagnosis, cause diagnose.Finding) (diagnose.Diagnosis, bool) {
	concernsGroup := isOfGroup(cause) || cause.Class.Is(diagnose.CutsOffClients)
	if !concernsGroup || !cause.Class.Decides() {
		return diagnosis, false
	}

	i := slices.IndexFunc(diagnosis.Findings, func(finding diagnose.Finding) bool {
		isSameCause := causeOf(cause).includes(causeOf(finding)) && finding.Subject == cause.Subject
		lossesApart := finding.Dropout().At.Sub(cause.Dropout().At).Abs()
		isSameLoss := cause.Class.Is(diagnose.KillsMembers) || lossesApart < sameEviction

		return isSameCause && isSameLoss
	})
	if i < 0 {
		return diagnosis, false
	}

	return withFirst(diagnosis, i), true
}

// findNamedAt returns since when the card has had its cause.
func (s *State) findNamedAt() (at time.Time) {
	for _, entry := range slices.Backward(s.History) {
		if entry.Class != s.cause().Class {
			break
		}
		at = entry.At
	}
	return at
}

// Conclusion is what the evidence in the thread was posted for.
type Conclusion struct {
	Cause
	IsConfirmed bool `json:"is_confirmed,omitempty"`
	// Groups counts the groups that share the card.
	Groups int `json:"groups,omitempty"`
}

// updateConclusion notes the card's conclusion if it differs from that of the evidence in the thread, and reports
// whether it did. It makes no difference if another group or the next broker of a roll takes the lead, or if certainty
// falls as evidence ages out.
func (s *State) updateConclusion() bool {
	if s.Diagnosis == nil {
		return false
	}

	cause := s.cause()
	previous := s.Conclusion
	current := Conclusion{
		Cause:       causeOf(cause),
		IsConfirmed: cause.Confidence == diagnose.Confirmed,
		Groups:      len(s.Common()),
	}

	_, _, isRolling := s.RollingRestart()
	hasSameCause := previous.includes(current.Cause) && (previous.Subject == current.Subject || isRolling)
	isNewlyConfirmed := current.IsConfirmed && !previous.IsConfirmed
	isSame := (hasSameCause && !isNewlyConfirmed) || previous.Groups > 0

	if isSame && previous.Groups == current.Groups {
		return false
	}

	s.Conclusion = current
	return true
}
