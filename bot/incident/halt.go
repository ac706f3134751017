package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
)

// Halt records the offsets at which a group stopped consuming. It lasts until progress is measured, whatever the signs
// say meanwhile: after a single record, health finds a group merely behind, or well.
type Halt struct {
	Kind diagnose.SignKind `json:"kind,omitempty"`
	// At is when the group was last seen stopped. Offset sums the offsets that its worst partition and the Resting ones
	// had then, because a consumer may work on one of them for long before it turns to the next.
	At      time.Time                 `json:"at,omitzero"`
	Offset  Offset                    `json:"offset,omitzero"`
	Resting []diagnose.TopicPartition `json:"resting,omitempty"`
	// Summed counts the partitions in Offset. A later sum that lacks one, as while it has no leader, shows no move.
	Summed int64 `json:"summed,omitempty"`
	// Moves counts the checks that found the sum moved by more than one record per partition. Reached is the sum at the
	// last of them.
	Moves   int   `json:"moves,omitempty"`
	Reached int64 `json:"reached,omitempty"`
}

func (h Halt) isActive() bool { return h.Kind != "" }

// follow returns the halt after a measurement, and zero once the group has made progress.
func (h Halt) follow(standing Standing) Halt {
	traits := standing.Traits

	if standing.HasStopped() {
		sum, summed := traits.sumOffsets(standing.Sign.Partition, traits.Resting)
		return Halt{
			Kind:    standing.Sign.Kind,
			At:      standing.At,
			Offset:  sum,
			Resting: traits.Resting,
			Summed:  summed,
			Reached: sum.Committed,
		}
	}

	var hasProgressed bool

	sum, summed := traits.sumOffsets(h.Offset.TopicPartition, h.Resting)
	if summed < max(1, h.Summed) { // the offsets can't be compared
		hasProgressed = h.isEndedByHealth(standing)
	} else {
		moved := max(sum.Committed-h.Reached, h.Reached-sum.Committed)
		if moved > summed {
			h.Moves++
			h.Reached = sum.Committed
		}
		hasProgressed = h.isEndedByOffset(sum.Committed)
	}

	hasProgressed = hasProgressed || h.isEndedByCatchUp(standing)
	if hasProgressed && !standing.mayHaveStopped() && !standing.Retired {
		return Halt{}
	}

	return h
}

// isEndedByHealth reports whether a group's health alone shows progress. A stall would show again within catchUpWindow.
func (h Halt) isEndedByHealth(standing Standing) bool {
	hasNotRun := standing.Sign.Kind == diagnose.SignBetweenRuns && standing.Sign.Since.Before(h.At)
	isWell := standing.State == diagnose.Well && !hasNotRun
	staysOnlyBehind := standing.Sign.Kind == diagnose.SignBehind && standing.At.Sub(h.At) >= catchUpWindow

	return isWell || staysOnlyBehind
}

// isEndedByCatchUp reports whether partitions that seemed stopped only wait for their turn. The short backlog that any
// restart leaves doesn't show that, so a restart doesn't end the halt of a blocked partition.
func (h Halt) isEndedByCatchUp(standing Standing) bool {
	return standing.Sign.QueuedCount > 0 && standing.At.Sub(h.At) >= timeline.MinStallTimeout
}

// isEndedByOffset reports whether a sum of committed offsets shows progress. One batch may be all that a new consumer
// takes before it hangs, so a single move must cover half of what waited.
func (h Halt) isEndedByOffset(committed int64) bool {
	hasReadAll := committed >= h.Offset.End
	hasReadHalf := 2*committed >= h.Offset.Committed+h.Offset.End

	return hasReadAll || h.Moves > 1 || (h.Moves == 1 && hasReadHalf)
}

// isJobsPause reports whether a job's halt is only the pause that it is still in. While somebody's alert on its lag
// fires, a diagnosis takes that for an outage, which the bot by itself has never reported.
func (s *State) isJobsPause(standing Standing, course Course) bool {
	wasOnlyEmpty := course.BeganWith == diagnose.GroupWithoutMembers && course.Trigger == ""
	wasReported := slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.IsOwn() && a.Occurrence == s.Occurrence })

	return standing.Sign.Kind == diagnose.SignBetweenRuns && wasOnlyEmpty && !wasReported
}
