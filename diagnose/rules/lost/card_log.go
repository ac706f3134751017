package lost

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// DescribeLogged returns a finding for each cause of the losses that only a log shows. If none has a cause, it returns one
// that lists the possible causes. They claim nothing that the lines don't say.
func (losses Losses) DescribeLogged(subject string) (findings []diagnose.Finding) {
	for _, class := range Classes {
		alike := losses.Of(class)
		if len(alike) == 0 {
			continue
		}

		l := alike[0]
		outcome := diagnose.Outcome{
			Answer: yes, Subject: subject, Scope: alike.Consumers().Scope(), Citations: l.citeLines(),
			Alternatives: l.ListOpenCauses(), Missing: []string{text.OnlyText}, Decides: "whether it comes back",
		}
		outcome.Facts = alike.ListFacts(outcome.Alternatives)

		alike.writeCard(&outcome, Loop{})
		if len(outcome.Alternatives) > 0 {
			outcome.Decides = l.nameMissingLog()
		} else if l.Row.Support > Assumed && class != diagnose.CoordinatorTrouble { // the log states the cause
			outcome.Inferred = nil
		}

		findings = append(findings, diagnose.NewFinding(class, outcome, nil))
	}
	if len(findings) > 0 {
		return findings
	}

	l := losses[0]
	outcome := diagnose.Outcome{
		Answer: diagnose.Unknown, Subject: subject, Citations: l.citeLines(), Alternatives: l.listCandidates(),
		Missing: []string{text.OnlyText}, Decides: l.nameMissingLog(), Facts: l.listUndecidedFacts(), Summary: l.describeLoggedLoss(),
	}

	// A client that leaves at its poll limit sends no further heartbeat that could be rejected.
	if l.said(Rejected) && l.OnLatePoll == clients.PollTimerLeaves {
		slices.SortStableFunc(outcome.Alternatives, func(a, b diagnose.Alternative) int { return count(isPollTimeout(a)) - count(isPollTimeout(b)) })
	}

	// A member without an assignment has nothing to commit, so this is likelier than a missing SyncGroup.
	if l.mayNeverHaveJoined() {
		outsider := diagnose.Alternative{Class: diagnose.StrayCommits, Because: "no line shows that it was ever a member"}
		place := slices.IndexFunc(outcome.Alternatives, func(other diagnose.Alternative) bool { return other.Class == diagnose.RebalanceTimeout })
		outcome.Alternatives = slices.Insert(outcome.Alternatives, place+1, outsider)
	}

	return []diagnose.Finding{diagnose.NewFinding(diagnose.Undecided, outcome, nil)}
}

// Classes are those that a loss can have.
var Classes = []diagnose.Class{
	diagnose.JoinSyncRace, diagnose.PollInterval, diagnose.RollingDeploy, diagnose.SessionTimeout, diagnose.ProcessGone,
	diagnose.ClientUnreachable, diagnose.PollIntervalStatic, diagnose.ProcessReplaced, diagnose.RebalanceTimeout,
	diagnose.SickLeader, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin, diagnose.GroupMetadataLost,
}

// describeLines says what the log shows of a loss that has a cause.
func (l *Loss) describeLines() string {
	failedCalls := when(l.Work.DependencyErrors > 0, ", after calls to a database or service had failed")

	switch l.Row.Cause { //nolint:exhaustive // the rest are session timeouts
	case diagnose.GroupMetadataLost:
		return "the coordinator answered that the group doesn't exist"
	case diagnose.CoordinatorTrouble:
		return "sessions of " + say.Count(len(l.Coordinator.Neighbours)+1) + " groups expired within a second of each other"
	case diagnose.RemovedByAdmin:
		return "the broker logged a removal through the admin API"
	case diagnose.SickLeader:
		return "a member gave up waiting for the assignment, which the group's leader sends"
	case diagnose.JoinSyncRace:
		return "the log shows that it never finished joining"
	case diagnose.RollingDeploy:
		return cmp.Or(when(l.said(Closed), "the log shows that it was closed or told to stop"), "it sent LeaveGroup, and its client has no poll timer that would make it leave")
	case diagnose.RebalanceTimeout:
		return cmp.Or(when(l.said(RejoinedLate), "the broker logged that it hadn't rejoined in time"),
			when(l.HeldUp > 0, "its request was rejected at least "+say.Seconds(l.HeldUp)+" after a rebalance had begun"),
			"it was fenced while its partitions were being reassigned")
	case diagnose.PollInterval:
		return cmp.Or(when(l.said(PolledLate), "the log shows that "+l.nameLimit()+" ran out"),
			"the log shows a rejected commit") + failedCalls
	}

	return cmp.Or(when(l.Is(diagnose.ProcessGone), "the log shows a kill shortly before its session expired"),
		when(l.Is(diagnose.ProcessReplaced), "its session expired after its process had been stopped or replaced"),
		when(l.said(WokeLate), "it noticed its session timeout late, as a process does that has stood still"),
		when(l.said(LostConnection), "its session timed out, and its connections to Kafka failed"),
		when(l.said(RanOn), "it kept running, but its heartbeats got no answer"),
		when(l.said(NoAnswer|Expired), "the log shows that its heartbeats didn't get through in time"),
		"the coordinator no longer knew it when its heartbeat came")
}

func (l *Loss) describeLoggedLoss() string {
	who, lines := say.Upper(l.Name()), l.listLines()
	if l.Coordinator.Trouble == Started {
		return who + " timed out just after the group had moved to another coordinator. It may have been gone already, or not have reached the new one."
	}

	for _, line := range lines.of(diagnose.LogLeaveSent, diagnose.LogMemberLeft) {
		switch line.Reason { //nolint:exhaustive // a line with another reason has named a cause
		case diagnose.LogReasonNormalLeave:
			return who + " left its group with a LeaveGroup request, by its own will."
		case diagnose.LogReasonUnknown:
			return who + " left its group with a LeaveGroup request. Read its reason in " + facts.NamePlace(line) + "."
		}
	}

	summary := who + " is out of its group" + when(l.SentLeave == yes, " by a LeaveGroup request") + ", and these lines don't say why."
	if lines.has(diagnose.LogHeartbeatOld) {
		return summary + " Its heartbeat was rejected because a rebalance had gone on without it."
	}

	return say.Join(summary,
		when(lines.has(diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed) && l.OnLatePoll != clients.PollTimerNone, "A rejected commit mentions max.poll.interval.ms whatever the cause."),
		when(l.mayNeverHaveJoined(), "If it uses assign(), it never joined: use another group.id, or stop the group's members first."))
}

// mayNeverHaveJoined reports whether a commit was rejected, and no line shows that its client was ever a member.
func (l *Loss) mayNeverHaveJoined() bool {
	wasMember := l.SentLeave == yes || l.group.logged.Has(diagnose.LogHeartbeatUnknown, diagnose.LogJoined, diagnose.LogSynced, diagnose.LogRejoin)
	return !wasMember && l.listLines().has(diagnose.LogMemberUnknown, diagnose.LogCommitFailed)
}

// nameMissingLog asks for the consumer's log before the coordinator's, which its team may be unable to read.
func (l *Loss) nameMissingLog() string {
	if !slices.ContainsFunc(l.listLines(), func(line diagnose.LogFinding) bool { return !isBrokers(line) }) {
		return "the client's own log of the minutes before, and whether its process was stopped or killed"
	}

	return "the consumer's own log for what it was doing just before" + when(!l.group.cluster.Evidence.HidesBrokers(), ", or else the coordinator's, if you can read it")
}
