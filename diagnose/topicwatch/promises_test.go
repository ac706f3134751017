package topicwatch

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var histories = flag.Uint64("histories", 60, "how many random histories TestPromises plays; more than 6 need -tags long")

// The model has its own figures, so that a changed constant fails the test.
const (
	aDay  = 24 * time.Hour
	aWeek = 7 * aDay
)

type span struct{ from, to time.Time }

func (s span) overlaps(from, to time.Time) bool { return s.from.Before(to) && s.to.After(from) }

func anyOverlaps(all []span, from, to time.Time) bool {
	return slices.ContainsFunc(all, func(s span) bool { return s.overlaps(from, to) })
}

// modelTopic is what really happens to a topic, and what the watch was told of it.
type modelTopic struct {
	name string
	// It is written all the time, except in stops. In blind spans a partition doesn't answer.
	stops, blind   []span
	retention      time.Duration
	wanted, mute   bool // mute answers no lookup
	mirrored       bool
	truncated      time.Time
	end            int64
	sampled, whole time.Time
	// rose is the last sample with a higher end, unchanged the first of the whole samples without one since.
	rose, unchanged time.Time
	// troubled is the last sample that was partial, fell or followed a gap; watched the first after a long gap.
	troubled, watched time.Time
	// told are the pauses that samples or lookups have shown.
	told     []span
	lookups  int
	answered bool
	reported time.Time
}

// findStop returns the stop that a moment is in.
func (m *modelTopic) findStop(at time.Time) (span, bool) {
	i, _ := slices.BinarySearchFunc(m.stops, at, func(s span, at time.Time) int { return s.to.Compare(at) })
	if i == len(m.stops) || m.stops[i].from.After(at) {
		return span{}, false
	}
	return m.stops[i], true
}

func (m *modelTopic) sample(now time.Time) Sample {
	stop, stopped := m.findStop(now)
	first, rose := m.sampled.IsZero(), !stopped || stop.from.After(m.sampled)
	if now.Sub(m.sampled) > 3*time.Minute {
		m.troubled, m.unchanged = now, time.Time{}
	}
	switch {
	case !first && m.truncated.After(m.sampled) && !m.truncated.After(now):
		m.end, m.troubled = m.end-1000, now
	case rose && !first:
		if !m.rose.IsZero() && m.whole.Sub(m.rose) >= 2*time.Minute {
			m.told = append(m.told, span{m.rose, now})
		}
		m.end++
		m.rose, m.unchanged, m.reported, m.lookups, m.answered = now, time.Time{}, time.Time{}, 0, false
	}
	m.sampled = now
	if anyOverlaps(m.blind, now, now) {
		m.troubled, m.unchanged = now, time.Time{}
		return Sample{Ends: []int64{m.end, -1}, Partial: true}
	}
	if now.Sub(m.whole) > 15*time.Minute {
		m.watched = now
	}
	if m.whole = now; m.unchanged.IsZero() {
		m.unchanged = now
	}
	return Sample{Ends: []int64{m.end, 7}}
}

func (m *modelTopic) isStill(now time.Time) bool {
	return !m.rose.IsZero() && !m.unchanged.IsZero() && now.Sub(m.unchanged) >= 5*time.Minute
}

func (m *modelTopic) findRecord(at, now time.Time) []Record {
	oldest := now.Add(-m.retention)
	next := timeline.Later(at, oldest)
	if stop, stopped := m.findStop(next); stopped {
		next = stop.to
	}
	if next.After(now) {
		return nil
	}
	if at.After(oldest) && next.Sub(at) >= 2*time.Minute {
		m.told = append(m.told, span{at, next})
	}
	return []Record{{Offset: 1, At: next}}
}

// findOwedStop returns the present stop if none of the promises excuses it.
func (m *modelTopic) findOwedStop(now time.Time) (span, bool) {
	stop, stopped := m.findStop(now)
	at := stop.from
	knowsDay := !m.mute && (m.retention > 2*aDay || m.mirrored) || at.Sub(m.watched) > aDay
	excuses := func(pauses []span) bool {
		const shift = 70 * time.Minute
		return anyOverlaps(pauses, at.Add(-aDay-shift), at) || anyOverlaps(pauses, at.Add(-aWeek-shift), at.Add(-aWeek+shift))
	}
	// An end that fell during a gap hides writes, and is told as a pause.
	return stop, stopped && m.wanted && knowsDay && m.troubled.Before(at) && !excuses(m.stops) && !excuses(m.told)
}

