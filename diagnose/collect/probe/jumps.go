package probe

import (
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// findJump returns the largest commit that went back, or went ahead while the group was
// empty. It looks at those since a moment, and at older ones not yet made up for.
func findJump(steps []offsets.Step, records []diagnose.GroupRecord, since time.Time) diagnose.OffsetJump {
	whileEmpty := func(i int) bool {
		n := sort.Search(len(records), func(k int) bool { return records[k].At.After(steps[i].At) })
		return n > 0 && len(records[n-1].Members) == 0 && steps[i].At.After(records[n-1].At)
	}

	var largest diagnose.OffsetJump
	size := func(j diagnose.OffsetJump) int64 { return max(j.From-j.To, j.To-j.From) }
	for i := 1; i < len(steps); i++ {
		j := diagnose.OffsetJump{At: steps[i].At, From: steps[i-1].Offset, To: steps[i].Offset}
		if size(j) <= size(largest) || j.To < 0 || (j.At.Before(since) && steps[len(steps)-1].Offset >= j.From) {
			continue
		}

		// Readers that assign their partitions commit to an empty group all the time; a reset does once.
		isAlone := whileEmpty(i) && !whileEmpty(i-1) && (i+1 == len(steps) || !whileEmpty(i+1))
		if j.To < j.From || (isAlone && !diagnose.MayBeLateCommit(records, j.At)) {
			largest = j
		}
	}

	return largest
}

// findLoop returns when the highest offset was first committed, if the group has kept going
// back since without passing it. Such commits move, and are no progress.
func findLoop(steps []offsets.Step) (since time.Time, loops bool) {
	const laps = 3 // a person may rewind once or twice
	var highest offsets.Step
	var back []time.Time

	for i, s := range steps {
		switch {
		case i == 0 || s.Offset > highest.Offset:
			highest = s
			back = back[:0]
		case s.Offset < steps[i-1].Offset:
			back = append(back, s.At)
		}
	}

	return highest.At, len(back) >= laps && steps[len(steps)-1].At.Sub(back[len(back)-laps]) < timeline.MinStallTimeout
}
