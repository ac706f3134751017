package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// rollingDeploy is the cause in which a client is closed normally, as in a deploy, a restart or a scale-in. It commits,
// and sends a LeaveGroup.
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
			diagnose.FactSpec{Name: "may_be_removal", Unit: diagnose.UnitText, Meaning: "yes when a removal by an admin fits as well as a restart", Optional: true},
			diagnose.FactSpec{Name: "missing_members", Unit: diagnose.UnitCount, Meaning: "members still missing, 0 when all are back"},
			diagnose.FactSpec{Name: "static_restarts", Unit: diagnose.UnitCount, Meaning: "static members that took their id over within the session timeout: nobody left", Optional: true},
		),
	},
	neverUsesOldID: true,
	judge:          judgeDeploys,
	defaultReason:  "whether it left by itself isn't visible",
	finish:         finishDeploy,
	cause: func(_ *loss, n int) clause {
		return clause{itOrThey(n), say.Fitting(n, "was", "were") + " restarted normally"}
	},
	describeCheck: describeLeaveReasonCheck,
	missing:       noteLeaveUnknown,
	covers:        deployCovers,
}

// deployCovers reports whether a finding about a deploy explains a finding about frequent rebalances of the same group.
// It doesn't if the finding about rebalances is provisional. That happens when the rebalances began before the restart,
// and the bot waits to see whether they go on after it.
func deployCovers(_ *facts.Facts, deploy, rebalances diagnose.Finding) bool {
	return deploy.Subject == rebalances.Subject && rebalances.Confidence != diagnose.Provisional
}

// keepDeployAsAlternative adds a deploy to the possible causes of the loss, in the last place, if only a missing
// LeaveGroup speaks against a deploy. On a coordinator whose other groups keep sending LeaveGroup requests, this
// member's request can't be picked out. So the loss is weighed again as if the member had sent one.
func (l *loss) keepDeployAsAlternative() {
	decided := &l.decision
	i := slices.IndexFunc(decided.assessments, func(a assessment) bool {
		return a.Class == diagnose.RollingDeploy && a.fit == excluded
	})
	if i < 0 || decided.lossCause == nil || decided.assessmentOf(decided.class()).fit == proven {
		return
	}

	isLeaveHidden := l.history.noisyLeaves && l.leave.answer == diagnose.Unknown
	if !isLeaveHidden {
		return
	}

	// Weigh the loss again as if the member had sent LeaveGroup.
	l.leave.answer = diagnose.Yes
	deploy := weighClues(l.matchClues()).assessmentOf(diagnose.RollingDeploy)
	l.leave.answer = diagnose.Unknown

	if deploy.fit != excluded {
		decided.assessments[i] = assessment{deploy.lossCause, possible, deploy.defaultReason}
		decided.alternatives = append(decided.alternatives, decided.assessments[i])
	}
}

// stalledBeforeLeaving reports whether the member had stopped committing for a session timeout before it left. A
// consumer that a deploy closes commits until the end, so something else was wrong with this one.
func (l *loss) stalledBeforeLeaving() bool {
	stalledForSession := l.missedCommits() && l.sessionTimeout() > 0 && l.silence.shortest >= l.minSilenceToExpire()

	return stalledForSession || l.matchesSession()
}

// judgeDeploys answers, for each group that was asked about, whether members were restarted normally. A static member
// that restarts within its session gets a new member id without a rebalance. That counts as a normal restart too,
// unless the group had lost a member before.
func judgeDeploys(f *Membership) []diagnose.Outcome {
	return f.judgeEachGroup(func(past *groupHistory) diagnose.Outcome {
		if _, churns := past.findSign(diagnose.SignChurn); churns {
			return diagnose.Excluded("the group rebalances again and again, which no deploy explains")
		}
		if past.isBetweenRuns() {
			return diagnose.Excluded("the group runs at times only")
		}
		if past.hasOnlyStaticRestarts() {
			return past.judgeStaticRestart()
		}

		return past.judgeCause(diagnose.RollingDeploy)
	})
}

