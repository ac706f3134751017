package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// These functions read a consumer's log as a whole, to learn whether its process ended or restarted. A log's timestamps
// often have no time zone, so lines are compared with each other, and not with Kafka's clock, wherever possible.

// processFate is what became of a lost member's process.
type processFate string

const (
	fateUnknown   processFate = ""
	fateEnded     processFate = "ended"
	fateRestarted processFate = "restarted"
	fateLived     processFate = "lived"
)

// compareLastLines orders log findings by their last line. It goes by time if both have a timestamp, and otherwise by
// their position in the logs.
func compareLastLines(a, b diagnose.LogFinding) int {
	byPlace := cmp.Or(a.GivenAt.Compare(b.GivenAt), cmp.Compare(a.Line, b.Line))
	if a.Last.IsZero() || b.Last.IsZero() {
		return byPlace
	}

	return cmp.Or(a.Last.Compare(b.Last), byPlace)
}

func findLastLine(lines []diagnose.LogFinding) (_ diagnose.LogFinding, found bool) {
	if len(lines) == 0 {
		return diagnose.LogFinding{}, false
	}
	return slices.MaxFunc(lines, compareLastLines), true
}

func hasLineAfter(lines []diagnose.LogFinding, earlier diagnose.LogFinding) bool {
	return slices.ContainsFunc(lines, func(line diagnose.LogFinding) bool {
		return compareLastLines(line, earlier) > 0 && !line.IsFromOtherProcess(earlier)
	})
}

// findOwnLossLine returns the last log line in which the consumer itself, and not a broker, shows that it has lost its
// membership. Examples are a session timeout, a failed commit, or lost partitions.
func (l *loss) findOwnLossLine() (_ diagnose.LogFinding, found bool) {
	var lines []diagnose.LogFinding
	for _, i := range l.logLines {
		line := l.history.facts.Evidence.LogText.Findings[i]
		if line.By != "broker" && slices.Contains(text.LossKinds, line.Kind) {
			lines = append(lines, line)
		}
	}

	return findLastLine(lines)
}

// listOwnLines returns the log lines of the given kinds that the member's client may have written, at any time. Lines
// about trouble (LogText.Findings) are kept apart from routine lines such as starts and exits (LogText.Outline), so all
// the kinds must be from one of those two lists.
func (l *loss) listOwnLines(kinds ...diagnose.LogKind) []diagnose.LogFinding {
	evidence := l.history.facts.Evidence
	if !evidence.Logs.Usable() {
		return nil
	}

	lossLine, hasLossLine := l.findOwnLossLine()

	var own []diagnose.LogFinding
	keepIfOwn := func(line diagnose.LogFinding) {
		if slices.Contains(kinds, line.Kind) && !line.IsFromOtherProcess(lossLine) && l.mayBeOwnLine(line, hasLossLine) {
			own = append(own, line)
		}
	}

	if kinds[0].IsOutline() {
		for _, entry := range evidence.LogText.Outline {
			keepIfOwn(entry)
		}

		return own
	}

	for _, i := range l.listCandidateLines() {
		keepIfOwn(evidence.LogText.Findings[i])
	}

	return own
}

func (l *loss) mayBeOwnLine(line diagnose.LogFinding, hasLossLine bool) bool {
	clientID := clientIDOfLine(line)
	isOfOtherClient := clientID != "" && l.member.ClientID != "" && clientID != l.member.ClientID

	switch {
	case line.By == "broker" || isOfOtherClient || l.history.isLineOfOtherGroup(line):
		return false
	case !line.GivenAt.IsZero():
		return l.mayHaveWritten(line)
	case !l.mayBeFromItsOrigin(line):
		return false
	case line.Group != "" || hasLossLine || l.history.isFetched(line):
		return true
	}

	// The line names no group. It counts only if its log came with a question about this group, or names only this
	// group elsewhere.
	evidence := l.history.facts.Evidence
	isAskedAbout := evidence.Target.Group == l.history.group.ID && evidence.LogText.Groups == 0

	return !l.isFromLogOnly() && (isAskedAbout || l.history.ownsLog())
}

func (l *loss) listOwnJoins() []diagnose.LogFinding {
	return l.listOwnLines(diagnose.LogJoined, diagnose.LogSynced, diagnose.LogClientReady)
}

