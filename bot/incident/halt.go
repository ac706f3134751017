package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Halt records the offsets at which a group stopped consuming. It lasts until those offsets show real progress,
// whatever a diagnosis says meanwhile: after a single committed record, a diagnosis finds the group merely behind, or
// even well.
type Halt struct {
	Kind diagnose.SignKind `json:"kind,omitempty"`
	// At is when the group was last seen stopped, and Resting are the partitions that got no commits then. Offset is
	// the sum of the offsets in those partitions and in the one that the diagnosis names as the worst. Progress is
	// measured on a sum, because a consumer may work on one partition for a long time before it turns to the next.
	At      time.Time                 `json:"at,omitzero"`
	Offset  Offset                    `json:"offset,omitzero"`
	Resting []diagnose.TopicPartition `json:"resting,omitempty"`
	// Summed counts the partitions in Offset. A later sum of fewer partitions, as while one has no leader, can't be
	// compared with Offset.
	Summed int64 `json:"summed,omitempty"`
	// Moves counts the checks since the stop that found the committed offsets moved, by more than one record per
	// partition on average. Reached is the sum of the committed offsets at the last such check.
	Moves   int   `json:"moves,omitempty"`
	Reached int64 `json:"reached,omitempty"`
}

func (h Halt) isActive() bool { return h.Kind != "" }

// follow decides after each check whether a group that had stopped consuming still counts as stopped. A Halt holds the
// committed offsets at which the group stopped, and follow compares the newly measured offsets with those. It returns
// the zero Halt once the group has made real progress, which takes more than one committed record, and otherwise the
// updated Halt.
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

// isEndedByHealth reports whether a group that had stopped consumes again. It is used when the group's offsets can't be
// compared with those at the stop, as while a partition has no leader. The latest check (standing) must then find the
// group healthy. A group that merely lags counts too once 5 minutes (catchUpWindow) have passed since the stop, by when
// a new stall would have shown.
func (h Halt) isEndedByHealth(standing Standing) bool {
	hasNotRun := standing.Sign.Kind == diagnose.SignBetweenRuns && standing.Sign.Since.Before(h.At)
	isWell := standing.State == diagnose.Healthy && !hasNotRun
	staysOnlyBehind := standing.Sign.Kind == diagnose.SignBehind && standing.At.Sub(h.At) >= catchUpWindow

	return isWell || staysOnlyBehind
}

// isEndedByCatchUp reports whether the partitions that seemed stopped are only waiting for their turn, while the
// consumer works off a long backlog in other partitions. The group then no longer counts as stopped. The short backlog
// after any restart isn't enough, or a restart would hide a partition that is really blocked.
func (h Halt) isEndedByCatchUp(standing Standing) bool {
	return standing.Sign.QueuedCount > 0 && standing.At.Sub(h.At) >= timeline.MinStallTimeout
}

// isEndedByOffset reports whether the sum of a stopped group's committed offsets shows real progress. A new consumer
// may commit one batch and then hang too. So the offsets must have moved at two checks, or by at least half of the
// backlog.
func (h Halt) isEndedByOffset(committed int64) bool {
	hasReadAll := committed >= h.Offset.End
	hasReadHalf := 2*committed >= h.Offset.Committed+h.Offset.End

	return hasReadAll || h.Moves > 1 || (h.Moves == 1 && hasReadHalf)
}

// isJobsPause reports whether the card's empty group is only a batch job between two runs. While a user's alert on the
// job's lag fires, a diagnosis would take that pause for an outage. The result is false if a member was evicted, or if
// the bot itself has reported the group as being in trouble.
func (s *State) isJobsPause(standing Standing, course Course) bool {
	wasOnlyEmpty := course.BeganWith == diagnose.GroupWithoutMembers && course.Trigger == ""
	wasReported := slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.IsOwn() && a.Occurrence == s.Occurrence })

	return standing.Sign.Kind == diagnose.SignBetweenRuns && wasOnlyEmpty && !wasReported
}
