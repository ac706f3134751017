package playbooks

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/topicwatch"
)

// topicDetail says how the topic of a question is written, in a line each. Its readers have a list of their own.
func topicDetail(d diagnose.Diagnosis) []Detail {
	if d.Topic == nil {
		return nil
	}

	var out details
	if writes := describeWrites(*d.Topic); writes != "" {
		out.addLine("Writes:", markTerms(writes))
	}

	if len(d.Topic.Partitions) > 0 {
		out.addLine("Partitions:", T(describeTopicPartitions(*d.Topic, d.At)))
	}

	return out
}

func describeWrites(t diagnose.TopicSummary) string {
	var parts []string
	if t.Writes != nil {
		words := say.Rate(*t.Writes) + " a second now"
		if t.Earlier != nil {
			words += ", " + say.Rate(*t.Earlier) + " before"
		}

		if t.Yesterday != nil {
			words += ", " + say.Rate(*t.Yesterday) + " at this time yesterday"
		}

		parts = append(parts, words)
	}

	switch codes := Clean(say.List(t.Errors), maxLine); {
	case t.Rejected != nil && *t.Rejected:
		parts = append(parts, "brokers reject writes to this topic")
	case t.Rejected != nil:
		parts = append(parts, "none is rejected")
	case codes != "":
		parts = append(parts, "brokers reject writes with "+codes+", and don't say to which topic")
	case len(parts) > 0:
		parts = append(parts, "I can't see whether any is rejected")
	}

	return strings.Join(parts, " · ")
}

// describeTopicPartitions names the leaders, and the partitions that have none or rest while others are written.
func describeTopicPartitions(t diagnose.TopicSummary, now time.Time) string {
	var offline, resting []string
	leaders := map[int32]bool{}
	for _, p := range t.Partitions {
		if p.Leader < 0 {
			offline = append(offline, fmt.Sprint(p.Partition))
			continue
		}

		if leaders[p.Leader] = true; topicwatch.IsResting(p, now) {
			resting = append(resting, fmt.Sprint(p.Partition))
		}
	}

	words := say.Count(len(t.Partitions))
	if len(t.Partitions) == diagnose.MaxProgress {
		words = "at least " + words
	}

	var ids []string
	for _, id := range slices.Sorted(maps.Keys(leaders)) {
		ids = append(ids, fmt.Sprint(id))
	}

	if n := len(ids); n > 0 {
		words += ", led by " + say.Fitting(n, "broker ", "brokers ") + say.Some(ids, n)
	}
	if n := len(offline); n > 0 {
		words += " · no leader for " + say.Fitting(n, "partition ", "partitions ") + say.Some(offline, n)
	}
	if n, rested := len(resting), topicwatch.FindLastRest(t.Partitions, now); !rested.IsZero() {
		words += " · no write to " + say.Fitting(n, "partition ", "partitions ") + say.Some(resting, n) + " since " + say.Clock(rested)
	}

	return words
}
