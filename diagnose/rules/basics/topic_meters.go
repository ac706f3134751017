package basics

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

// minSilence is delivery.timeout.ms by default: until then a producer may be retrying.
const minSilence = 2 * time.Minute

// findInTopicMeters reports whether a topic's own metrics count errors with this code at all, and whether they have
// counted one lately.
func findInTopicMeters(w diagnose.TopicWrites, code string) (metered, counted bool) {
	switch code {
	case "MESSAGE_TOO_LARGE":
		return true, w.Oversized
	case "INVALID_RECORD", "INVALID_TIMESTAMP":
		return true, w.Failed
	}
	return false, false
}

// isOtherTopicsError reports whether a broker's ongoing Produce error belongs to another topic than the question's,
// whose metrics would count it and don't.
func isOtherTopicsError(f *facts.Facts, failure health.RequestFailure) bool {
	isOngoingProduceError := failure.Request == "Produce" && failure.PerMinute > 0
	if !isOngoingProduceError {
		return false
	}

	writes := f.Evidence.Basics.Activity.Writes
	rejectedForUnknownReason := writes.Rejected && !writes.Oversized && !writes.Failed
	if !writes.MetersReading.OK() || rejectedForUnknownReason {
		return false
	}

	metered, counted := findInTopicMeters(writes, failure.Error)
	return metered && !counted
}