// hasOnlyStaticRestarts reports whether the only departures to judge are static members whose instance id passed to a
// new member id without a rebalance, as in a quick restart. It is false if the group lost a member before the last of
// those restarts, or if any member closed normally.
func (s *groupHistory) hasOnlyStaticRestarts() bool {
	if len(s.replaced) == 0 {
		return false
	}

	last := s.replaced[len(s.replaced)-1]

	return !s.mayHaveLostMemberBy(last.droppedBy) && len(s.lossesDecidedFor(diagnose.RollingDeploy)) == 0
}

// finishDeploy completes the finding about members that closed normally. Such closes are harmless only if the group is
// back at its former size, or the grace period for a deploy isn't over yet. If members are still missing after that
// period, the answer is Unknown, and [groupHistory.findMissingMembers] reports them.
func finishDeploy(outcome diagnose.Outcome, decided []*loss) diagnose.Outcome {
	last := decided[len(decided)-1]
	past := last.history

	missing := max(0, past.countMembersBeforeDeploy()-past.countMembers())
	if past.hasItsFormerMembers() { // the group was only scaled out and back in, so nobody is missing
		missing = 0
	}

	grace := time.Duration(past.facts.Limits.DeployBaselineSeconds) * time.Second
	if missing > 0 && last.timeSinceDrop() > grace {
		because := fmt.Sprintf("%s left and %s still missing %s later",
			say.Plural(len(decided), "member", "members"), say.Plural(missing, "is", "are"), say.Span(last.timeSinceDrop()))
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: because}
	}

	outcome.Facts = append(outcome.Facts, listDeployFacts(decided, missing)...)

	kind := past.classifyDeploy(decided)
	outcome.Urgency = past.judgeDeployUrgency(kind, decided)

	if kind == likelyRemoval {
		outcome.Facts = append(outcome.Facts, diagnose.FactYes("may_be_removal", true))
	}
	if kind == stallThenLeave {
		outcome.Facts = append(outcome.Facts, diagnose.FactTime("stalled_at", last.silence.lastCommit))
		outcome.Missing = append(outcome.Missing, "why it stalled, and who stopped it")
	}

	past.writeDeployCard(&outcome, kind, decided)
	if missing > 0 {
		past.markDeployUnfinished(&outcome, grace)
	}

	outcome.Missing = append(outcome.Missing, past.noteLagUnknown()...)
	if growth := past.measureLagGrowthSince(last.droppedBy); growth > past.facts.Limits.LagGrowthRecords {
		note := fmt.Sprintf("falling lag: it has grown by %s since %s, which a deploy alone does not explain once it is over",
			say.Plural(growth, "record", "records"), say.Clock(last.droppedBy))
		outcome.Missing = append(outcome.Missing, note)
	}

	return outcome
}

// writeDeployCard writes the card's headline and summary into outcome when the lost members were shut down normally
// instead of being evicted. kind selects the wording, such as that the group was redeployed, was scaled out and back
// in, or is a job whose consumers leave after each run.
func (s *groupHistory) writeDeployCard(outcome *diagnose.Outcome, kind deployKind, closed []*loss) {
	allBack := ""

	mayBePollTimeout := func(l *loss) bool { return l.mayBeCausedBy(diagnose.PollInterval) }
	if !slices.ContainsFunc(closed, mayBePollTimeout) && s.findRecentEviction().IsZero() {
		outcome.SoFar = "No member was evicted."
	}

	switch kind {
	case plainDeploy:
		outcome.Past = s.title() + " was redeployed"
		outcome.Inferred = []string{"redeployed"}
		allBack = "; " + describeAllBack(s.countMembers())
	case stallThenLeave:
		outcome.Past = s.title() + ": a consumer stalled, then left"
		outcome.Summary = "It committed nothing for " + say.Ago(closed[0].silence.shortest) +
			" before it was closed, as after a failed liveness probe."
		outcome.Now = s.describeWhereabouts(closed, "the consumer")
		outcome.SoFar = ""
	case runsOfJob:
		outcome.Past = s.title() + " is a job whose consumers leave after each run"
		outcome.SoFar = ""
	case scaledAndBack:
		outcome.Past = s.title() + " was scaled out and back in"
	case deployOrRemoval, likelyRemoval:
		outcome.Past = s.title() + " had a clean rebalance"
		allBack = "; " + describeAllBack(s.countMembers())
		outcome.Summary, outcome.SoFar = describePossibleRemoval(kind)
		outcome.NamesOpen = true
	case workerRestart: // without commits, nothing shows that a worker left by itself
		outcome.Past = s.title() + " of Connect's workers was probably restarted"
		outcome.Now = "Ask about a sink by its own group."
		outcome.SoFar = ""
	}

	outcome.Headline = outcome.Past + allBack
}

