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

// changes is what changed in at least half of a group's rebalances. One join doesn't explain seven later ones.
type changes struct {
	// kind is the fact "changed", and words are the same for a card.
	kind, words string
	joined      int
	citations   []diagnose.Citation
}

func (g group) findChanges() changes {
	generations := diagnose.ListGenerations(g.Group.Group, g.f.From(), g.f.At())
	if len(generations) == 0 {
		return g.findJoinsInSnapshots()
	}

	found, joins := g.describeNoChange(), 0
	for step := range timeline.WalkRecords(generations) {
		found.joined += step.CountJoined()
		joins += min(1, step.CountJoined())
	}

	var resized []string
	resizes, switches, counts := 0, 0, map[string]int{}
	updatePartitionCounts(counts, generations[0])

	for i, generation := range generations[1:] {
		topics := updatePartitionCounts(counts, generation)
		resized, resizes = append(resized, topics...), resizes+min(1, len(topics))

		if generation.Assignor != generations[i].Assignor {
			switches++
		}
	}

	half, last := max(1, len(generations)/2), generations[len(generations)-1]
	switch {
	case joins >= max(half, resizes):
		found.kind, found.words = "scaling", say.Plural(found.joined, "member joined", "members joined")
	case resizes >= half:
		found.kind, found.words = "metadata", "the number of assigned partitions of "+joinFirstNames(facts.Unique(resized))+" changed"
	case switches >= half:
		found.kind, found.words = "assignor", "the assignor changed, to "+last.Assignor+" at last"
	default:
		return found
	}

	found.citations = []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(g.ID, "history.records"), found.words+" by "+say.Clock(last.At), g.History.Reading)}
	return found
}

func (g group) describeNoChange() changes {
	const reasons = " (a changing subscription, enforceRebalance, or a topic pattern)"
	if !g.KnowsEarlierMembers() {
		return changes{kind: "unknown", words: "no change of members, topics or partitions is visible, so a client may ask for them" + reasons}
	}

	return changes{kind: "unknown", words: "the members, topics and partitions stayed the same, so a client asks for them" + reasons}
}

// findJoinsInSnapshots finds the only reason that snapshots show.
func (g group) findJoinsInSnapshots() changes {
	found := g.describeNoChange()
	for _, i := range g.listJoins() {
		found.joined += len(g.Joins[i])
		words := say.Plural(found.joined, "member", "members") + " more by " + say.Clock(g.Listings[i].From)
		found.citations = []diagnose.Citation{facts.Cite(g.Listings[i].Path, words, g.Listings[i].Reading)}
	}

	if 2*found.joined >= g.countRebalances(g.f.From()).count {
		found.kind, found.words = "scaling", say.Plural(found.joined, "member joined", "members joined")
	}

	return found
}

// updatePartitionCounts takes the assigned partitions by topic from a record, and returns the topics that changed. In an
// incremental rebalance a lower count is no change, since a partition has no owner between two steps.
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

	isIncremental := record.Protocol == "consumer" || strings.Contains(record.Assignor, "cooperative")
	maps.DeleteFunc(assigned, func(topic string, n int) bool { return n == counts[topic] || (n < counts[topic] && isIncremental) })
	maps.Copy(counts, assigned)

	return slices.Sorted(maps.Keys(assigned))
}
