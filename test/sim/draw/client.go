package draw

import "time"

// Client is a client library.
type Client string

// The clients that seeds draw. Java commits an unchanged offset again, and the others don't.
const (
	Java       Client = "Java"
	Librdkafka Client = "librdkafka"
)

// The clients that only written-out scenarios have. They speak the classic protocol.
const (
	KafkaJS Client = "kafkajs"
	// Aiokafka has a handler that doesn't await, so its poll timer never gets to run.
	Aiokafka Client = "aiokafka"
	Sarama   Client = "Sarama"
)

// The defaults of Java and librdkafka.
const (
	SessionTimeout  = 45 * time.Second
	MaxPollInterval = 5 * time.Minute
)

// Traits are how a library behaves with its default settings. They repeat some of package clients on purpose: a
// model that read the bot's table would share its mistakes.
type Traits struct {
	// ClientID is empty for Java, which makes one from the group's name.
	ClientID                         string
	SessionTimeout, RebalanceTimeout time.Duration
	// HasPollTimer says that it gives its partitions up after MaxPollInterval without a poll.
	HasPollTimer bool
	// WorkBlocksHeartbeats says that it sends none while it has a batch in hand.
	WorkBlocksHeartbeats bool
}

// Traits returns the library's behaviour.
func (c Client) Traits() Traits {
	switch c {
	case Librdkafka:
		return Traits{ClientID: "rdkafka", SessionTimeout: SessionTimeout, RebalanceTimeout: MaxPollInterval, HasPollTimer: true}
	case KafkaJS:
		return Traits{ClientID: "kafkajs", SessionTimeout: 30 * time.Second, RebalanceTimeout: time.Minute, WorkBlocksHeartbeats: true}
	case Aiokafka:
		return Traits{ClientID: "aiokafka-0.15.0", SessionTimeout: 10 * time.Second, RebalanceTimeout: 10 * time.Second, WorkBlocksHeartbeats: true}
	case Sarama:
		return Traits{ClientID: "sarama", SessionTimeout: 10 * time.Second, RebalanceTimeout: time.Minute}
	default:
		return Traits{SessionTimeout: SessionTimeout, RebalanceTimeout: MaxPollInterval, HasPollTimer: true}
	}
}
