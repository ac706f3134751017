package lost

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Name returns words by which people can find the member, such as "member orders-1 on 10.0.0.7".
func (l *Loss) Name() string {
	if l.shortName() == "" {
		return "a member"
	}

	return "member " + l.distinctName() + when(l.Host() != "", " on "+l.Host())
}

// Host is the member's host as people write it.
func (l *Loss) Host() string { return HostOf(l.Member) }

// HostOf leaves out the slash that Kafka puts before a member's host.
func HostOf(member diagnose.RecordMember) string { return strings.TrimPrefix(member.Host, "/") }

func (l *Loss) shortName() string { return cmp.Or(l.Member.ClientID, l.Member.ID) }

func (l *Loss) distinctName() string {
	if !l.isListed() {
		return l.shortName()
	}

	return nameMember(l.Member, l.group.Listings[l.last].Members)
}

// nameMember returns a member's client id, or a short member id if another has the same client id and host.
func nameMember(member diagnose.RecordMember, among []diagnose.RecordMember) string {
	for _, other := range among {
		if other.ID != member.ID && other.ClientID == member.ClientID && other.Host == member.Host {
			return facts.ShortMemberID(member.ID, member.ClientID)
		}
	}

	return cmp.Or(member.ClientID, member.ID)
}

// clause words a cause. Its parts are apart so that a sentence can hedge it, or join it with others.
type clause struct{ subject, predicate string }

func (c clause) String() string { return c.subject + " " + c.predicate }

// bracket returns a timer's length for a sentence, unless that is only assumed.
func bracket(timer Timer) string { return when(timer.Known, " ("+say.Seconds(timer.Duration)+")") }

// nameLimit names the poll limit, which a Connect worker calls otherwise.
func (l *Loss) nameLimit() string {
	if l.logsAsWorker() {
		return "rebalance.timeout.ms" + bracket(l.Poll)
	}

	return diagnose.SettingPollInterval + bracket(l.Poll)
}

func (l *Loss) logsAsWorker() bool {
	return slices.ContainsFunc(l.listLines(), func(line diagnose.LogFinding) bool { return line.Marks.Framework == diagnose.LogByConnectWorker })
}

// died is the gravest cause, and so comes last in "its process froze or died".
const died = "died"

// listClauses words a class as the cause of n losses, to end "Group orders lost a consumer: …". A session timeout without
// a reason has a clause for each way in which a running process stops its heartbeats.
func (l *Loss) listClauses(class diagnose.Class, n int) []clause {
	it, its := say.Fitting(n, "it", "they"), say.Fitting(n, "its", "their")
	process := say.Fitting(n, "its process", "their processes")

	one := func(subject, predicate string) []clause { return []clause{{subject, predicate}} }
	isOwn := l.Is(class)

	switch class { //nolint:exhaustive // the other classes lose no members
	case diagnose.PollInterval, diagnose.PollIntervalStatic:
		return one(it, "exceeded "+l.nameLimit())
	case diagnose.JoinSyncRace:
		if l.isFromLogOnly() && !l.said(SyncedLate) {
			return one(it, "stalled while joining, until the new member id had expired")
		}
		return one(it, "stalled between JoinGroup and SyncGroup")
	case diagnose.RebalanceTimeout:
		if l.KIP848 {
			return one(it, "didn't revoke "+its+" partitions in time")
		}
		return one(it, "didn't rejoin within the rebalance timeout")
	case diagnose.SickLeader:
		return one(say.Fitting(n, "it", "each"), "sent no assignment as group leader")
	case diagnose.ProcessGone:
		return one(process, cmp.Or(when(l.Pod.EndReason == "OOMKilled", "ran out of memory"), died))
	case diagnose.ProcessReplaced:
		return one(it, "restarted without a LeaveGroup")
	case diagnose.ClientUnreachable:
		if l.mayHaveQueuedBehindCommits() {
			return one("heartbeats", "timed out behind commits")
		}
		if isOwn && l.said(LostConnection) {
			return one("the coordinator", "couldn't be reached")
		}
		return one(its+" network", "failed")
	case diagnose.RollingDeploy:
		return one(it, say.Fitting(n, "was", "were")+" restarted normally")
	case diagnose.CoordinatorTrouble:
		return one(its+" coordinator", "was in trouble")
	case diagnose.RemovedByAdmin:
		return one("somebody", "removed "+say.Fitting(n, "it", "them"))
	case diagnose.GroupMetadataLost:
		return one("Kafka", "lost the group's state")
	}

	switch {
	case l.Reason.Name == ReasonGC:
		return one("garbage collection", "took too long")
	case l.Reason.Name == ReasonThrottled:
		return one("the CPU limit", "is too low")
	case l.Reason.Name == ReasonRestart:
		return one(it, "restarted too slowly")
	case l.Reason.Name == ReasonFroze:
		return one(process, "froze")
	case l.handlerBlocksHeartbeats():
		return []clause{{"a slow handler", "stopped heartbeats"}, {process, "froze"}}
	case isOwn && l.rejoinedOnExpiry():
		return one("heartbeats", "come too late")
	case l.profile().HandlerCanBlockHeartbeats(): // the library is unknown
		return one(process, "blocked or froze")
	default:
		return one(process, "froze")
	}
}

