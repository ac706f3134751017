package probe

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
)

// pauseProbes are where earlier pauses are looked for: before the last record, in lengths of
// the present silence. They are uneven, so that they can't all hit the runs of a periodic job.
var pauseProbes = []float64{0.2, 0.45, 0.95, 1.7, 3.1, 6.7, 13, 29}

// ReadWrites dates a topic's records by the logs' time index. No record is read.
func (pr *Prober) ReadWrites(ctx context.Context, topo *cluster.Topology, topic string, now time.Time) (out diagnose.TopicWrites, parts []diagnose.WrittenPartition) {
	out = diagnose.TopicWrites{Reading: readkafka.ReadingOK("kafka: ListOffsets", now)}
	all := topo.PartitionsOf(topic)

	// find returns the earliest and the latest of the partitions' answers.
	find := func(timestamp int64) (first, last time.Time) {
		marks, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, all), pr.client.AtTimestamp(timestamp), cluster.PickMark)
		if timestamp == readkafka.AtNewest {
			parts = listWrittenPartitions(topo, topic, marks)
		}

		if len(marks) < len(all) {
			out.Status = diagnose.StatusFailed
			out.Error = "not every partition's leader answered"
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
		out.Status = diagnose.StatusUnsupported
		out.Error = "finding the newest record needs Kafka 3.0"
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
func (pr *Prober) addPartitionPauses(ctx context.Context, topo *cluster.Topology, topic string, parts []diagnose.WrittenPartition, now time.Time) {
	since := topicwatch.FindLastRest(parts, now)
	if since.IsZero() || now.Sub(since) >= topicwatch.NewLevelAfter {
		return
	}

	silence := now.Sub(since)
	oldest, answered := pr.FindRecords(ctx, topo, map[string]time.Time{topic: time.UnixMilli(0)})[topic]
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
