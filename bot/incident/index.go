package incident

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Index holds the incidents that may still change, and finds the one an alert
// belongs to. It is not safe for concurrent use.
type Index struct {
	p      Policy
	byID   map[string]State
	byFP   map[string]string
	bySubj map[subjectKey][]string
}

type subjectKey struct {
	cluster string
	subject Subject
}

// NewIndex returns an empty index.
func NewIndex(p Policy) *Index {
	return &Index{p: p, byID: map[string]State{}, byFP: map[string]string{}, bySubj: map[subjectKey][]string{}}
}

// Put adds or replaces a state; a closed one is taken out.
func (b *Index) Put(s State) {
	b.remove(s.ID)
	if s.Phase == Closed {
		return
	}
	b.byID[s.ID] = s
	for _, a := range s.Alerts {
		// An alert may have moved on to another incident: it belongs where it fires.
		if other, ok := b.byID[b.byFP[a.Fingerprint]]; !ok || a.Firing && !s.Gathers() || !other.Fires(a.Fingerprint) && !better(other, s) {
			b.byFP[a.Fingerprint] = s.ID
		}
	}
	for _, sub := range s.all() {
		k := subjectKey{s.Cluster, sub}
		b.bySubj[k] = append(b.bySubj[k], s.ID)
	}
}

func (s State) all() []Subject {
	return append(slices.Clone(s.Subjects), s.Joined...)
}

func (b *Index) remove(id string) {
	old, ok := b.byID[id]
	if !ok {
		return
	}
	delete(b.byID, id)
	for _, a := range old.Alerts {
		if b.byFP[a.Fingerprint] == id {
			delete(b.byFP, a.Fingerprint)
		}
	}
	for _, sub := range old.all() {
		k := subjectKey{old.Cluster, sub}
		if rest := slices.DeleteFunc(b.bySubj[k], func(x string) bool { return x == id }); len(rest) > 0 {
			b.bySubj[k] = rest
		} else {
			delete(b.bySubj, k)
		}
	}
}

// Get returns a state by id.
func (b *Index) Get(id string) (State, bool) {
	s, ok := b.byID[id]
	return s, ok
}

// All returns the states, oldest first.
func (b *Index) All() []State {
	out := make([]State, 0, len(b.byID))
	for _, s := range b.byID {
		out = append(out, s)
	}
	sort.Slice(out, func(i, j int) bool {
		if !out[i].Opened.Equal(out[j].Opened) {
			return out[i].Opened.Before(out[j].Opened)
		}
		return out[i].ID < out[j].ID
	})
	return out
}

// Known returns the incident that holds a fingerprint.
func (b *Index) Known(fingerprint string) (State, bool) { return b.Get(b.byFP[fingerprint]) }

// About returns the incident about a subject: one that fires, or else the
// newest.
func (b *Index) About(cluster string, sub Subject) (State, bool) {
	return b.about(cluster, sub, func(State) bool { return true })
}

func (b *Index) about(cluster string, sub Subject, fits func(State) bool) (State, bool) {
	var best State
	for _, id := range b.bySubj[subjectKey{cluster, sub}] {
		if s := b.byID[id]; fits(s) && (best.ID == "" || better(s, best)) {
			best = s
		}
	}
	return best, best.ID != ""
}

// better prefers an incident of its own to one that only gathers alerts, then one
// that fires, then the newer one.
func better(a, b State) bool {
	if a.Gathers() != b.Gathers() {
		return b.Gathers()
	}
	if a.over() != b.over() {
		return !a.over()
	}
	if !a.Opened.Equal(b.Opened) {
		return a.Opened.After(b.Opened)
	}
	return a.ID > b.ID
}

// Place finds the incident for an alert, and why. The sender's group key is no reason.
func (b *Index) Place(cluster string, a Alert, _ string, now time.Time) (id string, why Reason, ok bool) {
	// A gathered alert that comes back may get a thread of its own this time.
	if s, ok := b.Known(a.Fingerprint); ok && !(s.Gathers() && a.Firing && !s.Fires(a.Fingerprint)) {
		// What a coordinator counts may come back for another group.
		if s.over() && a.countsAtCoordinator() && s.firesAnew(a) {
			if other, ok := b.explaining(cluster, a, now); ok {
				return other.ID, WhyExplained, true
			}
		}
		return s.ID, WhyKnown, true
	}
	if !a.Firing {
		return "", WhyNeverFired, false
	}
	// Brokers come back with an alert of the same kind only: a full disk
	// hours after a restart burst is not the burst again.
	fits := func(s State) bool {
		return (!s.over() || s.Kind == a.Kind || a.Subject.Kind == SubjectGroup) && s.sharesChannel(a) && s.answers(a)
	}
	if s, ok := b.about(cluster, a.Subject, fits); ok {
		return s.ID, WhySubject, true
	}
	if s, ok := b.explaining(cluster, a, now); ok {
		return s.ID, WhyExplained, true
	}
	return "", "", false
}

