package basics

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func underReplicatedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.UnderReplicated,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"replicas are not in sync although their broker is online",
			"provisional until it was seen for 2 min, unless writes are rejected: a broker that has just started catches up",
		},
		Source: "Metadata's ISR against replicas and min.insync.replicas; a replica falls out after replica.lag.time.max.ms (30 s)",
		Provides: []diagnose.FactSpec{
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the broker whose replicas lag most often", Optional: true},
			{Name: "moving", Unit: diagnose.UnitText, Meaning: "yes when a reassignment moves them, else no"},
		},
	}, Judge: judgeUnderReplicated, Spares: spareWhileWritable, Signs: []diagnose.SignKind{diagnose.SignUnderReplicated}}
}

func judgeUnderReplicated(f *facts.Facts) []diagnose.Outcome {
	p := f.Evidence.Basics.Partitions
	return judgeCluster(f, "the partitions", p.Reading, func() diagnose.Outcome {
		own := health.LaggingPartitions(f)
		if len(own) == 0 {
			if p.UnderReplicated > 0 {
				return diagnose.Excluded("not a fault of its own, since every lagging replica is on a broker that is down")
			}
			return diagnose.Excluded("every replica is in sync")
		}

		return describeLagging(f, own)
	})
}

func describeLagging(f *facts.Facts, lagging []diagnose.FaultyPartition) diagnose.Outcome {
	pick := func(fits func(diagnose.FaultyPartition) bool) []diagnose.FaultyPartition {
		return slices.DeleteFunc(slices.Clone(lagging), func(p diagnose.FaultyPartition) bool { return !fits(p) })
	}
	below := pick(health.IsUnderMinISR)

	if unmoved := pick(func(p diagnose.FaultyPartition) bool { return !p.Moving }); len(below) == 0 && len(unmoved) > 0 {
		lagging = unmoved // a reassignment lags by design
	}

	worst := slices.Concat(below, lagging)
	last := pick(health.HasOneReplicaLeft)
	p, are, names := worst[0], say.Plural(len(lagging), "partition is", "partitions are"), namePartitions(lagging, 0)
	isr := fmt.Sprintf("%s-%d has %d of %d replicas in sync, and needs %d", p.Topic, p.Partition, len(p.InSync), len(p.Replicas), max(1, min(p.MinInSync, len(p.Replicas))))
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Urgency: health.LaggingUrgency(f, lagging), Aside: !concernsQuestion(f, lagging), Impact: diagnose.Impact{UnderMinISR: len(below)},
		Headline: are + " under-replicated", Past: say.Plural(len(lagging), "partition was", "partitions were") + " under-replicated",
		Summary:   "Replicas of " + names + " have left the ISR. Reads and writes still work.",
		Citations: []diagnose.Citation{citeFaulty(f, worst, isr)}, Facts: []diagnose.Fact{diagnose.FactYes("moving", p.Moving)},
	}

	if id, ok := findLaggingBroker(lagging); ok {
		o.Headline += fmt.Sprintf(": broker %d is lagging", id)
		o.Facts = append(o.Facts, diagnose.FactText("broker", fmt.Sprint(id)))
	}

	switch {
	case len(below) > 0:
		o.Headline, o.Past = "Producers can't write to "+namePartitions(below, 0), "Producers couldn't write to "+namePartitions(below, 0)
		o.Summary = isr + " (min.insync.replicas). Writes with acks=all fail with NOT_ENOUGH_REPLICAS; reads still work."
		return o
	case p.Moving:
		o.Headline = are + " being reassigned"
		o.Summary = "New replicas of " + names + " are catching up. Reads and writes still work."
	case len(last) > 0:
		o.Headline = say.Plural(len(last), "partition has", "partitions have") + " only one in-sync replica left"
		o.Summary = "Reads and writes still work, but " + namePartitions(last, 0) + " would go offline with that replica's broker."
	}

	if since := f.Evidence.Basics.Partitions.Since; since.IsZero() || f.At().Sub(since) < health.RestartTime {
		o.Provisional = true
		o.Decides = "whether they catch up in the next minutes"
	}

	return o
}

// findLaggingBroker returns the broker that is out of sync in the most partitions, and whether that is more than half of them.
func findLaggingBroker(parts []diagnose.FaultyPartition) (int32, bool) {
	n := map[int32]int{}
	for _, p := range parts {
		for _, id := range health.OutOfSync(p) {
			n[id]++
		}
	}

	if len(n) == 0 {
		return 0, false
	}

	id := slices.MaxFunc(slices.Sorted(maps.Keys(n)), func(a, b int32) int { return cmp.Or(cmp.Compare(n[a], n[b]), cmp.Compare(b, a)) })
	return id, 2*n[id] > len(parts)
}
