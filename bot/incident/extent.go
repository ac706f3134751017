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

func extentOf(sign diagnose.Sign) Extent {
	switch {
	case sign.Partial:
		return ExtentPart
	case sign.Kind == diagnose.SignUnread:
		return ExtentEmpty
	}
	return ExtentAll
}

// restartWithin is a little longer than a restart of two minutes. A restart changes the extent for a while: it stops
// the consumers that still worked, and lets one that hangs take a record.
const restartWithin = 150 * time.Second

// followExtent updates the extent from the sign of a stopped group. A new extent counts once it has outlasted a
// restart.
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

// noteGrowth compares an outage's extent with the one that people know of. That includes a change which the card
// showed when they answered it or were mentioned.
//
// Growth from a partial stop is a new outage. Other growth only reopens a closed card, because whoever takes on a group
// that consumes nothing expects its consumers to be evicted.
func (m *move) noteGrowth(before Course, standing Standing) {
	known := &m.state.Known
	name := standing.outageName()
	extent := standing.Course.Extent

	knownExtent := cmp.Or(known.Extents[name], before.Extent, extent)
	if knownExtent == 0 {
		return
	}

	wasShown := known.At.Sub(standing.Course.LastExtentSince) >= shownWithin
	if extent > knownExtent && !wasShown {
		m.outageGrew = true
		if knownExtent == ExtentPart {
			known.forget(standing)
		}
	}

	if known.Extents == nil {
		known.Extents = map[string]Extent{}
	}
	known.Extents[name] = max(knownExtent, extent)
}
