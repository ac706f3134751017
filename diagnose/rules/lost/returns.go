package lost

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Arrival is a member that came in the place of a lost one. It is zero if none did.
type Arrival struct {
	Member diagnose.RecordMember
	At     time.Time

	// listing is the index of the first listing that has the member, or -1.
	listing int
}

// IsBack reports whether the lost member's client has joined again since the drop.
func (d Departure) IsBack() bool { return !d.Back.At.IsZero() }

func (d Departure) hasSuccessor() bool    { return !d.Successor.At.IsZero() }
func (d Departure) isBackOnItsHost() bool { return d.IsBack() && d.Back.Member.Host == d.Member.Host }
func (d Departure) isBackElsewhere() bool { return d.IsBack() && d.Back.Member.Host != d.Member.Host }

func (d Departure) hasSuccessorOnItsHost() bool {
	return d.hasSuccessor() && d.Successor.Member.Host == d.Member.Host
}

// wentOnFromItsHost reports whether the member's client joined again from the same host, before or after the drop.
func (d Departure) wentOnFromItsHost() bool {
	return d.isBackOnItsHost() || d.hasSuccessorOnItsHost()
}

func (d Departure) isBackWithin(limit time.Duration) bool {
	return d.IsBack() && d.Back.At.Sub(d.Out.To) <= limit
}

// keptID holds for a KIP-848 member that came back, which is then the same process.
func (d Departure) keptID() bool {
	return d.IsBack() && d.Back.Member.ID == d.Member.ID && d.isListed()
}

// wasSwapped reports whether one rebalance dropped the member and added another of its client.
func (d Departure) wasSwapped() bool { return d.IsBack() && d.Back.listing == d.last+1 && !d.keptID() }

// clientKey tells a consumer from the others across its member ids, as far as Kafka can. Several pods may share an
// address, so it proves no process.
type clientKey struct{ instanceID, clientID, host string }

func keyOf(member diagnose.RecordMember) clientKey {
	if member.InstanceID != "" {
		return clientKey{instanceID: member.InstanceID}
	}

	return clientKey{clientID: member.ClientID, host: member.Host}
}

// arrivals has the members that came and aren't matched to a departure yet, oldest first. Replicas share a client id,
// so one from a known host can only follow that host's consumer. One from a new host stands under the key without a host.
type arrivals map[clientKey][]Arrival

// take removes and returns the first arrival of a client that fits, after those that are too old for any later departure.
func (a arrivals) take(key clientKey, tooOld time.Time, fits func(Arrival) bool) Arrival {
	queue := a[key]
	for len(queue) > 0 && queue[0].At.Before(tooOld) {
		queue = queue[1:]
	}
	a[key] = queue

	i := slices.IndexFunc(queue, fits)
	if i < 0 {
		return Arrival{}
	}

	found := queue[i]
	copy(queue[1:], queue[:i])
	a[key] = queue[1:]

	return found
}

// findReturns matches each departure to the member as which its client went on, and uses no member twice.
func (g *Group) findReturns() {
	if len(g.all) == 0 {
		return
	}

	waiting := arrivals{}
	for i, members := range g.Joins[1:] {
		for _, member := range members {
			key := keyOf(member)
			if g.hosts[member.Host].first == i+1 {
				key.host = ""
			}
			waiting[key] = append(waiting[key], Arrival{member, g.Listings[i+1].From, i + 1})
		}
	}

	for _, l := range g.all {
		if l.IsBack() {
			continue
		}

		// One session lets the old member expire, and another allows for the rebalance.
		lead := 2 * cmp.Or(millis(l.Member.SessionTimeoutMS), DefaultSession*2/3)
		since := l.Out.To.Add(-lead)
		cameBefore := func(a Arrival) bool {
			return a.listing > l.first && a.listing <= l.last && g.Listings[l.last+1].Has(a.Member.ID)
		}
		cameAfter := func(a Arrival) bool { return a.listing > l.last }

		own, anywhere := keyOf(l.Member), keyOf(l.Member)
		anywhere.host = ""

		if l.Successor = waiting.take(own, since, cameBefore); l.hasSuccessor() {
			continue
		}

		l.Successor = waiting.take(anywhere, since, cameBefore)
		if l.Back = waiting.take(own, since, cameAfter); !l.IsBack() && !l.hasSuccessor() {
			l.Back = waiting.take(anywhere, since, cameAfter)
		}
	}
}

