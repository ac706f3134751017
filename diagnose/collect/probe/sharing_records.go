package probe

import (
	"context"
	"maps"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// A record's time never changes, so routine diagnoses look it up once.

// sizeShared is how long the mean size of a topic's records stands.
const sizeShared = 5 * time.Minute

// recallDate gives a record the bounds that an earlier diagnosis found, and reports whether there are any.
func (s *sharedLogs) recallDate(record *WaitingRecord) (isDated bool) {
	s.withLog(record.TopicPartition, func(log *knownLog) {
		known := s.Memory.waiting[logReader{log, record.Group}]

		isDated = s.reuses && known.offset == record.offset && !known.from.At.IsZero()
		if isDated {
			record.from = known.from
			record.to = known.to
		}
	})

	return isDated
}

// keepWaiting remembers where a group waits, and what is known of that record's time.
func (s *sharedLogs) keepWaiting(record *WaitingRecord, now time.Time) {
	known := knownRecord{offset: record.offset, from: record.from, to: record.to, neededAt: now}

	s.withLog(record.TopicPartition, func(log *knownLog) {
		keepRecord(s.Memory.waiting, logReader{log, record.Group}, known)
	})
}

// KeepDates lets later diagnoses of the same group go on from what is known of these records.
func (pr *Prober) KeepDates(records []*WaitingRecord, now time.Time) {
	for _, record := range records {
		if !record.from.At.IsZero() {
			pr.shared.keepWaiting(record, now)
		}
	}
}

// FindNextRecords looks up each partition's first record at or after its own moment. What isn't answered is left out.
func (pr *Prober) FindNextRecords(
	ctx context.Context, topo *cluster.Topology, after map[diagnose.TopicPartition]time.Time,
) map[diagnose.TopicPartition]cluster.Mark {
	marks := map[diagnose.TopicPartition]cluster.Mark{}
	var unknown []diagnose.TopicPartition

	for partition, moment := range after {
		if mark, isKnown := pr.shared.recallNextRecord(partition, moment); isKnown {
			marks[partition] = mark
		} else {
			unknown = append(unknown, partition)
		}
	}

	ask := pr.client.AtMoments(func(partition diagnose.TopicPartition) time.Time { return after[partition] })
	found, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, unknown), ask, cluster.PickMark)
	maps.Copy(marks, found)

	for partition, mark := range marks {
		pr.shared.keepNextRecord(partition, after[partition], mark)
	}

	return marks
}

func (s *sharedLogs) recallNextRecord(partition diagnose.TopicPartition, moment time.Time) (mark cluster.Mark, isKnown bool) {
	s.withLog(partition, func(log *knownLog) {
		record, isKept := s.Memory.next[logMoment{log, moment.UnixMilli()}]
		isDeleted := record.to.Offset < log.positions[logStart].offset

		mark = record.to
		isKnown = s.reuses && isKept && !isDeleted
	})

	return mark, isKnown
}

func (s *sharedLogs) keepNextRecord(partition diagnose.TopicPartition, moment time.Time, mark cluster.Mark) {
	if mark.Offset < 0 {
		return // one may still come
	}

	s.withLog(partition, func(log *knownLog) {
		keepRecord(s.Memory.next, logMoment{log, moment.UnixMilli()}, knownRecord{to: mark, neededAt: s.Now()})
	})
}

// recallRecordSizes fills in the sizes of the topics' records, and reports whether all were measured lately.
func (s *sharedLogs) recallRecordSizes(e *LogEnds) bool {
	if !s.mayReuse() {
		return false
	}

	recalled := map[string]bool{}
	for partition := range e.end {
		s.withLog(partition, func(log *knownLog) {
			topic, isRead := e.topics[partition.Topic]
			if isRead && isWithin(sizeShared, log.sizedAt, e.at) {
				topic.RecordBytes = log.recordBytes
				e.topics[partition.Topic] = topic
				recalled[partition.Topic] = true
			}
		})
	}

	return len(recalled) > 0 && len(recalled) == len(e.topics)
}

func (s *sharedLogs) keepRecordSizes(e *LogEnds) {
	for partition := range e.end {
		if size := e.topics[partition.Topic].RecordBytes; size > 0 {
			s.withLog(partition, func(log *knownLog) {
				log.recordBytes = size
				log.sizedAt = e.at
			})
		}
	}
}

// noteNearRetention marks the logs in which the group's unread records have used up a third of their retention.
// Warnings begin at half of it.
func (s *sharedLogs) noteNearRetention(e *LogEnds) {
	if s == nil {
		return
	}

	for _, commit := range s.Group.Commits {
		topic := e.topics[commit.Topic]
		oldest := e.oldest[sweep.GroupPartition{Group: s.Group.ID, TopicPartition: commit.TopicPartition}]
		unreadBytes := float64(commit.End-commit.Offset) * topic.RecordBytes

		isDeleted := commit.Offset < e.start(commit.TopicPartition)
		isOld := topic.RetentionMS > 0 && !oldest.IsZero() && e.at.Sub(oldest).Milliseconds() > topic.RetentionMS/3
		isLarge := topic.RetentionBytes > 0 && unreadBytes > float64(topic.RetentionBytes)/3

		if isDeleted || isOld || isLarge {
			s.withLog(commit.TopicPartition, func(log *knownLog) { log.nearRetentionAt = e.at })
		}
	}
}
