package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// readRepeats measures what the departures have in common, and whether a member has stayed away for long.
func (g *Group) readRepeats() {
	lastOwner := map[diagnose.TopicPartition]*Loss{}
	// workingDrops are the last two moments at which members that had committed went.
	var workingDrops [2]time.Time

	for _, l := range g.all {
		l.LongGone = l.isLongGone()
		if !l.isListed() || l.isTakeover {
			continue
		}

		// No session expires behind a JoinGroup, so a client that is lost twice without any assignment awaited one.
		if before := l.previous; before != nil && g.wasNeverAssigned(before) && g.wasNeverAssigned(l) {
			l.AwaitedLeader, before.AwaitedLeader = !l.NeverSynced, !before.NeverSynced
		}

		joinedAtDrop := slices.ContainsFunc(workingDrops[:], func(at time.Time) bool {
			return l.Out.To.Add(-l.Rejoined.Max).Sub(at).Abs() <= heartbeat
		})
		l.MayBeAbandoned = l.NeverCommitted && joinedAtDrop && givesUpJoins(l.profile())
		if !l.NeverCommitted && !l.Out.To.Equal(workingDrops[1]) {
			workingDrops = [2]time.Time{workingDrops[1], l.Out.To}
		}

		for _, partition := range l.Member.Partitions {
			if earlier := lastOwner[partition]; earlier != nil && g.leftSameOffset(partition, earlier, l) {
				l.SameOffset, earlier.SameOffset = true, true
				l.SameStall = (l.Stall.Max - earlier.Stall.Max).Abs() <= 2*heartbeat
				earlier.SameStall = earlier.SameStall || l.SameStall
				if keyOf(l.Member) != keyOf(earlier.Member) {
					l.PassedOn, earlier.PassedOn = true, true
				}
				l.inherit(earlier)
			}
			lastOwner[partition] = l
		}
	}
}

// wasNeverAssigned reports whether a classic group finished no rebalance from a member's join to its drop. A successor
// shows restarts instead.
func (g *Group) wasNeverAssigned(l *Loss) bool {
	sawAll := !l.KIP848 && l.first > 0 && l.isListed() && l.SentLeave != yes && !l.hasSuccessor()
	return sawAll && !slices.ContainsFunc(g.Listings[l.first:l.last+2], timeline.Listing.IsSettled)
}

// inherit gives a sampled member the backlog of the one that stalled on its records before. The rest piled up since.
func (l *Loss) inherit(earlier *Loss) {
	if l.Sampled {
		l.Work.Backlog, l.Work.Behind = earlier.Work.Backlog, earlier.Work.Behind
		l.Waited, earlier.Waited = yes, yes
	}
}

// isLongGone reports whether a member has been away for two sessions, and clearly longer than at its last eviction.
func (l *Loss) isLongGone() bool {
	pause := 2 * l.Session.Duration
	if before := l.previous; before != nil && before.IsBack() && before.AtSession != TooShort {
		pause = max(pause, before.Back.At.Sub(before.Out.To)*3/2)
	}

	return !l.IsBack() && !l.isFromLogOnly() && l.Age() > pause
}

// Age is the time since the drop.
func (l *Loss) Age() time.Duration { return max(0, l.group.now().Sub(l.Out.To)) }

// leftSameOffset reports whether two members stalled one after the other, and left the same offset of a partition behind.
func (g *Group) leftSameOffset(partition diagnose.TopicPartition, earlier, later *Loss) bool {
	bothStalled := earlier.Stall.Min > autoCommit && later.Stall.Min > autoCommit
	if !bothStalled || !earlier.Out.To.Before(later.Out.From) {
		return false
	}

	if i := g.findOffsets(later.Departure); i >= 0 {
		resting := g.LostMembers[i].RestingSince
		return !resting.IsZero() && !resting.After(earlier.Out.From)
	}

	before, isKnown := g.commits.FindOffset(partition, earlier.Out.To)
	after, _ := g.commits.FindOffset(partition, later.Out.To)

	return later.NeverCommitted || (isKnown && before == after)
}

func givesUpJoins(profile clients.Profile) bool {
	return profile.IsKnown() && profile.Constraints.JoinWithinRequestTimeout && profile.Constraints.OldVersions == ""
}
