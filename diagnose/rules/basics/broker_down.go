package basics

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func brokerDownRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.BrokerDown,
		Needs: []diagnose.Need{diagnose.NeedAdmin},
		Conditions: []string{
			"the cluster does not list a broker that hosts replicas, or that the controllers know",
			"provisional while it has been offline for less than 2 min: a restart looks the same",
			"or a broker has restarted, or come back into the cluster metadata, 3 times within 15 min, last within 5 min: an upgrade restarts it twice",
		},
		Corroboration: []string{"when it went offline is known, from the watcher or the controllers"},
		Source:        "Metadata keeps assigning partitions to a dead broker; measured on 3.9.2 and 4.4.0 after kill -9",
		Provides: []diagnose.FactSpec{
			{Name: "diverged", Unit: diagnose.UnitText, Meaning: "yes when it may have records that an unclean election lost", Optional: true},
			{Name: "brokers", Unit: diagnose.UnitText, Meaning: "the ids, with commas"},
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the first of them"},
			{Name: "host", Unit: diagnose.UnitText, Meaning: "where it ran", Optional: true},
			{Name: "restarting", Unit: diagnose.UnitText, Meaning: "yes when it may just be restarting, else no"},
			{Name: "back_by", Unit: diagnose.UnitTime, Meaning: "when a restart should be over", Optional: true},
			{Name: "restarts", Unit: diagnose.UnitCount, Meaning: "how often it has restarted or come back within 15 min, if it keeps doing so", Optional: true},
		},
	}, Judge: judgeBrokerDown, Spares: spareAfterFailover, Settle: doubtHarmlessRestarts, Signs: []diagnose.SignKind{diagnose.SignUnreachable, diagnose.SignLeaderless, diagnose.SignUnderReplicated, diagnose.SignNoCoordinator}}
}

func judgeBrokerDown(f *facts.Facts) []diagnose.Outcome {
	if offline, loops := health.OfflineBrokers(f), health.RestartLoops(f); len(offline)+len(loops) > 0 && !Unreachable(f.Evidence) {
		var out []diagnose.Outcome
		if len(offline) > 0 {
			out = append(out, describeOfflineBrokers(f, offline, loops))
		}

		for _, id := range slices.Sorted(maps.Keys(loops)) {
			if !slices.ContainsFunc(offline, func(a diagnose.AbsentBroker) bool { return a.ID == id }) {
				isAside := !asksForBroker(f, id) || emptiedWhileBrokerRan(f, loops[id])
				out = append(out, describeRunningLoop(f, loops[id], isAside))
			}
		}

		return out
	}

	return judgeCluster(f, "the brokers", f.Evidence.Basics.Partitions.Reading, func() diagnose.Outcome { return diagnose.Excluded("all brokers are online") })
}

func describeOfflineBrokers(f *facts.Facts, offline []diagnose.AbsentBroker, loops map[int32]health.RestartLoop) diagnose.Outcome {
	// The steps are about the first.
	offline = slices.Clone(offline)
	slices.SortStableFunc(offline, func(a, b diagnose.AbsentBroker) int { return len(loops[b.ID].Restarts) - len(loops[a.ID].Restarts) })
	loop, looping := loops[offline[0].ID]
	var ids []string

	for _, a := range offline {
		ids = append(ids, fmt.Sprint(a.ID))
	}

	n, since, restarting := len(ids), health.OfflineSince(offline), health.MayBeRestarting(f, offline) && !looping
	var v facts.Values
	v.Text("brokers", say.List(ids))
	v.Text("broker", ids[0])
	v.Text("host", offline[0].Host)
	who, affected := say.Fitting(n, "Broker ", "Brokers ")+say.List(ids), listAffected(f, func(diagnose.FaultyPartition) bool { return true })
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: say.Fitting(n, facts.OfBroker(offline[0].ID), SubjectCluster(f)), Provisional: restarting,
		Aside:    !concernsQuestion(f, affected) && !slices.ContainsFunc(offline, func(a diagnose.AbsentBroker) bool { return asksForBroker(f, a.ID) }),
		Headline: who + say.Fitting(n, " is", " are") + " offline", Past: who + say.Fitting(n, " was", " were") + " offline",
		Urgency: health.OfflineUrgency(f, offline), Facts: append(v, diagnose.FactYes("restarting", restarting)), Citations: citeOffline(f, offline, affected),
	}

	o.Summary, o.Impact = describeOfflineImpact(f)
	if looping {
		addLoop(&o, loop)
		if o.Summary = describeLoop(loop) + " " + o.Summary; n == 1 {
			o.Headline, o.Past = who+" keeps "+nameLoop(loop)+", and is offline now", who+" kept "+nameLoop(loop)
		}

		if o.Urgency != diagnose.ActNow {
			o.Urgency = diagnose.Today
		}
	}

	switch backBy := since.Add(health.RestartTime); {
	case restarting:
		o.Facts = append(o.Facts, diagnose.FactTime("back_by", backBy))
		o.Headline += " and may be restarting"
		o.Decides = "whether it is back by " + say.Clock(backBy)
		o.NextCheckSeconds = max(15, int(backBy.Sub(f.At())/time.Second)+1)
	case o.Impact.Offline > 0:
		o.Headline += "; " + say.Plural(o.Impact.Offline, "partition has", "partitions have") + " no leader"
	case o.Impact.UnderMinISR > 0:
		o.Headline += "; " + say.Plural(o.Impact.UnderMinISR, "partition rejects", "partitions reject") + " writes"
	}

	if since.IsZero() {
		o.Missing = []string{"when it went offline"}
	}

	return o
}

