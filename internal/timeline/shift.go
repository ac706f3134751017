package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A group falls behind because more is written, because less is read, or because it never read enough. Its rates are
// compared with those from before the lag began to grow. Where that time is out of sight, nothing is said of it.

const (
	// ShiftFactor is by how much a rate must differ to have changed, and levelFactor by how little to have stayed.
	ShiftFactor, levelFactor = 1.5, 1.25
	// keptUpShare of its growth is the most that the lag may have risen while the group counts as keeping up.
	keptUpShare = 0.1
	// rateSpan is the longest time that a rate is averaged over.
	rateSpan = 10 * time.Minute
	// levelPoints are more than a diagnosis has without a watcher: a change may hide between its three.
	levelPoints = 5
	// usualPoints are enough for their median to be the usual lag.
	usualPoints = 15
	// shortestShift spans two of the watcher's samples.
	shortestShift = 45 * time.Second
)

// Rates are records a second.
type Rates struct{ Written, Read float64 }

// Shift is how a group's rates differ from those before its lag grew. With none of its three answers, that isn't known.
type Shift struct {
	WritesRose, ReadsFell bool
	// Level is for how long both rates have stayed as they are, with the lag growing all the time.
	Level       time.Duration
	Before, Now Rates
	// Began is about when the first rate changed. Slowed is when reads fell, where that came after writes rose.
	Began, Slowed time.Time
}

// HasChanged reports whether either rate has.
func (s Shift) HasChanged() bool { return s.WritesRose || s.ReadsFell }

func measureRatesBetween(from, to diagnose.LagPoint) Rates {
	seconds := to.At.Sub(from.At).Seconds()
	return Rates{float64(to.EndTotal-from.EndTotal) / seconds, float64(to.CommittedTotal-from.CommittedTotal) / seconds}
}

// FindShift compares the rates of a group that falls behind.
func FindShift(g *diagnose.Group) Shift {
	points := listComparable(g.Lag)
	if len(points) < 2 {
		return Shift{}
	}

	keptUp := measureKeptUpLag(points)
	foot := findFoot(points, keptUp)
	s := compareWithFoot(g, points, foot, keptUp)
	later := findSlowdown(points[foot:])

	switch {
	case !later.ReadsFell, s.ReadsFell && !s.WritesRose, hasFewerMembers(g, later.Began.Add(-sampleInterval)):
		return s
	case s.WritesRose:
		later.WritesRose, later.Before.Written, later.Began, later.Slowed = true, s.Before.Written, s.Began, later.Began
	}

	return later
}

// CompareWithEarlier returns an earlier change of rates as far as the present rates still show it. It finds no new one,
// since a group that has lost members meanwhile reads less for that reason alone.
func CompareWithEarlier(earlier diagnose.EarlierRates, now Rates) Shift {
	if now.Read == 0 {
		return Shift{}
	}

	return Shift{
		WritesRose: earlier.WritesRose && now.Written >= ShiftFactor*earlier.Written,
		ReadsFell:  earlier.ReadsFell && ShiftFactor*now.Read <= earlier.Read,
		Before:     Rates{Written: earlier.Written, Read: earlier.Read},
		Now:        now,
		Began:      earlier.ChangedAt,
	}
}

// compareWithFoot compares the present rates with those before the lag began to climb.
func compareWithFoot(g *diagnose.Group, points []diagnose.LagPoint, foot int, keptUp int64) Shift {
	last := points[len(points)-1]
	from := pickStart(points, foot)
	s := Shift{Now: measureRatesBetween(from, last)}

	if s.Now.Read == 0 || s.Now.Written <= s.Now.Read {
		return Shift{}
	}

	turn := estimateTurn(points[foot], points[foot+1], s.Now)
	before, known := measureBefore(points[:foot+1], turn, keptUp)
	if !known {
		return findLevel(points)
	}

	s.Before = before
	s.Began = turn.At

	// Records that are being worked on show only with the next commit.
	span, silence := last.At.Sub(from.At), measureLongestPause(g, points)

	// Where the oldest point has a backlog already, the group didn't keep up until the turn, and only the points' own rates are known.
	if foot == 0 && from != points[0] && float64(points[0].Total) > s.Now.Written*max(shortestShift, 2*silence).Seconds() {
		before = measureRatesBetween(points[0], from)
		s.Before = before
		s.Began = from.At
	}

	s.WritesRose = s.Now.Written >= ShiftFactor*before.Written
	s.ReadsFell = span > 2*silence && ShiftFactor*s.Now.Read*float64(span) <= before.Read*float64(span-silence) && !hasFewerMembers(g, points[foot].At)

	return s
}

// listComparable returns the newest points that sum the same partitions, with no offset reset between them.
func listComparable(all []diagnose.LagPoint) []diagnose.LagPoint {
	first := len(all) - 1
	for ; first > 0; first-- {
		was := all[first-1]
		is := all[first]
		if was.Hidden != is.Hidden || was.EndTotal == 0 || was.EndTotal > is.EndTotal || was.CommittedTotal > is.CommittedTotal || !was.At.Before(is.At) {
			break
		}
	}

	return all[max(0, first):]
}

