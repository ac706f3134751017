package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// A consumer's log can show what Kafka can't: whether the work that made a poll late ever ended, and what it waited for.

func lateWorkSpecs() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{
			Name:     "late_work_ended",
			Unit:     diagnose.UnitText,
			Meaning:  "yes where one of the lost members has logged its rejected commit, or the error of its late poll, after its last poll timeout",
			Optional: true,
		},
		{
			Name:     "dependency_errors",
			Unit:     diagnose.UnitCount,
			Meaning:  "the failed calls to a database or service in its log, where those went on during its late poll",
			Optional: true,
		},
	}
}

// listLateWorkFacts returns what the members' logs say about a poll that took too long: whether the slow work came to
// an end, and how many errors of a database or service were logged meanwhile. [lateWorkSpecs] declares these facts.
func (lost lossScope) listLateWorkFacts() facts.Values {
	var values facts.Values

	if slices.ContainsFunc(lost, (*loss).logsEndOfLateWork) {
		values.Text("late_work_ended", "yes")
	}

	for _, l := range lost {
		if i, found := l.findDependencyErrors(); found {
			values.Count("dependency_errors", l.history.facts.Evidence.LogText.Findings[i].Count)
			break
		}
	}

	return values
}

// logsEndOfLateWork reports whether the log shows that the consumer's slow work came to an end. The sign is a line from
// the polling thread after the last poll timeout, or after the eviction if no timeout is logged. A later restart of the
// process doesn't change that.
func (l *loss) logsEndOfLateWork() bool {
	if timeout, isLogged := l.findLastPollTimeout(); isLogged {
		_, hasEnded := l.findLineAfter(timeout, l.listLinesOfItsClient(isFromPollingThread))

		return hasEnded
	}

	// A member that only stops its heartbeats at its poll timeout is evicted one session later, so lines from that
	// session count too.
	since := l.droppedAfter.Add(-cmp.Or(l.sessionTimeout(), defaultSession) - exactWithin)

	return l.anyLogLine(func(line diagnose.LogFinding) bool {
		return isFromPollingThread(line) && (l.isFromLogOnly() || line.MayBeWithin(since, l.history.facts.At().Add(time.Minute)))
	})
}

// logEndsInLatePoll reports whether the consumer may still be hanging, going by its log: it logged a poll timeout, and
// afterwards neither a rejoin nor the end of its slow work.
func (l *loss) logEndsInLatePoll() bool {
	timeout, isLogged := l.findLastPollTimeout()
	if !isLogged || !l.logsPollLimit() {
		return false
	}

	_, hasRejoined := l.findLineAfter(timeout, l.listOwnJoins())

	return !hasRejoined && !l.logsEndOfLateWork()
}

// isFromPollingThread reports whether a consumer's log line about its eviction, such as a failed commit, comes from the
// application's own thread. That thread logs only once it has finished its slow batch, so the line shows that the
// consumer no longer hangs. Lines from a library's background threads don't show that, since those threads also write
// during a hang.
func isFromPollingThread(line diagnose.LogFinding) bool {
	if line.By == "broker" || line.Marks.Thread == diagnose.LogByBackgroundThread {
		return false
	}

	switch line.Kind {
	case diagnose.LogCommitFailed, diagnose.LogCommitNotSent, diagnose.LogAutoCommitFailed, diagnose.LogPollOvershoot:
		return true
	case diagnose.LogMemberUnknown:
		return line.Request == diagnose.LogRequestOffsetCommit
	default:
		return line.Kind == diagnose.LogPollTimeout && line.Marks.Thread == diagnose.LogByPollingThread
	}
}

// findLastPollTimeout returns the last line that the member's consumer logged at the very moment when its
// max.poll.interval.ms ran out, rather than after its slow work had ended. The line may belong to this loss, or to a
// later loss of the same consumer.
func (l *loss) findLastPollTimeout() (_ diagnose.LogFinding, found bool) {
	if !l.hasPollTimeoutLine() {
		return diagnose.LogFinding{}, false
	}

	kind := diagnose.LogPollTimeout
	if l.profile().Library == diagnose.LibraryAiokafka {
		kind = diagnose.LogLeaveSent
	}

	timeouts := l.listLinesOfItsClient(func(line diagnose.LogFinding) bool { return line.Kind == kind && !isFromPollingThread(line) })
	if len(timeouts) == 0 {
		return diagnose.LogFinding{}, false
	}

	return slices.MaxFunc(timeouts, func(a, b diagnose.LogFinding) int { return lastMomentOf(a).compare(lastMomentOf(b)) }), true
}

