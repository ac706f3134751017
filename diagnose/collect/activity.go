package collect

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/topicwatch"
)

// readUncleanTopics lists the topics that allow unclean elections.
func (pr *prober) readUncleanTopics(ctx context.Context, topo *cluster.Topology, now func() time.Time) ([]string, diagnose.Reading) {
	const config, need = "unclean.leader.election.enable", "DescribeConfigs on the topics"
	var out []string
	reading := outcome.OK(srcMinInSync, now())
	for topics := range slices.Chunk(slices.Sorted(maps.Keys(topo.Topics)), maxMinTopics) {
		resp, err := pr.client.TopicConfigs(ctx, topo.Brokers[0].ID, topics, config)
		if err != nil {
			return nil, outcome.KafkaFailure(err, need).Reading(srcMinInSync, now())
		}
		for _, r := range resp.Resources {
			switch err := kerr.ErrorForCode(r.ErrorCode); {
			case r.ResourceType != kmsg.ConfigResourceTypeTopic:
			case err != nil:
				reading = outcome.KafkaFailure(err, need).Reading(srcMinInSync, now())
			case slices.ContainsFunc(r.Configs, func(c kmsg.DescribeConfigsResponseResourceConfig) bool {
				return c.Name == config && c.Value != nil && *c.Value == "true"
			}):
				out = append(out, r.ResourceName)
			}
		}
	}
	return out, reading
}

// maxSizedDisks and maxSizedTopics bound the disks whose partitions are listed, and the topics kept of each.
const maxSizedDisks, maxSizedTopics = 3, 3

// readLargestTopics sizes the topics on the fullest disks: those of the broker asked about,
// and those that are half full.
func (pr *prober) readLargestTopics(ctx context.Context, topo *cluster.Topology, disks []diagnose.Disk, asked *int32) []diagnose.StoredTopic {
	rank := func(d diagnose.Disk) float64 {
		free := float64(d.Usable) / float64(d.Total)
		if asked != nil && *asked == d.Broker {
			return free - 1
		}
		return free
	}
	disks = slices.DeleteFunc(disks, func(d diagnose.Disk) bool { return d.Total <= 0 || rank(d) > 0.5 })
	slices.SortFunc(disks, func(a, b diagnose.Disk) int { return cmp.Compare(rank(a), rank(b)) })
	var out []diagnose.StoredTopic
	for _, d := range disks[:min(len(disks), maxSizedDisks)] {
		out = append(out, pr.sizeTopics(ctx, topo, d)...)
	}
	if len(out) == 0 {
		return nil
	}
	topics := map[string][]int32{}
	for _, t := range out {
		topics[t.Topic] = nil
	}
	retention := pr.readRetention(ctx, topo, map[int32]map[string][]int32{0: topics})
	for i, t := range out {
		r := retention[t.Topic]
		out[i].RetentionMS, out[i].RetentionBytes, out[i].Compacted = r.RetentionMS, r.RetentionBytes, r.Compacted
	}
	return out
}

// sizeTopics returns a disk's largest topics, none where its broker doesn't answer.
func (pr *prober) sizeTopics(ctx context.Context, topo *cluster.Topology, d diagnose.Disk) []diagnose.StoredTopic {
	hosted := map[string][]int32{}
	for name, t := range topo.Topics {
		for i, p := range t.Partitions {
			if slices.Contains(p.Replicas, d.Broker) {
				hosted[name] = append(hosted[name], int32(i))
			}
		}
	}

	dirs, err := pr.client.PartitionSizes(ctx, d.Broker, hosted)
	i := slices.IndexFunc(dirs, func(dir kadm.DescribedLogDir) bool { return dir.Dir == d.Dir })
	if err != nil || i < 0 {
		return nil
	}

	var out []diagnose.StoredTopic
	for topic, partitions := range dirs[i].Topics {
		stored := diagnose.StoredTopic{Broker: d.Broker, Dir: d.Dir, Topic: topic}
		for _, p := range partitions {
			stored.Bytes += p.Size
		}
		if stored.Bytes > 0 {
			out = append(out, stored)
		}
	}

	slices.SortFunc(out, func(a, b diagnose.StoredTopic) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Topic, b.Topic))
	})
	return out[:min(len(out), maxSizedTopics)]
}

// pauseProbes are where earlier pauses are looked for: before the last record, in lengths of
// the present silence. They are uneven, so that they can't all hit the runs of a periodic job.
var pauseProbes = []float64{0.2, 0.45, 0.95, 1.7, 3.1, 6.7, 13, 29}

