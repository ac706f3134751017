package history

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SumCommitsWhileLevel returns the sums of a group's offsets in a topic, a minute apart and oldest first, if every
// sample of its lag shows it level with the topic's writes. They then stand for the topic's end offsets.
func SumCommitsWhileLevel(g *diagnose.Group, topic string, now time.Time) (sums []diagnose.Sample) {
	const longest, levelWithin = time.Hour, 20 * time.Second
	parts := slices.DeleteFunc(slices.Clone(g.Progress.Partitions), func(p diagnose.PartitionProgress) bool { return p.Topic != topic })
	if !g.Progress.OK() || !g.History.OK() || !g.LagReading.OK() || len(parts) == 0 || g.Progress.Rest.Partitions > 0 || len(g.Lag) < 2 {
		return nil
	}

	first := g.Lag[0]
	last := g.Lag[len(g.Lag)-1]
	level := float64(last.EndTotal-first.EndTotal) * levelWithin.Seconds() / max(1, last.At.Sub(first.At).Seconds())

	if slices.ContainsFunc(g.Lag, func(p diagnose.LagPoint) bool { return float64(p.Total) > level }) {
		return nil
	}

	for at := now; now.Sub(at) <= longest; at = at.Add(-time.Minute) {
		sum := diagnose.Sample{T: at}
		for _, p := range parts {
			c, found := FindCommit(g, p.TopicPartition, at)
			if !found {
				return sums
			}
			sum.V += float64(c.Offset)
		}

		sums = slices.Insert(sums, 0, sum)
	}

	return sums
}
