package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// These functions read a consumer's log as a whole. Its stamps often name no zone, so they go by the order of its own
// lines wherever they can.

// processFate is what became of a lost member's process.
type processFate string

const (
	fateUnknown   processFate = ""
	fateEnded     processFate = "ended"
	fateRestarted processFate = "restarted"
	fateLived     processFate = "lived"
)

// compareLastLines orders findings by their last line: by time where both have one, else as they were given.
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

// findOwnLossLine returns the last line in which the member's client tells of this loss.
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

// listOwnLines returns the findings, or the outline's entries, of some kinds that the member's client may have written
// at any time.
func (l *loss) listOwnLines(kinds ...diagnose.LogKind) []diagnose.LogFinding {
	evidence := l.history.facts.Evidence
	if !evidence.Logs.Usable() {
		return nil
	}

	lines := evidence.LogText.Findings
	if kinds[0].IsOutline() {
		lines = evidence.LogText.Outline
	}

	lossLine, hasLossLine := l.findOwnLossLine()

	var own []diagnose.LogFinding
	for i := range lines {
		if slices.Contains(kinds, lines[i].Kind) && !lines[i].IsFromOtherProcess(lossLine) && l.mayBeOwnLine(lines[i], hasLossLine) {
			own = append(own, lines[i])
		}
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

	// The line names nobody. It counts if its log came with a question about this group.
	evidence := l.history.facts.Evidence
	isAskedAbout := evidence.Target.Group == l.history.group.ID && evidence.LogText.Groups == 0

	return !l.isFromLogOnly() && (isAskedAbout || l.history.ownsLog())
}

func (l *loss) listOwnJoins() []diagnose.LogFinding {
	return l.listOwnLines(diagnose.LogJoined, diagnose.LogSynced, diagnose.LogClientReady)
}

// readProcessLog returns what the member's log shows of its process.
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

	// A start after the process had rejoined is another event, such as a deploy.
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

// findLoggedEnd returns the last error or exit that ended the member's consumer, unless that was an earlier event.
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

	// A dying process writes no stamp, so its end has that of the line before, which may be much older.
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

// isStartAfterLoss reports whether a start came after the member fell silent.
func (l *loss) isStartAfterLoss(start diagnose.LogFinding) bool {
	joins := l.listOwnJoins()
	if i := slices.IndexFunc(joins, l.isNamedIn); i >= 0 {
		return compareLastLines(start, joins[i]) > 0 && !start.IsFromOtherProcess(joins[i])
	}

	fellSilent := l.droppedAfter.Add(-l.sessionTimeout())

	return start.First.After(fellSilent) && start.First.After(l.joined) && !l.isLogAheadOfClock()
}

// isLogAheadOfClock reports whether the log has lines from the future, so that its stamps aren't in UTC.
func (l *loss) isLogAheadOfClock() bool {
	log := l.history.facts.Evidence.LogText
	isFromFuture := func(line diagnose.LogFinding) bool {
		return line.Last.Sub(cmp.Or(line.GivenAt, l.history.facts.At())) > time.Minute
	}

	return slices.ContainsFunc(log.Findings, isFromFuture) || slices.ContainsFunc(log.Outline, isFromFuture)
}

// logsCrash reports whether, beside live evidence, the member's log shows that its process died without a word about
// an eviction. A crash is about its client's last loss, and about earlier ones that were as silent.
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

// logLacksPollTimeout reports whether the member's log would have a poll timeout's line, and has none. The log must tell
// of the loss: that of a healthy replica has the same client id, and covers the same time.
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

// findTimeBeforePollTimeout returns a moment on the log's clock at which a poll timeout behind this loss was still to
// come. It is zero if none is known.
func (l *loss) findTimeBeforePollTimeout(lossLine diagnose.LogFinding) (since time.Time) {
	// An evicted client also tries to rejoin, in the same moment in which it learns of its eviction.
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

// measureLogSilence returns the longest silence of the member's log that ended as it learnt of its loss, or 0.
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

// findLoggedSettings returns the settings that the member's client has logged last.
func (l *loss) findLoggedSettings() diagnose.LogSettings {
	var settings diagnose.LogSettings
	if listing, found := findLastLine(l.listOwnLines(diagnose.LogConsumerSettings)); found && listing.Settings != nil {
		settings = *listing.Settings
	}

	// librdkafka lists nothing by default, but names its limit when that runs out.
	if timeout, found := findLastLine(l.listOwnLines(diagnose.LogPollTimeout)); found && timeout.Low == timeout.High {
		settings.MaxPollIntervalMS = cmp.Or(settings.MaxPollIntervalMS, timeout.High)
	}

	return settings
}

// contradictsSettings reports whether Kafka knows the member by other timeouts.
func (l *loss) contradictsSettings(logged diagnose.LogSettings) bool {
	differs := func(known time.Duration, loggedMS int64) bool {
		return known > 0 && loggedMS > 0 && known.Milliseconds() != loggedMS
	}

	return differs(l.pollLimit(), logged.MaxPollIntervalMS) || differs(l.sessionTimeout(), logged.SessionTimeoutMS)
}
