package incident

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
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

// NewIndex returns an empty Index, the in-memory collection of incidents that finds the incident to which an incoming
// alert belongs.
func NewIndex(p Policy) *Index {
	return &Index{
		policy:        p,
		byID:          map[string]State{},
		byFingerprint: map[string]string{},
		bySubject:     map[subjectKey][]string{},
	}
}

// Put stores an incident in the index, in place of its earlier version, so that it can be looked up by its id, by the
// fingerprints of its alerts, and by its groups, brokers or topics. An incident that is closed for good is removed from
// the index instead.
func (b *Index) Put(s State) {
	b.removeIncident(s.ID)
	if s.Phase == Closed {
		return
	}

	b.byID[s.ID] = s

	for _, alert := range s.Alerts {
		// An alert may have moved on to another incident: it belongs where it fires.
		holder, isHeld := b.byID[b.byFingerprint[alert.Fingerprint]]
		switch {
		case !isHeld,
			alert.Firing && !s.Gathers(),
			!holder.Fires(alert.Fingerprint) && !isPreferred(holder, s):
			b.byFingerprint[alert.Fingerprint] = s.ID
		}
	}

	for _, subject := range s.allSubjects() {
		key := subjectKey{s.Cluster, subject}
		b.bySubject[key] = append(b.bySubject[key], s.ID)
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
		key := subjectKey{old.Cluster, sub}
		if rest := slices.DeleteFunc(b.bySubject[key], func(x string) bool { return x == id }); len(rest) > 0 {
			b.bySubject[key] = rest
		} else {
			delete(b.bySubject, key)
		}
	}
}

// Get returns the current state of the incident with the given id, and whether the index holds that incident.
func (b *Index) Get(id string) (State, bool) {
	s, ok := b.byID[id]
	return s, ok
}

// All returns every incident in the index, of all clusters and Slack channels, in the order in which they were opened.
// The index holds the incidents that may still change, so the result includes resolved incidents that can reopen.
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

// Known returns the incident that already has the alert with this fingerprint, such as an alert that Alertmanager
// delivers again. It returns false if no incident in the index has that alert.
func (b *Index) Known(fingerprint string) (State, bool) { return b.Get(b.byFingerprint[fingerprint]) }

// About returns the incident about a group, broker or topic. It prefers an open incident to an ended one, and then the
// newest. An incident doesn't count if the group has recovered there, and the card stays open only for other groups.
func (b *Index) About(cluster string, sub Subject) (State, bool) {
	return b.findAbout(cluster, sub, func(s State) bool { return !s.HasReleased(sub) })
}

func (b *Index) findAbout(cluster string, sub Subject, fits func(State) bool) (State, bool) {
	return b.findBest(slices.Values(b.bySubject[subjectKey{cluster, sub}]), fits)
}

// findBest picks the incident that an alert should go to, among those with the given ids for which fits returns true.
// An incident with its own Slack thread wins over one whose card only lists alerts. Next, an open incident wins over an
// ended one, and last, the newer one wins.
func (b *Index) findBest(ids iter.Seq[string], fits func(State) bool) (best State, found bool) {
	for id := range ids {
		if s := b.byID[id]; fits(s) && (!found || isPreferred(s, best)) {
			best = s
			found = true
		}
	}
	return best, found
}

// isPreferred reports whether an alert should go to incident a rather than b. An incident with its own thread wins over
// one that only lists alerts. Next, an open incident wins over an ended one, and last, the newer one wins.
func isPreferred(a, b State) bool {
	order := cmp.Or(
		countTrue(b.Gathers())-countTrue(a.Gathers()),
		countTrue(b.isOver())-countTrue(a.isOver()),
		a.Opened.Compare(b.Opened),
		cmp.Compare(a.ID, b.ID),
	)
	return order > 0
}

// Place finds the incident that an alert belongs to, and says why. If ok is false and why is set, the alert is to be
// ignored. If ok is false and why is empty, the alert needs a new incident. The third argument, the sender's group key,
// is unused.
func (b *Index) Place(cluster string, a Alert, _ string, now time.Time) (id string, why Reason, ok bool) {
	if holder, ok := b.Known(a.Fingerprint); ok && holder.keepsAlert(a) {
		if holder.isWokenBy(a) {
			if other, why, ok := b.findNewHome(cluster, a, now); ok {
				return other.ID, why, true
			}
		}

		return holder.ID, WhyKnown, true
	}

	if !a.Firing {
		return "", WhyNeverFired, false
	}

	takesAlert := func(state State) bool {
		// An ended incident of brokers comes back only for an alert of the same kind: a full disk hours after a
		// restart burst is not the burst again.
		mayComeBack := !state.isOver() || state.Kind == a.Kind || a.Subject.Kind == SubjectGroup
		if !mayComeBack || state.isDoneWith(a) {
			return false
		}
		return state.sharesChannel(a) && state.answersAlert(a)
	}

	if s, ok := b.findAbout(cluster, a.Subject, takesAlert); ok {
		return s.ID, WhySubject, true
	}
	if s, ok := b.findExplaining(cluster, a, now); ok {
		return s.ID, WhyExplained, true
	}

	return "", "", false
}

