package timeline

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A consumer's silence is evidence only where it had something to commit. This file tells when it had.

// FindWaiting tells whether records that weren't committed waited in some partitions at a moment, and since when at the
// latest. That time is zero where only the records' presence is known.
func (t *Timeline) FindWaiting(
	partitions []diagnose.TopicPartition, at time.Time,
) (waited diagnose.Answer, since time.Time) {
	if len(t.Partitions) == 0 {
		return diagnose.Unknown, time.Time{}
	}

	// One partition's Yes outweighs all others, and an Unknown outweighs a No.
	waited = diagnose.No
	for _, partition := range partitions {
		answer, from := t.findWaitingIn(partition, at)

		switch {
		case answer == diagnose.Yes && (waited != diagnose.Yes || from.Before(since)):
			waited = diagnose.Yes
			since = from
		case answer == diagnose.Unknown && waited == diagnose.No:
			waited = diagnose.Unknown
		}
	}

	return waited, since
}

// findWaitingIn is FindWaiting for one partition.
func (t *Timeline) findWaitingIn(wanted diagnose.TopicPartition, at time.Time) (_ diagnose.Answer, since time.Time) {
	i, isListed := t.index.places[wanted]
	if !isListed {
		return diagnose.Unknown, time.Time{}
	}
	partition := t.Partitions[i]

	// An offset that hasn't moved since the moment is the present one.
	lastCommit, hasCommitted := t.FindCommit(wanted, at)
	if !partition.Still.IsZero() && !partition.Still.After(at) {
		lastCommit.Offset = partition.Committed
		hasCommitted = true
	}

	// The newest arrival that was looked up between the last commit and the moment decides.
	for _, arrival := range slices.Backward(partition.Arrivals) {
		if arrival.After.After(at) || arrival.After.Before(lastCommit.At) {
			continue
		}

		switch {
		case hasCommitted && arrival.Offset > lastCommit.Offset+MarkerLag:
			return diagnose.Yes, arrival.After
		case !arrival.At.IsZero() && arrival.At.Before(at):
			return diagnose.Yes, arrival.At
		default:
			return diagnose.No, time.Time{}
		}
	}

	if hasCommitted && partition.hadEndedBy(lastCommit.Offset, at) {
		return diagnose.No, time.Time{}
	}

	return diagnose.Unknown, time.Time{}
}

// hadEndedBy reports whether the log is known to have reached no further than an offset at a moment.
func (p Partition) hadEndedBy(offset int64, at time.Time) bool {
	if p.End < 0 {
		return false
	}
	if p.End <= offset {
		return true
	}

	showsIt := func(end diagnose.Sample) bool { return !end.T.Before(at) && int64(end.V) <= offset }
	return !p.isMisdated() && slices.ContainsFunc(p.Ends, showsIt)
}

// ListCommitsBeforeDepartures returns, newest first, the last commit of each of a partition's owners that went. Where
// none was read, the start of the read stands for it.
func (t *Timeline) ListCommitsBeforeDepartures(partition diagnose.PartitionProgress) (moments []time.Time) {
	progress := t.group.Progress
	if partition.Misdated || partition.End < 0 || progress.Since.IsZero() {
		return nil
	}

	records := t.Membership.records

	for _, held := range slices.Backward(t.index.holdings[partition.TopicPartition]) {
		gone := progress.AsOf
		stays := partition.Owner == held.member.ID

		if next := held.record + 1; next < len(records) {
			gone = records[next].At()
			stays = records[next].Has(held.member.ID)
		}
		if stays || gone.Before(progress.Since) {
			continue
		}

		// Of a big group, the evidence has each member's last commit, but not each partition's.
		committedTo := []diagnose.TopicPartition{partition.TopicPartition}
		if progress.Rest.Partitions > 0 {
			committedTo = held.member.Partitions
		}

		lastCommit := t.findLastCommit(committedTo, gone.Add(time.Nanosecond))
		moments = append(moments, cmp.Or(lastCommit, progress.Since))
	}

	return slices.CompactFunc(moments, time.Time.Equal)
}
