package timeline

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

const (
	// OutageWait is how long a record may wait while next to nothing is read.
	OutageWait = 5 * time.Minute
	// warningWait leaves the minute that an alert takes, so that people have heard of an outage when it is one.
	warningWait = OutageWait - time.Minute
	// starvedShare of both the arrivals and the earlier pace is next to nothing.
	starvedShare = 0.1
	// earlierSpan is the time before the oldest unread record that gives the earlier pace.
	earlierSpan = 30 * time.Minute
)

// ListStarved returns the partitions whose oldest record has waited too long, although their consumers commit. Since it
// came, the partition or the whole group has read under a tenth of both its arrivals and its earlier pace.
func (t *Timeline) ListStarved() (starved []Partition) {
	flows, all := t.measureFlows()
	earlier := t.measureEarlierPace()
	for i, p := range t.Partitions {
		allowed := t.allowRecordWait(p, warningWait)
		if p.Lag == 0 || (p.Owner == "" && !p.Held) || p.Arrived.IsZero() || !flows[i].known || p.AwaitsPace() || t.now.Sub(t.AfterFreshStart(p.Arrived)) < allowed {
			continue
		}

		missesItsTurn := p.Queued && !t.Rebalancing && t.hasQueuedTooLong(p, allowed)
		if missesItsTurn || all.isStarved(earlier) || (flows[i].out > 0 && !t.CatchesUp() && flows[i].isStarved(earlier*flows[i].in/all.in)) {
			starved = append(starved, p)
		}
	}

	return starved
}

// allowRecordWait adds to a wait what a partition's delay and rare commits explain. Those don't explain why an owner
// passes it over that has long since committed others.
func (t *Timeline) allowRecordWait(p Partition, wait time.Duration) time.Duration {
	if !p.HiddenDelay && slices.ContainsFunc(t.Partitions, func(x Partition) bool { return p.isOwnersOtherMove(x, MinPatience) }) {
		return p.Delay + wait
	}
	return max(p.Delay+wait, p.LongestPause(), p.DeclaredBatch)
}

// hasQueuedTooLong reports whether a partition's turn is overdue. A group that catches up with a backlog which came at once,
// or while it was stopped, takes as long as it needs. One that has fallen behind at work gets OutageWait.
func (t *Timeline) hasQueuedTooLong(p Partition, allowed time.Duration) bool {
	waited := t.now.Sub(p.Waits)
	return waited >= allowed && (!t.CatchesUp() || (waited >= max(allowed, OutageWait) && t.hasFallenBehindSince(p.Arrived)))
}

// hasHighestLag reports whether the lag is above all of its last samples. Rates over rare commits may still be those of an earlier time.
func (t *Timeline) hasHighestLag() bool {
	const span = 3 * time.Minute
	samples := withComparableLag(t.group).Lag
	first := slices.IndexFunc(samples, func(p diagnose.LagPoint) bool { return t.now.Sub(p.At) <= span })

	if first < 0 || len(samples)-first < 3 || slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.lastBatch > sampleInterval && t.now.Sub(p.Still) <= p.lastBatch }) {
		return false
	}

	last := samples[len(samples)-1]
	return last.Total > samples[first].Total && !slices.ContainsFunc(samples[first:], func(p diagnose.LagPoint) bool { return p.Total > last.Total })
}

// IsOverdue reports whether nothing of a partition was read for almost OutageWait, or a record has waited for that long
// and the group or its owner isn't catching up.
func (t *Timeline) IsOverdue() bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool {
		isOlder := func(since time.Time, wait time.Duration) bool {
			return p.Lag > 0 && !since.IsZero() && t.now.Sub(since) >= t.allowRecordWait(p, wait)
		}

		if isOlder(earliest(p.Waits, latest(p.Still, p.Arrived)), warningWait) && !p.LagMayBeMarkers() {
			return true
		}
		if !isOlder(p.Arrived, OutageWait) {
			return false
		}

		in, out := t.measurePaceOf(p.Owner)
		return in > out || !t.CatchesUp()
	})
}

// flow is the records a minute that were written and read in the last OutageWait.
type flow struct {
	in, out float64
	known   bool
}

