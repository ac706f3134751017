package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
)

// A topic has moved if a service that shared a group id gets one of its own. Its offsets stay behind in the old group.

const (
	// successorLead is how long before a group gives up a topic another may have started on it, and successorDelay how
	// long afterwards.
	successorLead  = 5 * time.Minute
	successorDelay = 50 * time.Minute
)

// findTopicSuccessor returns the new group that took a topic over from another, "" without one. lastMove is when the
// old group's offsets there last changed. Of several groups it returns the first by name.
// Only the watcher's samples show a move, so a restart of the bot forgets it.
func (gs *watchedGroups) findTopicSuccessor(group, topic string, lastMove, now time.Time) (successor string) {
	old := gs.byID[group]
	if old == nil {
		return ""
	}

	for id, next := range gs.byID {
		isNew := next.createdAt.After(old.createdAt) && lastMove.Sub(next.createdAt) <= successorLead
		if !isNew || next.committedPartitions == 0 || gs.overrides.isIgnored(id, now) {
			continue
		}

		var tookOver bool
		if next.hasMembers() && !next.isReadByHand() {
			tookOver = slices.Contains(next.listLastTopics(), topic) && old.lostMemberTo(next)
		} else {
			// A reader that doesn't join is no member of either group, so only its commits date the move.
			tookOver = next.commitsWithoutJoining() &&
				next.createdAt.Sub(lastMove) <= successorDelay &&
				slices.Contains(gs.committedTopics[id], topic)
		}

		if tookOver && (successor == "" || id < successor) {
			successor = id
		}
	}

	return successor
}

// isReadByHand reports whether a group's present members are tools that people run, such as a console consumer.
func (g *watchedGroup) isReadByHand() bool {
	present := diagnose.Group{ID: g.id, Snapshots: []diagnose.GroupSnapshot{*g.last()}}
	return clients.ProfileReader(&present).ByHand
}

// lostMemberTo reports whether a member left the group at about the time when another group was created.
func (g *watchedGroup) lostMemberTo(next *watchedGroup) bool {
	for i := 1; i < len(g.snapshots); i++ {
		before := g.snapshots[i-1].GroupSnapshot
		after := g.snapshots[i].GroupSnapshot

		if after.At.Sub(next.createdAt) > successorLead || next.createdAt.Sub(after.At) > successorDelay {
			continue
		}

		losses := offsetstopic.CompareSnapshots(before, after, g.id, g.coordinator)
		if len(losses) > 0 {
			return true
		}
	}

	return false
}
