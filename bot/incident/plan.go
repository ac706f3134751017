package incident

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Planned work mutes the subjects that it covers, for as long as it lasts. A card is planned if all of its trouble is.

// Replanned tells the plans of the incident's cluster, with those that have just ended.
type Replanned struct {
	Plans []ledger.Plan
	// UndoneBy has just taken one back.
	UndoneBy string
}

func (e Replanned) apply(m *move) {
	m.state.Plans = e.Plans
	if e.UndoneBy != "" && m.state.Plan != nil && m.state.findPlan(func(p ledger.Plan) bool { return p.Until.After(m.now) }) == nil {
		m.reply(Say{Line: LineUnmuted, By: e.UndoneBy})
	}
}

// followPlan notes which plan covers the card. Trouble that a plan no longer covers is news again.
func (m *move) followPlan() {
	s := &m.state
	was := m.state.Plan
	lasts := func(p ledger.Plan) bool { return p.Until.After(m.now) }

	switch plan := s.findPlan(lasts); {
	case plan != nil:
		s.Plan = plan
		s.Overrun = nil
		if !s.hasRecovered() {
			s.Planned = plan
		}

		if (was == nil || was.ID != plan.ID) && !s.isOver() {
			m.reply(Say{Line: LinePlanned, Plan: plan, Late: true})
		}
	case was == nil:
		if m.checked && (s.FirstAt.Equal(m.now) || s.Since.Equal(m.now)) { // its alert may have waited for the plan's end
			began, _ := s.Span()
			s.Overrun = s.findPlan(func(p ledger.Plan) bool { return began.Before(p.Until) })
		}
	case lasts(*was):
		s.Plan = nil
		s.Known.Outages = nil
		s.Called = time.Time{}
		m.needsEdit = true
	case m.checked && !s.hasJustResumed(): // the next checks may end its outage
		s.Plan = nil
		s.Overrun = was
		s.Known.Outages = nil
		m.resetMentions()
	}

	if s.Overrun != nil && !s.isUnwell() {
		s.Overrun = nil
	}
	if s.Plan == nil && s.isUnwell() {
		s.Planned = nil
	}

	m.forgetPlannedSubjects()
}

// forgetPlannedSubjects makes an outage news at the end of its plan, although its card has mentioned people for another.
func (m *move) forgetPlannedSubjects() {
	if m.state.Plan != nil || len(m.state.Plans) == 0 {
		return
	}

	for _, a := range m.state.listAiling() {
		hasOwnStanding := a.subject == a.standing.Subject
		if hasOwnStanding && m.findPlanOf(a) != nil {
			m.state.Known.forget(a.standing)
		}
	}
}

// findPlanOf returns the plan that covers a subject's trouble for longest, nil if none does.
func (m *move) findPlanOf(a ailing) (longest *ledger.Plan) {
	s := &m.state
	if s.Plan != nil {
		return s.Plan
	}

	for _, p := range s.Plans {
		covers := s.isCoveredBy(p, a.standing)
		if a.subject.Kind == SubjectTopic || a.subject.Kind == SubjectConnector { // its standing may be that of others too
			covers = s.mayBeCoveredBy(p, a.standing) && namesTopicOrConnector(p, a.subject)
		}

		isLonger := longest == nil || p.Until.After(longest.Until)
		if covers && isLonger && p.Until.After(m.now) {
			longest = &p
		}
	}

	return longest
}

func (s *State) isUnwell() bool {
	return len(s.listOutages()) > 0 || (!s.hasRecovered() && slices.ContainsFunc(s.listAiled(), func(x Standing) bool { return x.State == diagnose.Unwell }))
}

// findPlan returns the first to end of the plans that together cover the card's outages, or without any its other trouble.
func (s *State) findPlan(counts func(ledger.Plan) bool) (first *ledger.Plan) {
	if len(s.Plans) == 0 || (s.Diagnosis == nil && !s.Gathers()) {
		return nil
	}

	troubles := s.listAiled()
	if slices.ContainsFunc(troubles, Standing.IsUrgent) {
		troubles = slices.DeleteFunc(troubles, func(x Standing) bool { return !x.IsUrgent() })
	} else if len(troubles) == 0 {
		troubles = []Standing{{Subject: s.leadSubject(), Class: s.cause().Class, Cause: s.cause().Subject}}
	}

	for _, x := range troubles {
		var longest *ledger.Plan
		for _, p := range s.Plans {
			if counts(p) && s.isCoveredBy(p, x) && (longest == nil || p.Until.After(longest.Until)) {
				longest = &p
			}
		}

		if longest == nil {
			return nil
		}
		if first == nil || longest.Until.Before(first.Until) {
			first = longest
		}
	}

	return first
}

// mayBeCoveredBy reports whether a plan is for a subject's cluster, and for trouble as bad as its.
func (s *State) mayBeCoveredBy(p ledger.Plan, x Standing) bool {
	isItsCluster := x.Cluster == "" || x.Cluster == p.Cluster
	return isItsCluster && (p.CoversLoss || !s.showsLoss(x))
}

func (s *State) isCoveredBy(p ledger.Plan, x Standing) bool {
	if !s.mayBeCoveredBy(p, x) {
		return false
	}

	switch of := subjects.Parse(x.Cause); {
	case x.Subject.isGroup() && !x.Class.Is(diagnose.CutsOffClients):
		return p.CoversGroup(x.Subject.Name)
	case of.Kind == subjects.Group:
		return p.CoversGroup(of.Name)
	case of.Kind == subjects.Topic, of.Kind == subjects.Connector: // those that failed together share a card
		kind := SubjectKind(of.Kind)
		isLeftOut := func(other Subject) bool { return other.Kind == kind && !namesTopicOrConnector(p, other) }
		return namesTopicOrConnector(p, Subject{kind, of.Name}) && !slices.ContainsFunc(s.Subjects, isLeftOut)
	case of.Kind == subjects.Broker:
		id, err := strconv.ParseInt(of.Name, 10, 32)
		return err == nil && p.CoversBrokers(append(slices.Clip(x.Traits.Offline), int32(id))...)
	}

	return p.CoversBrokers(x.Traits.Offline...)
}

// namesTopicOrConnector takes a connector for the group that it would have as a sink, as teams do.
func namesTopicOrConnector(p ledger.Plan, sub Subject) bool {
	if sub.Kind == SubjectConnector {
		return p.CoversGroup("connect-" + sub.Name)
	}
	return p.CoversTopic(sub.Name)
}

// showsLoss reports whether a subject has leaderless partitions, rejected writes or lost data.
func (s *State) showsLoss(x Standing) bool {
	f := s.cause()
	rejected, _ := f.Fact("rejected")
	isOnCard := x.Subject == s.leadSubject() && (rejected.Text == "yes" || (f.Impact != nil && f.Impact.Offline+f.Impact.UnderMinISR > 0))
	return isOnCard || ledger.IsLoss(x.Class, x.Sign.Kind)
}
