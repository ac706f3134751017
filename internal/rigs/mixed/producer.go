package mixed

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/lab"
)

// produceEvery is long because each write costs the broker one fetch for every consumer.
const produceEvery = 2 * time.Second

var payload = []byte(`{"text":"` + strings.Repeat("x", 89) + `"}`)

type topicPartition struct {
	topic     string
	partition int32
}

// producer feeds all topics through one client.
type producer struct {
	client *kgo.Client
	mu     sync.Mutex
	feeds  map[topicPartition]*feed
}

type feed struct {
	rate, owed float64
	timestamps Timestamps
}

func newProducerClient(i lab.Info, opts ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(strings.Split(i.Bootstrap, ",")...), kgo.ClientID("kafka-lab"), kgo.RetryTimeout(2 * time.Minute),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.UnknownTopicRetries(-1),
		kgo.ProducerBatchMaxBytes(16 << 10)}, opts...)...) // Java's batch.size: consumers can't fetch less than a batch
}

func newRecord(tp topicPartition, t Timestamps) *kgo.Record {
	r := &kgo.Record{Topic: tp.topic, Partition: tp.partition, Value: payload}
	switch t {
	case oldTimestamps:
		r.Timestamp = time.Now().Add(-30 * time.Hour)
	case absentTimestamps:
		r.Timestamp = time.UnixMilli(-1)
	case futureTimestamps:
		r.Timestamp = time.Now().Add(50 * time.Minute) // Kafka 4 rejects more than an hour
	}
	return r
}

func (p *producer) setRate(topic string, partitions []int32, rate float64, t Timestamps) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, partition := range partitions {
		p.feeds[topicPartition{topic, partition}] = &feed{rate: rate, owed: 1, timestamps: t}
	}
}

func (p *producer) run(ctx context.Context) {
	for last := time.Now(); sleep(ctx, produceEvery); {
		elapsed := time.Since(last)
		last = last.Add(elapsed)
		for _, r := range p.takeOwed(elapsed) {
			p.client.Produce(ctx, r, nil) // the proofs see from the end offsets what has arrived
		}
	}
}

func (p *producer) takeOwed(elapsed time.Duration) (records []*kgo.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for tp, f := range p.feeds {
		for f.owed += f.rate * elapsed.Seconds(); f.owed >= 1; f.owed-- {
			records = append(records, newRecord(tp, f.timestamps))
		}
	}
	return records
}
