package watch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// returnLog follows how a broker leaves the metadata and comes back. A broker that merely doesn't answer hasn't
// restarted: the fault may be in the bot's own network.
type returnLog struct {
	// leftAt is since when the metadata lack the broker, zero while they have it.
	leftAt time.Time
	// returns are the moments at which the metadata had it again.
	returns []time.Time
	// failingSince is since when it has not answered the rounds.
	failingSince time.Time
	// lastListing is when the newest list of brokers was asked for.
	lastListing time.Time
}

// noteListing takes in whether a list of brokers has this one, and reports whether it has just come back.
func (l *returnLog) noteListing(listed bool, at time.Time) (returned bool) {
	if at.Before(l.lastListing) {
		return false
	}

	l.lastListing = at
	returned = listed && !l.leftAt.IsZero()

	switch {
	case returned:
		l.leftAt = time.Time{}
		l.returns = append(l.returns, at)
	case !listed:
		l.leftAt = cmp.Or(l.leftAt, at)
	}

	l.returns = slices.DeleteFunc(l.returns, func(earlier time.Time) bool { return at.Sub(earlier) > health.LoopWindow })

	return returned
}

// lastChange is when the broker last began to fail, left or came back.
func (l *returnLog) lastChange() time.Time {
	at := timeline.Later(l.leftAt, l.failingSince)
	if len(l.returns) > 0 {
		return timeline.Later(at, l.returns[len(l.returns)-1])
	}

	return at
}

// isInDoubt reports whether the broker has changed so recently that it may leave or come back between two rounds.
func (l *returnLog) isInDoubt(now time.Time) bool { return now.Sub(l.lastChange()) < health.LoopCalm }

// isUp reports whether the broker is in the metadata, and answers.
func (l *returnLog) isUp() bool { return l.leftAt.IsZero() && l.failingSince.IsZero() }

func (l *returnLog) isLooping(now time.Time) bool {
	return health.FindRestartLoop(l.returns, now) != nil
}

func (l *returnLog) listReturns(until time.Time) []time.Time {
	return slices.DeleteFunc(slices.Clone(l.returns), func(at time.Time) bool { return at.After(until) })
}

// noteReturns takes in what a round saw of the brokers. The round's metadata may come from any broker, also from one
// that is behind, so a broker in doubt is left to pollBrokers.
func (bs *watchedBrokers) noteReturns(topo *cluster.Topology, now time.Time) {
	for id, broker := range bs.known {
		if !broker.isInDoubt(now) {
			bs.noteListing(broker, topo.HasBroker(id), topo.At)
		}

		if _, failed := bs.failed[id]; failed {
			broker.failingSince = cmp.Or(broker.failingSince, now)
		} else {
			broker.failingSince = time.Time{}
		}
	}
}

func (bs *watchedBrokers) noteListing(broker *knownBroker, listed bool, at time.Time) {
	returned := broker.noteListing(listed, at)
	if returned {
		bs.basicsChanged = timeline.Later(bs.basicsChanged, at)
	}
}

// haveChanged reports whether the newest list of brokers differs from a topology's.
func (bs *watchedBrokers) haveChanged(topo *cluster.Topology) bool {
	for id, broker := range bs.known {
		isListed := broker.leftAt.IsZero()
		if topo.HasBroker(id) != isListed {
			return true
		}
	}

	return false
}

// pickSteadiest returns the broker that has been up for longest. needed says that there is one, and that some broker
// is in doubt.
func (bs *watchedBrokers) pickSteadiest(now time.Time) (steadiest int32, needed bool) {
	var up []int32

	for _, id := range slices.Sorted(maps.Keys(bs.known)) {
		broker := bs.known[id]
		if broker.isInDoubt(now) {
			needed = true
		}
		if broker.isUp() {
			up = append(up, id)
		}
	}

	if len(up) == 0 {
		return 0, false
	}

	steadiest = slices.MinFunc(up, func(a, b int32) int {
		return bs.known[a].lastChange().Compare(bs.known[b].lastChange())
	})

	return steadiest, needed
}
