package basics

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Rules are the rules about the cluster's basic health: brokers, partitions, disks and rejected requests. They run
// for every question, and what they find is always reported.
func Rules() []facts.Rule {
	return []facts.Rule{
		kafkaUnreachableRule(), brokerDownRule(), diskFullRule(), controllerTroubleRule(),
		connectTaskFailedRule(),
		partitionsOfflineRule(), underReplicatedRule(), groupWithoutMembersRule(),
		uncleanElectionRule(), isrFlappingRule(), brokerOverloadedRule(), topicSilentRule(),
		advertisedAddressRule(), brokerUnresponsiveRule(), noCoordinatorRule(), accessDeniedRule(), loginFailedRule(),
		writesRejectedRule(), topicMissingRule(), limitReachedRule(), clientMisconfiguredRule(), applicationErrorRule(), brokerErrorRule(), requestFailedRule(),
	}
}

// Facts that several rules provide.
var (
	groupFact  = diagnose.FactSpec{Name: "group", Unit: diagnose.UnitText, Meaning: "the group", Optional: true}
	reasonFact = diagnose.FactSpec{Name: "reason", Unit: diagnose.UnitText, Meaning: "the kind of log line that shows it", Optional: true}
)

// SubjectCluster is the subject of what concerns the cluster as a whole.
func SubjectCluster(f *facts.Facts) string {
	return strings.TrimSpace("cluster " + f.Evidence.Target.Cluster)
}

// concernsQuestion reports whether one of the partitions concerns the question's broker, topic or group; for a question about
// the cluster all do. A group is affected only by a partition without a leader.
func concernsQuestion(f *facts.Facts, parts []diagnose.FaultyPartition) bool {
	t := f.Evidence.Target
	if t.Broker == nil && t.Group == "" && t.Topic == "" {
		return true
	}

	topics := listAskedTopics(f)
	return slices.ContainsFunc(parts, func(p diagnose.FaultyPartition) bool {
		return (topics[p.Topic] && (t.Group == "" || health.IsLeaderless(p))) || (t.Broker != nil && slices.Contains(p.Replicas, *t.Broker))
	})
}

// asksForBroker says that a question is about a broker, about a group that it
// coordinates, or about nothing in particular.
func asksForBroker(f *facts.Facts, id int32) bool {
	t := f.Evidence.Target
	if g := f.Group(t.Group); g != nil {
		return g.Coordinator == id
	}
	return (t.Broker != nil && *t.Broker == id) || t == diagnose.Target{Cluster: t.Cluster}
}

// listAskedTopics are the topic of the question, or those that its group reads.
func listAskedTopics(f *facts.Facts) map[string]bool {
	out := map[string]bool{f.Evidence.Target.Topic: true}
	if f.Evidence.Target.Group == "" {
		return out
	}

	for _, g := range f.GroupsAsked() {
		for _, topic := range diagnose.ListTopics(g) {
			out[topic] = true
		}
	}

	return out
}

// namePartitions writes "payments-2, payments-5 and 2 more". all counts those that
// are not in the list as well. Users' topics come before Kafka's internal ones.
func namePartitions(parts []diagnose.FaultyPartition, all int) string {
	var own, internal []string
	for _, p := range parts {
		if name := fmt.Sprintf("%s-%d", p.Topic, p.Partition); strings.HasPrefix(name, "__") {
			internal = append(internal, name)
		} else {
			own = append(own, name)
		}
	}

	return say.Some(append(own, internal...), max(all, len(parts)))
}

// citeFaulty cites the first of the partitions.
func citeFaulty(f *facts.Facts, parts []diagnose.FaultyPartition, words string) diagnose.Citation {
	path := "basics.partitions"
	if len(parts) > 0 {
		i := slices.IndexFunc(f.Evidence.Basics.Partitions.Faulty, func(p diagnose.FaultyPartition) bool { return p.TopicPartition == parts[0].TopicPartition })
		path = fmt.Sprintf("basics.partitions.faulty[%d]", i)
	}
	return facts.Cite(path, words, f.Evidence.Basics.Partitions.Reading)
}

// judgeCluster returns the one outcome of a rule about the whole cluster: judge's if its source was read, else that it is
// blind. There is none if the source was skipped, as in older evidence, or Kafka is unreachable.
func judgeCluster(f *facts.Facts, what string, r diagnose.Reading, judge func() diagnose.Outcome) []diagnose.Outcome {
	var o diagnose.Outcome
	switch {
	case r.Known() == diagnose.StatusSkipped || Unreachable(f.Evidence):
		return nil
	case !r.Usable():
		o = diagnose.Blind(diagnose.NeedAdmin, what+" ("+r.Known().Words()+")")
	default:
		o = judge()
	}

	o.Subject = SubjectCluster(f)
	return []diagnose.Outcome{o}
}

// Unreachable says that no bootstrap server answered.
func Unreachable(e *diagnose.Evidence) bool { return len(e.Basics.Addresses) > 0 }

// isAlerted says that an alert on one of the measures fires. The site has then set the
// threshold, so a rule explains what it wouldn't report by itself.
func isAlerted(f *facts.Facts, m alertrule.Measure) bool {
	return f.AlertMeasure().Has(m)
}
