package lost

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// rival is a cause that stays open for as long as no measurement excludes it. An assumed timer excludes nothing.
type rival struct {
	class diagnose.Class
	// open says why it stays open. excluded returns why it doesn't, or "".
	open     string
	excluded func(f *Features) string
}

// rivals has the commonest causes first.
var rivals = []rival{
	{diagnose.PollInterval, "how long it hadn't polled isn't visible", excludePollTimeout},
	{diagnose.SessionTimeout, "nothing shows that its heartbeats went on", func(f *Features) string {
		return cmp.Or(excludeExpiry(f), when(f.ended(), "its process ended"),
			when(f.Process.Did == CutOff || f.said(RanOn), "its own metrics or log show that it went on running"))
	}},
	{diagnose.RebalanceTimeout, "a rebalance may have waited for it", func(f *Features) string {
		// A cooperative member commits all through a rebalance, which may have begun as the last one ended.
		mayBeUnseen := f.SentLeave != yes && ((f.NewHost && f.hung()) || f.Rejoined.compare(f.Rebalance.known(), f.Rebalance.known()) == Due && f.workedUntilItLeft())
		mayHaveWaited := f.HeldUp > 0 || f.mayHideRebalance() || f.AwaitedLeader || f.MayBeAbandoned || mayBeUnseen || (!f.Silence.isKnown() && !f.IsRecorded())

		return cmp.Or(when(!mayHaveWaited || f.NeverSynced || f.said(NoAnswer|Expired), "no rebalance was seen waiting for it"),
			when(f.Rebalance.Known && f.AtRebalance == TooShort, "the rebalance took less than its rebalance timeout"))
	}},
	{diagnose.JoinSyncRace, "no commit of it was seen after its last rebalance", func(f *Features) string {
		hadSynced := f.KIP848 || f.Led || (f.Silence.isKnown() && !f.NeverCommitted) || f.said(NoAnswer) || f.Process.Did != ""
		hadSynced = hadSynced && !f.NeverSynced

		return cmp.Or(when(hadSynced || (f.isFromLogOnly() && f.said(Expired)), "nothing points to a join that it didn't finish"), excludeExpiry(f))
	}},
	{diagnose.ProcessGone, "nothing shows that its process lived", func(f *Features) string {
		return cmp.Or(excludeExpiry(f), when(f.lived(), "its process went on after it was out"),
			when(f.wasTakenOver(), "its successor was there before it was evicted"))
	}},
	{diagnose.ClientUnreachable, "a silent network looks the same from the broker", func(f *Features) string {
		stoodStill := f.Process.Did == Froze || f.Process.Did == Collected || f.Process.Did == StoppedPolls || f.said(WokeLate)
		return cmp.Or(excludeExpiry(f), when(f.ended(), "its process ended"), when(stoodStill, "its own metrics or log show that it stood still"),
			when(f.IsBack() && f.UsedOldID == no, "it came back without trying its old member id"))
	}},
	{diagnose.RollingDeploy, "whether it left by itself isn't visible", func(f *Features) string {
		wentAtPollLimit := f.Poll.Known && f.AtPoll == Due && f.Stall.Max >= f.Poll.Duration && f.Stall.Min > autoCommit && f.Waited != no
		return cmp.Or(when(f.SentLeave == no || f.said(Expired), "it sent no LeaveGroup"),
			when(f.lived(), "its process went on after it was out"),
			when(f.Pod.hasFailed(), "its pod failed"),
			when(wentAtPollLimit || f.wentJustAtSession() || f.missedRebalance(), "it was out just as one of its timeouts ran out"))
	}},
	{diagnose.ProcessReplaced, "a new member of the same client came as it went", func(f *Features) string {
		cameAsItWent := f.hasSuccessor() || f.wasSwapped() || (f.isBackWithin(sameMoment) && !f.ended())
		return cmp.Or(when(!cameAsItWent, "nothing points to a successor that came before it was evicted"),
			excludeExpiry(f), when(f.lived(), "its process went on after it was out"))
	}},
	{diagnose.SickLeader, "the group waited for an assignment", func(f *Features) string {
		return when(!f.AwaitedLeader, "nothing points to a rebalance that waited for its leader")
	}},
	{diagnose.CoordinatorTrouble, "nothing shows whether its coordinator was well", func(f *Features) string {
		metricsBlameProcess := f.Process.Did != "" && f.Process.Did != CutOff
		hasOwnTrouble := f.Coordinator.Trouble == "" && (f.ended() || f.said(WokeLate) || metricsBlameProcess)

		return cmp.Or(excludeExpiry(f), when((f.Coordinator.Served && !f.droppedAllBriefly()) || hasOwnTrouble, "its coordinator went on serving others"))
	}},
	{diagnose.RemovedByAdmin, "a member that somebody removes goes without a pause too", func(f *Features) string {
		isBackAtOnce := (f.Survivors > 0 && f.isBackWithin(2*slack)) || (f.wentWithAll() && f.isBackWithin(heartbeat))
		isSudden := f.workedUntilItLeft() && f.isBackOnItsHost() && isBackAtOnce

		return when(f.UsedOldID == no || !(isSudden || (f.isFromLogOnly() && f.said(Rejected))), "nothing points to a removal through the admin API")
	}},
	{diagnose.GroupMetadataLost, "a coordinator that has lost the group rejects heartbeats too", func(f *Features) string {
		wasRejected := f.isFromLogOnly() && f.said(Rejected) && !f.said(NoAnswer|Expired)
		lacksGenerations := f.Sampled && !f.KIP848 && f.droppedAllBriefly() && f.SentLeave != yes && f.Waited != yes

		return when(!wasRejected && !lacksGenerations, "nothing points to that")
	}},
}

