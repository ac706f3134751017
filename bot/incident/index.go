package incident

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Index holds the incidents that may still change. It is not safe for concurrent use.
type Index struct {
	policy        Policy
	byID          map[string]State
	byFingerprint map[string]Place
	bySubject     map[Key][]string
}

// Place is a case in its thread.
type Place struct {
	ID  string
	Key Key
}

// NewIndex returns an empty Index.
func NewIndex(policy Policy) *Index {
	return &Index{policy: policy, byID: map[string]State{}, byFingerprint: map[string]Place{}, bySubject: map[Key][]string{}}
}

// Put stores an incident in place of its earlier version, or removes it if it is closed.
func (x *Index) Put(state State) {
	x.remove(state.ID)
	if state.Phase == Closed {
		return
	}

	x.byID[state.ID] = state
	for c := range state.each() {
		subject := Key{Cluster: c.Cluster, Subject: c.Subject}
		x.bySubject[subject] = appendNew(x.bySubject[subject], state.ID)

		// An alert belongs where it fires.
		for i := range c.Alerts {
			alert := &c.Alerts[i]
			if _, isHeld := x.byFingerprint[alert.Fingerprint]; alert.Firing || !isHeld {
				x.byFingerprint[alert.Fingerprint] = Place{state.ID, c.Key}
			}
		}
	}
}

func (x *Index) remove(id string) {
	old := x.byID[id]
	delete(x.byID, id)

	for alert := range old.alerts() {
		if x.byFingerprint[alert.Fingerprint].ID == id {
			delete(x.byFingerprint, alert.Fingerprint)
		}
	}

	for c := range old.each() {
		subject := Key{Cluster: c.Cluster, Subject: c.Subject}
		x.bySubject[subject] = without(x.bySubject[subject], func(other string) bool { return other == id })
		if len(x.bySubject[subject]) == 0 {
			delete(x.bySubject, subject)
		}
	}
}

// Get returns the incident with an id.
func (x *Index) Get(id string) (State, bool) {
	state, ok := x.byID[id]
	return state, ok
}

// All returns the incidents in the order in which they were opened.
func (x *Index) All() []State {
	return slices.SortedFunc(maps.Values(x.byID), compareByAge)
}

func compareByAge(a, b State) int { return cmp.Or(a.Opened.Compare(b.Opened), cmp.Compare(a.ID, b.ID)) }

// Known returns the place of an alert that an incident has.
func (x *Index) Known(fingerprint string) (Place, bool) {
	place, ok := x.byFingerprint[fingerprint]
	return place, ok
}

// ListAbout returns the incidents that have a case of a subject, oldest first.
func (x *Index) ListAbout(cluster string, subject Subject) (states []State) {
	for _, id := range x.bySubject[Key{Cluster: cluster, Subject: subject}] {
		states = append(states, x.byID[id])
	}

	slices.SortFunc(states, compareByAge)
	return states
}

// About returns the incident with a thread that is about a subject. It prefers an open one, and then the newest.
func (x *Index) About(cluster string, subject Subject) (best State, found bool) {
	states := x.ListAbout(cluster, subject)
	if subject.IsOfBrokers() {
		states = slices.DeleteFunc(x.All(), func(s State) bool { return s.Cluster != cluster || !s.About(subject) })
	}

	for _, state := range states {
		if !state.IsList() && !state.HasReleased(subject) && (!found || best.HasEnded() || !state.HasEnded()) {
			best, found = state, true
		}
	}
	return best, found
}

// HasReleased reports whether a group has recovered while its card stays open for others.
func (s State) HasReleased(subject Subject) bool {
	c := s.find(func(c *Case) bool { return c.Subject == subject && c.Episode.IsTroubled() && !c.IsOpen() })
	return c != nil && subject.IsGroup() && s.has(func(other *Case) bool {
		return other.IsInTrouble() && (!other.Episode.IsWell() || other.Episode.WellSince.Sub(c.Episode.WellSince) > calmAfterEviction)
	})
}

