package topicwatch

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// A flow has each sample of its last denseSpan, and one for each levelSpan of the rest of its flowSpan.
	denseSpan, flowSpan = 30 * time.Minute, NewLevelAfter + pastSpan
	// A fall is reported once it has lasted for reportAfter, and no later than reportUntil: what sinks that low later isn't sudden.
	reportAfter, reportUntil = 10 * time.Minute, 30 * time.Minute
)

// flow is how many records a topic got between its samples.
type flow struct {
	// counts are oldest first. The first only marks the beginning.
	counts []count
	// pending came after the last of them.
	pending int64
	fall    *watchedFall
	// judged is the last moment of the previous fall. falls are when those of the last week began that were deep and lasted.
	judged time.Time
	falls  []time.Time
}

// count is small, as a large cluster has hundreds of thousands.
type count struct {
	unix    uint32
	records float32
}

func (c count) at() time.Time { return time.Unix(int64(c.unix), 0).UTC() }

func (c count) since(earlier count) time.Duration {
	return time.Duration(c.unix-earlier.unix) * time.Second
}

type watchedFall struct {
	Fall
	// from is when its clock began: at the fall, or when a reported silence was last seen.
	from      time.Time
	lookups   int
	precedent *Precedent
	found     time.Time
}

// add closes a span, if it is long enough.
func (f *flow) add(at time.Time) (added bool) {
	if n := len(f.counts); n > 0 {
		switch gap := at.Sub(f.counts[n-1].at()); {
		case gap < minSpan+time.Second:
			return false
		case gap > maxGap:
			f.counts = f.counts[:0]
		}
	}

	f.counts, f.pending = append(f.counts, count{uint32(at.Unix()), float32(f.pending)}), 0 //nolint:gosec // it lasts until 2106
	for i := len(f.counts) - 2; i > 0; i-- {
		if next := f.counts[i+1]; f.counts[len(f.counts)-1].since(next) > denseSpan && next.since(f.counts[i-1]) <= levelSpan {
			f.counts[i+1].records += f.counts[i].records
			f.counts = slices.Delete(f.counts, i, i+1)
		}
	}

	if at.Sub(f.counts[0].at()) > flowSpan {
		f.counts = slices.Delete(f.counts, 0, 1)
	}

	return true
}

func (f *flow) listSpans() []stretch {
	spans := make([]stretch, 0, len(f.counts))
	for i := 1; i < len(f.counts); i++ {
		spans = append(spans, stretch{f.counts[i-1].at(), f.counts[i].at(), float64(f.counts[i].records)})
	}
	return spans
}

// mayHaveFallen spares most topics the search: their last two rates aren't far below any of the last half hour.
func (f *flow) mayHaveFallen() bool {
	var recent, top float64
	for i, last := len(f.counts)-1, len(f.counts)-1; i > 0 && f.counts[last].since(f.counts[i]) <= reportUntil+longestRamp; i-- {
		if rate := float64(f.counts[i].records) / float64(f.counts[i].unix-f.counts[i-1].unix); last-i < 2 {
			recent = max(recent, rate)
		} else {
			top = max(top, rate)
		}
	}

	return top >= LeastRate && 2*recent <= top
}

// followFall finds a fall in the newest span, or brings the known one up to date.
func (t *topic) followFall(now time.Time) {
	f := &t.flow
	if f.fall == nil && !f.mayHaveFallen() {
		return
	}

	spans := f.listSpans()
	if f.fall == nil {
		if fall, fell := findFallAfter(takeLast(spans, pastSpan+denseSpan, 1), timeline.Later(f.judged, now.Add(-reportUntil))); fell {
			f.fall = &watchedFall{Fall: fall, from: fall.At}
		}
		return
	}

	switch state, after := judgeFall(f.fall.Fall, spans); {
	case state == Written, state == Settled:
		if f.fall.precedent != nil {
			f.falls = append(slices.DeleteFunc(f.falls, func(at time.Time) bool { return now.Sub(at) > week+day }), f.fall.At)
			f.falls = f.falls[max(0, len(f.falls)-maxPauses):]
		}

		f.fall = nil
		f.judged = now
	case state == Fallen:
		if f.fall.After = after; !t.found.IsZero() {
			f.fall.from = now
		}
	}
}

