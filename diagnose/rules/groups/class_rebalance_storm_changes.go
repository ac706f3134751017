package groups

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// stormChanges is the reason why a group keeps rebalancing, such as members that join or topics that change. It names
// only what changed in at least half of the rebalances, because one member that joined once doesn't explain seven later
// rebalances.
type stormChanges struct {
	// kind is the value of the fact "changed". It is "scaling" if members joined, "metadata" if topics or partitions
	// changed, "assignor", "unknown", or the name of a [diagnose.ChurnPattern].
	kind string
	// words describe the change for the card.
	words string
	// joined is how many members joined.
	joined int
	cites  []diagnose.Citation
}

// findChanges looks for the reason why a group keeps rebalancing. It returns what changed in at least half of the
// rebalances in the period under diagnosis: members joined, a topic's number of assigned partitions changed, or the
// assignor changed. If nothing changed that often, the reason is "unknown".
func (s *groupHistory) findChanges() stormChanges {
	generations := diagnose.ListGenerations(s.group, s.facts.From(), s.facts.At())
	if len(generations) == 0 {
		return s.inferScalingFromSnapshots()
	}

	var changes stormChanges

	// Count in how many rebalances each kind of change happened.
	joins := 0
	for step := range timeline.WalkRecords(generations) {
		if joined := step.CountJoined(); joined > 0 {
			joins++
			changes.joined += joined
		}
	}

	resizes := 0
	assignorSwitches := 0
	resizedTopics := []string{}
	partitionCounts := map[string]int{}
	updatePartitionCounts(partitionCounts, generations[0])

	for i := 1; i < len(generations); i++ {
		resized := updatePartitionCounts(partitionCounts, generations[i])
		if len(resized) > 0 {
			resizes++
			resizedTopics = append(resizedTopics, resized...)
		}

		if generations[i].Assignor != generations[i-1].Assignor {
			assignorSwitches++
		}
	}

	half := len(generations) / 2
	last := generations[len(generations)-1]

	switch {
	case joins > 0 && joins >= max(half, resizes):
		changes.kind = "scaling"
		changes.words = say.Plural(changes.joined, "member joined", "members joined")
	case resizes > 0 && resizes >= half:
		changes.kind = "metadata"
		changes.words = "the number of assigned partitions of " + joinFirstNames(facts.Unique(resizedTopics)) + " changed"
	case assignorSwitches > 0 && assignorSwitches >= half:
		changes.kind = "assignor"
		changes.words = "the assignor changed, to " + last.Assignor + " at last"
	default:
		return stormChanges{kind: "unknown", words: s.describeNoChange(), joined: changes.joined}
	}

	path := diagnose.PathOfGroup(s.group.ID, "history.records")
	changes.cites = []diagnose.Citation{facts.Cite(path, changes.words+" by "+say.Clock(last.At), s.group.History.Reading)}

	return changes
}

// describeNoChange returns the card's words for a group that keeps rebalancing although no change of members, topics or
// partitions was seen. They suggest that a client asks for the rebalances, as with enforceRebalance.
func (s *groupHistory) describeNoChange() string {
	const reasons = "(a changing subscription, enforceRebalance, or a topic pattern)"

	if !s.baselineKnown() {
		return "no change of members, topics or partitions is visible, so a client may ask for them " + reasons
	}

	return "the members, topics and partitions stayed the same, so a client asks for them " + reasons
}

// inferScalingFromSnapshots works out why a group keeps rebalancing when __consumer_offsets wasn't read. Snapshots show
// only one reason, which is that members joined. So the kind of the result is "scaling" if there are at least half as
// many new members as rebalances, and otherwise "unknown".
func (s *groupHistory) inferScalingFromSnapshots() stormChanges {
	changes := stormChanges{kind: "unknown", words: s.describeNoChange()}

	for i, listed := range s.listings {
		if i > 0 && listed.From.After(s.facts.From()) && len(s.newMembers[i]) > 0 {
			changes.joined += len(s.newMembers[i])

			words := say.Plural(changes.joined, "member", "members") + " more by " + say.Clock(listed.From)
			changes.cites = []diagnose.Citation{facts.Cite(listed.Path, words, listed.Reading)}
		}
	}

	if 2*changes.joined >= s.countRebalances().count {
		changes.kind = "scaling"
		changes.words = say.Plural(changes.joined, "member joined", "members joined")
	}

	return changes
}

// updatePartitionCounts updates counts, the number of assigned partitions by topic, from a record, and returns
// the topics that changed. Under a cooperative assignor or KIP-848 a lower count is no change: a partition has
// no owner between two steps of a rebalance.
func updatePartitionCounts(counts map[string]int, record diagnose.GroupRecord) []string {
	assigned := map[string]int{}
	for topic := range counts {
		assigned[topic] = 0
	}

	for _, member := range record.Members {
		for _, partition := range member.Partitions {
			assigned[partition.Topic]++
		}
	}

	// Keep only the topics that changed.
	isIncremental := record.Protocol == "consumer" || strings.Contains(record.Assignor, "cooperative")
	maps.DeleteFunc(assigned, func(topic string, n int) bool {
		return n == counts[topic] || (n < counts[topic] && isIncremental)
	})

	maps.Copy(counts, assigned)

	return slices.Sorted(maps.Keys(assigned))
}