type history struct {
	*testing.T
	r          *rand.Rand
	start, end time.Time
	topics     map[string]*modelTopic
	// down are the spans without any sample.
	down                  []span
	watch                 Watch
	lastReport, lastRetry time.Time
	// seen counts how often each check had something to check.
	seen map[string]int
}

func (h *history) draw(least, most time.Duration) time.Duration {
	return least + time.Duration(h.r.Int64N(int64(most-least)))
}

func (h *history) drawSpan(most time.Duration) span {
	from := h.start.Add(h.draw(0, h.end.Sub(h.start)))
	return span{from, from.Add(h.draw(time.Minute, most))}
}

func newHistory(t *testing.T, seed uint64, seen map[string]int) *history {
	h := &history{T: t, r: rand.New(rand.NewPCG(seed, 2)), start: time.Date(2026, 3, 3, 9, 0, 0, 0, time.UTC), topics: map[string]*modelTopic{}, seen: seen}
	h.end = h.start.Add([]time.Duration{6 * time.Hour, 3 * aDay, 9 * aDay}[seed%3])
	outages := []span{h.drawSpan(time.Hour), h.drawSpan(time.Hour), h.drawSpan(time.Hour)}
	nearOutage := func(most time.Duration) span {
		from := outages[h.r.IntN(len(outages))].from.Add(h.draw(-5*time.Minute, 15*time.Minute))
		return span{from, from.Add(h.draw(time.Minute, most))}
	}
	for range h.r.IntN(3) {
		h.down = append(h.down, []span{h.drawSpan(3 * time.Hour), nearOutage(20 * time.Minute)}[h.r.IntN(2)])
	}
	for n := range 8 {
		m := &modelTopic{
			name: fmt.Sprint("t", n), mirrored: n%3 == 0, wanted: h.r.IntN(8) > 0, mute: h.r.IntN(6) == 0, end: 1 << 20,
			retention: []time.Duration{6 * time.Hour, 3 * aDay, 10 * aDay, 10 * aDay}[h.r.IntN(4)],
		}
		if h.r.IntN(4) == 0 {
			m.blind = []span{nearOutage(20 * time.Minute), h.drawSpan(time.Hour)}
		}
		if h.r.IntN(4) == 0 {
			m.truncated = nearOutage(time.Hour).from
		}
		m.stops = h.drawStops(outages)
		h.topics[m.name] = m
	}
	return h
}

// drawStops gives a topic a schedule or none, a part in common outages, and stops of its own. They are in order and apart.
func (h *history) drawStops(outages []span) (stops []span) {
	var all []span
	if period := []time.Duration{0, 0, 0, aDay, aWeek}[h.r.IntN(5)]; period > 0 {
		first := h.drawSpan(10 * time.Hour)
		for at := first.from.Add(-3 * aWeek); at.Before(h.end); at = at.Add(period) {
			from := at.Add(h.draw(0, 10*time.Minute))
			all = append(all, span{from, from.Add(first.to.Sub(first.from))})
		}
	}
	for _, o := range outages {
		if h.r.IntN(2) == 0 {
			all = append(all, span{o.from.Add(h.draw(0, 4*time.Minute)), o.to.Add(h.draw(4*time.Minute, 10*time.Minute))})
		}
	}
	for range h.r.IntN(3) {
		all = append(all, h.drawSpan([]time.Duration{6 * time.Minute, 3 * time.Hour}[h.r.IntN(2)]))
	}
	slices.SortFunc(all, func(a, b span) int { return a.from.Compare(b.from) })
	for _, s := range all {
		if len(stops) == 0 || s.from.After(stops[len(stops)-1].to) {
			stops = append(stops, s)
		}
	}
	return stops
}

func (h *history) play() {
	wanted := func(name string) Interest {
		switch m := h.topics[name]; {
		case !m.wanted:
			return Unwanted
		case m.mirrored:
			return Mirrored
		}
		return Read
	}
	for now := h.start; now.Before(h.end); now = now.Add(h.draw(55*time.Second, 65*time.Second)) {
		if anyOverlaps(h.down, now, now) {
			continue
		}
		samples := make(map[string]Sample, len(h.topics))
		for name, m := range h.topics {
			samples[name] = m.sample(now)
		}
		h.watch.Observe(now, samples)
		h.lookUp(now, h.watch.TakeQuestions(now, wanted))
		h.watch.Decide(now, wanted)
		h.checkReports(now)
		for _, m := range h.topics {
			h.checkTopic(now, m)
		}
	}
}

