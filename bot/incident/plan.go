package incident

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// People can announce planned work, such as a broker's upgrade. Until it ends, the subjects that it covers cause no
// mention and no page. The whole card counts as planned if plans cover all of its trouble.

// Replanned holds the current plans of the incident's cluster, and those that have just ended.
type Replanned struct {
	Plans []ledger.Plan
	// UndoneBy is who has just taken a plan back, if anybody has.
	UndoneBy string
}

func (e Replanned) apply(m *move) {
	m.state.Plans = e.Plans

	if e.UndoneBy != "" && m.state.Plan != nil && m.state.findPlan(m.isPlanRunning) == nil {
		m.reply(Say{Line: LineUnmuted, By: e.UndoneBy})
	}
}

// isPlanRunning reports whether planned work, during which trouble is expected and doesn't alarm the people on call,
// has yet to reach its end time.
func (m *move) isPlanRunning(plan ledger.Plan) bool { return plan.Until.After(m.now) }

// followPlan updates [State.Plan], the planned work that people have announced and during which the card's trouble is
// expected. It says in the Slack thread when such work begins to cover the card. When the work ends or no longer covers
// the trouble, the trouble counts as new, and the people on call are mentioned for it.
func (m *move) followPlan() {
	state := &m.state
	previous := state.Plan
	plan := state.findPlan(m.isPlanRunning)

	switch {
	case plan != nil:
		state.Plan = plan
		state.Overrun = nil
		if !state.hasRecovered() {
			state.Planned = plan
		}

		isNew := previous == nil || previous.ID != plan.ID
		if isNew && !state.isOver() {
			m.reply(Say{Line: LinePlanned, Plan: plan, Late: true})
		}

	case previous == nil:
		// The trouble may have begun during planned work, and its alert may have come only after the plan's end. The
		// trouble has then outlasted that plan.
		isFirstVerdict := m.checked && (state.FirstAt.Equal(m.now) || state.Since.Equal(m.now))
		if isFirstVerdict {
			began, _ := state.Span()
			state.Overrun = state.findPlan(func(p ledger.Plan) bool { return began.Before(p.Until) })
		}

	case m.isPlanRunning(*previous): // it was taken back, or the trouble goes beyond it
		state.Plan = nil
		state.Known.Outages = nil
		state.Called = time.Time{}
		m.requestEdit()

	case m.checked && !state.hasJustResumed(): // it has ended; a group that has just resumed gets some more checks
		state.Plan = nil
		state.Overrun = previous
		state.Known.Outages = nil
		m.resetMentions()
	}

	if state.Overrun != nil && !state.isUnwell() {
		state.Overrun = nil
	}
	if state.Plan == nil && state.isUnwell() {
		state.Planned = nil
	}

	m.forgetPlannedSubjects()
}

// forgetPlannedSubjects handles a card on which announced maintenance covers only some of the stopped groups. A mention
// for the other groups marks all outages on the card as known to people. This removes the groups under maintenance from
// [Known] again, so that each gets a mention if it is still stopped when its maintenance ends.
func (m *move) forgetPlannedSubjects() {
	if m.state.Plan != nil || len(m.state.Plans) == 0 {
		return
	}

	for _, troubled := range m.state.listAiling() {
		hasOwnStanding := troubled.subject == troubled.standing.Subject
		if hasOwnStanding && m.findPlanOf(troubled) != nil {
			m.state.Known.forget(troubled.standing)
		}
	}
}

// findPlanOf returns the announced maintenance that accounts for the trouble of one group, broker, topic or connector
// on the card, or nil. Maintenance that mutes the whole card comes first. Otherwise it is the running maintenance that
// covers this trouble and ends last.
func (m *move) findPlanOf(troubled ailing) (longest *ledger.Plan) {
	state := &m.state
	if state.Plan != nil {
		return state.Plan
	}

	// All topics and connectors of a card share one standing, whose cause may be another of them. So the plan has to
	// name this very subject.
	sharesStanding := troubled.subject.Kind == SubjectTopic || troubled.subject.Kind == SubjectConnector

	for _, plan := range state.Plans {
		var covers bool
		if sharesStanding {
			covers = state.mayBeCoveredBy(plan, troubled.standing) && namesTopicOrConnector(plan, troubled.subject)
		} else {
			covers = state.isCoveredBy(plan, troubled.standing)
		}

		isLonger := longest == nil || plan.Until.After(longest.Until)
		if covers && isLonger && m.isPlanRunning(plan) {
			longest = &plan
		}
	}

	return longest
}

