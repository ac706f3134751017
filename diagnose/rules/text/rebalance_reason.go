package text

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// statingKinds are the lines whose Detail is the reason of a rebalance, as the coordinator or the client gives it.
var statingKinds = []diagnose.LogKind{diagnose.LogRebalanceBegan, diagnose.LogRejoin}

// rebalanceReason is a reason that lines state.
type rebalanceReason struct {
	words *regexp.Regexp
	// because completes "The log's reason: …", and check "Check …".
	because, check string
	// inDeploys marks reasons that come with any start or deploy.
	inDeploys bool
}

// rebalanceReasons has the clients' reasons first: the coordinator's line repeats them behind its own, vaguer one.
var rebalanceReasons = []rebalanceReason{
	{
		words:   regexp.MustCompile(`^partitions in topics|^Partition changes found`),
		because: "the number of a subscribed topic's partitions changed",
		check:   "whether somebody added partitions, in kafka-topics --describe",
	}, {
		words:   regexp.MustCompile(`(?i)metadata (?:for .*)?has changed|metadata change|effective subscription list changed`),
		because: "the metadata of the subscribed topics changed",
		check:   "whether a subscribed topic was created, deleted or given more partitions; if not, whether all brokers list the same topics",
	}, {
		words:   regexp.MustCompile(`(?i)subscription has changed|does not match the current subscription`),
		because: "a consumer's subscription changed",
		check:   "where the application calls subscribe(), and whether all members subscribe to the same topics",
	}, {
		words:   regexp.MustCompile(`(?i)enforced by user|followup rebalance|probing rebalance`),
		because: "the application asked for a rebalance",
		check:   "what calls enforceRebalance(); Kafka Streams does so while standby tasks catch up (probing.rebalance.interval.ms)",
	}, {
		words:   regexp.MustCompile(`^Adding new member`),
		because: "a new member joined", inDeploys: true,
		check: "whether somebody deployed or scaled; if not, whether that member's process keeps restarting",
	}, {
		words:   regexp.MustCompile(`^Updating metadata for (?:static )?member|^[Ll]eader \S+ re-joining`),
		because: "a member that was already in the group joined again", inDeploys: true,
		check: "that member's own log, for why it rejoined",
	},
}

// routineReason is what a client says at its start, and in the second round of any rebalance.
var routineReason = regexp.MustCompile(`^need to (?:re-join with the given member-id|revoke partitions)|^group is already rebalancing|` +
	`^rebalance failed due to .*(?:valid member id|MemberIdRequired|RebalanceInProgress)|has changed from (?:\(version\d+: )?\{\}`)

// findRebalanceReason returns the first known reason that the lines state. Without one it quotes the most frequent
// other, and is the zero value if they state none.
func (c Scope) findRebalanceReason() rebalanceReason {
	stated := c.Where(func(f diagnose.LogFinding) bool { return f.Detail != "" && !routineReason.MatchString(f.Detail) }).Only(statingKinds...)
	if len(stated) == 0 {
		return rebalanceReason{}
	}

	for _, r := range rebalanceReasons {
		if slices.ContainsFunc(stated, func(i int) bool { return r.words.MatchString(c.S.All[i].Detail) }) {
			return r
		}
	}

	const maxWords = 20
	words := strings.Fields(c.S.All[slices.MaxFunc(stated, func(a, b int) int { return c.S.All[a].Count - c.S.All[b].Count })].Detail)
	if len(words) > maxWords {
		words = append(words[:maxWords], "…")
	}

	return rebalanceReason{because: `"` + strings.Join(words, " ") + `"`}
}

// statesOwnReason says that the lines give a known reason for a rebalance which no deploy explains.
func (c Scope) statesOwnReason() bool {
	r := c.findRebalanceReason()
	return r.words != nil && !r.inDeploys
}

func (r rebalanceReason) describe() string { return "The log's reason: " + r.because + "." }

// addRebalanceReason adds the stated reason to an answer about rebalances, and lets it choose the first step.
func (c Scope) addRebalanceReason(o *diagnose.Outcome) {
	r := c.findRebalanceReason()
	if r.because == "" {
		return
	}

	o.Summary = joinSentences(o.Summary, r.describe())
	if r.check != "" && o.Facts == nil && !c.Has(diagnose.LogProcessStop) {
		o.Decides, o.Facts = r.check, useOwnStep(c)
	}
}

// fitRebalance rewords the rows for a join or rebalance without other lines, if a reason is stated.
func (s *Log) fitRebalance(l *errorLines) {
	if l.Kind != diagnose.LogHeartbeatRebal && !slices.Contains(statingKinds, l.Kind) {
		return
	}

	if r := s.Group(s.Of[l.at[0]]).findRebalanceReason(); r.because != "" {
		l.Headline, l.Means = "A group began to rebalance", r.describe()+" These lines don't show how it ended."
		if r.check != "" {
			l.Check = r.check
		}
	}
}

var (
	// topicCounts are librdkafka's numbers of subscribed topics, before and after.
	topicCounts = regexp.MustCompile(`list changed from (\d+) to (\d+)`)
	// topicLists are the partition counts by topic of the Java client and aiokafka, before and after.
	topicLists = regexp.MustCompile(`has changed from [^{]*\{([^{}]*)\}[^{]*\{([^{}]*)\}`)
)

// lostSubscribedTopic says that a client rejoined with fewer topics in its metadata than before.
func (c Scope) lostSubscribedTopic() bool {
	countTopics := func(list string) int { return strings.Count(list, "=") + strings.Count(list, ":") }
	byMetadata := c.Where(func(f diagnose.LogFinding) bool { return strings.Contains(strings.ToLower(f.Detail), "metadata") }).Has(statingKinds...)

	return byMetadata && c.Where(func(f diagnose.LogFinding) bool {
		if m := topicCounts.FindStringSubmatch(f.Detail); m != nil {
			before, _ := strconv.Atoi(m[1])
			after, _ := strconv.Atoi(m[2])
			return after < before
		}

		m := topicLists.FindStringSubmatch(f.Detail)
		return m != nil && countTopics(m[2]) < countTopics(m[1])
	}).Has(statingKinds...)
}
