package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func crashLoopRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.CrashLoop,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"a partition has lag, and its committed offset hasn't moved for 2 min, or for 3 of its usual pauses if that is longer",
			"since then, 2 or more consumers that had the partition were lost, and not because a batch took too long",
			"one that went on sending heartbeats for those 2 min had hung, and neither it nor an earlier one counts; after that, nor does one that lived for 30 s",
			"consumers that were members together and went within 12 s count as one",
			"none of these used its old member id again, and its coordinator wasn't in trouble: such a process lived",
			"2 of them show that they ended: they closed their consumer, were replaced, or didn't use their old member id again; or a pod or a log shows that one failed",
			"no more of its consumers rejoined just as their sessions ran out, as only a running one does",
			"its present owner, if any, hasn't run for 30 s and three times as long as each restarted one did, nor outlived the last by 2 min and a session timeout",
			"if another partition moved on after the first of them, a record is to blame; if none did, it may be the program's start",
		},
		Source: "whoever restarts after a crash reads again from the committed offset, and so the same record; measured on 4.4.0 with consumers that are started again 10 s, 20 s, 40 s … after they died",
		Explains: []diagnose.Class{
			diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.JoinSyncRace,
			diagnose.RollingDeploy, diagnose.RebalanceStorm, diagnose.StuckPartition, diagnose.SlowBatch, diagnose.LagStableGroup,
		},
		Provides: append([]diagnose.FactSpec{
			groupSpec,
			required("partitions", diagnose.UnitCount, "on how many partitions consumers crash"),
			required("lost_members", diagnose.UnitCount, "how many consumers were lost on them"),
			lost.Optional("lost_consumers", diagnose.UnitCount, "how many consumers those were, where one restarted and was lost again"),
			lost.Optional("host", diagnose.UnitText, "where that ran"),
			required("first_at", diagnose.UnitTime, "when the partition first lost a consumer after its last commit"),
		}, lost.CrashSiteSpecs()...),
	}
}

func judgeCrashLoops(f *Membership) []diagnose.Outcome {
	wasTried := func(g *diagnose.Group) bool { return g.Progress.Known() != diagnose.StatusSkipped }

	return f.judgeGroupsWhere(wasTried, func(g *diagnose.Group) diagnose.Outcome {
		switch sites := f.History(g).CrashSites; {
		case !g.Progress.Usable():
			return diagnose.Blind(diagnose.NeedLag, "the group's partitions could not be read")
		case len(sites) == 0:
			return diagnose.Excluded("no stuck partition keeps losing its consumer")
		case !slices.ContainsFunc(sites, lost.CrashSite.ShowsCrashes):
			return diagnose.Outcome{Answer: diagnose.Unknown, Because: sites[0].Name() + " keeps losing its consumer, and nothing shows that a process ended"}
		default:
			return f.group(g).describeCrashLoop()
		}
	})
}

// maxCitedSites bounds the partitions that a crash loop cites.
const maxCitedSites = 3

// describeCrashLoop names all the partitions, and gives the playbook the worst.
func (g group) describeCrashLoop() diagnose.Outcome {
	worst := g.CrashSites[0]
	last := worst.Crashes.Last()

	crashed := slices.DeleteFunc(slices.Concat(g.Losses, g.Takeovers).OldestFirst(), func(l *lost.Loss) bool { return !l.AtCrashSite || l == last })
	crashed = append(crashed, last)
	slices.Reverse(crashed)

	outcome := diagnose.Outcome{
		Answer: diagnose.Yes, At: last.Out.To, Scope: diagnose.Scope{Members: crashed.Scope().Members},
		Decides:  "the last lines of " + last.Name() + " before " + say.Clock(last.Out.To),
		Missing:  when(!worst.ShowsDeaths(), "the consumers' logs, which would confirm the crashes"),
		Inferred: []string{"in a crash loop", "crash"},
		Headline: g.Title() + ": all consumers are in a crash loop",
		Past:     g.Title() + ": all consumers were in a crash loop",
		Summary:  "Either a bad record crashes them, or they can't start.",
	}
	if !worst.ShowsDeaths() && g.CountMembers() == 0 {
		outcome.Alternatives = []diagnose.Alternative{{Class: diagnose.GroupWithoutMembers, Because: "somebody may have stopped them"}}
	}

	// If no partition has moved since the first crash, the program may be failing at its start.
	othersMoved := slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.Still.After(worst.Began) })

	var names []string
	for i, site := range g.CrashSites {
		names, outcome.Scope.Partitions = append(names, site.Name()), append(outcome.Scope.Partitions, site.TopicPartition)
		if i == 0 || (othersMoved && i < maxCitedSites) {
			outcome.Citations = append(outcome.Citations, g.CitePartition(site.TopicPartition)...)
		}
	}
	outcome.Citations = slices.Insert(outcome.Citations, 1, crashed.CiteMembers())

	if where := " when they read " + say.Some(names, len(names)); othersMoved {
		outcome.Headline, outcome.Past = g.Title()+": consumers crash"+where, g.Title()+": consumers crashed"+where
		outcome.Summary = say.Fitting(len(names),
			"They always stop at offset "+say.Count(worst.Offset())+". That points to one bad record there.",
			"They always stop at the same offsets. That points to a bad record.")
	}

	var values facts.Values
	values.Text("group", g.ID)
	values.Count("partitions", len(names))
	values.Count("lost_members", len(crashed))
	if consumers := len(crashed.Consumers()); consumers < len(crashed) {
		values.Count("lost_consumers", consumers)
	}
	values.Text("host", last.Host())
	values.Time("first_at", worst.Began)
	outcome.Facts = slices.Concat(values, worst.ListFacts())

	return outcome
}
