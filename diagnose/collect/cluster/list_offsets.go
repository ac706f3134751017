package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// Mark is the first record of a partition at or after a moment.
type Mark struct {
	Offset int64 // -1: none
	At     time.Time
}

// ByLeader lists partitions by who leads them, each once.
func ByLeader(topo *Topology, all []diagnose.TopicPartition) map[int32]map[string][]int32 {
	out := map[int32]map[string][]int32{}
	seen := map[diagnose.TopicPartition]bool{}
	for _, tp := range all {
		leader := topo.Leader(tp)
		if _, silent := topo.Silent[leader]; leader < 0 || silent || seen[tp] {
			continue
		}

		seen[tp] = true
		if out[leader] == nil {
			out[leader] = map[string][]int32{}
		}

		out[leader][tp.Topic] = append(out[leader][tp.Topic], tp.Partition)
	}

	return out
}

// LeaderQuestion is one ListOffsets request, for some partitions of a broker by topic.
type LeaderQuestion func(ctx context.Context, broker int32, parts map[string][]int32) (*kmsg.ListOffsetsResponse, error)

// AskLeaders puts one question to all leaders at once. It returns what pick takes from each
// partition's answer, and the leaders that gave none.
func AskLeaders[V any](ctx context.Context, parts map[int32]map[string][]int32, q LeaderQuestion, pick func(offset, timestamp int64) V) (map[diagnose.TopicPartition]V, map[int32]readkafka.Failure) {
	out := map[diagnose.TopicPartition]V{}
	failed := map[int32]readkafka.Failure{}
	var mu sync.Mutex
	var wg source.Group

	for leader, of := range parts {
		wg.Go(func() {
			resp, err := q(ctx, leader, of)
			mu.Lock()
			defer mu.Unlock()

			if err != nil {
				failed[leader] = readkafka.NewFailure(err, "Describe on the topics")
				return
			}

			for _, t := range resp.Topics {
				for _, p := range t.Partitions {
					if p.ErrorCode == 0 {
						out[diagnose.TopicPartition{Topic: t.Topic, Partition: p.Partition}] = pick(p.Offset, p.Timestamp)
					}
				}
			}
		})
	}

	wg.Wait()
	return out, failed
}

// PickOffset makes [AskLeaders] return offsets.
func PickOffset(offset, _ int64) int64 { return offset }

// PickMark makes [AskLeaders] return offsets with their records' times.
func PickMark(offset, timestamp int64) Mark { return Mark{offset, time.UnixMilli(timestamp).UTC()} }

// AtTimestamp asks for the offsets at unix milliseconds, or at one of ListOffsets' special values.
func (c *Client) AtTimestamp(timestamp int64) LeaderQuestion {
	return func(ctx context.Context, broker int32, parts map[string][]int32) (*kmsg.ListOffsetsResponse, error) {
		return c.ListOffsets(ctx, broker, parts, timestamp)
	}
}

// AtMoments asks for each partition's offset at its own moment.
func (c *Client) AtMoments(at func(diagnose.TopicPartition) time.Time) LeaderQuestion {
	return func(ctx context.Context, broker int32, parts map[string][]int32) (*kmsg.ListOffsetsResponse, error) {
		return c.OffsetsAt(ctx, broker, parts, func(topic string, partition int32) int64 {
			return at(diagnose.TopicPartition{Topic: topic, Partition: partition}).UnixMilli()
		})
	}
}

// MarksAt looks up where the partitions stood at a moment. What isn't answered stays unknown.
func (c *Client) MarksAt(ctx context.Context, parts map[int32]map[string][]int32, at time.Time) map[diagnose.TopicPartition]Mark {
	marks, _ := AskLeaders(ctx, parts, c.AtTimestamp(at.UnixMilli()), PickMark)
	return marks
}
