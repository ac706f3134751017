package lookup

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// The answers about partitions: who holds them, how far they are read, and where their replicas are.

// isAsked reports whether the question is about a partition.
func (r reader) isAsked(partition diagnose.TopicPartition) bool {
	topic := cmp.Or(r.Target.Topic, r.Topic)
	return (topic == "" || partition.Topic == topic) && (r.Partition == nil || partition.Partition == *r.Partition)
}

// hasPartition reports whether the partition that is asked about may exist.
func (r reader) hasPartition() bool {
	topics := []string{cmp.Or(r.Target.Topic, r.Topic)}
	if topics[0] == "" && len(r.Overview.Groups) == 1 {
		topics = r.Overview.Groups[0].Topics
	}

	listed := richtext.Without(r.Overview.Topics, func(t diagnose.ListedTopic) bool { return !slices.Contains(topics, t.Name) })
	hasIt := func(t diagnose.ListedTopic) bool { return int(*r.Partition) < t.Partitions }

	return *r.Partition >= 0 && (len(listed) == 0 || slices.ContainsFunc(listed, hasIt))
}

// nameAsked names the partitions that the question is about.
func (r reader) nameAsked() string {
	topic := clean(cmp.Or(r.Target.Topic, r.Topic))

	switch {
	case r.Partition != nil && topic != "":
		return fmt.Sprintf("%s-%d", topic, *r.Partition)
	case r.Partition != nil:
		return fmt.Sprintf("partition %d of %s", *r.Partition, r.subject())
	}

	return "the partitions of " + r.subject()
}

// listHolders names the consumer of each partition, in the target group or in all that read the target topic.
func (r reader) listHolders() reply {
	if r.Target.Group == "" && r.Target.Topic == "" {
		return reply{title: "Of which topic or group?", sentences: []string{"Add its name to the question."}, outcome: Unnamed}
	}

	var lines, holders, caveats []string
	for i := range r.Groups {
		group := &r.Groups[i]
		if r.hides(diagnose.SubjectGroup, group.ID) {
			continue
		}

		now, _ := diagnose.LastSnapshot(group)
		for _, member := range now.Members {
			member.Partitions = richtext.Without(member.Partitions, func(p diagnose.TopicPartition) bool { return !r.isAsked(p) })
			if len(member.Partitions) > 0 {
				holders = append(holders, r.nameMember(member)+" (group "+clean(group.ID)+")")
				lines = append(lines, describeAssignment(member)+": "+holders[len(holders)-1])
			}
		}

		if why := explainNoHolder(group, now); why != "" {
			caveats = append(caveats, "Group "+clean(group.ID)+" "+why+".")
		}
	}

	answer := reply{sentences: append(richtext.First(3, caveats), r.explainUnlistedGroups()), lists: []list{{"Consumers", lines}}}
	if len(holders) > 0 && len(r.PodList) == 0 {
		answer.sentences = append(answer.sentences, "I see no pods: their names come from kube-state-metrics, through Prometheus.")
	}

	switch len(holders) {
	case 0:
		answer.title = "I see no consumer " + when(r.Target.Group != "", "of "+r.subject()+" ") + "that has " + r.nameAsked()
	case 1:
		answer.title = holders[0] + " has " + r.nameAsked()
		if r.Partition != nil {
			answer.lists = nil
		}
	default:
		answer.title = say.Count(len(holders)) + " consumers have " + r.nameAsked()
	}

	return answer
}

// explainNoHolder says why a group's assignment may not show. It is empty for one that has its partitions.
func explainNoHolder(group *diagnose.Group, now diagnose.GroupSnapshot) string {
	switch {
	case !group.OK():
		return "couldn't be described"
	case len(now.Members) == 0:
		return "has no members"
	case diagnose.GroupStateOf(now).IsRebalancing():
		return "is rebalancing, so its partitions may be between owners"
	}

	return ""
}

