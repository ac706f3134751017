package lookup

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The lists of groups and topics.

// listAskedGroups returns the groups that read the target topic, that the target broker coordinates, or else all.
func (r reader) listAskedGroups() []diagnose.ListedGroup {
	return richtext.Without(r.Overview.Groups, func(g diagnose.ListedGroup) bool {
		readsOtherTopics := r.Target.Topic != "" && !slices.Contains(g.Topics, r.Target.Topic)
		isElsewhere := r.Target.Broker != nil && g.Coordinator != *r.Target.Broker

		return readsOtherTopics || isElsewhere || r.hides(diagnose.SubjectGroup, g.ID)
	})
}

// countGroups words the number of the groups that the question is about, as in "3 groups that read topic orders".
func (r reader) countGroups(groups []diagnose.ListedGroup) string {
	count := say.Plural(len(groups), "group", "groups")

	switch {
	case r.Target.Topic != "":
		return count + say.Fitting(len(groups), " that reads ", " that read ") + r.subject()
	case r.Target.Broker != nil:
		return count + " that " + r.subject() + " coordinates"
	}

	return count
}

// explainUnlistedGroups says why groups may be missing from an answer. It is empty where none is.
func (r reader) explainUnlistedGroups() string {
	isHidden := func(g diagnose.ListedGroup) bool { return r.hides(diagnose.SubjectGroup, g.ID) }
	return say.Join(
		explainReading(r.GroupsReading),
		when(slices.ContainsFunc(r.Overview.Groups, isHidden), "Private teams' groups are left out."),
	)
}

// answerWithGroups lists groups below a direct answer.
func (r reader) answerWithGroups(title string, groups []diagnose.ListedGroup, sentences ...string) reply {
	if !r.GroupsReading.Usable() {
		return cantRead("the groups", r.GroupsReading)
	}

	return reply{title: title, sentences: append(sentences, r.explainUnlistedGroups()), lists: []list{{"Groups", describeGroups(groups)}}}
}

func describeGroups(groups []diagnose.ListedGroup) (lines []string) {
	for _, g := range groups {
		lines = append(lines, clean(g.ID)+": "+dotted(
			cmp.Or(when(g.Lag < 0, "lag unknown"), "lag "+say.Count(g.Lag)),
			string(g.State),
			when(g.Members > 0, say.Plural(g.Members, "member", "members")),
			cmp.Or(protocolNames[g.Protocol], clean(g.Protocol)),
			when(g.ClassicMembers > 0, say.Plural(g.ClassicMembers, "classic member", "classic members")),
			fmt.Sprint("coordinator ", g.Coordinator),
		))
	}

	return lines
}

func (r reader) listGroups() reply {
	groups := r.listAskedGroups()
	return r.answerWithGroups("I see "+r.countGroups(groups), groups)
}

func (r reader) listGroupsByLag() reply {
	groups := r.listAskedGroups()
	slices.SortStableFunc(groups, func(a, b diagnose.ListedGroup) int { return cmp.Compare(b.Lag, a.Lag) })

	title := "I see no lag in " + r.countGroups(groups)
	if len(groups) > 0 && groups[0].Lag > 0 {
		title = fmt.Sprintf("Of %s, %s has the most lag: %s", r.countGroups(groups), clean(groups[0].ID), say.Count(groups[0].Lag))
	}

	isUnknown := len(groups) > 0 && groups[len(groups)-1].Lag < 0
	return r.answerWithGroups(title, groups,
		when(isUnknown, "I couldn't read the lag of all."),
		when(r.Target.Topic != "", "A group's lag is that in all its topics."),
	)
}

// listClassicGroups names the consumer groups that have yet to move to KIP-848. Other kinds, such as the workers of
// Kafka Connect, can't.
func (r reader) listClassicGroups() reply {
	all := richtext.Without(r.listAskedGroups(), func(g diagnose.ListedGroup) bool { return g.ProtocolType != "consumer" })
	classic := richtext.Without(all, func(g diagnose.ListedGroup) bool {
		return protocolNames[g.Protocol] != "classic" && g.ClassicMembers == 0
	})
	moved := richtext.Without(all, func(g diagnose.ListedGroup) bool { return g.Protocol != "consumer" || g.ClassicMembers > 0 })

	title := fmt.Sprintf("Of %s of consumers, %s the classic protocol, and %s the new consumer protocol",
		r.countGroups(all), say.Plural(len(classic), "still uses", "still use"), say.Plural(len(moved), "uses", "use"))

	answer := r.answerWithGroups(title, nil, when(len(classic) > 0, migrationHint))
	answer.lists = []list{{"On the classic protocol", describeGroups(classic)}, {"On the consumer protocol", describeGroups(moved)}}

	return answer
}

// listUnstableGroups names the groups that are rebalancing, or have no members.
func (r reader) listUnstableGroups() reply {
	all := r.listAskedGroups()
	empty := richtext.Without(all, func(g diagnose.ListedGroup) bool { return g.State != diagnose.GroupEmpty })
	rebalancing := richtext.Without(all, func(g diagnose.ListedGroup) bool { return g.State == "" || !g.State.IsRebalancing() })

	title := fmt.Sprintf("Of %s, %s rebalancing at this moment, and %s no members",
		r.countGroups(all), say.Plural(len(rebalancing), "is", "are"), say.Plural(len(empty), "has", "have"))

	return r.answerWithGroups(title, slices.Concat(rebalancing, empty))
}

// listTopics describes the target topic, those that the target group reads, or else all.
func (r reader) listTopics() reply {
	var read []string
	if r.Target.Group != "" && len(r.Overview.Groups) > 0 {
		read = r.Overview.Groups[0].Topics
	}

	var lines []string
	var size string
	for _, topic := range r.Overview.Topics {
		isOther := (r.Target.Topic != "" && topic.Name != r.Target.Topic) || (r.Target.Group != "" && !slices.Contains(read, topic.Name))
		if !isOther && !r.hides(diagnose.SubjectTopic, topic.Name) {
			size = say.Plural(topic.Partitions, "partition", "partitions") + fmt.Sprint(" and replication factor ", topic.Replicas)
			lines = append(lines, clean(topic.Name)+": "+size)
		}
	}

	count := say.Plural(len(lines), "topic", "topics")
	switch {
	case r.Target.Topic != "" && size == "":
		return cantRead(r.subject(), r.TargetReading)
	case r.Target.Topic != "":
		return reply{title: say.Upper(r.subject()) + " has " + size}
	case r.Target.Group != "":
		return reply{title: say.Upper(r.subject()) + " reads or has read " + count, lists: []list{{"Topics", lines}}}
	}

	return reply{title: "I see " + count, lists: []list{{"Topics", lines}}}
}
