package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Stalls that are each too short for an outage add up when they keep coming, with normal work between them.

const (
	// StallsAddUp is how many it takes.
	StallsAddUp = 3
	// Together they last leastStalled, and go on for leastRun, which outlasts a deploy or a scale-down.
	leastStalled, leastRun = 3 * time.Minute, 8 * time.Minute
	// Between two of them the group commits as usual for shortestCalm at least, which a consumer of long batches doesn't.
	// After longestCalm the next one has nothing to do with the last.
	shortestCalm, longestCalm = 30 * time.Second, 5 * time.Minute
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

// FindRepeatedStalls returns the group's present run, if its stalls add up.
func (t *Timeline) FindRepeatedStalls() (RepeatedStalls, bool) {
	i := slices.IndexFunc(t.Partitions, func(p Partition) bool { return len(p.Gaps) > 0 })
	if i < 0 || t.MaxLag > 0 || t.Partitions[i].Delay > 0 || t.Partitions[i].HiddenDelay {
		return RepeatedStalls{}, false
	}

	r := RepeatedStalls{Partition: t.Partitions[i]}
	calmest := time.Duration(0)
	shortest := ShortestStall(time.Duration(max(r.Partition.PauseSeconds, t.group.Habit.CommitPauseSeconds)) * time.Second)

	for _, gap := range slices.Backward(r.Partition.Gaps) {
		length := gap.To.Sub(gap.From)
		calm := time.Duration(0)
		if len(r.Stalls) > 0 {
			calm = r.Stalls[0].From.Sub(gap.To)
		}

		if gap.Written.IsZero() || gap.Written.Sub(gap.From) > soonWritten || length >= LongestBatch || calm >= longestCalm {
			break
		}

		if length >= shortest && (len(r.Stalls) == 0 || calm >= shortestCalm) {
			r.Stalls = slices.Insert(r.Stalls, 0, gap)
			r.Total = r.Total + length
			calmest = max(calmest, calm)
		}
	}

	if len(r.Stalls) < StallsAddUp {
		return RepeatedStalls{}, false
	}

	// The next one is overdue once the group has worked for half as long again as it ever did between two.
	last := r.Stalls[len(r.Stalls)-1].To
	isOver := r.Partition.Still.Sub(last) > min(longestCalm, calmest*3/2+shortestCalm) || t.now.Sub(last) > longestCalm+LongestBatch

	return r, !isOver && r.Total >= leastStalled && last.Sub(r.Stalls[0].From) >= leastRun
}
