package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// A closed client commits, leaves, and its successor joins: a deploy, a restart, or a
// scale-in.
var rollingDeploy = lossCause{
	Rule: diagnose.Rule{
		Class: diagnose.RollingDeploy,
		Corroboration: []string{
			"the member count is back at its baseline",
			"lag does not keep rising",
			"LeaveGroup requests at the coordinator, with no other group that lost members",
		},
		Source:   "KIP-62 close(); measured: a closing Java consumer commits and leaves at once, 2 LeaveGroup requests for 2 pods, back in 2 s",
		Explains: []diagnose.Class{diagnose.RebalanceStorm},
		Provides: append(lossSpecs(),
			diagnose.FactSpec{Name: "first_leave_at", Unit: diagnose.UnitTime, Meaning: "when the first member left"},
			diagnose.FactSpec{Name: "stalled_at", Unit: diagnose.UnitTime, Meaning: "the last commit of a lone member that stalled before it left", Optional: true},
			diagnose.FactSpec{Name: "missing_members", Unit: diagnose.UnitCount, Meaning: "members still missing, 0 when all are back"},
			diagnose.FactSpec{Name: "static_restarts", Unit: diagnose.UnitCount, Meaning: "static members that took their id over within the session timeout: nobody left", Optional: true},
		),
	},
	silent:        true,
	judge:         judgeDeploys,
	defaultReason: "whether it left by itself isn't visible",
	finish:        finishDeploy,
	cause:         func(_ *loss, n int) clause { return clause{itOrThey(n), say.Fitting(n, "was", "were") + " restarted"} },
	describeCheck: describeLeaveReasonCheck,
	missing:       noteLeaveUnknown,
}

// wasSilentBeforeLeaving reports whether the member was silent for too long for a normal close. One that may
// have left by itself must have passed max.poll.interval.ms too, since a client may be closed at the end of a
// long batch.
func (l *loss) wasSilentBeforeLeaving() bool {
	switch long := l.silence.known && l.sessionTimeout() > 0 && l.silence.shortest >= l.minSilenceToExpire(); {
	case l.sentLeave(), l.mayHaveBeenClosed():
		return long && !l.tooSoonForPollLimit() && !l.gotRecordsTooLateForPollLimit() && !l.lacksPollLimit()
	case l.history.isClassic():
		return !l.leave.unreadable && (long || l.matchesSession())
	default:
		return l.missedCommits()
	}
}

// isRestartedWorker stands in for the last commit, which tells a consumer's close from its eviction.
func (l *loss) isRestartedWorker() bool {
	return l.isWorker() && l.rejoin != nil && !l.rejoin.sameID && len(l.history.losses) <= l.history.countMembersBefore()
}

// mayHaveBeenClosed reports whether the member outlived its session timeout, and other groups' requests hide
// whether it sent LeaveGroup.
func (l *loss) mayHaveBeenClosed() bool {
	return l.history.noisyLeaves && l.leave.answer == diagnose.Unknown && l.outlivedSession()
}

// keepDeployAsAlternative adds a deploy as the last alternative if only a LeaveGroup request would tell it from
// the decided cause, and other groups' requests hide that one.
func (l *loss) keepDeployAsAlternative() {
	d := &l.decision
	i := slices.IndexFunc(d.assessments, func(v assessment) bool { return v.Class == diagnose.RollingDeploy && v.fit == excluded })
	if i < 0 || d.lossCause == nil || d.assessmentOf(d.class()).fit == proven || !l.history.noisyLeaves || l.leave.answer != diagnose.Unknown {
		return
	}

	l.leave.answer = diagnose.Yes
	then := weighClues(l.matchClues()).assessmentOf(diagnose.RollingDeploy)
	l.leave.answer = diagnose.Unknown

	if then.fit != excluded {
		d.assessments[i] = assessment{then.lossCause, possible, then.defaultReason}
		d.alternatives = append(d.alternatives, d.assessments[i])
	}
}

// stalledBeforeLeaving reports whether the member stopped committing for a session timeout before it left, which
// no deploy explains.
func (l *loss) stalledBeforeLeaving() bool {
	return (l.missedCommits() && l.sessionTimeout() > 0 && l.silence.shortest >= l.minSilenceToExpire()) || l.matchesSession()
}