// readProcessLog returns what became of the member's process according to its log: it lived on, ended, or was
// restarted. The result is fateUnknown if the log doesn't tell.
func (l *loss) readProcessLog() processFate {
	starts := l.listOwnLines(diagnose.LogConsumerStarted)
	joins := l.listOwnJoins()

	if end, hasEnded := l.findLoggedEnd(); hasEnded {
		switch {
		case hasLineAfter(starts, end):
			return fateRestarted
		case hasLineAfter(joins, end):
			return fateUnknown // it survived the error, or its start isn't logged
		case l.isBackInGroup():
			return fateRestarted
		default:
			return fateEnded
		}
	}

	lossLine, hasLossLine := l.findOwnLossLine()
	if !hasLossLine {
		if slices.ContainsFunc(starts, l.isStartAfterLoss) {
			return fateRestarted
		}
		return fateUnknown
	}

	// If the process rejoined before any new start, it survived the loss. A later start is another event, such as a
	// deploy.
	rejoinedByItself := slices.ContainsFunc(joins, func(join diagnose.LogFinding) bool {
		return compareLastLines(join, lossLine) > 0 && !hasLineBetween(starts, lossLine, join)
	})

	switch {
	case rejoinedByItself:
		return fateLived
	case hasLineAfter(starts, lossLine):
		return fateRestarted
	case l.hasLogLine(evictionLines...):
		return fateLived
	default:
		return fateUnknown
	}
}

func hasLineBetween(lines []diagnose.LogFinding, from, to diagnose.LogFinding) bool {
	return slices.ContainsFunc(lines, func(line diagnose.LogFinding) bool {
		return compareLastLines(from, line) < 0 && compareLastLines(line, to) < 0
	})
}

func (l *loss) isBackInGroup() bool { return l.rejoin != nil || l.wasReplaced() }

// findLoggedEnd returns the last log line that shows the member's consumer ending, such as a fatal error or an exit.
// found is false if that line belongs to an earlier run of the consumer, and not to this loss.
func (l *loss) findLoggedEnd() (_ diagnose.LogFinding, found bool) {
	end, found := findLastLine(l.listOwnLines(diagnose.LogConsumerEnded))
	if !found {
		return end, false
	}

	if lossLine, hasLossLine := l.findOwnLossLine(); hasLossLine {
		isLongBefore := !end.Last.IsZero() && lossLine.Last.Sub(end.Last) > longestUsualSession
		wasStartedAgain := hasLineBetween(l.listOwnLines(diagnose.LogConsumerStarted), end, lossLine)

		return end, !isLongBefore && !wasStartedAgain
	}

	// A dying process's last lines have no timestamp. They get that of the line before, which may be much older than
	// the death.
	joins := l.listOwnJoins()
	if !hasLineAfter(joins, end) {
		from, _ := l.spanOfItsLogLines()
		return end, end.MayBeWithin(from, l.history.facts.At()) || slices.ContainsFunc(joins, l.isNamedIn)
	}

	isRestart := func(start diagnose.LogFinding) bool {
		return compareLastLines(start, end) > 0 && l.isStartAfterLoss(start)
	}

	return end, slices.ContainsFunc(l.listOwnLines(diagnose.LogConsumerStarted), isRestart)
}

func (l *loss) isNamedIn(line diagnose.LogFinding) bool {
	return lineNamesMemberID(line) && line.Member == l.member.ID
}

// isStartAfterLoss reports whether a log line about a consumer's start dates from after the member had stopped, so that
// the start is a restart after this loss.
func (l *loss) isStartAfterLoss(start diagnose.LogFinding) bool {
	joins := l.listOwnJoins()
	if i := slices.IndexFunc(joins, l.isNamedIn); i >= 0 {
		return compareLastLines(start, joins[i]) > 0 && !start.IsFromOtherProcess(joins[i])
	}

	fellSilent := l.droppedAfter.Add(-l.sessionTimeout())

	return start.First.After(fellSilent) && start.First.After(l.joined) && !l.isLogAheadOfClock()
}

// isLogAheadOfClock reports whether the log has lines from the future, which means that its timestamps aren't in UTC.
func (l *loss) isLogAheadOfClock() bool {
	log := l.history.facts.Evidence.LogText
	isFromFuture := func(line diagnose.LogFinding) bool {
		return line.Last.Sub(cmp.Or(line.GivenAt, l.history.facts.At())) > time.Minute
	}

	return slices.ContainsFunc(log.Findings, isFromFuture) || slices.ContainsFunc(log.Outline, isFromFuture)
}

// logsCrash reports whether the member's log shows that its process died, and has no line about an eviction. It applies
// only if Kafka shows the loss too. The logged crash is taken to explain the client's last loss. It explains an earlier
// loss only if that looks like a crash too, because the member sent no LeaveGroup or its session expired.
func (l *loss) logsCrash() bool {
	if l.isFromLogOnly() {
		return false
	}

	end, hasEnded := l.findLoggedEnd()
	if !hasEnded || !end.Fatal || len(l.listOwnLines(text.LossKinds...)) > 0 {
		return false
	}

	isLaterLoss := func(other *loss) bool { return other.droppedBy.After(l.droppedBy) && other.mayBeOwnLine(end, false) }

	return l.sentNoLeave() || l.wasSilentForSession() || !slices.ContainsFunc(l.history.losses, isLaterLoss)
}

