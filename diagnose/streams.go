package diagnose

import "cmp"

// StreamsTopic is a topic without which a Kafka Streams application does not start. Brokers
// know them under the streams protocol (KIP-1071); for a classic group they are inferred.
type StreamsTopic struct {
	Topic string `json:"topic"`
	// Role is one of the constants below.
	Role string `json:"role"`
	// Part is the part of the application that reads it or keeps its state there
	// (Kafka's subtopology).
	Part string `json:"part"`
	// Partitions is how many it has, 0 when the topic does not exist.
	Partitions int `json:"partitions"`
	// Needs is how many an internal topic must have, 0 when that cannot be told.
	Needs int `json:"needs,omitempty"`
	// Copies is the replication factor that the application asks for, 0 for the brokers' own.
	Copies int `json:"copies,omitempty"`
}

// The roles of a streams group's topics. People create the sources; the brokers create the
// others for the application.
const (
	StreamsSource      = "source"
	StreamsRepartition = "repartition"
	StreamsChangelog   = "changelog"
)

func sortedStreams(in []StreamsTopic) []StreamsTopic {
	return Ordered(in, func(a, b StreamsTopic) int {
		return cmp.Or(cmp.Compare(a.Part, b.Part), cmp.Compare(a.Role, b.Role), cmp.Compare(a.Topic, b.Topic))
	})
}
