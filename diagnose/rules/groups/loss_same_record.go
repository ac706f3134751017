package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A record that crashes or freezes its consumer at once looks like a missing SyncGroup: the member gets its partitions,
// commits nothing, and expires one session later. The difference is who suffers next. A late SyncGroup is a fault of
// one client, and the partition's next owner reads on. A bad record stops every owner.

// unreadRecord is the first record of a partition that the group hasn't committed.
type unreadRecord struct {
	diagnose.TopicPartition
	offset int64
}

// expiredAtSameRecord reports whether one Kafka record seems to have silenced two consumers in turn. This member fell
// silent as soon as it got its partitions, and another member's session ran out with the same record next to read. That
// speaks for a session timeout, and against an eviction for a late SyncGroup. The other member must have finished
// joining, or have run on another host. Otherwise one client's late SyncGroup could explain both losses.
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

// indexExpiriesByRecord maps each record at which a partition was stuck to the lost members that held the partition
// then, and whose session may have expired. If several members are listed for one record, that record may be what stops
// them.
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

// listUnreadRecords returns the records on which a lost member may have been stuck: the partition and offset of the
// first uncommitted record in each of its partitions that is known to have had lag at the drop. If several members were
// lost at the same record, that record may be what stops them.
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
