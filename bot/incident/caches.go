package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// How a card follows the fetch session caches of its brokers.

// isAboutFetchSessions reports whether a finding is about a broker's fetch session cache. The burst of errors after a
// broker's restart counts too.
func isAboutFetchSessions(f diagnose.Finding) bool {
	isOfCache := f.Class.Decides() && f.Family != diagnose.FamilyBasics && f.Class.CanExplain(alertrule.FetchSessions)
	return isOfBroker(f) && isOfCache
}

func isFetchSessionTrouble(f diagnose.Finding) bool {
	return isAboutFetchSessions(f) && namesTrouble(f)
}

// isStillFullCache reports whether a finding says that a broker's fetch session cache has too few slots for its
// clients, and that this trouble isn't over yet.
func isStillFullCache(f diagnose.Finding) bool {
	return f.Class.Is(diagnose.FullCache) && !f.IsOver()
}

// overflows reports whether a class means that a fetch session cache was seen to evict or refuse sessions, rather than
// just being nearly full.
func overflows(c diagnose.Class) bool {
	return c.Is(diagnose.FullCache) && c != diagnose.CacheNearLimit
}

func isGroupsFetchError(a Alert) bool { return a.Subject.isGroup() && a.CountsFetchErrors() }

// onlyLogsFetchErrors reports whether the card's groups are on it only because their consumers log fetch session
// errors: no other alert on a group fires, and no check has found a group unwell.
func (s *State) onlyLogsFetchErrors() bool {
	isOtherAlert := func(a Alert) bool { return a.Subject.isGroup() && !a.CountsFetchErrors() }
	return !s.Ailed() && slices.ContainsFunc(s.Alerts, isGroupsFetchError) && !s.hasFiring(isOtherAlert)
}

// hasFetchErrorsOfSeveralGroups reports whether the card is about the fetch session errors of more than one group. The
// groups may fetch from different brokers, and a diagnosis of one group reads only that group's brokers.
func (s *State) hasFetchErrorsOfSeveralGroups() bool {
	var groups []Subject
	for _, a := range s.Alerts {
		if isGroupsFetchError(a) {
			groups = appendNew(groups, a.Subject)
		}
	}
	return len(groups) > 1 && s.Kind == KindFetch && s.onlyLogsFetchErrors()
}

// adoptBrokers turns a card about groups into a card about brokers, and reports whether it did.
//
// Consumers log fetch session errors when a broker's cache is full, so the alert may name a group although the trouble
// is the broker's. The group's health shows neither that trouble nor its end. So the card changes over if its group
// only logs such errors and a cache is in trouble, or if several groups log them.
func (m *move) adoptBrokers(d diagnose.Diagnosis) bool {
	state := &m.state
	finding := d.Primary()
	ofSeveralGroups := state.hasFetchErrorsOfSeveralGroups()
	ofCacheInTrouble := state.Lead.isGroup() && state.onlyLogsFetchErrors() && isFetchSessionTrouble(finding)

	if !ofSeveralGroups && !ofCacheInTrouble {
		return false
	}

	about := Subject{SubjectBroker, diagnose.ParseSubject(finding.Subject).Name}
	if ofSeveralGroups || len(state.BrokerFindings) > 1 {
		about = Subject{Kind: SubjectCluster}
	}

	for i, a := range state.Alerts {
		if isGroupsFetchError(a) {
			state.Joined = appendNew(state.Joined, a.Subject)
			state.Alerts[i].Subject = about
		}
	}

	state.Subjects = appendNew(slices.DeleteFunc(state.Subjects, Subject.isGroup), about)
	state.Lead = Subject{}
	state.Standings = nil
	state.Again = true // for the brokers' slots and restarts

	return true
}

