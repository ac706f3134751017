package timeline

import (
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file compares a consumer's commits with the ends of its partitions: did it read new records, or work on old ones?

// ReadNewRecords reports whether records that were written within a span were also committed within it.
func (t *Timeline) ReadNewRecords(partitions []diagnose.TopicPartition, span Span) bool {
	for partition := range t.selectPartitions(partitions) {
		lastCommit, found := t.FindCommit(partition.TopicPartition, span.To)
		if !found || partition.isMisdated() {
			continue
		}

		wasPassed := func(end diagnose.Sample) bool { return span.Holds(end.T) && int64(end.V) < lastCommit.Offset }
		if slices.ContainsFunc(partition.Ends, wasPassed) {
			return true
		}
	}

	// Whoever commits more records than the whole group had left to read has read new ones.
	return slices.ContainsFunc(t.group.Lag, func(sample diagnose.LagPoint) bool {
		if sample.Hidden != 0 || !span.Holds(sample.At) {
			return false
		}
		return t.countCommittedWithin(partitions, Span{From: sample.At, To: span.To}) > sample.Total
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
	firstHalf := Span{From: span.From, To: span.From.Add(span.Length() / 2)}

	// A partition shows a backlog if records from before this moment were unread at the span's end.
	overdueBefore := Later(firstHalf.To, span.To.Add(-usualCommitDelay))

	for partition := range t.selectPartitions(partitions) {
		lastCommit, found := t.FindCommit(partition.TopicPartition, span.To)
		if !found {
			continue
		}

		stillWaits := partition.hasDatedLag() && partition.Arrived.Before(overdueBefore)
		wasAhead := func(end diagnose.Sample) bool {
			return end.T.Before(overdueBefore) && int64(end.V) > lastCommit.Offset+MarkerLag
		}

		if stillWaits || (!partition.isMisdated() && slices.ContainsFunc(partition.Ends, wasAhead)) {
			work.HadBacklog = true
		}
	}

	// What many others have yet to commit says nothing about this owner.
	const mostOwners = 10
	if t.CountPartitions() > mostOwners*len(partitions) {
		return work
	}

	// The group's lag shows one if it was more, early in the span, than was committed from then on.
	markers := MarkerLag * int64(t.CountPartitions())
	for _, sample := range t.group.Lag {
		if !firstHalf.Holds(sample.At) {
			continue
		}

		committedSince := t.countCommittedWithin(partitions, Span{From: sample.At, To: span.To})
		if sample.Total > committedSince+markers {
			work.HadBacklog = true
		}
	}

	return work
}

// countCommittedWithin is how far the offsets of some partitions moved in a span, at least. It counts from each
// partition's first commit in the span, since older commits may have been thinned out.
func (t *Timeline) countCommittedWithin(partitions []diagnose.TopicPartition, span Span) (records int64) {
	for _, partition := range partitions {
		commits := t.index.commitsTo[partition]
		for i := 1; i < len(commits); i++ {
			if span.Holds(commits[i-1].At) && span.Holds(commits[i].At) {
				records += commits[i].Offset - commits[i-1].Offset
			}
		}
	}

	return max(0, records)
}

// selectPartitions yields those of the timeline's partitions that are wanted.
func (t *Timeline) selectPartitions(wanted []diagnose.TopicPartition) iter.Seq[*Partition] {
	return func(yield func(*Partition) bool) {
		for _, partition := range wanted {
			if i, isListed := t.index.places[partition]; isListed && !yield(&t.Partitions[i]) {
				return
			}
		}
	}
}
