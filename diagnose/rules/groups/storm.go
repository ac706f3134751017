package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func rebalanceStormRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.RebalanceStorm,
		Needs: pastSources(),
		Conditions: []string{
			"3 or more rebalances completed in the window: by the group's records (generation, KIP-848 epoch), the watcher's samples of its state, or rebalance-total of its clients",
			"nobody was evicted and nobody left: every member of the beginning is one at the end; or members keep leaving within 20 s of joining; or the last 6 rebalances changed neither members nor partitions",
			"or the group is no job, and has a pattern: one host closed and came back 3 times in 10 min, or 4 if the whole group did so each time; or twice in 15 min members from new hosts left again, while others stayed and records waited; or one host added members 3 times in 15 min, and a partition is stuck or a rebalance waited 2 min; or 3 new clients joined from the host of a member that a rebalance waited for",
			"the group was not started in the window, or it rebalances on after its members had come, or they still come one by one; and its coordinator did not start right before",
		},
		Corroboration: []string{"what changed is visible: members that joined, topics or partitions, the assignor", "membership before the window is known"},
		Source:        "Kafka GroupCoordinator: subscription and metadata changes and joins rebalance the whole group; measured: a new topic for a pattern gives one generation more with the same members",
		Explains:      []diagnose.Class{diagnose.LagStableGroup, diagnose.SlowBatch},
		Provides: append([]diagnose.FactSpec{
			groupSpec,
			required("rebalances", diagnose.UnitCount, "rebalances completed in the window"),
			required("span_seconds", diagnose.UnitSeconds, "the first to the last of them"),
			required("changed", diagnose.UnitText, "scaling, metadata, assignor, restarts, swings, growth or unknown: what changed from one to the next"),
			required("what", diagnose.UnitText, "the same in words"),
			required("joined_members", diagnose.UnitCount, "members that joined in the window"),
			lost.Optional("short_lived", diagnose.UnitCount, "how often members left within seconds of joining"),
			lost.Optional("client", diagnose.UnitText, "the client id of the member that restarts, or of those that pile up"),
			lost.Optional("host", diagnose.UnitText, "its host"),
			required("members", diagnose.UnitCount, "members now"),
			lost.Optional("library", diagnose.UnitText, "the client library of all its members"),
			lost.Optional("assignor", diagnose.UnitText, "the group's assignor"),
			hiddenBrokersSpec,
		}, lost.PickSpecs("protocol", "possible_libraries")...),
	}
}

// stormCovers explains a slow batch only by a process that abandons its consumers, which then never poll.
func stormCovers(_ *facts.Facts, cause, effect diagnose.Finding) bool {
	return cause.Subject == effect.Subject && (effect.Class != diagnose.SlowBatch || eviction.ReadPattern(cause) == diagnose.PatternGrowth)
}

// judgeStorm answers whether the group keeps rebalancing for a reason that no other rule names.
func (g group) judgeStorm() diagnose.Outcome {
	if blind := g.ListBlindSpots(); blind != nil {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "rebalances of the group are not visible", Blind: blind}
	}

	counted := g.countRebalances(g.f.From())
	if churn, churns := g.FindSign(diagnose.SignChurn); churns && (churn.Pattern != "" || counted.count > 0) {
		return g.judgeChurn(counted, churn)
	}

	threshold := g.f.Limits.StormRebalances
	areFew, areRecent := counted.count < threshold, g.f.At().Sub(counted.To) <= time.Minute
	hasStarted := g.startedInWindow()

	_, wasDescribed := diagnose.LastSnapshot(g.Group.Group)
	areVisible := (g.History.Usable() && g.History.Baseline) || g.HasFirstRecord() || (g.f.WatchedSince(g.f.From()) && wasDescribed)

	provisional := func(decides string) diagnose.Outcome {
		outcome := g.describeStorm(counted, g.findChanges())
		outcome.Provisional, outcome.Decides = true, decides

		return outcome
	}

	switch {
	case !g.HasRecords() && len(g.listJoins()) >= threshold && (areFew || hasStarted):
		return diagnose.Blind(diagnose.NeedOffsets, "members came one after the other, and each of them may have made a rebalance between two of my checks")
	case areFew && areVisible:
		return diagnose.Excluded("%s completed since %s", say.Plural(counted.count, "rebalance", "rebalances"), say.Clock(g.f.From()))
	case areFew:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "how often the group rebalanced", Blind: pastSources()}
	case areRecent && g.wasRestartedAmidStorm():
		return provisional("Whether the group still rebalances in a minute, when its restart is over.")
	case len(g.Losses) > 0:
		return diagnose.Excluded("members were lost, which explains the rebalances")
	case len(g.Takeovers) > 0:
		return diagnose.Excluded("a static member was replaced")
	case !hasStarted && !g.followCoordinatorsStart(counted):
		return g.describeStorm(counted, g.findChanges())
	case areRecent && g.Membership.CountRebalancesAfterStart() >= threshold: // a start explains them until all have joined
		return provisional("Whether the group still rebalances in a minute: it or its coordinator was started in the window, and a start ends when all members have come.")
	case hasStarted:
		return diagnose.Excluded("the group was started in the window")
	default:
		return diagnose.Excluded("broker %d, the coordinator, started at %s, right before them", g.Coordinator, say.Clock(g.Broker().Start))
	}
}

