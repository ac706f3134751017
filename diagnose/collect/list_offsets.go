package collect

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// byLeader lists partitions by who leads them, each once.
func byLeader(topo *topology, all []diagnose.TopicPartition) map[int32]map[string][]int32 {
	out := map[int32]map[string][]int32{}
	seen := map[diagnose.TopicPartition]bool{}
	for _, tp := range all {
		leader := topo.leader(tp)
		if _, silent := topo.silent[leader]; leader < 0 || silent || seen[tp] {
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

type leaderQuestion func(ctx context.Context, broker int32, parts map[string][]int32) (*kmsg.ListOffsetsResponse, error)

// askLeaders puts one question to all leaders at once. It returns what pick takes from each
// partition's answer, and the leaders that gave none.
func askLeaders[V any](ctx context.Context, parts map[int32]map[string][]int32, q leaderQuestion, pick func(offset, timestamp int64) V) (map[diagnose.TopicPartition]V, map[int32]failure) {
	out, failed := map[diagnose.TopicPartition]V{}, map[int32]failure{}
	var mu sync.Mutex
	var wg together
	for leader, of := range parts {
		wg.Go(func() {
			resp, err := q(ctx, leader, of)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed[leader] = kafkaFailure(err, "Describe on the topics")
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

func pickOffset(offset, _ int64) int64 { return offset }

func pickMark(offset, timestamp int64) mark { return mark{offset, time.UnixMilli(timestamp).UTC()} }

// atTimestamp asks for the offsets at unix milliseconds, or at one of ListOffsets' special values.
func (c *client) atTimestamp(timestamp int64) leaderQuestion {
	return func(ctx context.Context, broker int32, parts map[string][]int32) (*kmsg.ListOffsetsResponse, error) {
		return c.ListOffsets(ctx, broker, parts, timestamp)
	}
}

// atMoments asks for each partition's offset at its own moment.
func (c *client) atMoments(at func(diagnose.TopicPartition) time.Time) leaderQuestion {
	return func(ctx context.Context, broker int32, parts map[string][]int32) (*kmsg.ListOffsetsResponse, error) {
		return c.OffsetsAt(ctx, broker, parts, func(topic string, partition int32) int64 {
			return at(diagnose.TopicPartition{Topic: topic, Partition: partition}).UnixMilli()
		})
	}
}

// marksAt looks up where the partitions stood at a moment. What isn't answered stays unknown.
func (c *client) marksAt(ctx context.Context, parts map[int32]map[string][]int32, at time.Time) map[diagnose.TopicPartition]mark {
	marks, _ := askLeaders(ctx, parts, c.atTimestamp(at.UnixMilli()), pickMark)
	return marks
}
