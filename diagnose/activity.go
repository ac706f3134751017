package diagnose

import (
	"cmp"
	"time"
)

// Activity is what producers and replicas did lately. The zero value says that nobody looked.
type Activity struct {
	// Traffic holds each broker's busiest topics.
	TrafficReading Reading        `json:"traffic_reading,omitzero"`
	Traffic        []TopicTraffic `json:"traffic,omitempty"`
	// Stored holds the largest topics of each disk that is short of space.
	Stored []StoredTopic `json:"stored,omitempty"`
	// Drops are the followers that the watcher saw leave an ISR, oldest first.
	Drops   []ISRDrop        `json:"isr_drops,omitempty"`
	Unclean UncleanElections `json:"unclean_elections,omitzero"`
	// Writes is about the topic that was asked about.
	Writes TopicWrites `json:"writes,omitzero"`
	// Flows answer [Request.ComparesWrites]: the topic that was asked about, and the question's other topics whose writes may have fallen.
	FlowsReading Reading     `json:"flows_reading,omitzero"`
	Flows        []TopicFlow `json:"flows,omitempty"`
	// Partitions are those of the topic that was asked about, at most [MaxProgress].
	Partitions []WrittenPartition `json:"partitions,omitempty"`
}

// TopicTraffic is what producers write to one topic on one broker.
type TopicTraffic struct {
	Broker         int32   `json:"broker"`
	Topic          string  `json:"topic"`
	BytesPerSecond float64 `json:"bytes_per_second"`
	// Share is its part of all that is written to the broker, 0 to 1.
	Share float64 `json:"share"`
}

// StoredTopic is one topic's part of a log directory.
type StoredTopic struct {
	Broker int32  `json:"broker"`
	Dir    string `json:"dir"`
	Topic  string `json:"topic"`
	Bytes  int64  `json:"bytes"`
	// RetentionMS and RetentionBytes are -1 for no limit, 0 when unknown.
	RetentionMS    int64 `json:"retention_ms,omitempty"`
	RetentionBytes int64 `json:"retention_bytes,omitempty"`
	Compacted      bool  `json:"compacted,omitempty"`
}

// ISRDrop says that a follower has left the ISR of some of a leader's partitions.
type ISRDrop struct {
	At       time.Time `json:"at"`
	Leader   int32     `json:"leader"`
	Follower int32     `json:"follower"`
}

// UncleanElections is what is known of leaders that were elected from outside the ISR.
type UncleanElections struct {
	// Counter is UncleanLeaderElectionsPerSec, one series a controller.
	Counter Metric `json:"counter,omitzero"`
	// Changes are the partitions whose whole ISR was replaced between two Metadata answers.
	Changes []LeaderChange `json:"changes,omitempty"`
	// Topics have unclean.leader.election.enable=true. They are read only after an election.
	TopicsReading Reading  `json:"topics_reading,omitzero"`
	Topics        []string `json:"topics,omitempty"`
}

// Count returns the number of elections after a moment, and when the last was seen. Every
// KRaft controller counts each election, and one that starts may count old ones again.
func (u UncleanElections) Count(from time.Time) (n int, last time.Time) {
	for _, s := range u.Counter.Series {
		own := 0
		for i := 1; i < len(s.Samples); i++ {
			if now, rise := s.Samples[i], s.Samples[i].V-s.Samples[i-1].V; rise >= 1 && now.T.After(from) {
				own += int(rise)
				if now.T.After(last) {
					last = now.T
				}
			}
		}

		n = max(n, own)
	}

	return n, last
}

// LeaderChange says that a partition's leadership went from one broker to another.
type LeaderChange struct {
	TopicPartition
	// At is when it was noticed.
	At   time.Time `json:"at"`
	From int32     `json:"from"`
	To   int32     `json:"to"`
}

// TopicWrites says when a topic was written to.
type TopicWrites struct {
	Reading
	// First and Last are timestamps of its records, zero where it holds none.
	First time.Time `json:"first,omitzero"`
	Last  time.Time `json:"last,omitzero"`
	// PauseSeconds is the longest pause that spot checks found between them.
	PauseSeconds int `json:"pause_seconds,omitempty"`
	// Overdue says that the watcher reports it: it was written steadily for a day, and has stopped.
	Overdue bool `json:"overdue,omitempty"`
	// Accepted and Rejected say what the brokers' meters of the topic have just counted.
	// Unlike timestamps, they don't depend on the producers.
	MetersReading Reading `json:"meters_reading,omitzero"`
	Accepted      bool    `json:"accepted,omitempty"`
	Rejected      bool    `json:"rejected,omitempty"`
	// Oversized and Failed tell rejected writes apart: BytesRejectedPerSec counts batches above
	// max.message.bytes, FailedProduceRequestsPerSec other errors. Older recordings have neither.
	Oversized bool `json:"oversized,omitempty"`
	Failed    bool `json:"failed,omitempty"`
}

func sortedActivity(a Activity) Activity {
	a.Traffic = Ordered(a.Traffic, func(x, y TopicTraffic) int {
		return cmp.Or(cmp.Compare(x.Broker, y.Broker), cmp.Compare(y.BytesPerSecond, x.BytesPerSecond), cmp.Compare(x.Topic, y.Topic))
	})
	a.Stored = Ordered(a.Stored, func(x, y StoredTopic) int {
		return cmp.Or(cmp.Compare(x.Broker, y.Broker), cmp.Compare(x.Dir, y.Dir), cmp.Compare(y.Bytes, x.Bytes), cmp.Compare(x.Topic, y.Topic))
	})
	a.Drops = Ordered(a.Drops, func(x, y ISRDrop) int {
		return cmp.Or(x.At.Compare(y.At), cmp.Compare(x.Leader, y.Leader), cmp.Compare(x.Follower, y.Follower))
	})
	a.Unclean.Changes = Ordered(a.Unclean.Changes, func(x, y LeaderChange) int {
		return cmp.Or(comparePartitions(x.TopicPartition, y.TopicPartition), x.At.Compare(y.At))
	})
	a.Unclean.Topics = Ordered(a.Unclean.Topics, cmp.Compare[string])
	a.Flows = sortedFlows(a.Flows)
	a.Partitions = Ordered(a.Partitions, func(x, y WrittenPartition) int { return cmp.Compare(x.Partition, y.Partition) })
	a.Unclean.Counter = sortedMetric(a.Unclean.Counter)

	return a
}
