package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A log's stamps often have no zone, so its lines are compared with each other, and not with Kafka's clock.

// Fate is what became of a lost member's process, by its log.
type Fate string

// The fates.
const (
	FateEnded     Fate = "ended"
	FateRestarted Fate = "restarted"
	FateLived     Fate = "lived"
)

// processLog is lines of one process.
type processLog []diagnose.LogFinding

var joinLines = []diagnose.LogKind{diagnose.LogJoined, diagnose.LogSynced, diagnose.LogClientReady}

func (log processLog) where(holds func(diagnose.LogFinding) bool) (lines processLog) {
	for _, line := range log {
		if holds(line) {
			lines = append(lines, line)
		}
	}

	return lines
}

func (log processLog) of(kinds ...diagnose.LogKind) processLog {
	return log.where(func(line diagnose.LogFinding) bool { return slices.Contains(kinds, line.Kind) })
}

func (log processLog) has(kinds ...diagnose.LogKind) bool { return len(log.of(kinds...)) > 0 }

func (log processLog) after(earlier diagnose.LogFinding) processLog {
	return log.where(func(line diagnose.LogFinding) bool { return compareLines(line, earlier) > 0 })
}

func (log processLog) before(later diagnose.LogFinding) processLog {
	return log.where(func(line diagnose.LogFinding) bool { return compareLines(line, later) < 0 })
}

func (log processLog) last() (_ diagnose.LogFinding, found bool) {
	if len(log) == 0 {
		return diagnose.LogFinding{}, false
	}

	return slices.MaxFunc(log, compareLines), true
}

// compareLines orders findings by their last line. One log may have two clocks, since librdkafka stamps Unix time beside
// the application's local time. Lines of different clocks go by their place.
func compareLines(a, b diagnose.LogFinding) int {
	byPlace := cmp.Or(a.GivenAt.Compare(b.GivenAt), cmp.Compare(max(a.Line, a.LastLine), max(b.Line, b.LastLine)))

	isOutline := a.Kind.IsOutline() || b.Kind.IsOutline() // such a line keeps nothing that would show its clock
	if a.Last.IsZero() || b.Last.IsZero() || (a.HasExactStamp() != b.HasExactStamp() && !isOutline) {
		return byPlace
	}

	return cmp.Or(a.Last.Compare(b.Last), byPlace)
}

// readProcessLog reads the log of a member's process as a whole.
func (g *Group) readProcessLog(l *Loss) {
	lossLine, hasLossLine := l.listLines().where(func(line diagnose.LogFinding) bool { return !isBrokers(line) }).of(text.LossKinds...).last()

	candidates := slices.Concat(g.log.byOrigin[lossLine.Origin], g.log.byOrigin[""])
	if lossLine.Origin == "" {
		candidates = g.log.listOfClient(l.Member.ClientID)
	}

	for _, i := range candidates {
		line := g.log.lines[i]
		isTied := hasLossLine || !l.isFromLogOnly() || line.Group != ""
		if isTied && !isBrokers(line) && !line.IsFromOtherProcess(lossLine) && g.mayHaveWritten(&l.Features, line) {
			l.Log.own = append(l.Log.own, line)
		}
	}

	own := l.Log.own
	end, hasEnded := l.findLoggedEnd(lossLine)
	l.Log.Fate = l.findFate(lossLine, end)

	// One crash explains the client's last loss, and the earlier ones that look like it.
	isCrash := hasEnded && end.Fatal && !own.has(text.LossKinds...) && !l.isFromLogOnly()
	if isCrash && (l.next == nil || l.SentLeave == no || l.AtSession == Due) {
		l.Log.Said |= Crashed
	}
	if !hasLossLine {
		return
	}

	if l.lacksPollTimeout(lossLine) {
		l.Log.Said |= NoPollTimeout
	}
	if l.said(NoAnswer) && !l.said(WokeLate) && (l.keptFailingToConnect(lossLine) || l.failedDuringSession(lossLine)) {
		l.Log.Said |= LostConnection
	}

	for _, silence := range own.of(diagnose.LogSilence) {
		endsIt := func(line diagnose.LogFinding) bool {
			return readLine(line, &l.Features)&SawEviction != 0 && min(line.First.Sub(silence.Last).Abs(), line.Last.Sub(silence.Last).Abs()) <= wakeUp
		}
		if slices.ContainsFunc(l.listLines(), endsIt) {
			l.Log.Gap = max(l.Log.Gap, silence.Last.Sub(silence.First))
		}
	}
}

