package collect

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// basicsResult is what was read of the basics beside the other sections; the
// controllers come with the brokers' settings.
type basicsResult struct {
	addresses  []diagnose.Address
	partitions diagnose.Partitions
	disks      probe.Disks
}

func (c *collection) beginBasics(ctx context.Context) section[basicsResult] {
	fail := func(f readkafka.Failure) basicsResult {
		return basicsResult{partitions: noPartitions(f.Reading(cluster.SrcMetadata, c.now())), disks: probe.Disks{Reading: f.Reading(probe.SrcDisks, c.now())}}
	}
	k := c.r.cfg.Kafka

	if c.q.past {
		return never(basicsResult{partitions: noPartitions(c.unkept()), disks: probe.Disks{Reading: c.unkept()}})
	}

	if c.kafkaDown() {
		return begin(c.r, "addresses", fail, func() basicsResult {
			return basicsResult{addresses: k.prober.ExplainBootstrap(ctx), partitions: noPartitions(c.topoRead), disks: probe.Disks{Reading: c.topoRead}}
		})
	}

	return begin(c.r, "basics", fail, func() basicsResult {
		if c.sample != nil {
			return basicsResult{partitions: k.prober.ReadPartitions(ctx, c.topo, c.now), disks: probe.Disks{Reading: c.sample.disks.Reading, List: slices.Clone(c.sample.disks.List)}}
		}

		var out basicsResult
		found := make(chan probe.Disks, 1)
		go func() { found <- k.prober.ReadDisks(ctx, c.topo.BrokerIDs(), c.now) }()
		out.partitions = k.prober.ReadPartitions(ctx, c.topo, c.now)
		out.disks = <-found

		return out
	})
}

// beginActivity follows up on the metrics and the disks. On a healthy cluster a question
// about a group costs no request.
func (c *collection) beginActivity(ctx context.Context) section[diagnose.Activity] {
	k := c.r.cfg.Kafka
	p := c.r.cfg.Prometheus
	target := c.q.Target
	unasked := readkafka.ReadingSkipped("not needed for this question")
	known := diagnose.Activity{
		TrafficReading: unasked, Writes: diagnose.TopicWrites{Reading: unasked, MetersReading: unasked},
		Unclean: diagnose.UncleanElections{Counter: cloneMetric(c.prom.UncleanElections), TopicsReading: unasked},
	}

	if known.Unclean.Counter.Status == "" {
		known.Unclean.Counter.Reading = c.prom.Source.Reading
	}
	if c.kafkaDown() || len(c.topo.Brokers) == 0 {
		return never(known)
	}

	var isrs cluster.ISRHistory
	if w := c.r.watcher; w != nil {
		isrs = w.RecallISRs()
	}

	until := c.q.At
	if !c.q.past {
		isrs = isrs.Add(c.topo)
		until = c.now()
	}

	known.Drops, known.Unclean.Changes = isrs.Within(c.q.sp.From, until)
	disks := slices.Clone(c.basics.disks.List)

	return begin(c.r, "activity", func(readkafka.Failure) diagnose.Activity { return known }, func() diagnose.Activity {
		out := known
		if n, _ := out.Unclean.Count(c.q.sp.From); n > 0 && !c.q.past {
			out.Unclean.Topics, out.Unclean.TopicsReading = k.prober.ReadUncleanTopics(ctx, c.topo, c.now)
		}

		if target.Group != "" {
			return out
		}

		var wg source.Group
		wg.Go(func() { out.Stored = k.prober.ReadLargestTopics(ctx, c.topo, disks, target.Broker) })
		if p != nil {
			wg.Go(func() { out.TrafficReading, out.Traffic = p.Traffic(ctx, c.q.At, c.prom) })
		}

		if w := &out.Writes; c.topo.Topics[target.Topic] != nil && !c.q.past {
			*w, out.Partitions = k.prober.ReadWrites(ctx, c.topo, target.Topic, c.now())
			w.Overdue = slices.ContainsFunc(c.r.watcher.SilentTopics(), func(s watch.SilentTopic) bool { return s.Topic == target.Topic })
			if w.MetersReading = c.prom.Source.Reading; p != nil {
				var m prom.WriteMeters
				w.MetersReading, m = p.Writes(ctx, c.q.At, c.prom, target.Topic)
				w.Accepted = m.Accepted
				w.Rejected = m.Oversized || m.Failed
				w.Oversized = m.Oversized
				w.Failed = m.Failed
			}
		}

		wg.Wait()
		return out
	})
}

func noPartitions(r diagnose.Reading) diagnose.Partitions {
	return diagnose.Partitions{Reading: r, MinReading: r}
}

// basicsSection joins what was read with what the watcher remembers.
func (c *collection) basicsSection() diagnose.Basics {
	out := diagnose.Basics{
		Addresses: c.basics.addresses, Partitions: c.basics.partitions, Activity: c.activity,
		DisksReading: c.basics.disks.Reading, Disks: c.basics.disks.List,
		Controllers:   c.facts.Quorum.Unless(c.deaf()),
		UnreadReading: c.unread.reading, Unread: c.unread.groups, UnreadMore: c.unread.more,
	}

	out.Partitions.Faulty = probe.WorstFirst(out.Partitions.Faulty, c.isAsked())
	out.Absent, out.Silent, out.NoCoordinator = c.absent(), c.listSilentBrokers(), c.findMissingCoordinator()
	if w := c.r.watcher; w != nil {
		w.Remind(&out, c.q.At)
	}

	return out
}

// absent lists the brokers that are missing, none when Kafka does not answer.
func (c *collection) absent() []diagnose.AbsentBroker {
	if c.kafkaDown() {
		return nil
	}
	return probe.AbsentBrokers(c.topo, c.facts.Quorum, c.deaf())
}

// deaf are the brokers that are listed and do not answer.
func (c *collection) deaf() map[int32]readkafka.Failure {
	if c.sweep.Sweep == nil {
		return nil
	}
	return c.sweep.SilentBrokers()
}

// isAsked tells the partitions that the question is about: those of the topic, of
// the broker, or of the group, with the one that keeps the group's offsets.
func (c *collection) isAsked() func(diagnose.FaultyPartition) bool {
	target := c.q.Target
	topics := map[string]bool{target.Topic: true}
	offsetsPartition := int32(-1)

	if target.Group != "" && c.topo != nil {
		offsetsPartition, _, _ = cluster.FindOffsetsPartition(c.topo, target.Group)

		if c.sweep.Sweep != nil && c.sweep.Groups[target.Group] != nil {
			group := c.sweep.Groups[target.Group]
			for _, commit := range group.Commits {
				topics[commit.Topic] = true
			}

			for _, member := range group.Snapshot.Members {
				for _, assigned := range member.Partitions {
					topics[assigned.Topic] = true
				}
			}
		}
	}

	return func(p diagnose.FaultyPartition) bool {
		keepsOffsets := offsetsPartition >= 0 && p.Topic == cluster.OffsetsTopic && p.Partition == offsetsPartition
		isOnBroker := target.Broker != nil && slices.Contains(p.Replicas, *target.Broker)

		return topics[p.Topic] || keepsOffsets || isOnBroker
	}
}
