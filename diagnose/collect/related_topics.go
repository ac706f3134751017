package collect

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
)

const (
	srcDiversions = "kafka: ListOffsets by time"
	// diversionSpan is how far back writes are counted.
	diversionSpan = 2 * time.Minute
)

// addRelatedTopics adds what other topics, which are named after a group's own, say about it.
func (c *collection) addRelatedTopics(ctx context.Context, groups []diagnose.Group) []diagnose.Group {
	if c.topo == nil || c.kafkaDown() {
		return groups
	}
	exists := func(topic string) bool { return c.topo.topics[topic] != nil }
	for i := range groups {
		g := &groups[i]
		for k, t := range g.Progress.Topics {
			g.Progress.Topics[k].Mirrored = slices.ContainsFunc(readers.ListCheckpointTopics(t.Topic), exists)
		}
		if !c.q.past && (g.ID == c.q.Target.Group || c.q.Target.Topic != "") {
			c.countDiversions(ctx, g)
		}
	}
	return groups
}

// listDiversions finds the retry and dead-letter topics of what a group reads, but for those of another group.
func (c *collection) listDiversions(g *diagnose.Group) (all []diagnose.Diversion) {
	for _, source := range g.Progress.Topics {
		for topic := range c.topo.topics {
			suffix, found := readers.CutFailureSuffix(topic, source.Topic)
			if !found {
				continue
			}
			if own, others := c.findSuffixedGroups(g.ID, source.Topic, suffix); own || !others {
				all = append(all, diagnose.Diversion{Topic: topic, Source: source.Topic, Own: own, Seconds: int(diversionSpan.Seconds())})
			}
		}
	}
	return all
}

// findSuffixedGroups reports whether a group has a companion with a suffix, and whether another reader of a topic has.
func (c *collection) findSuffixedGroups(group, topic, suffix string) (own, others bool) {
	for id := range c.listGroupIDs() {
		stem, found := strings.CutSuffix(id, suffix)
		own = own || found && stem == group
		others = others || found && stem != group && c.r.cfg.Watcher.hasRead(id, topic+suffix)
	}
	return own, others
}

// listGroupIDs asks the watcher too, since the sweep for one group may have listed no other.
func (c *collection) listGroupIDs() map[string]bool {
	ids := map[string]bool{}
	if c.sweep.sweep != nil {
		for id := range c.sweep.groups {
			ids[id] = true
		}
	}
	if w := c.r.cfg.Watcher; w != nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		for id := range w.groups {
			ids[id] = true
		}
	}
	return ids
}

// hasRead reports whether a group's members were last seen to hold a topic.
func (w *Watcher) hasRead(group, topic string) bool {
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.groups[group] != nil && slices.Contains(w.groups[group].listLastTopics(), topic)
}

func (c *collection) countDiversions(ctx context.Context, g *diagnose.Group) {
	all := c.listDiversions(g)
	if len(all) == 0 {
		return
	}
	asked := map[diagnose.TopicPartition]bool{}
	for _, d := range all {
		for _, topic := range []string{d.Topic, d.Source} {
			if t := c.topo.topics[topic]; t != nil {
				for number := range t.parts {
					asked[diagnose.TopicPartition{Topic: topic, Partition: int32(number)}] = true //nolint:gosec // Kafka counts them in an int32
				}
			}
		}
	}
	k, now, parts := c.r.cfg.Kafka, c.now(), byLeader(c.topo, slices.Collect(maps.Keys(asked)))
	firsts := k.marksAt(ctx, parts, now.Add(-diversionSpan))
	ends, _ := askLeaders(ctx, parts, k.atTimestamp(readkafka.AtEnd), pickOffset)
	g.DiversionsReading = ok(srcDiversions, now)
	written := map[string]int64{}
	for tp := range asked {
		first, dated := firsts[tp]
		end, read := ends[tp]
		if !dated || !read { // a sum that lacks a partition would distort the share
			g.DiversionsReading.Status, g.DiversionsReading.Error = diagnose.StatusFailed, "the offsets of "+tp.Name()+" were not read"
			return
		}
		if first.offset >= 0 {
			written[tp.Topic] += max(0, end-first.offset)
		}
	}
	for i, d := range all {
		all[i].Records, all[i].SourceRecords = written[d.Topic], written[d.Source]
	}
	g.Diversions = all
}
