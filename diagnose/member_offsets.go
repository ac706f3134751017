package diagnose

import (
	"cmp"
	"time"
)

// MemberOffsets is what the watcher saw of one member's offsets. It stands in for the member's commits where
// __consumer_offsets can't be read.
type MemberOffsets struct {
	ID string `json:"id"`
	// Samples are the last ones from while it was a member, oldest first. Some of a long pause are left out, but never
	// the one before a commit.
	Samples []OffsetSample `json:"samples"`
	// RestingSince is since when one of its partitions had stood at the same offset before unread records, at the last
	// sample. That may be from before the member got the partition.
	RestingSince time.Time `json:"resting_since,omitzero"`
}

// OffsetSample sums up a member's partitions at one moment.
type OffsetSample struct {
	At time.Time `json:"at"`
	// Read is how far the offsets have moved since the sample before. Above 0, a commit lies between the two.
	Read int64 `json:"read,omitempty"`
	Lag  int64 `json:"lag,omitempty"`
}

func sortedMemberOffsets(members []MemberOffsets) []MemberOffsets {
	members = mapped(members, func(member MemberOffsets) MemberOffsets {
		member.Samples = Ordered(member.Samples, func(a, b OffsetSample) int { return a.At.Compare(b.At) })
		return member
	})

	return Ordered(members, func(a, b MemberOffsets) int {
		return cmp.Or(a.SampledUntil().Compare(b.SampledUntil()), cmp.Compare(a.ID, b.ID))
	})
}

// SampledUntil is the time of the last sample, zero without one.
func (m MemberOffsets) SampledUntil() time.Time {
	if len(m.Samples) == 0 {
		return time.Time{}
	}

	return m.Samples[len(m.Samples)-1].At
}
