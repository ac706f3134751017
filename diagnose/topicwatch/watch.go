package topicwatch

import (
	"cmp"
	"slices"
	"time"
)

const (
	// minPause is delivery.timeout.ms by default: until then a producer may be retrying.
	minPause   = 2 * time.Minute
	minSilence = 5 * time.Minute
	day        = 24 * time.Hour
	week       = 7 * day
	// slack is how far a schedule may shift, as it does with daylight saving time.
	slack = time.Hour + minSilence
	// After maxGap without a sample a silence is counted anew: producers need time to come back after an outage.
	// After longGap the day counts as not watched.
	maxGap, longGap = 3 * time.Minute, 15 * time.Minute
	// maxPauses bounds what is remembered of a topic's last week. The longest stay.
	maxPauses = 16
)

// Interest says whether a topic's silence is wanted, and how much of its past must be known.
type Interest int

// The interests.
const (
	Unwanted Interest = iota
	// Read is a topic that has readers.
	Read
	// Mirrored is one that is copied for a standby. Nothing else shows that a mirror has stopped, so a short past will do.
	Mirrored
)

// leastPast is for how long the topic must be known to have been written steadily.
func (i Interest) leastPast() time.Duration {
	if i == Mirrored {
		return 2 * minSilence
	}
	return day
}

// Sample is one reading of a topic's end offsets.
type Sample struct {
	// Ends are by partition, -1 where there is none.
	Ends []int64
	// Partial says that a partition which was asked for didn't answer.
	Partial bool
}

// Watch remembers the topics of one cluster. The zero value is ready. It is not safe for concurrent use.
type Watch struct{ topics map[string]*topic }

type topic struct {
	ends []int64
	// sampled is the last sample, read the last complete one, and watched the first since a long gap.
	sampled, read, watched time.Time
	// written is the last sample that showed a write, paused the end of the last pause.
	written, paused time.Time
	// still is since when complete samples without a gap have shown no write; zero after a partial one.
	still  time.Time
	pauses []pause
	flow   flow
	silence
}

// silence is what holds until the next write.
type silence struct {
	lookups int
	past    *Past
	found   time.Time
}

type pause struct{ from, to time.Time }

func (p pause) length() time.Duration { return p.to.Sub(p.from) }

// Observe takes in samples by topic. Those older than a topic's last are dropped.
func (w *Watch) Observe(at time.Time, samples map[string]Sample) {
	if w.topics == nil {
		w.topics = map[string]*topic{}
	}

	for name, s := range samples {
		if w.topics[name] == nil {
			w.topics[name] = &topic{}
		}
		if t := w.topics[name]; !at.Before(t.sampled) {
			t.observe(at, s)
		}
	}

	for name, t := range w.topics {
		if at.Sub(t.sampled) > day {
			delete(w.topics, name)
		}
	}
}

func (t *topic) observe(at time.Time, s Sample) {
	if t.sampled = at; t.storeEnds(s.Ends) {
		if from := cmp.Or(t.written, t.watched); t.read.Sub(from) >= minPause {
			t.rememberPause(pause{from, at})
		}

		t.written = at
		t.still = at
		t.silence = silence{}
	}

	if s.Partial {
		t.still = time.Time{}
		return
	}

	if at.Sub(t.read) > longGap {
		t.watched = at
	}
	if at.Sub(t.read) > maxGap || t.still.IsZero() {
		t.still = at
	}
	if t.read = at; t.flow.add(at) {
		t.followFall(at)
	}
}

// storeEnds reports whether one has risen. One that falls, as when a topic is created anew, is no write.
func (t *topic) storeEnds(ends []int64) (risen bool) {
	for p, end := range ends {
		if p == len(t.ends) {
			t.ends = append(t.ends, -1)
		}

		if end >= 0 {
			if t.ends[p] >= 0 && end > t.ends[p] {
				risen = true
				t.flow.pending = t.flow.pending + end - t.ends[p]
			}
			t.ends[p] = end
		}
	}

	return risen
}

func (t *topic) rememberPause(p pause) {
	t.paused = p.to
	t.pauses = slices.DeleteFunc(append(t.pauses, p), func(old pause) bool { return p.to.Sub(old.to) > week+day })
	slices.SortFunc(t.pauses, func(a, b pause) int { return cmp.Compare(b.length(), a.length()) })
	t.pauses = t.pauses[:min(len(t.pauses), maxPauses)]
}

func (t *topic) isReadable(now time.Time) bool { return !t.still.IsZero() && now.Sub(t.read) <= maxGap }

// State is how a topic stands whose silence or fall was reported.
type State int

// The states.
const (
	Unknown State = iota
	Silent
	Written
	// Fallen gets under half of what it did. Settled has done so for [NewLevelAfter].
	Fallen
	Settled
)

// Check tells whether a topic was written after a moment. It also answers for a report of an earlier process.
func (w *Watch) Check(name string, since, now time.Time) State {
	switch t := w.topics[name]; {
	case t == nil:
		return Unknown
	case t.written.After(since) && t.found.IsZero():
		return Written
	case t.isReadable(now) && t.read.Sub(cmp.Or(t.written, t.watched)) >= minPause:
		return Silent
	}

	return Unknown
}