// Place finds the case that takes an alert, or the thread in which a new case of it should wait for its verdict. Without
// either, why is the reason to ignore the alert if it is [WhyNeverFired], and otherwise the reason for a new thread.
func (x *Index) Place(alert Alert, now time.Time) (_ Place, why Reason, found bool) {
	place, isKnown := x.byFingerprint[alert.Fingerprint]
	if isKnown && x.byID[place.ID].keeps(place.Key, alert) {
		return place, WhyKnown, true
	}
	if !alert.Firing {
		return Place{}, WhyNeverFired, false
	}

	about := x.ListAbout(alert.Cluster, alert.Subject)
	slices.SortStableFunc(about, func(a, b State) int { return compareBools(b.IsInTrouble(), a.IsInTrouble()) })

	for _, state := range about {
		takes := func(c *Case) bool {
			isOffList := state.IsList() && !c.isAlerting() && !c.IsInTrouble()
			return c.isOf(alert.Cluster, alert.Subject) && c.answers(alert) && !isOffList
		}
		if c := state.find(takes); c != nil && state.isFor(alert) && !state.HasEnded() && state.isDiagnosed() {
			return Place{state.ID, c.Key}, WhySubject, true
		}
	}

	for _, state := range x.byID {
		if state.IsList() { // it explains nothing, and finding the lead of thousands of cases takes long
			continue
		}

		lastChange := timeline.Later(state.Lead().lastVerdict().At, state.Since)
		if state.isFor(alert) && now.Sub(lastChange) <= x.policy.Join && state.explains(alert) {
			return state.placeExplained(alert.Subject), WhyExplained, true
		}
	}

	if isKnown {
		return place, WhyLater, false
	}
	return Place{}, WhyNew, false
}

// placeExplained returns the case for an alert that the card's diagnosis explains. A group still needs a check of its own.
func (s State) placeExplained(subject Subject) Place {
	if subject.IsOfBrokers() {
		return Place{s.ID, s.Lead().Key}
	}
	return Place{s.ID, Key{s.Cluster, subject, FaultUnchecked}}
}

// ListExplained returns the cases of brokers that still wait for their verdict in other threads, although an incident's
// diagnosis explains all their alerts.
func (x *Index) ListExplained(by State) (places []Place) {
	isUnexplained := func(alert Alert) bool { return !by.isFor(alert) || !by.explains(alert) }

	for _, state := range x.All() {
		for c := range state.each() {
			isWaiting := c.IsWaiting() && c.Subject.IsOfBrokers() && c.isAlerting() && !state.IsList()
			if isWaiting && state.ID != by.ID && !c.hasFiring(isUnexplained) {
				places = append(places, Place{state.ID, c.Key})
			}
		}
	}
	return places
}

// isFor reports whether an alert is of the incident's cluster, channel and team.
func (s State) isFor(alert Alert) bool {
	if s.IsList() {
		return s.Owner.Channel == alert.Channel
	}
	return s.Cluster == alert.Cluster && s.Owner == alert.Owner
}

// keeps reports whether a case takes another delivery of an alert that it has. An alert that fires again after the
// trouble is over may mean anything, and needs a verdict first.
func (s State) keeps(key Key, alert Alert) bool {
	c := s.Find(key)
	firesAgain := alert.Firing && slices.ContainsFunc(c.Alerts, func(known Alert) bool {
		return known.Fingerprint == alert.Fingerprint && !known.Firing && alert.StartsAt.After(known.EndsAt)
	})
	return !firesAgain || (!s.IsList() && (c.IsWaiting() || c.IsOpen()))
}

// answers reports whether the case's checks account for a further alert on its subject. A group's diagnosis looks at
// everything but the brokers' fetch session caches.
func (c *Case) answers(alert Alert) bool {
	if !c.IsWaiting() && !c.IsOpen() || !c.Due.IsZero() {
		return false
	}

	isOnWholeGroup := alert.Subject.IsGroup() && !alert.ErrorName.IsAboutFetchSessions()
	if isOnWholeGroup || alert.IsOwn() || slices.ContainsFunc(c.Alerts, alert.Resembles) {
		return true
	}

	isUnspecific := alert.Measure == "" && !alert.Subject.IsGroup()
	if c.IsWaiting() {
		return isUnspecific && alert.Rank() < WorstRank
	}
	return canExplain(c.Cause(), alert) || (isUnspecific && c.Cause().Urgency != diagnose.NothingToDo)
}

