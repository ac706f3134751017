package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// How a card follows the fetch session caches of its brokers.

// isAboutFetchSessions reports whether a finding tells how a broker's cache is doing. Its restart does.
func isAboutFetchSessions(f diagnose.Finding) bool {
	isOfCache := f.Class.Decides() && f.Family != diagnose.FamilyBasics && f.Class.CanExplain(measure.FetchSessions)
	return isOfBroker(f) && isOfCache
}

func isFetchSessionTrouble(f diagnose.Finding) bool {
	return isAboutFetchSessions(f) && namesTrouble(f)
}

// isStillFullCache reports whether a finding is a cache that is still too small.
func isStillFullCache(f diagnose.Finding) bool {
	return f.Class.Is(diagnose.FullCache) && !f.IsOver() && !f.Aside
}

// overflows reports whether a class is a cache that was seen to evict sessions or to refuse them.
func overflows(c diagnose.Class) bool {
	return c.Is(diagnose.FullCache) && c != diagnose.CacheNearLimit
}

// outgrowsRestart reports whether a finding is a cache that overflows beside the card's restart, and has no alert that
// could open a card for it. It takes this card then, which must not stay green.
func (s *State) outgrowsRestart(f diagnose.Finding) bool {
	if !isRestart(s.cause()) || s.Lead.isGroup() || !isStillFullCache(f) || !overflows(f.Class) {
		return false
	}
	return s.isAlerting() && !s.hasFiring(func(a Alert) bool { return canExplain(f, a) })
}

func isGroupsFetchError(a Alert) bool { return a.Subject.isGroup() && a.CountsFetchErrors() }

// onlyLogsFetchErrors reports whether the card has groups, and nothing but fetch session errors is known against them.
func (s *State) onlyLogsFetchErrors() bool {
	isOtherAlert := func(a Alert) bool { return a.Subject.isGroup() && !a.CountsFetchErrors() }
	return !s.Ailed() && slices.ContainsFunc(s.Alerts, isGroupsFetchError) && !s.hasFiring(isOtherAlert)
}

// hasFetchErrorsOfSeveralGroups reports whether the card is about such errors of more than one group. They may fetch from
// different brokers, and a diagnosis of one of them reads only its own.
func (s *State) hasFetchErrorsOfSeveralGroups() bool {
	var groups []Subject
	for _, a := range s.Alerts {
		if isGroupsFetchError(a) {
			groups = appendNew(groups, a.Subject)
		}
	}
	return len(groups) > 1 && s.Kind == KindFetch && s.onlyLogsFetchErrors()
}

// adoptBrokers gives the card to the brokers, where its groups only log the errors of a cache in trouble, or several
// groups log them. A group's health shows neither that trouble nor its end. It reports whether it has.
func (m *move) adoptBrokers(d diagnose.Diagnosis) bool {
	s := &m.state
	f := d.Primary()
	ofSeveralGroups := s.hasFetchErrorsOfSeveralGroups()
	ofCacheInTrouble := s.Lead.isGroup() && s.onlyLogsFetchErrors() && isFetchSessionTrouble(f)

	if !ofSeveralGroups && !ofCacheInTrouble {
		return false
	}

	about := Subject{SubjectBroker, subjects.Parse(f.Subject).Name}
	if ofSeveralGroups || len(s.BrokerFindings) > 1 {
		about = Subject{Kind: SubjectCluster}
	}

	for i, a := range s.Alerts {
		if isGroupsFetchError(a) {
			s.Joined = appendNew(s.Joined, a.Subject)
			s.Alerts[i].Subject = about
		}
	}

	s.Subjects = appendNew(slices.DeleteFunc(s.Subjects, Subject.isGroup), about)
	s.Lead = Subject{}
	s.Standings = nil
	s.Again = true // for the brokers' slots and restarts

	return true
}

