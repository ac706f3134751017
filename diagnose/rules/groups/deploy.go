package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func rollingDeployRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.RollingDeploy,
		Needs: []diagnose.Need{diagnose.NeedOffsets},
		Corroboration: []string{
			"the member count is back at its baseline",
			"lag does not keep rising",
			"LeaveGroup requests at the coordinator, with no other group that lost members",
		},
		Source:   "KIP-62 close(); measured: a closing Java consumer commits and leaves at once, 2 LeaveGroup requests for 2 pods, back in 2 s",
		Explains: []diagnose.Class{diagnose.RebalanceStorm},
		Provides: append(lost.Specs(),
			required("first_leave_at", diagnose.UnitTime, "when the first member left"),
			lost.Optional("stalled_at", diagnose.UnitTime, "the last commit of a lone member that stalled before it left"),
			lost.Optional("may_be_removal", diagnose.UnitText, "yes when a removal by an admin fits as well as a restart"),
			required("missing_members", diagnose.UnitCount, "members still missing, 0 when all are back"),
			lost.Optional("static_restarts", diagnose.UnitCount, "static members that took their id over within the session timeout: nobody left"),
		),
	}
}

// deployCovers leaves a provisional storm standing. That began before the restart, and may go on after it.
func deployCovers(_ *facts.Facts, deploy, storm diagnose.Finding) bool {
	return deploy.Subject == storm.Subject && storm.Confidence != diagnose.Provisional
}

func (g group) judgeDeploy() diagnose.Outcome {
	_, churns := g.FindSign(diagnose.SignChurn)
	closed := g.Losses.Of(diagnose.RollingDeploy)

	switch {
	case churns:
		return diagnose.Excluded("the group rebalances again and again, which no deploy explains")
	case g.isBetweenRuns():
		return diagnose.Excluded("the group runs at times only")
	case len(closed) == 0 && len(g.Takeovers) > 0 && !g.MayHaveLostMemberBy(g.Takeovers.Last().Out.To):
		return g.judgeStaticRestart()
	case len(closed) == 0:
		return g.ExplainAbsence(diagnose.RollingDeploy)
	case g.hasFailedToComeBack():
		because := fmt.Sprintf("%s left and %s still missing %s later",
			say.Plural(len(closed), "member", "members"), say.Plural(g.countMissing(), "is", "are"), say.Span(closed.Last().Age()))

		return diagnose.Outcome{Answer: diagnose.Unknown, Because: because}
	default:
		return g.describeDeploy(closed)
	}
}

func (g group) deployGrace() time.Duration {
	return time.Duration(g.f.Limits.DeployBaselineSeconds) * time.Second
}

func (g group) hasFailedToComeBack() bool {
	closed := g.Losses.Of(diagnose.RollingDeploy)
	return len(closed) > 0 && g.countMissing() > 0 && closed.Last().Age() > g.deployGrace()
}

func (g group) countMissing() int {
	if g.hasFormerMembers() {
		return 0
	}

	return max(0, g.CountMembersBefore()-g.CountMembers())
}

// hasFormerMembers reports whether the group has just the members that it had before the window.
func (g group) hasFormerMembers() bool {
	i := slices.IndexFunc(g.Listings, func(listing timeline.Listing) bool { return len(listing.IDs) > 0 })
	return i >= 0 && g.Listings[i].From.Before(g.f.From()) && g.CountMembers() == len(g.Listings[i].IDs) && g.stillHasAll(g.Listings[i])
}

func (g group) describeDeploy(closed lost.Losses) diagnose.Outcome {
	last := closed.Last()

	outcome := closed.ForCard().Outline()
	outcome.Facts = append(outcome.Facts, diagnose.FactTime("first_leave_at", closed[0].Out.To), diagnose.FactCount("missing_members", float64(g.countMissing())))
	outcome.Missing = append(outcome.Missing, g.noteLagUnknown()...)

	g.writeDeployCard(&outcome, closed)
	if g.countMissing() > 0 {
		g.markDeployUnfinished(&outcome)
	}

	if growth := g.Timeline.MeasureLagGrowthSince(last.Out.To); growth > g.f.Limits.LagGrowthRecords {
		outcome.Missing = append(outcome.Missing, fmt.Sprintf("falling lag: it has grown by %s since %s, which a deploy alone does not explain once it is over",
			say.Plural(growth, "record", "records"), say.Clock(last.Out.To)))
	}

	return outcome
}

