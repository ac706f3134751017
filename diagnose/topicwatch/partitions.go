package topicwatch

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// IsWritten reports whether a partition has had a record in the last minute.
func IsWritten(p diagnose.WrittenPartition, now time.Time) bool {
	return p.Leader >= 0 && !p.Last.IsZero() && now.Sub(p.Last) < time.Minute
}

// IsResting reports whether a partition that could be written has had no record for some minutes.
func IsResting(p diagnose.WrittenPartition, now time.Time) bool {
	return p.Leader >= 0 && !p.Last.IsZero() && now.Sub(p.Last) >= MinFall
}

// FindLastRest returns since when the last of a topic's resting partitions has had no record. It is zero unless
// another one is written.
func FindLastRest(all []diagnose.WrittenPartition, now time.Time) (since time.Time) {
	isWritten := false
	for _, p := range all {
		if isWritten = isWritten || IsWritten(p, now); IsResting(p, now) && p.Last.After(since) {
			since = p.Last
		}
	}

	if !isWritten {
		return time.Time{}
	}

	return since
}
