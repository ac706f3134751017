package timeline

import (
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// This file compares a consumer's commits with the ends of its partitions: did it read new records, or work on old ones?

// Holds reports whether a moment lies within the span.
func (s Span) Holds(at time.Time) bool { return !at.Before(s.From) && !at.After(s.To) }

// Length is the time from the span's beginning to its end.
func (s Span) Length() time.Duration { return s.To.Sub(s.From) }

// ReadNewRecords reports whether records that were written within a span were also committed within it.
func (t *Timeline) ReadNewRecords(partitions []diagnose.TopicPartition, span Span) bool {
	for p := range t.selectPartitions(partitions) {
		last, committed := history.FindCommit(t.group, p.TopicPartition, span.To)
		isPassed := func(end diagnose.Sample) bool { return span.Holds(end.T) && int64(end.V) < last.Offset }

		if committed && !p.misdated() && slices.ContainsFunc(p.Ends, isPassed) {
			return true
		}
	}

	// Whoever commits more records than the whole group had left to read has read new ones.
	return slices.ContainsFunc(t.group.Lag, func(lag diagnose.LagPoint) bool {
		return lag.Hidden == 0 && span.Holds(lag.At) && t.countCommittedWithin(partitions, Span{lag.At, span.To}) > lag.Total
	})
}

// usualCommitDelay is twice the interval of auto-commit, within which a consumer that keeps up commits a record.
const usualCommitDelay = 10 * time.Second

// Work is what the owner of some partitions did in a span.
type Work struct {
	// Records is how many it committed.
	Records int64
	// HadBacklog says that records which had waited for longer than a commit takes were unread at the span's end.
	HadBacklog bool
}

// MeasureWork measures the work on some partitions in a span.
func (t *Timeline) MeasureWork(partitions []diagnose.TopicPartition, span Span) Work {
	work := Work{Records: t.countCommittedWithin(partitions, span)}
	middle := span.From.Add(span.Length() / 2)
	overdue := latest(middle, span.To.Add(-usualCommitDelay))

	for p := range t.selectPartitions(partitions) {
		last, committed := history.FindCommit(t.group, p.TopicPartition, span.To)
		if !committed {
			continue
		}

		wasAhead := func(end diagnose.Sample) bool { return end.T.Before(overdue) && int64(end.V) > last.Offset+MarkerLag }
		stillWaits := p.Lag > 0 && !p.Arrived.IsZero() && p.Arrived.Before(overdue)

		if stillWaits || (!p.misdated() && slices.ContainsFunc(p.Ends, wasAhead)) {
			work.HadBacklog = true
		}
	}

	for _, lag := range t.group.Lag {
		isEarly := Span{span.From, middle}.Holds(lag.At)
		if isEarly && lag.Total > t.countCommittedWithin(partitions, Span{lag.At, span.To})+MarkerLag*int64(len(t.Partitions)) {
			work.HadBacklog = true
		}
	}

	return work
}

// ListLastMoves returns when each of some partitions last moved before a moment, where its commits show that.
func (t *Timeline) ListLastMoves(partitions []diagnose.TopicPartition, before time.Time) []time.Time {
	var moves []time.Time
	commits := t.Commits()

	for p := range t.selectPartitions(partitions) {
		if at, isExact := commits.FindLastProgress(p.PartitionProgress, before); isExact {
			moves = append(moves, at)
		}
	}

	return moves
}

// countCommittedWithin is how far the offsets of some partitions moved in a span, at least. It counts from each
// partition's first commit in the span, since older commits may have been thinned out.
func (t *Timeline) countCommittedWithin(partitions []diagnose.TopicPartition, span Span) (records int64) {
	previous := make(map[diagnose.TopicPartition]int64, len(partitions))

	for _, commit := range t.group.History.Commits {
		if !span.Holds(commit.At) || !slices.Contains(partitions, commit.TopicPartition) {
			continue
		}

		if offset, seen := previous[commit.TopicPartition]; seen {
			records += commit.Offset - offset
		}

		previous[commit.TopicPartition] = commit.Offset
	}

	return max(0, records)
}

func (t *Timeline) selectPartitions(wanted []diagnose.TopicPartition) iter.Seq[*Partition] {
	return func(yield func(*Partition) bool) {
		for i := range t.Partitions {
			if slices.Contains(wanted, t.Partitions[i].TopicPartition) && !yield(&t.Partitions[i]) {
				return
			}
		}
	}
}
