package groups

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// changes is what a storm's rebalances are about: what changed in half of them or more. A
// member that joined once, when the group was started, is not what the seven after it were
// about; one that joins a group with a cooperative assignor makes two.
type changes struct {
	// kind is scaling, metadata, assignor or unknown, as the fact "changed" has it.
	kind, words string
	joined      int
	cites       []diagnose.Citation
}

func (s *groupHistory) changedIn() changes {
	rounds := s.rounds()
	if len(rounds) == 0 {
		return s.joinedBySnapshots()
	}
	var c changes
	topics, sizes, last := []string{}, map[string]int{}, rounds[len(rounds)-1]
	resize(sizes, rounds[0])
	joins, resizes, assignors := 0, 0, 0
	for i, r := range rounds[1:] {
		if n := newcomers(rounds[i], r); n > 0 {
			joins, c.joined = joins+1, c.joined+n
		}
		if changed := resize(sizes, r); len(changed) > 0 {
			resizes, topics = resizes+1, append(topics, changed...)
		}
		if r.Assignor != rounds[i].Assignor {
			assignors++
		}
	}
	switch half := len(rounds) / 2; {
	case joins > 0 && joins >= max(half, resizes):
		c.kind, c.words = "scaling", say.Plural(c.joined, "member joined", "members joined")
	case resizes > 0 && resizes >= half:
		c.kind, c.words = "metadata", "the number of assigned partitions of "+firstNames(facts.Unique(topics))+" changed"
	case assignors > 0 && assignors >= half:
		c.kind, c.words = "assignor", "the assignor changed, to "+last.Assignor+" at last"
	default:
		return changes{kind: "unknown", words: s.nothingChanged(), joined: c.joined}
	}
	c.cites = []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(s.g.ID, "history.records"), c.words+" by "+say.Clock(last.At), s.g.History.Reading)}
	return c
}

func (s *groupHistory) nothingChanged() string {
	if !s.baselineKnown() {
		return "no change of members, topics or partitions is visible, so a client may ask for them (a changing subscription, enforceRebalance, or a topic pattern)"
	}
	return "the members, topics and partitions stayed the same, so a client asks for them (a changing subscription, enforceRebalance, or a topic pattern)"
}

// joinedBySnapshots is all that looks show where there is no record of a rebalance: members
// that are listed for the first time.
func (s *groupHistory) joinedBySnapshots() changes {
	c := changes{kind: "unknown", words: s.nothingChanged()}
	for i, x := range s.seen {
		if i > 0 && x.from.After(s.f.From()) && len(s.fresh[i]) > 0 {
			c.joined += len(s.fresh[i])
			c.cites = []diagnose.Citation{facts.Cite(x.path, say.Plural(c.joined, "member", "members")+" more by "+say.Clock(x.from), x.reading)}
		}
	}
	if 2*c.joined >= s.storm().n {
		c.kind, c.words = "scaling", say.Plural(c.joined, "member joined", "members joined")
	}
	return c
}

// rounds are the memberships in the window, one a generation, with the one before it: the
// last record of each, since those of a KIP-848 group show step by step how its members
// take up their partitions.
func (s *groupHistory) rounds() []diagnose.GroupRecord {
	var out []diagnose.GroupRecord
	if !s.g.History.Usable() {
		return nil
	}
	for _, r := range s.g.History.Records {
		if len(r.Members) == 0 || r.At.After(s.f.At()) {
			continue
		}
		if n := len(out); n > 0 && (out[n-1].Generation == r.Generation || n == 1 && r.At.Before(s.f.From())) {
			out = out[:n-1]
		}
		out = append(out, r)
	}
	return out
}

func newcomers(a, b diagnose.GroupRecord) int {
	had := idSet(a.Members)
	return len(slices.DeleteFunc(slices.Clone(b.Members), func(m diagnose.RecordMember) bool { return had[m.ID] }))
}

// resize takes over how many partitions of each topic are assigned, and returns the topics
// with a change. With a cooperative assignor, and in a KIP-848 group, fewer are no change:
// a partition is nobody's between two steps of a rebalance.
func resize(sizes map[string]int, r diagnose.GroupRecord) []string {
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
		return n == sizes[topic] || n < sizes[topic] && (r.Protocol == "consumer" || strings.Contains(r.Assignor, "cooperative"))
	})
	maps.Copy(sizes, now)
	return slices.Sorted(maps.Keys(now))
}
