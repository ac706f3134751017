package basics

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func underReplicatedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.UnderReplicated,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"copies are not in sync although their broker is there",
			"provisional until it was seen for 2 min, unless writes are refused: a broker that has just started catches up",
		},
		Source: "Metadata's ISR against replicas and min.insync.replicas; a copy falls out after replica.lag.time.max.ms (30 s)",
		Provides: []diagnose.FactSpec{
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the broker whose copies lag most often", Optional: true},
			{Name: "moving", Unit: diagnose.UnitText, Meaning: "yes when a reassignment copies them, else no"},
		},
	}, Judge: judgeUnderReplicated, Signs: []diagnose.SignKind{diagnose.SignUnderReplicated}}
}

func judgeUnderReplicated(f *facts.Facts) []diagnose.Outcome {
	p := f.Evidence.Basics.Partitions
	return oneBasic(f, p.Reading, func() diagnose.Outcome {
		own := health.LaggingPartitions(f)
		if len(own) == 0 {
			if p.UnderReplicated > 0 {
				return diagnose.Excluded("the copies that are not in sync are on a broker that is down")
			}
			return diagnose.Excluded("every copy is in sync")
		}
		refusing := slices.DeleteFunc(slices.Clone(own), func(p diagnose.FaultyPartition) bool { return !health.IsUnderMinISR(p) })
		if len(refusing) > 0 {
			return writesRefused(f, own, refusing)
		}
		moving := func(p diagnose.FaultyPartition) bool { return p.Moving }
		if lag := slices.DeleteFunc(slices.Clone(own), moving); len(lag) > 0 {
			own = lag // a copy that lags without a reason comes before those that are moved
		}
		return copiesLag(f, own)
	})
}

func writesRefused(f *facts.Facts, own, refusing []diagnose.FaultyPartition) diagnose.Outcome {
	o := copiesOutcome(f, own, refusing)
	o.Headline = "Producers can't write to " + faultyNames(refusing, 0)
	o.Past = "Producers couldn't write to " + faultyNames(refusing, 0)
	o.Impact.UnderMinISR = len(refusing)
	p := refusing[0]
	o.Summary = fmt.Sprintf("min.insync.replicas of %s wants %d of %d copies in sync; %d %s. Writes with acks=all are refused, reading goes on.",
		p.Topic, min(p.MinInSync, len(p.Replicas)), len(p.Replicas), len(p.InSync), say.Fitting(len(p.InSync), "is", "are"))
	return o
}

// lagTime is how long copies may lag before it counts: a broker that has just
// started needs a while to catch up.
const lagTime = 2 * time.Minute

func copiesLag(f *facts.Facts, own []diagnose.FaultyPartition) diagnose.Outcome {
	o := copiesOutcome(f, own, own)
	since := f.Evidence.Basics.Partitions.Since
	o.Provisional = since.IsZero() || f.At().Sub(since) < lagTime
	if o.Provisional {
		o.Decides = "whether they catch up in the next minutes"
	}
	o.Headline = say.Plural(len(own), "partition has", "partitions have") + " a copy that lags"
	o.Past = say.Plural(len(own), "partition", "partitions") + " lacked a copy"
	o.Summary = "Reading and writing go on. If the wrong broker stops now, records can be lost."
	if id, ok := laggard(own); ok {
		o.Headline = fmt.Sprintf("Broker %d falls behind on %s", id, say.Plural(len(own), "partition", "partitions"))
		o.Summary = "Everything still works, but " + say.Plural(len(own), "partition is", "partitions are") + " one copy short."
	}
	if one := slices.DeleteFunc(slices.Clone(own), func(p diagnose.FaultyPartition) bool { return !health.HasOneReplicaLeft(p) }); len(one) > 0 {
		o.Headline = say.Plural(len(one), "partition has", "partitions have") + " one good copy left"
		o.Summary = "Reading and writing go on. If the broker with that copy stops, they stop too."
	}
	if own[0].Moving {
		o.Headline = say.Plural(len(own), "partition is", "partitions are") + " being moved"
		o.Summary = "Somebody is moving copies to other brokers. Reading and writing go on."
	}
	return o
}

// copiesOutcome is what both answers say of the partitions.
func copiesOutcome(f *facts.Facts, own, named []diagnose.FaultyPartition) diagnose.Outcome {
	p := named[0]
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: SubjectCluster(f), Urgency: health.LaggingUrgency(own), Aside: !touches(f, own), NextLookSeconds: diagnose.DefaultNextLook,
		Citations: []diagnose.Citation{citeFaulty(f, named, fmt.Sprintf("%s-%d: %d of %d copies in sync, at least %d needed", p.Topic, p.Partition, len(p.InSync), len(p.Replicas), max(1, p.MinInSync)))},
		Facts:     []diagnose.Fact{diagnose.FactYes("moving", p.Moving)},
	}
	if id, ok := laggard(own); ok {
		o.Facts = append(o.Facts, diagnose.FactText("broker", fmt.Sprint(id)))
	}
	return o
}

// laggard is the broker whose copies are missing in most of the partitions, if one
// has more than half.
func laggard(parts []diagnose.FaultyPartition) (int32, bool) {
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