// logLacksPollTimeout reports whether the member's log rules out a poll timeout: its library would have logged one, the
// log covers that time, and the line isn't there. The log must also tell of this loss. Otherwise it may be the log of a
// healthy replica, which has the same client id.
func (l *loss) logLacksPollTimeout() bool {
	lossLine, hasLossLine := l.findOwnLossLine()
	if !hasLossLine || lossLine.First.IsZero() || l.history.facts.Evidence.LogText.Dropped > 0 {
		return false
	}
	if !l.profile().Log.PollTimeout.OwnTimer || l.hasPollTimeoutLine() || l.hasLogLine(diagnose.LogLeaveSent) {
		return false
	}

	since := l.findTimeBeforePollTimeout(lossLine)
	covers := func(span diagnose.LogFinding) bool {
		return span.GivenAt.Equal(lossLine.GivenAt) && !span.First.After(since) && !span.Last.Before(lossLine.Last)
	}
	mayBeSince := func(line diagnose.LogFinding) bool { return line.Last.IsZero() || !line.Last.Before(since) }

	return slices.ContainsFunc(l.listOwnLines(diagnose.LogUnfiltered), covers) &&
		!slices.ContainsFunc(l.listOwnLines(diagnose.LogPollTimeout, diagnose.LogPollOvershoot), mayBeSince)
}

// findTimeBeforePollTimeout returns how far back a consumer's log must reach before the lack of a "poll timeout has
// expired" line proves that there was no such timeout. That is the client's last join or start before lossLine, the
// line that tells of its eviction, on the log's clock. If the log shows neither, it is one session timeout before the
// drop, provided that the log's clock agrees with Kafka's. Otherwise it is zero.
func (l *loss) findTimeBeforePollTimeout(lossLine diagnose.LogFinding) (since time.Time) {
	// An evicted client logs an attempt to rejoin in the same moment in which it learns of its eviction. Such a line
	// doesn't count.
	for _, line := range slices.Concat(l.listOwnJoins(), l.listOwnLines(diagnose.LogRejoin), l.listOwnLines(diagnose.LogConsumerStarted)) {
		isAttempt := line.Kind == diagnose.LogRejoin
		if isAttempt && !l.logsLateSync() && lossLine.Request != diagnose.LogRequestJoinGroup {
			continue
		}

		if lossLine.First.Sub(line.First) > time.Second && line.First.After(since) {
			since = line.First
		}
	}

	clocksAgree := !l.isFromLogOnly() && lossLine.Last.Sub(l.droppedBy).Abs() < 10*time.Minute
	if since.IsZero() && clocksAgree {
		return l.droppedAfter.Add(-cmp.Or(l.sessionTimeout(), defaultSession))
	}

	return since
}

// measureLogSilence returns the longest gap in the member's log that ended just as the client learnt of its eviction,
// or 0. Such a gap points to a frozen process.
func (l *loss) measureLogSilence() (longest time.Duration) {
	for _, silence := range l.listOwnLines(diagnose.LogSilence) {
		endsIt := func(line diagnose.LogFinding) bool {
			distance := min(line.First.Sub(silence.Last).Abs(), line.Last.Sub(silence.Last).Abs())
			return distance <= wakeUpSpan && slices.Contains(evictionLines, line.Kind)
		}

		if l.anyLogLine(endsIt) {
			longest = max(longest, silence.Last.Sub(silence.First))
		}
	}

	return longest
}

// findLoggedSettings returns the consumer configuration that the lost member's client last printed in its log.
// librdkafka prints none by default, so a missing max.poll.interval.ms is taken from the client's last line about a
// poll timeout.
func (l *loss) findLoggedSettings() diagnose.LogSettings {
	var settings diagnose.LogSettings
	if listing, found := findLastLine(l.listOwnLines(diagnose.LogConsumerSettings)); found && listing.Settings != nil {
		settings = *listing.Settings
	}

	// By default librdkafka doesn't log its settings, but its line about a poll timeout has max.poll.interval.ms.
	if timeout, found := findLastLine(l.listOwnLines(diagnose.LogPollTimeout)); found && timeout.Low == timeout.High {
		settings.MaxPollIntervalMS = cmp.Or(settings.MaxPollIntervalMS, timeout.High)
	}

	return settings
}

// contradictsSettings reports whether Kafka shows a different max.poll.interval.ms or session timeout for the member
// than the log does.
func (l *loss) contradictsSettings(logged diagnose.LogSettings) bool {
	differs := func(known time.Duration, loggedMS int64) bool {
		return known > 0 && loggedMS > 0 && known.Milliseconds() != loggedMS
	}

	return differs(l.pollLimit(), logged.MaxPollIntervalMS) || differs(l.sessionTimeout(), logged.SessionTimeoutMS)
}
