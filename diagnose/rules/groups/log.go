package groups

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// nameDifferentMembers reports whether two log lines are about different members. A classic member id begins
// with the client id; a KIP-848 id has 22 characters and doesn't.
func nameDifferentMembers(a, b diagnose.LogFinding) bool {
	if a.Member != "" && b.Member != "" {
		return a.Member != b.Member
	}
	if a.IsFromOtherProcess(b) {
		return true // replicas share their client id
	}
	if a.Client != "" && b.Client != "" {
		return a.Client != b.Client
	}

	member := a.Member + b.Member
	client := a.Client + b.Client
	if instance := cmp.Or(a.Instance, b.Instance); instance != "" && strings.HasPrefix(member, instance) {
		return false // a static member's id begins with its instance id instead
	}

	return client != "" && len(member) > 22 && !strings.HasPrefix(member, client)
}

// uuidLength is the length of the random end of a member id, with its dash.
const uuidLength = 37

// trimMemberID is a member id without its random end, a UUID with most clients: the client id, or
// that of a static member.
func trimMemberID(member string) string {
	if i := len(member) - uuidLength; i > 0 && strings.Count(member[i:], "-") == 5 {
		return member[:i]
	}
	return member[:max(0, strings.LastIndexByte(member, '-'))]
}

// addRepeatedClientLines gives a loss that a broker logged the lines that its client wrote about then. Those name no
// member, so one finding holds them for all of that client's losses.
func (l *loss) addRepeatedClientLines() {
	own := l.text.S.All[l.logLines[0]]
	if own.By != "broker" || own.First.IsZero() {
		return
	}

	for _, i := range l.text.Only(text.LossKinds...) {
		line := l.text.S.All[i]
		isClients := line.By != "broker" && line.Member == "" && !nameDifferentMembers(line, own)
		isThen := line.Count > 1 && own.First.After(line.First) && own.First.Before(line.Last.Add(longestUsualSession))

		if isClients && isThen && !slices.Contains(l.logLines, i) {
			l.logLines = append(l.logLines, i)
		}
	}
}

// readLogLines fills in the member, the time and the signals of a loss that only a log shows.
func (l *loss) readLogLines() {
	for _, i := range l.logLines {
		f := l.text.S.All[i]
		l.member.ID = cmp.Or(l.member.ID, f.Member)
		l.member.ClientID = cmp.Or(l.member.ClientID, f.Client)
		l.member.InstanceID = cmp.Or(l.member.InstanceID, f.Instance)

		if !f.First.IsZero() && (l.droppedBy.IsZero() || f.First.Before(l.droppedBy)) {
			l.droppedAfter = f.First
			l.droppedBy = f.First
		}
	}

	own := trimMemberID(l.member.ID)
	if len(l.member.ID)-len(own) == uuidLength {
		l.member.ClientID = cmp.Or(l.member.ClientID, own)
	}

	if l.hasLogLine(diagnose.LogLeaderDisconnect) {
		l.member = diagnose.RecordMember{} // who complains is healthy; the leader isn't named
	}
	if l.hasLogLine(diagnose.LogLeaveSent, diagnose.LogMemberLeft, diagnose.LogMemberClosed) {
		l.leave.answer = diagnose.Yes
	}
	if l.hasLogLine(diagnose.LogHeartbeatUnknown) && !l.text.Stopped(text.LossKinds...) {
		l.oldIDUse.answer = diagnose.Yes // one that is being stopped calls until it is gone
	}

	if !l.hasLogLine(diagnose.LogMemberFailed, diagnose.LogMemberExpired) || l.droppedBy.IsZero() {
		return
	}

	joined := l.text.Where(func(f diagnose.LogFinding) bool {
		return f.Member != l.member.ID && trimMemberID(f.Member) == own && (l.isInLastSession(f.First) || l.isInLastSession(f.Last))
	})

	if own != "" && !slices.Contains(commonNames, own) && joined.Has(diagnose.LogRebalanceBegan, diagnose.LogNewMember) {
		l.successor = own
	}
	if l.followedCoordinatorMove() {
		l.coordinator = coordinatorView{healthy: diagnose.No, why: "a broker had just taken the group over"}
	}
	if n := countGroupsHitAt(l.text.S, l.droppedBy); n >= togetherGroups {
		l.coordinator = coordinatorView{healthy: diagnose.No, sure: true, why: fmt.Sprintf("%d groups lost members at the same time", n)}
	}
}

