package basics

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func uncleanElectionRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.UncleanElection,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"a controller counted an unclean election within the window",
			"during a restart, where no topic allows one and no ISR was replaced, only under an alert on it: the last replica has come back from a crash (KIP-966)",
			"where no topic allows one and no ISR was replaced, no loss is claimed: KRaft in 3.9 also counts a reassignment that moves the leader (KAFKA-19212)",
		},
		Corroboration: []string{"the watcher saw a partition's whole ISR replaced"},
		Source:        "UncleanLeaderElectionsPerSec; a former leader truncates its log to the new leader's when it returns (KIP-101)",
		Provides: []diagnose.FactSpec{
			{Name: "former", Unit: diagnose.UnitText, Meaning: "an offline broker that may still have the lost records", Optional: true},
			{Name: "disallowed", Unit: diagnose.UnitText, Meaning: "yes if no topic allows unclean elections, and no ISR was seen replaced", Optional: true},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "a topic concerned that allows unclean elections", Optional: true},
		},
	}, Judge: judgeUncleanElection, Settle: settleElection}
}

// settleElection puts an unclean election behind a group's own fault, unless the lost records can still be saved. It
// also marks the offline broker that may have them, so that no card advises starting it.
func settleElection(all []diagnose.Finding) []diagnose.Finding {
	hurt := slices.ContainsFunc(all, func(c diagnose.Finding) bool {
		return diagnose.ParseSubject(c.Subject).Kind == diagnose.SubjectGroup && !c.Aside && !diagnose.Today.Exceeds(c.Urgency)
	})

	for i, c := range all {
		if c.Class == diagnose.UncleanElection && c.Urgency != diagnose.ActNow && hurt {
			all[i].Aside = true
		}

		former, _ := c.Fact("former")
		if j := slices.IndexFunc(all, func(d diagnose.Finding) bool {
			return d.Class == diagnose.BrokerDown && d.Subject == "broker "+former.Text
		}); j >= 0 {
			all[j].Facts = append(slices.Clip(all[j].Facts), diagnose.FactYes("diverged", true))
		}
	}

	return all
}

func judgeUncleanElection(f *facts.Facts) []diagnose.Outcome {
	u := f.Evidence.Basics.Activity.Unclean
	n, last := u.Count(f.From())
	recovery := isDisallowed(u) && (isDuringRestart(f, last) || len(f.Evidence.Basics.Absent) > 0)
	var o diagnose.Outcome

	switch {
	case (n == 0 || recovery) && !isAlerted(f, alertrule.UncleanElection), u.Counter.Known() == diagnose.StatusSkipped:
		return nil
	case n > 0:
		o = describeElections(f, n, last)
	case len(u.Counter.Series) == 0:
		o = diagnose.Blind(diagnose.NeedBrokerMetrics, "no controller's UncleanLeaderElectionsPerSec matches prometheus.selector; KRaft has none before Kafka 3.9")
	default:
		o = diagnose.Excluded("the controllers counted none in the last %s", say.Span(measureSampledWindow(f, u.Counter)))
	}

	if o.Aside && f.Evidence.Target.Group != "" {
		return nil
	}

	o.Subject = SubjectCluster(f)
	return []diagnose.Outcome{o}
}

// measureSampledWindow returns how far back in the window a metric has samples.
func measureSampledWindow(f *facts.Facts, metric diagnose.Metric) time.Duration {
	var sampled time.Duration
	for _, samples := range facts.Chains(metric) {
		sampled = max(sampled, f.At().Sub(samples[0].T))
	}

	return min(sampled, f.Window())
}

// isDisallowed reports whether no topic allows an unclean election and no ISR was seen replaced, so that the counter
// is the only evidence.
func isDisallowed(u diagnose.UncleanElections) bool {
	return len(u.Changes)+len(u.Topics) == 0 && u.TopicsReading.OK()
}

func describeElections(f *facts.Facts, n int, last time.Time) diagnose.Outcome {
	b := f.Evidence.Basics
	u, counted := b.Activity.Unclean, say.Plural(n, "unclean leader election", "unclean leader elections")
	o := diagnose.Outcome{
		Answer: diagnose.Yes, At: last, Headline: counted + ": records may be lost",
		Summary:   "A replica outside the ISR became leader at " + say.Clock(last) + ".",
		Citations: []diagnose.Citation{facts.Cite("basics.activity.unclean_elections.counter", "the controller counted "+counted, u.Counter.Reading)},
	}

	parts := listElected(b)
	topics := u.Topics
	if len(parts) > 0 {
		o.Headline = "Unclean election: " + namePartitions(parts, 0) + " may have lost records"
		topics = nil
		for _, p := range parts {
			topics = append(topics, p.Topic)
		}
	} else if len(topics) > 0 {
		o.Summary += " It is allowed for " + say.Some(topics, len(topics)) + "."
	}

	if isDisallowed(u) {
		o.Headline = "The controller counted " + counted + ", but no topic allows one"
		o.Urgency = diagnose.CanWait
		o.Summary = "Kafka also counts a reassignment that moves the leader, or a last replica that returns from a crash. I saw no sign of lost records."
		o.Facts = append(o.Facts, diagnose.FactYes("disallowed", true))
	}

	if len(u.Changes) > 0 {
		c := u.Changes[0]
		o.Citations = append(o.Citations, facts.Cite("basics.activity.unclean_elections.changes[0]",
			fmt.Sprintf("%s-%d went from broker %d to broker %d, which was out of sync", c.Topic, c.Partition, c.From, c.To), b.Partitions.Reading))
	}

	if len(u.Changes) != n {
		o.Missing = []string{"exactly which partitions: the counter doesn't say"}
		o.Decides = "the controller's log"
	}

	if i := slices.IndexFunc(topics, func(t string) bool { return slices.Contains(u.Topics, t) }); i >= 0 {
		o.Facts = append(o.Facts, diagnose.FactText("topic", topics[i]))
	}

	for _, a := range b.Absent {
		if slices.ContainsFunc(parts, func(p diagnose.FaultyPartition) bool { return slices.Contains(p.Replicas, a.ID) }) {
			o.Urgency, o.Facts = diagnose.ActNow, append(o.Facts, diagnose.FactText("former", fmt.Sprint(a.ID)))
			o.Summary += fmt.Sprintf(" Broker %d is offline and may still have them.", a.ID)
			break
		}
	}

	if t, asked := f.Evidence.Target, listAskedTopics(f); t.Group != "" || t.Topic != "" {
		o.Aside = !slices.ContainsFunc(topics, func(topic string) bool { return asked[topic] })
	}

	o.Past = o.Headline
	return o
}

// listElected returns the partitions whose ISR was seen replaced, else those that allow it
// and have one replica in sync. Their Replicas are those that may have led before.
func listElected(b diagnose.Basics) []diagnose.FaultyPartition {
	var out []diagnose.FaultyPartition
	for _, c := range b.Activity.Unclean.Changes {
		out = append(out, diagnose.FaultyPartition{TopicPartition: c.TopicPartition, Replicas: []int32{c.From}})
	}

	if len(out) > 0 {
		return slices.CompactFunc(out, func(x, y diagnose.FaultyPartition) bool { return x.TopicPartition == y.TopicPartition })
	}

	return slices.DeleteFunc(slices.Clone(b.Partitions.Faulty), func(p diagnose.FaultyPartition) bool {
		return p.Leader < 0 || len(p.InSync) != 1 || !slices.Contains(b.Activity.Unclean.Topics, p.Topic)
	})
}
