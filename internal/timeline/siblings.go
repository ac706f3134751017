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
	now := p.of.now
	if p.Dropped || p.Out.PerMinute == 0 || p.Still.IsZero() || p.Stalled() || now.Sub(p.Still) >= p.Patience() {
		return false
	}

	level := FewMarkers + p.findUsualArrival()*(SmoothPause+2*min(p.Pause, sampleInterval)).Minutes()
	for _, c := range p.Commits {
		for _, e := range p.Ends {
			if e.T.Equal(c.T) && now.Sub(c.T) <= siblingSpan && !p.misdated() && e.V-c.V > level {
				return false
			}
		}
	}

	return float64(p.Waiting()) <= level
}

// IsBehind reports whether more waits in the partition, and for longer, than between two commits.
func (p Partition) IsBehind() bool {
	isOld := p.Arrived.IsZero() || p.of.now.Sub(p.Arrived) >= p.Patience()/2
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

	return max(best, p.shareOfReads()*p.of.measureBestPace(span)), true
}

// shareOfReads is its part of all that the group has read of its only topic; 0 with several, whose records may cost anything.
func (p Partition) shareOfReads() float64 {
	all := p.of.Partitions
	if p.of.group.Progress.Rest.Partitions > 0 || slices.ContainsFunc(all, func(x Partition) bool { return x.Topic != p.Topic }) {
		return 0
	}

	countRead := func(x Partition) int64 { return max(0, x.Committed-max(0, x.Start)) }
	var sum int64
	for _, x := range all {
		sum += countRead(x)
	}

	return float64(countRead(p)) / float64(max(1, sum))
}

// measureBestPace is the most records a minute that the whole group has read over a span. Its samples reach further back
// than a partition's.
func (t *Timeline) measureBestPace(span time.Duration) (best float64) {
	points := listComparable(t.group.Lag)
	from := 0
	for _, to := range points {
		for from+1 < len(points) && to.At.Sub(points[from+1].At) >= span {
			from++
		}

		if took := to.At.Sub(points[from].At); took >= span && took > 0 {
			best = max(best, float64(to.CommittedTotal-points[from].CommittedTotal)/took.Minutes())
		}
	}

	return best
}
