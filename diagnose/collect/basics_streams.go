package collect

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// findOutgrownTopics returns the internal topics of a stopped Kafka Streams application
// that are smaller than its input has become. Under the classic protocol brokers don't know
// the topology, so names and committed offsets have to tell.
func (c *collection) findOutgrownTopics(g *sweep.Group) []diagnose.StreamsTopic {
	if len(g.Snapshot.Members) > 0 {
		return nil
	}

	read := map[string]int{} // how many partitions a topic had while the group read it
	for _, commit := range g.Commits {
		read[commit.Topic] = max(read[commit.Topic], int(commit.Partition)+1)
	}

	for _, source := range slices.Sorted(maps.Keys(read)) {
		now := c.topo.CountPartitions(source)
		if now <= read[source] || c.isInternalTopic(g.ID, source) {
			continue
		}

		out := []diagnose.StreamsTopic{{Topic: source, Role: diagnose.StreamsSource, Partitions: now}}
		for name, t := range c.topo.Topics {
			if len(t.Partitions) == read[source] && c.isInternalTopic(g.ID, name) {
				out = append(out, diagnose.StreamsTopic{Topic: name, Role: name[strings.LastIndex(name, "-")+1:], Partitions: len(t.Partitions), Needs: now})
			}
		}

		if len(out) > 1 {
			return out
		}
	}

	return nil
}

// isInternalTopic knows a Streams application's topics by their names. Those of the
// application orders-eu begin like those of orders.
func (c *collection) isInternalTopic(group, topic string) bool {
	if !strings.HasPrefix(topic, group+"-") || (!strings.HasSuffix(topic, "-"+diagnose.StreamsChangelog) && !strings.HasSuffix(topic, "-"+diagnose.StreamsRepartition)) {
		return false
	}

	for i := len(group) + 1; i < len(topic); i++ {
		if topic[i] == '-' && c.sweep.Groups[topic[:i]] != nil {
			return false
		}
	}

	return true
}
