package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Rate is records a minute, over a span that is 0 when the rate is unknown.
type Rate struct {
	PerMinute float64
	Span      time.Duration
}

// Known says that the rate was measured.
func (r Rate) Known() bool { return r.Span > 0 }

func (p *Partition) measureRates(now time.Time) {
	span := shortestRate
	if pause := max(p.Pause, now.Sub(p.Still)); !p.Still.IsZero() && pause > SmoothPause {
		span = 5 * min(pause, time.Hour)
	}

	p.Out = measureRate(p.Commits, p.Committed, now, span)
	if p.Out.Known() {
		span = p.Out.Span
	}

	switch again := p.Recheck.Span(); {
	case !p.misdated():
		p.In = measureRate(p.Ends, p.End, now, span)
	case again > 0:
		// One more may have been about to come: so few must not pass for catching up.
		p.In = Rate{float64(p.Recheck.Written+1) / again.Minutes(), again}
	}
}

// RecentArrival is the newest rate of writes, which is how the lag of a stalled partition grows.
func (p Partition) RecentArrival(now time.Time) Rate {
	if quiet := p.measureSilence(now); quiet > 0 {
		return Rate{Span: quiet}
	}
	return p.ArrivalOver(shortestRate, now)
}

// measureSilence is for how long writes have ceased, 0 while that may be an ordinary gap between two records or batches.
// A rate's span reaches further back, and would still count the last of them.
func (p Partition) measureSilence(now time.Time) time.Duration {
	i := slices.IndexFunc(p.Ends, func(e diagnose.Sample) bool { return int64(e.V) == p.End })
	if i <= 0 || p.Pause == 0 || p.misdated() {
		return 0
	}

	first := p.Ends[0]
	last := p.Ends[i]
	quiet := now.Sub(last.T)

	if missed := (last.V - first.V) * quiet.Seconds() / last.T.Sub(first.T).Seconds(); quiet >= 2*max(SmoothPause, p.Pause) && missed >= FewRecords {
		return quiet
	}

	return 0
}

// ArrivalOver is the rate of writes over a span. In follows each partition's own commits, so the
// In of two partitions may be of different times.
func (p Partition) ArrivalOver(span time.Duration, now time.Time) Rate {
	if p.misdated() {
		return p.In
	}
	return measureRate(p.Ends, p.End, now, span)
}

// measureRate compares an offset with the newest sample that is at least span old, or
// else with the oldest. An offset that went back has no rate.
func measureRate(samples []diagnose.Sample, offset int64, now time.Time, span time.Duration) Rate {
	var r Rate
	for _, s := range samples {
		if age := now.Sub(s.T); age >= shortestRate && float64(offset) >= s.V && (age >= span || !r.Known()) {
			r = Rate{(float64(offset) - s.V) / age.Minutes(), age}
		}
	}
	return r
}

// MayGrow is false only where the ends themselves were seen to stand.
func (p Partition) MayGrow() bool { return !p.EndsObserved || !p.In.Known() || p.In.PerMinute > 0 }

// hasBacklog says that its consumer gets full fetches from it: more is unread than
// between two commits, or it is read far faster than it is written.
func (p Partition) hasBacklog(now time.Time) bool {
	if p.Pause > SmoothPause && !p.Arrived.IsZero() && p.Still.Sub(p.Arrived) > p.Pause*3/2+SmoothPause {
		return true // its last batch left records behind that were there before that began
	}

	if !p.Out.Known() {
		return (p.Committed < p.Jump.From && p.Lag > 0) || (!p.Arrived.IsZero() && now.Sub(p.Arrived) >= time.Minute) ||
			(p.step > 0 && p.Lag > max(FewRecords, UsualPauses*p.step))
	}

	between := max(SmoothPause, 2*p.Pause).Minutes()
	return float64(p.Lag) > p.Out.PerMinute*between || (p.In.PerMinute > 0 && p.Out.PerMinute > 5*p.In.PerMinute)
}

// AlignRates takes the rates of one client's partitions over one span, the shortest that any with a backlog needs. It
// works them off in turn, so a partition that waits has a long span, and a sum would mix the times before and after a change.
func AlignRates(parts []Partition, now time.Time) []Partition {
	var span time.Duration
	for _, p := range parts {
		if p.Out.Known() && p.Out.PerMinute > 0 && p.hasBacklog(now) && (span == 0 || p.Out.Span < span) {
			span = p.Out.Span
		}
	}

	aligned := slices.Clone(parts)
	for i, p := range parts {
		if span > 0 && p.Out.Span > span {
			aligned[i].In, aligned[i].Out = p.ArrivalOver(span, now), measureRate(p.Commits, p.Committed, now, span)
		}
	}

	return aligned
}

// HadLessLag says that an earlier sample shows a quarter less, which is beyond the timing of commits.
func (p Partition) HadLessLag() bool {
	return !p.misdated() && slices.ContainsFunc(p.Commits, func(c diagnose.Sample) bool {
		return slices.ContainsFunc(p.Ends, func(e diagnose.Sample) bool { return e.T.Equal(c.T) && e.V-c.V < 0.75*float64(p.Lag) })
	})
}

// Minutes makes a duration of them, of a year at most.
func Minutes(n float64) time.Duration {
	const year = 365 * 24 * 60
	return time.Duration(min(n, year) * float64(time.Minute))
}

// regularCommits is how many commits show that a reader without a membership is meant to run for good.
const regularCommits = 10

// BrokeItsPace says that a partition's commits have ended while records still arrive, after they kept their pace for as
// long as regularCommits take. A checkpoint that was missed on the way doesn't undo that.
func (t *Timeline) BrokeItsPace(p Partition) bool {
	g := t.group
	var at []time.Time
	for _, c := range g.History.Commits {
		if c.TopicPartition == p.TopicPartition && !c.At.After(p.Still) {
			at = append(at, c.At)
		}
	}

	if p.Pause == 0 || len(at) == 0 || p.RecentArrival(t.now).PerMinute == 0 {
		return false
	}

	// Commits that reach back to where the read began are only the last of more.
	if at[0].Sub(g.Progress.Since) <= p.Pause {
		return len(at) > 1 || g.Habit.CommitPauseSeconds > 0
	}

	return len(at) > regularCommits/2 && p.Still.Sub(at[0]) >= (regularCommits-1)*p.Pause
}

// CountWrittenUntil returns the records that came from the oldest sample to the last one before a moment.
func (p Partition) CountWrittenUntil(at time.Time) (records float64) {
	for _, e := range p.Ends {
		if e.T.Before(at) && !p.misdated() {
			records = e.V - p.Ends[0].V
		}
	}
	return records
}