// listOffsets gives a group's lag, in all and by partition.
func (r reader) listOffsets(group *diagnose.Group) reply {
	if !group.Progress.Usable() {
		return cantRead("the offsets of "+r.subject(), group.Progress.Reading)
	}

	asked := map[string]diagnose.PartitionProgress{}
	for _, partition := range group.Progress.Partitions {
		if r.isAsked(partition.TopicPartition) {
			asked[partition.Name()] = partition
		}
	}

	measured := richtext.Without(progress.Lines(r.facts, diagnose.Finding{}), func(line diagnose.PartitionLine) bool {
		_, isAsked := asked[line.Partition]
		return !isAsked
	})
	if len(measured) == 0 {
		return reply{title: "I see no offsets for " + r.nameAsked(), outcome: Unseen}
	}

	slices.SortStableFunc(measured, func(a, b diagnose.PartitionLine) int { return cmp.Compare(b.Waiting, a.Waiting) })

	var lines []string
	var lastCommit time.Time
	for i, line := range wording.PartitionLines(measured) {
		partition := asked[measured[i].Partition]
		lines = append(lines, dotted(spellTimes(line), describeOffsets(partition)))

		if partition.CommitAt.After(lastCommit) {
			lastCommit = partition.CommitAt
		}
	}

	answer := r.sumLag(measured, group.Progress.Rest)
	answer.lists = []list{{wording.TitlePartitions, lines}}

	committed := say.Upper(r.subject()) + " last committed at " + say.Clock(lastCommit) + ", " + say.Span(r.At.Sub(lastCommit)) + " ago"
	if lastCommit.IsZero() {
		committed = "I can't see when " + r.subject() + " last committed"
	}

	if r.Kind == question.LastCommit {
		answer.title, committed = committed, answer.title
	}

	answer.sentences = append(answer.sentences, say.Sentence(committed))
	return answer
}

// spellTimes writes a line as text, from which its moments can be read again.
func spellTimes(line richtext.Rich) (text string) {
	for _, span := range line {
		text += cmp.Or(when(!span.Time.IsZero(), say.Clock(span.Time)), span.Text)
	}
	return text
}

func describeOffsets(partition diagnose.PartitionProgress) string {
	if partition.Committed < 0 {
		return "never committed"
	}
	return fmt.Sprintf("committed offset %d", partition.Committed)
}

// sumLag adds partitions up. rest are those of a large group that aren't listed.
func (r reader) sumLag(measured []diagnose.PartitionLine, rest diagnose.ProgressRest) reply {
	var lag int64
	var gains float64
	var behind, stuck, unknown int
	hasTrend := rest.Partitions == 0

	for _, line := range measured {
		lag += line.Waiting
		behind = max(behind, line.BehindSeconds)
		hasTrend = hasTrend && line.Gains != nil

		if line.Gains != nil {
			gains += *line.Gains
		}
		if !line.StillSince.IsZero() {
			stuck++
		}
		if line.LagUnknown {
			unknown++
		}
	}

	answer := reply{title: say.Upper(r.subject()) + " has a lag of "}
	isWholeGroup := r.Partition == nil && r.Topic == ""
	if isWholeGroup {
		lag += rest.Waiting
	}
	if unknown > 0 || (!isWholeGroup && r.Partition == nil && rest.Partitions > 0) {
		answer.title += "at least "
	}

	answer.title += say.Count(lag)
	if !isWholeGroup {
		answer.title += " in " + cmp.Or(when(r.Partition != nil, r.nameAsked()), "topic "+clean(r.Topic))
	}

	// Lag goes up and down with each commit, by about as much as a group that keeps up has.
	noise := 1.0
	if behind < 15 {
		noise = max(60, 2*float64(lag))
	}

	answer.sentences = []string{
		when(lag > 0 && behind > 0, "The oldest unread record is "+say.Span(time.Duration(behind)*time.Second)+" old."),
		when(hasTrend && gains >= noise, "The lag grows by "+say.Count(gains)+" a minute."),
		when(hasTrend && gains <= -noise, "The lag shrinks by "+say.Count(-gains)+" a minute."),
		when(hasTrend && math.Abs(gains) < noise, "The lag is about steady."),
		when(!hasTrend, "I have no trend for it."),
		when(stuck > 0, say.Plural(stuck, "partition is", "partitions are")+" stuck."),
	}

	return answer
}