// findUnlistedReturn finds the return of a member that only the watcher saw go.
func (g *Group) findUnlistedReturn(d Departure) Arrival {
	for i, listing := range g.Listings {
		for _, member := range g.Joins[i] {
			if !listing.From.Before(d.Out.From) && member.ID != d.Member.ID && keyOf(member) == keyOf(d.Member) {
				return Arrival{member, timeline.Later(listing.From, d.Out.To), i}
			}
		}
	}

	return Arrival{}
}

// linkConsumers links the losses of each consumer across its member ids.
func (g *Group) linkConsumers() {
	byNextID := map[string]*Loss{}

	for _, l := range g.all {
		if previous := byNextID[l.Member.ID]; previous != nil {
			l.previous, previous.next = previous, l
		}

		if next := cmp.Or(l.Back.Member.ID, l.Successor.Member.ID); next != "" {
			byNextID[next] = l
		}
	}
}

// Consumers returns only the latest loss of each consumer, since one that rejoins may be lost again.
func (losses Losses) Consumers() Losses {
	isFollowed := map[*Loss]bool{}
	for _, l := range losses {
		for earlier := l.previous; earlier != nil && !isFollowed[earlier]; earlier = earlier.previous {
			isFollowed[earlier] = true
		}
	}

	return losses.keep(func(l *Loss) bool { return !isFollowed[l] })
}

const (
	// startUp is how long before or after a member's end the process that replaces it may start.
	startUp = time.Minute
	// shortestRun tells a pod that a rollout replaced from one that keeps crashing, and gets a new address each time.
	shortestRun = 3 * time.Minute
)

// readHosts measures whether the member's place was taken from a new host, or given up in a scale-in.
func (g *Group) readHosts(f *Features) {
	vacant := widen(exactly(f.Out.To), startUp, startUp)
	if f.isBackOnItsHost() { // a host that comes later takes the place of its next member
		vacant.To = timeline.Earlier(vacant.To, f.Back.At)
	}

	f.NewHost = g.hasNewHost(f.Departure, vacant)
	f.HostGoesOn = f.isBackOnItsHost() || slices.Max(append(g.hosts[f.Member.Host].joins, 0)) > f.last
	if f.isBackOnItsHost() {
		return
	}

	ranLong := f.Out.To.Sub(f.Joined.To) >= shortestRun
	f.RolledOut = ranLong && g.hasNewHost(f.Departure, widen(f.Out, f.Session.Duration+startUp, startUp))
	f.ScaledIn = g.undidScaleUp(f.Departure)
}

// hasNewHost reports whether a host that the group had never had came in a span, and after a member.
func (g *Group) hasNewHost(d Departure, span timeline.Span) bool {
	for i := max(d.first+1, g.findListingAt(span.From)); i < len(g.Listings) && !g.Listings[i].From.After(span.To); i++ {
		if span.Holds(g.Listings[i].From) && g.bringsNewHost(i) {
			return true
		}
	}

	return false
}

func (g *Group) bringsNewHost(listing int) bool {
	return slices.ContainsFunc(g.Joins[listing], func(member diagnose.RecordMember) bool { return g.hosts[member.Host].first == listing })
}

// findListingAt returns the index of the listing that was current at a moment, or else of the oldest.
func (g *Group) findListingAt(at time.Time) int {
	return max(0, sort.Search(len(g.Listings), func(i int) bool { return g.Listings[i].From.After(at) })-1)
}

// undidScaleUp reports whether a member had come from a new host, and the group is no smaller without it than before.
func (g *Group) undidScaleUp(d Departure) bool {
	if d.first == 0 || g.hosts[d.Member.Host].first != d.first {
		return false
	}

	before := 0
	for i := d.first - 1; i >= 0 && len(g.Listings[i].IDs) > 0 && g.compare(i, d.first).gone == 0; i-- {
		before = len(g.Listings[i].IDs)
	}

	return before > 0 && len(g.Listings[d.last+1].IDs) >= before
}
