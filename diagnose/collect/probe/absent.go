package probe

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// AbsentBrokers are those that hold replicas and are not listed, and those that the
// controllers remember: a broker without replicas is missing nowhere else. A dead
// broker stays listed for some ten seconds; until then it counts when it answers
// neither the bot nor the controllers. Without a controller nobody strikes it off.
func AbsentBrokers(topo *cluster.Topology, q Quorum, deaf map[int32]readkafka.Failure) []diagnose.AbsentBroker {
	var out []diagnose.AbsentBroker
	seen := map[int32]time.Time{}
	for _, f := range q.followers {
		seen[f.id] = f.caughtUp
		_, isDeaf := deaf[f.id]
		switch {
		case !f.silent || topo.Absent[f.id] > 0:
		case topo.HasBroker(f.id) && isDeaf, !topo.HasBroker(f.id) && !f.voter:
			out = append(out, diagnose.AbsentBroker{ID: f.id, Partitions: topo.CountReplicas(f.id), LastSeen: f.caughtUp})
		}
	}

	for id, f := range deaf {
		if q.Quorum && q.Status == diagnose.StatusTimeout && f.Status == diagnose.StatusUnreachable && topo.HasBroker(id) {
			out = append(out, diagnose.AbsentBroker{ID: id, Partitions: topo.CountReplicas(id)})
		}
	}

	for id, n := range topo.Absent {
		out = append(out, diagnose.AbsentBroker{ID: id, Partitions: n, LastSeen: seen[id]})
	}

	return out
}
