package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Stalls that are each too short for an outage add up when they keep coming, with normal work between them.

const (
	// StallsAddUp is the least number of stalls that add up.
	StallsAddUp = 3
	// leastStalled is how long they must last together.
	leastStalled = 3 * time.Minute
	// leastRun is for how long they must go on, which outlasts a deploy or a scale-down.
	leastRun = 8 * time.Minute

	// shortestCalm is for how long the group must commit as usual between two stalls. A consumer of long batches
	// doesn't.
	shortestCalm = 30 * time.Second
	// longestCalm is the time after which the next stall has nothing to do with the last.
	longestCalm = 5 * time.Minute

	// soonWritten is how soon after a gap's beginning a record must have come to show that writes went on.
	soonWritten = 15 * time.Second
)

// ShortestStall is the least gap between two commits that may be a stall, given the usual one.
func ShortestStall(usual time.Duration) time.Duration { return max(45*time.Second, UsualPauses*usual) }

// RepeatedStalls is a run of short stalls that may go on.
type RepeatedStalls struct {
	Partition Partition
	// Stalls are oldest first.
	Stalls []diagnose.CommitGap
	// Total is their length together.
	Total time.Duration
}

// FindRepeatedStalls returns the group's present run of stalls, and reports whether they add up.
func (t *Timeline) FindRepeatedStalls() (RepeatedStalls, bool) {
	i := slices.IndexFunc(t.Partitions, func(p Partition) bool { return len(p.Gaps) > 0 })
	if i < 0 {
		return RepeatedStalls{}, false
	}

	partition := t.Partitions[i]
	mayLetRecordsWait := t.MaxLag > 0 || partition.Delay > 0 || partition.HiddenDelay
	if mayLetRecordsWait {
		return RepeatedStalls{}, false
	}

	run, longestSeenCalm := t.collectStalls(partition)
	if len(run.Stalls) < StallsAddUp {
		return RepeatedStalls{}, false
	}

	began := run.Stalls[0].From
	ended := run.Stalls[len(run.Stalls)-1].To
	addsUp := run.Total >= leastStalled && ended.Sub(began) >= leastRun

	// The run is over once the group has worked for half as long again as it ever did between two stalls.
	hasWorkedSince := partition.Still.Sub(ended) > min(longestCalm, longestSeenCalm*3/2+shortestCalm)
	isLongAgo := t.now.Sub(ended) > longestCalm+LongestBatch

	return run, addsUp && !hasWorkedSince && !isLongAgo
}

// collectStalls goes back through a partition's gaps between commits for as long as they belong to one run. It also
// returns the longest time between two of the run's stalls.
func (t *Timeline) collectStalls(partition Partition) (run RepeatedStalls, longestSeenCalm time.Duration) {
	run.Partition = partition
	shortestStall := ShortestStall(t.findMeasuredPause(partition.PartitionProgress))

	for _, gap := range slices.Backward(partition.Gaps) {
		length := gap.To.Sub(gap.From)
		isNewest := len(run.Stalls) == 0

		var calmAfter time.Duration
		if !isNewest {
			calmAfter = run.Stalls[0].From.Sub(gap.To)
		}

		writesWentOn := !gap.Written.IsZero() && gap.Written.Sub(gap.From) <= soonWritten
		if !writesWentOn || length >= LongestBatch || calmAfter >= longestCalm {
			break
		}

		if length >= shortestStall && (isNewest || calmAfter >= shortestCalm) {
			run.Stalls = slices.Insert(run.Stalls, 0, gap)
			run.Total += length
			longestSeenCalm = max(longestSeenCalm, calmAfter)
		}
	}

	return run, longestSeenCalm
}