func describePossibleRemoval(kind deployKind) (why, cost string) {
	if kind == likelyRemoval {
		return "All left at once, and came back within seconds. Either they were restarted, or an admin removed them.",
			"After a removal, their last records were processed twice."
	}

	return "A deploy or a restart. A removal by an admin looks the same.", ""
}

// usualRestart is for how long a group whose consumers have all closed is taken to be in a deploy.
const usualRestart = 2 * time.Minute

// markDeployUnfinished rewrites the card of a deploy while the group is still smaller than before, and makes the
// finding provisional. grace is how long a deploy may take until its members count as missing.
func (s *groupHistory) markDeployUnfinished(outcome *diagnose.Outcome, grace time.Duration) {
	present := s.countMembers()
	before := s.countMembersBeforeDeploy()
	last := s.losses[len(s.losses)-1]

	outcome.Now = ""
	outcome.SoFar = ""

	switch {
	case present == 0 && last.timeSinceDrop() < usualRestart:
		outcome.Headline = s.title() + " is being redeployed; it has no members yet"
		outcome.Summary = ""
		outcome.Now = "Records wait until a consumer is back."
		outcome.Inferred = []string{"being redeployed", "redeployed"}
	case present == 0:
		outcome.Headline = s.title() + " has no consumers: they closed at " + say.Clock(last.droppedBy)
		outcome.Summary = "That may be a slow deploy."
	default:
		outcome.Headline = s.title() + " went from " + say.Count(before) + " to " + say.Plural(present, "consumer", "consumers")
		outcome.Summary = "That looks like a deploy or a scale-down."
		outcome.Now = "The others take over the partitions of their topics."
	}

	outcome.NamesOpen = false
	outcome.Provisional = true
	outcome.NextCheckSeconds = 60
	outcome.Decides = "Whether the member count is back at " + say.Count(before) + " within " + say.Span(grace) + "."
}

// countMembersBeforeDeploy returns the group's normal size before a deploy. A rollout may start new pods before it
// closes the old ones, so that a group of 3 briefly has 4 members. The result is then 3. Such a rollout is recognised
// by its end: the group is back at an earlier size, with none of the members that it had then.
func (s *groupHistory) countMembersBeforeDeploy() int {
	withSurge := s.countMembersBefore()

	closed := s.lossesDecidedFor(diagnose.RollingDeploy)
	if len(closed) == 0 || closed[len(closed)-1].dropListing < 0 {
		return withSurge
	}

	after := s.listings[closed[len(closed)-1].dropListing]
	size := len(after.IDs)
	if len(closed) > size { // more members closed than are left, so the group has really shrunk
		return withSurge
	}

	for i, before := range s.listings[:closed[0].lastListing+1] {
		wasReplaced := len(before.IDs) == size && !slices.ContainsFunc(before.IDs, after.Has)
		if wasReplaced && s.keptSizeFrom(i) {
			return min(size, withSurge)
		}
	}

	return withSurge
}

// keptSizeFrom reports whether the group kept its number of members for 30 s, from the member list with the given index
// on. That tells the group's normal size from a size that it only passed through while it started up.
func (s *groupHistory) keptSizeFrom(index int) bool {
	const betweenStarts = 30 * time.Second
	first := s.listings[index]

	return !slices.ContainsFunc(s.listings[index:], func(later listing) bool {
		return len(later.IDs) != len(first.IDs) && later.From.Sub(first.From) < betweenStarts
	})
}

// hasItsFormerMembers reports whether the group now has exactly the member ids that it had before the period that the
// diagnosis covers. Members that left in between were then only temporary, as when a group is scaled out and back in,
// so nobody is missing.
func (s *groupHistory) hasItsFormerMembers() bool {
	i := slices.IndexFunc(s.listings, func(listed listing) bool { return len(listed.IDs) > 0 })
	if i < 0 {
		return false
	}

	first := s.listings[i]

	return first.From.Before(s.facts.From()) && s.countMembers() == len(first.IDs) && s.stillHasAll(first.IDs)
}

