package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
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

const (
	factWritesRose, factReadsFell = "writes_rose", "reads_fell"
	factWrites, factReads         = "produce_per_second", "consume_per_second"
	factMembers                   = "members"
	factRatesChangedAt            = "rates_changed_at"
)

func causeOf(f diagnose.Finding) Cause {
	rose, _ := f.Fact(factWritesRose)
	fell, _ := f.Fact(factReadsFell)
	return Cause{f.Class, f.Subject, Shift{rose.Text == "yes", fell.Text == "yes"}}
}

// blames reports whether a finding names a cause. A deploy is only what a diagnosis leads with while it finds no trouble.
func blames(f diagnose.Finding) bool { return f.Class.Decides() && f.Class != diagnose.RollingDeploy }

// includes reports whether other is this cause, or a vaguer form of it.
func (c Cause) includes(other Cause) bool {
	return c.Class == other.Class && (c.Shift == other.Shift || other.Shift == Shift{})
}

// hasNamed reports whether the card has had a cause in this occurrence. Losses that follow an improvement are news again.
func (s *State) hasNamed(c Cause) bool {
	since := s.Since
	if x := s.LeadStanding(); c.Class.Is(diagnose.TellsLosses) && x.Evicted.After(x.Course.Improved) && !isSameCause(s.cause().Class, c.Class) {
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
	was := m.s.cause()
	isRival := m.s.Lead.isGroup() && !m.s.Lead.isOtherGroupThan(was) && blames(was) && !causeOf(was).includes(causeOf(f))
	beginsOutage := x.IsUrgent() && urgencyOf(was) != diagnose.ActNow || m.grew
	return isRival && !beginsOutage && m.lastCheck.rival != causeOf(f)
}

// awaitSecondCheck leaves the card as it is until the next check, which comes soon. If that has yet another cause, the
// card tells only what is measured.
func (m *move) awaitSecondCheck(d diagnose.Diagnosis, x Standing) {
	m.s.Rival = causeOf(d.Primary())
	if m.lastCheck.rival == (Cause{}) {
		m.awaitNextCheck(confirmWithin)
		return
	}
	m.lookWithin(confirmWithin)
	m.keepCause(d, x)
}

// keepCause keeps the card's cause, with what the latest diagnosis says of it.
func (m *move) keepCause(d diagnose.Diagnosis, x Standing) {
	s, was, f := &m.s, m.s.cause(), d.Primary()
	kept, isFound := putFirst(d, was)
	if !isFound {
		began, _ := s.Span() // it may be known only now, and a step must go by the changes that the card shows
		kept = journal.DropUndone(journal.Backdate(withMembersOf(x, *s.Diagnosis), began), d)
	}
	if isFound && !isOfGroup(was) { // the brokers' outage goes on, whatever the group does
		x.Urgency = slices.MinFunc([]diagnose.Urgency{x.Urgency, kept.Primary().Urgency}, diagnose.ByUrgency)
	}
	if kept = withUrgency(kept, x.Urgency); timeline.FindOutlook(x.Sign).Known || x.HasStopped() { // what wasn't measured drops no deadline
		kept = withDeadlineOf(f, kept)
	}
	m.reviseVerdict(kept)
	if needsOwnSteps(was, f, x) {
		s.Present = &d
	} else {
		m.shown = isFound && (x.State == diagnose.Unwell || !isOfGroup(was)) && !was.Class.Is(diagnose.TellsLosses)
	}
}

// withMembersOf returns an earlier diagnosis with the number of members that its group has now, which steps quote and go by.
func withMembersOf(x Standing, d diagnose.Diagnosis) diagnose.Diagnosis {
	f := d.Primary()
	i := slices.IndexFunc(f.Facts, func(y diagnose.Fact) bool { return y.Name == factMembers })
	if i < 0 || !x.Traits.Measured || f.Subject != x.Subject.String() {
		return d
	}
	f.Facts = slices.Clone(f.Facts)
	f.Facts[i] = diagnose.FactCount(factMembers, float64(x.Traits.Members))
	d.Findings = slices.Concat([]diagnose.Finding{f}, d.Findings[1:])
	return d
}

// putFirst returns a group's diagnosis led by its finding of the card's cause, if it has one. A loss must be no other
// than the card's: the restart that is to fix it may be one.
func putFirst(d diagnose.Diagnosis, was diagnose.Finding) (diagnose.Diagnosis, bool) {
	i := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool {
		isSameLoss := was.Class.Is(diagnose.KillsMembers) || f.Dropout().At.Sub(was.Dropout().At).Abs() < sameEviction
		return causeOf(was).includes(causeOf(f)) && f.Subject == was.Subject && !f.Aside && isSameLoss
	})
	if i < 0 || !isOfGroup(was) && !was.Class.Is(diagnose.CutsOffClients) || !was.Class.Decides() {
		return d, false
	}
	return recallShift(withFirst(d, i), was), true
}

