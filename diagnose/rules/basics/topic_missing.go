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
		Conditions: []string{"a consumer group has been Stable for 15 s and no member has a partition, and no topic that they subscribe to is seen to exist; or its members lost all partitions of the topics that they committed to, and its offsets are gone; or a log names an unknown topic"},
		Source:     "measured on 3.9.2: a consumer of a misspelled topic joins and is assigned nothing",
		Explains:   []diagnose.Class{diagnose.ProcessGone, diagnose.RollingDeploy, diagnose.GroupWithoutMembers},
		Provides:   []diagnose.FactSpec{groupFact, reasonFact, {Name: "deleted_topic", Unit: diagnose.UnitText, Meaning: "a topic that the group read until it went", Optional: true}},
	}, Judge: judgeTopicMissing, Covers: deletionCovers, Signs: []diagnose.SignKind{diagnose.SignUnread, diagnose.SignMembersLost}}
}

// deletionCovers lets a deleted topic explain that its group lost members: Kafka Streams shuts down without its
// source topic.
func deletionCovers(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
	_, deleted := cause.Fact("deleted_topic")
	return deleted && cause.Subject == symptom.Subject
}

// idleTime is how long the members of a group may have no partition: a rebalance gives
// them theirs within seconds.
const idleTime = 15 * time.Second

// judgeTopicMissing finds groups whose members read nothing: the topic that they subscribe to
// does not exist, or they may not see it.
func judgeTopicMissing(f *facts.Facts) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		if o, deleted := findDeletedTopic(f, g); deleted {
			out = append(out, o)
			continue
		}

		st, ok := diagnose.LatestState(g)
		if !ok || !g.Reading.OK() || diagnose.GroupStateOf(st) != diagnose.GroupStable || len(st.Members) == 0 || f.OutOfScope(facts.OfGroup(g.ID)) {
			continue
		}

		if g.LagReading.Known() == diagnose.StatusSkipped {
			continue // only its membership was read
		}

		since := st.At
		if last, found := diagnose.LastRecord(g); found && last.At.Before(since) {
			since = last.At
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
			Citations: []diagnose.Citation{facts.Restated(facts.Cite(diagnose.StatePath(g), words, g.Reading))},
			Decides:   "whether the topic that it subscribes to exists, and whether it may read it",
		})
	}

	return out
}

// findDeletedTopic finds a group whose topic went while it read: Kafka deletes the offsets with
// the topic, and the next rebalance has nothing to assign. Nobody can delete the offsets of a
// topic that members subscribe to, and a lost ACL leaves them in place.
func findDeletedTopic(f *facts.Facts, g *diagnose.Group) (diagnose.Outcome, bool) {
	last, committed := diagnose.LastCommit(g)
	if g.LagReading.Status != diagnose.StatusEmpty || !g.History.Usable() || !committed || len(g.Progress.Partitions) > 0 {
		return diagnose.Outcome{}, false
	}

	at, path, lost := diagnose.FindLossOfPartitions(g)
	if !lost || f.At().Sub(at) < idleTime {
		return diagnose.Outcome{}, false
	}

	topic := last.Topic
	seen := fmt.Sprintf("a rebalance at %s left its consumers without partitions", say.Clock(at))
	headline := fmt.Sprintf("Group %s stopped reading: topic %s was probably deleted", g.ID, topic)

	return diagnose.Outcome{
		Answer: diagnose.Yes, Subject: facts.OfGroup(g.ID), At: at, Headline: headline, Past: headline, Urgency: diagnose.ActNow,
		Summary:   say.Upper(seen) + ", and its offsets are gone.",
		Facts:     []diagnose.Fact{diagnose.FactText("group", g.ID), diagnose.FactText("deleted_topic", topic)},
		Citations: []diagnose.Citation{facts.Cite(path, seen, g.History.Reading)},
		Missing:   []string{"the deletion itself"}, Decides: "whether the topic exists",
	}, true
}
