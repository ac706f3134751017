// Package timeline works out once what a group's raw history says: who its members were, how its offsets moved and at
// which pace, and whether it is a service or a job. Health makes signs of that, and rules make causes. It is pure.
//
// [Build] goes from a group's [Membership] to its [Members], and then measures each [Partition]. From there, stall.go
// says when a partition has stalled, starved.go when a group that commits reads next to nothing, and shift.go why a
// group falls behind.
package timeline

import (
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Timeline is one group at one moment. It is shared, so nobody changes it.
type Timeline struct {
	Members
	// Membership is the history that Members sums up.
	Membership Membership
	// Partitions are in the order of the evidence, and empty if they weren't read.
	Partitions []Partition
	// MaxLag is how far behind the configuration lets the group be, 0 where it says nothing.
	MaxLag time.Duration

	group *diagnose.Group
	now   time.Time
	// returns are the brokers' restarts that the watcher saw.
	returns []diagnose.BrokerReturns
	// commits gives the commits to their members on first use, since only the rules about lost members need that.
	commits func() Commits

	index index
	// lastMove is when any of the group's offsets last changed.
	lastMove time.Time
	// These are worked out once, since each partition may ask for them.
	paces       func() map[string]flow
	catchesUp   func() bool
	lagFalls    func() bool
	worksLagOff func() bool
}

// Build works out a group's timeline. The brokers' returns matter only to when a partition has stalled.
func Build(group *diagnose.Group, now time.Time, returns ...diagnose.BrokerReturns) *Timeline {
	t := &Timeline{MaxLag: fromSeconds(group.MaxLagSeconds), group: group, now: now, returns: returns}

	t.lagFalls = sync.OnceValue(t.LagFalls)
	t.Membership = readMembership(group)
	t.Members = sumUpMembers(group, t.Membership, now)
	t.Partitions = t.measurePartitions()

	for _, partition := range t.Partitions {
		t.lastMove = Later(t.lastMove, partition.Still)
	}

	t.paces = sync.OnceValue(t.measurePaces)
	t.catchesUp = sync.OnceValue(t.readsFasterThanWrites)
	t.worksLagOff = sync.OnceValue(func() bool { return t.lagFalls() && !t.FallsShort() })
	t.commits = sync.OnceValue(func() Commits { return attributeCommits(group, t.Membership.records) })

	return t
}

// Commits returns the group's commits, with the members that made them.
func (t *Timeline) Commits() Commits { return t.commits() }

// Cache holds the timelines of one diagnosis. The zero value keeps none.
type Cache struct {
	mu      *sync.Mutex
	built   map[*diagnose.Group]*Timeline
	returns []diagnose.BrokerReturns
}

// NewCache returns an empty cache, for a diagnosis that knows of these returns of brokers.
func NewCache(returns []diagnose.BrokerReturns) Cache {
	return Cache{mu: new(sync.Mutex), built: map[*diagnose.Group]*Timeline{}, returns: returns}
}

var _ interface{ cache() Cache } = Cache{}

func (c Cache) cache() Cache { return c }

// Diagnosis is whatever embeds a [Cache] and has a moment, as facts.Facts does.
type Diagnosis interface {
	At() time.Time
	cache() Cache
}

// Of returns a group's timeline in a diagnosis.
func Of(diagnosis Diagnosis, group *diagnose.Group) *Timeline {
	cache := diagnosis.cache()
	if cache.built == nil {
		return Build(group, diagnosis.At())
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()

	if cache.built[group] == nil {
		cache.built[group] = Build(group, diagnosis.At(), cache.returns...)
	}

	return cache.built[group]
}
