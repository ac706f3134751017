package groups

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func streamsNotReadyRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.StreamsNotReady,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"the group is of the streams protocol, and is NotReady; or it is empty, as its instances end themselves",
			"a topic that the application reads doesn't exist; or one of its internal topics has the wrong number of partitions, or doesn't exist; or topics that it reads together differ in partitions",
			"or a classic group is empty, its input topic has grown, and a topic named like its changelog or repartition topic has not",
		},
		Corroboration: []string{"the topic that is wrong is seen: that two topics are joined is not"},
		Source:        "KIP-1071; InternalTopicManager of the group coordinator; measured on 4.4.0",
		Explains:      []diagnose.Class{diagnose.LagStableGroup, diagnose.RebalanceStorm, diagnose.UnownedPartition, diagnose.ProcessGone, diagnose.CrashLoop},
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group, which is the application.id"},
			{Name: "absent", Unit: diagnose.UnitText, Meaning: "a topic that it reads and that doesn't exist", Optional: true},
			{Name: "internal", Unit: diagnose.UnitText, Meaning: "an internal topic with the wrong number of partitions", Optional: true},
			{Name: "outgrown", Unit: diagnose.UnitText, Meaning: "the same under the classic group protocol", Optional: true},
			{Name: "partitions", Unit: diagnose.UnitCount, Meaning: "how many that one must have", Optional: true},
			{Name: "uncreated", Unit: diagnose.UnitText, Meaning: "an internal topic that the brokers did not create", Optional: true},
			{Name: "copies", Unit: diagnose.UnitCount, Meaning: "the replicas that it asks for, where the cluster has fewer brokers", Optional: true},
			{Name: "brokers", Unit: diagnose.UnitCount, Meaning: "the brokers of the cluster"},
			{Name: "joined", Unit: diagnose.UnitText, Meaning: "topics that it reads together, with their partitions", Optional: true},
		},
	}
}

// judgeStreams answers, for each Kafka Streams application, whether a topic keeps it from starting. Other groups get no
// answer.
func judgeStreams(f *Membership) []diagnose.Outcome {
	isStreams := func(g *diagnose.Group) bool { return g.Protocol == "streams" || len(g.Streams) > 0 }
	return f.judgeGroupsWhere(isStreams, func(g *diagnose.Group) diagnose.Outcome { return judgeNotReady(f, g) })
}

// judgeNotReady answers whether a missing or mismatched topic keeps a Streams application from starting.
func judgeNotReady(f *Membership, group *diagnose.Group) diagnose.Outcome {
	state, described := diagnose.LatestState(group)
	if !group.Usable() || !described {
		return diagnose.Blind(diagnose.NeedAdmin, "the group could not be described")
	}

	// By default a Streams instance shuts down if a topic is missing or has the wrong size. So an empty group may have
	// this trouble too.
	isEmpty := diagnose.GroupStateOf(state) == diagnose.GroupEmpty
	mayHaveGivenUp := isEmpty && f.Evidence.Target.Group != ""
	if diagnose.GroupStateOf(state) != diagnose.GroupNotReady && !mayHaveGivenUp {
		return diagnose.Excluded("the group is %s", state.State)
	}

	topics := streamsTopics(group.Streams)
	absent := topics.filter(func(t diagnose.StreamsTopic) bool {
		return t.Role == diagnose.StreamsSource && t.Partitions == 0
	})
	missized := topics.filter(func(t diagnose.StreamsTopic) bool {
		return t.Partitions > 0 && t.Needs > 0 && t.Partitions != t.Needs
	})
	uncreated := topics.filter(func(t diagnose.StreamsTopic) bool {
		return t.Role != diagnose.StreamsSource && t.Partitions == 0
	})
	uneven := topics.findUnevenSources()

	// If the application has run before, source topics with different partition counts aren't what stops it.
	ranBefore := group.LagReading.Known() != diagnose.StatusEmpty
	hasObstacle := len(absent)+len(missized) > 0 || (len(uneven) > 0 && !ranBefore)
	if isEmpty && !hasObstacle {
		return diagnose.Excluded("no instance runs, and nothing is seen to keep one from starting")
	}

	words := "state " + state.State + ", " + say.Plural(len(state.Members), "member", "members")
	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Past:      "Group " + group.ID + " could not start",
		Citations: []diagnose.Citation{facts.Cite(diagnose.StatePath(group), words, group.Reading)},
		Facts: []diagnose.Fact{
			diagnose.FactText("group", group.ID),
			diagnose.FactCount("brokers", float64(len(f.Brokers))),
		},
	}

	switch { // in the order in which the coordinator checks them
	case len(absent) > 0:
		describeAbsentSources(group, absent, &outcome)
	case len(missized) > 0:
		describeMissizedTopics(group, missized, &outcome)
	case len(uneven) > 0:
		describeUnevenSources(group, uneven, &outcome)
	case len(uncreated) > 0:
		describeUncreatedTopics(f, group, uncreated, &outcome)
	default:
		outcome.Headline = "Group " + group.ID + " isn't ready yet"
		outcome.Summary = "Its topics are there. It may be starting."
		outcome.Provisional = true
		outcome.Decides = "whether it has started in a minute"
	}

	return outcome
}

// describeAbsentSources writes the headline and summary for a Kafka Streams application that can't start because topics
// that it reads don't exist.
func describeAbsentSources(group *diagnose.Group, absent streamsTopics, outcome *diagnose.Outcome) {
	names := absent.joinNames()
	problem := say.Fitting(len(absent), "topic "+names+" doesn't exist", "topics "+names+" don't exist")

	outcome.Headline = fmt.Sprintf("Group %s can't start: %s", group.ID, problem)
	outcome.Summary = "It reads nothing until somebody creates " + say.Fitting(len(absent), "it", "them") +
		". Kafka won't do that by itself."
	outcome.Facts = append(outcome.Facts, diagnose.FactText("absent", absent[0].Topic))
	outcome.Citations = append(outcome.Citations, absent.cite(group, "doesn't exist"))
}

