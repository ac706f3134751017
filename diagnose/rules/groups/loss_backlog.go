package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A consumer exceeds max.poll.interval.ms because its batch was too large, or because a call blocked. A backlog points
// to a large batch. But only the backlog from before the partition stopped counts, since any stopped partition builds
// up lag, and its next owner inherits that.

// smallBatch is a number of records so small that a lower max.poll.records wouldn't help.
const smallBatch = 20

// findBacklog says whether the evicted members already had a backlog when they stopped, which tells a batch that is too
// big from one slow call. Each eviction leaves a backlog for the next member, so the answer is No if even one of them
// had kept up.
func (p loop) findBacklog() diagnose.Answer {
	answer := diagnose.Unknown
	for _, l := range p.losses {
		_, behind := l.measureBacklog()
		if behind != diagnose.Unknown && answer != diagnose.No {
			answer = behind
		}
	}

	return answer
}

// measureBacklog returns how many records were unread when the member's partitions stopped, and whether that is more
// than usually arrives between two of its commits.
func (l *loss) measureBacklog() (unread float64, behind diagnose.Answer) {
	if l.stall.isSampled {
		return l.measureSampledBacklog()
	}
	if !l.history.commits.HasLastOffsets(l.member.ID, l.droppedBy) {
		return 0, diagnose.Unknown
	}

	// The member's longest pause between commits may already be a slow batch, so the usual pause is at most the median.
	medianPause := facts.MedianGap(l.listCommitTimes())
	usualPause := min(l.silence.commitInterval, medianPause)
	if usualPause == 0 {
		usualPause = l.history.readerKind().CommitInterval
	}
	if !l.history.hasRecords() { // the watcher sees a commit only at its next sample
		usualPause = max(usualPause, autoCommitInterval) + watcherInterval
	}

	usualUnread := float64(smallBatch)
	measuredPartitions := 0
	datedPartitions := 0

	for _, partition := range l.listHeldProgress() {
		committed, known := l.history.findOffsetAt(partition, l.droppedBy)
		lacksReliableTimes := partition.Misdated && !partition.EndsObserved
		if !known || lacksReliableTimes {
			continue
		}

		stopped := l.findStop(partition, committed)
		end, known := estimateEnd(partition, stopped.at, l.history.facts.At())
		if !known {
			continue
		}

		unread += max(0, end.offset-float64(committed))
		usualUnread = usualUnread + end.margin + end.perSecond*usualPause.Seconds()
		measuredPartitions++

		if !stopped.unseen {
			datedPartitions++
		}
	}

	switch {
	case measuredPartitions == 0, l.pollLimit() == 0 && l.history.hasRecords():
		return 0, diagnose.Unknown
	case unread > 2*usualUnread:
		return unread, diagnose.Yes
	case unread <= usualUnread && datedPartitions == len(l.member.Partitions):
		return unread, diagnose.No
	}

	return unread, diagnose.Unknown
}

// partitionStop says when a partition's committed offset stopped moving, and whether that began under an earlier owner
// than the lost member.
type partitionStop struct {
	at time.Time
	// midway says that the partition stopped under an earlier owner, which had been committing on it and then hung.
	midway bool
	// unseen says that no group record covers the time of the stop, so the partition may have had no owner then.
	unseen bool
}