// explaining finds the open incident whose diagnosis accounts for an alert on another subject.
func (b *Index) explaining(cluster string, a Alert, now time.Time) (best State, found bool) {
	for _, s := range b.byID {
		if s.Cluster == cluster && !s.hasRecovered() && s.sharesChannel(a) && !a.IsOwn() && s.Explains(a, b.p, now) && (best.ID == "" || better(s, best)) {
			best = s
		}
	}
	return best, best.ID != ""
}

// FindHome returns the incident that a newly diagnosed one belongs to: the oldest that has
// its cause or began with it, else the best that takes its restart or is about the group that
// its verdict found.
func (b *Index) FindHome(o State) (home State, found bool) {
	for _, s := range b.All() {
		if s.Hidden || s.Gathers() || o.AckedBy != "" || !o.canMoveTo(s) {
			continue
		}
		if s.SharesCause(o) || s.beganWith(o) {
			return s, true
		}
		ofGroup := o.Lead.Kind == SubjectGroup && o.Alerts[0].Subject != o.Lead && s.About(o.Lead)
		if (ofGroup || s.takesRestart(o)) && (!found || better(s, home)) {
			home, found = s, true
		}
	}
	return home, found
}

// Covers reports whether an incident has, or had, the trouble that the watcher saw at a moment.
// A thread in another channel counts unless the trouble is urgent.
func (b *Index) Covers(cluster string, a Alert, seen time.Time) bool {
	for _, s := range b.byID {
		fires := slices.ContainsFunc(s.Alerts, func(k Alert) bool {
			return k.Firing && cmp.Or(k.Cluster, s.Cluster) == cluster && k.Subject == a.Subject
		})
		about := fires || s.Cluster == cluster && (s.Lead == a.Subject || s.standingOf("", a.Subject).Course.Ailed)
		if a.Subject.Kind == SubjectCluster {
			about = s.Cluster == cluster && s.Ailed() && s.Diagnosis != nil && isOutage(s.Diagnosis.Primary())
		}
		known := !s.hasRecovered() && (s.Ailed() || s.Looking) || s.Ailed() && seen.Before(s.Gone)
		if about && known && (s.sharesChannel(a) || a.Rank() < WorstRank) {
			return true
		}
	}
	return false
}

// Fires reports whether an alert fires in this incident.
func (s State) Fires(fingerprint string) bool {
	return slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.Firing && a.Fingerprint == fingerprint })
}

// Explains reports whether an alert on another subject belongs to this
// incident because its diagnosis accounts for it, within [Policy.Join] of the
// incident's start or of its latest change of verdict. What the evidence does not
// show to be touched is an incident of its own: nobody sees it otherwise.
func (s State) Explains(a Alert, p Policy, now time.Time) bool {
	if s.Diagnosis == nil || now.Sub(s.lastTurn()) > p.Join {
		return false
	}
	if s.Diagnosis.Primary().Urgency == diagnose.NothingToDo && a.Rank() == WorstRank {
		return false
	}
	for i, f := range s.Diagnosis.Findings {
		if f.Confidence == diagnose.Open || !f.Class.Decides() {
			continue
		}
		// A basic fault that the card names in passing has no thread yet.
		own := i == 0 || f.Family != diagnose.FamilyBasics
		if (own && f.Subject == a.Subject.String() || touched(f, a) || s.counted(f, a)) && canExplain(f, a) {
			return true
		}
	}
	return false
}

// lastTurn is when the incident last got something new to explain.
func (s State) lastTurn() time.Time {
	at := s.Since
	if n := len(s.History); n > 0 && s.History[n-1].At.After(at) {
		at = s.History[n-1].At
	}
	return at
}

// touched reports whether the cause was seen to reach what the alert is about, and
// can have made it fire: copies and leaders of a broker, members of a group, and its
// lag where the class explains that.
func touched(f diagnose.Finding, a Alert) bool {
	switch {
	case a.Subject.Kind == SubjectBroker && a.Kind == KindBroker:
	case a.Subject.Kind == SubjectGroup && a.Kind == KindMembership:
	case a.Subject.Kind == SubjectGroup && a.Kind == KindLag && slices.Contains(f.Explains, diagnose.LagStableGroup):
	default:
		return false
	}
	return slices.ContainsFunc(f.Touched, func(t diagnose.Touched) bool {
		return t.Subject == a.Subject.String() && !a.StartsAt.After(t.Until)
	})
}

// countedFor is how long after a look an alert may begin over what the look saw
// counted: a scrape and the evaluation of its rule.
const countedFor = time.Minute

// counted reports whether a finding about a group that lost a member cites series of
// the alert's broker, its coordinator: those name no group.
func (s State) counted(f diagnose.Finding, a Alert) bool {
	if !a.countsAtCoordinator() || f.Family != diagnose.FamilyEvictionTrigger || subjects.Parse(f.Subject).Kind != subjects.Group {
		return false
	}
	return !a.StartsAt.After(s.Diagnosis.At.Add(countedFor)) && slices.ContainsFunc(f.Citations, func(c diagnose.Citation) bool {
		return strings.HasPrefix(c.Path, "brokers["+a.Subject.Name+"].")
	})
}
