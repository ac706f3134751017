package timeline

import (
	"slices"
	"time"
)

// A partition that suffers is compared with those that don't. One that gets no records shows nothing either way.

// siblingSpan is for how long a partition must have kept up. A consumer that works its partitions off in turn is level
// with each of them for a moment.
const siblingSpan = 5 * time.Minute

// KeepsUp reports whether the partition gets records, and has been read about as they came.
func (p Partition) KeepsUp() bool {
	now := p.timeline.now

	isRead := !p.Dropped && p.Out.PerMinute != 0 && !p.Still.IsZero()
	if !isRead || p.Stalled() || now.Sub(p.Still) >= p.StallTimeout() {
		return false
	}

	// A consumer that keeps up leaves at most the records of about two pauses between commits.
	usualWait := SmoothPause + 2*min(p.Pause, sampleInterval)
	usualLag := FewMarkers + p.findUsualArrival()*usualWait.Minutes()

	return float64(p.Waiting()) <= usualLag && !p.hadRecentLagAbove(usualLag)
}

// hadRecentLagAbove reports whether a sample of the last siblingSpan shows more than some lag.
func (p Partition) hadRecentLagAbove(lag float64) bool {
	if p.isMisdated() {
		return false
	}

	for _, commit := range p.Commits {
		if p.timeline.now.Sub(commit.T) > siblingSpan {
			continue
		}

		for _, end := range p.Ends {
			if end.T.Equal(commit.T) && end.V-commit.V > lag {
				return true
			}
		}
	}

	return false
}

// IsBehind reports whether more waits in the partition, and for longer, than between two commits.
func (p Partition) IsBehind() bool {
	isOld := p.Arrived.IsZero() || p.timeline.now.Sub(p.Arrived) >= p.StallTimeout()/2
	return p.Lag >= FewRecords && isOld && !p.KeepsUp()
}

// MeasureBestRead returns the most records a minute that the partition was read at, over as long a span as its present
// pace has. An offset that has jumped tells no pace.
func (p Partition) MeasureBestRead() (best float64, known bool) {
	if !p.Out.Known() || !p.Jump.At.IsZero() {
		return 0, false
	}

	span := min(p.Out.Span, rateSpan)
	for i, from := range p.Commits {
		for _, to := range p.Commits[i+1:] {
			if took := to.T.Sub(from.T); took >= span {
				best = max(best, (to.V-from.V)/took.Minutes())
			}
		}
	}

	shareOfGroupsBest := p.measureShareOfReads() * p.timeline.measureBestPace(span)
	return max(best, shareOfGroupsBest), true
}

// measureShareOfReads returns the partition's part of all that the group has read of its only topic. It is 0 for a
// group with several topics, whose records may cost anything.
func (p Partition) measureShareOfReads() float64 {
	partitions := p.timeline.Partitions

	lacksPartitions := p.timeline.group.Progress.Rest.Partitions > 0
	hasOtherTopics := slices.ContainsFunc(partitions, func(other Partition) bool { return other.Topic != p.Topic })
	if lacksPartitions || hasOtherTopics {
		return 0
	}

	countRead := func(partition Partition) int64 { return max(0, partition.Committed-max(0, partition.Start)) }

	var readByGroup int64
	for _, partition := range partitions {
		readByGroup += countRead(partition)
	}

	return float64(countRead(p)) / float64(max(1, readByGroup))
}

// measureBestPace returns the most records a minute that the whole group has read over a span. The group's samples
// reach further back than a partition's.
func (t *Timeline) measureBestPace(span time.Duration) (best float64) {
	samples := listContinuousLag(t.group.Lag)

	// Each sample is compared with the newest one that is at least the span older.
	older := 0
	for _, to := range samples {
		for older+1 < len(samples) && to.At.Sub(samples[older+1].At) >= span {
			older++
		}

		from := samples[older]
		if took := to.At.Sub(from.At); took >= span && took > 0 {
			best = max(best, float64(to.CommittedTotal-from.CommittedTotal)/took.Minutes())
		}
	}

	return best
}
