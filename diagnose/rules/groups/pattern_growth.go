package groups

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// minAdditions is how often a host must have added members, each time at least betweenAdditions after the last. The
	// threads of one process join closer together.
	minAdditions     = 3
	betweenAdditions = 20 * time.Second

	// minSurplus is how many more members than usual such a host must have.
	minSurplus = 2
	// lastingMembership is how long an added member must stay after a rebalance. A killed process, and a JoinGroup that
	// its client gave up, stay listed for a session timeout.
	lastingMembership = defaultSession + exactWithin
)

// wasAddedByGrowingHost reports whether the member ran on the host that keeps adding members. After that growth has
// ended, it is false for the members of the restarted process.
func (l *loss) wasAddedByGrowingHost() bool {
	growth := l.history.pattern
	joinedLater := growth.hasEnded && l.findLastAbsence().After(growth.last())

	return l.member.Host == growth.member.Host && !joinedLater
}

// findGrowth looks for a host that keeps adding members to the group, as a process does that creates consumers and
// never closes the old ones. It also finds such growth after a restart has ended it, because the abandoned consumers'
// evictions would otherwise look like a new cause.
func (s *groupHistory) findGrowth() pattern {
	for _, l := range slices.Concat(s.earlier, s.losses, s.open) {
		if growth := l.findGrowthWhileAwaited(); growth.kind != "" {
			return growth
		}
	}

	return s.findLastingGrowth()
}

// findGrowthWhileAwaited looks for further clients that joined from the lost member's host while a rebalance waited for
// that member. The member's heartbeats went on meanwhile, so the new clients weren't restarts of the member's process.
//
// A leak of Java consumers looks like that: consumer-orders-1 is abandoned and holds up the rebalance, while
// consumer-orders-2 to -6 join. A Java consumer sends its SyncGroup only in poll(), so the abandoned newcomers are
// evicted one session timeout after the rebalance, and the group never settles with them.
func (l *loss) findGrowthWhileAwaited() pattern {
	waitBegan, wasAwaited := l.findStartOfLongWait()
	if !wasAwaited {
		return pattern{}
	}

	past := l.history
	joins := past.listNewClientJoins(l.member.Host, waitBegan)
	if len(joins) < minAdditions || joins[minAdditions-1].After(l.droppedAfter) {
		return pattern{}
	}

	growth := pattern{kind: diagnose.PatternGrowth, member: l.member, moments: joins}
	growth.hasEnded = growth.isOverdue(past.facts.At())

	return growth
}

// findStartOfLongWait returns when the rebalance began that waited for this member for minutes, until the member was
// dropped. A member that first joined during that rebalance can't have held it up. Unlike l.wait, this function also
// finds the wait if the first snapshot without the member shows CompletingRebalance.
func (l *loss) findStartOfLongWait() (_ time.Time, found bool) {
	listings := l.history.listings

	first := l.lastListing + 1
	for first > 0 && listings[first-1].State == diagnose.GroupPreparingRebalance {
		first--
	}

	if first > l.lastListing || !listings[max(0, first-1)].Has(l.member.ID) {
		return time.Time{}, false
	}

	began := listings[first].From

	return began, listings[l.lastListing].Until.Sub(began) >= timeline.MinStallTimeout
}

// listNewClientJoins returns when members with a new client id joined from a host, since a given time. A client that
// gives up its JoinGroup and sends another keeps its client id, and so doesn't count.
func (s *groupHistory) listNewClientJoins(host string, since time.Time) (joins []time.Time) {
	for _, at := range s.cache.clientArrivals.get(s.indexClientArrivals)[host] {
		isApart := len(joins) == 0 || at.Sub(joins[len(joins)-1]) >= betweenAdditions
		if isApart && !at.Before(since) {
			joins = append(joins, at)
		}
	}

	return joins
}

// indexClientArrivals returns, for each host, when each of its client ids was first listed in the group, oldest first.
// The key isn't keyOfClientOnHost, because that would tell static members apart by instance id.
func (s *groupHistory) indexClientArrivals() map[string][]time.Time {
	arrivals := map[string][]time.Time{}
	known := map[clientKey]bool{}

	for _, listed := range s.listings {
		for _, member := range listed.Members {
			client := clientKey{clientID: member.ClientID, host: member.Host}
			if !known[client] {
				known[client] = true
				arrivals[member.Host] = append(arrivals[member.Host], listed.From)
			}
		}
	}

	return arrivals
}

