package probe

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Arrival is what end offsets show. Looking a log up by time only stands in for having
// watched it: Streams and MirrorMaker pass old timestamps on, and some producers set none.

const (
	// recheckAfter is the time between two reads of the ends.
	recheckAfter = 3 * time.Second
	// clockSlack is how far from its arrival a record's timestamp may be.
	clockSlack = 20 * time.Second
)

// recheckEnds reads those ends again whose timestamps show no recent record. A topic that
// grows and still shows none is misdated.
func (pr *Prober) recheckEnds(ctx context.Context, topo *cluster.Topology, e *LogEnds, groups []*sweep.Group) {
	var doubted []diagnose.TopicPartition
	for _, g := range groups {
		if len(g.Snapshot.Members) > 0 {
			doubted = append(doubted, slices.DeleteFunc(g.Partitions(topo), e.isWatched)...)
		}
	}

	recent := e.at.Add(-clockSlack)
	current := topicsWithRecord(pr.client.MarksAt(ctx, cluster.ByLeader(topo, doubted), recent))
	doubted = slices.DeleteFunc(doubted, func(tp diagnose.TopicPartition) bool { return current[tp.Topic] && !e.misdated[tp.Topic] })

	if deadline, ok := ctx.Deadline(); len(doubted) == 0 || (ok && time.Until(deadline) < 2*recheckAfter) {
		return
	}

	select {
	case <-ctx.Done():
		return
	case <-time.After(recheckAfter - time.Since(e.readAt)):
	}

	ends, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, doubted), pr.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	after := time.Since(e.readAt)
	grown := slices.DeleteFunc(doubted, func(tp diagnose.TopicPartition) bool { return ends[tp] <= e.end[tp] })
	marks := pr.client.MarksAt(ctx, cluster.ByLeader(topo, grown), recent)

	for tp, end := range ends {
		e.rechecks[tp] = diagnose.Recheck{AfterMS: after.Milliseconds(), Written: max(0, end-e.end[tp])}
		if marks[tp].Offset < 0 {
			e.misdated[tp.Topic] = true
		}
	}
}

func topicsWithRecord(marks map[diagnose.TopicPartition]cluster.Mark) map[string]bool {
	out := map[string]bool{}
	for tp, m := range marks {
		if m.Offset >= 0 {
			out[tp.Topic] = true
		}
	}
	return out
}
