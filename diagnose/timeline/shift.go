package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A group falls behind because more is written, because less is read, or because it never read enough. Its rates are
// compared with those from before the lag began to grow. Where the samples don't reach back that far, nothing is
// said of it.
//
// The foot is the last sample before the lag climbed. The turn is the moment, between the foot and the next sample, at
// which it began to.

const (
	// ShiftFactor is by how much a rate must differ to have changed.
	ShiftFactor = 1.5
	// levelFactor is by how much a rate may differ and still have stayed level.
	levelFactor = 1.25
	// keptUpShare is the share of its whole growth by which the lag may have risen while the group still kept up.
	keptUpShare = 0.1

	// rateSpan is the longest time that a rate is averaged over.
	rateSpan = 10 * time.Minute
	// shortestShift is the shortest such time. It spans two of the watcher's samples.
	shortestShift = 45 * time.Second

	// levelSamples is the least number of samples that show level rates. A diagnosis without a watcher has only three,
	// and a change may hide between those.
	levelSamples = 5
	// usualSamples is the number of samples from which their median is the usual lag.
	usualSamples = 15
)

// Rates are records a second.
type Rates struct{ Written, Read float64 }

// Shift is how a group's rates differ from those before its lag grew. That isn't known if none of WritesRose, ReadsFell
// and Level is set.
type Shift struct {
	WritesRose, ReadsFell bool
	// Level is for how long both rates have stayed as they are, with the lag growing all the time.
	Level       time.Duration
	Before, Now Rates
	// Began is about when the first rate changed. Slowed is when reads fell, where that came after writes rose.
	Began, Slowed time.Time
}

// HasChanged reports whether either rate has changed.
func (s Shift) HasChanged() bool { return s.WritesRose || s.ReadsFell }

