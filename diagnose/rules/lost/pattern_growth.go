package lost

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// betweenAdditions is more than the threads of one process take to join.
	betweenAdditions = 20 * time.Second
	// minSurplus is how many more members than usual a host must have.
	minSurplus = 2
	// lastingStay is longer than a killed process, or a JoinGroup that was given up, stays listed.
	lastingStay = DefaultSession + sameMoment
)

// findGrowth finds a host that keeps adding members, as a process does that never closes its old consumers. It also finds
// growth that a restart has ended, since the abandoned consumers' evictions would look like a new cause.
func (g *Group) findGrowth() Pattern {
	for _, l := range g.all {
		if growth := g.findGrowthWhileAwaited(l); growth.Kind != "" {
			return growth
		}
	}

	var latest, largest timeline.Listing
	for _, listing := range g.Listings {
		if listing.IsSettled() && g.now().Sub(listing.From) > lastingStay {
			if latest = listing; len(listing.IDs) >= len(largest.IDs) {
				largest = listing
			}
		}
	}

	if growth := g.findGrowingHost(latest); growth.Kind != "" {
		return growth
	}

	return g.findGrowingHost(largest)
}

// findGrowthWhileAwaited finds new clients from the host of a member that a rebalance waited for. A leak of Java consumers
// looks so: consumer-orders-1 is abandoned, and -2 to -6 join but never send their SyncGroup.
func (g *Group) findGrowthWhileAwaited(l *Loss) Pattern {
	if l.HeldUp < timeline.MinStallTimeout || !l.isListed() {
		return Pattern{}
	}

	began := g.findLastPhase(l.Departure, diagnose.GroupPreparingRebalance)
	if began < 0 || began == l.first && l.first > 0 {
		return Pattern{}
	}

	growth := Pattern{Kind: diagnose.PatternGrowth, Member: l.Member}
	isKnown := map[string]bool{}

	for _, i := range slices.Compact(slices.Clone(g.hosts[l.Member.Host].joins)) {
		for _, member := range g.Joins[i] {
			isApart := len(growth.moments) == 0 || g.Listings[i].From.Sub(growth.last()) >= betweenAdditions
			if member.Host != l.Member.Host || isKnown[member.ClientID] {
				continue
			}

			if isKnown[member.ClientID] = true; i >= began && isApart {
				growth.moments = append(growth.moments, g.Listings[i].From)
			}
		}
	}

	if len(growth.moments) < often || growth.moments[often-1].After(l.Out.From) {
		return Pattern{}
	}
	growth.hasEnded = growth.isOverdue(g.now())

	return growth
}

// findGrowingHost finds a host whose added members stay, as librdkafka's do. An address isn't a process: pods that are
// scaled out behind one look the same, and may be idle too. So the members must have held something up.
func (g *Group) findGrowingHost(settled timeline.Listing) Pattern {
	isStuck := func(partition timeline.Partition) bool { return partition.Owner != "" && partition.StandsAtRecord() }
	heldUpGroup := func(l *Loss) bool { return l.HeldUp >= timeline.MinStallTimeout || l.hung() }
	if len(settled.IDs) < often || (!slices.ContainsFunc(g.Timeline.Partitions, isStuck) && !g.all.Any(heldUpGroup)) {
		return Pattern{}
	}

	later := g.Listings[g.findListingAt(settled.From.Add(lastingStay))]
	lasting := countByHost(timeline.Step{Before: settled, After: later}.ListStayed())

	for _, host := range slices.Sorted(maps.Keys(lasting)) {
		if lasting[host] < often {
			continue
		}

		if growth, usual := g.listAdditions(host); len(growth.moments) >= often && lasting[host] >= usual+minSurplus {
			growth.hasEnded = countByHost(g.Present().Members)[host] < usual+minSurplus
			return growth
		}
	}

	return Pattern{}
}

// listAdditions returns the recent moments at which a host got more members than the usual number, which is the most that
// it had kept for minutes.
func (g *Group) listAdditions(host string) (growth Pattern, usual int) {
	growth.Kind = diagnose.PatternGrowth
	size, sizeSince := 0, time.Time{}

	for i, listing := range g.Listings {
		previous := size
		if size = countByHost(listing.Members)[host]; size == previous {
			continue
		}

		isFirst := len(growth.moments) == 0
		if isFirst && listing.From.Sub(sizeSince) >= timeline.MinStallTimeout {
			usual = max(usual, previous)
		}
		sizeSince = listing.From

		added := slices.IndexFunc(g.Joins[i], func(member diagnose.RecordMember) bool { return member.Host == host })
		isRecent := usual > 0 && g.now().Sub(listing.From) <= repeatsWithin
		if size > previous && added >= 0 && isRecent && (isFirst || listing.From.Sub(growth.last()) >= betweenAdditions) {
			growth.moments, growth.Member = append(growth.moments, listing.From), g.Joins[i][added]
		}
	}

	return growth, usual
}

func countByHost(members []diagnose.RecordMember) map[string]int {
	counts := map[string]int{}
	for _, member := range members {
		counts[member.Host]++
	}

	return counts
}
