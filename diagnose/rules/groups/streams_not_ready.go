package groups

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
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
			{Name: "to_read", Unit: diagnose.UnitCount, Meaning: "the records in its source topics, which it reads after a reset", Optional: true},
			{Name: "uncreated", Unit: diagnose.UnitText, Meaning: "an internal topic that the brokers did not create", Optional: true},
			{Name: "copies", Unit: diagnose.UnitCount, Meaning: "the replicas that it asks for, where the cluster has fewer brokers", Optional: true},
			{Name: "brokers", Unit: diagnose.UnitCount, Meaning: "the brokers of the cluster"},
			{Name: "joined", Unit: diagnose.UnitText, Meaning: "topics that it reads together, with their partitions", Optional: true},
		},
	}
}

// judgeStreams only answers for Kafka Streams applications.
func judgeStreams(f *Membership) []diagnose.Outcome {
	isStreams := func(g *diagnose.Group) bool { return g.Protocol == "streams" || len(g.Streams) > 0 }
	return f.judgeGroupsWhere(isStreams, func(g *diagnose.Group) diagnose.Outcome { return judgeNotReady(f, g) })
}

// judgeNotReady answers whether a missing or mismatched topic keeps a Streams application from starting.
func judgeNotReady(f *Membership, g *diagnose.Group) diagnose.Outcome {
	st, described := facts.State(g)
	switch {
	case !g.Usable() || !described:
		return diagnose.Blind(diagnose.NeedAdmin, "the group could not be described")
	case groupstate.Of(st) != groupstate.NotReady && (groupstate.Of(st) != groupstate.Empty || f.Evidence.Target.Group == ""):
		return diagnose.Excluded("the group is %s", st.State)
	}

	topics := streamsTopics(g.Streams)
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Past: "Group " + g.ID + " could not start",
		Citations: []diagnose.Citation{facts.Cite(history.StatePath(g), "state "+st.State+", "+say.Plural(len(st.Members), "member", "members"), g.Reading)},
		Facts:     []diagnose.Fact{diagnose.FactText("group", g.ID), diagnose.FactCount("brokers", float64(len(f.Brokers)))},
	}

	absent := topics.filter(func(t diagnose.StreamsTopic) bool { return t.Role == diagnose.StreamsSource && t.Partitions == 0 })
	wrong := topics.filter(func(t diagnose.StreamsTopic) bool { return t.Partitions > 0 && t.Needs > 0 && t.Partitions != t.Needs })
	uneven := topics.findUnevenSources()

	// An instance that meets such a topic ends itself by default, and leaves the group empty.
	// Of one that ran before, topics that merely differ say nothing.
	if ran := g.LagReading.Known() != diagnose.StatusEmpty; groupstate.Of(st) == groupstate.Empty && len(absent)+len(wrong) == 0 && (ran || len(uneven) == 0) {
		return diagnose.Excluded("no instance runs, and nothing is seen to keep one from starting")
	}

	uncreated := topics.filter(func(t diagnose.StreamsTopic) bool { return t.Role != diagnose.StreamsSource && t.Partitions == 0 })
	switch { // in the order in which the coordinator checks them
	case len(absent) > 0:
		o.Headline = fmt.Sprintf("Group %s can't start: %s", g.ID, say.Fitting(len(absent), "topic "+absent.joinNames()+" doesn't exist", "topics "+absent.joinNames()+" don't exist"))
		o.Summary = "It reads nothing until somebody creates " + say.Fitting(len(absent), "it", "them") + ". Kafka won't do that by itself."
		o.Facts = append(o.Facts, diagnose.FactText("absent", absent[0].Topic))
		o.Citations = append(o.Citations, absent.cite(g, "doesn't exist"))
	case len(wrong) > 0:
		t := wrong[0]
		o.Facts = append(o.Facts, countInputs(g, topics)...)
		o.Headline = fmt.Sprintf("Group %s can't start: its topics' partition counts disagree", g.ID)
		o.Summary = fmt.Sprintf("%s has %s and needs %s. Most often somebody added partitions to a topic that it reads.", t.Topic, say.Plural(t.Partitions, "partition", "partitions"), say.Count(t.Needs))
		fact := "internal"

		if g.Protocol != "streams" {
			fact = "outgrown"
			o.Missing = []string{"the application's topology: under the classic protocol only topic names tell"}
		}

		o.Facts = append(o.Facts, diagnose.FactText(fact, t.Topic), diagnose.FactCount("partitions", float64(t.Needs)))
		o.Citations = append(o.Citations, wrong.cite(g, fmt.Sprintf("%s, needs %d", say.Plural(t.Partitions, "partition", "partitions"), t.Needs)))
	case len(uneven) > 0:
		o.Headline = fmt.Sprintf("Group %s can't start: two topics have different numbers of partitions", g.ID)
		o.Summary = fmt.Sprintf("%s. It joins them, so they need the same number.", uneven.describePartitionCounts())
		o.Facts = append(o.Facts, diagnose.FactText("joined", uneven.describePartitionCounts()))
		o.Citations = append(o.Citations, uneven.cite(g, say.Plural(uneven[0].Partitions, "partition", "partitions")))
		o.Missing = []string{"whether the application joins them"}
	case len(uncreated) > 0:
		describeUncreatedTopics(f, g, uncreated, &o)
	default:
		o.Headline = "Group " + g.ID + " isn't ready yet"
		o.Summary = "Its topics are there. It may be starting."
		o.Provisional = true
		o.Decides = "whether it has started in a minute"
	}

	return o
}

