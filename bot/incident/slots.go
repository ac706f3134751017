package incident

import (
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A full fetch session cache is fixed by raising max.incremental.fetch.session.cache.slots, which takes a restart of
// each broker. The card follows that fix from broker to broker.

// CacheSlots is the size of one broker's fetch session cache, on a card about full caches.
type CacheSlots struct {
	Broker Subject `json:"broker"`
	// First is the cache's number of slots when the card first read it, and Now is the latest number. TooFew is the
	// highest number of slots that is known to be too small. It returns to 0 once the cache is seen to have room.
	First  int `json:"first"`
	Now    int `json:"now"`
	TooFew int `json:"too_few,omitempty"`
	// Outgrown is the highest number of slots that has ever been too small for this broker. Unlike TooFew, it stays set
	// when the cache has room again.
	Outgrown int `json:"outgrown,omitempty"`
}

// NeedsMore reports whether the broker's fetch session cache is known to be too small at its present number of slots,
// so that max.incremental.fetch.session.cache.slots still has to be raised on this broker.
func (c CacheSlots) NeedsMore() bool { return c.TooFew >= c.Now }

// HasFix reports whether this broker's fetch session cache has been given more slots, and the new size isn't known to
// be too small. all has the caches of all brokers on the card. If this broker's own cache was never too small, its new
// size must exceed every size that was too small on another broker.
func (c CacheSlots) HasFix(all []CacheSlots) bool {
	if c.Now <= max(c.First, c.Outgrown) {
		return false
	}

	hasOutgrownIt := func(other CacheSlots) bool { return other.Outgrown >= c.Now }
	return c.Outgrown > 0 || !slices.ContainsFunc(all, hasOutgrownIt)
}

// awaitsSlots reports whether the card's trouble still goes on, and a broker's fetch session cache was found to be too
// small. Raising max.incremental.fetch.session.cache.slots takes a restart of the broker. So brokers that restart
// during this time are shown on this card, as part of the fix.
func (s *State) awaitsSlots() bool {
	return s.IsAiling() && slices.ContainsFunc(s.Slots, func(c CacheSlots) bool { return c.Outgrown > 0 })
}

// followSlots records the size of each broker's fetch session cache, and whether that size is enough. Sizes aren't
// judged during a restart, when the other brokers also serve the clients of the broker that is away.
func (m *move) followSlots(diagnosis diagnose.Diagnosis, traits Traits) {
	state := &m.state
	if !state.IsAiling() || !state.holdsKind(troubleCache) {
		return
	}

	if target, _ := state.Target(); target.Broker == nil && diagnosis.Target.Broker != nil {
		m.checkWithin(confirmWithin) // for the other brokers' caches
	}

	before := slices.Clone(state.Slots)
	isRestarting := len(listIdleBrokers(diagnosis, traits)) > 0

	for _, setting := range traits.Settings {
		size, err := strconv.Atoi(setting.Value)
		if setting.Name != diagnose.SettingCacheSlots || err != nil {
			continue
		}

		slots := state.noteSlots(Subject{SubjectBroker, diagnose.ParseSubject(setting.Of).Name}, size)
		cache := Trouble{Key: Key{slots.Broker, troubleCache}, Class: diagnose.CacheThrash}
		full := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject == setting.Of && diagnose.NeedsMoreCacheSlots(f) })
		hasPassedOnClients := func(f diagnose.Finding) bool { return f.Subject == setting.Of && f.IsEnding() }

		switch {
		case isRestarting:
		case full >= 0:
			consumers, _ := diagnosis.Findings[full].Fact("demand_consumers")
			slots.TooFew = max(size, int(consumers.Number)-1)
			slots.Outgrown = max(slots.Outgrown, slots.TooFew)
		case slices.ContainsFunc(diagnosis.Findings, hasPassedOnClients), readSight(cache, diagnosis, traits) == sightAbsent:
			slots.TooFew = 0
		}
	}

	isAlike := func(a, b CacheSlots) bool { return a.Now == b.Now && a.NeedsMore() == b.NeedsMore() }
	m.requestEditIf(!slices.EqualFunc(before, state.Slots, isAlike))
}

// noteSlots stores how many slots a broker's fetch session cache has now, on a card about full caches. It returns the
// card's record for that broker, which the caller may update. The record also keeps the first size seen, so that it
// shows whether somebody has enlarged the cache since.
func (s *State) noteSlots(broker Subject, size int) *CacheSlots {
	i := slices.IndexFunc(s.Slots, func(c CacheSlots) bool { return c.Broker == broker })
	if i < 0 {
		i = len(s.Slots)
		s.Slots = append(s.Slots, CacheSlots{Broker: broker, First: size})
	}

	s.Slots[i].Now = size
	return &s.Slots[i]
}
