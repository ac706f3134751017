package collect

import (
	"log/slog"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// Kafka reads one cluster. It has no way to write: see package readkafka.
type Kafka struct {
	// These are values, so that assigning to a Kafka also reaches the watcher that was made with it.
	client  cluster.Client
	sweeper sweep.Sweeper
	offsets offsetstopic.Topic
	prober  probe.Prober
}

// NewKafka checks the configuration and prepares the client; it does not
// connect. Close it when the watcher and the runner have ended.
func NewKafka(cfg readkafka.Config, log *slog.Logger) (*Kafka, error) {
	return NewKafkaWith(cfg, log, readkafka.Options{})
}

// NewKafkaWith is [NewKafka] with options.
func NewKafkaWith(cfg readkafka.Config, log *slog.Logger, o readkafka.Options) (*Kafka, error) {
	c, err := cluster.Connect(cfg, log, o)
	if err != nil {
		return nil, err
	}
	return newKafka(c), nil
}

func newKafka(c *cluster.Client) *Kafka {
	return &Kafka{
		client:  *c,
		sweeper: *sweep.NewSweeper(c),
		offsets: *offsetstopic.NewTopic(c),
		prober:  *probe.NewProber(c),
	}
}

// Close ends all connections.
func (k *Kafka) Close() { k.client.Close() }

// readers returns none for nil, with which a watcher can be asked but not run.
func (k *Kafka) readers() watch.Readers {
	if k == nil {
		return watch.Readers{}
	}
	return watch.Readers{Client: &k.client, Sweeper: &k.sweeper, Offsets: &k.offsets, Prober: &k.prober}
}

// NewWatcher prepares a watcher of a cluster, and registers its metrics. Its Run starts it.
func NewWatcher(cfg watch.Config, k *Kafka, log *slog.Logger) (*watch.Watcher, error) {
	return watch.New(cfg, k.readers(), log)
}
