package scriptedkafka

import (
	"os"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// hidesOffsetsTopic lets any simulation or benchmark be repeated as on Confluent Cloud.
var hidesOffsetsTopic = os.Getenv("KAFKA_ONCALL_HIDE_OFFSETS_TOPIC") != ""

// withoutHiddenTopics returns an answer as a client gets it that may not see __consumer_offsets.
func withoutHiddenTopics(resp kmsg.Response) kmsg.Response {
	metadata, isMetadata := resp.(*kmsg.MetadataResponse)
	if !hidesOffsetsTopic || !isMetadata {
		return resp
	}

	visible := *metadata
	visible.Topics = slices.DeleteFunc(slices.Clone(metadata.Topics), func(topic kmsg.MetadataResponseTopic) bool {
		return *topic.Topic == offsetsTopic
	})

	return &visible
}