// hasOpenReason reports whether a session ran out, and nothing shows why.
func (l *Loss) hasOpenReason() bool {
	return l.Is(diagnose.SessionTimeout) && l.Reason.Name == "" && (!l.rejoinedOnExpiry() || l.handlerBlocksHeartbeats())
}

// mayHaveQueuedBehindCommits discounts librdkafka's line for a member that commits seldom, since a slow link causes it too.
func (l *Loss) mayHaveQueuedBehindCommits() bool {
	commitsSeldom := !l.LastCommit.IsZero() && !l.Sampled && l.Pace >= time.Second
	return !commitsSeldom && l.group.all.Any(func(other *Loss) bool { return other.said(BehindCommits) })
}

// maxCauses is the most causes that one sentence names.
const maxCauses = 3

// joinEither makes a sentence such as "Either its network failed, or its process froze or died." Causes of one subject
// have a fixed order, so that a card isn't edited only to swap two words.
func joinEither(causes []clause) string {
	const maxWords = 20

	if sentence := joinFirst(causes, maxCauses); len(strings.Fields(strings.Split(sentence, ". ")[0])) <= maxWords {
		return sentence
	}

	return joinFirst(causes, maxCauses-1)
}

func joinFirst(causes []clause, most int) string {
	var subjects []string
	predicates := map[string][]string{}
	for _, cause := range causes[:min(len(causes), most)] {
		if predicates[cause.subject] == nil {
			subjects = append(subjects, cause.subject)
		}
		predicates[cause.subject] = append(predicates[cause.subject], cause.predicate)
	}

	var parts []string
	for _, subject := range subjects {
		words := predicates[subject]
		slices.SortFunc(words, func(a, b string) int { return strings.Compare(when(a == died, "~")+a, when(b == died, "~")+b) })

		words = strings.Split(strings.Join(words, " or "), " or ")
		last := len(words) - 1
		parts = append(parts, subject+" "+strings.Join(words[:last], ", ")+when(last > 0, " or ")+words[last])
	}

	// Under a headline that begins with the group, "its process" could be the group's.
	parts[0] = strings.NewReplacer("its process", "the consumer's process", "their processes", "the consumers' processes").Replace(parts[0])
	rest := when(len(causes) > most, " Rarer causes fit too.")

	switch last := len(parts) - 1; {
	case last > 0:
		return "Either " + strings.Join(parts[:last], ", ") + ", or " + parts[last] + "." + rest
	case len(causes) == 1: // no evidence shows this cause, or the headline would name it
		return "The only reason that is left: " + parts[0] + "."
	case subjects[0] == "it" || subjects[0] == "they":
		return "Either " + parts[0] + "." + rest
	default:
		return say.Upper(parts[0]) + "." + rest
	}
}

