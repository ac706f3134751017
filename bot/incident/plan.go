package incident

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Planned work keeps a card from mentioning anybody, for as long as it lasts and covers all of the card's trouble.

// Replanned tells the plans of the incident's cluster, with those that have just ended.
type Replanned struct {
	Plans []ledger.Plan
	// UndoneBy has just taken one back.
	UndoneBy string
}

func (e Replanned) apply(m *move) {
	m.s.Plans = e.Plans
	if e.UndoneBy != "" && m.s.Plan != nil && m.s.findPlan(func(p ledger.Plan) bool { return p.Until.After(m.now) }) == nil {
		m.say(Say{Line: LineUnmuted, By: e.UndoneBy})
	}
}

// followPlan notes which plan covers the card. Trouble that a plan no longer covers is news again.
func (m *move) followPlan() {
	s, was := &m.s, m.s.Plan
	lasts := func(p ledger.Plan) bool { return p.Until.After(m.now) }
	switch plan := s.findPlan(lasts); {
	case plan != nil:
		s.Plan, s.Overrun = plan, nil
		if !s.hasRecovered() {
			s.Planned = plan
		}
		if (was == nil || was.ID != plan.ID) && !s.isOver() {
			m.say(Say{Line: LinePlanned, Plan: plan, Late: true})
		}
	case was == nil:
		if m.checked && (s.FirstAt.Equal(m.now) || s.Since.Equal(m.now)) { // its alert may have waited for the plan's end
			began, _ := s.Span()
			s.Overrun = s.findPlan(func(p ledger.Plan) bool { return began.Before(p.Until) })
		}
	case lasts(*was):
		s.Plan, s.Known.Outages, s.Called, m.edit = nil, nil, time.Time{}, true
	case m.checked && !s.hasJustResumed(): // the next checks may end its outage
		s.Plan, s.Overrun, s.Known.Outages = nil, was, nil
		m.resetMentions()
	}
	if s.Overrun != nil && !s.isUnwell() {
		s.Overrun = nil
	}
	if s.Plan == nil && s.isUnwell() {
		s.Planned = nil
	}
}

func (s *State) isUnwell() bool {
	return len(s.listOutages()) > 0 || !s.hasRecovered() && slices.ContainsFunc(s.listAiled(), func(x Standing) bool { return x.State == diagnose.Unwell })
}

// findPlan returns the first to end of the plans that together cover the card's outages, or without any its other trouble.
func (s *State) findPlan(counts func(ledger.Plan) bool) (first *ledger.Plan) {
	if len(s.Plans) == 0 || s.Diagnosis == nil && !s.Gathers() {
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

func (s *State) isCoveredBy(p ledger.Plan, x Standing) bool {
	if x.Cluster != "" && x.Cluster != p.Cluster || !p.CoversLoss && s.showsLoss(x) {
		return false
	}
	switch of := subjects.Parse(x.Cause); {
	case x.Subject.isGroup() && !x.Class.Is(diagnose.CutsOffClients):
		return p.CoversGroup(x.Subject.Name)
	case of.Kind == subjects.Group:
		return p.CoversGroup(of.Name)
	case of.Kind == subjects.Topic: // topics that fell silent together share a card
		return p.CoversTopic(of.Name) && !slices.ContainsFunc(s.Subjects, func(t Subject) bool { return t.Kind == SubjectTopic && !p.CoversTopic(t.Name) })
	case of.Kind == subjects.Broker:
		id, err := strconv.ParseInt(of.Name, 10, 32)
		return err == nil && p.CoversBrokers(append(slices.Clip(x.Traits.Offline), int32(id))...)
	}
	return p.CoversBrokers(x.Traits.Offline...)
}

// showsLoss reports whether a subject has leaderless partitions, rejected writes or lost data.
func (s *State) showsLoss(x Standing) bool {
	f := s.cause()
	rejected, _ := f.Fact("rejected")
	isOnCard := x.Subject == s.leadSubject() && (rejected.Text == "yes" || f.Impact != nil && f.Impact.Offline+f.Impact.UnderMinISR > 0)
	return isOnCard || ledger.IsLoss(x.Class, x.Sign.Kind)
}
