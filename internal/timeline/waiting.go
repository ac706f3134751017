package timeline

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// Silence is evidence only where there was something to say. This file tells when there was.

// FindWaiting tells whether records that weren't committed waited in some partitions at a moment, and since when at the
// latest. That time is zero where only the records' presence is known.
func (t *Timeline) FindWaiting(partitions []diagnose.TopicPartition, at time.Time) (waited diagnose.Answer, since time.Time) {
	if len(t.Partitions) == 0 {
		return diagnose.Unknown, since
	}

	waited = diagnose.No
	for _, tp := range partitions {
		answer := diagnose.Unknown
		from := time.Time{}
		if i := slices.IndexFunc(t.Partitions, func(p Partition) bool { return p.TopicPartition == tp }); i >= 0 {
			answer, from = t.Partitions[i].findWaiting(t.group, at)
		}

		switch {
		case answer == diagnose.Yes && (waited != diagnose.Yes || from.Before(since)):
			waited = diagnose.Yes
			since = from
		case answer == diagnose.Unknown && waited == diagnose.No:
			waited = diagnose.Unknown
		}
	}

	return waited, since
}

func (p Partition) findWaiting(g *diagnose.Group, at time.Time) (_ diagnose.Answer, since time.Time) {
	last, committed := history.FindCommit(g, p.TopicPartition, at)
	if !p.Still.IsZero() && !p.Still.After(at) {
		last.Offset = p.Committed
		committed = true
	}

	for _, a := range slices.Backward(p.Arrivals) {
		switch {
		case a.After.After(at), a.After.Before(last.At):
		case committed && a.Offset > last.Offset+MarkerLag:
			return diagnose.Yes, a.After
		case !a.At.IsZero() && a.At.Before(at):
			return diagnose.Yes, a.At
		default:
			return diagnose.No, since
		}
	}

	isLevel := func(e diagnose.Sample) bool { return !e.T.Before(at) && int64(e.V) <= last.Offset }
	if committed && p.End >= 0 && (p.End <= last.Offset || (!p.misdated() && slices.ContainsFunc(p.Ends, isLevel))) {
		return diagnose.No, since
	}

	return diagnose.Unknown, since
}

// sampleInterval is how far apart the watcher samples a group's lag by default.
const sampleInterval = time.Minute

// measureUsualWait returns how long records waited for their commit before a moment. It
// tells a consumer that commits rarely from a topic that is rarely written to, which the pauses between commits don't.
func measureUsualWait(samples []diagnose.LagPoint, until time.Time) (_ time.Duration, known bool) {
	var waits []time.Duration
	inCycle := false // a wait that began before the samples may be the end of a long one
	for i := 1; i < len(samples) && samples[i].At.Before(until); i++ {
		before := samples[i-1]
		s := samples[i]
		inCycle = inCycle || before.Total == 0 || (i > 1 && before.CommittedTotal > samples[i-2].CommittedTotal)
		isFirst := s.EndTotal > before.EndTotal && s.CommittedTotal >= before.EndTotal // the first of a backlog wait longest

		if !inCycle || !isFirst || s.At.Sub(before.At) > 2*sampleInterval {
			continue
		}
		if k := slices.IndexFunc(samples[i:], func(x diagnose.LagPoint) bool { return x.CommittedTotal >= s.EndTotal }); k >= 0 && samples[i+k].At.Before(until.Add(sampleInterval)) {
			waits = append(waits, samples[i+k].At.Sub(s.At))
		}
	}

	return median(waits), len(waits) > 0
}

// isLoneRecord reports whether a lag of one is a record. It is no marker where no producer has ended a transaction, and
// a client that commits one too few has that lag from its last commit on.
func (p Partition) isLoneRecord() bool {
	return p.Waiting() == 1 && p.Committed >= 0 && p.Stable == p.End && p.lacksMarkers() && !p.Still.IsZero() && p.Oldest.After(p.Still) && !p.misdated()
}

// beginsWithRecord reports whether the first unread offset is no marker. It came after the last commit: where no producer has
// ended a transaction, or later than one of the committed records can have lasted.
func (p Partition) beginsWithRecord() bool {
	const transactionTimeout = time.Minute
	wasLevel := slices.ContainsFunc(p.Ends, func(e diagnose.Sample) bool { return p.EndsObserved && e.T.After(p.Still) && int64(e.V) == p.Committed })
	return p.Oldest.After(p.Still) && (p.lacksMarkers() || (p.TransactionalProducers == nil && !p.Still.IsZero() && (wasLevel || p.Oldest.Sub(p.Still) > transactionTimeout)))
}

func (p Partition) lacksMarkers() bool {
	return p.TransactionalProducers != nil && *p.TransactionalProducers == 0
}

// limitPausesByWait takes from the partitions the pauses that were only their topic's.
func limitPausesByWait(all []Partition, g *diagnose.Group, now time.Time) {
	until := now
	for _, p := range all {
		if !p.Waits.IsZero() {
			until = earliest(until, p.Waits)
		}
	}

	wait, known := measureUsualWait(withComparableLag(g).Lag, until)
	if !known || g.Habit.CommitPauseSeconds > 0 || wait+sampleInterval >= OutageWait {
		return
	}

	for i, p := range all {
		all[i].commitsWithin = wait + sampleInterval
		all[i].Pause = max(min(p.Pause, wait+sampleInterval), p.lastBatch)
	}
}
