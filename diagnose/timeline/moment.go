package timeline

import "time"

// This file gives the earlier and the later of two times. In both, a zero time is earlier than any other, so a
// caller for whom zero means unknown uses [EarliestKnown].

// Earlier returns the earlier of two times, or a if they are equal.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// Later returns the later of two times, or a if they are equal.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// EarliestKnown returns the earliest of the times that aren't zero, or zero if there is none.
func EarliestKnown(times ...time.Time) (earliest time.Time) {
	for _, t := range times {
		if !t.IsZero() && (earliest.IsZero() || t.Before(earliest)) {
			earliest = t
		}
	}
	return earliest
}
