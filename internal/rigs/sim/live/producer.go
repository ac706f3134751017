package live

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// A record takes about 32 bytes in place of the model's 500. A fetch is cut alike, so it still has 2,000 of a partition.
	valueBytes = 23
	fetchBytes = 64 << 10
)

var value = make([]byte, valueBytes)

// connectProducer buffers without a limit, so that a partition without a leader holds up no other.
func (s *stage) connectProducer() (*kgo.Client, error) {
	return s.connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.UnknownTopicRetries(-1),
		kgo.ProducerBatchMaxBytes(fetchBytes/4), kgo.ProducerLinger(20*time.Millisecond), kgo.MaxBufferedRecords(math.MaxInt32), kgo.MetadataMinAge(time.Second))
}

// produce writes the group's records at each whole second, which is their timestamp.
func (g *group) produce(ctx context.Context, client *kgo.Client) {
	s, written := g.stage, append([]int64(nil), g.topic.skipped...)
	check := func(_ *kgo.Record, err error) {
		if err != nil && ctx.Err() == nil {
			s.fail(fmt.Errorf("writing to %s: %w", g.Topic, err))
		}
	}
	for at := s.From; at <= s.End && s.waitUntil(ctx, at); at += time.Second {
		for p, ends := range g.topic.ends {
			for ; written[p] < ends[at/time.Second]; written[p]++ {
				client.Produce(ctx, &kgo.Record{Topic: g.Topic, Partition: int32(p), Value: value, Timestamp: s.Start.Add(at)}, check)
			}
		}
	}
}