func (t *Timeline) measureFlows() (each []flow, all flow) {
	for _, p := range t.Partitions {
		f := p.measureFlow(t.now)
		each = append(each, f)
		all = flow{all.in + f.in, all.out + f.out, true}
	}
	return each, all
}

func (p Partition) measureFlow(now time.Time) flow {
	in := p.ArrivalOver(OutageWait, now)
	out := measureRate(p.Commits, p.Committed, now, OutageWait)
	if p.Dropped || !in.Known() || !out.Known() {
		return flow{}
	}

	f := flow{in.PerMinute, out.PerMinute, true}
	if age := now.Sub(p.Arrived); p.Lag > 0 && age >= OutageWait { // they may have come at once, just before the span
		f.in = max(f.in, float64(p.Lag)/age.Minutes())
	}

	return f
}

func (f flow) isStarved(earlier float64) bool { return f.out < starvedShare*min(f.in, earlier) }

// measureEarlierPace returns the records a minute that the group read before its oldest unread record came, 0 if that
// time is out of sight.
func (t *Timeline) measureEarlierPace() float64 {
	g := withComparableLag(t.group)
	before := t.now
	for _, p := range t.Partitions {
		if p.Lag > 0 && !p.Arrived.IsZero() {
			before = earliest(before, p.Arrived)
		}
	}

	from := history.FindLag(g, before.Add(-earlierSpan))
	to := history.FindLag(g, before)
	if to.At.Sub(from.At) < shortestRate {
		return 0
	}

	return measureRatesBetween(from, to).Read * time.Minute.Seconds()
}

// markLongBatches finds the partitions whose owner has far more waiting than it used to read in that time. It may be at
// work on a full batch, which Kafka can't tell from a hang until the batch is committed.
func markLongBatches(all []Partition, now time.Time) {
	const far = 2
	type load struct{ waiting, usual float64 }
	loads := map[string]load{}

	for _, p := range all {
		if p.Rests.IsZero() || p.Owner == "" {
			continue
		}

		usual := float64(p.Lag) // without a pace, nothing shows that it is more
		if i := slices.IndexFunc(p.Commits, func(c diagnose.Sample) bool { return p.Waits.Sub(c.T) >= shortestRate }); i >= 0 {
			usual = (float64(p.Committed) - p.Commits[i].V) * now.Sub(p.Waits).Seconds() / p.Waits.Sub(p.Commits[i].T).Seconds()
		}

		loads[p.Owner] = load{loads[p.Owner].waiting + float64(p.Lag), loads[p.Owner].usual + usual}
	}

	for i, p := range all {
		l := loads[p.Owner]
		all[i].MayBeInBatch = l.waiting >= FewRecords && l.waiting > far*l.usual && !slices.ContainsFunc(all, func(x Partition) bool {
			return p.isOwnersOtherMove(x, SmoothPause) && now.Sub(x.Still) < SmoothPause
		})
	}
}

// CatchesUp reports whether the group reads faster than records come: now, and as they used to. Between two bursts, any
// pace makes the lag shrink.
func (t *Timeline) CatchesUp() bool {
	in, out := t.measurePace()
	return out > in && !t.FallsShort()
}

// FallsShort reports whether the group reads less than records come or used to, or has its highest lag of the last minutes.
func (t *Timeline) FallsShort() bool {
	_, out := t.measurePace()
	return (out > 0 && out < t.measureEarlierPace()) || t.hasHighestLag() || t.MeasureShortfall() > 0
}

// measurePace returns the records a minute that are written and read.
func (t *Timeline) measurePace() (in, out float64) {
	owners := map[string]bool{}
	for _, p := range t.Partitions {
		owners[p.Owner] = true
	}

	for _, owner := range slices.Sorted(maps.Keys(owners)) {
		written, read := t.measurePaceOf(owner)
		in = in + written
		out = out + read
	}

	return in, out
}

func (t *Timeline) measurePaceOf(owner string) (in, out float64) {
	var held []Partition
	for _, p := range t.Partitions {
		if p.Owner == owner {
			held = append(held, p)
		}
	}

	for _, p := range AlignRates(held, t.now) {
		if !p.Dropped && p.Out.Known() {
			in = in + p.RecentArrival(t.now).PerMinute
			out = out + p.Out.PerMinute
		}
	}

	return in, out
}
