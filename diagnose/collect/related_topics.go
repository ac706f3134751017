package collect

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

const srcDiversions = "kafka: ListOffsets by time"

// addRelatedTopics adds what other topics, which are named after a group's own, say about it.
func (c *collection) addRelatedTopics(ctx context.Context, groups []diagnose.Group) []diagnose.Group {
	if c.topo == nil || c.kafkaDown() {
		return groups
	}

	exists := func(topic string) bool { return c.topo.Topics[topic] != nil }
	besideMirror := len(groups) > 0 && c.topo.FindCheckpointTopic() != ""
	for i := range groups {
		g := &groups[i]
		if len(g.Progress.Topics) > 0 {
			g.Progress.BesideMirror, g.Progress.BrokersAheadSeconds = besideMirror, int(c.r.cfg.Kafka.client.Ahead().Seconds())
		}

		for k, t := range g.Progress.Topics {
			g.Progress.Topics[k].Mirrored = slices.ContainsFunc(clients.ListCheckpointTopics(t.Topic), exists)
		}

		if w := c.r.watcher; w != nil {
			w.MarkMovedTopics(g)
		}
	}

	if len(groups) > 0 {
		c.addDiversions(ctx, groups)
	}

	return groups
}

// addDiversions counts once for the group that is asked about, or for all readers of the topic that is.
func (c *collection) addDiversions(ctx context.Context, groups []diagnose.Group) {
	var sources []string
	switch t := c.q.Target; {
	case t.Group != "":
		for _, own := range groups[0].Progress.Topics {
			sources = append(sources, own.Topic)
		}
	case c.survey.Groups > 0 && t.Topic != "":
		sources = []string{t.Topic}
	}

	all := c.listDiversions(sources)
	if len(all) == 0 {
		return
	}

	all, reading := c.countDiversions(ctx, all)
	flooded := slices.ContainsFunc(all, func(d diagnose.Diversion) bool { return health.IsDiverted(d.Records, d.SourceRecords) })
	var ids []string

	if flooded {
		ids = c.r.cfg.Kafka.sweeper.ListGroupIDs(ctx, c.topo) // the sweep for one group lists no other
	}

	for i := range groups {
		g := &groups[i]
		g.Diversions = slices.Clone(all)
		g.DiversionsReading = new(reading)

		if flooded {
			g.Diversions = c.attributeDiversions(g.ID, all, ids)
		}
	}
}

// listDiversions finds the retry and dead-letter topics of some topics.
func (c *collection) listDiversions(sources []string) (all []diagnose.Diversion) {
	for _, source := range sources {
		for topic := range c.topo.Topics {
			if _, found := clients.CutFailureSuffix(topic, source); found {
				all = append(all, diagnose.Diversion{Topic: topic, Source: source, Seconds: int(watch.DiversionSpan.Seconds())})
			}
		}
	}

	return all
}

// attributeDiversions marks a group's own, and leaves out those that another group's companion reads.
func (c *collection) attributeDiversions(group string, all []diagnose.Diversion, ids []string) (kept []diagnose.Diversion) {
	for _, d := range all {
		suffix, _ := clients.CutFailureSuffix(d.Topic, d.Source)
		d.Own = slices.Contains(ids, group+suffix) || slices.Equal(c.r.watcher.ListReaders([]string{d.Source}), []string{group})
		if d.Own || !slices.ContainsFunc(ids, func(id string) bool { return strings.HasSuffix(id, suffix) && c.r.watcher.HasRead(id, d.Topic) }) {
			kept = append(kept, d)
		}
	}

	return kept
}

func (c *collection) countDiversions(ctx context.Context, all []diagnose.Diversion) ([]diagnose.Diversion, diagnose.Reading) {
	asked := map[diagnose.TopicPartition]bool{}
	for _, d := range all {
		for _, topic := range []string{d.Topic, d.Source} {
			if t := c.topo.Topics[topic]; t != nil {
				for number := range t.Partitions {
					asked[diagnose.TopicPartition{Topic: topic, Partition: int32(number)}] = true //nolint:gosec // Kafka counts them in an int32
				}
			}
		}
	}

	k, now, parts := c.r.cfg.Kafka, c.now(), cluster.ByLeader(c.topo, slices.Collect(maps.Keys(asked)))
	firsts := k.client.MarksAt(ctx, parts, now.Add(-watch.DiversionSpan))
	ends, _ := cluster.AskLeaders(ctx, parts, k.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	reading := readkafka.ReadingOK(srcDiversions, now)
	written := map[string]int64{}

	for tp := range asked {
		first, dated := firsts[tp]
		end, read := ends[tp]
		if !dated || !read { // a sum that lacks a partition would distort the share
			reading.Status, reading.Error = diagnose.StatusFailed, "the offsets of "+tp.Name()+" were not read"
			return nil, reading
		}

		if first.Offset >= 0 {
			written[tp.Topic] += max(0, end-first.Offset)
		}
	}

	for i, d := range all {
		all[i].Records, all[i].SourceRecords = written[d.Topic], written[d.Source]
	}

	return all, reading
}