// keptFailingToConnect reports whether connections failed well after a session timeout. A frozen process logs all its
// failures at the moment at which it wakes.
func (l *Loss) keptFailingToConnect(timeout diagnose.LogFinding) bool {
	return slices.ContainsFunc(l.Log.own.of(diagnose.LogNoConnection), func(line diagnose.LogFinding) bool {
		later := line.Last.Sub(timeout.Last)
		return later > wakeUp && later < logs.CausePause
	})
}

// failedDuringSession reports whether requests or connections failed while a session was running out. A frozen process
// logs nothing then. It may have run for a heartbeat interval after its last heartbeat, which is up to a third of the session.
func (l *Loss) failedDuringSession(timeout diagnose.LogFinding) bool {
	isDuring := func(at time.Time) bool {
		earlier := timeout.Last.Sub(at)
		return earlier > wakeUp && earlier < l.Session.known()*2/3
	}

	return slices.ContainsFunc(l.Log.own.of(diagnose.LogNoConnection, diagnose.LogNoAnswer), func(line diagnose.LogFinding) bool {
		return isDuring(line.First) || isDuring(line.Last)
	})
}

// findLoggedEnd returns the last fatal error or exit, unless that belongs to another run of the consumer.
func (l *Loss) findLoggedEnd(lossLine diagnose.LogFinding) (_ diagnose.LogFinding, found bool) {
	own := l.Log.own
	end, found := own.of(diagnose.LogConsumerEnded).last()

	switch {
	case !found:
	case lossLine.Kind != "":
		isLongBefore := !end.Last.IsZero() && lossLine.Last.Sub(end.Last) > DefaultSession+heartbeat
		found = !isLongBefore && !own.after(end).before(lossLine).has(diagnose.LogConsumerStarted)
	case own.after(end).has(joinLines...):
		found = slices.ContainsFunc(own.after(end).of(diagnose.LogConsumerStarted), l.isStartAfterLoss)
	default: // a dying process's last lines have no stamp, and get that of a line that may be much older
		found = end.MayBeWithin(l.silentSince().Add(-l.Poll.Duration-time.Minute), l.group.now()) || len(l.listOwnJoins()) > 0
	}

	if !found {
		return diagnose.LogFinding{}, false
	}

	return end, true
}

func (l *Loss) listOwnJoins() processLog {
	return l.Log.own.of(joinLines...).where(func(line diagnose.LogFinding) bool { return line.Member != "" && line.Member == l.Member.ID })
}

func (l *Loss) isStartAfterLoss(start diagnose.LogFinding) bool {
	if join, found := l.listOwnJoins().last(); found {
		return compareLines(start, join) > 0
	}

	isFromFuture := func(line diagnose.LogFinding) bool {
		return line.Last.Sub(cmp.Or(line.GivenAt, l.group.now())) > time.Minute
	}
	return start.First.After(timeline.Later(l.lastSession().From, l.Joined.To)) && !slices.ContainsFunc(l.Log.own, isFromFuture)
}

// findFate takes the last line in which the consumer tells of its loss, and the one that shows its end. Either may be zero.
func (l *Loss) findFate(lossLine, end diagnose.LogFinding) Fate {
	own := l.Log.own

	// A start after a rejoin is another event, such as a deploy.
	rejoinedByItself := func(join diagnose.LogFinding) bool {
		return !own.after(lossLine).before(join).has(diagnose.LogConsumerStarted)
	}

	switch {
	case end.Kind != "" && own.after(end).has(diagnose.LogConsumerStarted):
		return FateRestarted
	case end.Kind != "" && own.after(end).has(joinLines...): // it survived the error, or its start isn't logged
		return ""
	case end.Kind != "" && (l.IsBack() || l.hasSuccessor()):
		return FateRestarted
	case end.Kind != "":
		return FateEnded
	case lossLine.Kind == "" && slices.ContainsFunc(own.of(diagnose.LogConsumerStarted), l.isStartAfterLoss):
		return FateRestarted
	case lossLine.Kind == "":
		return ""
	case slices.ContainsFunc(own.after(lossLine).of(joinLines...), rejoinedByItself):
		return FateLived
	case own.after(lossLine).has(diagnose.LogConsumerStarted):
		return FateRestarted
	case l.said(SawEviction):
		return FateLived
	default:
		return ""
	}
}

