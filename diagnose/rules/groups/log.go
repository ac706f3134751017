package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// apart says that two lines name different members. The ids of the classic protocol
// begin with the client's; one that a client draws itself (KIP-848) has 22 characters.
func apart(a, b diagnose.LogFinding) bool {
	if a.Member != "" && b.Member != "" {
		return a.Member != b.Member
	}
	if a.Client != "" && b.Client != "" {
		return a.Client != b.Client
	}
	member, client := a.Member+b.Member, a.Client+b.Client
	return client != "" && len(member) > 22 && !strings.HasPrefix(member, client)
}

// uuid is the length of the random end of a member id, with its dash.
const uuid = 37

// stem is a member id without its random end, a UUID with most clients: the client id, or
// that of a static member.
func stem(member string) string {
	if i := len(member) - uuid; i > 0 && strings.Count(member[i:], "-") == 5 {
		return member[:i]
	}
	return member[:max(0, strings.LastIndexByte(member, '-'))]
}

// read takes from the lines who it was, when, and what other sources would have seen.
func (l *loss) read() {
	for _, i := range l.log {
		f := l.text.S.All[i]
		l.m.ID, l.m.ClientID, l.m.InstanceID = cmp.Or(l.m.ID, f.Member), cmp.Or(l.m.ClientID, f.Client), cmp.Or(l.m.InstanceID, f.Instance)
		if !f.First.IsZero() && (l.by.IsZero() || f.First.Before(l.by)) {
			l.after, l.by = f.First, f.First
		}
	}
	own := stem(l.m.ID)
	if len(l.m.ID)-len(own) == uuid {
		l.m.ClientID = cmp.Or(l.m.ClientID, own)
	}
	if l.hasLogLine(diagnose.LogLeaderDisconnect) {
		l.m = diagnose.RecordMember{} // who complains is healthy; the leader isn't named
	}
	if l.hasLogLine(diagnose.LogLeaveSent, diagnose.LogMemberLeft, diagnose.LogMemberClosed) {
		l.leave.answer = diagnose.Yes
	}
	if l.hasLogLine(diagnose.LogHeartbeatUnknown) && !l.text.Stopped(text.LossKinds...) {
		l.called.answer = diagnose.Yes // one that is being stopped calls until it is gone
	}
	if !l.hasLogLine(diagnose.LogMemberFailed, diagnose.LogMemberExpired) || l.by.IsZero() {
		return
	}
	joined := l.text.Where(func(f diagnose.LogFinding) bool {
		return f.Member != l.m.ID && stem(f.Member) == own && f.First.Before(l.by)
	})
	if own != "" && !slices.Contains(commonNames, own) && joined.Has(diagnose.LogRebalanceBegan, diagnose.LogNewMember) {
		l.beside = own
	}
	if n := hurtAt(l.text.S, l.by); n >= togetherGroups {
		l.coord = coordView{well: diagnose.No, sure: true, why: fmt.Sprintf("%d groups lost members at the same time", n)}
	}
}

// togetherGroups is the number of groups that lose members at the same time for which no
// single client or host is to blame.
const togetherGroups = 3

// hurtAt is how many groups lost members within a second of a moment.
func hurtAt(s *text.Log, at time.Time) int {
	var hurt []string
	for i, f := range s.All {
		if (f.Kind == diagnose.LogMemberFailed || f.Kind == diagnose.LogMemberExpired) && f.First.Sub(at).Abs() <= time.Second && s.Of[i] != "" {
			hurt = append(hurt, s.Of[i])
		}
	}
	return len(facts.Unique(hurt))
}

