package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
)

// listLossRules returns a rule for each way to lose a member. They list no conditions, since package lost's tables decide.
func (f *Membership) listLossRules() []facts.Rule {
	sessionExpiry := "Kafka GroupCoordinator heartbeat expiry; measured: "
	ownMetrics := "last-poll-seconds-ago or time-between-poll-max of the client reached max.poll.interval.ms"

	rules := []facts.Rule{
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.JoinSyncRace,
			Corroboration: []string{"UNKNOWN_MEMBER_ID on SyncGroup or Heartbeat after the eviction: the member was alive and never synced in time"},
			Source:        "KAFKA-12890 pending sync expiry (2.8.1, 3.0.0); measured: dropped 12.02 s after joining for 12 s, while every API called the group Stable",
			Provides:      []diagnose.FactSpec{lost.Optional("joined_at", diagnose.UnitTime, "when it joined"), lost.SyncDueSpec},
		}),
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.PollInterval,
			Corroboration: []string{"LeaveGroup requests at the coordinator, with no other group that lost members", ownMetrics, "the member came back"},
			Source:        "KIP-62; Java ConsumerCoordinator.maybeLeaveGroup; measured: drop 14.0 s after the last commit for 12 s (2.0 s of it the others' rejoin), no error 25 on classic groups",
			Provides:      lost.BatchSpecs(),
		}),
		{Rule: rollingDeployRule(), Judge: f.each(group.judgeDeploy), Covers: deployCovers},
		f.evictionRule(diagnose.Rule{
			Class: diagnose.SessionTimeout,
			Corroboration: []string{
				"the member came back", "its own metrics show a hole as long as the silence",
				"garbage collection or CPU throttling that long names the reason; less refutes it",
			},
			Source:   sessionExpiry + "silence 6.0 s of 6 s in 5 runs, error 25 on either heartbeat or commit (a race)",
			Provides: lost.OptionalCrashSiteSpecs(),
		}),
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.ProcessGone,
			Corroboration: []string{"pod evidence: a container restarted (OOMKilled, Error), a process killed for memory, or the pod gone"},
			Source:        sessionExpiry + "kill -9 leaves UNKNOWN_MEMBER_ID errors at 0 for ever",
		}),
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.ClientUnreachable,
			Needs:         []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedClientMetrics},
			Corroboration: []string{"the old member id was used after the eviction"},
			Source:        "measured: from the broker a silent network and a stalled process look the same; time-between-poll-max is at most 1.1 s in the first and as long as the stall (10.0 to 20.0 s) in the second",
		}),
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.PollIntervalStatic,
			Corroboration: []string{ownMetrics, "the member came back under its instance id"},
			Source:        "KIP-345: a static member sends no LeaveGroup; measured: dropped 17.3 to 19 s after the last commit with a max.poll.interval.ms of 12 s and a session timeout of 6 s, no error 25",
			Provides:      lost.BatchSpecs(),
		}),
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.ProcessReplaced,
			Corroboration: []string{"pod or node evidence: killed after its grace period, crash loop, or a Kafka Streams deploy"},
			Source:        "measured: kill -9 and start again, and a Kafka Streams restart (no LeaveGroup on close): old and new member listed together for one session timeout, UNKNOWN_MEMBER_ID errors and LeaveGroup 0",
		}),
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.RebalanceTimeout,
			Needs:         []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedWatcher},
			Corroboration: []string{"it was seen in the rebalance: records or client metrics alone make it likely"},
			Source:        "Kafka GroupCoordinator: “removed dynamic members who haven't joined”; measured: a blocking revoke callback ends so for the Java client, exactly one rebalance timeout after the rebalance began",
			Provides:      []diagnose.FactSpec{lost.Optional("assignor", diagnose.UnitText, "the group's assignor, as it was last seen")},
		}),
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.SickLeader,
			Needs:         []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedWatcher, diagnose.NeedOffsets},
			Corroboration: []string{"REBALANCE_IN_PROGRESS on Heartbeat rises: the followers' heartbeats went on"},
			Source:        "Kafka SocketServer mutes a connection while a request of it is answered; measured: Heartbeat 27 rose by 11, error 25 stayed 0, the leader ended as “haven't joined”",
			Explains:      []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.SessionTimeout, diagnose.ClientUnreachable},
		}),
		{Rule: coordinatorTroubleRule(), Judge: f.bind(judgeCoordinators), Covers: coordinatorCovers, Absorbs: coordinatorAbsorbs},
		f.evictionRule(diagnose.Rule{
			Class:         diagnose.RemovedByAdmin,
			Needs:         []diagnose.Need{diagnose.NeedOffsets, diagnose.NeedBrokerMetrics},
			Corroboration: []string{"LeaveGroup requests at the coordinator: the removal sends them in the members' name", "all members were taken out at once and came back"},
			Source:        "KIP-571 removeMembersFromConsumerGroup: one LeaveGroup request for all members; measured: victims get error 25 on heartbeat or commit and are back within a second, on classic and KIP-848 groups",
			Explains:      []diagnose.Class{diagnose.RebalanceStorm},
		}),
		{Rule: metadataLostRule(), Judge: f.each(group.judgeStateLoss), Caveat: f.warnOfUnseenCreation},
	}

	for i := range rules {
		rule := &rules[i]
		rule.Corroboration = append(rule.Corroboration, "membership before the window is known")

		if entry, _ := diagnose.Lookup(rule.Class); entry.Urgency != diagnose.NothingToDo {
			rule.Signs = []diagnose.SignKind{diagnose.SignMembersLost, diagnose.SignChurn}
		}
	}

	return rules
}

