package incident

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Index holds the incidents that may still change, and finds the one an alert
// belongs to. It is not safe for concurrent use.
type Index struct {
	policy        Policy
	byID          map[string]State
	byFingerprint map[string]string
	bySubject     map[subjectKey][]string
}

type subjectKey struct {
	cluster string
	subject Subject
}

// NewIndex returns an empty index.
func NewIndex(p Policy) *Index {
	return &Index{policy: p, byID: map[string]State{}, byFingerprint: map[string]string{}, bySubject: map[subjectKey][]string{}}
}

// Put adds or replaces a state; a closed one is taken out.
func (b *Index) Put(s State) {
	b.removeIncident(s.ID)
	if s.Phase == Closed {
		return
	}

	b.byID[s.ID] = s
	for _, a := range s.Alerts {
		// An alert may have moved on to another incident: it belongs where it fires.
		other, held := b.byID[b.byFingerprint[a.Fingerprint]]
		if !held || (a.Firing && !s.Gathers()) || (!other.Fires(a.Fingerprint) && !isPreferred(other, s)) {
			b.byFingerprint[a.Fingerprint] = s.ID
		}
	}

	for _, sub := range s.allSubjects() {
		k := subjectKey{s.Cluster, sub}
		b.bySubject[k] = append(b.bySubject[k], s.ID)
	}
}

func (s State) allSubjects() []Subject {
	return append(slices.Clone(s.Subjects), s.Joined...)
}

