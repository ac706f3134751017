package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Extent is how much of a group has stopped consuming. A higher value is worse, and zero means that it wasn't measured.
type Extent int

// The extents. Their numbers are stored.
const (
	// ExtentPart: some partitions stand still while others are consumed, or the group is Act now without having
	// stopped.
	ExtentPart Extent = iota + 1
	// ExtentAll: no consumer makes progress.
	ExtentAll
	// ExtentEmpty: the group has no consumers left.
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

// restartWithin is how long a new extent must last before it counts: a little longer than a restart of two minutes. A
// restart changes the extent for a while, because it stops the consumers that still worked, and lets one that hangs
// take a record.
const restartWithin = 150 * time.Second

// followExtent records after a check how much of a stopped group stands still: some partitions, all of them, or the
// group has no consumers left. A change counts only once it has lasted for 150 s (restartWithin), so that a restart of
// the consumers doesn't look like a growing outage.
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

// isChangingExtent reports whether a stopped group has just changed between having some partitions stalled, all of them
// stalled, and no consumer left. A restart of the consumers causes such a change briefly too, so the bot checks again
// soon, and accepts the change only once it has lasted.
func (s Standing) isChangingExtent() bool { return s.HasStopped() && !s.Course.ExtentChanging.IsZero() }

// shownWithin is how long the card may take to show that more of a group's partitions have stopped. People who were
// mentioned or acknowledged the card later than that are taken to have seen the larger outage.
const shownWithin = time.Minute

// noteGrowth notices when more of a group has stopped than people saw on the card when they were mentioned, or
// acknowledged or closed it.
//
// If only some partitions had stopped and now all have, people are mentioned again. If a group that consumed nothing
// now also loses its consumers, a closed card reopens, but an open one gets no new mention: whoever works on such a
// group expects its consumers to be evicted.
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
