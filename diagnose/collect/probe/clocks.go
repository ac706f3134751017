package probe

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// freshCommit is the age up to which a commit shows that the clocks agree well enough.
const freshCommit = 10 * time.Second

// measureClock says how far the brokers' clocks are ahead of the bot's, 0 where that is unknown.
// If even the newest commit seems old, it waits for another. It needs Kafka 3.0, and no right to read.
func (pr *Prober) measureClock(ctx context.Context, topo *cluster.Topology, now func() time.Time) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, sweep.CommitWait)
	defer cancel()

	parts := cluster.ByLeader(topo, topo.PartitionsOf(cluster.OffsetsTopic))
	before, _ := cluster.AskLeaders(ctx, parts, pr.client.AtTimestamp(readkafka.AtNewest), cluster.PickMark)
	var newest time.Time

	for _, m := range before {
		if m.Offset >= 0 {
			newest = timeline.Later(newest, m.At)
		}
	}

	if newest.IsZero() {
		return 0
	}
	if ahead := newest.Add(pr.client.Ahead()).Sub(now()); ahead >= -freshCommit {
		return max(0, ahead)
	}

	for {
		select {
		case <-ctx.Done():
			return 0
		case <-time.After(sweep.CommitPoll):
		}

		after, _ := cluster.AskLeaders(ctx, parts, pr.client.AtTimestamp(readkafka.AtNewest), cluster.PickMark)
		for tp, m := range after {
			if was, read := before[tp]; read && m.Offset > was.Offset {
				return m.At.Add(pr.client.Ahead()).Sub(now())
			}
		}
	}
}
