package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
)

// A member that a record ends at once looks like one that never sent its SyncGroup: it gets its partitions, commits
// nothing, and expires one session later. But a late SyncGroup stays with its client, and the next owner reads on. A
// record stops whoever gets it.

// unreadRecord is the first record of a partition that the group hasn't committed.
type unreadRecord struct {
	diagnose.TopicPartition
	offset int64
}

// expiredAtSameRecord reports whether the member fell silent as soon as it had its partitions, and a record that waited
// there has cost another owner its session too: one that had finished joining, or ran on another host.
func (l *loss) expiredAtSameRecord() bool {
	fellSilentAtOnce := l.sentNoHeartbeat() || l.mayHaveMissedLastSync()
	if !fellSilentAtOnce || l.sentLeave() {
		return false
	}
	if rejectedSyncs, _ := l.countRejectedSyncs(); rejectedSyncs > 0 {
		return false
	}

	speaksAgainstLateSync := func(other *loss) bool {
		wentSeparately := other.droppedBy.Sub(l.droppedBy).Abs() > exactWithin
		hadSynced := other.silence.lastCommit.After(other.assignedAt())

		return wentSeparately && (hadSynced || other.member.Host != l.member.Host)
	}

	lostAt := l.history.lossCache.lostAtRecord.get(l.history.indexExpiriesByRecord)

	return slices.ContainsFunc(l.listUnreadRecords(), func(record unreadRecord) bool {
		return slices.ContainsFunc(lostAt[record], speaksAgainstLateSync)
	})
}

// indexExpiriesByRecord returns the members whose session can have run out, by the records that waited for them.
func (s *groupHistory) indexExpiriesByRecord() map[unreadRecord][]*loss {
	lostAt := map[unreadRecord][]*loss{}

	for _, l := range slices.Concat(s.earlier, s.losses) {
		if l.sentLeave() || l.sessionDeadline().isMissed() {
			continue
		}

		for _, record := range l.listUnreadRecords() {
			lostAt[record] = append(lostAt[record], l)
		}
	}

	return lostAt
}

// listUnreadRecords returns the first record of each partition that is known to have waited as the member was dropped.
func (l *loss) listUnreadRecords() (records []unreadRecord) {
	past := l.history

	for _, partition := range l.listHeldProgress() {
		held := []diagnose.TopicPartition{partition.TopicPartition}
		waited, _ := timeline.Of(past.facts, past.group).FindWaiting(held, l.droppedBy)
		offset, isKnown := past.findOffsetAt(partition, l.droppedBy)

		if waited == diagnose.Yes && isKnown {
			records = append(records, unreadRecord{partition.TopicPartition, offset})
		}
	}

	return records
}
