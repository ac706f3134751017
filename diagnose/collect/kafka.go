package collect

import (
	"log/slog"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch"
	"github.com/kafka-oncall/kafka-oncall/internal/calls/awsauth"
)

// KafkaConfig says how to reach one Kafka cluster.
type KafkaConfig = readkafka.Config

// TLSConfig turns TLS on for Kafka.
type TLSConfig = readkafka.TLSConfig

// SASLConfig turns SASL on for Kafka.
type SASLConfig = readkafka.SASLConfig

// OAuthConfig feeds SASL OAUTHBEARER.
type OAuthConfig = readkafka.OAuthConfig

// AWSConfig chooses the credentials for AWS_MSK_IAM and SigV4.
type AWSConfig = awsauth.Config

// Secret is a text that prints as "***" however it is formatted.
type Secret = readkafka.Secret

// KafkaOptions replace the network or count requests; for tests and the demo.
type KafkaOptions = readkafka.Options

// Kafka reads one cluster. It has no way to write: see package readkafka.
type Kafka struct {
	// These are values, so that assigning to a Kafka also reaches the watcher that was made with it.
	client  cluster.Client
	sweeper sweep.Sweeper
	offsets history.Topic
	prober  probe.Prober
}

// NewKafka checks the configuration and prepares the client; it does not
// connect. Close it when the watcher and the runner have ended.
func NewKafka(cfg KafkaConfig, log *slog.Logger) (*Kafka, error) {
	return NewKafkaWith(cfg, log, KafkaOptions{})
}

// NewKafkaWith is [NewKafka] with options.
func NewKafkaWith(cfg KafkaConfig, log *slog.Logger, o KafkaOptions) (*Kafka, error) {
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
		offsets: *history.NewTopic(c),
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
