package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A rebalance may wait for longer than a client's request timeout. The client then gives up its JoinGroup, and sends
// another under a new member id. The coordinator keeps the first id until the rebalance ends, or for one more session.

// forgetAbandonedJoins removes the losses of member ids whose client gave up its JoinGroup and joined again under
// another id. Such an id expires, but no consumer is lost with it. They are removed only if earlier checks have stored
// a recent eviction. Otherwise these ids may be the only sign of a rebalance that is stuck.
func (s *groupHistory) forgetAbandonedJoins() {
	if s.findRecentEviction().IsZero() {
		return
	}

	s.losses = slices.DeleteFunc(s.losses, func(l *loss) bool { return l.stored.Member == "" && l.isAbandonedJoin() })
}

// isAbandonedJoin reports whether the lost member id is only the leftover of a JoinGroup request that its client gave
// up and sent again under a new id. The old id then expires, but no consumer is lost. The signs are that the member
// never committed, and that the same client on the same host took another id within the rebalance in which the member
// had joined.
func (l *loss) isAbandonedJoin() bool {
	past := l.history
	first := l.findFirstListing()
	wasListed := first >= 0 && l.dropListing >= 0
	getsNewIDAtEachJoin := past.isClassic() && !l.isStatic()

	if !wasListed || !getsNewIDAtEachJoin || l.silence.known {
		return false
	}

	isTwin := func(id string, listed listing) bool {
		return keyOfClientOnHost(listed.Member(id)) == keyOfClientOnHost(l.member) && past.listings[l.dropListing].Has(id)
	}

	for i := first + 1; i <= l.dropListing && past.listings[i-1].State == diagnose.GroupPreparingRebalance; i++ {
		listed := past.listings[i]
		hasTwin := slices.ContainsFunc(past.newMembers[i], func(id string) bool { return isTwin(id, listed) })

		if hasTwin && !listed.IsSettled() {
			return l.droppedAfter.Sub(past.findRebalanceEnd(i)) <= cmp.Or(l.sessionTimeout(), defaultSession)
		}
	}

	return false
}

// findRebalanceEnd returns when a rebalance stopped waiting for members to join. i is the index of a snapshot of the
// group that shows the state PreparingRebalance, and the result is when another state was first seen after it. If the
// group is still in that state, the result is the time of this check.
func (s *groupHistory) findRebalanceEnd(i int) time.Time {
	for _, listed := range s.listings[i:] {
		if listed.State != diagnose.GroupPreparingRebalance {
			return listed.From
		}
	}

	return s.facts.At()
}
