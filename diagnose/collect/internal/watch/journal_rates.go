package watch

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

const srcSizes = "kafka: DescribeLogDirs"

// noteCounts sums the end offsets of each topic that groups read, and the committed offsets of each group.
func (r *JournalReader) noteCounts(s *sweep.Sweep) {
	counts := make([]journal.Count, 0, len(s.Groups))
	topics := map[string]journal.Count{}
	firsts := map[string]diagnose.TopicPartition{}

	for p, end := range s.Ends {
		c, known := topics[p.Topic]
		topics[p.Topic] = journal.Count{Of: journal.Topic(p.Topic), Records: c.Records + end, Over: c.Over + 1<<20 + int(p.Partition)}
		if !known || p.Partition < firsts[p.Topic].Partition {
			firsts[p.Topic] = p
		}
	}

	for id, g := range s.Groups {
		if g.LagReading.OK() {
			counts = append(counts, journal.Count{Of: journal.Group(id), Records: g.Lag.CommittedTotal, Over: len(g.Commits)})
		}
	}

	r.Journal.ObserveCounts(diagnose.AspectRates, s.At, slices.AppendSeq(counts, maps.Values(topics)))
	r.sampled.Store(new(slices.Collect(maps.Values(firsts))))
}

// readRecordSizes reads the size and the end of one partition of each topic. Their growth tells how large new records are.
func (r *JournalReader) readRecordSizes(ctx context.Context, pause time.Duration) {
	sampled := r.sampled.Load()
	began := r.now()
	if sampled == nil || !r.Journal.IsListingDue(diagnose.AspectRecordSizes, began, pause) {
		return
	}

	var mu sync.Mutex
	var counts []journal.Count
	var refusal error
	var wg source.Group

	for leader, parts := range cluster.ByLeader(r.topo.Load(), *sampled) {
		wg.Go(func() {
			some, err := r.countBytes(ctx, leader, parts)
			mu.Lock()
			defer mu.Unlock()

			if counts = append(counts, some...); err != nil {
				refusal = err
			}
		})
	}

	wg.Wait()
	if len(counts) == 0 && refusal != nil {
		r.Journal.Fail(diagnose.AspectRecordSizes, outcome.KafkaFailure(refusal, "Describe on the Cluster").Reading(srcSizes, began))
		return
	}

	r.Journal.ObserveCounts(diagnose.AspectRecordSizes, began, counts)
}

func (r *JournalReader) countBytes(ctx context.Context, leader int32, parts map[string][]int32) (counts []journal.Count, err error) {
	dirs, err := r.readers.Client.PartitionSizes(ctx, leader, parts)
	if err != nil {
		return nil, err
	}

	if len(dirs) == 0 { // how brokers before 3.0 refuse
		return nil, kerr.ClusterAuthorizationFailed
	}

	ends, _ := cluster.AskLeaders(ctx, map[int32]map[string][]int32{leader: parts}, r.readers.Client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	for _, p := range probe.ListCurrentLogs(dirs) {
		if end, known := ends[diagnose.TopicPartition{Topic: p.Topic, Partition: p.Partition}]; known {
			counts = append(counts, journal.Count{Of: journal.Topic(p.Topic), Records: end, Bytes: p.Size, Over: int(leader)<<20 + int(p.Partition)})
		}
	}

	return counts, nil
}