// logsKill says that a log tells of a killed process that explains the drop: a little
// more than one session timeout before it at most, and of somebody who shares a name with
// the member. A line that names nobody can only mean the group of a log that tells of one
// alone.
func (l *loss) logsKill() bool {
	const slack = 30 * time.Second
	own := nameParts(l.m.ID + " " + l.m.ClientID + " " + l.m.InstanceID + " " + l.s.g.ID)
	before := func(at time.Time) bool {
		return !at.IsZero() && !l.by.Before(at) && l.by.Sub(at) <= defaultSession+slack
	}
	kills := l.text.Where(func(f diagnose.LogFinding) bool {
		names := nameParts(f.Member + " " + f.Client + " " + f.Instance)
		its := slices.ContainsFunc(names, func(n string) bool { return slices.Contains(own, n) })
		return (before(f.First) || before(f.Last)) && (its || len(names) == 0 && len(l.text.S.Groups) <= 1)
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

// logsSilence says that a log tells of heartbeats that did not get through.
func (l *loss) logsSilence() bool {
	return l.logged() && l.hasLogLine(diagnose.LogSessionTimedOut, diagnose.LogMemberFailed, diagnose.LogMemberExpired)
}

// hasClientLog says that its client wrote of the loss.
func (l *loss) hasClientLog() bool {
	return l.logged() && l.wrote(func(f diagnose.LogFinding) bool { return f.By != "broker" })
}

// refusedAtPoll: a client commits by itself inside its next poll. Where that is refused
// and no heartbeat was, the poll came too late.
func (l *loss) refusedAtPoll() bool {
	return l.text.Has(diagnose.LogAutoCommitFailed) && l.text.Has(diagnose.LogRejoin) && !l.text.Has(diagnose.LogCommitFailed, diagnose.LogMemberUnknown, diagnose.LogHeartbeatUnknown)
}

// blocked says that what the consumer writes to had been in trouble for as long as the
// default poll limit.
func (l *loss) blocked() bool {
	return l.text.After(diagnose.LogDownstreamTrouble, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogMemberUnknown) >= 5*time.Minute
}

// workedOn says that a Sarama client still commits in a generation that a rebalance ended:
// its handler went on for longer than a rebalance waits, a minute unless it is set.
func (l *loss) workedOn() bool {
	refused := func(f diagnose.LogFinding) bool { return f.By == "sarama" && f.Kind == diagnose.LogMemberUnknown }
	late := l.text.Where(func(f diagnose.LogFinding) bool {
		d := l.by.Sub(f.Last)
		return d >= defaultRebalance-defaultHeartbeat && d <= 10*time.Minute
	})
	return l.logged() && l.wrote(refused) && late.Has(diagnose.LogRejoin, diagnose.LogHeartbeatRebal, diagnose.LogRebalanceBegan)
}

// refusal explains a refused commit or heartbeat, whichever the log has.
func (l *loss) refusal() string {
	switch {
	case l.hasLogLine(diagnose.LogHeartbeatUnknown):
		words := " Either it was silent for longer than its session timeout, it didn't rejoin in time, or somebody removed it from the group."
		if l.wrote(func(f diagnose.LogFinding) bool { return f.By == "kafkajs" }) {
			words += " While kafkajs handles a record it sends no heartbeat, so one slow record is enough."
		}
		return words
	case l.hasLogLine(diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed):
		return " It was silent for too long, it exceeded max.poll.interval.ms, somebody removed it, or it never joined (assign()). A rejected commit mentions max.poll.interval.ms whatever the cause."
	case l.hasLogLine(diagnose.LogMemberUnknown):
		return " It was silent for too long, it exceeded max.poll.interval.ms, somebody removed it, or it never joined (assign())."
	case l.hasLogLine(diagnose.LogHeartbeatOld):
		return " Its heartbeat was rejected because a rebalance had gone on without it."
	default:
		return ""
	}
}

// otherSide is what decides where one side's log leaves several causes.
func (l *loss) otherSide() string {
	if l.hasClientLog() {
		return "the coordinator's reason for dropping that member, in its broker's log"
	}
	return "the client's own log of the minutes before, and whether its process was stopped or killed"
}

// Beside live evidence log text is one more witness. What a log says about a loss is a
// clue like all others; it cannot bring back what another one excludes.

// logsOf are the log findings about this loss, as indexes.
func (l *loss) logsOf() []int {
	var out []int
	for i, f := range l.s.f.Evidence.LogText.Findings {
		if l.s.f.Evidence.Logs.Usable() && l.concerns(f) {
			out = append(out, i)
		}
	}
	return out
}

// wrote says that a line about this loss is like that.
func (l *loss) wrote(like func(f diagnose.LogFinding) bool) bool {
	return slices.ContainsFunc(l.log, func(i int) bool { return like(l.s.f.Evidence.LogText.Findings[i]) })
}

// hasLogLine says that a log has a line of one of the kinds about this loss.
func (l *loss) hasLogLine(kinds ...diagnose.LogKind) bool {
	return l.wrote(func(f diagnose.LogFinding) bool { return slices.Contains(kinds, f.Kind) })
}

// logsPollLimit says that a log tells of a poll limit that ran out.
func (l *loss) logsPollLimit() bool {
	return l.hasLogLine(diagnose.LogPollTimeout, diagnose.LogPollOvershoot)
}

// logsClose says that a log names a close as the reason of a leave. A KIP-848 leave
// gives none.
func (l *loss) logsClose() bool { return l.hasLogLine(diagnose.LogMemberClosed) }

// logsRunning says whether its own log shows that it ran while nothing answered.
// librdkafka counts from the last answer, so a stall shows as a longer time than the
// session, a silent network as the session itself (measured: 11.0 s and 6.0 s for 6 s).
// Java cancels heartbeats in flight only when its network was silent (2 lines against
// none).
func (l *loss) logsRunning() diagnose.Answer {
	session := l.session().Milliseconds()
	for _, i := range l.log {
		switch f := l.s.f.Evidence.LogText.Findings[i]; {
		case f.Kind == diagnose.LogHeartbeatCut && f.Count >= 2:
			return diagnose.Yes
		case f.Kind != diagnose.LogSessionTimedOut || f.By != "librdkafka":
		case session == 0 && f.High >= f.Low*13/10 && f.Low > 0:
			return diagnose.No // the session is no longer than the least that it counted
		case session == 0 && f.Count >= 2 && f.High <= f.Low*103/100:
			return diagnose.Yes // it counts the same each time: the session itself
		case session == 0 || f.High < session*9/10:
		case f.High >= session*13/10:
			return diagnose.No
		default:
			return diagnose.Yes
		}
	}
	return diagnose.Unknown
}

// logCitations are the first lines about it.
func (l *loss) logCitations() []diagnose.Citation {
	var out []diagnose.Citation
	for _, i := range l.log[:min(2, len(l.log))] {
		out = append(out, text.Cite(l.s.f.Evidence, i))
	}
	return out
}
