package incident

import (
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/cacheslots"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/subjects"
)

// More cache slots take a restart of each broker. The card follows that fix from broker to broker.

// CacheSlots is the size of one broker's fetch session cache, on a card about full caches.
type CacheSlots struct {
	Broker Subject `json:"broker"`
	// First is the size that the card first read, and Now the last. TooFew is the greatest size that is known to be too
	// small, 0 once the cache is seen to have room.
	First  int `json:"first"`
	Now    int `json:"now"`
	TooFew int `json:"too_few,omitempty"`
	// Outgrown is the greatest that TooFew has been.
	Outgrown int `json:"outgrown,omitempty"`
}

// NeedsMore reports whether the broker's cache is too small at its present size.
func (c CacheSlots) NeedsMore() bool { return c.TooFew >= c.Now }

// HasFix reports whether the broker got more slots, and they aren't known to be too few. One that never lacked any has
// the fix only with a size that none of the card's brokers has outgrown.
func (c CacheSlots) HasFix(all []CacheSlots) bool {
	if c.Now <= max(c.First, c.Outgrown) {
		return false
	}

	hasOutgrownIt := func(other CacheSlots) bool { return other.Outgrown >= c.Now }
	return c.Outgrown > 0 || !slices.ContainsFunc(all, hasOutgrownIt)
}

// awaitsSlots reports whether the card is open for caches that were too small, so that restarts are part of its story.
func (s *State) awaitsSlots() bool {
	return s.IsAiling() && slices.ContainsFunc(s.Slots, func(c CacheSlots) bool { return c.Outgrown > 0 })
}

// followSlots notes each broker's slots, and whether they are enough. That can't be told during a restart, when the
// other brokers carry the clients of the one that is away.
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

		slots := state.noteSlots(Subject{SubjectBroker, subjects.Parse(setting.Of).Name}, size)
		cache := Trouble{Key: Key{slots.Broker, troubleCache}, Class: diagnose.CacheThrash}
		full := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject == setting.Of && cacheslots.AreTooFew(f) })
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

// noteSlots keeps a broker's present slots, and returns its entry.
func (s *State) noteSlots(broker Subject, size int) *CacheSlots {
	i := slices.IndexFunc(s.Slots, func(c CacheSlots) bool { return c.Broker == broker })
	if i < 0 {
		i = len(s.Slots)
		s.Slots = append(s.Slots, CacheSlots{Broker: broker, First: size})
	}

	s.Slots[i].Now = size
	return &s.Slots[i]
}
