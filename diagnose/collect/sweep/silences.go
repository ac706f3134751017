package sweep

import (
	"sync"
	"time"
)

// silenceMemory is the longest gap between two sweeps over which a silence counts as one.
const silenceMemory = 5 * time.Minute

// silences remembers since when each broker has left the sweeps without an answer.
type silences struct {
	mu sync.Mutex
	of map[int32]silence
}

type silence struct{ first, last time.Time }

// update takes in which brokers a sweep has found silent, and which have answered it.
func (m *silences) update(s *Sweep, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.of == nil {
		m.of = map[int32]silence{}
	}

	silent := s.SilentBrokers()
	for _, broker := range s.Brokers {
		if _, isSilent := silent[broker.ID]; !isSilent {
			delete(m.of, broker.ID)
		}
	}

	for broker := range silent {
		known := m.of[broker]
		if now.Sub(known.last) > silenceMemory {
			known.first = now
		}

		known.last = now
		m.of[broker] = known
	}
}

// since is zero for a broker that isn't known to be silent.
func (m *silences) since(broker int32) time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.of[broker].first
}

// SilentSince is when sweeps first found a broker silent, zero for one that isn't known to be.
func (sw *Sweeper) SilentSince(broker int32) time.Time { return sw.silences.since(broker) }