func (b *Index) removeIncident(id string) {
	old := b.byID[id]
	delete(b.byID, id)
	for _, a := range old.Alerts {
		if b.byFingerprint[a.Fingerprint] == id {
			delete(b.byFingerprint, a.Fingerprint)
		}
	}

	for _, sub := range old.allSubjects() {
		k := subjectKey{old.Cluster, sub}
		if rest := slices.DeleteFunc(b.bySubject[k], func(x string) bool { return x == id }); len(rest) > 0 {
			b.bySubject[k] = rest
		} else {
			delete(b.bySubject, k)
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
	ids := slices.SortedFunc(maps.Keys(b.byID), func(x, y string) int { // a State is too large to move about
		return cmp.Or(b.byID[x].Opened.Compare(b.byID[y].Opened), cmp.Compare(x, y))
	})
	all := slices.Grow([]State(nil), len(ids))

	for _, id := range ids {
		all = append(all, b.byID[id])
	}

	return all
}

// Known returns the incident that holds a fingerprint.
func (b *Index) Known(fingerprint string) (State, bool) { return b.Get(b.byFingerprint[fingerprint]) }

// About returns the incident about a subject: one that fires, or else the
// newest. A group that has recovered is no longer in the incident of those that haven't.
func (b *Index) About(cluster string, sub Subject) (State, bool) {
	return b.findAbout(cluster, sub, func(s State) bool { return !s.HasReleased(sub) })
}

func (b *Index) findAbout(cluster string, sub Subject, fits func(State) bool) (State, bool) {
	return b.findBest(slices.Values(b.bySubject[subjectKey{cluster, sub}]), fits)
}

// findBest returns the preferred one of the incidents that fit.
func (b *Index) findBest(ids iter.Seq[string], fits func(State) bool) (best State, found bool) {
	for id := range ids {
		if s := b.byID[id]; fits(s) && (!found || isPreferred(s, best)) {
			best = s
			found = true
		}
	}
	return best, found
}

// isPreferred prefers an incident of its own to one that only gathers alerts, then one
// that fires, then the newer one.
func isPreferred(a, b State) bool {
	return cmp.Or(countTrue(b.Gathers())-countTrue(a.Gathers()), countTrue(b.isOver())-countTrue(a.isOver()), a.Opened.Compare(b.Opened), cmp.Compare(a.ID, b.ID)) > 0
}

// Place finds the incident for an alert, and why. The sender's group key is no reason.
func (b *Index) Place(cluster string, a Alert, _ string, now time.Time) (id string, why Reason, ok bool) {
	if s, ok := b.Known(a.Fingerprint); ok && s.keepsAlert(a) {
		if s.isWokenBy(a) {
			if other, why, ok := b.findNewHome(cluster, a, now); ok {
				return other.ID, why, true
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
		mayComeBack := !s.isOver() || s.Kind == a.Kind || a.Subject.Kind == SubjectGroup
		return mayComeBack && !s.isDoneWith(a) && s.sharesChannel(a) && s.answersAlert(a)
	}

	if s, ok := b.findAbout(cluster, a.Subject, fits); ok {
		return s.ID, WhySubject, true
	}
	if s, ok := b.findExplaining(cluster, a, now); ok {
		return s.ID, WhyExplained, true
	}

	return "", "", false
}

// keepsAlert reports whether an incident takes an alert that it has had. One that comes back is placed anew if it
// was only gathered, if a relapse has given the card other trouble, or if the card is done with it.
func (s State) keepsAlert(a Alert) bool {
	isBack := a.Firing && !s.Fires(a.Fingerprint)
	return !isBack || (!s.Gathers() && !s.isDoneWith(a) && s.answersAlert(a))
}

// isDoneWith reports whether a group's card is green, and an alert on a broker began afterwards. All its groups share a
// broker's counters, so only a diagnosis shows whose alert it is. [Index.FindHome] brings it back if it is this group's.
func (s State) isDoneWith(a Alert) bool {
	if !s.hasRecovered() || !s.Lead.isGroup() || a.Subject.Kind != SubjectBroker {
		return false
	}

	blamesThatBroker := s.cause().Subject == a.Subject.String()
	return !blamesThatBroker && a.StartsAt.After(cmp.Or(s.Gone, s.Ended).Add(alertDelay))
}

// findNewHome finds the open incident for an alert whose own has ended: a group has one card at a
// time, and what a coordinator counts may come back for another group.
func (b *Index) findNewHome(cluster string, a Alert, now time.Time) (State, Reason, bool) {
	if a.countsAtCoordinator() {
		s, ok := b.findExplaining(cluster, a, now)
		return s, WhyExplained, ok
	}
	s, ok := b.findAbout(cluster, a.Subject, func(s State) bool { return s.Lead == a.Subject && !s.isOver() && s.sharesChannel(a) })
	return s, WhySubject, ok
}

// findExplaining finds the open incident whose diagnosis accounts for an alert on another subject.
func (b *Index) findExplaining(cluster string, a Alert, now time.Time) (State, bool) {
	return b.findBest(maps.Keys(b.byID), func(s State) bool {
		return s.isWithinReach(cluster, a) && !s.hasRecovered() && s.Explains(a, b.policy, now)
	})
}

// FindHome returns the incident that a newly diagnosed one belongs to: the oldest that has its cause, began
// with it by more than chance or is the outage behind it, else the best that takes its restart or is about the group that its
// verdict found.
func (b *Index) FindHome(o State) (home State, found bool) {
	// A closed card takes only what its order was about: its own group, or what its outage did to one.
	isOfItsGroup := func(s State) bool { return o.firstAlert().Subject != o.Lead && s.About(o.Lead) }
	mayTake := func(s State) bool {
		return !s.Hidden && (s.Dismissal == nil || o.LeadStanding().ByBroker || isOfItsGroup(s)) && o.canMoveTo(s)
	}
	isCrowd := b.countStoppedAlike(o) >= minCrowd

	for _, s := range b.All() {
		// Planned work explains its own groups, and no others.
		hasOneOrigin := s.beganWith(o) && (isCrowd || s.isTiedTo(o.LeadStanding())) && (s.Plan == nil) == (o.Plan == nil)
		ignored := s.Dismissal != nil && s.Dismissal.Reason == AsIgnored && isOfItsGroup(s) // it must join no other group's card
		if mayTake(s) && (ignored || s.SharesCause(o) || hasOneOrigin || (o.LeadStanding().ByBroker && s.isBrokerOutage() && !s.isOver())) {
			return s, true
		}
	}

	return b.findBest(maps.Keys(b.byID), func(s State) bool {
		return mayTake(s) && (isOfItsGroup(s) || s.takesRestart(o))
	})
}

// Covers reports whether an incident has, or had, the trouble that the watcher saw at a moment.
// A thread in another channel counts unless the trouble is urgent.
func (b *Index) Covers(cluster string, a Alert, seen time.Time) bool {
	_, found := b.findBest(maps.Keys(b.byID), func(s State) bool {
		fires := s.hasFiring(func(k Alert) bool { return cmp.Or(k.Cluster, s.Cluster) == cluster && k.Subject == a.Subject })
		about := fires || (s.Cluster == cluster && (s.Lead == a.Subject || s.standingOf("", a.Subject).Course.Ailed))
		if a.Subject.Kind == SubjectCluster {
			about = s.Cluster == cluster && s.Ailed() && isOutage(s.cause())
		}

		known := (!s.hasRecovered() && (s.Ailed() || s.Looking)) || seen.Before(s.recoveredAt())
		return about && known && (s.sharesChannel(a) || a.Rank() < WorstRank)
	})

	return found
}

// Explains reports whether an alert on another subject belongs to this
// incident because its diagnosis accounts for it, within [Policy.Join] of the
// incident's start or of its latest change of verdict. What the evidence does not
// show to be touched is an incident of its own: nobody sees it otherwise. So is what the
// bot has judged itself.
func (s State) Explains(a Alert, p Policy, now time.Time) bool {
	if s.Diagnosis == nil || s.isDoneWith(a) || a.IsOwn() || now.Sub(later(s.Since, s.lastVerdict().At)) > p.Join || dismissesCritical(s.cause(), a) {
		return false
	}

	for i, f := range s.Diagnosis.Findings {
		if f.Confidence == diagnose.Open || !f.Class.Decides() {
			continue
		}

		// A basic fault that the card names in passing has no thread yet.
		own := i == 0 || f.Family != diagnose.FamilyBasics
		if ((own && f.Subject == a.Subject.String()) || affectsSubject(f, a) || s.sharesCoordinator(f, a)) && canExplain(f, a) {
			return true
		}
	}

	return false
}

// affectsSubject reports whether the finding's cause was seen to affect the alert's subject, in a way that fires such an
// alert: a broker's replicas and leaders, a group's members, or its lag where the class explains that.
func affectsSubject(f diagnose.Finding, a Alert) bool {
	switch {
	case a.Subject.Kind == SubjectBroker && a.Kind == KindBroker:
	case a.LostMembers():
	case a.Subject.Kind == SubjectGroup && a.Kind == KindLag && slices.Contains(f.Explains, diagnose.LagStableGroup):
	default:
		return false
	}

	return slices.ContainsFunc(f.Touched, func(t diagnose.Touched) bool {
		return t.Subject == a.Subject.String() && !a.StartsAt.After(t.Until)
	})
}

// alertDelay is how long after a diagnosis an alert may begin on errors that the diagnosis
// already saw: a scrape and the evaluation of its rule.
const alertDelay = time.Minute

// sharesCoordinator reports whether an alert on a coordinator's counters is about the eviction that a finding names. Those
// counters name no group, so the link is the broker and the time.
func (s State) sharesCoordinator(f diagnose.Finding, a Alert) bool {
	if !a.countsAtCoordinator() || f.Family != diagnose.FamilyEvictionTrigger || !isOfGroup(f) {
		return false
	}
	return !a.StartsAt.After(s.Diagnosis.At.Add(alertDelay)) && cmp.Or(f.Coordinator, findCitedBroker(f, a.Subject)) == a.Subject.String()
}
