package logs

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// whileRevoking is how franz-go says that its revoke callback is still running.
	whileRevoking = "waiting for user revoke"
	// noGenerationYet is how Java says that a rejected JoinGroup had a member id, but no generation.
	noGenerationYet = "Generation{generationId=-1"
)

// notJoined is how clients say that they have no membership.
var notJoined = []string{"join-state init", "join state init", "generationId=-1", "generation_id=-1", "generation=-1", "generation: -1", "generation -1"}

// connectionErrors are librdkafka's words for a request that failed on its way. A timeout isn't among them, since a
// process that wakes from a pause reports one too.
var connectionErrors = []string{
	"Local: Broker transport failure", "Local: All broker connections are down", "Local: Host resolution failure",
}

// memberStates are those in which Java's KIP-848 client or franz-go learns that it is no member any more.
var memberStates = map[string]diagnose.LogReason{
	"STABLE": diagnose.LogWhileStable, "RECONCILING": diagnose.LogWhileReconciling, whileRevoking: diagnose.LogWhileRevoking,
}

var versionNumber = regexp.MustCompile(`^\d+(?:\.\d+)*`)

// setReason sets what the words mean that a pattern has found as its detail.
func setReason(f *diagnose.LogFinding, words string) {
	if words == "" {
		return
	}

	switch f.Kind {
	case diagnose.LogRebalanceBegan, diagnose.LogRejoin:
		f.Reason = readRebalanceReason(words)
	case diagnose.LogLeaveSent, diagnose.LogMemberLeft:
		f.Reason = readLeaveReason(words)
	case diagnose.LogSoftwareVersion:
		f.Version = versionNumber.FindString(words)
	default:
		f.Reason = readState(f.Kind, words)
	}
}

// readState returns the state of a client whose request has failed.
func readState(kind diagnose.LogKind, words string) diagnose.LogReason {
	switch {
	case kind == diagnose.LogHeartbeatUnknown:
		return cmp.Or(memberStates[words], diagnose.LogInOtherState)
	case kind == diagnose.LogMemberUnknown && words == noGenerationYet:
		return diagnose.LogBeforeFirstSync
	case kind == diagnose.LogMemberUnknown && slices.Contains(notJoined, words):
		return diagnose.LogWhileNotJoined
	case kind == diagnose.LogSessionTimedOut && slices.Contains(connectionErrors, words):
		return diagnose.LogConnectionLost
	case kind == diagnose.LogFetchTransport && words != "INITIAL":
		return diagnose.LogInLaterEpoch
	}

	return ""
}

var (
	// vagueLeave is what stands where a client has given no reason.
	vagueLeave  = regexp.MustCompile(`^(?:not provided.*|leave|.*left the consumer group)$`)
	normalLeave = regexp.MustCompile(`^client leaving group per normal operation|^consumer pro-actively leaving`)
)

func readLeaveReason(words string) diagnose.LogReason {
	switch {
	case vagueLeave.MatchString(words):
		return ""
	case normalLeave.MatchString(words):
		return diagnose.LogReasonNormalLeave
	}

	return diagnose.LogReasonUnknown
}

// rebalanceReasons has the clients' reasons first: the coordinator's line repeats them behind its own, vaguer one.
var rebalanceReasons = []struct {
	reason diagnose.LogReason
	words  *regexp.Regexp
}{
	{diagnose.LogReasonRoutine, regexp.MustCompile(`^need to (?:re-join with the given member-id|revoke partitions)|^group is already rebalancing|` +
		`^rebalance failed due to .*(?:valid member id|MemberIdRequired|RebalanceInProgress)|has changed from (?:\(version\d+: )?\{\}`)},
	{diagnose.LogReasonPartitionsChanged, regexp.MustCompile(`^partitions in topics|^Partition changes found`)},
	{diagnose.LogReasonMetadataChanged, regexp.MustCompile(`(?i)metadata (?:for .*)?has changed|metadata change`)},
	{diagnose.LogReasonTopicListChanged, regexp.MustCompile(`effective subscription list changed`)},
	{diagnose.LogReasonSubscriptionChanged, regexp.MustCompile(`(?i)subscription has changed|does not match the current subscription`)},
	{diagnose.LogReasonEnforced, regexp.MustCompile(`(?i)enforced by user|followup rebalance|probing rebalance`)},
	{diagnose.LogReasonNewMember, regexp.MustCompile(`^Adding new member`)},
	{diagnose.LogReasonMemberRejoined, regexp.MustCompile(`^Updating metadata for (?:static )?member|^[Ll]eader \S+ re-joining`)},
	{diagnose.LogReasonMemberLeft, regexp.MustCompile("^explicit `LeaveGroup`|^[Rr]emoving member .* on LeaveGroup|^consumer pro-actively leaving")},
	{diagnose.LogReasonMemberRejected, regexp.MustCompile(`^encountered [A-Z_]+ from [A-Z_]+ response|^rebalance failed due to .*` + unknownMember)},
}

func readRebalanceReason(words string) diagnose.LogReason {
	for _, known := range rebalanceReasons {
		switch {
		case !known.words.MatchString(words):
		case known.reason == diagnose.LogReasonMetadataChanged && hasFewerTopics(words):
			return diagnose.LogReasonTopicGone
		case known.reason == diagnose.LogReasonTopicListChanged && hasFewerTopics(words):
			return diagnose.LogReasonTopicListShrank
		default:
			return known.reason
		}
	}

	return diagnose.LogReasonUnknown
}

var (
	// topicCounts are librdkafka's numbers of subscribed topics, before and after.
	topicCounts = regexp.MustCompile(`list changed from (\d+) to (\d+)`)
	// topicLists are the partition counts by topic of the Java client and aiokafka, before and after.
	topicLists = regexp.MustCompile(`has changed from [^{]*\{([^{}]*)\}[^{]*\{([^{}]*)\}`)
)

func hasFewerTopics(words string) bool {
	if counts := topicCounts.FindStringSubmatch(words); counts != nil {
		before, _ := strconv.Atoi(counts[1])
		after, _ := strconv.Atoi(counts[2])

		return after < before
	}

	countTopics := func(list string) int { return strings.Count(list, "=") + strings.Count(list, ":") }
	lists := topicLists.FindStringSubmatch(words)

	return lists != nil && countTopics(lists[2]) < countTopics(lists[1])
}