func when(holds bool, words string) string {
	if holds {
		return words
	}

	return ""
}

func excludeExpiry(f *Features) string {
	return cmp.Or(when(f.SentLeave == yes || f.said(Left|Closed), "it left by itself"),
		when(!f.mayHaveExpired(), "it had committed within its session timeout"))
}

func (f *Features) wentJustAtSession() bool {
	return f.Session.Known && f.fitsSession() && f.Out.Length() <= slack && (f.Silence.Max-f.Session.Duration).Abs() <= slack
}

// droppedAllBriefly reports whether the whole group went at once, and came back as running processes do. That points to
// the coordinator, even if it kept the members of other groups.
func (f *Features) droppedAllBriefly() bool {
	return f.wentWithAll() && f.isBackOnItsHost() && f.isBackWithin(sameMoment) && f.UsedOldID != no
}

func excludePollTimeout(f *Features) string {
	wentAtSession := f.wentJustAtSession() && f.Poll.Known && f.AtPoll != Due && !f.Crawled
	polledInTime := f.Process.CoversDrop && f.Process.LongestPoll > 0 && f.Process.LongestStall < f.Poll.known() && f.lived()

	return cmp.Or(when(f.hasNoPollLimit(), "its client has no max.poll.interval.ms"),
		when(f.said(NoPollTimeout), "its own log covers that time, and has no poll timeout"),
		when(f.said(NoAnswer) && !f.said(PolledLate), "its own log says that its session timed out"),
		when(f.SentLeave == no && !f.isSilentAtPollLimit(), "it sent no LeaveGroup"),
		when(!f.mayHavePolledLate() && f.said(Expired), "the broker's log says that its session ran out"),
		when(f.wentBeforePollLimit(), "it had committed, or had joined, within max.poll.interval.ms"),
		when(wentAtSession, "it was out just one session timeout after its last commit"),
		when(polledInTime || f.Process.Did == CutOff, "its own metrics show that it polled in time"),
		when(f.Pod.Ended == yes && !f.lived(), "its pod ended"))
}

