package basics

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func noCoordinatorRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.NoCoordinator,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"the group's partition of __consumer_offsets has no leader; provisional while its leader is loading it",
			"or its leader answers NOT_COORDINATOR (every broker, where an ACL hides that topic); provisional until it has done so for " + say.Span(health.LongestHandover),
			"or that topic doesn't exist, and offsets.topic.replication.factor exceeds the number of brokers",
		},
		Source: "the leader of a group's partition is its coordinator; measured on 3.9.2 with one broker and the default replication factor. Read in Kafka 4's CoordinatorRuntime: a partition that fails to load answers NOT_COORDINATOR, and ListGroups omits its groups",
		Provides: []diagnose.FactSpec{
			{Name: "brokers", Unit: diagnose.UnitCount, Meaning: "the number of brokers, where they are too few", Optional: true},
			{Name: "replicas", Unit: diagnose.UnitCount, Meaning: "offsets.topic.replication.factor, where it exceeds them", Optional: true},
			{Name: "refusal", Unit: diagnose.UnitText, Meaning: "brief or lasting, where the coordinator answers NOT_COORDINATOR", Optional: true},
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the leader that answers so", Optional: true},
			{Name: "partition", Unit: diagnose.UnitText, Meaning: "the partition of __consumer_offsets that it doesn't serve", Optional: true},
		},
	}, Judge: judgeNoCoordinator, Errors: isCoordinatorError, Signs: append([]diagnose.SignKind{diagnose.SignNoCoordinator, diagnose.SignRequestErrors}, stopSigns...)}
}

// isCoordinatorError includes the brokers' own attempts to create __consumer_offsets.
func isCoordinatorError(_, code string) bool {
	return strings.HasPrefix(code, "COORDINATOR_") || code == "INVALID_REPLICATION_FACTOR"
}

func judgeNoCoordinator(f *facts.Facts) []diagnose.Outcome {
	c := f.Evidence.Basics.NoCoordinator
	read := f.Evidence.Basics.Partitions.Reading
	if c == nil || !read.Usable() {
		return nil
	}

	o := diagnose.Outcome{Answer: diagnose.Yes, Subject: SubjectCluster(f), Urgency: health.CoordinatorUrgency(f, *c), Past: "Groups had no coordinator"}
	if id := f.Evidence.Target.Group; id != "" {
		o.Subject = facts.OfGroup(id)
		o.Headline = "Group " + id + " has no coordinator"
		o.Past = "Group " + id + " had no coordinator"
	}

	var seen string
	effect := "Consumers can neither join nor commit."

	switch c.Reason {
	case diagnose.CoordinatorUncreated:
		seen = fmt.Sprintf("__consumer_offsets can't be created: it needs %d replicas, and the cluster has %s", c.Replicas, say.Plural(c.Brokers, "broker", "brokers"))
		o.Facts = []diagnose.Fact{diagnose.FactCount("brokers", float64(c.Brokers)), diagnose.FactCount("replicas", float64(c.Replicas))}
	case diagnose.CoordinatorLoading:
		seen = fmt.Sprintf("__consumer_offsets-%d isn't loaded yet", c.Partition)
		o.Provisional = true
		o.Decides = "whether the coordinator answers in a minute"
	case diagnose.CoordinatorRefusing:
		seen = describeRefusal(*c)
		o.Facts = listRefusalFacts(*c)

		if health.MayBeHandover(*c) {
			effect = "This is provisional: a change of leader looks the same for a moment. If it lasts, consumers can neither join nor commit."
			o.Headline = say.Upper(o.Subject) + " may lack a coordinator"
			o.Provisional = true
			o.Decides = "whether the coordinator answers in a minute"
		}
	default:
		seen = fmt.Sprintf("__consumer_offsets-%d has no leader", c.Partition)
	}

	o.Summary = seen + ". " + effect
	o.Citations = []diagnose.Citation{facts.Restated(facts.Cite("basics.no_coordinator", seen, read))}

	return []diagnose.Outcome{o}
}

// describeRefusal leaves out the duration, which would have the card edited at every check.
func describeRefusal(c diagnose.MissingCoordinator) string {
	who := "Every broker"
	if c.Leader != nil {
		who = fmt.Sprintf("Broker %d leads __consumer_offsets-%d, but", *c.Leader, c.Partition)
	}

	switch {
	case c.RefusedSeconds == 0:
		return who + " answered NOT_COORDINATOR in one reading"
	case health.MayBeHandover(c):
		return who + " has answered NOT_COORDINATOR for less than " + say.Span(health.LongestHandover)
	}

	return who + " keeps answering NOT_COORDINATOR"
}

func listRefusalFacts(c diagnose.MissingCoordinator) facts.Values {
	refusal := "lasting"
	if health.MayBeHandover(c) {
		refusal = "brief"
	}

	var values facts.Values
	values.Text("refusal", refusal)

	if c.Leader != nil {
		values.Text("broker", fmt.Sprint(*c.Leader))
		values.Text("partition", fmt.Sprintf("__consumer_offsets-%d", c.Partition))
	}

	return values
}
