package groups

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// logsKill reports whether a log shows that a process was killed shortly before the member's session expired, at most a
// default session timeout and 30 s earlier. The line must share a distinctive word, such as "orders", with the member's
// ids or its group's name. A line that names nobody counts only if the log is about a single group.
func (l *loss) logsKill() bool {
	const slack = 30 * time.Second

	if !l.logsExpiry() {
		return false
	}

	ownNames := splitDistinctiveWords(l.member.ID + " " + l.member.ClientID + " " + l.member.InstanceID + " " + l.history.group.ID)
	isOwnName := func(name string) bool { return slices.Contains(ownNames, name) }

	isShortlyBefore := func(at time.Time) bool {
		return !at.IsZero() && !l.droppedBy.Before(at) && l.droppedBy.Sub(at) <= defaultSession+slack
	}

	linesAboutIt := l.text.Where(func(line diagnose.LogFinding) bool {
		if !isShortlyBefore(line.First) && !isShortlyBefore(line.Last) {
			return false
		}

		names := splitDistinctiveWords(line.Member + " " + line.Client + " " + line.Instance)
		if len(names) == 0 {
			return len(l.text.S.Groups) <= 1
		}

		return slices.ContainsFunc(names, isOwnName)
	})

	return linesAboutIt.Has(diagnose.LogProcessKilled)
}

// splitDistinctiveWords splits names, such as client ids, into the words that can tell one application from another.
// For "consumer-orders-1" that is "orders". It drops words with digits, words of under three letters, and words that
// nearly every consumer's name has.
func splitDistinctiveWords(names string) []string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	words := strings.FieldsFunc(strings.ToLower(names), isSeparator)

	return slices.DeleteFunc(words, func(word string) bool {
		return len(word) < 3 || strings.ContainsAny(word, "0123456789") || slices.Contains(commonNames, word)
	})
}

// commonNames are words in so many consumers' names that they tell none apart.
var commonNames = []string{
	"consumer", "group", "kafka", "client", "service", "worker", "rdkafka", "sarama", "app", "pod", "prod",
}

// logsSilence reports whether the member's loss is known only from a client's or broker's log, and that log says that
// the member's session expired, which means that its heartbeats stopped arriving.
func (l *loss) logsSilence() bool {
	return l.isFromLogOnly() && l.hasLogLine(diagnose.LogSessionTimedOut, diagnose.LogMemberFailed, diagnose.LogMemberExpired)
}

// hasClientLog reports whether the bot knows of this lost member only from a log, and at least one line about the loss
// was written by the consumer and not by a broker. If only a broker's lines are there, the bot asks people for the
// consumer's log.
func (l *loss) hasClientLog() bool {
	return l.isFromLogOnly() && l.anyLogLine(func(f diagnose.LogFinding) bool { return f.By != "broker" })
}

// onlyAutoCommitFailed reports whether the log shows a failed auto-commit and a rejoin, but no other rejected commit or
// heartbeat. Auto-commit runs inside poll, so this points to a poll that came too late, after the member was already
// out of its group.
func (l *loss) onlyAutoCommitFailed() bool {
	if !l.text.Has(diagnose.LogAutoCommitFailed) || !l.text.Has(diagnose.LogRejoin) {
		return false
	}

	return !l.text.Has(diagnose.LogCommitFailed, diagnose.LogMemberUnknown, diagnose.LogHeartbeatUnknown)
}

// downstreamWasFailing reports whether the log shows errors of a database or service that began at least 5 minutes
// before a rejected commit. That is the default max.poll.interval.ms, so those errors may have made a poll late.
func (l *loss) downstreamWasFailing() bool {
	failingFor := l.text.After(diagnose.LogDownstreamTrouble,
		diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogMemberUnknown)

	return failingFor >= 5*time.Minute
}