// describeMissizedTopics writes the headline and summary for a Kafka Streams application that can't start because its
// internal topics have the wrong number of partitions.
func describeMissizedTopics(group *diagnose.Group, missized streamsTopics, outcome *diagnose.Outcome) {
	topic := missized[0]
	partitions := say.Plural(topic.Partitions, "partition", "partitions")

	outcome.Headline = fmt.Sprintf("Group %s can't start: its topics' partition counts disagree", group.ID)
	outcome.Summary = fmt.Sprintf("%s has %s and needs %s. Most often somebody added partitions to a topic that it reads.",
		topic.Topic, partitions, say.Count(topic.Needs))
	outcome.Citations = append(outcome.Citations, missized.cite(group, fmt.Sprintf("%s, needs %d", partitions, topic.Needs)))

	factName := "internal"
	if group.Protocol != "streams" {
		factName = "outgrown"
		outcome.Missing = []string{"the application's topology: under the classic protocol only topic names tell"}
	}

	outcome.Facts = append(outcome.Facts,
		diagnose.FactText(factName, topic.Topic),
		diagnose.FactCount("partitions", float64(topic.Needs)),
	)
}

// describeUnevenSources writes the headline and summary for a Kafka Streams application that can't start because it
// joins topics with different numbers of partitions.
func describeUnevenSources(group *diagnose.Group, uneven streamsTopics, outcome *diagnose.Outcome) {
	counts := uneven.describePartitionCounts()
	partitions := say.Plural(uneven[0].Partitions, "partition", "partitions")

	outcome.Headline = fmt.Sprintf("Group %s can't start: two topics have different numbers of partitions", group.ID)
	outcome.Summary = counts + ". It joins them, so they need the same number."
	outcome.Facts = append(outcome.Facts, diagnose.FactText("joined", counts))
	outcome.Citations = append(outcome.Citations, uneven.cite(group, partitions))
	outcome.Missing = []string{"whether the application joins them"}
}

// describeUncreatedTopics writes the headline and summary for a Kafka Streams application that can't start because the
// brokers haven't created its internal topics.
func describeUncreatedTopics(f *Membership, group *diagnose.Group, uncreated streamsTopics, outcome *diagnose.Outcome) {
	topic := uncreated[0]

	outcome.Headline = fmt.Sprintf("Group %s can't start: Kafka has not created its internal topics", group.ID)
	outcome.Facts = append(outcome.Facts, diagnose.FactText("uncreated", topic.Topic))
	outcome.Citations = append(outcome.Citations, uncreated.cite(group, "doesn't exist"))

	if brokers := len(f.Brokers); topic.Copies > brokers && brokers > 0 {
		outcome.Summary = fmt.Sprintf("It asks for %d replicas of each, and the cluster has %s.",
			topic.Copies, say.Plural(brokers, "broker", "brokers"))
		outcome.Facts = append(outcome.Facts, diagnose.FactCount("copies", float64(topic.Copies)))
		return
	}

	names := uncreated.joinNames()
	outcome.Summary = say.Fitting(len(uncreated), names+" is", names+" are") +
		" missing. The application may lack the Create ACL."
	outcome.Provisional = true
	outcome.Decides = "whether they are there in a minute"
}

// streamsTopics are topics of a Streams application: those that it reads, and its internal ones.
type streamsTopics []diagnose.StreamsTopic

func (ts streamsTopics) filter(keep func(diagnose.StreamsTopic) bool) streamsTopics {
	var kept streamsTopics
	for _, topic := range ts {
		if keep(topic) {
			kept = append(kept, topic)
		}
	}
	return kept
}

// findUnevenSources looks for a Kafka Streams subtopology whose source topics have different partition counts, which
// can keep the application from starting if the topics must be co-partitioned. It returns the source topics of the
// first such subtopology, or nil.
func (ts streamsTopics) findUnevenSources() streamsTopics {
	for _, topic := range ts {
		sources := ts.filter(func(t diagnose.StreamsTopic) bool {
			return t.Part == topic.Part && t.Role == diagnose.StreamsSource
		})

		differs := func(t diagnose.StreamsTopic) bool { return t.Partitions != sources[0].Partitions }
		if slices.ContainsFunc(sources, differs) {
			return sources
		}
	}

	return nil
}

func (ts streamsTopics) joinNames() string {
	var names []string
	for _, topic := range ts {
		names = append(names, topic.Topic)
	}
	return say.Some(names, len(names))
}

func (ts streamsTopics) describePartitionCounts() string {
	const maxNamed = 3
	var counts []string
	for _, topic := range ts[:min(maxNamed, len(ts))] {
		counts = append(counts, fmt.Sprintf("%s has %s", topic.Topic, say.Plural(topic.Partitions, "partition", "partitions")))
	}
	return strings.Join(counts, ", ")
}

// cite returns a line of evidence for a finding that a Kafka Streams application can't start work because of its source
// or internal topics. The line names only the first of these topics, followed by words, which say what is wrong with
// that topic, such as "doesn't exist".
func (ts streamsTopics) cite(g *diagnose.Group, words string) diagnose.Citation {
	i := slices.Index(g.Streams, ts[0])
	return facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("streams[%d]", i)), ts[0].Topic+": "+words, g.Reading)
}
