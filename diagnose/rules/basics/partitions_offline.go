package basics

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func partitionsOfflineRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class:      diagnose.PartitionsOffline,
		Needs:      []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{"partitions have no leader, and no broker with a replica of them is missing"},
		Source:     "Metadata names leader -1 (LEADER_NOT_AVAILABLE); without unclean election only a replica that was in sync may lead",
		Provides: []diagnose.FactSpec{
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "a broker that has the last replica in sync", Optional: true},
		},
	}, Judge: judgePartitionsOffline, Signs: []diagnose.SignKind{diagnose.SignLeaderless, diagnose.SignNoCoordinator}}
}

func judgePartitionsOffline(f *facts.Facts) []diagnose.Outcome {
	p := f.Evidence.Basics.Partitions
	return judgeCluster(f, "the partitions", p.Reading, func() diagnose.Outcome {
		all := health.FaultyPartitions(f, health.IsLeaderless)
		own := slices.DeleteFunc(slices.Clone(all), func(a0 diagnose.FaultyPartition) bool { return health.HasOfflineReplica(f, a0) })
		switch {
		case p.Leaderless == 0:
			return diagnose.Excluded("every partition has a leader")
		case len(all) > 0 && len(own) == 0:
			return diagnose.Excluded("not a fault of its own, since each has a replica on a broker that is down")
		}

		n := max(len(own), p.Leaderless-(len(all)-len(own)))
		o := diagnose.Outcome{
			Answer: diagnose.Yes, Aside: !concernsQuestion(f, own),
			Headline:  say.Plural(n, "partition has", "partitions have") + " no leader",
			Past:      say.Plural(n, "partition", "partitions") + " had no leader",
			Summary:   namePartitions(own, n) + " can't be read or written, although the brokers are online.",
			Impact:    diagnose.Impact{Offline: n},
			Citations: []diagnose.Citation{facts.Restated(citeFaulty(f, own, "no leader: "+namePartitions(own, n)))},
		}

		if len(own) > 0 && len(own[0].InSync) > 0 {
			o.Facts = append(o.Facts, diagnose.FactText("broker", fmt.Sprint(own[0].InSync[0])))
		}

		return o
	})
}
