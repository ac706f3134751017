package basics

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func brokerDownRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.BrokerDown,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"the cluster does not list a broker that has copies of partitions, or that the controllers know",
			"provisional while it has been away for less than 2 min: a restart looks the same",
		},
		Corroboration: []string{"since when it is away is known, from the watcher or the controllers"},
		Source:        "Metadata keeps assigning partitions to a dead broker; measured on 3.9.2 and 4.4.0 after kill -9",
		Provides: []diagnose.FactSpec{
			{Name: "brokers", Unit: diagnose.UnitText, Meaning: "the ids, with commas"},
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the first of them"},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "where it ran", Optional: true},
			{Name: "restarting", Unit: diagnose.UnitText, Meaning: "yes when it may just be restarting, else no"},
			{Name: "back_by", Unit: diagnose.UnitTime, Meaning: "when a restart should be over", Optional: true},
		},
	}, Judge: judgeBrokerDown, Signs: []diagnose.SignKind{diagnose.SignUnreachable, diagnose.SignLeaderless, diagnose.SignUnderReplicated, diagnose.SignNoCoordinator}}
}

func judgeBrokerDown(f *facts.Facts) []diagnose.Outcome {
	if offline := health.OfflineBrokers(f); len(offline) > 0 && !Unreachable(f.Evidence) {
		return []diagnose.Outcome{brokersDown(f, offline)}
	}
	return oneBasic(f, f.Evidence.Basics.Partitions.Reading, func() diagnose.Outcome { return diagnose.Excluded("every broker is there") })
}

func brokersDown(f *facts.Facts, away []diagnose.AbsentBroker) diagnose.Outcome {
	parts := health.CountOfflineCost(f)
	hurt := health.FaultyPartitions(f, func(a0 diagnose.FaultyPartition) bool { return health.HasOfflineReplica(f, a0) })
	since := health.OfflineSince(away)
	known, gone := !since.IsZero(), f.At().Sub(since)
	young := health.MayBeRestarting(f, away)
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: SubjectCluster(f), Provisional: young, NextLookSeconds: diagnose.DefaultNextLook,
		Aside: !touches(f, hurt) && !slices.ContainsFunc(away, func(a diagnose.AbsentBroker) bool { return asksForBroker(f, a.ID) }), Urgency: health.OfflineUrgency(f, away),
		Facts: []diagnose.Fact{
			diagnose.FactText("brokers", brokerIDs(away)), diagnose.FactText("broker", fmt.Sprint(away[0].ID)),
			diagnose.FactYes("restarting", young),
		},
	}
	if len(away) == 1 {
		o.Subject = facts.OfBroker(away[0].ID)
	}
	if away[0].Host != "" {
		o.Facts = append(o.Facts, diagnose.FactText("host", away[0].Host))
	}
	if !known {
		o.Missing = append(o.Missing, "since when it is away")
	}
	who, is := "Broker "+brokerIDs(away), "is"
	o.Past = who + " was down"
	if len(away) > 1 {
		who, is = "Brokers "+brokerIDs(away), "are"
		o.Past = who + " were down"
	}
	o.Headline = who + " " + is + " down" + costWords(parts)
	if young {
		o.Facts = append(o.Facts, diagnose.FactTime("back_by", since.Add(health.RestartTime)))
		o.Headline = who + " " + is + " away and may be restarting"
		o.Decides = "whether it is back by " + say.Clock(since.Add(health.RestartTime))
		o.NextLookSeconds = max(15, int((health.RestartTime-gone)/time.Second)+1)
	}
	o.Summary, o.Impact = downMeans(f, parts), diagnose.Impact{Offline: parts.Leaderless, UnderMinISR: parts.BelowMin}
	o.Citations = downCitations(f, away, hurt)
	return o
}

func brokerIDs(away []diagnose.AbsentBroker) string {
	var ids []string
	for _, a := range away {
		ids = append(ids, fmt.Sprint(a.ID))
	}
	return say.List(ids)
}

// costWords ends a headline with the worst that it costs.
func costWords(p diagnose.Partitions) string {
	switch {
	case p.Leaderless > 0:
		return "; " + say.Plural(p.Leaderless, "partition has", "partitions have") + " no leader"
	case p.BelowMin > 0:
		return "; " + say.Plural(p.BelowMin, "partition refuses", "partitions refuse") + " writes"
	case p.UnderReplicated > 0:
		return "; " + say.Plural(p.UnderReplicated, "partition is", "partitions are") + " one copy short"
	default:
		return ""
	}
}

// downMeans says who notices.
func downMeans(f *facts.Facts, p diagnose.Partitions) string {
	var out []string
	if p.Leaderless > 0 {
		due := health.FaultyPartitions(f, func(p diagnose.FaultyPartition) bool { return health.IsLeaderless(p) && health.HasOfflineReplica(f, p) })
		out = append(out, "Nobody can read or write "+faultyNames(due, p.Leaderless)+".")
	}
	if p.BelowMin > 0 {
		due := health.FaultyPartitions(f, func(p diagnose.FaultyPartition) bool {
			return health.IsUnderMinISR(p) && health.HasOfflineReplica(f, p)
		})
		why := ""
		if len(due) > 0 && !slices.ContainsFunc(due, func(p diagnose.FaultyPartition) bool { return p.MinInSync < len(p.Replicas) }) {
			why = ": min.insync.replicas wants all" // so each restart stops them
		}
		out = append(out, "Producers with acks=all can't write to "+faultyNames(due, p.BelowMin)+why+".")
	}
	if p.UnderReplicated > 0 && len(out) < 2 {
		words := "%s one copy short."
		if len(out) == 0 {
			words = "Nothing has stopped yet, but %s one copy short."
		}
		out = append(out, fmt.Sprintf(words, say.Plural(p.UnderReplicated, "partition is", "partitions are")))
	}
	switch {
	case len(out) == 0 && health.QuorumSilent(f):
		return "Nobody says who leads the controllers. Without one, nobody takes its partitions over."
	case len(out) == 0 && health.QuorumLeaderless(f):
		return "Nobody can take its partitions over until a controller leads."
	case len(out) == 0:
		return "No partition is hurt. If nobody took it out, start it."
	}
	return strings.Join(out, " ")
}

func downCitations(f *facts.Facts, away []diagnose.AbsentBroker, hurt []diagnose.FaultyPartition) []diagnose.Citation {
	var out []diagnose.Citation
	for _, a := range away {
		i := slices.IndexFunc(f.Evidence.Basics.Absent, func(b diagnose.AbsentBroker) bool { return b.ID == a.ID })
		if i < 0 {
			out = append(out, facts.Cite("target_reading", f.Evidence.TargetReading.Error, f.Evidence.TargetReading))
			continue
		}
		words := fmt.Sprintf("the cluster does not list broker %d, and %s a copy on it", a.ID, say.Plural(a.Partitions, "partition has", "partitions have"))
		if a.Partitions == 0 {
			words = fmt.Sprintf("the controllers know broker %d, and the cluster does not list it", a.ID)
		}
		if !a.LastSeen.IsZero() {
			words += "; last seen " + say.Clock(a.LastSeen)
		}
		out = append(out, facts.Cite(fmt.Sprintf("basics.absent[%d]", i), words, f.Evidence.Basics.Partitions.Reading))
	}
	if len(hurt) > 0 {
		out = append(out, citeFaulty(f, hurt, "hurt: "+faultyNames(hurt, 0)))
	}
	return out
}