// keepToShownCache stops the card's headline from jumping between brokers whose fetch session caches are all full. own
// has the indexes of the findings that may become the headline. While the cache in the headline is still full, the
// other brokers' caches are removed from own, unless they are Act now.
//
// For example, broker 1's cache has overflowed, and is only "near its limit" after a restart. A diagnosis doesn't know
// of the earlier overflow, and would rank broker 2 first.
func (s *State) keepToShownCache(diagnosis diagnose.Diagnosis, own []int) []int {
	cause := s.cause()

	isShownCache := func(i int) bool {
		finding := diagnosis.Findings[i]
		hasOverflowed := overflows(finding.Class) || s.hasShown(overflows)
		return finding.Subject == cause.Subject && isStillFullCache(finding) && !finding.IsEnding() && hasOverflowed
	}
	if !cause.Class.Is(diagnose.FullCache) || !slices.ContainsFunc(own, isShownCache) {
		return own
	}

	return slices.DeleteFunc(slices.Clone(own), func(i int) bool {
		finding := diagnosis.Findings[i]
		return isAboutFetchSessions(finding) && finding.Subject != cause.Subject && finding.Urgency != diagnose.ActNow
	})
}

// isBystander reports whether a finding is about a minor problem with the fetch session cache of a broker that no alert
// on this card names. For example, the card is about broker 1's full cache, and its check of all brokers finds broker
// 2's cache nearly full. Such a finding doesn't keep the card open, and no alert moves to a new card for it.
func (s *State) isBystander(finding diagnose.Finding) bool {
	isMild := isAboutFetchSessions(finding) && !finding.Urgency.Exceeds(diagnose.CanWait)
	if !isMild || !s.holdsKind(troubleCache) || diagnose.NeedsMoreCacheSlots(finding) {
		return false
	}

	broker := listSubjects(finding)[0]
	return !s.About(broker) && !s.About(Subject{Kind: SubjectCluster})
}

// awaitsBrokerOfCache reports whether a broker's restart makes it impossible to tell, for now, if the full fetch
// session cache on this card is fixed. A broker that is offline, or leads no partition yet, has no clients. Its own
// cache then looks fixed, and the caches of the brokers that serve its clients look fuller than they normally are.
func (s *State) awaitsBrokerOfCache(diagnosis diagnose.Diagnosis, traits Traits) bool {
	cause := s.cause()
	if !s.hasClusterCause() || !cause.Class.Is(diagnose.FullCache) || !s.IsAiling() {
		return false
	}

	idle := listIdleBrokers(diagnosis, traits)
	if f := diagnosis.Primary(); isStillFullCache(f) {
		isLeftByRestart := f.IsEnding() && (s.Fix.ChangesSetting() || slices.ContainsFunc(s.Slots, CacheSlots.NeedsMore))
		return f.Subject != cause.Subject && (slices.Contains(idle, cause.Subject) || isLeftByRestart)
	}

	return len(idle) > 0
}

// noteDisplacedCache is called before the finding next becomes the card's headline. If the card is about a full fetch
// session cache, and next is a broker's fault or restart, the diagnosis of the cache is saved, so that the card can
// return to it once the broker is well. A new finding about fetch sessions discards the saved diagnosis.
func (s *State) noteDisplacedCache(next diagnose.Finding) {
	switch {
	case isAboutFetchSessions(next):
		s.Displaced = nil
	case s.IsAiling() && diagnose.NeedsMoreCacheSlots(s.cause()) && isBrokerFaultOrRestart(next):
		s.Displaced = s.Diagnosis
	}
}

// returnToCache gives the headline back to a full fetch session cache once the card's other trouble, such as an offline
// broker, is over. It uses the saved diagnosis. The check that sees the broker return can't judge its cache yet, and
// would blame another broker that has served its clients meanwhile.
func (m *move) returnToCache() {
	state := &m.state
	isOtherTrouble := func(t Trouble) bool { return t.Kind != troubleCache && t.Sight != sightAbsent }
	if state.Displaced == nil || slices.ContainsFunc(state.listHeld(), isOtherTrouble) {
		return
	}

	cache := *state.Displaced
	state.Displaced = nil

	if slices.ContainsFunc(state.Slots, CacheSlots.NeedsMore) {
		m.recordStanding(Assess(cache, state.leadSubject(), state.LeadStanding().Traits))
		m.showVerdict(verdict{diagnosis: cache})
	}
}

// listIdleBrokers returns the names of the brokers that serve no clients: they are offline, or lead no partitions yet
// after a restart. The other brokers serve those clients meanwhile, so it can't be judged whether the fetch session
// caches are large enough.
func listIdleBrokers(diagnosis diagnose.Diagnosis, t Traits) (idle []string) {
	for _, id := range slices.Concat(t.Offline, t.Returning) {
		idle = append(idle, Broker(id).String())
	}

	for _, f := range diagnosis.Findings {
		if leads, _ := f.Fact("leadership_back"); f.Class == diagnose.RestartBurst && leads.Text == "no" {
			idle = append(idle, f.Subject)
		}
	}

	return idle
}

