package groups

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// These functions decide which log lines are about a loss. A "given" line is one that a person pasted or uploaded. A
// "fetched" line is one that the bot read from a log store itself.

// matchesGivenLine reports whether a line that a person pasted is about this loss. The person is trusted to have pasted
// this group's log, unless the line names another group. A line with a timestamp belongs to its client's nearest loss,
// and a line without one to the latest.
func (l *loss) matchesGivenLine(line diagnose.LogFinding) bool {
	switch {
	case line.Kind == diagnose.LogMemberClosed: // a close would lower the urgency, which pasted text must not do
		return false
	case l.history.isLineOfOtherGroup(line):
		return false
	case lineNamesMemberID(line):
		return line.Member == l.member.ID
	case !l.mayHaveWritten(line):
		return false
	case l.droppedAfter.After(line.GivenAt) && l.history.hasLossBeforePaste(line):
		return false
	}

	from, to := l.spanOfItsLogLines()
	if !line.MayBeWithin(from, to) {
		return false
	}

	isInSpan := !line.First.IsZero() && !line.Last.Before(from) && !line.First.After(to)
	ownIDs := l.history.listMemberIDsGivenWith(line)
	isNamed := slices.Contains(ownIDs, l.member.ID)

	fitsBetter := func(other *loss) bool {
		if !other.mayHaveWritten(line) {
			return false
		}

		// If the pasted log has the member id of only one of two consumers, it is that consumer's log.
		isOtherNamed := slices.Contains(ownIDs, other.member.ID)
		if isNamed != isOtherNamed && !l.rejoinedAs(other) && !other.rejoinedAs(l) {
			return isOtherNamed && line.MayBeWithin(other.spanOfItsLogLines())
		}

		if isInSpan {
			return other.fitsTimeBetter(l, line)
		}

		return other.droppedBy.Sub(l.droppedBy) > exactWithin
	}

	return !slices.ContainsFunc(l.history.losses, fitsBetter) && !slices.ContainsFunc(l.history.earlier, fitsBetter)
}

// hasLossBeforePaste reports whether, when a person pasted a log line, the group had already lost a member that can
// have written it. The line then belongs to that loss, and not to a later one. People often paste the log of an
// eviction and then restart the consumers, which causes further losses.
func (s *groupHistory) hasLossBeforePaste(line diagnose.LogFinding) bool {
	fitsLine := func(l *loss) bool {
		return l.droppedBy.Before(line.GivenAt) && l.mayHaveWritten(line) && line.MayBeWithin(l.spanOfItsLogLines())
	}

	return slices.ContainsFunc(s.losses, fitsLine) || slices.ContainsFunc(s.earlier, fitsLine)
}

// listMemberIDsGivenWith returns the member ids that a pasted log shows for the process that wrote the given line. They
// tell which member a line is about if the line itself names none.
func (s *groupHistory) listMemberIDsGivenWith(line diagnose.LogFinding) []string {
	if line.By == "broker" {
		return nil
	}

	log := s.facts.Evidence.LogText

	var ids []string
	for _, lines := range [][]diagnose.LogFinding{log.Findings, log.Outline} {
		for _, other := range lines {
			isOfSameLog := other.By != "broker" && other.GivenAt.Equal(line.GivenAt) && !other.IsFromOtherProcess(line)
			if isOfSameLog && lineNamesMemberID(other) {
				ids = append(ids, other.Member)
			}
		}
	}

	return ids
}

// rejoinedUpon reports whether the member seems to have rejoined its group in reaction to a log line: the line tells of
// an eviction, was written while the member was out, and the member was back within 10 s. When replicas share a client
// id, this helps to tell which of the lost members wrote the line.
func (l *loss) rejoinedUpon(line diagnose.LogFinding) bool {
	if l.rejoin == nil || !slices.Contains(evictionLines, line.Kind) {
		return false
	}

	untilRejoin := l.rejoin.at.Sub(line.Last)

	return line.First.After(l.droppedAfter) && untilRejoin >= 0 && untilRejoin <= wakeUpSpan
}

// spanOfItsLogLines is the span in which a log line can be about this loss. It reaches from the member's timeouts and a
// further minute before the drop, to a rebalance timeout and a minute after it.
func (l *loss) spanOfItsLogLines() (from, to time.Time) {
	from = l.droppedAfter.Add(-l.sessionTimeout() - l.rebalanceTimeout() - time.Minute)
	to = l.droppedBy.Add(l.rebalanceTimeout() + time.Minute)

	return from, to
}

func (s *groupHistory) isLineOfOtherGroup(line diagnose.LogFinding) bool {
	return line.Group != "" && line.Group != s.group.ID
}

func lineNamesMemberID(line diagnose.LogFinding) bool {
	return line.Member != "" && line.Member != "INVALID"
}

// clientIDOfLine returns the client id that a line names, without the "#…" that librdkafka appends.
func clientIDOfLine(line diagnose.LogFinding) string {
	clientID, _, _ := strings.Cut(line.Client, "#")

	return clientID
}

