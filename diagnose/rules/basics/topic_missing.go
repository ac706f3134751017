package basics

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func topicMissingRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class:      diagnose.TopicMissing,
		Needs:      []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{"a consumer group has been Stable for 15 s and no member has a partition, and no topic that they subscribe to is seen to exist; or a log names an unknown topic"},
		Source:     "measured on 3.9.2: a consumer of a misspelled topic joins and is assigned nothing",
		Provides:   []diagnose.FactSpec{groupFact, reasonFact},
	}, Judge: judgeTopicMissing}
}

// idleTime is how long the members of a group may have no partition: a rebalance gives
// them theirs within seconds.
const idleTime = 15 * time.Second

// judgeTopicMissing finds groups whose members read nothing: the topic that they subscribe to
// does not exist, or they may not see it.
func judgeTopicMissing(f *facts.Facts) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		st, ok := facts.State(g)
		if !ok || !g.Reading.OK() || st.State != "Stable" || len(st.Members) == 0 || f.OutOfScope(facts.OfGroup(g.ID)) {
			continue
		}
		if g.LagReading.Known() == diagnose.StatusSkipped {
			continue // only its membership was read
		}
		since := st.At
		if n := len(g.History.Records); n > 0 && g.History.Records[n-1].At.Before(since) {
			since = g.History.Records[n-1].At
		}
		busy := slices.ContainsFunc(st.Members, func(m diagnose.Member) bool { return len(m.Partitions) > 0 })
		exists := slices.ContainsFunc(g.Progress.Topics, func(t diagnose.TopicProgress) bool { return t.Subscribers != 0 })
		// Connect workers and schema registries form groups too, and share no partitions.
		if busy || exists || !slices.Contains([]string{"", "consumer", "share", "streams"}, g.ProtocolType) || f.At().Sub(since) < idleTime {
			continue
		}
		words := say.Fitting(len(st.Members), "Its only consumer has no partition", "None of its "+say.Count(len(st.Members))+" consumers has a partition")
		out = append(out, diagnose.Outcome{
			Answer:  diagnose.Yes,
			Subject: facts.OfGroup(g.ID), Headline: "Group " + g.ID + " has no partitions assigned", Urgency: diagnose.Today,
			Summary: words + ". Its topic doesn't exist, or an ACL hides it.", Missing: []string{"what it subscribes to"},
			Facts:     []diagnose.Fact{diagnose.FactText("group", g.ID)},
			Citations: []diagnose.Citation{facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("snapshots[%d]", len(g.Snapshots)-1)), words, g.Reading)},
			Decides:   "whether the topic that it subscribes to exists, and whether it may read it",
		})
	}
	return out
}
