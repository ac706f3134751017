package collect

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
)

const (
	// commitWait outlasts Kafka's default interval between commits, commitPoll is the pause between two looks.
	commitWait = 6 * time.Second
	commitPoll = 500 * time.Millisecond
	// freshCommit is the age up to which a commit shows that the clocks agree well enough.
	freshCommit = 10 * time.Second
)

// measureClock says how far the brokers' clocks are ahead of the bot's, 0 where that is unknown.
// If even the newest commit seems old, it waits for another. It needs Kafka 3.0, and no right to read.
func (pr *prober) measureClock(ctx context.Context, topo *topology, now func() time.Time) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, commitWait)
	defer cancel()
	parts := byLeader(topo, topo.partitionsOf(offsetsTopic))
	before, _ := askLeaders(ctx, parts, pr.client.atTimestamp(readkafka.AtNewest), pickMark)
	var newest time.Time
	for _, m := range before {
		if m.offset >= 0 {
			newest = latest(newest, m.at)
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
		case <-time.After(commitPoll):
		}
		after, _ := askLeaders(ctx, parts, pr.client.atTimestamp(readkafka.AtNewest), pickMark)
		for tp, m := range after {
			if was, read := before[tp]; read && m.offset > was.offset {
				return m.at.Add(pr.client.Ahead()).Sub(now())
			}
		}
	}
}