// mayHaveWritten reports whether the member can have written a pasted line, by client id, pod and time. The line may
// have been pasted shortly before the drop, since a client can log its trouble one session timeout before it is
// evicted.
func (l *loss) mayHaveWritten(line diagnose.LogFinding) bool {
	if clientID := clientIDOfLine(line); clientID != "" && clientID != l.member.ClientID {
		return false
	}
	if !l.mayBeFromItsOrigin(line) {
		return false
	}

	latestDrop := line.GivenAt.Add(max(l.sessionTimeout(), time.Minute))

	return !l.droppedAfter.After(latestDrop)
}

// distanceFromLastSession returns how far a log line's time lies from the span in which the member's session ran out,
// which is the session timeout before its drop. It is 0 for a line from within that span.
func (l *loss) distanceFromLastSession(line diagnose.LogFinding) time.Duration {
	sessionBegan := l.droppedAfter.Add(-cmp.Or(l.sessionTimeout(), defaultSession))

	return max(0, sessionBegan.Sub(line.Last), line.First.Sub(l.droppedBy))
}

// fitsTimeBetter reports whether a log line belongs to this loss rather than to the other loss, going by its time.
// Often only the time can tell, since the replicas of a Java application share their client id. The log's clock may be
// a minute off, so this loss must be nearer by more than a minute. A few seconds are enough if the line dates from the
// last session timeout before this member's drop.
func (l *loss) fitsTimeBetter(other *loss, line diagnose.LogFinding) bool {
	// A client that learns of its eviction rejoins. An id that never came back may be that of an abandoned JoinGroup.
	switch {
	case l.rejoinedUpon(line) && other.rejoin == nil:
		return true
	case other.rejoinedUpon(line) && l.rejoin == nil:
		return false
	}

	distance := l.distanceFromLastSession(line)
	otherDistance := other.distanceFromLastSession(line)

	if distance == 0 {
		return otherDistance > defaultHeartbeat
	}

	return distance+time.Minute < otherDistance
}

// matchesLogLine reports whether a log line is about this loss: by member id, by group and client id around the
// drop, or by time alone in a log of this group.
func (l *loss) matchesLogLine(line diagnose.LogFinding) bool {
	switch {
	case !line.GivenAt.IsZero():
		return l.matchesGivenLine(line)
	case lineNamesMemberID(line):
		return line.Member == l.member.ID
	case line.First.IsZero(), l.history.isLineOfOtherGroup(line), !l.mayBeFromItsOrigin(line), l.namesOtherPollLimit(line):
		return false
	}

	// Python's clients don't log their id, so only the time can tell.
	if line.Client == "" {
		isAtDrop := func(at time.Time) bool {
			return at.After(l.droppedAfter.Add(-exactWithin)) && at.Before(l.droppedBy.Add(exactWithin))
		}
		wasWrittenAtDrop := isAtDrop(line.First) || isAtDrop(line.Last)

		return line.By != "broker" && wasWrittenAtDrop && (l.history.isFetched(line) || l.history.ownsLog())
	}

	if clientIDOfLine(line) != l.member.ClientID {
		return false
	}

	from, to := l.spanOfItsLogLines()

	return !line.Last.Before(from) && !line.First.After(to)
}

// ownsLog reports whether the log names this group and no other, so that even its lines without a group's name can be
// taken to be about this group.
func (s *groupHistory) ownsLog() bool {
	log := s.facts.Evidence.LogText
	namesGroup := func(line diagnose.LogFinding) bool { return line.Group == s.group.ID }

	return log.Groups == 1 && slices.ContainsFunc(log.Findings, namesGroup)
}

// findLogLines picks the lines that are about this member's loss from the consumer and broker logs that the diagnosis
// has. Lines that another pod wrote are left out. It returns indexes into LogText.Findings, the list of recognised log
// lines, or nil if no log could be read.
func (l *loss) findLogLines() []int {
	evidence := l.history.facts.Evidence
	if !evidence.Logs.Usable() {
		return nil
	}

	var indexes []int
	for _, i := range l.listCandidateLines() {
		line := l.history.facts.Evidence.LogText.Findings[i]
		if l.matchesLogLine(line) {
			indexes = append(indexes, i)
		}
	}

	return l.keepLinesOfOneOrigin(indexes)
}

func (l *loss) anyLogLine(matches func(line diagnose.LogFinding) bool) bool {
	for _, i := range l.logLines {
		if matches(l.history.facts.Evidence.LogText.Findings[i]) {
			return true
		}
	}

	return false
}

// hasLogLine reports whether the logs that the bot was given have a line that was matched to this lost member, and is
// of one of the given kinds, such as the client's message about a poll timeout.
func (l *loss) hasLogLine(kinds ...diagnose.LogKind) bool {
	return l.anyLogLine(func(line diagnose.LogFinding) bool { return slices.Contains(kinds, line.Kind) })
}

// isOfSameClient reports whether a pasted line is from the member's application, whenever it was written. That is so
// unless the line names another group or client id.
func (l *loss) isOfSameClient(line diagnose.LogFinding) bool {
	if line.GivenAt.IsZero() || l.history.isLineOfOtherGroup(line) {
		return false
	}

	clientID := clientIDOfLine(line)

	return clientID == "" || clientID == l.member.ClientID
}
