package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// followPlans mutes the cases that planned work covers. When the work ends or is taken back, their trouble is news.
func (m *move) followPlans() {
	var announced *Mute
	wasPlanned := m.state.FindMute(MutePlanned) != nil

	for c := range m.state.each() {
		episode := &c.Episode
		mute := c.FindMute(MutePlanned)
		plan := c.findPlan(m.plans, m.now)

		switch {
		case plan != nil && (mute == nil || mute.Plan.ID != plan.ID):
			c.mute(Mute{Kind: MutePlanned, By: plan.By, Until: plan.Until, Plan: plan}, m.now)
			announced = c.FindMute(MutePlanned)
		case plan != nil:
		case mute == nil && episode.Opened.Equal(m.now): // the alert may have come only after the work's end
			c.Overrun = c.findPlan(m.plans, episode.Began)
		case mute == nil:
		case mute.Until.After(m.now): // the work was taken back, or the trouble goes beyond it
			c.dropMutes(MutePlanned)
			episode.Told = Calm
		case m.hasTried(c) && !episode.Stop.commitsAgain(m.now), !c.IsOpen():
			c.Overrun = mute.Plan
			c.dropMutes(MutePlanned)
			c.forgetTold(m.now)
		}

		isUnhealthy := c.IsOutage() || (c.IsInTrouble() && c.Last.State == diagnose.Unhealthy)
		if plan != nil || !isUnhealthy {
			c.Overrun = nil
		}
		if plan != nil && c.IsOpen() {
			episode.Plan = plan
		} else if isUnhealthy && c.FindMute(MutePlanned) == nil {
			episode.Plan = nil
		}
	}

	isPlanned := m.state.FindMute(MutePlanned) != nil
	switch {
	case announced != nil && isPlanned && !m.state.HasEnded():
		m.tellMuted(*announced)
	case wasPlanned && !isPlanned && m.planUndoneBy != "":
		m.tellUnmuted(m.planUndoneBy)
	}
}

// Replanned says that the plans have changed. UndoneBy is who has taken one back, if anybody has.
type Replanned struct{ UndoneBy string }

func (e Replanned) apply(m *move) { m.planUndoneBy = e.UndoneBy }

// findPlan returns the plan that covers the case at a moment and ends last, or nil.
func (c *Case) findPlan(plans []ledger.Plan, at time.Time) (longest *ledger.Plan) {
	for _, plan := range plans {
		isLonger := longest == nil || plan.Until.After(longest.Until)
		if isLonger && plan.Until.After(at) && !c.IsWaiting() && c.isCoveredBy(plan) {
			longest = &plan
		}
	}
	return longest
}

// isCoveredBy reports whether a plan includes whatever is to blame, and allows for trouble this bad. A connector goes by
// the group that it would have as a sink.
func (c *Case) isCoveredBy(plan ledger.Plan) bool {
	cause := c.Cause()
	lacksPartitions := cause.Impact != nil && cause.Impact.Offline+cause.Impact.UnderMinISR > 0
	showsLoss := lacksPartitions || saysYes(cause, "rejected") || ledger.IsLoss(c.Last.Class, c.Last.Sign.Kind)
	if (c.Cluster != "" && c.Cluster != plan.Cluster) || (showsLoss && !plan.CoversLoss) {
		return false
	}

	blamed := c.Subject
	if c.Subject.IsOfBrokers() || cause.Class.Is(diagnose.CutsOffClients) {
		blamed = subjectOf(cause)
	}

	switch blamed.Kind {
	case SubjectGroup:
		return plan.CoversGroup(blamed.Name)
	case SubjectTopic:
		return plan.CoversTopic(blamed.Name)
	case SubjectConnector:
		return plan.CoversGroup("connect-" + blamed.Name)
	default:
	}

	brokers := slices.Clone(c.Last.Traits.Offline)
	for _, subject := range listSubjects(cause) {
		if id := subject.brokerID(); id != nil {
			brokers = append(brokers, *id)
		}
	}
	return plan.CoversBrokers(brokers...)
}
