package changelog

import (
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// Memory is how far back a change log holds changes, and maxChanges how many: about 4 MB.
	Memory     = 24 * time.Hour
	maxChanges = 10_000
	// Steps at most stepPause apart are one change, for at most maxSteps.
	stepPause = 3 * time.Minute
	maxSteps  = 15 * time.Minute
	// sameWithin is how far two sources may disagree on when something happened.
	sameWithin = time.Minute
)

// ChangeLog holds one cluster's last readings and recent changes. It takes nothing in until it is opened.
// It is safe for concurrent use.
type ChangeLog struct {
	mu sync.Mutex
	state
}

type state struct {
	clusterID string
	baselines map[diagnose.Aspect]*baseline // nil while it is closed
	records   []*record
	// stepping holds the last change of each entity that may go on.
	stepping map[diagnose.Entity]*record
	meters   map[meterID]*meter
	// cut is the end of the newest change that had no room, ratesCut that of a rate's.
	cut, ratesCut time.Time
	// revision counts the records that were added or extended. Those up to saved are stored.
	revision, saved int64
}

type record struct {
	diagnose.Change
	revision int64
	// isSequel says that it is what became of the members that a deploy brought.
	isSequel bool
	// stayers are the digests of the members that Stayed counts. They aren't stored.
	stayers []uint32
}

// settingsOf names the aspect that goes when an entity does. A broker's settings outlast its absence:
// most take a restart.
var settingsOf = map[diagnose.Aspect]diagnose.Aspect{
	diagnose.AspectTopics: diagnose.AspectTopicSettings, diagnose.AspectGroups: diagnose.AspectGroupSettings,
}

// New returns an open change log that has read nothing.
func New() *ChangeLog { return &ChangeLog{state: newState()} }

func newState() state {
	return state{baselines: map[diagnose.Aspect]*baseline{}, stepping: map[diagnose.Entity]*record{}, meters: map[meterID]*meter{}}
}

// IsOpen reports whether it takes readings.
func (j *ChangeLog) IsOpen() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.baselines != nil
}

// Close forgets everything.
func (j *ChangeLog) Close() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.state = state{}
}

// Identify says which cluster answers. Another one under the same name is read for the first time.
func (j *ChangeLog) Identify(clusterID string) {
	j.mu.Lock()
	defer j.mu.Unlock()

	if clusterID == "" {
		return
	}

	if j.clusterID != "" && j.clusterID != clusterID {
		clear(j.baselines)
		clear(j.meters)
	}

	j.clusterID = clusterID
}

// baseline is a throwaway while the change log is closed.
func (s *state) baseline(a diagnose.Aspect) *baseline {
	b := s.baselines[a]
	if b == nil {
		if b = newBaseline(); s.baselines != nil {
			s.baselines[a] = b
		}
	}
	return b
}

// Observe compares a reading with the last, and records what differs.
func (j *ChangeLog) Observe(r Reading) {
	j.mu.Lock()
	defer j.mu.Unlock()

	if j.baselines == nil {
		return
	}

	stayers := map[string][]uint32{}
	changes, dropped := j.baseline(r.Aspect).observe(r, stayers)
	if settings, has := settingsOf[r.Aspect]; has {
		for _, of := range dropped {
			j.baseline(settings).drop(of)
		}
	}

	slices.SortFunc(changes, diagnose.Change.Compare)
	for _, c := range changes {
		j.add(c, stayers[c.Of.Name]...)
	}

	j.trim(r.Ended)
}

// Fail notes why entities could not be read, or without any, why the aspect could not be listed.
func (j *ChangeLog) Fail(a diagnose.Aspect, why diagnose.Reading, of ...diagnose.Entity) {
	j.mu.Lock()
	defer j.mu.Unlock()

	b := j.baseline(a)
	if len(of) == 0 {
		b.failed[diagnose.Entity{}] = why
	}

	for _, e := range of {
		if j.baseline(listingOf(a)).entries[e] != nil { // which bounds them
			b.failed[e] = why
		}
	}
}

// Add records changes that carry their own date, unless it has them already: then only their further steps.
func (j *ChangeLog) Add(now time.Time, changes ...diagnose.Change) {
	j.mu.Lock()
	defer j.mu.Unlock()

	if j.baselines == nil {
		return
	}

	for _, c := range changes {
		i := slices.IndexFunc(j.records, func(r *record) bool { return isSame(r.Change, c) })
		if i < 0 {
			j.add(c)
		} else if r := j.records[i]; c.Until.After(r.End()) {
			j.revision++
			r.After = c.After
			r.Until = c.Until
			r.revision = j.revision
		}
	}

	j.trim(now)
}

func isSame(known, c diagnose.Change) bool {
	if known.Of != c.Of || c.To.Before(known.From.Add(-sameWithin)) || c.To.After(known.End().Add(sameWithin)) {
		return false
	}
	isReturn := known.Kind == diagnose.ChangeAppeared && c.Kind == diagnose.ChangeStarted
	return isReturn || (known.Kind == c.Kind && known.Key == c.Key && (known.Before == c.Before || known.After == c.After))
}

func comesInSteps(c diagnose.Change) bool {
	return c.Kind == diagnose.ChangeMembers || c.Kind == diagnose.ChangeReplicas
}

// add records a change, or a further step of one. For a change of members, stayers are those that both readings list.
func (s *state) add(c diagnose.Change, stayers ...uint32) {
	s.revision++
	r := s.stepping[c.Of]
	follows := r != nil && r.Kind == c.Kind && c.To.Sub(r.End()) <= stepPause && c.To.Sub(r.To) <= maxSteps

	// A deploy is over once the old members, if any, are gone. Those who leave then are its outcome, and must not blur it.
	isSequel := follows && !r.isSequel && (hasReplacedAll(r.Change) || r.Before == "0") && c.Left > 0

	// New hosts after restarts on the old ones are a deploy of their own, and must not be dated by those.
	isAfterRestarts := follows && len(r.Names) == 0 && len(c.Names) > 0 && r.Left > 1 && r.Joined > 1
	if follows && !isSequel && !isAfterRestarts {
		names := slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Names, c.Names))))
		r.After = c.After
		r.Joined += c.Joined
		r.Left += c.Left
		r.Names = names[:min(len(names), maxNames)]
		r.stayers = intersect(r.stayers, stayers)
		r.Stayed = len(r.stayers)
		r.Until = c.To
		r.revision = s.revision

		return
	}

	if r != nil && comesInSteps(c) {
		r.stayers = nil
	}

	r = &record{c, s.revision, isSequel, stayers}
	if s.records = append(s.records, r); comesInSteps(c) {
		s.stepping[c.Of] = r
	}
}

// trim drops the oldest records.
func (s *state) trim(now time.Time) {
	n := 0
	for ; n < len(s.records) && (len(s.records)-n > maxChanges || now.Sub(s.records[n].End()) > Memory); n++ {
		r := s.records[n]
		if s.cut = timeline.Later(s.cut, r.End()); s.stepping[r.Of] == r {
			delete(s.stepping, r.Of)
		}
	}

	s.records = slices.Delete(s.records, 0, n)
}