// isInLastSession reports whether a line's time lies within a usual session timeout before the member expired.
func (l *loss) isInLastSession(at time.Time) bool {
	return !at.IsZero() && at.Before(l.droppedBy) && l.droppedBy.Sub(at) <= longestUsualSession
}

// followedCoordinatorMove reports whether the member expired within a session timeout of its group's move to another
// coordinator. It may never have found the new one.
func (l *loss) followedCoordinatorMove() bool {
	isRecent := func(f diagnose.LogFinding) bool { return l.isInLastSession(f.First) || l.isInLastSession(f.Last) }
	return l.text.Where(isRecent).Has(diagnose.LogGroupLoaded)
}

// togetherGroups is the number of groups that lose members at the same time for which no
// single client or host is to blame.
const togetherGroups = 3

// countGroupsHitAt is how many groups lost members within a second of a moment.
func countGroupsHitAt(s *text.Log, at time.Time) int {
	var hurt []string
	for i, f := range s.All {
		if (f.Kind == diagnose.LogMemberFailed || f.Kind == diagnose.LogMemberExpired) && f.First.Sub(at).Abs() <= time.Second && s.Of[i] != "" {
			hurt = append(hurt, s.Of[i])
		}
	}
	return len(facts.Unique(hurt))
}

// logsKill reports whether a log shows a killed process at most one session timeout and 30 s before the member
// expired. The line must share a name with the member, unless it names nobody and the log has only one group.
func (l *loss) logsKill() bool {
	const slack = 30 * time.Second
	own := nameParts(l.member.ID + " " + l.member.ClientID + " " + l.member.InstanceID + " " + l.history.group.ID)
	before := func(at time.Time) bool {
		return !at.IsZero() && !l.droppedBy.Before(at) && l.droppedBy.Sub(at) <= defaultSession+slack
	}
	kills := l.text.Where(func(f diagnose.LogFinding) bool {
		names := nameParts(f.Member + " " + f.Client + " " + f.Instance)
		its := slices.ContainsFunc(names, func(n string) bool { return slices.Contains(own, n) })
		return (before(f.First) || before(f.Last)) && (its || (len(names) == 0 && len(l.text.S.Groups) <= 1))
	})

	return l.hasLogLine(diagnose.LogMemberFailed, diagnose.LogMemberExpired) && kills.Has(diagnose.LogProcessKilled)
}

// nameParts are the parts of names that may tell processes apart: words of three
// letters and more, without those that every consumer's name has.
func nameParts(s string) []string {
	words := strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return slices.DeleteFunc(words, func(w string) bool {
		return len(w) < 3 || strings.ContainsAny(w, "0123456789") || slices.Contains(commonNames, w)
	})
}

var commonNames = []string{"consumer", "group", "kafka", "client", "service", "worker", "rdkafka", "sarama", "app", "pod", "prod"}

// logsSilence reports whether the loss is known only from a log, which says that the member's session expired.
func (l *loss) logsSilence() bool {
	return l.isFromLogOnly() && l.hasLogLine(diagnose.LogSessionTimedOut, diagnose.LogMemberFailed, diagnose.LogMemberExpired)
}

// hasClientLog reports whether the loss is known only from a log, and the client wrote a line of it.
func (l *loss) hasClientLog() bool {
	return l.isFromLogOnly() && l.anyLogLine(func(f diagnose.LogFinding) bool { return f.By != "broker" })
}

// onlyAutoCommitFailed reports whether the log shows a failed auto-commit and a rejoin, but no other rejected
// commit or heartbeat. Auto-commit runs inside poll, so that poll came too late.
func (l *loss) onlyAutoCommitFailed() bool {
	return l.text.Has(diagnose.LogAutoCommitFailed) && l.text.Has(diagnose.LogRejoin) && !l.text.Has(diagnose.LogCommitFailed, diagnose.LogMemberUnknown, diagnose.LogHeartbeatUnknown)
}

