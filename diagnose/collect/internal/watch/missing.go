package watch

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// undecidedFor is how long the watcher asks for a group of which no broker tells whether it exists.
const undecidedFor = 24 * time.Hour

func (gs *watchedGroups) listExpected(readsLag bool) []sweep.Listing {
	out := make([]sweep.Listing, 0, len(gs.byID))
	for _, r := range gs.byID {
		if r.isExpected(readsLag) {
			out = append(out, r.listing())
		}
	}
	return out
}

func (r *watchedGroup) isExpected(readsLag bool) bool {
	return r.missed < goneAfter && (readsLag || (!r.unlisted && r.undecided.Status == ""))
}

func (r *watchedGroup) listing() sweep.Listing {
	return sweep.Listing{ID: r.id, Protocol: cmp.Or(r.protocol, sweep.ProtocolClassic), ProtocolType: r.protocolType}
}

func (gs *watchedGroups) isListed(id string, topo *cluster.Topology) bool {

	r := gs.byID[id]
	if r == nil || r.missed > 0 || r.unlisted {
		return false
	}

	// A cluster that was set up anew has another id. One that showed __consumer_offsets before may have lost it.
	last := gs.brokers.lastTopo
	return last != nil && last.ClusterID == topo.ClusterID && last.Topics[cluster.OffsetsTopic] == nil
}

// noteMissing finds the groups that were deleted, in a sweep that all brokers answered. It reports whether
// one is missing for the first time.
func (gs *watchedGroups) noteMissing(s *sweep.Sweep, now time.Time) (missesNewOne bool) {
	for id, r := range gs.byID {
		if s.Groups[id] != nil || !r.isExpected(s.Ends != nil) {
			continue
		}

		if r.missed == 0 {
			r.missedAt = now
			missesNewOne = true
		}

		if r.undecided = s.Undecided[id]; r.undecided.Status != "" && now.Sub(r.missedAt) < undecidedFor {
			r.missed = 1
			continue
		}

		if r.missed++; r.missed == goneAfter {
			gs.addSnapshot(r, diagnose.GroupSnapshot{At: r.missedAt, Until: now, State: string(groupstate.Dead), Epoch: -1})
		}
	}

	return missesNewOne
}