// noteLagUnknown returns a note for a finding's list of missing evidence if the group's lag wasn't read, and otherwise
// nil. The note says that the bot can't tell whether the lag keeps rising.
func (s *groupHistory) noteLagUnknown() []string {
	if _, wasRead := diagnose.LastLag(s.group); wasRead {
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

// measureLagGrowthSince returns by how many records the group's total lag has grown since the given time, or 0 if that
// is unknown. Lag that keeps growing after a deploy is over isn't explained by the deploy alone.
func (s *groupHistory) measureLagGrowthSince(since time.Time) int64 {
	return timeline.Of(s.facts, s.group).MeasureLagGrowthSince(since)
}

// judgeStaticRestart answers whether a static member simply restarted, after its instance id passed to a new member id
// without a rebalance. The answer is No if the coordinator answers the old process with FENCED_INSTANCE_ID, since two
// processes then share the instance id.
func (s *groupHistory) judgeStaticRestart() diagnose.Outcome {
	restarted := newLossScope(s.replaced)
	fenced := s.measureFencing()

	switch {
	case !fenced.known && !s.showsPlainRestarts():
		return diagnose.Outcome{
			Answer:  diagnose.Unknown,
			Because: "a static member's id was replaced, and whether the old one was fenced is not visible",
			Blind:   []diagnose.Need{diagnose.NeedBrokerMetrics},
		}
	case fenced.own > 0:
		return diagnose.Excluded("the process that had the instance id still runs: it was fenced")
	}

	headline := say.Upper(restarted.formatCount()) + " of group " + s.group.ID + " restarted without a rebalance"

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  headline,
		Past:      headline,
		SoFar:     "No partition changed its owner.",
		Scope:     restarted.toScope(),
		Facts:     restarted.listFacts(),
		Citations: []diagnose.Citation{restarted.citeMembers()},
	}

	missing := max(0, s.countMembersBefore()-s.countMembers())
	restarts := diagnose.Fact{Name: "static_restarts", Unit: diagnose.UnitCount, Number: float64(len(s.replaced))}
	outcome.Facts = append(outcome.Facts, listDeployFacts(s.replaced, missing)...)
	outcome.Facts = append(outcome.Facts, restarts)

	if !s.baselineKnown() {
		outcome.Missing = append(outcome.Missing, "earlier members")
	}
	outcome.Missing = append(outcome.Missing, s.noteLagUnknown()...)

	switch {
	case fenced.foreign > 0:
		outcome.Decides = "whether a consumer of this group logs FENCED_INSTANCE_ID"
		outcome.Alternatives = []diagnose.Alternative{{
			Class:   diagnose.DuplicateStaticID,
			Because: "its coordinator fences somebody, but that didn't begin with these restarts",
		}}
	case fenced.known:
		coordinator := s.coordinator()
		noneFenced := describeNoErrors(coordinator, "FENCED_INSTANCE_ID", s.facts.From(), fencedSignals...)
		outcome.Citations = append(outcome.Citations, coordinator.Cite(diagnose.SignalCommitFenced, noneFenced))
	default:
		outcome.Missing = append(outcome.Missing, "whether the old process was fenced")
	}

	// Without a group record, the member may also have been evicted and have come back between two snapshots.
	if l := restarted[0]; l.record < 0 {
		outcome.Headline = "A consumer of group " + s.group.ID + " left and came back"
		outcome.Past = outcome.Headline
		outcome.Summary = "It restarted, or it was evicted."
		outcome.SoFar = "After an eviction, its last records were processed twice."
		outcome.NamesOpen = true
		outcome.Urgency = diagnose.CanWait
		outcome.Impact.Reprocessed = true
		outcome.Decides = describeEvictionCheck(l)
		outcome.Alternatives = []diagnose.Alternative{
			{Class: diagnose.PollIntervalStatic, Because: "a slow batch drops a static member, and it comes back with a new id as well"},
			{Class: diagnose.SessionTimeout, Because: "a member that froze comes back with a new id as well"},
		}
	}

	return outcome
}