// readWrites dates a topic's records by the logs' time index. No record is read.
func (pr *prober) readWrites(ctx context.Context, topo *cluster.Topology, topic string, now time.Time) (out diagnose.TopicWrites, parts []diagnose.WrittenPartition) {
	out = diagnose.TopicWrites{Reading: outcome.OK("kafka: ListOffsets", now)}
	all := topo.PartitionsOf(topic)
	// find returns the earliest and the latest of the partitions' answers.
	find := func(timestamp int64) (first, last time.Time) {
		marks, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, all), pr.client.AtTimestamp(timestamp), cluster.PickMark)
		if timestamp == readkafka.AtNewest {
			parts = listWrittenPartitions(topo, topic, marks)
		}
		if len(marks) < len(all) {
			out.Status, out.Error = diagnose.StatusFailed, "not every partition's leader answered"
		}
		var times []time.Time
		for _, m := range marks {
			if m.Offset >= 0 && m.At.UnixMilli() > 0 {
				times = append(times, m.At)
			}
		}
		if len(times) == 0 {
			return first, last
		}
		return slices.MinFunc(times, time.Time.Compare), slices.MaxFunc(times, time.Time.Compare)
	}
	if _, out.Last = find(readkafka.AtNewest); !out.OK() || now.Sub(out.Last) < time.Minute {
		pr.addPartitionPauses(ctx, topo, topic, parts, now)
		return out, parts
	}
	// Before 3.0 a broker takes AtNewest for a time, and answers with its first record.
	if later, _ := find(max(0, out.Last.UnixMilli()+1)); !later.IsZero() {
		out.Status, out.Error = diagnose.StatusUnsupported, "finding the newest record needs Kafka 3.0"
		parts = listWrittenPartitions(topo, topic, nil)
	}
	out.First, _ = find(0)
	for _, lengths := range pauseProbes {
		back := lengths * now.Sub(out.Last).Seconds()
		if !out.OK() || back > out.Last.Sub(out.First).Seconds() {
			break
		}
		probe := out.Last.Add(-time.Duration(back) * time.Second)
		next, _ := find(probe.UnixMilli())
		out.PauseSeconds = max(out.PauseSeconds, int(next.Sub(probe).Seconds()))
	}
	return out, parts
}

// addPartitionPauses looks for each partition's pauses from before some fell silent. Where the records don't reach back
// for about as long as that silence, no pause is known.
func (pr *prober) addPartitionPauses(ctx context.Context, topo *cluster.Topology, topic string, parts []diagnose.WrittenPartition, now time.Time) {
	since := topicwatch.FindLastRest(parts, now)
	if since.IsZero() || now.Sub(since) >= topicwatch.NewLevelAfter {
		return
	}
	silence := now.Sub(since)
	oldest, answered := pr.findRecords(ctx, topo, map[string]time.Time{topic: time.UnixMilli(0)})[topic]
	past := since.Sub(topicwatch.FindHorizon(oldest))
	if !answered || past < silence {
		return
	}
	for _, lengths := range pauseProbes {
		back := time.Duration(lengths * float64(silence))
		if back > min(past, time.Hour+silence) { // the night before has pauses that say nothing of the day
			return
		}
		probe := since.Add(-back)
		marks := pr.client.MarksAt(ctx, cluster.ByLeader(topo, topo.PartitionsOf(topic)), probe)
		for i, p := range parts {
			next := now
			if m, found := marks[diagnose.TopicPartition{Topic: topic, Partition: p.Partition}]; found && m.Offset >= 0 {
				next = m.At
			}
			parts[i].PauseSeconds = max(p.PauseSeconds, 1, int(next.Sub(probe).Seconds()))
		}
	}
}

// listWrittenPartitions returns a topic's partitions with their leaders and newest records, those without a leader or a
// recent write first.
func listWrittenPartitions(topo *cluster.Topology, topic string, newest map[diagnose.TopicPartition]cluster.Mark) (all []diagnose.WrittenPartition) {
	for _, tp := range topo.PartitionsOf(topic) {
		p := diagnose.WrittenPartition{Partition: tp.Partition, Leader: topo.Leader(tp)}
		if m := newest[tp]; m.Offset >= 0 && m.At.UnixMilli() > 0 {
			p.Last = m.At
		}
		all = append(all, p)
	}
	slices.SortStableFunc(all, func(a, b diagnose.WrittenPartition) int {
		return cmp.Or(source.TrueFirst(a.Leader < 0, b.Leader < 0), a.Last.Compare(b.Last))
	})
	return all[:min(len(all), diagnose.MaxProgress)]
}
