package lost

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Statements is the set of things that logs say about a departure.
type Statements uint

// The statements.
const (
	PolledLate Statements = 1 << iota
	RejoinedLate
	SyncedLate
	Expired
	NoAnswer
	Rejected
	Left
	Closed
	Removed
	Crashed
	// SawEviction says that the client logged its own eviction, and so outlived it.
	SawEviction
	// RanOn and WokeLate say whether its process ran while its session expired.
	RanOn
	WokeLate
	LostConnection
	// BehindCommits says that a heartbeat timed out behind a commit.
	BehindCommits
	// NoPollTimeout says that its log covers the time, and lacks the line that its library would have written.
	NoPollTimeout
	// CommittedLate says that the rejected commit was one that follows long work.
	CommittedLate
)

var statementOfKind = map[diagnose.LogKind]Statements{
	diagnose.LogPollTimeout:      PolledLate,
	diagnose.LogPollOvershoot:    PolledLate,
	diagnose.LogNotJoined:        RejoinedLate,
	diagnose.LogRevokeSlow:       RejoinedLate,
	diagnose.LogSyncUnknown:      SyncedLate,
	diagnose.LogPendingSync:      SyncedLate,
	diagnose.LogPendingMember:    SyncedLate,
	diagnose.LogMemberFailed:     Expired,
	diagnose.LogMemberExpired:    Expired,
	diagnose.LogSessionTimedOut:  NoAnswer,
	diagnose.LogHeartbeatUnknown: Rejected,
	diagnose.LogMemberLeft:       Left,
	diagnose.LogMemberClosed:     Closed,
	diagnose.LogAdminRemoved:     Removed,
}

// rejections are what a client writes when the coordinator no longer knows it.
var rejections = []diagnose.LogKind{
	diagnose.LogHeartbeatUnknown, diagnose.LogMemberUnknown, diagnose.LogSyncUnknown, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed,
}

// wakeUp is the time in which a client that wakes from a freeze logs all that it has missed.
const wakeUp = 10 * time.Second

// Log is what logs show of one departure.
type Log struct {
	Said Statements
	// Fate is what became of its process, and Gap a silence of its log that ended as it learnt of its eviction.
	Fate Fate
	Gap  time.Duration

	// lines are the indexes of the findings about the departure. own has the lines of its process, from any time.
	lines []int
	own   processLog
}

// readLines reads what a departure's lines state.
func (g *Group) readLines(l *Loss) {
	lines := l.listLines()
	for _, line := range lines {
		l.Log.Said |= readLine(line, &l.Features)
	}

	// A process that wakes from a long freeze finds both timers run out.
	for _, timeout := range lines.of(diagnose.LogSessionTimedOut) {
		isWithIt := func(line diagnose.LogFinding) bool {
			return min(line.First.Sub(timeout.First).Abs(), line.Last.Sub(timeout.Last).Abs()) <= wakeUp && !line.First.IsZero()
		}
		if slices.ContainsFunc(lines.of(diagnose.LogPollTimeout, diagnose.LogPollOvershoot), isWithIt) {
			l.Log.Said &^= PolledLate
		}
	}

	g.readProcessLog(l)
}

func (l *Loss) listLines() (lines processLog) {
	for _, i := range l.Log.lines {
		lines = append(lines, l.group.log.lines[i])
	}

	return lines
}

func readLine(line diagnose.LogFinding, f *Features) Statements {
	said := statementOfKind[line.Kind]
	if !isBrokers(line) && (said == NoAnswer || slices.Contains(rejections, line.Kind)) {
		said |= SawEviction
	}
	if line.Request == diagnose.LogRequestHeartbeat && line.HeldBackBy == diagnose.LogRequestOffsetCommit {
		said |= BehindCommits
	}

	switch {
	case line.Kind == diagnose.LogNoAnswer && line.Request == diagnose.LogRequestHeartbeat:
		return said | NoAnswer
	case line.Kind == diagnose.LogHeartbeatCut && line.Count >= 2: // Java cancels heartbeats only when the network fails
		return said | RanOn
	case line.Kind == diagnose.LogSessionTimedOut && line.Reason == diagnose.LogConnectionLost:
		return said | readSessionTimeout(line, f.Session) | LostConnection
	case line.Kind == diagnose.LogSessionTimedOut:
		return said | readSessionTimeout(line, f.Session)
	default:
		return said
	}
}

// readSessionTimeout reads librdkafka's time since the coordinator's last answer. It checks every second, so a running
// process reports about its session timeout, and a frozen one more (measured with 6 s: 6.0 s and 11.0 s).
func readSessionTimeout(line diagnose.LogFinding, session Timer) Statements {
	ms := session.known().Milliseconds()

	switch {
	case line.By != "librdkafka" || line.Low == 0 || line.High < ms*9/10:
		return 0
	case ms > 0 && line.High >= ms+min(ms*3/10, 2000), ms == 0 && line.High >= line.Low*13/10:
		return WokeLate
	case ms > 0, line.Count >= 2 && line.High <= line.Low*103/100:
		return RanOn
	default:
		return 0
	}
}
