package caches

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/corpus/cachemodel"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// earlierUptime is how long the brokers have run when a story begins.
const earlierUptime = 6 * time.Hour

// broker is one broker's process.
type broker struct {
	id    int32
	isUp  bool
	cache *cachemodel.Cache
	// owners are by session id.
	owners map[int64]*link
	// fetcher replicates what the other brokers lead.
	fetcher       *client
	hasShortLived bool

	counters counters
	// second counts what has happened since the truth was last taken.
	second truth.CacheSecond
}

func (w *world) startBroker(b *broker, startedAt time.Duration) {
	slots, _ := w.run.Cluster.FindSlots(b.id, w.Now)
	b.cache = cachemodel.New(slots, w.story.Shards(), w.random)
	b.cache.OnEviction = b.noteEviction
	b.owners = map[int64]*link{}
	b.counters = counters{startedAt: startedAt}
	b.isUp = true

	b.fetcher = w.addClient(follower, fetchWait)
	b.fetcher.partitions = w.partitions
	b.fetcher.home = b.id
}

// stopBroker leaves the sessions of the broker's own fetcher behind on the others.
func (w *world) stopBroker(b *broker, isKilled bool) {
	b.isUp = false
	b.fetcher.leave()

	for _, c := range w.clients {
		l := &c.links[b.id]
		l.isConnected = false
		l.wasEvicted = false

		// A request that fails makes its client start over with a full fetch, which gets no error.
		hasFetchInFlight := isKilled && w.Now-c.fetchedAt <= fetchWait
		if hasFetchInFlight || c.role == follower {
			l.Forget()
		}
	}
}

func (b *broker) noteEviction(sessionID int64, byFollower bool) {
	owner := b.owners[sessionID]
	delete(b.owners, sessionID)

	isOwned := owner != nil && owner.SessionID() == sessionID
	if isOwned {
		owner.wasEvicted = true
	}

	switch {
	case !isOwned || owner.size == 0:
		b.second.DeadEvictions++
	case byFollower:
		b.second.FollowerEvictions++
	default:
		b.second.LiveEvictions++
	}
}

// takeTruth ends the broker's current second.
func (w *world) takeTruth(b *broker) truth.CacheSecond {
	second := b.second
	b.second = truth.CacheSecond{}

	second.IsUp = b.isUp
	second.Leads = b.isUp && w.leaders[b.id] == b.id
	second.Capacity = b.cache.Capacity()
	second.HasShortLived = b.hasShortLived
	second.OwnDemand = draw.Brokers - 1 // the other brokers' fetchers
	if b.isUp {
		second.Sessions = b.cache.Sessions()
	}

	for _, c := range w.clients {
		if c.role != visitor && c.links[b.id].size > 0 {
			second.Demand++
		}
		if c.role == visitor || c.role == follower || c.partitions[b.id] == 0 {
			continue
		}

		second.OwnDemand++
		second.HasLeak = second.HasLeak || c.role == leaker
		second.HasDuplicates = second.HasDuplicates || c.role == duplicator
		if c.role != member {
			second.Outsiders++
		}
	}
	return second
}
