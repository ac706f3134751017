package watch

import (
	"cmp"
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Config sets up a [Watcher].
type Config struct {
	// Cluster is the label value of its metrics.
	Cluster string
	// Interval is the time between two lists of all groups; default 10 s.
	Interval time.Duration
	// FullInterval is the longest time after which a group is described again, though nothing seems to have
	// changed; default 1 min. A rebalance that is over between two lists leaves no trace in them, so this bounds
	// how precisely a loss is dated where the offsets topic isn't followed.
	FullInterval time.Duration
	// LagInterval is the time between two lag points; default 1 min.
	LagInterval time.Duration
	// Keep is the memory's length; default 60 min.
	Keep time.Duration
	// MaxGroups bounds the groups that are kept; default 50,000.
	MaxGroups int
	// FollowRate caps the steady reading of __consumer_offsets, in bytes a second; default
	// 200 kB. With a negative value the topic is read only for a diagnosis.
	FollowRate int64
	// Groups say which groups are ignored, and how far behind they may be.
	Groups GroupPolicies
	// WatchTopics makes it look for topics that fall silent or get far fewer writes.
	WatchTopics bool
	// Topics say which of those topics are ignored.
	Topics TopicPolicies
	// Connect is asked for failed connectors; nil = it isn't.
	Connect *connect.Client
	// Registerer takes the metrics; nil = none are exported.
	Registerer prometheus.Registerer
	// Now is the clock; default time.Now.
	Now func() time.Time
}

func (c Config) withDefaults() Config {
	setDefault := func(field *time.Duration, value time.Duration) {
		if *field <= 0 {
			*field = value
		}
	}

	setDefault(&c.Interval, 10*time.Second)
	setDefault(&c.FullInterval, time.Minute)
	setDefault(&c.LagInterval, time.Minute)
	setDefault(&c.Keep, time.Hour)

	if c.MaxGroups <= 0 {
		c.MaxGroups = 50_000
	}

	c.FollowRate = cmp.Or(c.FollowRate, offsetstopic.DefaultFollowRate)
	c.Now = source.Clock(c.Now)

	return c
}

// lagSampleInterval is the real time between two samples of the lag, since only a round reads it.
func (c *Config) lagSampleInterval() time.Duration { return max(c.LagInterval, c.Interval) }

// Readers read one cluster. A diagnosis uses the same ones as the watcher, as some remember what they have seen.
type Readers struct {
	Client  *cluster.Client
	Sweeper *sweep.Sweeper
	Offsets *offsetstopic.Topic
	Prober  *probe.Prober
}

// readEnds asks the leaders for the end offsets of partitions. Those that get no answer are left out.
func (r Readers) readEnds(ctx context.Context, byLeader map[int32]map[string][]int32) map[diagnose.TopicPartition]int64 {
	ends, _ := cluster.AskLeaders(ctx, byLeader, r.Client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	return ends
}
