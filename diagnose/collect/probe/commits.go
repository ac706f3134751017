package probe

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// HadCommits reports whether the offsets topic got a record in each of some steps of time until a moment. Its index tells,
// so the bot needn't be allowed to read it.
func (pr *Prober) HadCommits(ctx context.Context, topo *cluster.Topology, until time.Time, step time.Duration, steps int) bool {
	ctx, cancel := source.HalfOf(ctx)
	defer cancel()

	parts := cluster.ByLeader(topo, topo.PartitionsOf(cluster.OffsetsTopic))
	for range steps {
		found := false
		for _, m := range pr.client.MarksAt(ctx, parts, until.Add(-step)) {
			found = found || (m.Offset >= 0 && !m.At.After(until))
		}

		if !found {
			return false
		}

		until = until.Add(-step)
	}

	return true
}