// evictionRule completes the rule for a class whose card package lost writes.
func (f *Membership) evictionRule(declared diagnose.Rule) facts.Rule {
	class := declared.Class

	declared.Provides = append(lost.Specs(), declared.Provides...)
	if declared.Needs == nil {
		declared.Needs = []diagnose.Need{diagnose.NeedOffsets}
	}
	if declared.Explains == nil {
		declared.Explains = []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup}
	}

	rule := facts.Rule{Rule: declared, Judge: f.each(func(g group) diagnose.Outcome {
		if len(g.Losses.Of(class)) == 0 {
			return g.ExplainAbsence(class)
		}

		return g.DescribeEvictions(class)
	})}

	if class != diagnose.RemovedByAdmin && !class.Is(diagnose.ProcessDied) {
		f.explainPhases(&rule)
	}

	return rule
}

// phases are what a group shows between two evictions of a loop.
var phases = []diagnose.Class{diagnose.SlowBatch, diagnose.StuckPartition, diagnose.HotPartition, diagnose.OffsetRewound}

// explainPhases makes those the effects of a class that can evict a running process again.
func (f *Membership) explainPhases(rule *facts.Rule) {
	loops := map[string]lost.Loop{} // the ranking asks many times
	loopOf := func(finding diagnose.Finding) lost.Loop {
		if _, isKnown := loops[finding.Subject]; !isKnown {
			loops[finding.Subject] = f.History(f.SubjectGroup(finding.Subject)).FindLoop(finding.Class)
		}

		return loops[finding.Subject]
	}

	rule.Explains = slices.Concat(rule.Explains, phases)
	rule.Covers = func(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
		return cause.Subject == symptom.Subject && (!slices.Contains(phases, symptom.Class) || loopOf(cause).Explains(symptom.Class))
	}

	rule.LoopSigns = func(finding diagnose.Finding) (signs []diagnose.SignKind) {
		if loopOf(finding).GoesOn {
			signs = []diagnose.SignKind{diagnose.SignStalled, diagnose.SignBehind}
		}
		if loopOf(finding).RewoundAtReturn() {
			signs = append(signs, diagnose.SignRewound)
		}

		return signs
	}
}
