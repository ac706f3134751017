package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Halt is where a group stopped consuming. It stands until progress is measured, whatever the signs say
// meanwhile: after a single record, health finds a group merely behind, or well.
type Halt struct {
	Kind diagnose.SignKind `json:"kind,omitempty"`
	// At is when it was last seen stopped, and Offset the sum of where its worst partition and the Resting ones
	// were then: a consumer may work off one of them for long before it turns to the next.
	At      time.Time                 `json:"at,omitzero"`
	Offset  Offset                    `json:"offset,omitzero"`
	Resting []diagnose.TopicPartition `json:"resting,omitempty"`
	// Summed counts those partitions. A sum that lacks one, as while it has no leader, shows no move.
	Summed int64 `json:"summed,omitempty"`
	// Moves counts the checks that found it more than one record a partition on, the last of them at Reached.
	Moves   int   `json:"moves,omitempty"`
	Reached int64 `json:"reached,omitempty"`
}

func (h Halt) isActive() bool { return h.Kind != "" }

// follow returns the halt after a measurement, and zero once the group has made progress.
func (h Halt) follow(x Standing) Halt {
	if x.HasStopped() {
		o, read := x.Traits.sumOffsets(x.Sign.Partition, x.Traits.Resting)
		return Halt{Kind: x.Sign.Kind, At: x.At, Offset: o, Resting: x.Traits.Resting, Summed: read, Reached: o.Committed}
	}

	var progress bool
	if o, read := x.Traits.sumOffsets(h.Offset.TopicPartition, h.Resting); read < max(1, h.Summed) { // a stall would show again within catchUpWindow
		hasNotRun := x.Sign.Kind == diagnose.SignBetweenRuns && x.Sign.Since.Before(h.At)
		progress = (x.State == diagnose.Well && !hasNotRun) || (x.Sign.Kind == diagnose.SignBehind && x.At.Sub(h.At) >= catchUpWindow)
	} else {
		if max(o.Committed-h.Reached, h.Reached-o.Committed) > read {
			h.Moves = h.Moves + 1
			h.Reached = o.Committed
		}

		// One batch may be all that a new consumer takes before it hangs. Half of what waited is more.
		progress = o.Committed >= h.Offset.End || h.Moves > 1 || (h.Moves == 1 && 2*o.Committed >= h.Offset.Committed+h.Offset.End)
	}

	if progress && !x.mayHaveStopped() && !x.Retired {
		return Halt{}
	}

	return h
}
