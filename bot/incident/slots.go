package incident

import (
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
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
}

// NeedsMore reports whether the broker's cache is too small at its present size.
func (c CacheSlots) NeedsMore() bool { return c.TooFew >= c.Now }

// IsEnlarged reports whether the broker got more slots, and they aren't known to be too few.
func (c CacheSlots) IsEnlarged() bool { return c.Now > c.First && !c.NeedsMore() }

// followSlots notes each broker's slots, and whether they are enough. That can't be told during a restart, when the
// other brokers carry the clients of the one that is away.
func (m *move) followSlots(diagnosis diagnose.Diagnosis, traits Traits) {
	state := &m.state
	if !state.IsAiling() || !state.holdsKind(troubleCache) {
		return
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
		full := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject == setting.Of && needsMoreSlots(f) })

		switch {
		case isRestarting:
		case full >= 0:
			consumers, _ := diagnosis.Findings[full].Fact("demand_consumers")
			slots.TooFew = max(size, int(consumers.Number)-1)
		case readSight(cache, diagnosis, traits) == sightAbsent:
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

// needsMoreSlots reports whether a finding is a cache that its own clients outgrow. More slots don't help against a leak.
func needsMoreSlots(finding diagnose.Finding) bool {
	_, isCounted := finding.Fact("too_small")
	isOutgrown := isCounted || finding.Class == diagnose.CacheThrash || finding.Class == diagnose.CacheSaturated

	return isOutgrown && isStillFullCache(finding) && !finding.IsEnding()
}
