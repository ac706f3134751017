package card

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// fillGroups adds the groups that stopped together. If only one of them is left, the card is that group's own.
func fillGroups(history *wording.History, state incident.State) {
	lead := state.Lead()
	stopped := listSharing(state)

	for _, link := range state.Links {
		switch link.Kind {
		case incident.LinkStopped:
			history.ConcurrentEvents.Stopped = append(history.ConcurrentEvents.Stopped, link.Subject.Name)
		case incident.LinkSlowed:
			history.ConcurrentEvents.Slowed = append(history.ConcurrentEvents.Slowed, link.Subject.Name)
		case incident.LinkCause:
		}
	}

	var remaining []*incident.Case
	for _, c := range stopped {
		if state.HasReleased(c.Subject) {
			history.ConcurrentEvents.Recovered = append(history.ConcurrentEvents.Recovered, c.Subject.Name)
		} else {
			remaining = append(remaining, c)
		}
	}

	if len(remaining) < 2 {
		if len(state.Cases) > 1 && lead.IsInTrouble() {
			history.Past.OwnSince = lead.Episode.Began
		}
		return
	}

	for _, c := range remaining {
		history.Groups = append(history.Groups, describeStoppedGroup(c, lead))
	}
	history.Shared = describeShared(remaining)
}

// listSharing returns the groups of a common outage, and nil unless the card is about at least two.
func listSharing(state incident.State) []*incident.Case {
	isOpen := state.Closure() == nil
	stopped := slices.DeleteFunc(state.ListStopped(), func(c *incident.Case) bool { return isOpen && c.Closure() != nil })

	if len(stopped) < 2 || !slices.Contains(stopped, state.Lead()) {
		return nil
	}
	return stopped
}

// describeStoppedGroup returns one group of a shared card.
func describeStoppedGroup(c, lead *incident.Case) wording.StoppedGroup {
	isWell := c.Episode.IsWell()
	cause := c.Cause()

	return wording.StoppedGroup{
		Name:            c.Subject.Name,
		Since:           c.Episode.Stopped,
		Well:            isWell,
		Urgent:          c.IsOutage(),
		Unsettled:       !isWell && !c.Last.HasStopped(),
		Class:           cause.Class,
		Trigger:         c.Episode.Losses.Trigger,
		FollowUp:        cause.Family == diagnose.FamilyEvictionTrigger && !c.IsOutage(),
		Reader:          c.Last.Traits.Reader,
		Together:        cause.Class == diagnose.SlowBatch && c.Last.Traits.Members > 1 && !c.Episode.Stop.IsPartial,
		AfterLikeChange: c.Last.After != 0 && c.Last.After == lead.Last.After,
	}
}

// describeShared returns what the groups of one card have in common.
func describeShared(common []*incident.Case) wording.Shared {
	return wording.Shared{
		Topic:       findShared(common, func(t incident.Traits) []string { return t.Topics }),
		Host:        findShared(common, func(t incident.Traits) []string { return t.Hosts }),
		Client:      findShared(common, func(t incident.Traits) []string { return t.Clients }),
		Coordinator: findShared(common, func(t incident.Traits) []string { return []string{t.Coordinator} }),
	}
}

// findShared returns a value that all groups have, or "" if there is none.
func findShared(groups []*incident.Case, listValues func(incident.Traits) []string) string {
	for _, value := range listValues(groups[0].Last.Traits) {
		lacksValue := func(group *incident.Case) bool { return !slices.Contains(listValues(group.Last.Traits), value) }
		if !slices.ContainsFunc(groups, lacksValue) {
			return value
		}
	}

	return ""
}

// describeHealth says how one group of a card is doing. A group that reads again gets a sentence of its own,
// because its headline still tells of its trouble.
func describeHealth(c *incident.Case) string {
	if resumed := c.Episode.Stop.Resumed; c.Episode.IsWell() && !c.Last.Retired && !resumed.IsZero() {
		return "Group " + c.Subject.Name + " was reading again by " + say.Clock(resumed)
	}
	return c.Cause().Headline
}
