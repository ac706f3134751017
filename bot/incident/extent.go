package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Extent is how much of a group has stopped. A higher one is worse, and zero was not measured.
type Extent int

// The extents. Their numbers are stored.
const (
	// ExtentPart: some partitions stand still and others are consumed, or it is urgent without having stopped.
	ExtentPart Extent = iota + 1
	// ExtentAll: no consumer makes progress.
	ExtentAll
	// ExtentEmpty: no consumer is left to make any.
	ExtentEmpty
)

func extentOf(s diagnose.Sign) Extent {
	switch {
	case s.Partial:
		return ExtentPart
	case s.Kind == diagnose.SignUnread:
		return ExtentEmpty
	}
	return ExtentAll
}

// restartWithin outlasts a restart of two minutes, which stops the consumers that still worked and lets one that
// hangs take a record.
const restartWithin = 150 * time.Second

// followExtent takes in the sign of a group that has stopped. Another extent counts once it has outlasted a restart.
func (c *Course) followExtent(s diagnose.Sign, now time.Time) {
	seen := extentOf(s)
	if seen != c.LastExtent {
		c.LastExtent = seen
		c.LastExtentSince = now
	}

	c.Extent = cmp.Or(c.Extent, seen)
	c.ExtentChanging = cmp.Or(c.ExtentChanging, now)
	if seen == c.Extent || now.Sub(c.ExtentChanging) >= restartWithin {
		c.Extent = seen
		c.ExtentChanging = time.Time{}
	}
}

// isChangingExtent reports whether a check soon may tell a restart from an outage that grows or shrinks.
func (s Standing) isChangingExtent() bool { return s.HasStopped() && !s.Course.ExtentChanging.IsZero() }

// shownWithin is how long a card takes to name the partitions that health first finds at rest.
const shownWithin = time.Minute

// noteGrowth holds an outage against the extent that people have answered or were told, which includes a change that the
// card showed then. Growth from a part is a new outage. Who takes on a group that consumes nothing expects its eviction, so
// that only opens a closed card.
func (m *move) noteGrowth(before Course, x Standing) {
	k, name, extent := &m.state.Known, x.outageName(), x.Course.Extent
	known := cmp.Or(k.Extents[name], before.Extent, extent)
	if known == 0 {
		return
	}

	if extent > known && k.At.Sub(x.Course.LastExtentSince) < shownWithin {
		if m.outageGrew = true; known == ExtentPart {
			k.forget(x)
		}
	}

	if k.Extents == nil {
		k.Extents = map[string]Extent{}
	}

	k.Extents[name] = max(known, extent)
}