// FindShift compares the rates of a group that falls behind with its earlier ones.
func FindShift(group *diagnose.Group) Shift {
	samples := listContinuousLag(group.Lag)
	if len(samples) < 2 {
		return Shift{}
	}

	keptUpLag := measureKeptUpLag(samples)
	foot := findFoot(samples, keptUpLag)
	atFoot := compareWithFoot(group, samples, foot, keptUpLag)

	// Reads may also have fallen later, while the lag already climbed.
	slowdown := findSlowdown(samples[foot:])
	isSlowdownAtFoot := atFoot.ReadsFell && !atFoot.WritesRose
	if !slowdown.ReadsFell || isSlowdownAtFoot || hasFewerMembers(group, slowdown.Began.Add(-sampleInterval)) {
		return atFoot
	}

	if atFoot.WritesRose {
		slowdown.WritesRose = true
		slowdown.Before.Written = atFoot.Before.Written
		slowdown.Slowed = slowdown.Began
		slowdown.Began = atFoot.Began
	}

	return slowdown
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
func compareWithFoot(group *diagnose.Group, samples []diagnose.LagPoint, foot int, keptUpLag int64) Shift {
	oldest := samples[0]
	last := samples[len(samples)-1]

	start := pickStart(samples, foot)
	now := measureRatesBetween(start, last)
	if now.Read == 0 || now.Written <= now.Read {
		return Shift{}
	}

	turn := estimateTurn(samples[foot], samples[foot+1], now)
	before, known := measureRatesBeforeClimb(samples[:foot+1], turn, keptUpLag)
	if !known {
		return findLevel(samples)
	}

	shift := Shift{Before: before, Now: now, Began: turn.At}
	silence := measureLongestPause(group, samples)

	// Where the oldest sample has a backlog already, the group didn't keep up until the turn. Only the rates between
	// the samples are known then.
	hadBacklog := float64(oldest.Total) > now.Written*max(shortestShift, 2*silence).Seconds()
	if foot == 0 && start != oldest && hadBacklog {
		shift.Before = measureRatesBetween(oldest, start)
		shift.Began = start.At
	}

	// Records that are being worked on show only with the next commit, so the silence since the last one doesn't count
	// as time in which nothing was read.
	span := last.At.Sub(start.At)
	readsLess := span > 2*silence && ShiftFactor*now.Read*float64(span) <= shift.Before.Read*float64(span-silence)

	shift.WritesRose = now.Written >= ShiftFactor*shift.Before.Written
	shift.ReadsFell = readsLess && !hasFewerMembers(group, samples[foot].At)

	return shift
}

// measureKeptUpLag returns the most lag with which the group still kept up. Rare commits leave some at all times, and
// how much a sample finds depends on its timing.
func measureKeptUpLag(samples []diagnose.LagPoint) int64 {
	present := samples[len(samples)-1].Total

	lags := make([]int64, len(samples))
	for i, sample := range samples {
		lags[i] = sample.Total
	}
	slices.Sort(lags)

	// The median is the usual lag only if it is far below the present one. Else it is part of the climb.
	usual := lags[0]
	medianLag := lags[len(lags)/2]
	if len(lags) >= usualSamples && 4*medianLag < present {
		usual = medianLag
	}

	return usual + int64(keptUpShare*float64(present-usual))
}

// findFoot returns the index of the last sample before the lag climbed, or else of the first.
func findFoot(samples []diagnose.LagPoint, keptUpLag int64) int {
	foot := len(samples) - 2
	for foot > 0 && samples[foot].Total > keptUpLag {
		foot--
	}

	measureGrowth := func(from, to diagnose.LagPoint) float64 {
		return float64(to.Total-from.Total) / to.At.Sub(from.At).Seconds()
	}

	// The climb began below that lag. Follow it down for as long as the lag grew at a fiftieth of the later rate.
	leastGrowthRate := measureGrowth(samples[foot], samples[len(samples)-1]) / 50
	for foot > 0 && measureGrowth(samples[foot-1], samples[foot]) > leastGrowthRate {
		foot--
	}

	return foot
}

// pickStart returns the sample from which the present rates are measured: one after the foot where there is one, so
// that the time before the climb doesn't dilute them.
func pickStart(samples []diagnose.LagPoint, foot int) diagnose.LagPoint {
	last := samples[len(samples)-1]
	start := samples[foot]

	// Take the oldest sample within rateSpan, or else the newest one beyond it.
	for _, sample := range slices.Backward(samples[foot+1:]) {
		age := last.At.Sub(sample.At)
		hasPicked := start != samples[foot]

		if age >= shortestShift && (age <= rateSpan || !hasPicked) {
			start = sample
		}
	}

	return start
}

// estimateTurn follows the present rates back from the first sample of the climb to where the lag was that of the foot.
func estimateTurn(foot, climb diagnose.LagPoint, now Rates) diagnose.LagPoint {
	seconds := float64(climb.Total-foot.Total) / (now.Written - now.Read)

	turn := diagnose.LagPoint{
		At:             climb.At.Add(-time.Duration(seconds * float64(time.Second))),
		Total:          foot.Total,
		EndTotal:       climb.EndTotal - int64(seconds*now.Written),
		CommittedTotal: climb.CommittedTotal - int64(seconds*now.Read),
	}

	if turn.At.Before(foot.At) || turn.EndTotal < foot.EndTotal {
		return foot
	}

	return turn
}

// measureRatesBeforeClimb returns the rates while the group kept up. They are measured until the foot, which is the
// last of the samples, or until the turn if that span is too short: without a watcher the samples are minutes apart.
func measureRatesBeforeClimb(samples []diagnose.LagPoint, turn diagnose.LagPoint, keptUpLag int64) (_ Rates, known bool) {
	foot := samples[len(samples)-1]

	from := foot
	for _, earlier := range slices.Backward(samples[:len(samples)-1]) {
		if foot.At.Sub(earlier.At) > rateSpan || earlier.Total > keptUpLag {
			break
		}
		from = earlier
	}

	for _, until := range []diagnose.LagPoint{foot, turn} {
		if until.At.Sub(from.At) < ShortestTrend {
			continue
		}

		// The group kept up, so the two rates differ only by the timing of commits. Each gets the value that makes a
		// change least likely.
		rates := measureRatesBetween(from, until)
		return Rates{Written: max(rates.Written, rates.Read), Read: min(rates.Written, rates.Read)}, true
	}

	return Rates{}, false
}

// measureLongestPause returns the longest time for which a consumer with lag has committed nothing new.
func measureLongestPause(group *diagnose.Group, samples []diagnose.LagPoint) (longest time.Duration) {
	last := samples[len(samples)-1]

	lastMoveByOwner := map[string]time.Time{}
	for _, partition := range group.Progress.Partitions {
		if partition.Waiting() > 0 && partition.Still.After(lastMoveByOwner[partition.Owner]) {
			lastMoveByOwner[partition.Owner] = partition.Still
		}
	}

	if len(lastMoveByOwner) > 0 {
		for _, lastMove := range lastMoveByOwner {
			longest = max(longest, last.At.Sub(lastMove))
		}
		return longest
	}

	// The samples stand in. The last commit may have come right after the last sample that lacks it.
	for _, sample := range slices.Backward(samples) {
		if sample.CommittedTotal < last.CommittedTotal {
			return last.At.Sub(sample.At)
		}
	}

	return last.At.Sub(samples[0].At)
}

// hasFewerMembers reports whether the group has shrunk since a moment. It then reads less without any consumer being
// slower.
func hasFewerMembers(group *diagnose.Group, since time.Time) bool {
	var sizeThen, sizeNow int

	for _, record := range group.History.Records {
		if !record.At.After(since) {
			sizeThen = len(record.Members)
		}
	}

	for _, snapshot := range group.Snapshots {
		sizeNow = len(snapshot.Members)
		if !snapshot.At.After(since) {
			sizeThen = sizeNow
		}
	}

	return sizeNow < sizeThen
}

// findLevel finds a group that has read too little all the time. It compares the older half of the samples with the
// newer one.
func findLevel(samples []diagnose.LagPoint) Shift {
	first := samples[0]
	last := samples[len(samples)-1]

	span := last.At.Sub(first.At)
	if len(samples) < levelSamples || span < LastingTrend {
		return Shift{}
	}

	half := slices.IndexFunc(samples, func(sample diagnose.LagPoint) bool { return sample.At.Sub(first.At) >= span/2 })
	middle := samples[half]
	if last.At.Sub(middle.At) < ShortestTrend {
		return Shift{}
	}

	before := measureRatesBetween(first, middle)
	now := measureRatesBetween(middle, last)

	isLevel := func(a, b float64) bool { return a > 0 && max(a, b) <= levelFactor*min(a, b) }
	stayedLevel := isLevel(before.Written, now.Written) && isLevel(before.Read, now.Read)
	if !stayedLevel || before.Written <= before.Read {
		return Shift{}
	}

	return Shift{Level: span, Before: before, Now: now}
}
