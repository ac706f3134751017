package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Halt is where a group stopped consuming. It stands until progress is measured, whatever the signs say
// meanwhile: after a single record, health finds a group merely behind, or well.
type Halt struct {
	Kind diagnose.SignKind `json:"kind,omitempty"`
	// At is when it was last seen stopped, and Offset where its worst partition was then.
	At     time.Time `json:"at,omitzero"`
	Offset Offset    `json:"offset,omitzero"`
	// Moves counts the checks that found it more than one record on, the last of them at Reached.
	Moves   int   `json:"moves,omitempty"`
	Reached int64 `json:"reached,omitempty"`
}

func (h Halt) stands() bool { return h.Kind != "" }

// follow returns the halt after a measurement, and zero once the group has made progress.
func (h Halt) follow(x Standing) Halt {
	if x.HasStopped() {
		o, _ := x.Traits.findOffset(x.Sign.Partition)
		return Halt{Kind: x.Sign.Kind, At: x.At, Offset: o, Reached: o.Committed}
	}
	o, read := x.Traits.findOffset(h.Offset.TopicPartition)
	if read && max(o.Committed-h.Reached, h.Reached-o.Committed) > 1 {
		h.Moves, h.Reached = h.Moves+1, o.Committed
	}
	// One batch may be all that a new consumer takes before it hangs. Half of what waited is more.
	progress := o.Committed >= h.Offset.End || h.Moves > 1 || h.Moves == 1 && 2*o.Committed >= h.Offset.Committed+h.Offset.End
	if !read { // a stall would show again within catchUp
		hasNotRun := x.Sign.Kind == diagnose.SignBetweenRuns && x.Sign.Since.Before(h.At)
		progress = x.State == diagnose.Well && !hasNotRun || x.Sign.Kind == diagnose.SignBehind && x.At.Sub(h.At) >= catchUp
	}
	if progress && !x.mayHaveStopped() && !x.Retired {
		return Halt{}
	}
	return h
}
