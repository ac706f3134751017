package watch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
)

// pollsPerRound is how often the list of brokers is read in one interval while a broker is in doubt. One that was killed
// stays listed until its session ends, after 9 s, and may be back a few seconds later.
const pollsPerRound = 10

// returnLog follows how a broker leaves the metadata and comes back. That it doesn't answer is no restart: that may be
// the bot's own network.
type returnLog struct {
	// left is since when the metadata lack it, returns when they had it again.
	left    time.Time
	returns []time.Time
	// failing is since when it has not answered the rounds.
	failing time.Time
	// noted is when the newest list of brokers was asked for.
	noted time.Time
}

// noteListing takes in a list of brokers, and reports whether the broker has come back with it.
func (l *returnLog) noteListing(listed bool, at time.Time) (returned bool) {
	if at.Before(l.noted) {
		return false
	}

	l.noted = at
	returned = listed && !l.left.IsZero()
	switch {
	case returned:
		l.left = time.Time{}
		l.returns = append(l.returns, at)
	case !listed:
		l.left = cmp.Or(l.left, at)
	}

	l.returns = slices.DeleteFunc(l.returns, func(was time.Time) bool { return at.Sub(was) > health.LoopWindow })
	return returned
}

// lastUpset is when the broker last began to fail, left or came back.
func (l *returnLog) lastUpset() time.Time {
	at := facts.Latest(l.left, l.failing)
	if len(l.returns) > 0 {
		return facts.Latest(at, l.returns[len(l.returns)-1])
	}
	return at
}

// isInDoubt says that it may leave or come back between two rounds.
func (l *returnLog) isInDoubt(now time.Time) bool { return now.Sub(l.lastUpset()) < health.LoopCalm }

func (l *returnLog) isLooping(now time.Time) bool {
	return health.FindRestartLoop(l.returns, now) != nil
}

func (l *returnLog) listReturns(until time.Time) []time.Time {
	return slices.DeleteFunc(slices.Clone(l.returns), until.Before)
}

// noteReturns takes in what a round saw of the brokers. Any broker may have given its metadata, also one that is behind,
// so a broker in doubt is left to pollBrokers.
func (bs *watchedBrokers) noteReturns(topo *cluster.Topology, now time.Time) {
	for id, b := range bs.known {
		if !b.isInDoubt(now) {
			bs.noteListing(b, topo.HasBroker(id), topo.At)
		}

		if _, failed := bs.failed[id]; failed {
			b.failing = cmp.Or(b.failing, now)
		} else {
			b.failing = time.Time{}
		}
	}
}

func (bs *watchedBrokers) noteListing(b *knownBroker, listed bool, at time.Time) {
	if b.noteListing(listed, at) {
		bs.basicsChanged = facts.Latest(bs.basicsChanged, at)
	}
}

func (bs *watchedBrokers) haveChanged(topo *cluster.Topology) bool {
	for id, b := range bs.known {
		if topo.HasBroker(id) != b.left.IsZero() {
			return true
		}
	}
	return false
}

func (bs *watchedBrokers) pickSteadiest(now time.Time) (id int32, needed bool) {
	ids := slices.Sorted(maps.Keys(bs.known))
	needed = slices.ContainsFunc(ids, func(id int32) bool { return bs.known[id].isInDoubt(now) })
	up := slices.DeleteFunc(ids, func(id int32) bool {
		return !bs.known[id].left.IsZero() || !bs.known[id].failing.IsZero()
	})

	if len(up) == 0 {
		return 0, false
	}

	return slices.MinFunc(up, func(a, b int32) int { return bs.known[a].lastUpset().Compare(bs.known[b].lastUpset()) }), needed
}
