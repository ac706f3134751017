package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A transaction ends with a marker, which takes an offset and is no record. Most clients commit the offset after their
// last record, so markers leave a small lag on an idle partition. This file tells that lag from unread records.

const (
	// MarkerLag is the lag that one transaction's marker leaves.
	MarkerLag = 1
	// FewMarkers is the lag that several producers' markers and an aborted transaction may leave.
	FewMarkers = 10
)

// hasUnreadRecords reports whether more than markers follow the committed offset.
func (p Partition) hasUnreadRecords() bool {
	return (p.Waiting() > MarkerLag && !p.lagIsMarkers()) || p.isLoneRecord()
}

// sumPossibleMarkers returns the part of Kafka's lag that [Partition.SumAlikeLag] leaves out as markers.
func (p Partition) sumPossibleMarkers() int64 {
	if !p.isMeantToBeRead {
		return 0
	}
	return p.Waiting() + p.Alike.Waiting - p.SumAlikeLag()
}

// lagIsMarkers reports whether the lag is only markers. It allows one for each transactional producer.
func (p Partition) lagIsMarkers() bool {
	return p.TransactionalProducers != nil && p.Waiting() <= int64(*p.TransactionalProducers) && p.endedAtLastCommit()
}

// LagMayBeMarkers reports whether a small lag may be only markers. It isn't if the partition is known to have no
// transactional producer.
func (p Partition) LagMayBeMarkers() bool {
	return p.Lag <= FewMarkers && !p.lacksMarkers() && p.endedAtLastCommit()
}

// lacksMarkers reports whether it is known that no producer has ended a transaction in the partition.
func (p Partition) lacksMarkers() bool {
	return p.TransactionalProducers != nil && *p.TransactionalProducers == 0
}

// endedAtLastCommit reports whether nothing was written since about the last commit. That is so when a consumer has
// read every record, and only markers follow.
func (p Partition) endedAtLastCommit() bool {
	isBeingWritten := p.Stable != p.End || p.Recheck.Written != 0
	if p.Committed < 0 || isBeingWritten {
		return false
	}
	if p.Still.IsZero() {
		return true
	}

	soonAfterCommit := p.Still.Add(time.Minute)
	grewLater := func(end diagnose.Sample) bool { return end.T.After(soonAfterCommit) && int64(end.V) < p.End }

	return !p.Oldest.After(soonAfterCommit) && !slices.ContainsFunc(p.Ends, grewLater)
}

// isLoneRecord reports whether a lag of one is a record. It is no marker where no producer has ended a transaction.
// It must also have come after the last commit, since a client that commits one too few has that lag all the time.
func (p Partition) isLoneRecord() bool {
	hasLagOfOne := p.Waiting() == 1 && p.Committed >= 0
	isNoMarker := p.Stable == p.End && p.lacksMarkers()
	if !hasLagOfOne || !isNoMarker {
		return false
	}

	cameAfterCommit := !p.Still.IsZero() && p.Oldest.After(p.Still)
	return (cameAfterCommit || p.wasSampledWithoutLag()) && !p.isMisdated()
}

// wasSampledWithoutLag stands in where no commit is dated. A group that was seen without any lag doesn't commit one too
// few.
func (p Partition) wasSampledWithoutLag() bool {
	group := p.timeline.group
	if !group.Progress.Since.IsZero() || p.Still.IsZero() {
		return false
	}

	return slices.ContainsFunc(group.Lag, func(sample diagnose.LagPoint) bool { return sample.Total == 0 && sample.Hidden == 0 })
}

// beginsWithRecord reports whether the first unread offset came after the last commit, and is no marker.
func (p Partition) beginsWithRecord() bool {
	const transactionTimeout = time.Minute

	switch {
	case !p.Oldest.After(p.Still):
		return false
	case p.TransactionalProducers != nil:
		return p.lacksMarkers()
	case p.Still.IsZero():
		return false
	}

	// The producers are unknown. A marker of the committed records would have followed them soon, and before the log
	// was seen to end at the committed offset.
	cameTooLate := p.Oldest.Sub(p.Still) > transactionTimeout
	wasLevel := p.EndsObserved && slices.ContainsFunc(p.Ends, func(end diagnose.Sample) bool {
		return end.T.After(p.Still) && int64(end.V) == p.Committed
	})

	return cameTooLate || wasLevel
}