// FindReported returns the case that deals with what the watcher has reported, and saw at the given time. A case in
// another channel counts too, unless the trouble is critical. A report on the cluster goes to any fault of brokers,
// whose checks find the others.
func (x *Index) FindReported(report Alert, seen time.Time) (_ Place, found bool) {
	states := x.ListAbout(report.Cluster, report.Subject)
	if report.Subject.IsOfBrokers() {
		states = x.All()
	}

	covers := func(c *Case) bool {
		isOfSubject := c.Subject == report.Subject
		if report.Subject.Kind == SubjectCluster && c.Subject.IsOfBrokers() {
			isOfSubject = (c.Report != nil && isOfSubject) || (c.Episode.IsTroubled() && c.Cause().Family == diagnose.FamilyBasics)
		}

		wasOngoing := c.IsWaiting() || c.IsOpen() || (c.Episode.IsTroubled() && seen.Before(c.Episode.Ended))
		return c.Cluster == report.Cluster && isOfSubject && wasOngoing && c.Due.IsZero()
	}

	for _, state := range slices.Backward(states) {
		reachesOwner := state.isFor(report) || report.Rank() < WorstRank
		if c := state.find(covers); c != nil && reachesOwner && (!c.IsWaiting() || !state.HasEnded()) {
			return Place{state.ID, c.Key}, true
		}
	}
	return Place{}, false
}

// Survey returns what the checks of an incident have to know of its cluster's other threads.
func (x *Index) Survey(of State) (around Surroundings) {
	for _, state := range x.byID {
		for c := range state.each() {
			if state.ID == of.ID || c.Cluster != of.Cluster {
				continue
			}
			if !c.Subject.IsOfBrokers() {
				if c.IsOpen() && len(x.bySubject[Key{Cluster: c.Cluster, Subject: c.Subject}]) > 1 {
					around.Groups = append(around.Groups, c.Subject)
				}
				continue
			}

			around.Outage = State{Cases: []Case{*c}}.findOutage(around.Outage)
			if c.IsInTrouble() || !c.Due.IsZero() {
				around.Faults = appendNew(around.Faults, c.Fault)
			}
			around.HasEarlierFault = around.HasEarlierFault || state.List == KindEarlier
		}
	}
	return around
}

// FindRecovery returns when a subject last recovered in any thread.
func (x *Index) FindRecovery(cluster string, subject Subject) (last time.Time) {
	for _, state := range x.ListAbout(cluster, subject) {
		for _, c := range state.ListCases(func(c *Case) bool { return c.isOf(cluster, subject) && c.Episode.IsTroubled() }) {
			last = timeline.Later(last, c.Episode.Ended)
		}
	}
	return last
}

// FindList returns a channel's list of a kind, if it was opened within the last hour. Slack notifies nobody of an edit,
// so later subjects get a new message. That of [KindEarlier] is meant to notify nobody.
func (x *Index) FindList(channel string, kind Kind, now time.Time) (newest State, found bool) {
	for _, state := range x.byID {
		isCurrent := state.List == kind && state.Owner.Channel == channel && (kind == KindEarlier || now.Sub(state.Opened) < time.Hour)
		if isCurrent && (!found || compareByAge(state, newest) > 0) {
			newest, found = state, true
		}
	}
	return newest, found
}

// ListOfKind returns the lists of a kind, in no order.
func (x *Index) ListOfKind(kind Kind) (lists []State) {
	for _, state := range x.byID {
		if state.List == kind {
			lists = append(lists, state)
		}
	}
	return lists
}

// Threads counts the incidents that aren't lists, and those of them that were opened after a time.
func (x *Index) Threads(after time.Time) (open, young int) {
	for _, state := range x.byID {
		if !state.IsList() {
			open++
		}
		if !state.IsList() && state.Opened.After(after) {
			young++
		}
	}
	return open, young
}

// Ended returns the incident with a thread that has been over for longest.
func (x *Index) Ended() (State, bool) {
	over := slices.DeleteFunc(x.All(), func(s State) bool { return !s.HasEnded() || s.IsList() })
	if len(over) == 0 {
		return State{}, false
	}
	return slices.MinFunc(over, func(a, b State) int { return a.Ended.Compare(b.Ended) }), true
}
