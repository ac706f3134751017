package topicwatch

import (
	"cmp"
	"slices"
	"time"
)

// together is 90 s, and a sample.
const together = 160 * time.Second

// Silence is a topic that is reported.
type Silence struct {
	Topic string
	// Since is the last sample that showed a write, Found when it was first reported, and At its latest sample.
	Since, Found, At time.Time
}

// isSuspect reports whether it has stopped, and is not known to do that.
func (t *topic) isSuspect(now time.Time) bool {
	return t.found.IsZero() && !t.written.IsZero() && t.isReadable(now) && t.read.After(t.still) && t.written.Sub(t.paused) > day+slack
}

func (t *topic) hasLasted() bool { return t.read.Sub(t.still) >= minSilence }

func (t *topic) hasWatched(d time.Duration) bool { return t.written.Sub(t.watched) >= d }

func (t *topic) isSteady() bool { return t.hasWatched(day) || (t.past != nil && t.past.steady) }

// findDue returns when its silence counts: after 5 minutes, or when last week's is over.
func (t *topic) findDue() time.Time {
	due := t.still.Add(minSilence)
	then := t.written.Add(-week)
	pauses := t.pauses

	if t.past != nil {
		pauses = slices.Concat(pauses, t.past.lastWeek)
	}

	for _, p := range pauses {
		if end := p.to.Add(week + slack); p.from.Before(then.Add(slack)) && p.to.After(then.Add(-slack)) && end.After(due) {
			due = end
		}
	}

	return due
}

// Decide reports the wanted topics whose silence is due. It takes only those that stopped with the first, and waits for
// all of them, so that each call begins one report at most.
func (w *Watch) Decide(now time.Time, interest func(topic string) Interest) {
	due := map[*topic]time.Time{}
	var first time.Time
	for name, t := range w.topics {
		if t.isSuspect(now) && (t.isSteady() || t.needsLookup()) && interest(name) != Unwanted {
			if due[t] = t.findDue(); first.IsZero() || due[t].Before(first) {
				first = due[t]
			}
		}
	}

	var batch []*topic
	for t, at := range due {
		if at.Sub(first) > together {
			continue
		}
		if t.read.Before(at) || t.needsLookup() {
			return
		}

		batch = append(batch, t)
	}

	for _, t := range batch {
		t.found = now
	}
}

// ListSilent returns the topics that were reported and are still read unchanged, by name.
func (w *Watch) ListSilent(now time.Time) (all []Silence) {
	for name, t := range w.topics {
		if !t.found.IsZero() && t.isReadable(now) {
			all = append(all, Silence{Topic: name, Since: t.written, Found: t.found, At: t.read})
		}
	}
	slices.SortFunc(all, func(a, b Silence) int { return cmp.Compare(a.Topic, b.Topic) })
	return all
}

// IsInUsualPause reports whether a topic has not been written after a moment, and is known to pause like that: at these
// hours yesterday or last week, or several times in the last day.
func (w *Watch) IsInUsualPause(name string, after time.Time) bool {
	const several = 3
	t := w.topics[name]
	lately := 0

	if t == nil || t.written.IsZero() || t.written.After(after) || !t.read.After(t.written) {
		return false
	}

	for _, p := range t.pauses {
		ago := t.written.Sub(p.from)
		if min((ago-day).Abs(), (ago-week).Abs()) <= slack && t.read.Sub(t.written) <= p.length()+slack {
			return true
		}

		if ago < day && t.read.Sub(t.written) <= p.length()+slack {
			lately++
		}
	}

	return lately >= several
}
