package matrix

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// ProduceEvery is long because each write costs the broker one fetch for every consumer.
const ProduceEvery = 2 * time.Second

var payload = []byte(`{"text":"` + strings.Repeat("x", 89) + `"}`)

// TopicPartition is one partition of a topic.
type TopicPartition struct {
	Topic     string
	Partition int32
}

// Producer feeds all topics through one client.
type Producer struct {
	Client *kgo.Client
	mu     sync.Mutex
	feeds  map[TopicPartition]*feed
}

type feed struct {
	rate, owed float64
}

// NewProducerClient returns a client that writes each record to the partition that it names.
func NewProducerClient(i lab.Info, opts ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(strings.Split(i.Bootstrap, ",")...), kgo.ClientID("kafka-lab"), kgo.RetryTimeout(2 * time.Minute),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.UnknownTopicRetries(-1),
		kgo.ProducerBatchMaxBytes(16 << 10)}, opts...)...) // Java's batch.size: consumers can't fetch less than a batch
}

// NewRecord returns a record of 100 bytes.
func NewRecord(tp TopicPartition) *kgo.Record {
	return &kgo.Record{Topic: tp.Topic, Partition: tp.Partition, Value: payload}
}

// SetRate sets the records a second of each of the partitions.
func (p *Producer) SetRate(topic string, partitions []int32, rate float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, partition := range partitions {
		p.feeds[TopicPartition{topic, partition}] = &feed{rate: rate, owed: 1}
	}
}

// Run writes at the set rates until ctx ends.
func (p *Producer) Run(ctx context.Context) {
	for last := time.Now(); Sleep(ctx, ProduceEvery); {
		elapsed := time.Since(last)
		last = last.Add(elapsed)
		for _, r := range p.takeOwed(elapsed) {
			p.Client.Produce(ctx, r, nil) // the proofs see from the end offsets what has arrived
		}
	}
}

func (p *Producer) takeOwed(elapsed time.Duration) (records []*kgo.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for tp, f := range p.feeds {
		for f.owed += f.rate * elapsed.Seconds(); f.owed >= 1; f.owed-- {
			records = append(records, NewRecord(tp))
		}
	}
	return records
}
