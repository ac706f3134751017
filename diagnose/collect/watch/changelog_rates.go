package watch

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

const srcSizes = "kafka: DescribeLogDirs"

// overShift packs two numbers into [changelog.Count.Over], which has to differ between sums of different partitions. A
// partition's number takes the low bits. Above them is the count of partitions, or the leader.
const overShift = 20

// noteCounts sums the end offsets of each topic that groups read, and the committed offsets of each group.
func (r *ChangeLogReader) noteCounts(swept *sweep.Sweep) {
	byTopic := map[string]changelog.Count{}
	firstPartitions := map[string]diagnose.TopicPartition{}

	for partition, end := range swept.Ends {
		topic := partition.Topic

		sum, known := byTopic[topic]
		sum.Of = changelog.Topic(topic)
		sum.Records += end
		sum.Over += 1<<overShift + int(partition.Partition)
		byTopic[topic] = sum

		if !known || partition.Partition < firstPartitions[topic].Partition {
			firstPartitions[topic] = partition
		}
	}

	counts := make([]changelog.Count, 0, len(swept.Groups))
	for id, group := range swept.Groups {
		if group.LagReading.OK() {
			count := changelog.Count{Of: changelog.Group(id), Records: group.Lag.CommittedTotal, Over: len(group.Commits)}
			counts = append(counts, count)
		}
	}

	counts = slices.AppendSeq(counts, maps.Values(byTopic))
	r.ChangeLog.ObserveCounts(diagnose.AspectRates, swept.At, counts)

	sampled := slices.Collect(maps.Values(firstPartitions))
	r.sampled.Store(&sampled)
}

// readRecordSizes reads the size and the end of one partition of each topic. Their growth tells how large new records are.
func (r *ChangeLogReader) readRecordSizes(ctx context.Context, pause time.Duration) {
	sampled := r.sampled.Load()
	began := r.now()

	if sampled == nil || !r.ChangeLog.IsListingDue(diagnose.AspectRecordSizes, began, pause) {
		return
	}

	var (
		wg      source.Group
		mu      sync.Mutex
		counts  []changelog.Count
		lastErr error
	)

	for leader, partitions := range cluster.ByLeader(r.topo.Load(), *sampled) {
		wg.Go(func() {
			ofLeader, err := r.countBytes(ctx, leader, partitions)

			mu.Lock()
			defer mu.Unlock()

			counts = append(counts, ofLeader...)
			if err != nil {
				lastErr = err
			}
		})
	}

	wg.Wait()

	if len(counts) == 0 && lastErr != nil {
		failure := readkafka.NewFailure(lastErr, "Describe on the Cluster")
		r.ChangeLog.Fail(diagnose.AspectRecordSizes, failure.Reading(srcSizes, began))

		return
	}

	r.ChangeLog.ObserveCounts(diagnose.AspectRecordSizes, began, counts)
}

// countBytes reads the records and bytes of some partitions that one broker leads.
func (r *ChangeLogReader) countBytes(ctx context.Context, leader int32, partitions map[string][]int32) ([]changelog.Count, error) {
	dirs, err := r.readers.Client.PartitionSizes(ctx, leader, partitions)
	if err != nil {
		return nil, err
	}

	if len(dirs) == 0 { // that is how brokers before 3.0 refuse
		return nil, kerr.ClusterAuthorizationFailed
	}

	ends := r.readers.readEnds(ctx, map[int32]map[string][]int32{leader: partitions})

	var counts []changelog.Count

	for _, replica := range probe.ListCurrentLogs(dirs) {
		end, known := ends[diagnose.TopicPartition{Topic: replica.Topic, Partition: replica.Partition}]
		if !known {
			continue
		}

		counts = append(counts, changelog.Count{
			Of:      changelog.Topic(replica.Topic),
			Records: end,
			Bytes:   replica.Size,
			Over:    int(leader)<<overShift + int(replica.Partition),
		})
	}

	return counts, nil
}
