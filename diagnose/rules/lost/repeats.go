package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// readRepeats measures who came after each member, and what the departures have in common.
func (g group) readRepeats(all []Features) {
	timesLost := map[clientKey]int{}
	for _, f := range all {
		timesLost[keyOf(f.Member)]++
	}

	lastOwner := map[diagnose.TopicPartition]*Features{}
	for i := range all {
		f := &all[i]
		if !f.isListed() {
			continue
		}

		f.Replaced = g.wasReplaced(f.Departure)
		f.NewHost = g.gotNewHost(f.Departure)
		f.Repeats = timesLost[keyOf(f.Member)] > 1

		f.MayBeAbandoned = f.NeverCommitted && givesUpJoins(f.Library) && slices.ContainsFunc(all[:i], f.joinedAtDropOf)

		for _, partition := range f.Member.Partitions {
			if earlier := lastOwner[partition]; earlier != nil && g.leftSameOffset(partition, earlier, f) {
				f.SameOffset, earlier.SameOffset = true, true
			}
			lastOwner[partition] = f
		}
	}
}

// leftSameOffset reports whether two members stalled one after the other, and left the same offset of a partition behind.
func (g group) leftSameOffset(partition diagnose.TopicPartition, earlier, later *Features) bool {
	bothStalled := earlier.Stall.Min > autoCommit && later.Stall.Min > autoCommit
	if !bothStalled || !earlier.Out.To.Before(later.Out.From) {
		return false
	}

	if offsets, found := g.findOffsets(later.Departure); found {
		return !offsets.RestingSince.IsZero() && !offsets.RestingSince.After(earlier.Out.From)
	}

	before, isKnown := g.commits.FindOffset(partition, earlier.Out.To)
	after, _ := g.commits.FindOffset(partition, later.Out.To)

	return later.NeverCommitted || (isKnown && before == after)
}

// wasReplaced reports whether a new member of the same client and host was listed before the drop.
func (g group) wasReplaced(d Departure) bool {
	return slices.ContainsFunc(g.arrivals[keyOf(d.Member)], func(listing int) bool { return listing > d.first && listing <= d.last })
}

// gotNewHost reports whether a host that the group had never had came within a minute of a departure.
func (g group) gotNewHost(d Departure) bool {
	return slices.ContainsFunc(g.newHosts, func(listing int) bool {
		return listing > d.first && g.listings[listing].From.Sub(d.Out.To).Abs() < time.Minute
	})
}

func givesUpJoins(library diagnose.Library) bool {
	profile := clients.ProfileOf(library)
	return profile.IsKnown() && profile.Constraints.JoinWithinRequestTimeout && profile.Constraints.OldVersions == ""
}

// joinedAtDropOf reports whether the member's last rebalance was the one that dropped another, who had been working.
func (f *Features) joinedAtDropOf(other Features) bool {
	return !other.NeverCommitted && f.Out.To.Add(-f.Rejoined.Max).Sub(other.Out.To).Abs() <= heartbeat
}