// downstreamWasFailing reports whether the log shows errors of a downstream system from 5 minutes, the default
// max.poll.interval.ms, before a rejected commit.
func (l *loss) downstreamWasFailing() bool {
	return l.text.After(diagnose.LogDownstreamTrouble, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogMemberUnknown) >= 5*time.Minute
}

// rejectedWithoutPollLimit reports whether the log shows a rejected commit or join of a client that has no max.poll.interval.ms.
func (l *loss) rejectedWithoutPollLimit() bool {
	lib, _ := l.findLibrary()
	return !lib.HasPollLimit() && l.hasLogLine(diagnose.LogMemberUnknown, diagnose.LogCommitFailed)
}

// committedPastRebalance reports whether a commit or join was rejected a minute or more after a rebalance began, with
// no join in between. That is past the default rebalance timeout of every client without a poll limit.
func (l *loss) committedPastRebalance() bool { return len(l.findMissedRebalance()) > 0 }

// findMissedRebalance returns the indexes of the lines that show that rebalance, the latest first. A rejected
// heartbeat doesn't count: after so long without one, the session may have expired just as well.
func (l *loss) findMissedRebalance() []int {
	if !l.isFromLogOnly() || !l.rejectedWithoutPollLimit() {
		return nil
	}

	late := l.text.Where(func(f diagnose.LogFinding) bool {
		d := l.droppedBy.Sub(f.Last)
		between := func(t time.Time) bool { return !t.Before(f.Last) && t.Before(l.droppedBy) }
		return d >= defaultRebalance-defaultHeartbeat && d <= 10*time.Minute &&
			!l.text.Where(func(j diagnose.LogFinding) bool { return between(j.First) || between(j.Last) }).Has(diagnose.LogJoined, diagnose.LogSynced, diagnose.LogStabilized)
	})

	at := late.Only(diagnose.LogRejoin, diagnose.LogHeartbeatRebal, diagnose.LogRebalanceBegan)
	for k, i := range at {
		if l.text.S.All[i].Last.After(l.text.S.All[at[0]].Last) {
			at[0], at[k] = i, at[0]
		}
	}

	return at
}

// formatTimeSinceRebalance is the time from that rebalance to the rejection. Where several lines show either, it is
// a lower bound: the earlier ones may be about another rebalance.
func (l *loss) formatTimeSinceRebalance() string {
	at := l.findMissedRebalance()
	if len(at) == 0 {
		return ""
	}

	began := l.text.S.All[at[0]]
	words := say.Seconds(l.droppedBy.Sub(began.Last))
	if len(at) > 1 || began.Count > 1 || len(l.logLines) > 1 {
		return "at least " + words
	}

	return words
}

// describeLoggedLoss says as much of an undecided loss as its lines do.
func (l *loss) describeLoggedLoss() string {
	who := say.Upper(l.name())
	if l.logsSilence() && l.followedCoordinatorMove() {
		return who + " timed out just after the group had moved to another coordinator. It may have been gone already, or not have reached the new one."
	}

	if !l.sentLeave() {
		return who + " is out of its group, and these lines don't say why." + l.explainRejection()
	}

	for _, i := range l.logLines {
		f := l.text.S.All[i]
		if (f.Kind == diagnose.LogLeaveSent || f.Kind == diagnose.LogMemberLeft) && !vagueLeave.MatchString(f.Detail) {
			return who + ` left its group with a LeaveGroup request. The log's reason: "` + f.Detail + `".`
		}
	}

	return who + " is out of its group by a LeaveGroup request, and these lines don't say why." + l.explainRejection()
}

// vagueLeave matches the details of a leave that are no reason.
var vagueLeave = regexp.MustCompile(`^(?:not provided.*|leave|.*left the consumer group|)$`)