// keepsAlert reports whether an alert that was on this card before goes to this card again when it is delivered anew.
// It does, unless it had resolved and now fires again, and one of three things holds: this card only lists unrelated
// alerts, the alert is on a broker and may now be about another group (see isDoneWith), or the card's present diagnosis
// doesn't account for the alert. The alert is then placed like a new one.
func (s State) keepsAlert(alert Alert) bool {
	firesAgain := alert.Firing && !s.Fires(alert.Fingerprint)
	if !firesAgain {
		return true
	}

	return !s.Gathers() && !s.isDoneWith(alert) && s.answersAlert(alert)
}

// isDoneWith reports whether an alert on a broker is too late to belong on this group's card, because it began after
// the group had recovered.
//
// For example, a coordinator's counter of expired heartbeats covers all groups of that broker, so the new alert may be
// about another group. It is diagnosed in a new incident, and [Index.FindHome] brings it back if it is this group
// again.
func (s State) isDoneWith(alert Alert) bool {
	if !s.hasRecovered() || !s.Lead.isGroup() || alert.Subject.Kind != SubjectBroker {
		return false
	}

	blamesThatBroker := s.cause().Subject == alert.Subject.String()
	return !blamesThatBroker && alert.StartsAt.After(cmp.Or(s.Gone, s.Ended).Add(alertDelay))
}

// findNewHome finds an open incident to take an alert that fires again after its own incident has ended, and says why
// that incident fits. The alert's consumer group may have got a newer card meanwhile. And an alert on a coordinator's
// error counters names no group, so this time it may be about the group of another card.
func (b *Index) findNewHome(cluster string, alert Alert, now time.Time) (State, Reason, bool) {
	if alert.countsAtCoordinator() {
		home, found := b.findExplaining(cluster, alert, now)
		return home, WhyExplained, found
	}

	home, found := b.findAbout(cluster, alert.Subject, func(s State) bool {
		return s.Lead == alert.Subject && !s.isOver() && s.sharesChannel(alert)
	})
	return home, WhySubject, found
}

// findExplaining finds an open incident whose diagnosis explains an alert on something else, such as the incident of an
// offline broker for a group's lag alert.
func (b *Index) findExplaining(cluster string, a Alert, now time.Time) (State, bool) {
	return b.findBest(maps.Keys(b.byID), func(s State) bool {
		return s.isWithinReach(cluster, a) && !s.hasRecovered() && s.Explains(a, b.policy, now)
	})
}

// FindHome returns the existing incident into which the new incident o should be merged, now that o has its first
// diagnosis, so that one fault has one Slack thread. The choices are, in this order.
//
// First, if o began because an ended incident's alert fired again: that ended incident, if its group's trouble is back.
//
// Second, the oldest incident with the same cause: the same finding, a group that stopped consuming together with o's,
// or the outage of brokers behind o's trouble.
//
// Third, that ended incident, if other trouble of its own is back, such as a broker's.
//
// Last, an incident about the group that o blames, or one that expects the restart of a broker that o has found.
func (b *Index) FindHome(o State) (home State, found bool) {
	lead := o.LeadStanding()
	isCrowd := b.countStoppedAlike(o) >= minCrowd

	isOfItsGroup := func(candidate State) bool {
		return o.firstAlert().Subject != o.Lead && candidate.About(o.Lead)
	}

	mayTake := func(candidate State) bool {
		// A card that somebody has closed takes in only what they closed it for: its own group, or a group that its
		// outage of brokers has stopped.
		fitsCommand := candidate.Dismissal == nil || lead.ByBroker || isOfItsGroup(candidate)
		return !candidate.Hidden && fitsCommand && o.canMoveTo(candidate)
	}

	suspected, isSuspected := b.Get(o.Suspected)
	isBack := isSuspected && suspected.takesBack(o)
	if isBack && o.Lead.isGroup() && !lead.ByBroker { // a relapse counts before other groups' stops
		return suspected, true
	}

	wouldWakeRoll := isBack && isRestart(suspected.cause()) && !o.Ailed()
	isOnlyRestart := !o.Lead.isGroup() && (isRestart(o.cause()) || wouldWakeRoll)

	for _, candidate := range b.All() {
		if !mayTake(candidate) {
			continue
		}

		isIgnored := candidate.Dismissal != nil && candidate.Dismissal.Reason == AsIgnored
		isPlannedAlike := (candidate.Plan == nil) == (o.Plan == nil) // planned work explains only its own groups

		switch {
		case isIgnored && isOfItsGroup(candidate), // an ignored group must join no other group's card
			candidate.SharesCause(o),
			candidate.holdsTroubleOf(o),
			isOnlyRestart && candidate.awaitsSlots(), // a restart for more slots belongs on the cache's card
			isPlannedAlike && candidate.beganWith(o) && (isCrowd || candidate.isTiedTo(lead)),
			lead.ByBroker && candidate.isBrokerOutage() && !candidate.isOver():
			return candidate, true
		}
	}

	if isBack {
		return suspected, true
	}

	return b.findBest(maps.Keys(b.byID), func(candidate State) bool {
		return mayTake(candidate) && (isOfItsGroup(candidate) || candidate.takesRestart(o))
	})
}

