package incident

import (
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A full fetch session cache is fixed by raising max.incremental.fetch.session.cache.slots, which takes a restart of
// each broker. One case follows that from broker to broker.

// CacheSlots is the size of one broker's fetch session cache.
type CacheSlots struct {
	Broker Subject `json:"broker"`
	// First is the size when the case first read it, and Now the latest.
	First int `json:"first"`
	Now   int `json:"now"`
	// TooFew is the highest size that is known to be too small, and returns to 0 once the cache is seen to have room.
	// Outgrown is the highest that ever was.
	TooFew   int `json:"too_few,omitempty"`
	Outgrown int `json:"outgrown,omitempty"`
}

// NeedsMore reports whether the cache is known to be too small at its present size.
func (c CacheSlots) NeedsMore() bool { return c.TooFew >= c.Now }

// HasFix reports whether the cache has got more slots than were too few here. If it was never too small, its new size
// must exceed those that were too small on the other brokers.
func (c CacheSlots) HasFix(all []CacheSlots) bool {
	if c.Now <= max(c.First, c.Outgrown) {
		return false
	}
	return c.Outgrown > 0 || !slices.ContainsFunc(all, func(other CacheSlots) bool { return other.Outgrown >= c.Now })
}

// overflows reports whether a class means that a cache evicts or refuses sessions, and isn't just nearly full.
func overflows(class diagnose.Class) bool {
	return class.Is(diagnose.FullCache) && class != diagnose.CacheNearLimit
}

// followSlots notes each cache's size, and whether that is enough. During a restart the other brokers serve more
// clients than usual, so no size is judged then.
func (b *Brokers) followSlots(diagnosis *diagnose.Diagnosis, traits Traits) {
	b.Slots = slices.Clone(b.Slots)
	isRestarting := len(listIdleBrokers(*diagnosis, traits)) > 0

	for _, setting := range traits.Settings {
		size, err := strconv.Atoi(setting.Value)
		if setting.Name != diagnose.SettingCacheSlots || err != nil {
			continue
		}

		cache := diagnose.Finding{Class: diagnose.CacheThrash, Subject: setting.Of}
		i := slices.IndexFunc(b.Slots, func(slots CacheSlots) bool { return slots.Broker == subjectOf(cache) })
		if i < 0 {
			i = len(b.Slots)
			b.Slots = append(b.Slots, CacheSlots{Broker: subjectOf(cache), First: size})
		}

		slots := &b.Slots[i]
		slots.Now = size

		own := without(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject != setting.Of })
		full := slices.IndexFunc(own, diagnose.NeedsMoreCacheSlots)
		isStillFull := slices.ContainsFunc(own, func(f diagnose.Finding) bool { return faultOf(f) == FaultCache && needsAction(f) })

		switch {
		case isRestarting:
		case full >= 0:
			consumers, _ := own[full].Fact("demand_consumers")
			slots.TooFew = max(size, int(consumers.Number)-1)
			slots.Outgrown = max(slots.Outgrown, slots.TooFew)
		case slices.ContainsFunc(own, diagnose.Finding.IsEnding), !isStillFull && !isUnseen(cache, *diagnosis, traits):
			slots.TooFew = 0
		}
	}
}

// listIdleBrokers names the brokers that serve no clients: they are offline, or lead no partitions yet.
func listIdleBrokers(diagnosis diagnose.Diagnosis, traits Traits) (idle []string) {
	for _, id := range slices.Concat(traits.Offline, traits.Returning) {
		idle = append(idle, Broker(id).String())
	}

	for _, finding := range diagnosis.Findings {
		if leads, _ := finding.Fact("leadership_back"); finding.Class == diagnose.RestartBurst && leads.Text == "no" {
			idle = append(idle, finding.Subject)
		}
	}
	return idle
}

// awaitsBrokerOfCache reports whether a restart hides whether the case's cache is fixed. An idle broker's cache looks
// fixed, and those of the brokers that serve its clients look fuller than they are.
func (c *Case) awaitsBrokerOfCache(diagnosis diagnose.Diagnosis, traits Traits, isAnyFull bool) bool {
	idle := listIdleBrokers(diagnosis, traits)
	if !isAnyFull {
		return len(idle) > 0
	}

	shown, found := c.Cause().Subject, diagnosis.Primary()
	awaitsSlots := c.Episode.Fix.ChangesSetting() || slices.ContainsFunc(c.Episode.Brokers.Slots, CacheSlots.NeedsMore)
	return found.Subject != shown && (slices.Contains(idle, shown) || (found.IsEnding() && awaitsSlots))
}

// mayBeEmptiedByRestart reports whether a broker has restarted during an episode of full caches. That empties its cache
// and its counters, and so looks like a fix.
func (s *Episode) mayBeEmptiedByRestart(r *Reading) bool {
	return s.Cause.Primary().Class.Is(diagnose.FullCache) && r.Traits.LastStart.After(s.Began)
}

// IsRefillingCache reports whether the case's cache may look better only because a restart has emptied it.
func (c *Case) IsRefillingCache() bool {
	return c.IsInTrouble() && c.Episode.mayBeEmptiedByRestart(&c.Last) && !c.Episode.Fix.ChangesSetting()
}

// ListCaches returns the most urgent finding about each broker's fetch session cache or restart. The card of a case
// that is over shows them as they were.
func (c *Case) ListCaches() (caches []diagnose.Finding) {
	if c.IsWaiting() {
		return nil
	}

	diagnosis := c.LatestDiagnosis()
	if !c.IsOpen() {
		diagnosis = c.Episode.Cause
	}

	for _, finding := range diagnosis.Findings {
		i := slices.IndexFunc(caches, func(known diagnose.Finding) bool { return known.Subject == finding.Subject })

		switch {
		case !isAboutFetchSessions(finding):
		case i < 0:
			caches = append(caches, finding)
		case finding.Urgency.Exceeds(caches[i].Urgency), caches[i].Class == diagnose.RestartBurst && faultOf(finding) == FaultCache:
			caches[i] = finding
		}
	}
	return caches
}