func (h *history) lookUp(now time.Time, questions []Question) {
	requests := 0
	h.watch.Learn(LookUp(questions, func(at map[string]time.Time) map[string][]Record {
		requests++
		out := map[string][]Record{}
		for name, moment := range at {
			m := h.topics[name]
			if requests == 1 {
				m.lookups++
			}
			if m.lookups > 1 {
				h.lastRetry = now
			}
			h.want("7: asked", m.isStill(now) && m.wanted && m.lookups <= 3 && requests <= 48, now, m)
			if !m.mute {
				out[name], m.answered = m.findRecord(moment, now), true
			}
		}
		return out
	}))
}

func (h *history) want(promise string, kept bool, now time.Time, m *modelTopic) {
	if h.seen[promise]++; !kept {
		stop, _ := m.findStop(now)
		h.Fatalf("promise %s, broken at %v: topic %s, stopped %v ago, rose %v ago, watched for %v, %d lookups, mute %t, retention %v",
			promise, now, m.name, now.Sub(stop.from), now.Sub(m.rose), now.Sub(m.watched), m.lookups, m.mute, m.retention)
	}
}

func (h *history) checkReports(now time.Time) {
	var fresh []*modelTopic
	for _, s := range h.watch.ListSilent(now) {
		m := h.topics[s.Topic]
		h.want("1: readable", m.whole.Equal(now) && s.Since.Equal(m.rose), now, m)
		if m.reported.IsZero() {
			m.reported, h.lastReport, fresh = now, now, append(fresh, m)
			h.checkReport(now, m)
		}
	}
	first := now
	for _, m := range fresh {
		stop, owed := m.findOwedStop(now)
		if !owed { // it has waited for something, so when it stopped says nothing
			return
		}
		first = timeline.Earlier(first, stop.from)
	}
	for _, m := range h.topics {
		if stop, owed := m.findOwedStop(now); len(fresh) > 0 && owed && stop.from.After(first) && stop.from.Sub(first) <= 90*time.Second {
			h.want("5: together", m.reported.Equal(now), now, m)
		}
	}
}

func (h *history) checkReport(now time.Time, m *modelTopic) {
	h.want("1: still", m.wanted && m.isStill(now), now, m)
	knowsDay := m.rose.Sub(m.watched) >= aDay || m.answered && (m.retention > aDay || m.mirrored)
	h.want("2: steady", knowsDay && !anyOverlaps(m.told, m.rose.Add(-aDay), m.rose), now, m)
	h.want("3: last week", !anyOverlaps(m.told, m.rose.Add(-aWeek), m.rose.Add(5*time.Minute-aWeek)) || !anyOverlaps(m.told, now.Add(-aWeek), now.Add(-aWeek)), now, m)
}

func (h *history) checkTopic(now time.Time, m *modelTopic) {
	if m.rose.Equal(now) {
		h.want("6: risen", h.watch.Check(m.name, now.Add(-time.Second), now) == Written, now, m)
		return
	}
	state := h.watch.Check(m.name, m.rose, now)
	h.want("6: not risen", state != Written, now, m)
	if !m.whole.Equal(now) {
		h.want("1: unreadable", state == Unknown, now, m)
	}
	limit := 10 * time.Minute
	if now.Sub(h.lastRetry) < 3*time.Minute {
		limit = 12 * time.Minute
	}
	// The next sample may be 65 s away.
	if stop, owed := m.findOwedStop(now); owed && now.Sub(stop.from) > limit-65*time.Second {
		waited := h.lastReport.After(stop.from) && now.Sub(h.lastReport) < 4*time.Minute
		h.want("4: in time", !m.reported.IsZero() || waited, now, m)
	}
}

// Random histories keep the promises of doc.go, by their numbers.
func TestPromises(t *testing.T) {
	seen, played := map[string]int{}, uint64(0)
	for seed := range sample.Size(*histories, 6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			newHistory(t, seed, seen).play()
			played++
		})
	}
	if t.Log(seen); played >= 60 && len(seen) != 10 {
		t.Errorf("only %d of 10 checks were reached", len(seen))
	}
}