// explainRejection returns sentences on what can lie behind the rejected heartbeat or commit in the log.
func (l *loss) explainRejection() string {
	switch {
	case l.hasLogLine(diagnose.LogHeartbeatUnknown):
		words := " Either it was silent for longer than its session timeout, it didn't rejoin in time, or somebody removed it from the group."
		if l.anyLogLine(func(f diagnose.LogFinding) bool { return f.By == "kafkajs" }) {
			words += " While kafkajs handles a record it sends no heartbeat, so one slow record is enough."
		}
		return words
	case l.rejectedWithoutPollLimit():
		return " It was silent for longer than its session timeout, it didn't rejoin in time, or somebody removed it from the group."
	case l.hasLogLine(diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed):
		return " It was silent for too long, it exceeded max.poll.interval.ms, it didn't rejoin in time, somebody removed it, or it never joined (assign()). A rejected commit mentions max.poll.interval.ms whatever the cause."
	case l.hasLogLine(diagnose.LogMemberUnknown):
		return " It was silent for too long, it exceeded max.poll.interval.ms, it didn't rejoin in time, somebody removed it, or it never joined (assign())."
	case l.hasLogLine(diagnose.LogHeartbeatOld):
		return " Its heartbeat was rejected because a rebalance had gone on without it."
	default:
		return ""
	}
}

// nameMissingLog names the log that would decide: the broker's if the client's was given, else the client's.
func (l *loss) nameMissingLog() string {
	if l.hasClientLog() {
		return "the coordinator's reason for dropping that member, in its broker's log"
	}
	return "the client's own log of the minutes before, and whether its process was stopped or killed"
}

// logsOnlySessionTimeout reports whether, beside live evidence, the member has logged that no heartbeat got an answer,
// and no line names another reason for its loss.
func (l *loss) logsOnlySessionTimeout() bool {
	return !l.isFromLogOnly() && l.hasLogLine(diagnose.LogSessionTimedOut) && !l.logsPollLimit() && !l.logsLateSync() && !l.sawLeaderStall() &&
		!l.hasLogLine(diagnose.LogPendingSync, diagnose.LogPendingMember, diagnose.LogNotJoined, diagnose.LogRevokeSlow, diagnose.LogAdminRemoved, diagnose.LogMemberClosed)
}

// logsClose says that a log names a close as the reason of a leave. A KIP-848 leave
// gives none.
func (l *loss) logsClose() bool { return l.hasLogLine(diagnose.LogMemberClosed) }

// logShowsProcessRan tells a network failure (Yes) from a frozen process (No) by the client's log. librdkafka
// logs the time since the last answer: the session timeout if it ran, more if it froze (measured: 6.0 s and 11.0
// s for 6 s; it checks every second). Java cancels heartbeats in flight only when the network fails.
func (l *loss) logShowsProcessRan() diagnose.Answer {
	session := l.sessionTimeout().Milliseconds()
	for _, i := range l.logLines {
		switch f := l.history.facts.Evidence.LogText.Findings[i]; {
		case f.Kind == diagnose.LogHeartbeatCut && f.Count >= 2:
			return diagnose.Yes
		case f.Kind != diagnose.LogSessionTimedOut || f.By != "librdkafka":
		case session == 0 && f.High >= f.Low*13/10 && f.Low > 0:
			return diagnose.No // the session is no longer than the least that it counted
		case session == 0 && f.Count >= 2 && f.High <= f.Low*103/100:
			return diagnose.Yes // it counts the same each time: the session itself
		case session == 0 || f.High < session*9/10:
		case f.High >= session+min(session*3/10, 2000):
			return diagnose.No
		default:
			return diagnose.Yes
		}
	}

	return diagnose.Unknown
}

// citeOwnLogLines cites the first two log lines about the member, and the start of a rebalance that it missed.
func (l *loss) citeOwnLogLines() []diagnose.Citation {
	var out []diagnose.Citation
	for _, i := range l.logLines[:min(2, len(l.logLines))] {
		out = append(out, text.Cite(l.history.facts.Evidence, i))
	}

	if at := l.findMissedRebalance(); len(at) > 0 {
		out = append(out, text.Cite(l.history.facts.Evidence, at[0]))
	}

	return out
}
