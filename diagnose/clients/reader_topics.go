package clients

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// What the names of topics say by convention.

// retryForms are those of Spring Kafka's DestinationTopicPropertiesFactory.getTopicSuffix: -retry for a single topic,
// -retry-INDEX for a fixed delay or by choice, -retry-MILLISECONDS for a growing one, and -retry-MILLISECONDS-INDEX
// where that repeats.
const retryForms = `-retry(?:-(\d+)(-\d+)?)?`

var (
	// retrySuffix captures the first of retryForms' numbers, and the second.
	retrySuffix = regexp.MustCompile(retryForms + `$`)
	// failureSuffix adds Spring's dead-letter suffixes, new and old, and the one that is usual elsewhere.
	failureSuffix = regexp.MustCompile(`^(?:` + retryForms + `|(?i:[-._]dl[tq]))$`)
)

const (
	// shortestDelay tells a delay from an index, and longestDelay from an id.
	shortestDelay = time.Second
	longestDelay  = 24 * time.Hour
)

// IsRetryTopic reports whether a topic is named like one that holds each record for a delay.
func IsRetryTopic(topic string) bool {
	return strings.Contains(topic, "-retry") && retrySuffix.MatchString(topic) // asked of every partition
}

// RetryDelay is how long a retry topic holds each record by its name, 0 where the name doesn't say.
func RetryDelay(topic string) time.Duration {
	if !IsRetryTopic(topic) {
		return 0
	}

	m := retrySuffix.FindStringSubmatch(topic)
	ms, err := strconv.ParseInt(m[1], 10, 32)
	hasIndex := m[2] != ""

	if d := time.Duration(ms) * time.Millisecond; err == nil && (d >= shortestDelay || hasIndex) && d <= longestDelay {
		return d
	}

	return 0
}

// HidesRetryDelay reports whether a group may hold a topic's records on purpose, for a time that no name tells.
// Other known software reads a retry topic like any other.
func HidesRetryDelay(g *diagnose.Group, topic string) bool {
	if g.Kind != "" {
		return g.Kind == diagnose.ReaderRetry && RetryDelay(topic) == 0
	}
	return IsRetryTopic(topic) && RetryDelay(topic) == 0 && slices.Contains([]diagnose.ReaderKind{"", diagnose.ReaderRetry}, RecognizeReader(g).Kind)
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

const checkpointsSuffix = ".checkpoints.internal"

// IsCheckpointTopic reports whether MirrorMaker 2 keeps checkpoints in a topic. IdentityReplicationPolicy leaves the
// copies' names as they are, but not this one's.
func IsCheckpointTopic(topic string) bool { return strings.HasSuffix(topic, checkpointsSuffix) }

// ListCheckpointTopics names the topics of which one exists if MirrorMaker 2 copies a topic here and syncs its
// groups. DefaultReplicationPolicy puts the source's alias and a dot before both; an alias may hold dots too.
func ListCheckpointTopics(topic string) (names []string) {
	for i, c := range topic {
		if c == '.' && i > 0 {
			names = append(names, topic[:i]+checkpointsSuffix)
		}
	}
	return names
}

// MayShareMirror reports whether two topics are the same, or have the same source cluster's alias.
func MayShareMirror(a, b string) bool {
	aliasA, _, dotted := strings.Cut(a, ".")
	return a == b || (dotted && strings.HasPrefix(b, aliasA+"."))
}
