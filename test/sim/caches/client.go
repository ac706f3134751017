package caches

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/corpus/cachemodel"
)

// role is what kind of client something is.
type role int

const (
	member role = iota
	outsider
	follower
	visitor
	leaker
	duplicator
)

// visitorFetches is how often a short-lived client fetches.
const visitorFetches = 3

// client is a process that fetches.
type client struct {
	role role
	// group is nil for all but a member.
	group *group
	// home is a follower's own broker.
	home int32
	// partitions counts what it reads, by preferred leader.
	partitions perBroker[int]
	links      perBroker[link]
	isGone     bool

	every, fetchedAt, dueAt time.Duration
	fetches                 int
	duplicatesOneIn         int
}

// link is a client's dealings with one broker.
type link struct {
	cachemodel.Client
	// size is how many of the client's partitions the broker leads. At 0, the session is left unused but not closed.
	size        int
	isConnected bool
	// wasEvicted tells a session that was evicted from one that a restart took.
	wasEvicted bool
}

func (w *world) addClient(r role, every time.Duration) *client {
	c := &client{role: r, every: every, dueAt: w.Now + w.drawDelay(every)}
	for i := range c.links {
		c.links[i].IsFollower = r == follower
	}
	w.clients = append(w.clients, c)
	return c
}

func (c *client) place(leaders perBroker[int32]) {
	for i := range c.links {
		c.links[i].size = 0
	}
	for preferred, count := range c.partitions {
		if leader := leaders[preferred]; leader > 0 && leader != c.home {
			c.links[leader].size += count
		}
	}
}

// leave ends the client without closing its sessions.
func (c *client) leave() {
	c.isGone = true
	c.place(perBroker[int32]{})
}

// closeClient gives the client's slots back, as Java does from 3.5 on.
func (w *world) closeClient(c *client) {
	for _, b := range w.brokers {
		c.links[b.id].Close(b.cache)
	}
	c.leave()
}

func (w *world) sendDueFetches() {
	for _, c := range w.clients {
		if c.isGone || c.dueAt > w.Now {
			continue
		}

		for _, b := range w.brokers {
			if c.links[b.id].size > 0 {
				w.fetch(c, b)
			}
		}

		c.fetchedAt = w.Now
		c.dueAt += c.every - c.every/20 + w.drawDelay(c.every/10)
		if c.role == visitor && c.fetches >= visitorFetches {
			c.leave()
		}
	}
}

func (w *world) fetch(c *client, b *broker) {
	l := &c.links[b.id]
	c.fetches++
	if !b.isUp { // it was killed, and isn't fenced yet
		l.Forget()
		return
	}
	if !l.isConnected {
		l.isConnected = true
		b.counters.connectionsMade++
	}
	if c.role == leaker {
		l.Forget()
	}

	// Java before 4.0 leaves out the partitions for which it still has records.
	size := l.size
	if w.story.IsOldJava && (c.role == member || c.role == outsider) {
		size -= w.random.IntN(size)
	}

	answer := l.Fetch(b.cache, w.Now.Milliseconds(), size)
	if c.role != follower {
		b.counters.countFetch(answer, size)
	}

	switch answer {
	case cachemodel.Opened:
		l.wasEvicted = false
		b.owners[l.SessionID()] = l
	case cachemodel.Refused:
		b.second.Refusals++
	case cachemodel.NotFound:
		b.countError(c)
	case cachemodel.Continued:
		if c.role == duplicator && w.random.IntN(c.duplicatesOneIn) == 0 {
			b.counters.epochErrors++
			l.Reopen(b.cache, w.Now.Milliseconds(), size)
			b.owners[l.SessionID()] = l
		}
	}
}

func (b *broker) countError(c *client) {
	b.counters.notFoundErrors++
	if c.group != nil {
		c.group.logLines++
	}

	if c.links[b.id].wasEvicted {
		b.second.EvictionErrors++
	} else {
		b.second.RestartErrors++
	}
}