func (g group) noteLagUnknown() []string {
	_, wasRead := diagnose.LastLag(g.Group.Group)
	return when(!wasRead, "whether lag keeps rising: it was not read")
}

// writeDeployCard says why members closed normally.
func (g group) writeDeployCard(outcome *diagnose.Outcome, closed lost.Losses) {
	last, isJob, allBack := closed.Last(), g.Role().IsJob(), ""
	if !closed.MayHave(diagnose.PollInterval) && len(closed) == len(g.Losses) && g.FindRecentEviction().IsZero() {
		outcome.SoFar = "No member was evicted."
	}

	switch {
	case len(closed) == 1 && last.HadStalled() && !isJob && last.Restart == "":
		outcome.Urgency = cmp.Or(closed.JudgeUrgency(), diagnose.Today)
		outcome.Past = g.Title() + ": a consumer stalled, then left"
		outcome.Summary = "It committed nothing for " + say.Ago(last.Out.From.Sub(last.LastCommit)) + " before it was closed, as after a failed liveness probe."
		outcome.Now, outcome.SoFar = closed.DescribeWhereabouts("the consumer"), ""
		outcome.Facts = append(outcome.Facts, diagnose.FactTime("stalled_at", last.LastCommit))
		outcome.Missing = append(outcome.Missing, "why it stalled, and who stopped it")
	case isJob && len(closed) == len(g.Losses):
		outcome.Past, outcome.SoFar = g.Title()+" is a job whose consumers leave after each run", ""
	case g.hasFormerMembers():
		outcome.Past = g.Title() + " was scaled out and back in"
	case last.Worker: // without commits, nothing shows that it left by itself
		outcome.Past, outcome.Now, outcome.SoFar = g.Title()+" of Connect's workers was probably restarted", "Ask about a sink by its own group.", ""
	case closed.MayHave(diagnose.RemovedByAdmin): // removed members commit no more, and somebody should know who did that
		outcome.Urgency, outcome.NamesOpen = diagnose.CanWait, true
		outcome.Past, allBack = g.Title()+" had a clean rebalance", "; "+g.DescribeAllBack()
		outcome.Summary = "All left at once, and came back within seconds. Either they were restarted, or an admin removed them."
		outcome.SoFar = "After a removal, their last records were processed twice."
		outcome.Facts = append(outcome.Facts, diagnose.FactYes("may_be_removal", true))
	default:
		outcome.Past, allBack = g.Title()+" was redeployed", "; "+g.DescribeAllBack()
		outcome.Inferred = []string{"redeployed"}
		outcome.SoFar = cmp.Or(outcome.SoFar, say.Upper(closed.Consumers().Count())+" closed normally.")
	}

	outcome.Headline = outcome.Past + allBack
}

// usualRestart is for how long a group whose consumers have all closed is taken to be in a deploy.
const usualRestart = 2 * time.Minute

func (g group) markDeployUnfinished(outcome *diagnose.Outcome) {
	present, before, last := g.CountMembers(), say.Count(g.CountMembersBefore()), g.Losses.Last()

	switch outcome.Summary, outcome.Now, outcome.SoFar = "", "", ""; {
	case present == 0 && last.Age() < usualRestart:
		outcome.Headline, outcome.Now = g.Title()+" is being redeployed; it has no members yet", "Records wait until a consumer is back."
		outcome.Inferred = []string{"being redeployed", "redeployed"}
	case present == 0:
		outcome.Headline, outcome.Summary = g.Title()+" has no consumers: they closed at "+say.Clock(last.Out.To), "That may be a slow deploy."
	default:
		outcome.Headline = g.Title() + " went from " + before + " to " + say.Plural(present, "consumer", "consumers")
		outcome.Summary, outcome.Now = "That looks like a deploy or a scale-down.", "The others take over the partitions of their topics."
	}

	outcome.NamesOpen, outcome.Provisional, outcome.NextCheckSeconds = false, true, 60
	outcome.Decides = "Whether the member count is back at " + before + " within " + say.Span(g.deployGrace()) + "."
}