// Covers reports whether an incident already deals with trouble that the bot has noticed by itself while watching
// Kafka, so that the bot needn't report that trouble again. The alert a describes the trouble, and seen is when it was
// noticed. An incident in another Slack channel counts too, unless the trouble is critical.
func (b *Index) Covers(cluster string, a Alert, seen time.Time) bool {
	_, found := b.findBest(maps.Keys(b.byID), func(state State) bool {
		isOngoing := !state.hasRecovered() && (state.Ailed() || state.Looking)
		coversMoment := isOngoing || seen.Before(state.recoveredAt())
		coversChannel := state.sharesChannel(a) || a.Rank() < WorstRank

		return state.hasTroubleOf(cluster, a.Subject) && coversMoment && coversChannel
	})

	return found
}

// hasTroubleOf reports whether this incident deals with a subject: an alert on the subject fires here, the card is
// about it, or a check here has found it unwell. If the subject is the whole cluster, the card's cause must be a fault
// or a restart of brokers.
func (s *State) hasTroubleOf(cluster string, subject Subject) bool {
	if subject.Kind == SubjectCluster {
		return s.Cluster == cluster && s.Ailed() && isBrokerFaultOrRestart(s.cause())
	}

	isOnSubject := func(a Alert) bool { return cmp.Or(a.Cluster, s.Cluster) == cluster && a.Subject == subject }
	if s.hasFiring(isOnSubject) {
		return true
	}

	return s.Cluster == cluster && (s.Lead == subject || s.standingOf("", subject).Course.Ailed)
}

// Explains reports whether this incident's diagnosis accounts for an alert on another subject, such as a group's lag
// during a broker's outage. The alert then joins this card.
//
// Alerts join only within [Policy.Join] of the incident's start or its latest new verdict. The evidence must show that
// the subject is affected, or its own trouble would be hidden on this card. An alert that repeats the bot's own
// judgement never joins.
func (s State) Explains(a Alert, p Policy, now time.Time) bool {
	if s.Diagnosis == nil || s.isDoneWith(a) || a.IsOwn() {
		return false
	}

	lastChange := timeline.Later(s.lastVerdict().At, s.Since)
	if now.Sub(lastChange) > p.Join || dismissesCritical(s.cause(), a) {
		return false
	}

	for i, finding := range s.Diagnosis.Findings {
		if finding.Confidence == diagnose.Open || !finding.Class.Decides() {
			continue
		}

		// A fault of the brokers that isn't the leading finding is only named in passing on this card. An alert on that
		// broker needs its own thread.
		isNamedInPassing := i > 0 && finding.Family == diagnose.FamilyBasics
		isOnSubject := !isNamedInPassing && finding.Subject == a.Subject.String()
		isLinked := isOnSubject || affectsSubject(finding, a) || s.sharesCoordinator(finding, a)

		if isLinked && canExplain(finding, a) {
			return true
		}
	}

	return false
}

// affectsSubject reports whether a finding, such as an offline broker, lists the alert's broker or group among those
// that it has affected, and the alert began before that effect ended. Only three kinds of alerts qualify: on a broker's
// replicas and leaders, on a group's lost members, and on a group's lag if the finding can cause lag.
func affectsSubject(finding diagnose.Finding, alert Alert) bool {
	isOnBroker := alert.Subject.Kind == SubjectBroker && alert.Kind == KindBroker
	isOnLag := alert.Subject.Kind == SubjectGroup && alert.Kind == KindLag
	isOnExplainedLag := isOnLag && slices.Contains(finding.Explains, diagnose.LagStableGroup)

	if !isOnBroker && !alert.LostMembers() && !isOnExplainedLag {
		return false
	}

	return slices.ContainsFunc(finding.Touched, func(t diagnose.Touched) bool {
		return t.Subject == alert.Subject.String() && !alert.StartsAt.After(t.Until)
	})
}

// alertDelay is how much later than a diagnosis an alert may begin and still be about the errors that the diagnosis
// saw. Prometheus needs a scrape and an evaluation of the rule first.
const alertDelay = time.Minute

// sharesCoordinator reports whether an alert on a coordinator's counters is about the eviction that a finding names.
// Those counters name no group, so the link is the broker and the time.
func (s State) sharesCoordinator(finding diagnose.Finding, alert Alert) bool {
	if !alert.countsAtCoordinator() || finding.Family != diagnose.FamilyEvictionTrigger || !isOfGroup(finding) {
		return false
	}
	if alert.StartsAt.After(s.Diagnosis.At.Add(alertDelay)) {
		return false
	}

	coordinator := cmp.Or(finding.Coordinator, findCitedBroker(finding, alert.Subject))
	return coordinator == alert.Subject.String()
}