// judgeFall tells how a fall stands by the latest spans, and the present rate. It is over after two at half the old level.
func judgeFall(f Fall, spans []stretch) (_ State, rate float64) {
	const shown = 2
	i := slices.IndexFunc(spans, func(s stretch) bool { return !s.from.Before(f.At) })
	if i < 0 || len(spans)-i < shown {
		return Unknown, 0
	}

	if last := spans[len(spans)-shown:]; 2*sortRates(last)[0] >= f.Before {
		return Written, join(last).rate()
	}

	// A span in which writes have just come back says nothing of the low level.
	low := slices.DeleteFunc(slices.Clone(takeLast(spans[i:], levelSpan, 1)), func(s stretch) bool { return 2*s.rate() >= f.Before })
	var seconds float64
	for _, s := range low {
		rate, seconds = rate+s.records, seconds+s.length().Seconds()
	}

	if rate /= max(1, seconds); spans[len(spans)-1].to.Sub(f.At) >= NewLevelAfter {
		return Settled, rate
	}

	return Fallen, rate
}

// ListEnds returns a topic's samples as sums that begin at 0, if they are current.
func (w *Watch) ListEnds(name string, now time.Time) (ends []diagnose.Sample) {
	t := w.topics[name]
	sum := 0.0
	if t == nil || !t.isReadable(now) {
		return nil
	}

	for i, c := range t.flow.counts {
		if i > 0 {
			sum += float64(c.records)
		}
		ends = append(ends, diagnose.Sample{T: c.at(), V: sum})
	}

	return ends
}

// awaitsReport reports whether the topic has a fall that may still get a report.
func (t *topic) awaitsReport(now time.Time) bool {
	fall := t.flow.fall
	if fall == nil {
		return false
	}

	isReported := !fall.found.IsZero() || !t.found.IsZero() // as a fall, or as silence
	isRecent := now.Sub(fall.from) <= reportUntil

	switch {
	case isReported, !isRecent:
		return false
	case !t.isReadable(now), !fall.IsDeep():
		return false
	case fall.precedent == nil:
		return fall.lookups < maxLookups
	default:
		return *fall.precedent == Unusual
	}
}

// TakeFalls returns, by topic, the falls whose days before are to be looked up now, and counts the try.
func (w *Watch) TakeFalls(now time.Time, interest func(topic string) Interest) map[string]Fall {
	all := map[string]Fall{}
	for name, t := range w.topics {
		if f := t.flow.fall; t.awaitsReport(now) && f.precedent == nil && t.read.Sub(f.from) >= reportAfter && len(all) < maxQuestions && interest(name) != Unwanted {
			f.lookups++
			all[name] = f.Fall
		}
	}

	return all
}

// LearnPrecedent takes in the days before a fall. What the watch saw a week ago counts too, as retention may be shorter.
func (w *Watch) LearnPrecedent(name string, of Fall, p Precedent) {
	t := w.topics[name]
	if t == nil || t.flow.fall == nil || !t.flow.fall.At.Equal(of.At) {
		return
	}

	isWeekAgo := func(at time.Time) bool { return (of.At.Sub(at) - week).Abs() <= slack }
	if slices.ContainsFunc(t.flow.falls, isWeekAgo) || slices.ContainsFunc(t.pauses, func(x pause) bool { return isWeekAgo(x.from) }) {
		p = Usual
	}

	t.flow.fall.precedent = &p
}

// DecideFalls reports the wanted falls that are due. As [Watch.Decide] does, it waits for those that began with the first.
func (w *Watch) DecideFalls(now time.Time, interest func(topic string) Interest) {
	var open []*watchedFall
	for name, t := range w.topics {
		if t.awaitsReport(now) && interest(name) != Unwanted {
			open = append(open, t.flow.fall)
		}
	}

	if len(open) == 0 {
		return
	}

	first := slices.MinFunc(open, func(a, b *watchedFall) int { return a.from.Compare(b.from) })
	open = slices.DeleteFunc(open, func(f *watchedFall) bool { return f.from.Sub(first.from) > together })
	if slices.ContainsFunc(open, func(f *watchedFall) bool { return f.precedent == nil }) {
		return
	}

	for _, f := range open {
		f.found = now
	}
}

// ReportedFall is a fall that is reported.
type ReportedFall struct {
	Topic string
	Fall
	// Found is when it was first reported, and Read its topic's latest sample.
	Found, Read time.Time
}

// ListFallen returns the falls that were reported and still hold, by topic.
func (w *Watch) ListFallen(now time.Time) (all []ReportedFall) {
	for name, t := range w.topics {
		if f := t.flow.fall; f != nil && !f.found.IsZero() && t.isReadable(now) {
			all = append(all, ReportedFall{name, f.Fall, f.found, t.read})
		}
	}
	slices.SortFunc(all, func(a, b ReportedFall) int { return cmp.Compare(a.Topic, b.Topic) })
	return all
}

// CheckFall tells how a reported fall stands, and the topic's present rate. It also answers for a report of an earlier process.
func (w *Watch) CheckFall(name string, f Fall, now time.Time) (_ State, rate float64) {
	t := w.topics[name]
	if t == nil || !t.isReadable(now) {
		return Unknown, 0
	}
	return judgeFall(f, t.flow.listSpans())
}
