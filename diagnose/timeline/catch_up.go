package timeline

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file tells whether a group with a backlog is catching up.

// earlierSpan is the time before the oldest unread record that gives the group's earlier pace.
const earlierSpan = 30 * time.Minute

// CatchesUp reports whether the group reads faster than records come: now, and as they used to. The present alone
// isn't enough, since between two bursts any pace makes the lag shrink.
func (t *Timeline) CatchesUp() bool { return t.catchesUp() }

func (t *Timeline) readsFasterThanWrites() bool {
	if t.group.Progress.Since.IsZero() { // without __consumer_offsets, no partition has a pace
		return t.worksLagOff()
	}

	written, read := t.measurePace()
	return read > written && !t.FallsShort()
}

// FallsShort reports whether the group reads less than records come or used to, or has its highest lag of the last
// minutes.
func (t *Timeline) FallsShort() bool {
	_, read := t.measurePace()
	if read > 0 && read < t.measureEarlierPace() {
		return true
	}

	return t.hasSlowedDown() || t.hasHighestLag() || t.MeasureShortfall() > 0
}

// hasSlowedDown reports whether the samples show a group reading under half of its earlier pace. They stand in where no
// partition has a pace, and the margin allows for where its commits fall between them.
func (t *Timeline) hasSlowedDown() bool {
	if !t.group.Progress.Since.IsZero() {
		return false
	}

	group := withComparableLag(t.group)
	last, _ := diagnose.LastLag(group)

	var read float64
	for _, span := range trendSpans {
		if earlier := diagnose.FindLag(group, last.At.Add(-span)); areContinuous(earlier, last) {
			read = max(read, measureRatesBetween(earlier, last).Read*time.Minute.Seconds())
		}
	}

	return read > 0 && read < t.measureEarlierPace()/2
}

// measurePace returns the records a minute that are written to the group's partitions, and read from them.
func (t *Timeline) measurePace() (written, read float64) {
	paces := t.paces()

	// The order is fixed, so that the sums always round alike.
	for _, owner := range slices.Sorted(maps.Keys(paces)) {
		written += paces[owner].in
		read += paces[owner].out
	}

	return written, read
}

// measurePaces is measurePace for the partitions of each member.
func (t *Timeline) measurePaces() map[string]flow {
	byOwner := map[string][]Partition{}
	for _, partition := range t.Partitions {
		byOwner[partition.Owner] = append(byOwner[partition.Owner], partition)
	}

	paces := make(map[string]flow, len(byOwner))

	for owner, owned := range byOwner {
		var pace flow
		for _, partition := range AlignRates(owned, t.now) {
			if !partition.Dropped && partition.Out.Known() {
				pace.in += partition.Scale(partition.RecentArrival(t.now).PerMinute)
				pace.out += partition.Scale(partition.Out.PerMinute)
			}
		}

		paces[owner] = pace
	}

	return paces
}

// measureEarlierPace returns the records a minute that the group read before its oldest unread record came, 0 if the
// samples don't reach back that far.
func (t *Timeline) measureEarlierPace() float64 {
	oldestArrival := t.now
	for _, partition := range t.Partitions {
		if partition.hasDatedLag() {
			oldestArrival = Earlier(oldestArrival, partition.Arrived)
		}
	}

	group := withComparableLag(t.group)
	from := diagnose.FindLag(group, oldestArrival.Add(-earlierSpan))
	to := diagnose.FindLag(group, oldestArrival)
	if to.At.Sub(from.At) < shortestRate {
		return 0
	}

	return measureRatesBetween(from, to).Read * time.Minute.Seconds()
}

// hasHighestLag reports whether the lag has risen over the last minutes, and was never higher in them. That shows a
// group which falls behind while its rates, if it commits rarely, are still those of an earlier time.
func (t *Timeline) hasHighestLag() bool {
	const (
		span         = 3 * time.Minute
		leastSamples = 3
	)

	samples := withComparableLag(t.group).Lag
	first := slices.IndexFunc(samples, func(sample diagnose.LagPoint) bool { return t.now.Sub(sample.At) <= span })
	if first < 0 || len(samples)-first < leastSamples {
		return false
	}

	// The lag always rises during a long batch.
	isInLongBatch := func(p Partition) bool { return p.lastBatch > sampleInterval && t.now.Sub(p.Still) <= p.lastBatch }
	if slices.ContainsFunc(t.Partitions, isInLongBatch) {
		return false
	}

	recent := samples[first:]
	lag := recent[len(recent)-1].Total
	wasHigher := slices.ContainsFunc(recent, func(sample diagnose.LagPoint) bool { return sample.Total > lag })

	return lag > recent[0].Total && !wasHigher
}

// MeasureShortfall returns by how many records a minute an overdue backlog grows, if from commit to commit the group
// has twice in a row read under half of what came; else 0. Rates over rare commits would reach further back, to when it
// may have been fast.
func (t *Timeline) MeasureShortfall() float64 {
	const steps = 2

	// Pick the last samples that show a commit, newest first.
	samples := listContinuousLag(t.group.Lag)
	var atCommits []diagnose.LagPoint

	for i := len(samples) - 1; i > 0 && len(atCommits) <= steps; i-- {
		showsCommit := samples[i].CommittedTotal > samples[i-1].CommittedTotal
		if showsCommit && isWellBefore(samples[i], atCommits) {
			atCommits = append(atCommits, samples[i])
		}
	}

	if len(atCommits) <= steps || t.MeasureWait() < OutageWait {
		return 0
	}

	for i := range steps {
		rates := measureRatesBetween(atCommits[i+1], atCommits[i])
		if rates.Written < 2*rates.Read {
			return 0
		}
	}

	rates := measureRatesBetween(atCommits[steps], atCommits[0])
	return (rates.Written - rates.Read) * time.Minute.Seconds()
}
