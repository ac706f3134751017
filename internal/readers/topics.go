package readers

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// What the names of topics say by convention.

var (
	// retrySuffix is that of Spring Kafka's RetryTopicConstants, with a delay in milliseconds or an index.
	retrySuffix = regexp.MustCompile(`-retry(?:-(\d+))?$`)
	// failureSuffix adds Spring's dead-letter suffixes, new and old, and the one that is usual elsewhere.
	failureSuffix = regexp.MustCompile(`^(?:-retry(?:-\d+)?|(?i:[-._]dl[tq]))$`)
)

const (
	// shortestDelay tells a delay from an index, and longestDelay from an id.
	shortestDelay = time.Second
	longestDelay  = 24 * time.Hour
)

// Delay is how long a retry topic holds each record by its name, 0 for any other topic.
func Delay(topic string) time.Duration {
	if !strings.Contains(topic, "-retry-") { // asked of every partition
		return 0
	}
	digits, _ := capture(retrySuffix, topic)
	ms, err := strconv.ParseInt(digits, 10, 32)
	if d := time.Duration(ms) * time.Millisecond; err == nil && d >= shortestDelay && d <= longestDelay {
		return d
	}
	return 0
}

// CutFailureSuffix returns what a retry or dead-letter topic adds to the name of its source. Spring adds the same to the group's.
func CutFailureSuffix(topic, source string) (suffix string, found bool) {
	suffix, found = strings.CutPrefix(topic, source)
	return suffix, found && failureSuffix.MatchString(suffix)
}

// FindFailureSource returns the topic that a retry or dead-letter topic is named after.
func FindFailureSource(topic string) (source string, found bool) {
	for _, i := range [...]int{strings.LastIndex(topic, "-retry"), len(topic) - len("-dlt")} {
		if i > 0 && failureSuffix.MatchString(topic[i:]) {
			return topic[:i], true
		}
	}
	return "", false
}

// ListCheckpointTopics names the topics of which one exists if MirrorMaker 2 copies a topic here and syncs its
// groups. DefaultReplicationPolicy puts the source's alias and a dot before both; an alias may hold dots too.
func ListCheckpointTopics(topic string) (names []string) {
	for i, c := range topic {
		if c == '.' && i > 0 {
			names = append(names, topic[:i]+".checkpoints.internal")
		}
	}
	return names
}

// MayShareMirror reports whether two topics are the same, or have the same source cluster's alias.
func MayShareMirror(a, b string) bool {
	aliasA, _, dotted := strings.Cut(a, ".")
	return a == b || dotted && strings.HasPrefix(b, aliasA+".")
}
