package probe

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// maxMarkers bounds the lag that is checked for being transaction markers: one for each
// thread of a large Streams application.
const maxMarkers = 64

// listSmallLags returns the partitions where a group's lag may be markers only.
func (pr *Prober) listSmallLags(e *LogEnds, groups []*sweep.Group) []diagnose.TopicPartition {
	var out []diagnose.TopicPartition
	for _, g := range groups {
		for _, c := range g.Commits {
			lag := known(e.end, c.TopicPartition) - c.Offset
			if lag <= 0 || lag > maxMarkers {
				continue
			}

			if !pr.shared.mayReuse() || !e.keepsUp(c.TopicPartition, c.Offset) {
				out = append(out, c.TopicPartition)
			}
		}
	}

	return out
}

// countMarkerWriters counts the producers that have ended a transaction in each partition.
// Partitions that can't be asked, for lack of the ACL say, are left out.
func (pr *Prober) countMarkerWriters(ctx context.Context, parts map[int32]map[string][]int32) map[diagnose.TopicPartition]*int {
	partitions, _ := pr.client.Producers(ctx, parts)

	counts := map[diagnose.TopicPartition]*int{}
	for _, p := range partitions {
		if p.Err != nil {
			continue
		}

		writers := 0
		for _, producer := range p.ActiveProducers {
			if producer.CoordinatorEpoch >= 0 { // only a marker sets it
				writers++
			}
		}

		counts[diagnose.TopicPartition{Topic: p.Topic, Partition: p.Partition}] = &writers
	}

	return counts
}
