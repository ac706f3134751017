package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// catchUpWindow is how long after a stop a group's lag is still put down to that stop. Diagnoses measure rates over
// this span, so until then the rates include the stop.
const catchUpWindow = 5 * time.Minute

// Stop is a group's latest stop. It lasts until the offsets show real progress, whatever a diagnosis says meanwhile:
// after a single committed record, a diagnosis finds the group merely behind, or even healthy.
type Stop struct {
	// Since is when the group stopped, Seen the last check that found it stopped, and Resumed the check that measured
	// progress.
	Since   time.Time `json:"since,omitzero"`
	Seen    time.Time `json:"seen,omitzero"`
	Resumed time.Time `json:"resumed,omitzero"`
	// Class is the cause that the check at Seen found. IsPartial says that other partitions were still read.
	Class     diagnose.Class `json:"class,omitempty"`
	IsPartial bool           `json:"is_partial,omitempty"`

	// Partitions got no commits at Seen, and Offsets is the sum of their offsets then. Progress is measured on a sum,
	// because a consumer may work on one partition for long before it turns to the next.
	Partitions []diagnose.TopicPartition `json:"partitions,omitempty"`
	Offsets    OffsetSum                 `json:"offsets,omitzero"`
	// Moves counts the checks since that found the committed offsets moved, and Reached is their sum at the last.
	Moves   int   `json:"moves,omitempty"`
	Reached int64 `json:"reached,omitempty"`
}

// OffsetSum adds up the committed offsets and the log ends of Count partitions.
type OffsetSum struct {
	Committed int64 `json:"committed"`
	End       int64 `json:"end"`
	Count     int64 `json:"count"`
}

// Holds reports whether the group has stopped, and has yet to show progress.
func (s *Stop) Holds() bool { return !s.Seen.IsZero() && s.Resumed.IsZero() }

func newStop(r *Reading) Stop {
	partitions := append([]diagnose.TopicPartition{r.Sign.Partition}, r.Traits.Resting...)
	sum := r.Traits.sumOffsets(partitions)
	return Stop{
		Since:      r.Sign.Since,
		Seen:       r.At,
		Class:      r.Class,
		IsPartial:  r.Sign.Partial,
		Partitions: partitions,
		Offsets:    sum,
		Reached:    sum.Committed,
	}
}

// follow ends a stop once a reading shows progress.
func (s *Stop) follow(r *Reading) {
	sum := r.Traits.sumOffsets(s.Partitions)
	isComparable := sum.Count >= max(1, s.Offsets.Count) // not while a partition has no leader

	if moved := max(sum.Committed-s.Reached, s.Reached-sum.Committed); isComparable && moved > sum.Count {
		s.Moves++
		s.Reached = sum.Committed
	}

	hasProgressed := s.isEndedByHealth(r)
	if isComparable {
		hasProgressed = s.isEndedByOffsets(sum.Committed)
	}

	// Partitions may only wait for their turn behind a long backlog. The short backlog after any restart doesn't count,
	// or a restart would hide a blocked partition.
	awaitsTurn := r.Sign.QueuedCount > 0 && r.At.Sub(s.Seen) >= timeline.MinStallTimeout

	// While members come or go, a diagnosis reports no stall, even of a partition that still gets no commits.
	mayHideStall := r.Sign.Kind == diagnose.SignUnsettled && len(r.Traits.Resting) > 0

	if (hasProgressed || awaitsTurn) && !r.mayHaveStopped() && !mayHideStall {
		s.Resumed, s.Partitions, s.Moves = r.At, nil, 0
	}
}

// isEndedByOffsets asks for moves at two checks, or for half of the backlog, because a new consumer may commit one
// batch and then hang too.
func (s *Stop) isEndedByOffsets(committed int64) bool {
	hasReadHalf := 2*committed >= s.Offsets.Committed+s.Offsets.End
	return committed >= s.Offsets.End || s.Moves > 1 || (s.Moves == 1 && hasReadHalf)
}

// isEndedByHealth goes by the diagnosis. Mere lag counts as progress once a new stall would have shown.
func (s *Stop) isEndedByHealth(r *Reading) bool {
	hasNotRun := r.Sign.Kind == diagnose.SignBetweenRuns && r.Sign.Since.Before(s.Seen)
	return (r.State == diagnose.Healthy && !hasNotRun) || (r.isBehind() && r.At.Sub(s.Seen) >= catchUpWindow)
}

// HasOnlyWaited reports whether the case's trouble is a stop of the whole group that may be its habit.
func (c *Case) HasOnlyWaited() bool {
	return c.MayWaitOnPurpose() && c.Cause().Class.Is(diagnose.BareWait) && !eviction.IsLoss(c.Cause()) && c.Episode.Losses.Last.Before(c.Episode.Began)
}

// MayWaitOnPurpose reports whether people may call the case's trouble expected. That includes consumers that go without
// leaving their group, as static members do, or those behind a link that drops.
func (c *Case) MayWaitOnPurpose() bool {
	stop, cause := &c.Episode.Stop, c.Cause()
	hasGoneSilently := cause.Class.Trigger() == diagnose.SessionTimeout && !c.Last.isLooping()
	isOwn := (cause.Class.Is(diagnose.BareWait) || hasGoneSilently) && cause.Subject == c.Subject.String()
	return c.Subject.IsGroup() && !stop.Seen.IsZero() && !stop.IsPartial && isOwn
}

// FindAttention returns the mute which shows that a person may have fixed the case's trouble, or nil.
func (c *Case) FindAttention() *Mute {
	return cmp.Or(c.FindMute(MuteResolved), c.FindMute(MuteAck), c.FindMute(MuteSilence))
}

// commitsAgain reports whether a group that was stopped a moment ago has moved its offsets since.
func (s *Stop) commitsAgain(now time.Time) bool {
	return s.Moves > 0 && now.Sub(s.Seen) < catchUpWindow
}