// countInputs gives no fact unless the size of every source partition is known.
func countInputs(g *diagnose.Group, ts streamsTopics) []diagnose.Fact {
	var records int64
	for _, t := range ts.filter(func(t diagnose.StreamsTopic) bool { return t.Role == diagnose.StreamsSource }) {
		seen := 0
		for _, p := range g.Progress.Partitions {
			if p.Topic == t.Topic && p.Start >= 0 && p.End >= p.Start {
				seen = seen + 1
				records = records + p.End - p.Start
			}
		}

		if seen < t.Partitions {
			return nil
		}
	}

	return []diagnose.Fact{diagnose.FactCount("to_read", float64(records))}
}

// describeUncreatedTopics completes the card for internal topics that the brokers should have created.
func describeUncreatedTopics(f *Membership, g *diagnose.Group, ts streamsTopics, o *diagnose.Outcome) {
	t := ts[0]
	o.Headline = fmt.Sprintf("Group %s can't start: Kafka has not created its internal topics", g.ID)
	o.Facts = append(o.Facts, diagnose.FactText("uncreated", t.Topic))
	o.Citations = append(o.Citations, ts.cite(g, "doesn't exist"))

	if brokers := len(f.Brokers); t.Copies > brokers && brokers > 0 {
		o.Summary = fmt.Sprintf("It asks for %d replicas of each, and the cluster has %s.", t.Copies, say.Plural(brokers, "broker", "brokers"))
		o.Facts = append(o.Facts, diagnose.FactCount("copies", float64(t.Copies)))
		return
	}

	o.Summary = fmt.Sprintf("%s missing. The application may lack the Create ACL.", say.Fitting(len(ts), ts.joinNames()+" is", ts.joinNames()+" are"))
	o.Provisional = true
	o.Decides = "whether they are there in a minute"
}

type streamsTopics []diagnose.StreamsTopic

func (ts streamsTopics) filter(fits func(diagnose.StreamsTopic) bool) streamsTopics {
	var out streamsTopics
	for _, t := range ts {
		if fits(t) {
			out = append(out, t)
		}
	}
	return out
}

// findUnevenSources returns the source topics of the first subtopology in which their partition counts differ.
func (ts streamsTopics) findUnevenSources() streamsTopics {
	for _, first := range ts {
		same := ts.filter(func(t diagnose.StreamsTopic) bool { return t.Part == first.Part && t.Role == diagnose.StreamsSource })
		if slices.ContainsFunc(same, func(t diagnose.StreamsTopic) bool { return t.Partitions != same[0].Partitions }) {
			return same
		}
	}
	return nil
}

func (ts streamsTopics) joinNames() string {
	var out []string
	for _, t := range ts {
		out = append(out, t.Topic)
	}
	return say.Some(out, len(out))
}

func (ts streamsTopics) describePartitionCounts() string {
	const most = 3
	var out []string
	for _, t := range ts[:min(most, len(ts))] {
		out = append(out, fmt.Sprintf("%s has %s", t.Topic, say.Plural(t.Partitions, "partition", "partitions")))
	}
	return strings.Join(out, ", ")
}

// cite says what is wrong with the first of them.
func (ts streamsTopics) cite(g *diagnose.Group, words string) diagnose.Citation {
	i := slices.Index(g.Streams, ts[0])
	return facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("streams[%d]", i)), ts[0].Topic+": "+words, g.Reading)
}
