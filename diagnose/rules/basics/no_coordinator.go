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
			"or that topic doesn't exist, and offsets.topic.replication.factor exceeds the number of brokers",
		},
		Source: "the leader of a group's partition is its coordinator; measured on 3.9.2 with one broker and the default replication factor",
		Provides: []diagnose.FactSpec{
			{Name: "brokers", Unit: diagnose.UnitCount, Meaning: "the number of brokers, where they are too few", Optional: true},
			{Name: "replicas", Unit: diagnose.UnitCount, Meaning: "offsets.topic.replication.factor, where it exceeds them", Optional: true},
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

	o := diagnose.Outcome{Answer: diagnose.Yes, Subject: SubjectCluster(f), Urgency: health.CoordinatorUrgency(*c), Past: "Groups had no coordinator"}
	if id := f.Evidence.Target.Group; id != "" {
		o.Subject = facts.OfGroup(id)
		o.Headline = "Group " + id + " has no coordinator"
		o.Past = "Group " + id + " had no coordinator"
	}

	var seen string
	switch c.Reason {
	case diagnose.CoordinatorUncreated:
		seen = fmt.Sprintf("__consumer_offsets can't be created: it needs %d replicas, and the cluster has %s", c.Replicas, say.Plural(c.Brokers, "broker", "brokers"))
		o.Facts = []diagnose.Fact{diagnose.FactCount("brokers", float64(c.Brokers)), diagnose.FactCount("replicas", float64(c.Replicas))}
	case diagnose.CoordinatorLoading:
		seen = fmt.Sprintf("__consumer_offsets-%d isn't loaded yet", c.Partition)
		o.Provisional = true
		o.Decides = "whether the coordinator answers in a minute"
	default:
		seen = fmt.Sprintf("__consumer_offsets-%d has no leader", c.Partition)
	}

	o.Summary = seen + ". Consumers can neither join nor commit."
	o.Citations = []diagnose.Citation{facts.Restated(facts.Cite("basics.no_coordinator", seen, read))}

	return []diagnose.Outcome{o}
}
