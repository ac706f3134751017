package text

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// statingKinds are the lines whose Reason is that of a rebalance, as the coordinator or the client gives it.
var statingKinds = []diagnose.LogKind{diagnose.LogRebalanceBegan, diagnose.LogRejoin}

// rebalanceReason is a reason that lines state.
type rebalanceReason struct {
	stated []diagnose.LogReason
	// because completes "The log's reason: …", and check "Check …".
	because, check string
	// inDeploys marks reasons that may come with any start or deploy.
	inDeploys bool
}

// rebalanceReasons has the clients' reasons first: the coordinator's line repeats them behind its own, vaguer one.
var rebalanceReasons = []rebalanceReason{
	{
		stated:  []diagnose.LogReason{diagnose.LogReasonPartitionsChanged},
		because: "the number of a subscribed topic's partitions changed",
		check:   "whether somebody added partitions, in kafka-topics --describe",
	}, {
		stated: []diagnose.LogReason{
			diagnose.LogReasonMetadataChanged, diagnose.LogReasonTopicGone,
			diagnose.LogReasonTopicListChanged, diagnose.LogReasonTopicListShrank,
		},
		because: "the metadata of the subscribed topics changed",
		check:   "whether a subscribed topic was created, deleted or given more partitions; if not, whether all brokers list the same topics",
	}, {
		stated:  []diagnose.LogReason{diagnose.LogReasonSubscriptionChanged},
		because: "a consumer's subscription changed",
		check:   "where the application calls subscribe(), and whether all members subscribe to the same topics",
	}, {
		stated:  []diagnose.LogReason{diagnose.LogReasonEnforced},
		because: "the application asked for a rebalance",
		check:   "what calls enforceRebalance(); Kafka Streams does so while standby tasks catch up (probing.rebalance.interval.ms)",
	}, {
		stated:  []diagnose.LogReason{diagnose.LogReasonNewMember},
		because: "a new member joined", inDeploys: true,
		check: "whether somebody deployed or scaled; if not, whether that member's process keeps restarting",
	}, {
		stated:  []diagnose.LogReason{diagnose.LogReasonMemberRejoined},
		because: "a member that was already in the group joined again", inDeploys: true,
		check: "that member's own log, for why it rejoined",
	}, {
		stated:  []diagnose.LogReason{diagnose.LogReasonMemberRejected},
		because: "the coordinator rejected a member's request", inDeploys: true,
	}, {
		stated:  []diagnose.LogReason{diagnose.LogReasonMemberLeft},
		because: "a member left the group", inDeploys: true,
	},
}

// findRebalanceReason returns the first known reason that the lines state. Without one it points to the most frequent
// other, and is the zero value if they state none.
func (c Scope) findRebalanceReason() rebalanceReason {
	for _, r := range rebalanceReasons {
		if c.statesReason(r.stated...) {
			return r
		}
	}

	unknown := c.Where(func(f diagnose.LogFinding) bool { return f.Reason == diagnose.LogReasonUnknown }).Only(statingKinds...)
	if len(unknown) == 0 {
		return rebalanceReason{}
	}

	mostFrequent := slices.MaxFunc(unknown, func(a, b int) int { return c.S.All[a].Count - c.S.All[b].Count })

	return rebalanceReason{because: "one that I don't know, in " + facts.NamePlace(c.S.All[mostFrequent])}
}

func (c Scope) statesReason(reasons ...diagnose.LogReason) bool {
	return c.Where(func(f diagnose.LogFinding) bool { return slices.Contains(reasons, f.Reason) }).Has(statingKinds...)
}

// statesOwnReason says that the lines give a known reason for a rebalance which no deploy explains.
func (c Scope) statesOwnReason() bool {
	r := c.findRebalanceReason()
	return r.stated != nil && !r.inDeploys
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

// lostSubscribedTopic says that a client rejoined with fewer topics in its metadata than before. librdkafka says that
// in two lines, and its list also shrinks when the application subscribes anew.
func (c Scope) lostSubscribedTopic() bool {
	shrankByMetadata := c.statesReason(diagnose.LogReasonTopicListShrank) && c.statesReason(diagnose.LogReasonMetadataChanged)

	return shrankByMetadata || c.statesReason(diagnose.LogReasonTopicGone)
}