// wasRestartedAmidStorm reports whether all losses are of a restart that answered a reported storm.
func (g group) wasRestartedAmidStorm() bool {
	isStorm := func(cause diagnose.EarlierCause) bool { return cause.Class == diagnose.RebalanceStorm }
	wereRestarted := len(g.Losses) > 0 && g.Losses.All(func(l *lost.Loss) bool { return l.Restart != "" })

	return wereRestarted && g.f.Evidence.Earlier != nil && slices.ContainsFunc(g.f.Evidence.Earlier.Causes, isStorm)
}

// listJoins returns the indexes of the window's listings in which members came.
func (g group) listJoins() (joins []int) {
	for i, listing := range g.Listings {
		if i > 0 && len(g.Joins[i]) > 0 && listing.From.After(g.f.From()) {
			joins = append(joins, i)
		}
	}

	return joins
}

// startedInWindow reports whether the group was created or empty in the window. A KIP-848 group begins at epoch 2.
func (g group) startedInWindow() bool {
	isNew := g.HasRecords() && g.History.Baseline && g.Membership.ListingOf(0).At().After(g.f.From())

	return isNew || slices.ContainsFunc(g.Listings, func(listing timeline.Listing) bool {
		isFirst := listing.Record >= 0 && listing.From.After(g.f.From()) && listing.Generation <= 1
		return !listing.Until.Before(g.f.From()) && (len(listing.IDs) == 0 || isFirst)
	})
}

// judgeChurn answers for a group that package health has found to churn.
func (g group) judgeChurn(counted rebalances, churn diagnose.Sign) diagnose.Outcome {
	// With a session of 6 s, evicted members stay as briefly as a health check. But that comes beside members that stay.
	wereAllEvicted := 2*len(slices.DeleteFunc(slices.Clone(g.Losses), func(l *lost.Loss) bool { return l.Survivors != 0 || !l.Loops })) > len(g.Losses)
	words := health.Describe(facts.OfGroup(g.ID), churn, g.f.At())

	var outcome diagnose.Outcome
	switch {
	case churn.Pattern != "":
		return g.describePattern(counted, churn, words.Headline)
	case churn.SameMembers: // an earlier deploy isn't blamed
		outcome = g.describeStorm(g.countRebalances(churn.Since), g.describeNoChange())
	case wereAllEvicted:
		return diagnose.Excluded("all of its consumers keep dropping out, which explains the rebalances")
	default:
		outcome = g.describeStorm(counted, g.findChanges())
		outcome.Facts = append(outcome.Facts, diagnose.FactCount("short_lived", float64(churn.Count)))

		if !g.HasRecords() && g.Losses.MayHave(diagnose.JoinSyncRace) {
			race := diagnose.Alternative{Class: diagnose.JoinSyncRace, Because: "a consumer whose SyncGroup keeps coming late is out as soon"}
			outcome.Alternatives = append(outcome.Alternatives, race)
		}
	}

	outcome.Headline, outcome.SoFar, outcome.Summary, outcome.Now = words.Headline, words.Detail, "", ""
	if g.KeepsUp() && churn.Records == 0 {
		outcome.Now = "The group still keeps up."
	}

	return outcome
}

var stormEndings = map[string]string{
	"scaling":  ": consumers join one by one",
	"metadata": ": its topics change",
	"assignor": ": its assignor changes",
	"unknown":  "; I can't see why",
}

