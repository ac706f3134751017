// Package timeline works out once what a group's raw history says: who its members were, how its offsets moved and at
// which pace, and whether it is a service or a job. Health makes signs of that, and rules make causes. It is pure.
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
	// commits are attributed when somebody asks, since only the rules about lost members do.
	commits func() Commits
}

// Build works out a group's timeline.
func Build(g *diagnose.Group, now time.Time) *Timeline {
	t := &Timeline{MaxLag: time.Duration(g.MaxLagSeconds) * time.Second, group: g, now: now}
	t.Membership = readMembership(g)
	t.Members = sumUpMembers(g, t.Membership, now)
	t.Partitions = t.measurePartitions()
	t.commits = sync.OnceValue(func() Commits { return attributeCommits(g, t.Membership.records) })
	return t
}

// Commits returns the group's commits, with the members that made them.
func (t *Timeline) Commits() Commits { return t.commits() }

// Cache holds the timelines of one diagnosis. The zero value keeps none.
type Cache struct {
	mu    *sync.Mutex
	built map[*diagnose.Group]*Timeline
}

// NewCache returns an empty cache.
func NewCache() Cache { return Cache{new(sync.Mutex), map[*diagnose.Group]*Timeline{}} }

var _ interface{ cache() Cache } = Cache{}

func (c Cache) cache() Cache { return c }

// Diagnosis is whatever embeds a [Cache] and has a moment, as facts.Facts does.
type Diagnosis interface {
	At() time.Time
	cache() Cache
}

// Of returns a group's timeline in a diagnosis.
func Of(d Diagnosis, g *diagnose.Group) *Timeline {
	c := d.cache()
	if c.built == nil {
		return Build(g, d.At())
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.built[g] == nil {
		c.built[g] = Build(g, d.At())
	}

	return c.built[g]
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func earliest(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}