// judgeDeploys answers whether members were restarted normally. That includes a static member that took over its
// own instance id, unless somebody was lost before.
func judgeDeploys(f *Membership) []diagnose.Outcome {
	return f.judgeEachGroup(func(s *groupHistory) diagnose.Outcome {
		if _, churns := s.findSign(diagnose.SignChurn); churns {
			return diagnose.Excluded("members leave within seconds of joining, again and again")
		}
		if s.isBetweenRuns() {
			return diagnose.Excluded("the group runs at times only")
		}
		if n := len(s.replaced); n > 0 && !s.mayHaveLostMemberBy(s.replaced[n-1].droppedBy) && len(s.lossesDecidedFor(diagnose.RollingDeploy)) == 0 {
			return s.judgeStaticRestart()
		}

		return s.judgeCause(diagnose.RollingDeploy)
	})
}

// finishDeploy writes the card for members that left normally. That is harmless only while the member count is
// back, or may still come back; after that findMissingMembers reports it.
func finishDeploy(o diagnose.Outcome, decided []*loss) diagnose.Outcome {
	last := decided[len(decided)-1]
	s := last.history
	missing := max(0, s.countMembersBefore()-s.countMembers())
	scaled := s.hasItsFormerMembers() // a deploy replaces members; scaling only adds some for a while

	if scaled {
		missing = 0
	}

	grace := time.Duration(s.facts.Limits.DeployBaselineSeconds) * time.Second
	if missing > 0 && last.timeSinceDrop() > grace {
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: fmt.Sprintf("%s left and %s still missing %s later", say.Plural(len(decided), "member", "members"), say.Plural(missing, "is", "are"), say.Span(last.timeSinceDrop()))}
	}

	o.Facts = append(o.Facts, listDeployFacts(decided, missing)...)
	there := s.countMembers()
	o.Past = s.title() + " was redeployed"
	o.Headline = o.Past + "; " + describeAllBack(there)
	o.Summary = "No member was evicted, and no record is lost."

	if slices.ContainsFunc(decided, func(l *loss) bool { return l.mayBeCausedBy(diagnose.PollInterval) }) {
		o.Summary = "No record is lost."
	}

	if last.isWorker() { // without commits, nothing shows that it left by itself
		o.Past = s.title() + " of Connect's workers was probably restarted"
		o.Hedged = true
		o.Headline = o.Past
		o.Summary = "Ask about a sink by its own group."
	}

	if s.noisyErrors && !scaled && !last.isWorker() && last.decision.assessmentOf(diagnose.RemovedByAdmin).fit != excluded {
		o.Past = s.title() + " had a clean rebalance"
		o.NamesOpen = true
		o.Headline = o.Past + "; " + describeAllBack(there)
		o.Summary = "Most likely a deploy or restart; a removal by an admin looks the same. No record is lost."
	}

	if scaled {
		o.Past = s.title() + " was scaled out and back in"
		o.Headline = o.Past
	}

	if s.findRole().IsJob() && len(decided) == len(s.losses) && len(last.decision.alternatives) == 0 {
		o.Past = s.title() + " is a job whose consumers leave after each run"
		o.Headline = o.Past
		o.Summary = "No record is lost."
	}

	if len(decided) == 1 && last.stalledBeforeLeaving() && !s.findRole().IsJob() {
		o.Past = s.title() + ": a consumer stalled, then left"
		o.Headline = o.Past
		o.Urgency = diagnose.Today
		o.Summary = "It committed nothing for " + say.Ago(last.silence.shortest) + " before it was closed, as after a failed liveness probe. " + s.describeState(&o, decided, "it")
		o.Facts = append(o.Facts, diagnose.FactTime("stalled_at", last.silence.lastCommit))
		o.Missing = append(o.Missing, "why it stalled, and who stopped it")
	}

	if missing > 0 {
		o.Headline = fmt.Sprintf("%s is being redeployed; %s of %s there", s.title(), say.Count(there), say.Plural(s.countMembersBefore(), "consumer is", "consumers are"))
		o.Summary = "The others take over the partitions of their topics until then."
		o.NamesOpen = false

		if there == 0 {
			o.Headline = s.title() + " is being redeployed; it has no members yet"
			o.Summary = "Lag grows until a consumer is back."
		}

		o.Provisional = true
		o.NextLookSeconds = 60
		o.Decides = "Whether the member count is back at " + say.Count(s.countMembersBefore()) + " within " + say.Span(grace) + "."
	}

	o.Missing = append(o.Missing, s.noteLagUnknown()...)
	if grown := s.measureLagGrowthSince(last.droppedBy); grown > s.facts.Limits.LagGrowthRecords {
		o.Missing = append(o.Missing, fmt.Sprintf("falling lag: it has grown by %s since %s, which a deploy alone does not explain once it is over", say.Plural(grown, "record", "records"), say.Clock(last.droppedBy)))
	}

	return o
}