func (g group) describeStorm(counted rebalances, changed changes) diagnose.Outcome {
	var values facts.Values
	values.Text("group", g.ID)
	values.Text("protocol", g.Protocol)
	values.Count("rebalances", counted.count)
	values.Seconds("span_seconds", counted.Length())
	values.Text("changed", changed.kind)
	values.Text("what", changed.words)
	values.Count("joined_members", changed.joined)
	values.Count("members", max(0, g.CountMembers()))
	values.Text("assignor", diagnose.LastAssignor(g.Group.Group))
	g.LibraryOfAll().AddFacts(&values)
	g.f.addHiddenBrokers(&values)

	outcome := diagnose.Outcome{
		Answer: diagnose.Yes, Facts: values, Citations: append([]diagnose.Citation{counted.citation}, changed.citations...),
		Headline: g.Title() + " keeps rebalancing" + stormEndings[changed.kind],
		Past:     g.Title() + " rebalanced " + say.Plural(counted.count, "time", "times") + " in " + say.Ago(max(time.Second, counted.Length())),
		Now:      "All its consumers stop reading during each rebalance.",
	}
	if g.RebalancesIncrementally() {
		outcome.Now = "Only the partitions that move pause during each rebalance."
	}
	if _, churns := g.FindSign(diagnose.SignChurn); changed.kind == "scaling" && !churns {
		outcome.Urgency = diagnose.CanWait
	}

	// The last of these that is unknown is what to find out next.
	open := func(missing, decides string, causes ...diagnose.Alternative) {
		outcome.Missing, outcome.Decides, outcome.Alternatives = append(outcome.Missing, missing), decides, append(outcome.Alternatives, causes...)
	}

	if changed.kind == "unknown" {
		open("what triggers the rebalances: members, topics and partitions are the same as far as is visible", "What the consumers log before each rejoin.")
	}
	if broker := g.Broker(); broker == nil || broker.Start.IsZero() || broker.Estimated {
		open("whether its coordinator started right before", "When the broker that coordinates the group started.",
			diagnose.Alternative{Class: diagnose.Quiet, Because: "its coordinator may have started right before: members come back one by one then"})
	}
	if !g.KnowsEarlierMembers() {
		outcome.Blind = pastSources()
		open("earlier members", "Who was a member before: a longer read of the offsets topic, or the bot running for longer.",
			diagnose.Alternative{Class: diagnose.RollingDeploy, Because: "members may have left and come back; who was a member before is not visible"},
			diagnose.Alternative{Class: diagnose.SessionTimeout, Because: "members may have been evicted; who was a member before is not visible"})

		if changed.kind == "unknown" {
			outcome.NamesOpen, outcome.Summary = true, "It may be a deploy, or consumers that time out."
		}
	}

	return outcome
}

// patternWords has what happened each time, the headline in the past, and the likely reason.
var patternWords = map[diagnose.ChurnPattern]struct{ happened, past, reason string }{
	diagnose.PatternRestarts: {"left and came back", " had consumers that kept restarting", "I see no timeout behind it. A liveness probe may stop them, or they exit on an error."},
	diagnose.PatternSwings:   {"was added and removed again", " was scaled out and in, again and again", "An autoscaler does that. Records wait each time it removes consumers."},
	diagnose.PatternGrowth:   {"was joined by another from its host", " had a host that kept adding consumers", "A process does that when it doesn't close its old consumers."},
}

func (g group) describePattern(counted rebalances, churn diagnose.Sign, headline string) diagnose.Outcome {
	words, host := patternWords[g.Pattern.Kind], lost.HostOf(g.Pattern.Member)

	where := host
	if g.Pattern.Kind == diagnose.PatternSwings {
		where = "a new host"
	}
	seen := fmt.Sprintf("a consumer on %s %s %s since %s", where, words.happened, say.Plural(churn.Count, "time", "times"), say.Clock(churn.Since))

	outcome := g.describeStorm(counted, changes{kind: string(g.Pattern.Kind), words: seen, joined: g.findChanges().joined})
	outcome.Headline, outcome.Past, outcome.Summary = headline, g.Title()+words.past, words.reason

	// Snapshots may miss every rebalance, and still show the new members.
	outcome.Citations = slices.Concat([]diagnose.Citation{facts.Cite(g.Present().Path, seen, g.Present().Reading)}, outcome.Citations[:min(1, counted.count)], g.Pattern.Pod.Citations)

	// Neither a deploy nor a coordinator's start repeats like that.
	outcome.Alternatives, outcome.Blind, outcome.Decides = nil, nil, ""
	outcome.Missing = []string{"why these consumers start and stop"}

	values := facts.Values(outcome.Facts)
	values.Text("client", g.Pattern.Member.ClientID)
	values.Text("host", host)
	outcome.Facts = values

	return outcome
}
