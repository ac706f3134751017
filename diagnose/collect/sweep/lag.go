package sweep

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// readLag asks each leader once for the ends of the partitions that some group
// committed to, and works out the lag of every group.
func (sw *Sweeper) readLag(ctx context.Context, s *Sweep, want Want, now func() time.Time) {
	wanted := map[diagnose.TopicPartition]bool{}
	for _, g := range s.Groups {
		for _, c := range g.Commits {
			wanted[c.TopicPartition] = true
		}
	}

	s.EndsAsked = slices.Collect(maps.Keys(wanted))
	parts := cluster.ByLeader(s.Topology, s.EndsAsked)
	silent := s.SilentBrokers()
	sw.polled.add(s, silent)
	sw.silences.update(s, now())

	for leader := range silent {
		// It was waited for once already.
		delete(parts, leader)
	}

	askEnds := sw.client.AtTimestamp(readkafka.AtEnd)
	if subject := s.Groups[want.Subject]; subject != nil && want.AskEnds != nil {
		askEnds = want.AskEnds(subject)
	}

	s.Requests += len(parts)
	ends, failed := cluster.AskLeaders(ctx, parts, askEnds, cluster.PickOffset)
	maps.Copy(failed, silent)
	s.Ends, s.EndsAt = ends, now()

	for _, g := range s.Groups {
		g.countLag(ends, s.EndsAt)
		g.explainLag(failed)
	}
}

// countLag sums over the partitions whose end is known. A commit beyond the end
// (the topic was made anew, or the commit is a mistake) counts as no lag.
func (g *Group) countLag(ends map[diagnose.TopicPartition]int64, at time.Time) {
	if !g.LagReading.Usable() {
		return
	}

	g.Lag.At = at
	for i := range g.Commits {
		c := &g.Commits[i]
		end, known := ends[c.TopicPartition]
		if !known {
			g.Lag.Hidden++
			continue
		}

		c.End = end
		g.Lag.EndTotal += end
		g.Lag.CommittedTotal += c.Offset
		g.Lag.Total += max(0, end-c.Offset)
	}
}

// explainLag makes the reading say what the sum lacks.
func (g *Group) explainLag(failed map[int32]readkafka.Failure) {
	if !g.LagReading.Usable() {
		return
	}

	if len(g.Commits) == 0 && g.Lag.Hidden == 0 && g.Protocol != ProtocolShare {
		g.LagReading.Status = diagnose.StatusEmpty
		g.LagReading.Error = "the group has committed nothing"
		return
	}

	if g.Lag.Hidden == 0 {
		return
	}

	g.LagReading.Status = diagnose.StatusPartial
	g.LagReading.Error = say.Plural(g.Lag.Hidden, "partition", "partitions") + " could not be read"
	if len(failed) > 0 {
		g.LagReading.Error += "; " + readkafka.DescribeFailures(failed)
	}

	if len(g.HiddenTopics) > 0 {
		g.LagReading.Hint = readkafka.AdviseACL("Describe on Topic " + readkafka.ListNames(g.HiddenTopics))
	}
}
