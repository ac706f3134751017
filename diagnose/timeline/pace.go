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

// measureRate compares an offset with the newest sample that is at least span old, or else with the oldest. An offset
// that went back has no rate.
func measureRate(samples []diagnose.Sample, offset int64, now time.Time, span time.Duration) Rate {
	var rate Rate

	for _, sample := range samples {
		age := now.Sub(sample.T)
		isUsable := age >= shortestRate && float64(offset) >= sample.V

		if isUsable && (age >= span || !rate.Known()) {
			rate = Rate{PerMinute: (float64(offset) - sample.V) / age.Minutes(), Span: age}
		}
	}

	return rate
}

// measureRates sets Out and In, over the same span where the samples allow that.
func (p *Partition) measureRates(now time.Time) {
	// Where commits are rare, the span must hold five of them.
	span := shortestRate
	pause := max(p.Pause, now.Sub(p.Still))
	if !p.Still.IsZero() && pause > SmoothPause {
		span = 5 * min(pause, time.Hour)
	}

	p.Out = measureRate(p.Commits, p.Committed, now, span)
	if p.Out.Known() {
		span = p.Out.Span
	}

	recheckSpan := p.Recheck.Span()
	switch {
	case !p.isMisdated():
		p.In = measureRate(p.Ends, p.End, now, span)
	case recheckSpan > 0:
		// The second read of the log's end stands in. One more record may have been about to come, and is counted so
		// that the few of so short a span don't make the group seem to catch up.
		p.In = Rate{PerMinute: float64(p.Recheck.Written+1) / recheckSpan.Minutes(), Span: recheckSpan}
	}
}

// RecentArrival is the newest rate of writes, which is how the lag of a stalled partition grows.
func (p Partition) RecentArrival(now time.Time) Rate {
	if silence := p.measureSilence(now); silence > 0 {
		return Rate{Span: silence}
	}
	return p.ArrivalOver(shortestRate, now)
}

// measureSilence returns for how long writes have ceased, 0 while that may be an ordinary gap between two records or
// batches. A rate's span reaches further back, and would still count the last of them.
func (p Partition) measureSilence(now time.Time) time.Duration {
	i := slices.IndexFunc(p.Ends, func(end diagnose.Sample) bool { return int64(end.V) == p.End })
	if i <= 0 || p.Pause == 0 || p.isMisdated() {
		return 0
	}

	oldest := p.Ends[0]
	reachedEnd := p.Ends[i]
	silence := now.Sub(reachedEnd.T)

	// So many records would have come since, at the rate until then.
	missedRecords := (reachedEnd.V - oldest.V) * silence.Seconds() / reachedEnd.T.Sub(oldest.T).Seconds()
	if silence >= 2*max(SmoothPause, p.Pause) && missedRecords >= FewRecords {
		return silence
	}

	return 0
}

// ArrivalOver is the rate of writes over a given span. The span of In follows each partition's own commits, so the In
// of two partitions may be of different times.
func (p Partition) ArrivalOver(span time.Duration, now time.Time) Rate {
	if p.isMisdated() {
		return p.In
	}
	return measureRate(p.Ends, p.End, now, span)
}

// MayGrow reports whether the log may be growing. It is false only where the watcher saw its end stand still.
func (p Partition) MayGrow() bool { return !p.EndsObserved || !p.In.Known() || p.In.PerMinute > 0 }

// hasBacklog reports whether the consumer gets as much as a fetch holds from the partition: more is unread than between
// two commits, or it is read far faster than it is written.
func (p Partition) hasBacklog(now time.Time) bool {
	hasArrival := !p.Arrived.IsZero()

	// The last long batch left records behind that were there before it began.
	if p.Pause > SmoothPause && hasArrival && p.Still.Sub(p.Arrived) > p.Pause*3/2+SmoothPause {
		return true
	}

	if !p.Out.Known() {
		readsAgainAfterRewind := p.Committed < p.Jump.From && p.Lag > 0
		hasOldRecord := hasArrival && now.Sub(p.Arrived) >= time.Minute
		lacksSeveralCommits := p.lastCommitSize > 0 && p.Lag > max(FewRecords, UsualPauses*p.lastCommitSize)

		return readsAgainAfterRewind || hasOldRecord || lacksSeveralCommits
	}

	usualWait := max(SmoothPause, 2*p.Pause)
	hasUnusualLag := float64(p.Lag) > p.Out.PerMinute*usualWait.Minutes()
	readsFarFaster := p.In.PerMinute > 0 && p.Out.PerMinute > 5*p.In.PerMinute

	return hasUnusualLag || readsFarFaster
}

// AlignRates takes the rates of one client's partitions over one span, the shortest that any with a backlog needs. The
// client works them off in turn, so a partition that waits has a long span, and a sum would mix the times before and
// after a change.
func AlignRates(partitions []Partition, now time.Time) []Partition {
	var span time.Duration
	for _, partition := range partitions {
		isWorkedOff := partition.Out.Known() && partition.Out.PerMinute > 0 && partition.hasBacklog(now)
		if isWorkedOff && (span == 0 || partition.Out.Span < span) {
			span = partition.Out.Span
		}
	}

	aligned := slices.Clone(partitions)
	for i, partition := range partitions {
		if span > 0 && partition.Out.Span > span {
			aligned[i].In = partition.ArrivalOver(span, now)
			aligned[i].Out = measureRate(partition.Commits, partition.Committed, now, span)
		}
	}

	return aligned
}

// HadLessLag reports whether an earlier sample shows a quarter less lag, which is more than the timing of commits
// explains.
func (p Partition) HadLessLag() bool {
	if p.isMisdated() {
		return false
	}

	for _, commit := range p.Commits {
		for _, end := range p.Ends {
			if end.T.Equal(commit.T) && end.V-commit.V < 0.75*float64(p.Lag) {
				return true
			}
		}
	}

	return false
}

// RegularCommits is how many commits show that a reader without a membership is meant to run for good.
const RegularCommits = 10

// BrokeItsPace reports whether a partition's commits have ended while records still arrive, after they kept their pace
// for as long as RegularCommits take. A checkpoint that was missed on the way doesn't undo that.
func (t *Timeline) BrokeItsPace(partition Partition) bool {
	var commitTimes []time.Time
	for _, commit := range t.index.commitsTo[partition.TopicPartition] {
		if !commit.At.After(partition.Still) {
			commitTimes = append(commitTimes, commit.At)
		}
	}

	if partition.Pause == 0 || len(commitTimes) == 0 || partition.RecentArrival(t.now).PerMinute == 0 {
		return false
	}

	// Commits that reach back to where the history begins are only the last of more.
	firstCommit := commitTimes[0]
	if firstCommit.Sub(t.group.Progress.Since) <= partition.Pause {
		return len(commitTimes) > 1 || t.group.Schedule.CommitPauseSeconds > 0
	}

	keptPaceFor := partition.Still.Sub(firstCommit)
	return len(commitTimes) > RegularCommits/2 && keptPaceFor >= (RegularCommits-1)*partition.Pause
}

// CountWrittenUntil returns the records that came from the oldest sample to the last one before a moment.
func (p Partition) CountWrittenUntil(at time.Time) (records float64) {
	if p.isMisdated() {
		return 0
	}

	for _, end := range p.Ends {
		if end.T.Before(at) {
			records = end.V - p.Ends[0].V
		}
	}

	return records
}