func when(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// listAskedReplicas returns the partitions that the question is about, without those of private topics.
func (r reader) listAskedReplicas() []diagnose.FaultyPartition {
	return richtext.Without(r.Overview.Replicas, func(p diagnose.FaultyPartition) bool {
		return !r.isAsked(p.TopicPartition) || r.hides(diagnose.SubjectTopic, p.Topic)
	})
}

// listLeaders gives each partition's leader and replicas.
func (r reader) listLeaders() reply {
	if r.Target.Group == "" && r.Target.Topic == "" {
		return r.listBrokers()
	}

	partitions := richtext.Without(r.listAskedReplicas(), func(p diagnose.FaultyPartition) bool {
		return p.Topic == "__consumer_offsets" && r.Target.Topic == ""
	})

	var leaders []int32
	for _, p := range partitions {
		leaders = append(leaders, p.Leader)
	}

	leaders = slices.Compact(slices.Sorted(slices.Values(leaders)))
	answer := reply{lists: []list{{wording.TitlePartitions, describeReplicas(partitions)}}}

	switch {
	case len(leaders) == 0:
		return reply{title: "I don't see " + r.nameAsked(), outcome: Unseen}
	case leaders[0] < 0:
		answer.title = "A leader is missing for " + r.nameAsked()
	default:
		answer.title = say.Upper(nameIDs("broker", leaders)) + say.Fitting(len(leaders), " leads ", " lead ") + r.nameAsked()
	}

	return answer
}

// listLackingReplicas names the partitions that are offline or under-replicated.
func (r reader) listLackingReplicas() reply {
	asked := r.listAskedReplicas()
	lacking := richtext.Without(asked, func(p diagnose.FaultyPartition) bool {
		return p.Leader >= 0 && len(p.InSync) >= len(p.Replicas)
	})

	if len(lacking) == 0 {
		return reply{title: fmt.Sprintf("No partition of %s is offline or under-replicated, of the %s that I see", r.subject(), say.Count(len(asked)))}
	}

	var offline, belowMin int
	for _, p := range lacking {
		if p.Leader < 0 {
			offline++
		} else if len(p.InSync) < p.MinInSync {
			belowMin++
		}
	}

	slices.SortStableFunc(lacking, func(a, b diagnose.FaultyPartition) int { return cmp.Compare(countLive(a), countLive(b)) })

	return reply{
		title: fmt.Sprintf("Of the %s partitions of %s, %s offline and %s under-replicated", say.Count(len(asked)), r.subject(),
			say.Plural(offline, "is", "are"), say.Plural(len(lacking)-offline, "is", "are")),
		sentences: []string{
			when(belowMin > 0, say.Plural(belowMin, "is", "are")+" below min.insync.replicas, so writes with acks=all fail there."),
			r.describeMissingBrokers(),
			explainReading(r.Overview.SettingsReading),
		},
		lists: []list{{wording.TitlePartitions, describeReplicas(lacking)}},
	}
}

// countLive counts the replicas that serve a partition. One without a leader keeps its last ISR, which serves nothing.
func countLive(p diagnose.FaultyPartition) int {
	if p.Leader < 0 {
		return 0
	}
	return len(p.InSync)
}

func describeReplicas(partitions []diagnose.FaultyPartition) (lines []string) {
	for _, p := range partitions {
		lines = append(lines, clean(p.Name())+": "+dotted(
			cmp.Or(when(p.Leader < 0, "no leader"), fmt.Sprint("leader ", p.Leader)),
			nameIDs("replica", p.Replicas),
			when(len(p.InSync) > 0, nameIDs("in-sync replica", p.InSync)),
			when(p.MinInSync > 0, fmt.Sprint("min.insync.replicas=", p.MinInSync)),
		))
	}

	return lines
}
