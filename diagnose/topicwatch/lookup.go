package topicwatch

import (
	"cmp"
	"math"
	"slices"
	"time"
)

const (
	// MaxRequests is how often one [LookUp] asks. Each request is about all of its topics.
	MaxRequests = 48
	// maxQuestions bounds the topics of one lookup, maxLookups the tries in one silence.
	maxQuestions, maxLookups = 200, 3
)

// shifts are where a pause like the present one is looked for, from its beginning a day or a week ago.
var shifts = [...]time.Duration{time.Minute, 20 * time.Minute, 61 * time.Minute, -20 * time.Minute, -59 * time.Minute}

// Question is a silent topic whose past the samples don't cover.
type Question struct {
	Topic string
	// since is its last write. The day before that is unknown until watched.
	since, watched time.Time
	leastPast      time.Duration
}

// Past is what the timestamps of a topic's records tell.
type Past struct {
	since time.Time
	// steady says that the records reach far enough back, and show no pause. paused is the end of one.
	steady   bool
	paused   time.Time
	lastWeek []pause
}

// Record is the first of a partition at or after a moment.
type Record struct {
	Offset int64
	At     time.Time
}

// Ask is ListOffsets by timestamp, with a moment for each topic. It leaves out a topic of which a partition
// didn't answer, and a partition without such a record.
type Ask func(at map[string]time.Time) map[string][]Record

func (t *topic) needsLookup() bool {
	return t.past == nil && t.lookups < maxLookups && !t.hasWatched(week+slack)
}

// TakeQuestions returns what to look up now, the longest silent first, and counts the try.
func (w *Watch) TakeQuestions(now time.Time, interest func(topic string) Interest) (all []Question) {
	for name, t := range w.topics {
		if t.isSuspect(now) && t.hasLasted() && t.needsLookup() && interest(name) != Unwanted {
			all = append(all, Question{name, t.written, t.watched, interest(name).leastPast()})
		}
	}

	slices.SortFunc(all, func(a, b Question) int { return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.Topic, b.Topic)) })
	all = all[:min(len(all), maxQuestions)]
	for _, q := range all {
		w.topics[q.Topic].lookups++
	}

	return all
}

// Learn takes in what [LookUp] has found, unless a topic was written meanwhile.
func (w *Watch) Learn(found map[string]*Past) {
	for name, p := range found {
		if t := w.topics[name]; t != nil && t.written.Equal(p.since) {
			if t.past = p; p.paused.After(t.paused) {
				t.paused = p.paused
			}
		}
	}
}

// LookUp spot-checks the day before each silence, and the same hours of last week. A topic that wasn't answered is left out.
func LookUp(questions []Question, ask Ask) map[string]*Past {
	found := map[string]*Past{}
	probes := map[string][]time.Time{}
	at := map[string]time.Time{}

	if len(questions) == 0 {
		return found
	}

	for _, q := range questions {
		at[q.Topic] = time.UnixMilli(0)
	}

	oldest := ask(at)
	for _, q := range questions {
		if records, answered := oldest[q.Topic]; answered {
			horizon := FindHorizon(records)
			found[q.Topic] = &Past{since: q.since, steady: len(records) > 0 && q.since.Sub(horizon) >= q.leastPast}
			if found[q.Topic].steady || q.since.Sub(q.watched) >= day {
				probes[q.Topic] = slices.DeleteFunc(q.listProbes(horizon), horizon.After)
			}
		}
	}

	for {
		clear(at)
		for name, left := range probes {
			if len(left) > 0 {
				at[name], probes[name] = left[0], left[1:]
			}
		}

		if len(at) == 0 {
			return found
		}

		answers := ask(at)
		for name, probe := range at {
			if records, answered := answers[name]; !answered {
				delete(found, name)
				delete(probes, name)
			} else if found[name].add(probe, records); !found[name].paused.IsZero() {
				delete(probes, name)
			}
		}
	}
}

// FindHorizon returns from when on the topic has all its records. What retention has deleted would look like a pause.
func FindHorizon(oldest []Record) (horizon time.Time) {
	horizon = findEarliest(oldest)
	for _, r := range oldest {
		if r.Offset > 0 && r.At.After(horizon) {
			horizon = r.At
		}
	}
	return horizon
}

func findEarliest(records []Record) time.Time {
	if len(records) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(records, func(a, b Record) int { return a.At.Compare(b.At) }).At
}

// listProbes begins with the same time yesterday, where a daily pause would be.
func (q Question) listProbes(horizon time.Time) (probes []time.Time) {
	if from := q.since.Add(-day); q.watched.After(from) {
		for _, shift := range shifts {
			probes = append(probes, from.Add(shift))
		}

		if horizon.After(from) {
			from = horizon
		}

		unwatched := min(q.watched.Sub(from), q.since.Sub(from)-2*minPause)
		for n := range MaxRequests - 1 - 2*len(shifts) {
			// Steps of the golden ratio spread evenly, and fall in with no job's period.
			_, part := math.Modf(float64(n+1) * math.Phi)
			probes = append(probes, from.Add(time.Duration(part*float64(unwatched))))
		}
	}

	for _, shift := range shifts {
		probes = append(probes, q.since.Add(shift-week))
	}

	return probes
}

// add takes in the records that follow a probe. Without any, timestamps don't date the writes, and can't vouch for the day.
func (p *Past) add(probe time.Time, records []Record) {
	switch next := findEarliest(records); {
	case next.IsZero():
		p.steady = false
	case next.Sub(probe) < minPause:
	case p.since.Sub(probe) > 2*day:
		p.lastWeek = append(p.lastWeek, pause{probe, next})
	default:
		p.paused = next
	}
}