// listAffected lists the partitions with a replica on an offline broker that also fit a condition.
func listAffected(f *facts.Facts, fits func(diagnose.FaultyPartition) bool) []diagnose.FaultyPartition {
	return health.FaultyPartitions(f, func(p diagnose.FaultyPartition) bool { return fits(p) && health.HasOfflineReplica(f, p) })
}

// describeOfflineImpact names the two worst effects of the offline brokers.
func describeOfflineImpact(f *facts.Facts) (string, diagnose.Impact) {
	p := health.CountOfflineCost(f)
	var out []string
	if p.Leaderless > 0 {
		out = append(out, namePartitions(listAffected(f, health.IsLeaderless), p.Leaderless)+" can't be read or written.")
	}

	if below := listAffected(f, health.IsUnderMinISR); p.BelowMin > 0 {
		why := "the ISR is below min.insync.replicas."
		if len(below) > 0 && !slices.ContainsFunc(below, func(p diagnose.FaultyPartition) bool { return p.MinInSync < len(p.Replicas) }) {
			why = "min.insync.replicas requires every replica." // so each restart stops them
		}
		out = append(out, "Producers with acks=all can't write to "+namePartitions(below, p.BelowMin)+": "+why)
	}

	switch under := say.Plural(p.UnderReplicated, "partition is", "partitions are") + " under-replicated."; {
	case len(out) == 1 && p.UnderReplicated > p.BelowMin:
		out = append(out, under)
	case len(out) > 0:
	case p.UnderReplicated > 0:
		out = []string{under, "Reads and writes still work."}
	case health.QuorumSilent(f) || health.QuorumLeaderless(f):
		out = []string{"I see no active controller, and without one its partitions get no new leader."}
	default:
		out = []string{"No partition is affected. It may have been decommissioned."}
	}

	return strings.Join(out, " "), diagnose.Impact{Offline: p.Leaderless, UnderMinISR: p.BelowMin}
}

func citeOffline(f *facts.Facts, offline []diagnose.AbsentBroker, affected []diagnose.FaultyPartition) []diagnose.Citation {
	var out []diagnose.Citation
	for _, a := range offline {
		i := slices.IndexFunc(f.Evidence.Basics.Absent, func(b diagnose.AbsentBroker) bool { return b.ID == a.ID })
		if i < 0 {
			out = append(out, facts.Cite("target_reading", f.Evidence.TargetReading.Error, f.Evidence.TargetReading))
			continue
		}

		words := fmt.Sprintf("broker %d is missing from the cluster metadata, and hosts %s", a.ID, say.Plural(a.Partitions, "replica", "replicas"))
		if !a.LastSeen.IsZero() {
			words += "; last seen " + say.Clock(a.LastSeen)
		}

		out = append(out, facts.Cite(fmt.Sprintf("basics.absent[%d]", i), words, f.Evidence.Basics.Partitions.Reading))
	}

	if len(affected) > 0 {
		out = append(out, citeFaulty(f, affected, "affected: "+namePartitions(affected, 0)))
	}

	return out
}
