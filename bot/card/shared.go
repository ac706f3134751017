package card

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// fillConcurrentGroups adds to a course the groups that stopped, slowed or recovered along with its trouble. It returns the
// groups that the card still shares, or nil if only one is left: the card is then that group's own.
func fillConcurrentGroups(healthHistory *wording.Course, state incident.State) []incident.Standing {
	common := state.Common()
	if state.Kept && len(common) == 0 { // the diagnosis that tells of the rebalances isn't shown
		healthHistory.Company.Rebalances = state.LeadStanding().Rebalances
	}

	for _, other := range state.Alongside {
		if other.Stopped {
			healthHistory.Company.Stopped = append(healthHistory.Company.Stopped, other.Group)
		} else {
			healthHistory.Company.Slowed = append(healthHistory.Company.Slowed, other.Group)
		}
	}

	var remaining []incident.Standing
	for _, health := range common {
		if state.HasReleased(health.Subject) {
			healthHistory.Company.Recovered = append(healthHistory.Company.Recovered, health.Subject.Name)
		} else {
			remaining = append(remaining, health)
		}
	}

	if len(remaining) < 2 {
		return nil
	}

	return remaining
}

// describeStoppedGroup returns one group of a shared card.
func describeStoppedGroup(group, lead incident.Standing) wording.StoppedGroup {
	isHealthy := group.State == diagnose.Healthy

	return wording.StoppedGroup{
		Name:            group.Subject.Name,
		Since:           group.Course.Stopped,
		Well:            isHealthy,
		Urgent:          group.IsUrgent(),
		Unsettled:       !isHealthy && !group.HasStopped(),
		Class:           group.Class,
		Trigger:         group.Course.Trigger,
		FollowUp:        needsFollowUp(group),
		Reader:          group.Traits.Reader,
		Resumed:         group.Course.Resumed,
		Together:        group.Class == diagnose.SlowBatch && group.Traits.Members > 1 && !group.Sign.Partial,
		AfterLikeChange: group.After != 0 && group.After == lead.After,
	}
}

// describeShared returns what the groups of one card have in common.
func describeShared(common []incident.Standing) wording.Shared {
	return wording.Shared{
		Topic:       findShared(common, func(t incident.Traits) []string { return t.Topics }),
		Host:        findShared(common, func(t incident.Traits) []string { return t.Hosts }),
		Client:      findShared(common, func(t incident.Traits) []string { return t.Clients }),
		Coordinator: findShared(common, func(t incident.Traits) []string { return []string{t.Coordinator} }),
	}
}

// findShared returns a value that all groups have, or "" if there is none.
func findShared(groups []incident.Standing, listValues func(incident.Traits) []string) string {
	for _, value := range listValues(groups[0].Traits) {
		lacksValue := func(group incident.Standing) bool { return !slices.Contains(listValues(group.Traits), value) }
		if !slices.ContainsFunc(groups, lacksValue) {
			return value
		}
	}

	return ""
}

// describeHealth says how one group of a card is doing. A group that reads again gets a sentence of its own,
// because its headline still tells of its trouble.
func describeHealth(health incident.Standing) string {
	if health.State != diagnose.Healthy || health.Retired || health.Course.Resumed.IsZero() {
		return health.Headline
	}
	return "Group " + health.Subject.Name + " was reading again by " + say.Clock(health.Course.Resumed)
}

// needsFollowUp reports whether a card of this group alone would keep a step after its recovery.
func needsFollowUp(health incident.Standing) bool {
	entry, _ := diagnose.Lookup(health.Class)
	if entry.Family != diagnose.FamilyEvictionTrigger {
		return false
	}

	isOwnCause := health.Cause == health.Subject.String() && !health.ByBroker
	return isOwnCause && health.Urgency != diagnose.ActNow && !health.Remedy
}
