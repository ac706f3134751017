package scriptedkafka

import (
	"os"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// hidesOffsetsTopic lets any simulation or benchmark be repeated as on Confluent Cloud.
var hidesOffsetsTopic = os.Getenv("KAFKA_ONCALL_HIDE_OFFSETS_TOPIC") != ""

// HideOffsetsTopic leaves clients only the Describe rights of the quick start.
func (c *Cluster) HideOffsetsTopic() { c.change(func() { c.deniesRead = true }) }

// withoutHiddenTopics returns an answer without __consumer_offsets, if the environment hides that topic.
func withoutHiddenTopics(resp kmsg.Response) kmsg.Response {
	if hidesOffsetsTopic {
		return withoutOffsetsTopic(resp)
	}
	return resp
}

// withoutOffsetsTopic returns an answer as a client gets it that may not see __consumer_offsets.
func withoutOffsetsTopic(resp kmsg.Response) kmsg.Response {
	metadata, isMetadata := resp.(*kmsg.MetadataResponse)
	if !isMetadata {
		return resp
	}

	visible := *metadata
	visible.Topics = slices.DeleteFunc(slices.Clone(metadata.Topics), func(topic kmsg.MetadataResponseTopic) bool {
		return *topic.Topic == offsetsTopic
	})

	return &visible
}
