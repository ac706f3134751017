package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
)

// A service that shared a group id, and gets one of its own, leaves its offsets in the old group.

func (gs *watchedGroups) findTopicSuccessor(group, topic string, lastMove, now time.Time) (successor string) {

	old := gs.byID[group]
	if old == nil {
		return ""
	}

	for id, next := range gs.byID {
		isNew := next.createdAt.After(old.createdAt) && lastMove.Sub(next.createdAt) <= handover
		if !isNew || next.committedPartitions == 0 || gs.overrides.isIgnored(id, now) {
			continue
		}

		// A reader that doesn't join is no member of either group, so only its commits date the move.
		tookOver := next.commitsWithoutJoining() && next.createdAt.Sub(lastMove) <= lateSuccessor &&
			slices.Contains(gs.committedTopics[id], topic)
		if next.hasMembers() && !next.isReadByHand() {
			tookOver = slices.Contains(next.listLastTopics(), topic) && old.lostMemberTo(next)
		}

		if tookOver && (successor == "" || id < successor) {
			successor = id
		}
	}

	return successor
}

// isReadByHand reports whether a group's present members are tools that people run, such as a console consumer.
func (r *watchedGroup) isReadByHand() bool {
	group := diagnose.Group{ID: r.id, Snapshots: []diagnose.GroupSnapshot{*r.last()}}
	return readers.KindOf(&group).ByHand
}

// lostMemberTo reports whether a member left the group at about the time when another group was created.
func (r *watchedGroup) lostMemberTo(next *watchedGroup) bool {
	for i := 1; i < len(r.snapshots); i++ {
		before := r.snapshots[i-1].GroupSnapshot
		after := r.snapshots[i].GroupSnapshot

		isThen := after.At.Sub(next.createdAt) <= handover && next.createdAt.Sub(after.At) <= lateSuccessor
		if isThen && len(history.CompareSnapshots(before, after, r.id, r.coordinator)) > 0 {
			return true
		}
	}

	return false
}