// describeCheck says where a person can look to confirm a class as the loss's cause.
func (l *Loss) describeCheck(class diagnose.Class) string {
	orBrokers := func(words string) string {
		return when(!l.group.cluster.Evidence.HidesBrokers(), " Or search the broker's for “"+words+"”.")
	}

	switch class { //nolint:exhaustive // the other classes lose no members
	case diagnose.PollInterval, diagnose.PollIntervalStatic:
		return "Whether " + l.Name() + " logs " + l.namePollLine() + "."
	case diagnose.JoinSyncRace:
		return "Whether the log of " + l.Name() + " shows a join that never finished." + orBrokers("pending sync request expiration")
	case diagnose.RebalanceTimeout:
		line := cmp.Or(when(l.KIP848, "Failed to transition from epoch"), when(!l.group.IsClassic(), "Failed to join within the rebalance timeout"))
		return "Whether the log of " + l.Name() + " shows work going on through a rebalance." + orBrokers(cmp.Or(line, notJoinedLine))
	case diagnose.SickLeader:
		return "The consumers' logs around " + say.Clock(l.Out.To) + ", for a leader that held up the others." + orBrokers(notJoinedLine)
	case diagnose.ProcessGone:
		return "Whether its pod or host was restarted, killed or replaced."
	case diagnose.ProcessReplaced:
		return "Whether its pod was killed, crashes again and again, or was redeployed."
	case diagnose.CoordinatorTrouble:
		return fmt.Sprintf("Whether other groups of broker %d lost members in the same second.", l.group.Coordinator)
	case diagnose.RollingDeploy, diagnose.RemovedByAdmin:
		log := "The log of client " + l.distinctName() + " around " + say.Clock(l.Out.To)
		if l.KIP848 {
			return log + ", or its pod's record: the broker logs no reason."
		}
		return log + ", for why it left." + orBrokers("LeaveGroup")
	}

	switch {
	case class == diagnose.SessionTimeout && !l.IsBack():
		return "Whether its process still runs."
	case l.logsSessionTimeouts():
		return "“Session timed out” in the log of " + l.Name() + ". Written while it was away: the network failed. Just after: the process froze."
	default:
		return "The log of " + l.Name() + " while it was away. Failed requests: the network failed. A gap: the process froze."
	}
}

const notJoinedLine = "Removed dynamic members who haven't joined"

// shownLibrary leaves out a guess, whose words and settings may be another library's.
func (l Library) shown() diagnose.Library {
	if l.IsGuessed {
		return ""
	}

	return l.Name
}

// logsSessionTimeouts holds under the classic protocol only, where a client keeps a session timer of its own.
func (l *Loss) logsSessionTimeouts() bool {
	return !l.KIP848 && (l.Library.shown() == diagnose.LibraryJava || l.Library.shown() == diagnose.LibraryLibrdkafka)
}

func (l *Loss) namePollLine() string {
	return cmp.Or(when(l.Library.shown() == diagnose.LibraryJava, "“consumer poll timeout has expired”"),
		when(l.Library.shown() == diagnose.LibraryLibrdkafka, "“Application maximum poll interval”"), "a poll timeout")
}

// DescribeEvictionCheck says which lines tell an eviction from a restart.
func (l *Loss) DescribeEvictionCheck() string {
	lines := cmp.Or(when(l.logsSessionTimeouts(), "“session timed out”"), when(l.Library.shown() == diagnose.LibraryJava, "“to FENCED”"), "lost partitions")
	return "the client's log: " + when(l.OnLatePoll != clients.PollTimerNone, l.namePollLine()+" or ") + lines + " = it was evicted"
}

// describeWait says who had to wait for the member, if its cause makes anybody wait.
func (l *Loss) describeWait() string {
	span := func(before string, length time.Duration) string { return when(length > 0, before+say.Ago(length)) }

	switch {
	case l.Is(diagnose.JoinSyncRace):
		return "Nobody read the consumer's partitions" + cmp.Or(span(" for ", l.Rejoined.Min), " while it was a member")
	case l.Is(diagnose.RebalanceTimeout):
		who := cmp.Or(when(l.group.RebalancesIncrementally(), "The partitions that had to move"), "The other members")
		return who + " waited" + span(" up to ", l.Rebalance.known()) + " for the consumer"
	case l.Is(diagnose.SickLeader):
		wait := l.group.findAssignmentWait(l.Departure)
		return "The others waited" + span(" ", cmp.Or(wait.Until.Sub(wait.From), l.Silence.Max)) + " for their leader"
	default:
		return ""
	}
}

// nameLookAlike names another cause that leaves the very same traces.
func (l *Loss) nameLookAlike() string {
	switch {
	case l.isFromLogOnly():
		return ""
	case l.Is(diagnose.JoinSyncRace) && l.Waited == yes && l.SyncRejected != yes && l.mayBe(diagnose.ProcessGone):
		return "a crash at its first record"
	case l.Is(diagnose.PollInterval) && l.mayBe(diagnose.JoinSyncRace) && l.repeated == nil && l.IsRecorded():
		return "a member that never finished joining"
	case l.Is(diagnose.PollInterval) && l.KIP848 && !l.IsBack() && l.AtSession == Due && l.mayBe(diagnose.ProcessGone):
		return "a slow consumer that died"
	case l.Is(diagnose.SickLeader) && !l.isBackOnItsHost() && l.mayBe(diagnose.ProcessGone):
		return "a leader that was stopped during the rebalance"
	default:
		return ""
	}
}
