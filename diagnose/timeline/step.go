package timeline

import (
	"iter"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Step is the way from one listing to the next. Comparing the two is the only way in which anybody finds who left.
type Step struct{ Before, After Listing }

// WalkRecords yields the step from each record to the next. It is for collectors, which have no timeline yet.
func WalkRecords(records []diagnose.GroupRecord) iter.Seq[Step] {
	return func(yield func(Step) bool) {
		listings := listRecords(records)
		for i := 1; i < len(listings); i++ {
			if !yield(Step{Before: listings[i-1], After: listings[i]}) {
				return
			}
		}
	}
}

// ListGone returns the members whose id the later listing lacks, as the earlier one has them.
func (s Step) ListGone() []diagnose.RecordMember { return subtract(s.Before, s.After) }

// walkGone yields the members of ListGone without copying them, since a storm has hundreds.
func (s Step) walkGone() iter.Seq[*diagnose.RecordMember] {
	return func(yield func(*diagnose.RecordMember) bool) {
		for i, id := range s.Before.IDs {
			if !s.After.Has(id) && !yield(&s.Before.Members[i]) {
				return
			}
		}
	}
}

// ListJoined returns the members whose id the earlier listing lacks.
func (s Step) ListJoined() []diagnose.RecordMember { return subtract(s.After, s.Before) }

// CountJoined counts the members whose id the earlier listing lacks.
func (s Step) CountJoined() (joined int) {
	for _, id := range s.After.IDs {
		if !s.Before.Has(id) {
			joined++
		}
	}
	return joined
}

// ListLost returns the members that are gone, without the static ones that were only replaced.
func (s Step) ListLost() []diagnose.RecordMember {
	gone := s.ListGone()
	if len(gone) == 0 {
		return nil
	}

	isTakenOver := map[string]bool{}
	for _, member := range s.After.Members {
		if member.InstanceID != "" && !s.Before.Has(member.ID) {
			isTakenOver[member.InstanceID] = true
		}
	}

	return slices.DeleteFunc(gone, func(member diagnose.RecordMember) bool { return isTakenOver[member.InstanceID] })
}

// ListStayed returns the members that both listings have, as the earlier one has them.
func (s Step) ListStayed() (stayed []diagnose.RecordMember) {
	for _, member := range s.Before.Members {
		if s.After.Has(member.ID) {
			stayed = append(stayed, member)
		}
	}
	return stayed
}

// Replaces reports whether the later listing has a static member's instance id under a new member id.
func (s Step) Replaces(gone diagnose.RecordMember) bool {
	if gone.InstanceID == "" {
		return false
	}

	return slices.ContainsFunc(s.After.Members, func(m diagnose.RecordMember) bool {
		return m.InstanceID == gone.InstanceID && !s.Before.Has(m.ID)
	})
}

// subtract returns the members of one listing that another lacks.
func subtract(all, other Listing) (rest []diagnose.RecordMember) {
	if slices.Equal(all.IDs, other.IDs) {
		return nil
	}

	for i, id := range all.IDs {
		if !other.Has(id) {
			rest = append(rest, all.Members[i])
		}
	}

	return rest
}

// listSteps returns the steps between neighbouring listings that meet a condition, oldest first.
func listSteps(listings []Listing, meets func(before, after *Listing) bool) []Step {
	var ends []int
	for i := 1; i < len(listings); i++ {
		if meets(&listings[i-1], &listings[i]) {
			ends = append(ends, i)
		}
	}

	// A step is large, and a storm has hundreds.
	steps := slices.Grow([]Step(nil), len(ends))
	for _, i := range ends {
		steps = append(steps, Step{Before: listings[i-1], After: listings[i]})
	}

	return steps
}
