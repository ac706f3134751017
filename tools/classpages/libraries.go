package classpages

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// libraryTable has a row for each client library.
type libraryTable []libraryColumn

type libraryColumn struct {
	heading string
	cell    func(clients.Profile) string
}

var (
	heartbeatsColumn = libraryColumn{"it sends heartbeats", describeHeartbeats}
	sessionColumn    = libraryColumn{"session timeout", describeSession}
	pollColumn       = libraryColumn{"after a late poll", describePollTimer}
	rebalanceColumn  = libraryColumn{"rebalance timeout", describeRebalanceTimeout}

	sessionTable = libraryTable{heartbeatsColumn, sessionColumn, {"a longer one needs", describeSessionLimits}, {"it logs", describeSessionLine}}
	pollTable    = libraryTable{pollColumn, {"auto-commit runs", describeAutoCommit}, {"it logs", describePollLine}}
)

// libraryTables are the tables on the pages of the causes that differ by library.
var libraryTables = map[diagnose.Class]libraryTable{
	diagnose.SessionTimeout:     sessionTable,
	diagnose.ClientUnreachable:  sessionTable,
	diagnose.PollInterval:       pollTable,
	diagnose.PollIntervalStatic: pollTable,
	diagnose.RebalanceTimeout:   {rebalanceColumn, {"it rejoins", describeRejoin}},
	diagnose.JoinSyncRace:       {sessionColumn, rebalanceColumn},
	diagnose.SickLeader:         {sessionColumn, rebalanceColumn},
}

// CompareLibraries returns the table on the page about the three eviction triggers.
func CompareLibraries() string {
	return libraryTable{heartbeatsColumn, pollColumn, rebalanceColumn}.write()
}

// write returns the table as Markdown, or "" for one without columns.
func (t libraryTable) write() string {
	if len(t) == 0 {
		return ""
	}

	text := "| library |"
	for _, column := range t {
		text += " " + column.heading + " |"
	}
	text += "\n|---|" + strings.Repeat("---|", len(t))

	for _, library := range diagnose.Libraries() {
		profile := clients.ProfileOf(library)

		text += "\n| " + profile.Name + " |"
		for _, column := range t {
			text += " " + column.cell(profile) + " |"
		}
	}

	return text
}

func describeHeartbeats(p clients.Profile) string {
	switch p.Heartbeats {
	case clients.HeartbeatsEventLoop:
		return "on your event loop, so a blocking call stops them"
	case clients.HeartbeatsBetweenMessages:
		return "between messages, so a slow handler stops them"
	default:
		return "in the background"
	}
}

func describeSession(p clients.Profile) string {
	return describeSetting(p.Words.Name(clients.SessionTimeout), p.Defaults.Session)
}

func describeRebalanceTimeout(p clients.Profile) string {
	if p.RebalanceTimeout == clients.RebalanceTimeoutSession {
		return "`" + p.Words.RebalanceTimeout + "` (default: the session timeout)"
	}

	return describeSetting(p.Words.RebalanceTimeout, p.Defaults.Rebalance)
}

func describeSetting(name string, byDefault time.Duration) string {
	return "`" + name + "` (default " + richtext.Seconds(byDefault.Seconds()) + ")"
}

func describeSessionLimits(p clients.Profile) string {
	request := p.Words.Name(clients.RequestTimeout)

	switch limits := p.Constraints; {
	case limits.SessionWithinPollLimit:
		return "`" + p.Words.Name(clients.PollLimit) + "` at least as long"
	case limits.OldVersions != "":
		return limits.OldVersions + ", a longer " + describeSetting(request, limits.OldRequestTimeout)
	case limits.JoinWithinRequestTimeout:
		return "a longer " + describeSetting(request, p.Defaults.Request)
	case p.HandlerCanBlockHeartbeats():
		return "`" + p.Words.RebalanceTimeout + "` at least as long"
	default:
		return "nothing else"
	}
}

func describePollTimer(p clients.Profile) string {
	switch {
	case !p.MayHavePollTimer():
		return "it stays, because it has no such limit"
	case p.OnPollTimeout(clients.Membership{KIP848: true}) == clients.PollTimerSilent:
		return "it leaves; a static or KIP-848 member falls silent"
	default:
		return "it leaves; a static member falls silent"
	}
}

func describeAutoCommit(p clients.Profile) string {
	switch p.AutoCommit {
	case clients.AutoCommitOnTimer:
		return "on a timer, also during a batch"
	case clients.AutoCommitBetweenMessages:
		return "after a batch, or between messages"
	default:
		return "when the application polls"
	}
}

func describeRejoin(p clients.Profile) string {
	if p.Rejoin == clients.RejoinInBackground {
		return "in the background, unless a callback holds it up"
	}

	return "once the work in hand is done"
}

func describeSessionLine(p clients.Profile) string { return describeLine(p.Log.SessionTimeout) }

func describePollLine(p clients.Profile) string { return describeLine(p.Log.PollTimeout) }

func describeLine(line clients.Line) string {
	if line.Words == "" {
		return "nothing"
	}

	text := "`" + line.Words + "`"
	if line.Otherwise != "" {
		text += " (" + line.Otherwise + ")"
	}

	if line.Needs != "" {
		text += ", only with " + line.Needs
	}

	return text
}