// findStop works out when one of the lost member's partitions stopped making progress. If an earlier owner had already
// hung on the partition, that is when the earlier owner stopped. Otherwise it is the member's own last poll. committed
// is the partition's committed offset at the member's drop.
func (l *loss) findStop(partition diagnose.PartitionProgress, committed int64) partitionStop {
	lastMove, isExact := l.history.commits.FindLastProgress(partition, l.droppedBy)

	// Records have waited since the last commit of a new offset. If the partition was empty then, the oldest unread
	// record or the samples of the end offset give a later time.
	waitingSince := lastMove
	oldestIsUsable := !partition.Oldest.IsZero() && partition.Oldest.Before(l.droppedBy) && !partition.Misdated
	oldestTellsBetter := !isExact || partition.Oldest.Sub(lastMove) > firstCommitDelay
	if oldestIsUsable && oldestTellsBetter {
		waitingSince = partition.Oldest
	}

	for _, end := range listEndOffsetsUpToNow(partition, l.history.facts.At()) {
		if end.V <= float64(committed) {
			waitingSince = timeline.Later(waitingSince, end.T)
		}
	}

	// Without __consumer_offsets, neither max.poll.interval.ms nor the partition's earlier owners are known.
	if !l.history.hasRecords() {
		return partitionStop{at: waitingSince, unseen: true}
	}

	// A dead process stays a member for its session timeout, so only an owner that stayed for longer has hung.
	hungAfter := l.sessionTimeout() + firstCommitDelay
	completeFrom := l.history.group.History.CompleteFrom
	firstRecordAt := l.history.firstRecordAt()

	visibleFrom := timeline.Earlier(completeFrom, firstRecordAt.Add(-hungAfter))
	if waitingSince.Before(visibleFrom) {
		return partitionStop{at: waitingSince, unseen: true}
	}

	tenures := timeline.Of(l.history.facts, l.history.group).ListTenures(partition.TopicPartition, l.droppedBy)
	if lastMove.After(completeFrom) { // whoever committed before the oldest group record owned the partition until that record
		tenures = slices.Insert(tenures, 0, timeline.Tenure{From: completeFrom, Until: firstRecordAt})
	}

	for _, tenure := range tenures {
		stoppedAt := timeline.Later(waitingSince, tenure.From)
		if tenure.Owner != l.member.ID && tenure.Until.Sub(stoppedAt) > hungAfter {
			return partitionStop{
				at:     timeline.Earlier(stoppedAt, l.polledAt()),
				midway: lastMove.Sub(tenure.From) > firstCommitDelay,
			}
		}
	}

	return partitionStop{at: l.polledAt()}
}

// listEndOffsetsUpToNow returns how a partition's log end offset has moved as producers wrote to it: a copy of the
// earlier samples, followed by the present end offset with the time now.
func listEndOffsetsUpToNow(partition diagnose.PartitionProgress, now time.Time) []diagnose.Sample {
	return append(slices.Clone(partition.Ends), diagnose.Sample{T: now, V: float64(partition.End)})
}

// inheritedHang reports whether the member took over a partition whose previous owner had committed normally, and then
// hung. The same records may then have stopped this member too.
func (l *loss) inheritedHang() bool {
	for _, partition := range l.listHeldProgress() {
		committed, known := l.history.findOffsetAt(partition, l.droppedBy)
		if known && l.findStop(partition, committed).midway {
			return true
		}
	}

	return false
}

// estimatedEnd is a partition's end offset at some moment, give or take a margin, and how fast it usually grows.
type estimatedEnd struct{ offset, margin, perSecond float64 }

// estimateEnd works out a partition's end offset at a past moment. It takes the first sample after that moment, and
// subtracts what is usually written in between. So a burst in between counts as if it had been written before the
// moment.
func estimateEnd(partition diagnose.PartitionProgress, at, now time.Time) (estimatedEnd, bool) {
	ends := listEndOffsetsUpToNow(partition, now)
	ends = slices.DeleteFunc(ends, func(end diagnose.Sample) bool { return !end.T.After(at) })

	var rates []float64
	for i := 1; i < len(ends); i++ {
		if span := ends[i].T.Sub(ends[i-1].T); span >= firstCommitDelay {
			rates = append(rates, (ends[i].V-ends[i-1].V)/span.Seconds())
		}
	}

	if len(rates) == 0 {
		return estimatedEnd{}, false
	}

	// The median rate ignores both a later burst and a slow minute.
	slices.Sort(rates)
	perSecond := rates[(len(rates)-1)/2]
	writtenSince := perSecond * ends[0].T.Sub(at).Seconds()

	return estimatedEnd{offset: ends[0].V - writtenSince, margin: writtenSince / 10, perSecond: perSecond}, true
}

// findOffsetAt returns the offset that the group had committed for a partition at a past time, such as when a member
// was dropped. That is the present offset if it hasn't moved since, and otherwise comes from the history of commits.
// known is false if neither shows it.
func (s *groupHistory) findOffsetAt(partition diagnose.PartitionProgress, at time.Time) (offset int64, known bool) {
	hasNotMovedSince := !partition.Still.IsZero() && partition.Still.Before(at)
	if partition.Committed >= 0 && hasNotMovedSince {
		return partition.Committed, true
	}

	offset, known = s.commits.FindOffset(partition.TopicPartition, at)

	return max(0, offset), known
}