// listLinesOfItsClient returns the log lines that the lost member's own consumer process wrote, and for which matches
// is true. Lines from any time count, because a consumer that was evicted in a slow batch may log the end of that batch
// long after the eviction.
func (l *loss) listLinesOfItsClient(matches func(diagnose.LogFinding) bool) []diagnose.LogFinding {
	lossLine, hasLossLine := l.findOwnLossLine()

	var lines []diagnose.LogFinding
	for _, i := range l.listCandidateLines() {
		line := l.history.facts.Evidence.LogText.Findings[i]
		if !matches(line) || line.By == "broker" || line.IsFromOtherProcess(lossLine) {
			continue
		}

		isAttributed := line.Client != "" || !line.GivenAt.IsZero()
		if slices.Contains(l.logLines, i) || (isAttributed && l.mayBeOwnLine(line, hasLossLine)) {
			lines = append(lines, line)
		}
	}

	return lines
}

// findLineAfter returns the first of the candidate lines that the same process wrote after a poll timeout. It finds
// none if the consumer was started anew in between, since a new process's lines say nothing about the old one's work.
func (l *loss) findLineAfter(timeout diagnose.LogFinding, candidates []diagnose.LogFinding) (_ logMoment, found bool) {
	timedOut := lastMomentOf(timeout)

	var later []logMoment
	for _, lines := range candidates {
		if moment, isLater := findMomentAfter(lines, timedOut); isLater && !lines.IsFromOtherProcess(timeout) {
			later = append(later, moment)
		}
	}

	if len(later) == 0 {
		return logMoment{}, false
	}

	next := slices.MinFunc(later, logMoment.compare)

	isBetween := func(start diagnose.LogFinding) bool {
		started := firstMomentOf(start)
		started.hasZone = next.hasZone // a start line keeps no text that would show whether its stamp has a zone

		return started.isAfter(timedOut) && next.isAfter(started)
	}

	return next, !slices.ContainsFunc(l.listOwnLines(diagnose.LogConsumerStarted), isBetween)
}

// measureLoggedPoll returns the longest time between two polls that any of the members' logs shows at a poll timeout,
// or 0 if none does.
func (lost lossScope) measureLoggedPoll() (longest time.Duration) {
	for _, l := range lost {
		longest = max(longest, l.measureLoggedPoll())
	}

	return longest
}

// measureLoggedPoll works out from the consumer's log how long its last late poll took. That is max.poll.interval.ms
// plus the time from the logged poll timeout to the end of the work. It is 0 if the log doesn't show that.
func (l *loss) measureLoggedPoll() time.Duration {
	overrun := l.measureLoggedOverrun()
	if overrun < time.Second { // a logged exception has no timestamp of its own, and gets that of the line above
		return 0
	}

	limit := cmp.Or(l.pollLimit(), time.Duration(l.findLoggedSettings().MaxPollIntervalMS)*time.Millisecond)

	switch {
	case limit > 0:
		return limit + overrun
	case overrun >= defaultPollLimit: // the limit isn't known, but beside so long an overrun the default is close enough
		return defaultPollLimit + overrun
	default:
		return 0
	}
}

// measureLoggedOverrun returns for how long the consumer's slow work went on after its last poll timeout, according to
// its log. It is 0 if the log doesn't show the end of that work.
func (l *loss) measureLoggedOverrun() time.Duration {
	timeout, isLogged := l.findLastPollTimeout()
	if !isLogged {
		return 0
	}

	ended, hasEnded := l.findLineAfter(timeout, l.listLinesOfItsClient(isFromPollingThread))
	if !hasEnded {
		return 0
	}

	// If the consumer rejoined first, the line is about a later batch.
	if rejoined, hasRejoined := l.findLineAfter(timeout, l.listOwnJoins()); hasRejoined && ended.isAfter(rejoined) {
		return 0
	}

	return ended.measureSince(lastMomentOf(timeout))
}

// findDependencyErrors looks in the log for repeated errors of a database or service during the poll that came too
// late, since those may have caused the delay. It returns their index in LogText.Findings. The member must have logged
// a poll timeout, and a single error doesn't count.
func (l *loss) findDependencyErrors() (index int, found bool) {
	if !l.hasPollTimeoutLine() {
		return 0, false
	}

	lossLine, hasLossLine := l.findOwnLossLine()
	polledAt := l.droppedBy.Add(-cmp.Or(l.pollLimit(), defaultPollLimit))

	index = slices.IndexFunc(l.history.facts.Evidence.LogText.Findings, func(line diagnose.LogFinding) bool {
		if line.Kind != diagnose.LogDownstreamTrouble || line.Count < 2 {
			return false
		}

		isOwn := !line.IsFromOtherProcess(lossLine) && l.mayBeOwnLine(line, hasLossLine)

		return isOwn && (l.droppedBy.IsZero() || line.MayBeWithin(polledAt, l.droppedBy))
	})

	return index, index >= 0
}

func (l *loss) citeDependencyErrors() []diagnose.Citation {
	i, found := l.findDependencyErrors()
	if !found {
		return nil
	}

	return []diagnose.Citation{text.Cite(l.history.facts.Evidence, i)}
}
