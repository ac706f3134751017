package truth

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
)

// Story is what really happened to the fetch session caches in a story.
type Story struct {
	draw.Story
	// Caches are by broker id. The first is empty.
	Caches [draw.Brokers + 1]Cache
}

// Cache has one broker's cache at each second.
type Cache []CacheSecond

// CacheSecond is a cache at the start of a second, and what happened to it in the second before.
type CacheSecond struct {
	// IsUp says that the broker runs, and Leads that it leads its own partitions.
	IsUp, Leads        bool
	Capacity, Sessions int
	// Demand is how many lasting clients fetch from the broker, replica fetchers included.
	Demand int
	// OwnDemand is what Demand would be if every broker ran and led its own partitions.
	OwnDemand int
	// Outsiders is how many of those belong to no group.
	Outsiders int

	HasShortLived, HasLeak, HasDuplicates bool

	// RestartErrors and EvictionErrors count FETCH_SESSION_ID_NOT_FOUND by how the session was lost.
	RestartErrors, EvictionErrors int
	// LiveEvictions and FollowerEvictions count sessions in use that lost their slot, to a consumer and to a follower.
	LiveEvictions, FollowerEvictions int
	// DeadEvictions counts evicted sessions that nobody used any more.
	DeadEvictions int
	// Refusals counts full fetches that got no session.
	Refusals int
}

// IsTooSmall reports whether the broker's own clients need more sessions than it can hold.
func (s CacheSecond) IsTooSmall() bool { return s.OwnDemand > s.Capacity }

// At returns the cache at a moment.
func (c Cache) At(at time.Duration) CacheSecond { return c[c.findIndex(at)] }

func (c Cache) findIndex(at time.Duration) int { return max(0, min(int(at/time.Second), len(c)-1)) }

// FindLast returns the last second up to a moment at which something held.
func (c Cache) FindLast(at time.Duration, holds func(CacheSecond) bool) (_ time.Duration, found bool) {
	for i := c.findIndex(at); i >= 0; i-- {
		if holds(c[i]) {
			return time.Duration(i) * time.Second, true
		}
	}
	return 0, false
}

// Had reports whether something held at any second of the time before a moment.
func (c Cache) Had(at, within time.Duration, holds func(CacheSecond) bool) bool {
	return slices.ContainsFunc(c[c.findIndex(at-within):c.findIndex(at)+1], holds)
}

// MeasureRun returns for how long something has held without a break at a moment.
func (c Cache) MeasureRun(at time.Duration, holds func(CacheSecond) bool) time.Duration {
	broken, _ := c.FindLast(at, func(s CacheSecond) bool { return !holds(s) })
	return at.Truncate(time.Second) - broken
}

// WavePeriod is how old a session must be before a consumer can displace it.
const WavePeriod = 120 * time.Second

// CountWaves counts the waves in which consumers have evicted sessions in use, since the cache became too small.
// A wave begins with the first such eviction that comes at least WavePeriod after the start of the wave before.
func (c Cache) CountWaves(at time.Duration) (waves int) {
	for next := at - c.MeasureRun(at, CacheSecond.IsTooSmall); next <= at; {
		if second := c.At(next); second.LiveEvictions > 0 && second.IsTooSmall() {
			waves++
			next += WavePeriod
		} else {
			next += time.Second
		}
	}
	return waves
}
