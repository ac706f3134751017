package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// FarBehind is the delay from which lag that doesn't shrink is an outage.
const FarBehind = time.Hour

// CountLag returns the one figure that cards give as a group's lag. It is Kafka's own, without the topics that the group
// no longer reads.
func (t *Timeline) CountLag() (lag int64, known bool) {
	lag = t.CountUnread()
	for _, partition := range t.Partitions {
		lag += partition.sumPossibleMarkers()
	}

	_, isSampled := diagnose.LastLag(t.group)
	return lag, isSampled || len(t.Partitions) > 0
}

// ShowsNoLag reports whether a lag of 0 was measured. It wasn't if the group has committed nothing, or if the end of a
// partition couldn't be read.
func (t *Timeline) ShowsNoLag() bool {
	lag, isKnown := t.CountLag()
	sample, _ := diagnose.LastLag(t.group)
	lacksEnd := sample.Hidden > 0 || slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.End < 0 })

	return isKnown && lag == 0 && !lacksEnd && !t.hasCommittedNothing()
}

// LacksOffsets reports whether a consumer that starts now would go by auto.offset.reset where records may wait: the
// group has committed nothing, or a partition with lag has no committed offset in its log.
func (t *Timeline) LacksOffsets() bool {
	// Connect's workers and Schema Registry use a group only to share work, and never commit.
	readsTopics := slices.Contains([]string{"", "consumer", "streams"}, t.group.ProtocolType)
	if !readsTopics {
		return false
	}

	return t.hasCommittedNothing() || slices.ContainsFunc(t.Partitions, func(p Partition) bool {
		return p.Lag > 0 && (p.Committed < 0 || p.OffsetDeleted())
	})
}

func (t *Timeline) hasCommittedNothing() bool {
	return t.group.LagReading.Status == diagnose.StatusEmpty
}

// CountUnread returns the lag by which a group is judged. It leaves out what may be only transaction markers.
func (t *Timeline) CountUnread() (records int64) {
	if len(t.Partitions) == 0 {
		if sample, found := diagnose.LastLag(t.group); found {
			return sample.Total
		}
	}

	for _, partition := range t.Partitions {
		records += partition.SumAlikeLag()
	}

	return records + t.SumUnrepresented().Waiting
}

// MeasureWait returns the age of the oldest unread record, or else how long the lag took to arrive. It is 0 without
// lag, and where the age is unknown.
func (t *Timeline) MeasureWait() (age time.Duration) {
	lag := t.CountUnread()

	var writtenPerMinute float64
	for _, partition := range t.Partitions {
		writtenPerMinute += partition.Scale(partition.measureWritesSinceStart(t.now))
		if partition.hasDatedLag() {
			age = max(age, t.now.Sub(partition.Arrived))
		}
	}

	if age < time.Second && writtenPerMinute > 0 {
		measuredLag := lag - t.SumUnrepresented().Waiting
		age = max(time.Second, Minutes(float64(measuredLag)/writtenPerMinute))
	}

	// Producers set the timestamps, so an age that the lag is far too small for isn't believed.
	isBackdated := writtenPerMinute > 0 && age > FarBehind+10*Minutes(float64(lag)/writtenPerMinute)
	if lag == 0 || age < time.Second || isBackdated {
		return 0
	}

	return age
}

// SumLag makes one partition of a group's total lag over time. It stands in where commits have no history by
// partition.
func (t *Timeline) SumLag() (Partition, bool) {
	samples := withComparableLag(t.group).Lag
	if !t.group.LagReading.Usable() || len(samples) == 0 {
		return Partition{}, false
	}

	last := samples[len(samples)-1]
	if t.now.Sub(last.At) > FreshLag {
		return Partition{}, false
	}

	// A share group has lag, and no offsets that it comes from.
	if last.EndTotal == 0 {
		return Partition{Lag: last.Total, Arrived: t.now, timeline: t}, true
	}

	sum := Partition{Lag: last.Total, timeline: t}
	sum.Committed = last.CommittedTotal
	sum.End = last.CommittedTotal + last.Total
	sum.Still, sum.Pause = findMovesOfSum(samples)

	for _, sample := range samples {
		sum.Ends = append(sum.Ends, diagnose.Sample{T: sample.At, V: float64(sample.CommittedTotal + sample.Total)})
		sum.Commits = append(sum.Commits, diagnose.Sample{T: sample.At, V: float64(sample.CommittedTotal)})
	}

	sum.measureRates(last.At)
	if sum.Lag > MarkerLag {
		sum.dateLag(time.Time{}, t.now)
	}

	return sum, true
}

// findMovesOfSum returns when the sum of the committed offsets last moved, and the usual pause between its moves.
// There must be a sample.
func findMovesOfSum(samples []diagnose.LagPoint) (lastMove time.Time, usualPause time.Duration) {
	var pauses []time.Duration
	lastMove = samples[0].At

	for i := 1; i < len(samples); i++ {
		previous := samples[i-1]
		sample := samples[i]
		if sample.CommittedTotal == previous.CommittedTotal {
			continue
		}

		// Moves in two samples in a row show only the samples' interval, and no pause of the group.
		pause := sample.At.Sub(lastMove)
		if lastMove.Equal(previous.At) {
			pause = 0
		}

		pauses = append(pauses, pause)
		lastMove = sample.At
	}

	return lastMove, median(pauses)
}

// HasRestedThrough reports whether the samples show lag before a run, and the same offsets after it.
func (t *Timeline) HasRestedThrough(run Run) bool {
	last, _ := diagnose.LastLag(t.group)
	if !last.At.After(run.To) {
		return false
	}

	markers := int64(max(1, t.CountPartitions())) // each partition may have one
	return slices.ContainsFunc(t.group.Lag, func(sample diagnose.LagPoint) bool {
		return sample.At.Before(run.From) && sample.Total > markers && sample.CommittedTotal == last.CommittedTotal
	})
}

// hasOffsets reports whether any offset of the group is known.
func hasOffsets(group *diagnose.Group) bool {
	hasOffset := func(partition diagnose.PartitionProgress) bool { return partition.Committed >= 0 }
	sumsOffsets := func(sample diagnose.LagPoint) bool { return sample.CommittedTotal > 0 }

	return slices.ContainsFunc(group.Progress.Partitions, hasOffset) || slices.ContainsFunc(group.Lag, sumsOffsets)
}

// measureWritesSinceStart returns the records written a minute. The time in which a new topic was still empty would
// thin that out, so there only the last minutes count.
func (p Partition) measureWritesSinceStart(now time.Time) float64 {
	if len(p.Ends) == 0 || p.Ends[0].V > 0 {
		return p.In.PerMinute
	}

	return max(p.In.PerMinute, p.RecentArrival(now).PerMinute)
}
