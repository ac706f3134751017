package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// When a check finds another cause than the card shows, the card either changes over or keeps its cause. This file has
// the second check that a change needs, and what the card shows meanwhile.

// Cause identifies what a finding blames, so that two findings can be compared. A different Cause needs different
// playbook steps.
type Cause struct {
	Class   diagnose.Class `json:"class"`
	Subject string         `json:"subject,omitempty"`
	Shift   Shift          `json:"shift,omitzero"`
}

// Shift says why a group's lag began to grow: producers wrote more, the consumers read less, or both. It is zero if
// that isn't known.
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

// namesCause reports whether a finding names a cause of trouble. A rolling deploy doesn't count, because a diagnosis
// leads with a deploy only when it has found nothing wrong.
func namesCause(f diagnose.Finding) bool {
	return f.Class.Decides() && f.Class != diagnose.RollingDeploy
}

// includes reports whether the cause other is nothing new compared with c, a cause that the card has shown, so that it
// needs no reply in the Slack thread. Both must be the same kind of fault. For growing lag, other must also agree on
// whether producers wrote more or consumers read less, or not know that. Which group or broker they concern isn't
// compared.
func (c Cause) includes(other Cause) bool {
	return c.Class == other.Class && (c.Shift == other.Shift || other.Shift == Shift{})
}

// hasNamed reports whether the card has already shown this cause since the trouble last began. If the diagnosis goes
// back to such a cause, the Slack thread needs no reply about it. If the group was healthy in between and has then lost
// members again, the causes that were shown before that don't count.
func (s *State) hasNamed(cause Cause) bool {
	lead := s.LeadStanding()
	isNewLoss := cause.Class.Is(diagnose.TellsLosses) && lead.Evicted.After(lead.Course.Improved)

	since := s.Since
	if isNewLoss && !s.cause().Class.IsSameCause(cause.Class) {
		since = timeline.Later(lead.Course.Improved, since)
	}

	return slices.ContainsFunc(s.History, func(v Verdict) bool {
		named := Cause{Class: v.Class, Shift: v.Shift}
		return named.includes(cause) && !v.At.Before(since)
	})
}

// lastCheck saves [State.Kept], [State.Present] and [State.Rival] from the previous check, because each new check
// clears those fields. The values are needed to confirm a new cause, or to leave the card as it was.
type lastCheck struct {
	kept    bool
	present *diagnose.Diagnosis
	rival   Cause
}

// needsSecondCheck reports whether a finding would replace the cause on a group's card, and has to be confirmed by the
// next check first. A new outage doesn't wait, because its mention must name the right cause.
func (m *move) needsSecondCheck(finding diagnose.Finding, standing Standing) bool {
	lead := m.state.Lead
	cause := m.state.cause()

	showsLeadsCause := lead.isGroup() && !lead.isOtherGroupThan(cause) && namesCause(cause)
	isRival := showsLeadsCause && !causeOf(cause).includes(causeOf(finding))
	beginsOutage := (standing.IsUrgent() && urgencyOf(cause) != diagnose.ActNow) || m.outageGrew
	isConfirmed := m.lastCheck.rival == causeOf(finding)

	return isRival && !beginsOutage && !isConfirmed
}

// awaitSecondCheck handles a diagnosis that names another cause than the card. The new cause is only noted in
// [State.Rival], and another check is asked for soon to confirm it. The card stays untouched meanwhile. But if the
// previous check had also named a new cause, the card's urgency and figures are updated, so that it doesn't freeze
// while the checks disagree.
func (m *move) awaitSecondCheck(diagnosis diagnose.Diagnosis, standing Standing) {
	m.state.Rival = causeOf(diagnosis.Primary())
	if m.lastCheck.rival == (Cause{}) {
		m.awaitNextCheck(confirmWithin)
		return
	}
	m.checkWithin(confirmWithin)
	m.keepCause(diagnosis, standing)
}

// keepCause leaves the cause on the card although the latest diagnosis leads with another finding. If that diagnosis
// still has the cause among its findings, the card takes the newer figures from there. If the steps for the cause no
// longer help, the card shows the steps of the latest diagnosis.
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

	isCurrent := standing.State == diagnose.Unhealthy || !isOfGroup(cause)
	m.shown = isFound && isCurrent && !isCauseALoss
}

// forgetsLoop reports whether a finding is about the same last eviction as the card's cause, but counts fewer
// evictions, because the earlier ones have dropped out of the evidence. The card then keeps the fuller finding.
func forgetsLoop(cause, finding diagnose.Finding) bool {
	isSameLoss := finding.Dropout().At.Sub(cause.Dropout().At).Abs() < sameEviction
	return cause.Class == finding.Class && isSameLoss && countLosses(finding) < countLosses(cause)
}

func countLosses(f diagnose.Finding) float64 {
	lost, _ := f.Fact("lost_members")
	return lost.Number
}

// leadWithCause looks for the card's cause among the findings of a group's new diagnosis. It returns the diagnosis with
// that finding moved to the front, and whether it was found. A lost member matches only if it was lost at the same
// time, because the restart that is to fix the group may look like another loss.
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

// findNamedAt returns since when the card has shown its present kind of cause, such as a poll timeout, without showing
// another in between. Callers use that time to tell evictions from before the cause was named from later ones.
func (s *State) findNamedAt() (at time.Time) {
	for _, entry := range slices.Backward(s.History) {
		if entry.Class != s.cause().Class {
			break
		}
		at = entry.At
	}
	return at
}

// Conclusion identifies what the thread's reply with the evidence explains: the cause, whether it is confirmed, and how
// many groups it has stopped. That reply is rewritten when the conclusion changes.
type Conclusion struct {
	Cause
	IsConfirmed bool `json:"is_confirmed,omitempty"`
	// Groups counts the groups that share the card.
	Groups int `json:"groups,omitempty"`
}

// updateConclusion reports whether the thread's reply with the evidence has to be rewritten, and if so stores the new
// [State.Conclusion]. That is needed for another cause, a newly confirmed cause, or another number of groups. It isn't
// needed if the headline merely moves to another of the card's groups or to the next broker of a rolling restart, or if
// certainty falls because the evidence has aged.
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