// findLastingGrowth looks for a host whose added members stay in the group after a rebalance, as librdkafka's do. It
// examines the latest settled member list, and the largest one, which still shows the growth after a restart.
func (s *groupHistory) findLastingGrowth() pattern {
	latest, largest := -1, -1
	for i, listed := range s.listings {
		if !listed.IsSettled() || s.facts.At().Sub(listed.From) <= lastingMembership {
			continue
		}

		latest = i
		if largest < 0 || len(listed.IDs) >= len(s.listings[largest].IDs) {
			largest = i
		}
	}

	if latest < 0 {
		return pattern{}
	}

	if growth := s.findGrowingHost(s.listings[latest]); growth.kind != "" {
		return growth
	}

	return s.findGrowingHost(s.listings[largest])
}

// findGrowingHost looks for a host that has added members one after another, which are in a settled member list and
// stayed on. Pods behind one address that are scaled out look similar. So several members must be without a partition,
// or a rebalance must have waited for minutes, neither of which a scale-out causes.
func (s *groupHistory) findGrowingHost(settled listing) pattern {
	if !s.suffersFromMembers(settled) {
		return pattern{}
	}

	later := s.listings[s.findListingAt(settled.From.Add(lastingMembership))]
	lasting := countByHost(slices.DeleteFunc(slices.Clone(settled.Members), func(member diagnose.RecordMember) bool {
		return !later.Has(member.ID)
	}))
	present := countByHost(s.listings[len(s.listings)-1].Members)

	for _, host := range slices.Sorted(maps.Keys(lasting)) {
		if lasting[host] < minAdditions {
			continue
		}

		growth, before := s.listAdditions(host)
		if len(growth.moments) >= minAdditions && lasting[host] >= before+minSurplus {
			growth.hasEnded = present[host] < before+minSurplus

			return growth
		}
	}

	return pattern{}
}

// suffersFromMembers reports whether the group seems to have too many members for its own good. Either several members
// in the given list have no partition, or a rebalance has waited for minutes for a member that was then lost.
func (s *groupHistory) suffersFromMembers(settled listing) bool {
	idle := 0
	for _, member := range settled.Members {
		if len(member.Partitions) == 0 {
			idle++
		}
	}

	wasWaitedFor := func(l *loss) bool { return l.wait.listedFor >= timeline.MinStallTimeout }
	hasIdleMembers := idle > 1 && idle < len(settled.Members) // without any partitions, the assignment may be hidden

	return hasIdleMembers || slices.ContainsFunc(s.losses, wasWaitedFor)
}

// listAdditions returns the recent moments at which the number of members on one host rose. before is the host's normal
// number of members, which is the highest that it had kept for minutes until then. It is 0 if the host was only
// starting up.
func (s *groupHistory) listAdditions(host string) (growth pattern, before int) {
	growth.kind = diagnose.PatternGrowth
	size := 0
	var sizeSince time.Time
	isOnHost := func(member diagnose.RecordMember) bool { return member.Host == host }

	for i, listed := range s.listings {
		previous := size
		if size = countByHost(listed.Members)[host]; size == previous {
			continue
		}

		isFirst := len(growth.moments) == 0
		if isFirst && listed.From.Sub(sizeSince) >= timeline.MinStallTimeout {
			before = max(before, previous)
		}
		sizeSince = listed.From

		isRecent := before > 0 && s.facts.At().Sub(listed.From) <= repeatedWithin
		isApart := isFirst || listed.From.Sub(growth.last()) >= betweenAdditions

		if size > previous && s.hasJoinFrom(host, i) && isRecent && isApart {
			growth.moments = append(growth.moments, listed.From)
			growth.member = listed.Members[slices.IndexFunc(listed.Members, isOnHost)]
		}
	}

	return growth, before
}

func countByHost(members []diagnose.RecordMember) map[string]int {
	counts := map[string]int{}
	for _, member := range members {
		counts[member.Host]++
	}

	return counts
}