// exclude returns why a loss doesn't have a class, or "" if that is its class or stays open.
func (l *Loss) exclude(class diagnose.Class) string {
	switch {
	case l.Is(class):
		return ""
	case class == diagnose.PollIntervalStatic && !l.Static:
		return "it's no static member"
	case class == diagnose.PollInterval && l.Static:
		return "it's a static member, and those don't leave at their max.poll.interval.ms"
	case class == diagnose.RemovedByAdmin && l.isListed() && l.Together == 1 && len(l.group.all) > 1:
		return "the members went one after the other"
	case class == diagnose.PollIntervalStatic:
		class = diagnose.PollInterval
	}

	i := slices.IndexFunc(rivals, func(r rival) bool { return r.class == class })
	if i < 0 {
		return "nothing points to that"
	}

	// A statement settles the timer, and a measured reason settles why the session ran out.
	isOfSession := l.Row.Cause == diagnose.SessionTimeout && (triggerOf(class) == diagnose.SessionTimeout || class == diagnose.CoordinatorTrouble)
	isConfirmed := l.Stored.Confirmed && l.Is(l.Stored.Class)
	isSettled := isConfirmed || l.InPattern || l.InSilentDeploy || (l.Row.Support == Stated && !isOfSession) || (isOfSession && l.Reason.Name != "")

	// A client's SyncGroup is also rejected after it has left at its poll limit.
	if class == diagnose.PollInterval && l.isFromLogOnly() && l.Is(diagnose.JoinSyncRace) && !slices.ContainsFunc(l.listLines(), isBrokers) {
		isSettled = false
	}

	if l.outlastedSession() && (triggerOf(class) == diagnose.SessionTimeout || class == diagnose.CoordinatorTrouble) {
		return cmp.Or(rivals[i].excluded(&l.Features), "it outlasted its session")
	}

	return cmp.Or(rivals[i].excluded(&l.Features), when(isSettled, cmp.Or(when(isOfSession, l.Reason.Because), l.Row.Because)))
}

// outlastedSession reports whether the member's heartbeats went on until it was dropped for another reason.
func (l *Loss) outlastedSession() bool {
	waited := max(l.HeldUp, l.Silence.Min)
	if l.NeverCommitted {
		waited = max(waited, l.Rejoined.Min)
	}
	if l.AwaitedLeader && l.LongGone { // a group waits for a dead leader too
		waited = l.Silence.Min
	}

	isOfRebalance := l.Is(diagnose.RebalanceTimeout, diagnose.SickLeader, diagnose.JoinSyncRace)
	isSurePoll := l.Row.Cause == diagnose.PollInterval && (l.Process.LongestStall >= l.Poll.Duration || (l.SameOffset && l.SameStall))
	hasOtherTimer := l.Alone.Support == Measured && (isOfRebalance || isSurePoll)

	return hasOtherTimer && l.Session.Known && waited > l.Session.Duration+slack
}

// mayBe reports whether a class is a loss's cause, or stays open.
func (l *Loss) mayBe(class diagnose.Class) bool { return l.exclude(class) == "" }

// mayHaveLeftNormally reports whether the member may have closed, and without a stall. One that hangs in its shutdown
// leaves late, and does as much harm as an eviction.
func (l *Loss) mayHaveLeftNormally() bool {
	hadStalled := l.Stall.Min >= shortestStall || (l.Poll.Known && l.AtPoll == Due && l.Stall.Min > autoCommit)
	return l.Is(diagnose.RollingDeploy) || (l.mayBe(diagnose.RollingDeploy) && (!hadStalled || l.Waited == no))
}

// MayHave reports whether one of the losses may have a class.
func (losses Losses) MayHave(class diagnose.Class) bool {
	return losses.Any(func(l *Loss) bool { return l.mayBe(class) })
}

// ListOpenCauses returns the other causes that may have ended the membership. A card's reason and its question both
// go by this list, so that they can't disagree.
func (l *Loss) ListOpenCauses() (open []diagnose.Alternative) {
	for _, r := range rivals {
		class := r.class
		if class == diagnose.PollInterval && l.Static {
			class = diagnose.PollIntervalStatic
		}

		if !l.Is(class) && l.mayBe(class) {
			open = append(open, diagnose.Alternative{Class: class, Because: r.open})
		}
	}

	return open
}

// isOpen is [Loss.mayBe] for the cause of a row, before any row is chosen.
func (f *Features) isOpen(trigger diagnose.Class) bool {
	return slices.ContainsFunc(rivals, func(r rival) bool { return triggerOf(r.class) == trigger && r.excluded(f) == "" })
}