// judgeStaticRestart answers for static members whose instance id passed to a new member without a rebalance.
func (g group) judgeStaticRestart() diagnose.Outcome {
	fenced := g.measureFencing()
	switch {
	case !fenced.isKnown && !g.showsPlainRestarts():
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "a static member's id was replaced, and whether the old one was fenced is not visible")
	case fenced.own > 0:
		return diagnose.Excluded("the process that had the instance id still runs: it was fenced")
	}

	restarted := g.Takeovers.ForCard()
	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  say.Upper(restarted.Count()) + " of group " + g.ID + " restarted without a rebalance",
		SoFar:     "No partition changed its owner.",
		Scope:     restarted.Scope(),
		Citations: []diagnose.Citation{restarted.CiteMembers()},
		Missing:   slices.Concat(when(!g.KnowsEarlierMembers(), "earlier members"), g.noteLagUnknown(), when(!fenced.isKnown, "whether the old process was fenced")),
		Facts: append(restarted.ListFacts(nil),
			diagnose.FactTime("first_leave_at", g.Takeovers[0].Out.To),
			diagnose.FactCount("missing_members", float64(g.countMissing())),
			diagnose.FactCount("static_restarts", float64(len(restarted)))),
	}

	if fenced.foreign > 0 {
		outcome.Decides = "whether a consumer of this group logs FENCED_INSTANCE_ID"
		outcome.Alternatives = []diagnose.Alternative{{Class: diagnose.DuplicateStaticID, Because: "its coordinator fences somebody, but that didn't begin with these restarts"}}
	} else if fenced.isKnown {
		last := g.Broker().Counter(diagnose.SignalCommitFenced).Last
		words := fmt.Sprintf("no FENCED_INSTANCE_ID at broker %d from %s to %s", g.Coordinator, say.Clock(g.Takeovers[0].Out.From), say.Clock(last))
		outcome.Citations = append(outcome.Citations, g.Broker().Cite(diagnose.SignalCommitFenced, words))
	}

	// Without a record, the member may also have been evicted and have come back between two snapshots.
	if l := restarted[0]; !l.IsRecorded() {
		outcome.Headline = "A consumer of group " + g.ID + " left and came back"
		outcome.Summary, outcome.SoFar = "It restarted, or it was evicted.", "After an eviction, its last records were processed twice."
		outcome.NamesOpen, outcome.Urgency, outcome.Impact.Reprocessed = true, diagnose.CanWait, true
		outcome.Decides = l.DescribeEvictionCheck()
		outcome.Alternatives = []diagnose.Alternative{
			{Class: diagnose.PollIntervalStatic, Because: "a slow batch drops a static member, and it comes back with a new id as well"},
			{Class: diagnose.SessionTimeout, Because: "a member that froze comes back with a new id as well"},
		}
	}

	outcome.Past = outcome.Headline
	return outcome
}

// showsPlainRestarts tells restarts from a shared instance id without the coordinator's counter. Either the old process
// had missed commits, which a fenced one doesn't, or each id changed hands once and nobody has taken it back for minutes.
func (g group) showsPlainRestarts() bool {
	hadEnded := func(l *lost.Loss) bool {
		return l.KIP848 || (!l.LastCommit.IsZero() && l.Out.To.Sub(l.LastCommit) > 2*l.Pace+time.Second) // KIP-848 refuses an id in use
	}
	hasNoRival := func(l *lost.Loss) bool {
		return l.IsRecorded() && (hadEnded(l) || (l.Age() >= timeline.MinStallTimeout && g.Health().State == diagnose.Healthy))
	}

	return ((g.IsClassic() && g.Takeovers.All(hadEnded)) || g.changedHandsOnce()) && g.Takeovers.All(hasNoRival)
}

func (g group) changedHandsOnce() bool { return len(g.Takeovers.Consumers()) == len(g.Takeovers) }
