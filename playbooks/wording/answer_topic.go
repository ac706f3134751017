package wording

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// topicDetail describes the writes and the partitions of a topic that was asked about, in a line each. Its readers
// have a list of their own.
func topicDetail(diagnosis diagnose.Diagnosis) []richtext.Detail {
	topic := diagnosis.Topic
	if topic == nil {
		return nil
	}

	var sections details
	if writes := describeWrites(*topic); writes != "" {
		sections.addLine("Writes:", richtext.MarkTerms(writes))
	}
	if len(topic.Partitions) > 0 {
		sections.addLine("Partitions:", richtext.T(describeTopicPartitions(*topic, diagnosis.At)))
	}

	return sections
}

// describeWrites gives a topic's rate of writes, and says whether brokers reject any. It is empty if neither is known.
func describeWrites(topic diagnose.TopicSummary) string {
	var parts []string
	if topic.Writes != nil {
		rates := say.Rate(*topic.Writes) + " a second now"
		if topic.Earlier != nil {
			rates += ", " + say.Rate(*topic.Earlier) + " before"
		}
		if topic.Yesterday != nil {
			rates += ", " + say.Rate(*topic.Yesterday) + " at this time yesterday"
		}

		parts = append(parts, rates)
	}

	errorCodes := richtext.Clean(say.List(topic.Errors), richtext.MaxLine)
	switch {
	case topic.Rejected != nil && *topic.Rejected:
		parts = append(parts, "brokers reject writes to this topic")
	case topic.Rejected != nil:
		parts = append(parts, "none is rejected")
	case errorCodes != "":
		parts = append(parts, "brokers reject writes with "+errorCodes+", and don't say to which topic")
	case len(parts) > 0:
		parts = append(parts, "I can't see whether any is rejected")
	}

	return strings.Join(parts, " · ")
}

// describeTopicPartitions names the leaders, the partitions that have none, and those that get no writes while others do.
func describeTopicPartitions(topic diagnose.TopicSummary, now time.Time) string {
	var offline, resting []string
	isLeader := map[int32]bool{}

	for _, partition := range topic.Partitions {
		if partition.Leader < 0 {
			offline = append(offline, fmt.Sprint(partition.Partition))
			continue
		}

		isLeader[partition.Leader] = true
		if topicwatch.IsResting(partition, now) {
			resting = append(resting, fmt.Sprint(partition.Partition))
		}
	}

	var leaders []string
	for _, id := range slices.Sorted(maps.Keys(isLeader)) {
		leaders = append(leaders, fmt.Sprint(id))
	}

	words := say.Count(len(topic.Partitions))
	if len(topic.Partitions) == diagnose.MaxProgress { // the list may have been cut
		words = "at least " + words
	}

	if len(leaders) > 0 {
		words += ", led by " + nameIDs("broker", leaders)
	}
	if len(offline) > 0 {
		words += " · no leader for " + nameIDs("partition", offline)
	}
	if since := topicwatch.FindLastRest(topic.Partitions, now); !since.IsZero() {
		words += " · no write to " + nameIDs("partition", resting) + " since " + say.Clock(since)
	}

	return words
}

// nameIDs puts a noun in the fitting number before some of the ids, as in "brokers 1 and 2".
func nameIDs(noun string, ids []string) string {
	return say.Fitting(len(ids), noun+" ", noun+"s ") + say.Some(ids, len(ids))
}