// lacksPollTimeout reports whether the library would have logged a poll timeout, and an unfiltered log since the
// member's last join has none.
func (l *Loss) lacksPollTimeout(lossLine diagnose.LogFinding) bool {
	isLogged := l.profile().Log.PollTimeout.OwnTimer && !l.Library.IsGuessed && l.group.cluster.Evidence.LogText.Dropped == 0
	if !isLogged || lossLine.First.IsZero() || l.listLines().has(diagnose.LogPollTimeout, diagnose.LogPollOvershoot, diagnose.LogLeaveSent) {
		return false
	}

	beginnings := append(slices.Clip(joinLines), diagnose.LogConsumerStarted)
	if l.said(SyncedLate) || lossLine.Request == diagnose.LogRequestJoinGroup {
		beginnings = append(beginnings, diagnose.LogRejoin)
	}

	var since time.Time
	for _, line := range l.Log.own.of(beginnings...) {
		if lossLine.First.Sub(line.First) > time.Second {
			since = timeline.Later(since, line.First)
		}
	}
	if clocksAgree := !l.isFromLogOnly() && lossLine.Last.Sub(l.Out.To).Abs() < 10*time.Minute; since.IsZero() && clocksAgree {
		since = l.Out.From.Add(-l.Session.Duration)
	}

	covers := func(span diagnose.LogFinding) bool {
		return span.GivenAt.Equal(lossLine.GivenAt) && !span.First.After(since) && !span.Last.Before(lossLine.Last)
	}
	mayBeSince := func(line diagnose.LogFinding) bool { return line.Last.IsZero() || !line.Last.Before(since) }

	return slices.ContainsFunc(l.Log.own.of(diagnose.LogUnfiltered), covers) &&
		!slices.ContainsFunc(l.Log.own.of(diagnose.LogPollTimeout, diagnose.LogPollOvershoot), mayBeSince)
}

// isFromPollingThread holds for a line that the application's own thread writes once its slow work is over.
func isFromPollingThread(line diagnose.LogFinding) bool {
	isCommit := line.Kind == diagnose.LogMemberUnknown && line.Request == diagnose.LogRequestOffsetCommit
	isError := line.Kind == diagnose.LogPollTimeout && line.Marks.Thread == diagnose.LogByPollingThread
	kinds := []diagnose.LogKind{diagnose.LogCommitFailed, diagnose.LogCommitNotSent, diagnose.LogAutoCommitFailed, diagnose.LogPollOvershoot}

	return line.Marks.Thread != diagnose.LogByBackgroundThread && (isCommit || isError || slices.Contains(kinds, line.Kind))
}

// findLoggedPollTimeout returns the last line that the member's process wrote just as its poll limit ran out. aiokafka
// logs only that it leaves.
func (l *Loss) findLoggedPollTimeout() (diagnose.LogFinding, bool) {
	kind := diagnose.LogPollTimeout
	if l.Library.Name == diagnose.LibraryAiokafka {
		kind = diagnose.LogLeaveSent
	}

	timeouts := l.Log.own.of(kind).where(func(line diagnose.LogFinding) bool { return !isFromPollingThread(line) })
	timeout, found := timeouts.last()

	return timeout, found && l.listLines().has(kind, diagnose.LogPollOvershoot)
}

// readLoggedWork reports whether the log shows the late work's end, and how long after the poll timeout that came.
func (l *Loss) readLoggedWork() (hasEnded bool, overrun time.Duration) {
	timeout, isLogged := l.findLoggedPollTimeout()
	if !isLogged {
		return slices.ContainsFunc(l.listLines(), isFromPollingThread), 0
	}

	later := l.Log.own.after(timeout)
	ends := later.where(isFromPollingThread)
	if len(ends) == 0 {
		return false, 0
	}

	end := slices.MinFunc(ends, compareLines)
	isAfterTimeout := func(episode diagnose.LogEpisode) bool { return episode.First.After(timeout.Last) }
	if i := slices.IndexFunc(end.ListEpisodes(), isAfterTimeout); i >= 0 && end.HasExactStamp() == timeout.HasExactStamp() {
		end.Last, end.LastLine = end.ListEpisodes()[i].First, end.Line
	}

	switch between := later.before(end); {
	case between.has(diagnose.LogConsumerStarted):
		return false, 0
	case between.has(joinLines...), end.Last.IsZero(), timeout.Last.IsZero():
		return true, 0
	}

	// Of two clocks, the shortest time that fits some zone counts.
	overrun = end.Last.Sub(timeout.Last)
	if end.HasExactStamp() != timeout.HasExactStamp() && (overrun < 0 || overrun >= time.Hour) {
		overrun = (overrun%(2*zoneStep) + 2*zoneStep) % (2 * zoneStep)
	}

	return true, overrun
}