// measureKeptUpLag is the most lag with which the group still kept up. Rare commits leave some at all times, and how
// much a sample finds depends on its timing.
func measureKeptUpLag(points []diagnose.LagPoint) int64 {
	lags := make([]int64, len(points))
	for i, p := range points {
		lags[i] = p.Total
	}

	last := lags[len(lags)-1]
	slices.Sort(lags)
	usual := lags[0]

	if median := lags[len(lags)/2]; len(lags) >= usualPoints && 4*median < last {
		usual = median
	}

	return usual + int64(keptUpShare*float64(last-usual))
}

// findFoot returns the index of the last point before the lag climbed, or else of the first.
func findFoot(points []diagnose.LagPoint, keptUp int64) int {
	last := points[len(points)-1]
	foot := len(points) - 2
	for foot > 0 && points[foot].Total > keptUp {
		foot--
	}

	pace := func(from, to diagnose.LagPoint) float64 {
		return float64(to.Total-from.Total) / to.At.Sub(from.At).Seconds()
	}
	climb := pace(points[foot], last)

	for foot > 0 && pace(points[foot-1], points[foot]) > climb/50 {
		foot--
	}

	return foot
}

// pickStart returns the point from which the present rates are measured: after the foot where there is one, so that the
// time before doesn't dilute them.
func pickStart(points []diagnose.LagPoint, foot int) diagnose.LagPoint {
	last := points[len(points)-1]
	start := points[foot]
	for _, p := range slices.Backward(points[foot+1:]) {
		if age := last.At.Sub(p.At); age >= shortestShift && (age <= rateSpan || start == points[foot]) {
			start = p
		}
	}

	return start
}

// estimateTurn follows the present rates back from the first point of the climb to where the lag was that of the foot.
func estimateTurn(foot, climb diagnose.LagPoint, now Rates) diagnose.LagPoint {
	seconds := float64(climb.Total-foot.Total) / (now.Written - now.Read)
	turn := diagnose.LagPoint{
		At: climb.At.Add(-time.Duration(seconds * float64(time.Second))), Total: foot.Total,
		EndTotal: climb.EndTotal - int64(seconds*now.Written), CommittedTotal: climb.CommittedTotal - int64(seconds*now.Read),
	}

	if turn.At.Before(foot.At) || turn.EndTotal < foot.EndTotal {
		return foot
	}

	return turn
}

// measureBefore returns the rates while the group kept up: until the last of the points, or else until the turn.
// Without a watcher the points are minutes apart.
func measureBefore(points []diagnose.LagPoint, turn diagnose.LagPoint, keptUp int64) (Rates, bool) {
	foot := points[len(points)-1]
	first := len(points) - 1
	for first > 0 && foot.At.Sub(points[first-1].At) <= rateSpan && points[first-1].Total <= keptUp {
		first--
	}

	for _, until := range []diagnose.LagPoint{foot, turn} {
		if until.At.Sub(points[first].At) >= ShortestTrend {
			r := measureRatesBetween(points[first], until)
			return Rates{max(r.Written, r.Read), min(r.Written, r.Read)}, true // what the timing of commits adds counts against a change
		}
	}

	return Rates{}, false
}

// measureLongestPause is the longest time for which a consumer with lag has committed nothing new.
func measureLongestPause(g *diagnose.Group, points []diagnose.LagPoint) (longest time.Duration) {
	last := points[len(points)-1]
	moved := map[string]time.Time{}
	for _, p := range g.Progress.Partitions {
		if p.Waiting() > 0 && p.Still.After(moved[p.Owner]) {
			moved[p.Owner] = p.Still
		}
	}

	for _, at := range moved {
		longest = max(longest, last.At.Sub(at))
	}

	if len(moved) > 0 {
		return longest
	}

	for _, p := range slices.Backward(points) { // the commit may have come right after the last point without it
		if longest = last.At.Sub(p.At); p.CommittedTotal < last.CommittedTotal {
			break
		}
	}

	return longest
}

// hasFewerMembers reports whether the group has shrunk since a moment: then it reads less without any consumer being slower.
func hasFewerMembers(g *diagnose.Group, since time.Time) bool {
	var then, now int
	for _, r := range g.History.Records {
		if !r.At.After(since) {
			then = len(r.Members)
		}
	}

	for _, s := range g.Snapshots {
		if now = len(s.Members); !s.At.After(since) {
			then = now
		}
	}

	return now < then
}

// findLevel compares the older half of the points with the newer one.
func findLevel(points []diagnose.LagPoint) Shift {
	first := points[0]
	last := points[len(points)-1]
	span := last.At.Sub(first.At)
	middle := slices.IndexFunc(points, func(p diagnose.LagPoint) bool { return p.At.Sub(first.At) >= span/2 })

	if len(points) < levelPoints || span < LastingTrend || last.At.Sub(points[middle].At) < ShortestTrend {
		return Shift{}
	}

	before := measureRatesBetween(first, points[middle])
	now := measureRatesBetween(points[middle], last)
	isLevel := func(a, b float64) bool { return a > 0 && max(a, b) <= levelFactor*min(a, b) }

	if !isLevel(before.Written, now.Written) || !isLevel(before.Read, now.Read) || before.Written <= before.Read {
		return Shift{}
	}

	return Shift{Level: span, Before: before, Now: now}
}