// findFullCache returns the index of the full cache that a card of one shows next, -1 if none goes on. The card stays
// with its broker, unless another one's trouble is worse, or its own is ending.
func (s *State) findFullCache(d diagnose.Diagnosis) int {
	first := slices.IndexFunc(d.Findings, isStillFullCache)
	own := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool { return isStillFullCache(f) && f.Subject == s.cause().Subject })
	if own < 0 || d.Findings[own].IsEnding() {
		return first
	}

	// After a restart, a cache that overflowed is only near its limit until it evicts again.
	hasOverflowed := overflows(d.Findings[own].Class) || s.hasShown(overflows)
	if !hasOverflowed || d.Findings[first].Urgency.Exceeds(d.Findings[own].Urgency) {
		return first
	}

	return own
}

// awaitsBrokerOfCache reports whether a restart hides how the card's full cache is doing. A broker that is offline, or
// leads no partition yet, has no clients: its cache seems fixed, and its neighbours' carry them meanwhile.
func (s *State) awaitsBrokerOfCache(d diagnose.Diagnosis, t Traits) bool {
	was := s.cause()
	if !s.hasClusterCause() || !was.Class.Is(diagnose.FullCache) || !s.IsAiling() {
		return false
	}

	idle := listIdleBrokers(d, t)
	if f := d.Primary(); isStillFullCache(f) {
		return f.Subject != was.Subject && slices.Contains(idle, was.Subject)
	}

	return len(idle) > 0
}

// listIdleBrokers returns the brokers that are offline, or wait for their partitions after a restart.
func listIdleBrokers(d diagnose.Diagnosis, t Traits) (idle []string) {
	for _, id := range t.Offline {
		idle = append(idle, Broker(id).String())
	}

	for _, f := range d.Findings {
		if leads, _ := f.Fact("leadership_back"); f.Class == diagnose.RestartBurst && leads.Text == "no" {
			idle = append(idle, f.Subject)
		}
	}

	return idle
}

// IsRefillingCache reports whether the card's full cache may only look better because a restart has emptied it.
func (s State) IsRefillingCache() bool {
	return s.mayBeEmptiedByRestart(s.LeadStanding()) && !s.Fix.ChangesSetting()
}

// mayBeEmptiedByRestart reports whether a broker has restarted during the card's full cache, and no diagnosis has yet
// measured that the trouble has ended.
func (s *State) mayBeEmptiedByRestart(x Standing) bool {
	was := s.cause()
	hasEnded := slices.ContainsFunc(s.BrokerFindings, func(f diagnose.Finding) bool {
		return f.Subject == was.Subject && f.Class.Is(diagnose.FullCache) && f.IsOver()
	})
	return was.Class.Is(diagnose.FullCache) && x.Traits.LastStart.After(s.Since) && !hasEnded
}

// noteBrokerFindings keeps one finding for each broker that has restarted, or whose cache has or had trouble.
func (m *move) noteBrokerFindings(d diagnose.Diagnosis) {
	var all []diagnose.Finding
	for _, f := range d.Findings {
		if !isAboutFetchSessions(f) {
			continue
		}

		brief := diagnose.Finding{
			Class: f.Class, Subject: f.Subject, Headline: f.Headline, Urgency: f.Urgency,
			Facts: []diagnose.Fact{diagnose.FactYes("over", f.IsOver())},
		}

		i := slices.IndexFunc(all, func(x diagnose.Finding) bool { return x.Subject == f.Subject })
		if i < 0 {
			all = append(all, brief)
		} else if f.Urgency.Exceeds(all[i].Urgency) || (all[i].Class == diagnose.RestartBurst && f.Class.Is(diagnose.FullCache)) {
			all[i] = brief
		}
	}

	isAlike := func(a, b diagnose.Finding) bool { return gistOf(a) == gistOf(b) }
	m.requestEditIf(len(all) > 1 && !m.state.hasRecovered() && !slices.EqualFunc(all, m.state.BrokerFindings, isAlike))
	m.state.BrokerFindings = all
}