// isUnwell reports whether anything on the card is still in trouble: there is an urgent outage, or the incident hasn't
// recovered and the latest check found one of its groups or brokers unhealthy. This tells whether trouble has outlasted
// announced maintenance.
func (s *State) isUnwell() bool {
	if len(s.listOutages()) > 0 {
		return true
	}

	isUnwell := func(x Standing) bool { return x.State == diagnose.Unhealthy }
	return !s.hasRecovered() && slices.ContainsFunc(s.listAiled(), isUnwell)
}

// findPlan returns the announced maintenance that mutes the whole card, or nil. Every subject that is Act now must be
// covered by a plan, or every subject in trouble if none is Act now. If that takes several plans, the one that ends
// first is returned. Plans for which counts is false are left out.
func (s *State) findPlan(counts func(ledger.Plan) bool) (first *ledger.Plan) {
	if len(s.Plans) == 0 || s.awaitsVerdict() {
		return nil
	}

	troubles := s.listAiled()
	if slices.ContainsFunc(troubles, Standing.IsUrgent) {
		troubles = slices.DeleteFunc(troubles, func(x Standing) bool { return !x.IsUrgent() })
	} else if len(troubles) == 0 {
		troubles = []Standing{{Subject: s.leadSubject(), Class: s.cause().Class, Cause: s.cause().Subject}}
	}

	for _, trouble := range troubles {
		var longest *ledger.Plan
		for _, plan := range s.Plans {
			isLonger := longest == nil || plan.Until.After(longest.Until)
			if counts(plan) && s.isCoveredBy(plan, trouble) && isLonger {
				longest = &plan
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

// mayBeCoveredBy reports whether announced maintenance is for the subject's cluster, and allows for trouble as bad as
// the subject's. Offline partitions, rejected writes and lost data are allowed only if the plan says so.
func (s *State) mayBeCoveredBy(p ledger.Plan, x Standing) bool {
	isItsCluster := x.Cluster == "" || x.Cluster == p.Cluster
	return isItsCluster && (p.CoversLoss || !s.showsLoss(x))
}

// isCoveredBy reports whether work that somebody has announced (plan), such as maintenance, accounts for the trouble of
// a group, broker, topic or connector, so that nobody is woken for that trouble. The plan must be for this cluster,
// allow for trouble this bad, and include whatever is to blame. For example, a group that offline brokers have cut off
// is covered only if the plan includes all of those brokers.
func (s *State) isCoveredBy(plan ledger.Plan, standing Standing) bool {
	if !s.mayBeCoveredBy(plan, standing) {
		return false
	}

	cause := diagnose.ParseSubject(standing.Cause)

	switch {
	case standing.Subject.isGroup() && !standing.Class.Is(diagnose.CutsOffClients):
		return plan.CoversGroup(standing.Subject.Name)
	case cause.Kind == diagnose.SubjectGroup:
		return plan.CoversGroup(cause.Name)
	case cause.Kind == diagnose.SubjectTopic, cause.Kind == diagnose.SubjectConnector: // those that failed together share a card
		kind := SubjectKind(cause.Kind)
		isLeftOut := func(other Subject) bool { return other.Kind == kind && !namesTopicOrConnector(plan, other) }
		return namesTopicOrConnector(plan, Subject{kind, cause.Name}) && !slices.ContainsFunc(s.Subjects, isLeftOut)
	case cause.Kind == diagnose.SubjectBroker:
		id, err := strconv.ParseInt(cause.Name, 10, 32)
		if err != nil {
			return false
		}

		brokers := append(slices.Clip(standing.Traits.Offline), int32(id))
		return plan.CoversBrokers(brokers...)
	}

	return plan.CoversBrokers(standing.Traits.Offline...)
}

// namesTopicOrConnector reports whether a plan names a topic or a connector. A connector "orders" is looked up as the
// group "connect-orders", which it would have as a sink. Teams own connectors in the same way.
func namesTopicOrConnector(plan ledger.Plan, subject Subject) bool {
	if subject.Kind == SubjectConnector {
		return plan.CoversGroup("connect-" + subject.Name)
	}
	return plan.CoversTopic(subject.Name)
}

// showsLoss reports whether a check found leaderless partitions, rejected writes or lost data for a group, broker or
// topic on the card. Announced maintenance excuses trouble this bad only if the announcement says so.
func (s *State) showsLoss(standing Standing) bool {
	cause := s.cause()
	rejected, _ := cause.Fact("rejected")

	rejectsWrites := rejected.Text == "yes"
	lacksPartitions := cause.Impact != nil && cause.Impact.Offline+cause.Impact.UnderMinISR > 0
	isShownOnCard := standing.Subject == s.leadSubject() && (rejectsWrites || lacksPartitions)

	return isShownOnCard || ledger.IsLoss(standing.Class, standing.Sign.Kind)
}
