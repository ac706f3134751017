package groups

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// matchesGivenLine takes the word of whoever gave a line that it is about this group's trouble, unless the line itself
// says otherwise. One with a time is about its client's nearest loss, and one without about its last. A close would make the answer calmer,
// which only a measurement may do.
func (l *loss) matchesGivenLine(f diagnose.LogFinding) bool {
	switch {
	case f.Kind == diagnose.LogMemberClosed, f.Group != "" && f.Group != l.history.group.ID:
		return false
	case f.Member != "" && f.Member != "INVALID":
		return f.Member == l.member.ID
	case !l.mayHaveWritten(f):
		return false
	}

	from := l.droppedAfter.Add(-l.sessionTimeout() - l.rebalanceTimeout() - time.Minute)
	to := l.droppedBy.Add(l.rebalanceTimeout() + time.Minute)
	if !f.First.IsZero() && !f.Last.Before(from) && !f.First.After(to) {
		return !slices.ContainsFunc(l.history.losses, func(other *loss) bool {
			return other.mayHaveWritten(f) && other.fitsTimeBetter(l, f)
		})
	}

	isLast := !slices.ContainsFunc(l.history.losses, func(later *loss) bool {
		return later.droppedBy.Sub(l.droppedBy) > exactWithin && later.mayHaveWritten(f)
	})

	return isLast && f.MayBeWithin(from, to)
}

// mayHaveWritten reports whether a given line can be this member's. A client may log its trouble a session before it is evicted.
func (l *loss) mayHaveWritten(f diagnose.LogFinding) bool {
	client, _, _ := strings.Cut(f.Client, "#")
	return (client == "" || client == l.member.ClientID) && !l.droppedAfter.After(f.GivenAt.Add(max(l.sessionTimeout(), time.Minute)))
}

// measureDistance returns how far the lines are from the member's last session.
func (l *loss) measureDistance(f diagnose.LogFinding) time.Duration {
	return max(0, l.droppedAfter.Add(-l.sessionTimeout()).Sub(f.Last), f.First.Sub(l.droppedBy))
}

// fitsTimeBetter reports whether lines are rather about this loss than another. Clocks may differ by a minute, but lines
// from within one member's last session show that they don't. Java's consumers all have the same client id.
func (l *loss) fitsTimeBetter(other *loss, f diagnose.LogFinding) bool {
	if l.measureDistance(f) == 0 {
		return other.measureDistance(f) > defaultHeartbeat
	}
	return l.measureDistance(f)+time.Minute < other.measureDistance(f)
}

// matchesLogLine reports whether a log line is about this loss: by member id, by group and client id around the
// drop, or by time alone in a log of this group.
func (l *loss) matchesLogLine(f diagnose.LogFinding) bool {
	if !f.GivenAt.IsZero() {
		return l.matchesGivenLine(f)
	}
	if f.Member != "" && f.Member != "INVALID" {
		return f.Member == l.member.ID
	}
	if f.First.IsZero() || (f.Group != "" && f.Group != l.history.group.ID) {
		return false
	}

	if f.Client == "" { // Python's clients don't log their id
		atDrop := func(t time.Time) bool {
			return t.After(l.droppedAfter.Add(-exactWithin)) && t.Before(l.droppedBy.Add(exactWithin))
		}
		return f.By != "broker" && (atDrop(f.First) || atDrop(f.Last)) && l.history.ownsLog()
	}

	client, _, _ := strings.Cut(f.Client, "#")
	if client != l.member.ClientID {
		return false
	}

	from := l.droppedAfter.Add(-l.sessionTimeout() - l.rebalanceTimeout() - time.Minute)
	return !f.Last.Before(from) && !f.First.After(l.droppedBy.Add(l.rebalanceTimeout()+time.Minute))
}

// ownsLog says that the log names this group and no other.
func (s *groupHistory) ownsLog() bool {
	log := s.facts.Evidence.LogText
	return log.Groups == 1 && slices.ContainsFunc(log.Findings, func(f diagnose.LogFinding) bool { return f.Group == s.group.ID })
}

// findLogLines returns the indexes of the log lines about this loss.
func (l *loss) findLogLines() []int {
	var out []int
	for i, f := range l.history.facts.Evidence.LogText.Findings {
		if l.history.facts.Evidence.Logs.Usable() && l.matchesLogLine(f) {
			out = append(out, i)
		}
	}
	return out
}

// anyLogLine reports whether one of the log lines about this loss matches.
func (l *loss) anyLogLine(like func(f diagnose.LogFinding) bool) bool {
	return slices.ContainsFunc(l.logLines, func(i int) bool { return like(l.history.facts.Evidence.LogText.Findings[i]) })
}

// hasLogLine says that a log has a line of one of the kinds about this loss.
func (l *loss) hasLogLine(kinds ...diagnose.LogKind) bool {
	return l.anyLogLine(func(f diagnose.LogFinding) bool { return slices.Contains(kinds, f.Kind) })
}

// isOfSameClient reports whether a given line is from the member's application, whenever it was written.
func (l *loss) isOfSameClient(f diagnose.LogFinding) bool {
	client, _, _ := strings.Cut(f.Client, "#")
	isOfGroup := f.Group == "" || f.Group == l.history.group.ID

	return !f.GivenAt.IsZero() && isOfGroup && (client == "" || client == l.member.ClientID)
}