// hasItsFormerMembers reports whether the group has exactly the members that it had before the window.
func (s *groupHistory) hasItsFormerMembers() bool {
	first := slices.IndexFunc(s.listings, func(x listing) bool { return len(x.IDs) > 0 })
	return first >= 0 && s.listings[first].From.Before(s.facts.From()) && s.countMembers() == len(s.listings[first].IDs) && s.stillHasAll(s.listings[first].IDs)
}

// noteLagUnknown returns an entry for Outcome.Missing if lag wasn't read.
func (s *groupHistory) noteLagUnknown() []string {
	if _, wasRead := history.LastLag(s.group); wasRead {
		return nil
	}
	return []string{"whether lag keeps rising: it was not read"}
}

func listDeployFacts(decided []*loss, missing int) []diagnose.Fact {
	var v facts.Values
	v.Time("first_leave_at", decided[0].droppedBy)
	v.Count("missing_members", missing)
	return v
}

// measureLagGrowthSince is the growth of the group's lag since a moment, 0 when unknown.
func (s *groupHistory) measureLagGrowthSince(since time.Time) int64 {
	return timeline.Of(s.facts, s.group).MeasureLagGrowthSince(since)
}

// judgeStaticRestart judges a static member whose member id changed without a rebalance. That is a normal
// restart, unless the old process still runs and is fenced.
func (s *groupHistory) judgeStaticRestart() diagnose.Outcome {
	restarted := newLossScope(s.replaced)
	l := restarted[0]
	fenced := s.measureFencing()

	switch {
	case !fenced.known:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: "a static member's id was replaced, and whether the old one was fenced is not visible", Blind: []diagnose.Need{diagnose.NeedBrokerMetrics}}
	case fenced.own > 0:
		return diagnose.Excluded("the process that had the instance id still runs: it was fenced")
	}

	b := s.coordinator()
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Scope: restarted.toScope(), Facts: append(restarted.listFacts(), listDeployFacts(s.replaced, max(0, s.countMembersBefore()-s.countMembers()))...),
		Citations: []diagnose.Citation{restarted.citeMembers(), b.Cite(diagnose.SignalCommitFenced, fmt.Sprintf("no FENCED_INSTANCE_ID at broker %d since %s", b.ID, say.Clock(s.facts.From())))},
	}

	if !s.baselineKnown() {
		o.Missing = append(o.Missing, "earlier members")
	}

	o.Missing = append(o.Missing, s.noteLagUnknown()...)
	o.Facts = append(o.Facts, diagnose.Fact{Name: "static_restarts", Unit: diagnose.UnitCount, Number: float64(len(s.replaced))})
	o.Headline = say.Upper(restarted.formatCount()) + " of group " + s.group.ID + " restarted without a rebalance"
	o.Past = o.Headline
	o.Summary = "No record is lost or late."

	if fenced.foreign > 0 {
		o.Citations = o.Citations[:1]
		o.Decides = "whether a consumer of this group logs FENCED_INSTANCE_ID"
		o.Alternatives = []diagnose.Alternative{{Class: diagnose.DuplicateStaticID, Because: "its coordinator fences somebody, but that didn't begin with these restarts"}}
	}

	if l.record < 0 {
		// Between two looks a member may as well have been dropped and be back.
		o.Impact.Reprocessed = true
		o.Headline = "A consumer of group " + s.group.ID + " left and came back"
		o.NamesOpen = true
		o.Urgency = diagnose.CanWait
		o.Past = o.Headline
		o.Summary = "It restarted, or it was evicted and its last records were processed twice."
		o.Alternatives = []diagnose.Alternative{
			{Class: diagnose.PollIntervalStatic, Because: "a slow batch drops a static member, and it comes back with a new id as well"},
			{Class: diagnose.SessionTimeout, Because: "a member that froze comes back with a new id as well"},
		}

		o.Decides = describeEvictionCheck(l)
	}

	return o
}