// IsRefillingCache reports whether the card's full fetch session cache may look better only because the broker's
// restart has emptied it. The number of slots wasn't raised, so the cache may well fill up again.
func (s State) IsRefillingCache() bool {
	return s.mayBeEmptiedByRestart(s.LeadStanding()) && !s.Fix.ChangesSetting()
}

// mayBeEmptiedByRestart reports whether the card is about a full fetch session cache, and a broker has restarted since
// the trouble began. A restart empties the cache, and so looks like a fix. The result is false once a diagnosis has
// found that the cache's trouble is really over.
func (s *State) mayBeEmptiedByRestart(standing Standing) bool {
	cause := s.cause()
	hasEnded := slices.ContainsFunc(s.BrokerFindings, func(f diagnose.Finding) bool {
		return f.Subject == cause.Subject && f.Class.Is(diagnose.FullCache) && f.IsOver()
	})
	return cause.Class.Is(diagnose.FullCache) && standing.Traits.LastStart.After(s.Since) && !hasEnded
}

// noteBrokerFindings fills [State.BrokerFindings], from which the card lists how each broker's fetch session cache is
// doing. It keeps one shortened finding per broker: the most urgent one about the broker's cache or its restart.
func (m *move) noteBrokerFindings(diagnosis diagnose.Diagnosis) {
	var briefs []diagnose.Finding
	for _, finding := range diagnosis.Findings {
		if !isAboutFetchSessions(finding) {
			continue
		}

		brief := diagnose.Finding{
			Class:    finding.Class,
			Subject:  finding.Subject,
			Headline: finding.Headline,
			Urgency:  finding.Urgency,
			Facts:    []diagnose.Fact{diagnose.FactYes("over", finding.IsOver())},
		}

		i := slices.IndexFunc(briefs, func(f diagnose.Finding) bool { return f.Subject == finding.Subject })
		switch {
		case i < 0:
			briefs = append(briefs, brief)
		case finding.Urgency.Exceeds(briefs[i].Urgency),
			briefs[i].Class == diagnose.RestartBurst && finding.Class.Is(diagnose.FullCache):
			briefs[i] = brief
		}
	}

	isAlike := func(a, b diagnose.Finding) bool { return gistOf(a) == gistOf(b) }
	hasChanged := !slices.EqualFunc(briefs, m.state.BrokerFindings, isAlike)

	m.requestEditIf(len(briefs) > 1 && !m.state.hasRecovered() && hasChanged)
	m.state.BrokerFindings = briefs
}

// leaveCachesToTheirCards keeps one full fetch session cache from showing on two cards. If this card is about other
// trouble, and the cache has a card of its own or is just getting one, the cache's finding is removed from
// [State.BrokerFindings].
func (m *move) leaveCachesToTheirCards() {
	state := &m.state

	keys := slices.Clone(m.elsewhere.Keys)
	for _, effect := range m.effects {
		if split, isSplit := effect.(Split); isSplit {
			keys = append(keys, split.Alerts[0].Trouble)
		}
	}

	keys = slices.DeleteFunc(keys, func(key Key) bool { return key.Kind != troubleCache })
	if len(keys) == 0 || state.holdsKind(troubleCache) {
		return
	}

	state.CacheElsewhere = true
	state.BrokerFindings = slices.DeleteFunc(state.BrokerFindings, func(f diagnose.Finding) bool { return hasKey(f, keys...) })
}

// listRecentCaches returns the card's full fetch session caches that can still explain an alert, because they aren't
// known to be fixed or were fixed only minutes ago. They are read from the incident, since no check has a finding on a
// broker's cache while that broker restarts.
func (s *State) listRecentCaches(now time.Time) (caches []diagnose.Finding) {
	for _, trouble := range s.listHeld() {
		isRecent := trouble.Sight != sightAbsent || now.Sub(trouble.Since) < alertLingers
		if trouble.Kind == troubleCache && isRecent {
			caches = append(caches, diagnose.Finding{Class: trouble.Class, Subject: trouble.Subject.String()})
		}
	}

	return caches
}