// recallShift adds to a finding about lag which rate had changed, once that change has aged out of the evidence.
// It holds for as long as the rate that had changed is about what it was.
func recallShift(d diagnose.Diagnosis, was diagnose.Finding) diagnose.Diagnosis {
	f := d.Primary()
	isAsItWas := func(rate string) bool {
		a, wasKnown := was.Fact(rate)
		b, isKnown := f.Fact(rate)
		return wasKnown && isKnown && 2*max(a.Number, b.Number) <= 3*min(a.Number, b.Number)
	}
	hasAgedOut := causeOf(was) != causeOf(f) && causeOf(was).includes(causeOf(f)) && was.Subject == f.Subject
	if shift := causeOf(was).Shift; !hasAgedOut || shift.WritesRose && !isAsItWas(factWrites) || shift.ReadsFell && !isAsItWas(factReads) {
		return d
	}
	f.Headline, f.Past, f.Facts = was.Headline, was.Past, slices.Clone(f.Facts)
	for _, name := range []string{factWritesRose, factReadsFell, factRatesChangedAt, "topic"} {
		if x, found := was.Fact(name); found {
			f.Facts = append(f.Facts, x)
		}
	}
	d.Findings = slices.Concat([]diagnose.Finding{f}, d.Findings[1:])
	return d
}

// withoutChangesOfFirstCause returns a diagnosis that has nothing under Just before, if its cause has taken over. What came
// before the incident belongs to the first cause, and what came since may be a responder's step.
func (s *State) withoutChangesOfFirstCause(d diagnose.Diagnosis) diagnose.Diagnosis {
	d = journal.NoteRecovery(d, s.EndedBefore)
	f := d.Primary()
	hasTakenOver := slices.ContainsFunc(s.History, func(v Verdict) bool {
		isOther := blames(diagnose.Finding{Class: v.Class}) && v.Subject == f.Subject && !isSameCause(v.Class, f.Class) && !areBoth(v.Class, f.Class, diagnose.Lags)
		return isOther && !v.At.Before(s.Since) && journal.FindOnset(d).After(v.At)
	})
	if hasTakenOver && d.Changes != nil {
		r := *d.Changes
		r.JustBefore, r.Onset = nil, time.Time{}
		d.Changes = &r
	}
	return d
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

// concludeAnew reports whether the card has come to another conclusion than its evidence has, and notes it.
// Another group's turn to lead, or less certainty as evidence ages out, is none.
func (s *State) concludeAnew() bool {
	f, was := s.cause(), s.Conclusion
	now := Conclusion{causeOf(f), f.Confidence == diagnose.Confirmed, len(s.Common())}
	isSame := was.includes(now.Cause) && was.Subject == now.Subject && (was.IsConfirmed || !now.IsConfirmed) || was.Groups > 0
	if s.Diagnosis == nil || isSame && was.Groups == now.Groups {
		return false
	}
	s.Conclusion = now
	return true
}
