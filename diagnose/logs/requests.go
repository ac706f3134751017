package logs

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var (
	// timedOutRequest and heldBackBy are librdkafka's words.
	timedOutRequest = regexp.MustCompile(`Timed out ([A-Z][A-Za-z]{2,40})Request\b`)
	heldBackBy      = regexp.MustCompile(`possibly held back by (?:[a-z]+ ){0,2}([A-Z][A-Za-z]{2,40})Request\b`)
	// promptRequest names a request that a healthy broker answers at once, as the other libraries do.
	promptRequest = regexp.MustCompile(`(Produce|Metadata|ApiVersions?|ListOffsets?|FindCoordinator|Heartbeat|OffsetCommit|OffsetFetch)(?:Request|\(key)`)
)

// rejectedRequests are the ways in which clients name the request that got UNKNOWN_MEMBER_ID.
var rejectedRequests = []struct {
	request diagnose.LogRequest
	words   *regexp.Regexp
}{
	{diagnose.LogRequestOffsetCommit, regexp.MustCompile(`(?i)offset[ _]?commit|commit(?:ting)? (?:offsets|failed)`)},
	{diagnose.LogRequestJoinGroup, regexp.MustCompile(`Failed to join group|from JOIN_GROUP response|JoinGroup(?: failed|\(key| error)`)},
}

// findRequests returns the request that a line reports as failed, and the one that it queued behind.
func findRequests(kind diagnose.LogKind, text string) (failed, ahead diagnose.LogRequest) {
	switch kind {
	case diagnose.LogNoAnswer:
		ahead = findRequestName(heldBackBy, text)
		if ahead == "" && strings.Contains(text, "held back") {
			return "", "" // it queued behind an unknown request, so its own name would mislead
		}

		return cmp.Or(findRequestName(timedOutRequest, text), findRequestName(promptRequest, text)), ahead
	case diagnose.LogMemberUnknown:
		for _, rejected := range rejectedRequests {
			if rejected.words.MatchString(text) {
				return rejected.request, ""
			}
		}
	default:
	}

	return "", ""
}

func findRequestName(words *regexp.Regexp, text string) diagnose.LogRequest {
	match := words.FindStringSubmatch(text)
	if match == nil {
		return ""
	}
	return diagnose.LogRequest(match[1])
}