// rejectedWithoutPollLimit reports whether a log shows that the coordinator rejected a commit or join of a client whose
// library has no max.poll.interval.ms. Such a client can't have had a poll timeout, so it may have been evicted for
// missing a rebalance.
func (l *loss) rejectedWithoutPollLimit() bool {
	lib, _ := l.findLibrary()
	return !lib.HasPollLimit() && l.hasLogLine(diagnose.LogMemberUnknown, diagnose.LogCommitFailed)
}

// wasRejectedLongAfterRebalance reports whether the log shows that the member's commit or join was rejected about a
// minute or more after a rebalance began, with no join in between. The member then probably missed that rebalance. The
// test applies to clients without max.poll.interval.ms, whose default rebalance timeout is at most a minute.
func (l *loss) wasRejectedLongAfterRebalance() bool { return len(l.findMissedRebalance()) > 0 }

// findMissedRebalance looks for a rebalance that began a minute or more before the member's commit or join was
// rejected, with no join in between. It returns the indexes of the log lines that show that rebalance, the latest
// first. A rejected heartbeat doesn't count as the rejection, since the session may simply have expired.
func (l *loss) findMissedRebalance() []int {
	if !l.isFromLogOnly() || !l.rejectedWithoutPollLimit() {
		return nil
	}

	longBefore := l.text.Where(func(line diagnose.LogFinding) bool {
		elapsed := l.droppedBy.Sub(line.Last)

		return elapsed >= defaultRebalance-defaultHeartbeat && elapsed <= 10*time.Minute && !l.logsJoinSince(line.Last)
	})

	// Swap the latest line to the front.
	lines := longBefore.Only(diagnose.LogRejoin, diagnose.LogHeartbeatRebal, diagnose.LogRebalanceBegan)
	for i := range lines {
		if l.text.S.All[lines[i]].Last.After(l.text.S.All[lines[0]].Last) {
			lines[0], lines[i] = lines[i], lines[0]
		}
	}

	return lines
}

// logsJoinSince reports whether the group's log shows that a join was completed between the time from and this member's
// drop. If so, a rebalance that began at from had ended, and the member wasn't evicted for missing that rebalance.
func (l *loss) logsJoinSince(from time.Time) bool {
	isBetween := func(at time.Time) bool { return !at.Before(from) && at.Before(l.droppedBy) }
	between := l.text.Where(func(line diagnose.LogFinding) bool { return isBetween(line.First) || isBetween(line.Last) })

	return between.Has(diagnose.LogJoined, diagnose.LogSynced, diagnose.LogStabilized)
}

// formatTimeSinceRebalance words the time from the start of the rebalance that the member missed to the rejection of
// its next request, according to its log. It counts from the latest rebalance, although the member may have missed an
// earlier one. So it says "at least" if the log has several rebalances or rejections.
func (l *loss) formatTimeSinceRebalance() string {
	lines := l.findMissedRebalance()
	if len(lines) == 0 {
		return ""
	}

	latest := l.text.S.All[lines[0]]
	elapsed := say.Seconds(l.droppedBy.Sub(latest.Last))

	if len(lines) > 1 || latest.Count > 1 || len(l.logLines) > 1 {
		return "at least " + elapsed
	}

	return elapsed
}

// logsOnlySessionTimeout reports whether the member has logged that its session timed out, and no line names another
// reason for its loss. It applies only if Kafka shows the loss too.
func (l *loss) logsOnlySessionTimeout() bool {
	if l.isFromLogOnly() || !l.hasLogLine(diagnose.LogSessionTimedOut) {
		return false
	}

	if l.logsPollLimit() || l.logsLateSync() || l.sawLeaderStall() {
		return false
	}

	return !l.hasLogLine(
		diagnose.LogPendingSync, diagnose.LogPendingMember, diagnose.LogNotJoined,
		diagnose.LogRevokeSlow, diagnose.LogAdminRemoved, diagnose.LogMemberClosed,
	)
}

// logsClose reports whether a log says that the member left because its consumer was closed. A line about a KIP-848
// member's leave doesn't count, since it gives no reason.
func (l *loss) logsClose() bool { return l.hasLogLine(diagnose.LogMemberClosed) }

