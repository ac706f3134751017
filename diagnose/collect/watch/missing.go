package watch

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// undecidedFor is how long the watcher asks for a group of which no broker tells whether it exists.
const undecidedFor = 24 * time.Hour

// listExpected lists the groups that a round has to find.
func (gs *watchedGroups) listExpected(readsLag bool) []sweep.Listing {
	expected := make([]sweep.Listing, 0, len(gs.byID))
	for _, group := range gs.byID {
		if group.isExpected(readsLag) {
			expected = append(expected, group.listing())
		}
	}

	return expected
}

// isExpected reports whether a round has to find the group. One that is known to be in no broker's list is asked for
// only by a round that reads the lag.
func (g *watchedGroup) isExpected(readsLag bool) bool {
	if g.missed >= goneAfter {
		return false
	}

	shouldBeListed := !g.unlisted && g.undecided.Status == ""

	return readsLag || shouldBeListed
}

func (g *watchedGroup) listing() sweep.Listing {
	return sweep.Listing{ID: g.id, Protocol: cmp.Or(g.protocol, sweep.ProtocolClassic), ProtocolType: g.protocolType}
}

// isListed reports whether the last round found a group in a broker's list, on the cluster that topo shows.
func (gs *watchedGroups) isListed(id string, topo *cluster.Topology) bool {
	group := gs.byID[id]
	if group == nil || group.missed > 0 || group.unlisted {
		return false
	}

	// A cluster that was set up again has another id. One that showed __consumer_offsets before may have lost it.
	last := gs.brokers.lastTopo

	return last != nil && last.ClusterID == topo.ClusterID && last.Topics[cluster.OffsetsTopic] == nil
}

// noteMissing finds the groups that were deleted, in a sweep that all brokers answered. It reports whether
// one is missing for the first time.
func (gs *watchedGroups) noteMissing(swept *sweep.Sweep, now time.Time) (missesNewOne bool) {
	hasReadLag := swept.Ends != nil

	for id, group := range gs.byID {
		if swept.Groups[id] != nil || !group.isExpected(hasReadLag) {
			continue
		}

		if group.missed == 0 {
			group.missedAt = now
			missesNewOne = true
		}

		group.undecided = swept.Undecided[id]
		if group.undecided.Status != "" && now.Sub(group.missedAt) < undecidedFor {
			group.missed = 1 // it is missing, but doesn't count as gone
			continue
		}

		group.missed++
		if group.missed == goneAfter {
			dead := diagnose.GroupSnapshot{At: group.missedAt, Until: now, State: string(diagnose.GroupDead), Epoch: -1}
			gs.addSnapshot(group, dead)
		}
	}

	return missesNewOne
}
