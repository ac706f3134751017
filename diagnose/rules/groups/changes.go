package groups

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// stormChanges is what changed in at least half of a storm's rebalances. One member that joined once doesn't
// explain seven later rebalances.
type stormChanges struct {
	// kind is scaling, metadata, assignor or unknown, as the fact "changed" has it.
	kind, words string
	joined      int
	cites       []diagnose.Citation
}

// findChanges says what changed in at least half of the window's rebalances: members, partitions or the
// assignor.
func (s *groupHistory) findChanges() stormChanges {
	rounds := history.ListGenerations(s.group, s.facts.From(), s.facts.At())
	if len(rounds) == 0 {
		return s.inferScalingFromSnapshots()
	}

	var c stormChanges
	topics := []string{}
	sizes := map[string]int{}
	last := rounds[len(rounds)-1]
	updatePartitionCounts(sizes, rounds[0])
	joins := 0
	resizes := 0
	assignors := 0

	for step := range timeline.WalkRecords(rounds) {
		if n := step.CountJoined(); n > 0 {
			joins = joins + 1
			c.joined = c.joined + n
		}
	}

	for i, r := range rounds[1:] {
		if changed := updatePartitionCounts(sizes, r); len(changed) > 0 {
			resizes = resizes + 1
			topics = append(topics, changed...)
		}

		if r.Assignor != rounds[i].Assignor {
			assignors++
		}
	}

	switch half := len(rounds) / 2; {
	case joins > 0 && joins >= max(half, resizes):
		c.kind, c.words = "scaling", say.Plural(c.joined, "member joined", "members joined")
	case resizes > 0 && resizes >= half:
		c.kind, c.words = "metadata", "the number of assigned partitions of "+joinFirstNames(facts.Unique(topics))+" changed"
	case assignors > 0 && assignors >= half:
		c.kind = "assignor"
		c.words = "the assignor changed, to " + last.Assignor + " at last"
	default:
		return stormChanges{kind: "unknown", words: s.describeNoChange(), joined: c.joined}
	}

	c.cites = []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(s.group.ID, "history.records"), c.words+" by "+say.Clock(last.At), s.group.History.Reading)}
	return c
}

// describeNoChange words a storm in which no change was seen.
func (s *groupHistory) describeNoChange() string {
	if !s.baselineKnown() {
		return "no change of members, topics or partitions is visible, so a client may ask for them (a changing subscription, enforceRebalance, or a topic pattern)"
	}
	return "the members, topics and partitions stayed the same, so a client asks for them (a changing subscription, enforceRebalance, or a topic pattern)"
}

// inferScalingFromSnapshots stands in for findChanges without records: snapshots only show members that are new.
// It is scaling if they number at least half of the rebalances.
func (s *groupHistory) inferScalingFromSnapshots() stormChanges {
	c := stormChanges{kind: "unknown", words: s.describeNoChange()}
	for i, x := range s.listings {
		if i > 0 && x.From.After(s.facts.From()) && len(s.newMembers[i]) > 0 {
			c.joined += len(s.newMembers[i])
			c.cites = []diagnose.Citation{facts.Cite(x.Path, say.Plural(c.joined, "member", "members")+" more by "+say.Clock(x.From), x.Reading)}
		}
	}

	if 2*c.joined >= s.countRebalances().n {
		c.kind, c.words = "scaling", say.Plural(c.joined, "member joined", "members joined")
	}

	return c
}

// updatePartitionCounts updates sizes, the number of assigned partitions by topic, from a record, and returns
// the topics that changed. Under a cooperative assignor or KIP-848 a lower count is no change: a partition has
// no owner between two steps of a rebalance.
func updatePartitionCounts(sizes map[string]int, r diagnose.GroupRecord) []string {
	now := map[string]int{}
	for topic := range sizes {
		now[topic] = 0
	}

	for _, m := range r.Members {
		for _, p := range m.Partitions {
			now[p.Topic]++
		}
	}

	maps.DeleteFunc(now, func(topic string, n int) bool {
		return n == sizes[topic] || (n < sizes[topic] && (r.Protocol == "consumer" || strings.Contains(r.Assignor, "cooperative")))
	})
	maps.Copy(sizes, now)

	return slices.Sorted(maps.Keys(now))
}