// logShowsProcessRan tells from the client's log whether its process kept running while its session expired. Yes points
// to a network failure, and No to a frozen process.
func (l *loss) logShowsProcessRan() diagnose.Answer {
	for _, i := range l.logLines {
		line := l.history.facts.Evidence.LogText.Findings[i]

		// Java cancels heartbeats in flight only when the network fails.
		if line.Kind == diagnose.LogHeartbeatCut && line.Count >= 2 {
			return diagnose.Yes
		}

		if line.Kind != diagnose.LogSessionTimedOut || line.By != "librdkafka" {
			continue
		}

		if ran := l.librdkafkaTimeoutShowsProcessRan(line); ran != diagnose.Unknown {
			return ran
		}
	}

	return diagnose.Unknown
}

// librdkafkaTimeoutShowsProcessRan tells from librdkafka's lines about a session timeout whether the process was
// running (Yes) or frozen (No). Those lines give the time since the coordinator's last answer, which ranges from
// line.Low to line.High ms. librdkafka checks every second, so a running process reports about its session timeout, and
// a frozen one more. (Measured with a timeout of 6 s: 6.0 s and 11.0 s.)
func (l *loss) librdkafkaTimeoutShowsProcessRan(line diagnose.LogFinding) diagnose.Answer {
	sessionMS := l.sessionTimeout().Milliseconds()

	// If the session timeout isn't known, the lines are compared with each other.
	if sessionMS == 0 {
		switch {
		case line.High >= line.Low*13/10 && line.Low > 0:
			return diagnose.No // the lowest time is at least the session timeout, and another is far longer
		case line.Count >= 2 && line.High <= line.Low*103/100:
			return diagnose.Yes // the time is always the same, so it is the session timeout
		default:
			return diagnose.Unknown
		}
	}

	switch {
	case line.High < sessionMS*9/10:
		return diagnose.Unknown
	case line.High >= sessionMS+min(sessionMS*3/10, 2000):
		return diagnose.No
	default:
		return diagnose.Yes
	}
}

// logsLostConnection reports whether librdkafka says that its last heartbeat before a session timeout failed for want
// of a connection. The broker may be the reason as well as the network.
func (l *loss) logsLostConnection() bool {
	return l.anyLogLine(func(line diagnose.LogFinding) bool {
		return line.Kind == diagnose.LogSessionTimedOut && line.Reason == diagnose.LogConnectionLost
	})
}

// findDownstreamLines returns the indexes of the lines in which a database or service failed the member's application
// shortly before its loss.
func (l *loss) findDownstreamLines() []int {
	lines := l.history.facts.Evidence.LogText.Findings

	isUnrelated := func(i int) bool {
		wasThen := l.droppedBy.IsZero() || lines[i].MayBeWithin(l.droppedBy.Add(-logs.CausePause), l.droppedBy)

		return lines[i].Kind != diagnose.LogDownstreamTrouble || !wasThen
	}

	return slices.DeleteFunc(slices.Concat(l.logLines, l.text.Only(diagnose.LogDownstreamTrouble)), isUnrelated)
}

// citeOwnLogLines returns the log lines that the finding cites. These are the first two lines about the loss, and
// further lines that the cause rests on: the one in which a KIP-848 member was fenced, the start of a rebalance that
// the member missed, and errors of a database or service before the loss.
func (l *loss) citeOwnLogLines() []diagnose.Citation {
	evidence := l.history.facts.Evidence
	cited := slices.Clone(l.logLines[:min(2, len(l.logLines))])

	fencings := slices.DeleteFunc(slices.Clone(l.logLines), func(i int) bool { return !isFencingLine(evidence.LogText.Findings[i]) })

	for _, lines := range [][]int{fencings, l.findMissedRebalance(), l.findDownstreamLines()} {
		if len(lines) > 0 && !slices.Contains(cited, lines[0]) {
			cited = append(cited, lines[0])
		}
	}

	var cites []diagnose.Citation
	for _, i := range cited {
		cites = append(cites, text.Cite(evidence, i))
	}

	return append(cites, l.citeDependencyErrors()...)
}
