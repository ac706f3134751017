package lost

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Statements is the set of things that logs and people say about a departure.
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
)

// Any reports whether one of some statements was made.
func (s Statements) Any(of Statements) bool { return s&of != 0 }

var statementOfLine = map[diagnose.LogKind]Statements{
	diagnose.LogPollTimeout:      PolledLate,
	diagnose.LogNotJoined:        RejoinedLate,
	diagnose.LogRevokeSlow:       RejoinedLate,
	diagnose.LogSyncUnknown:      SyncedLate,
	diagnose.LogPendingSync:      SyncedLate,
	diagnose.LogMemberFailed:     Expired,
	diagnose.LogMemberExpired:    Expired,
	diagnose.LogSessionTimedOut:  NoAnswer,
	diagnose.LogHeartbeatUnknown: Rejected,
	diagnose.LogMemberLeft:       Left,
	diagnose.LogMemberClosed:     Closed,
	diagnose.LogAdminRemoved:     Removed,
	diagnose.LogProcessKilled:    Crashed,
	diagnose.LogConsumerEnded:    Crashed,
}

var statementOfAnswer = map[eviction.LogSign]Statements{
	eviction.SignPollTimeout:    PolledLate,
	eviction.SignSyncRejected:   SyncedLate,
	eviction.SignRestart:        Crashed,
	eviction.SignFailedRequests: NoAnswer,
	eviction.SignGap:            NoAnswer,
}

// readStatements gives each log line and each answer to the departures that it is about.
func (g group) readStatements(all []Features) {
	text := g.facts.Evidence.LogText

	for _, line := range slices.Concat(text.Findings, text.Outline) {
		if statement := readLine(line); statement != 0 {
			for _, f := range g.findSubjects(line, statement, all) {
				f.Said |= statement
			}
		}
	}

	for _, answer := range g.facts.Evidence.EarlierOf(g.ID).Answers {
		for i := range all {
			if answer.At.After(all[i].Out.From.Add(-sameTrouble)) {
				all[i].Said |= statementOfAnswer[eviction.ReadLogSign(answer)]
			}
		}
	}
}

func readLine(line diagnose.LogFinding) Statements {
	if line.Kind == diagnose.LogNoAnswer && line.Request == diagnose.LogRequestHeartbeat {
		return NoAnswer
	}

	return statementOfLine[line.Kind]
}

// zoneStep is the least by which two time zones differ.
const zoneStep = 15 * time.Minute

// findSubjects returns the departures that a line is about. Replicas share a client id, so mostly the time must tell.
// Stamps without a zone are off by whole steps, and the smallest offset at which the line fits a departure counts. A
// line without any stamp may be about any.
func (g group) findSubjects(line diagnose.LogFinding, statement Statements, all []Features) []*Features {
	var candidates []*Features
	for i := range all {
		if g.isAbout(line, all[i].Member) {
			candidates = append(candidates, &all[i])
		}
	}

	keep := func(fits func(timeline.Span) bool) []*Features {
		return slices.DeleteFunc(slices.Clone(candidates), func(f *Features) bool { return !fits(findSpanOf(statement, f)) })
	}

	for offset := time.Duration(0); offset <= time.Duration(line.UncertainHours)*time.Hour; offset += zoneStep {
		subjects := keep(func(span timeline.Span) bool {
			return wasWrittenIn(line, widen(span, offset, -offset)) || wasWrittenIn(line, widen(span, -offset, offset))
		})
		if len(subjects) > 0 {
			return preferStalled(subjects)
		}
	}

	if line.First.IsZero() {
		return candidates
	}

	return nil
}

// findSpanOf returns when a statement about a departure can be written. A late poll comes before the drop: a frozen
// process logs one too, but only as it wakes. A client learns of a rejection when it comes back.
func findSpanOf(statement Statements, f *Features) timeline.Span {
	span := widen(f.Out, 2*slack, 2*slack)

	if statement.Any(PolledLate | NoAnswer | Crashed) {
		span.From = span.From.Add(-f.Session.Duration - heartbeat)
	}
	if statement.Any(SyncedLate | NoAnswer | Rejected) {
		span.To = cmp.Or(f.Returned, f.Out.To.Add(comesBackWithin)).Add(heartbeat)
	}

	return span
}

// wasWrittenIn reports whether one of a finding's lines may be of a span. Only an episode's first and last are dated.
func wasWrittenIn(line diagnose.LogFinding, span timeline.Span) bool {
	return slices.ContainsFunc(line.ListEpisodes(), func(lines diagnose.LogEpisode) bool {
		hasMore := lines.Count > 2 && overlap(span, timeline.Span{From: lines.First, To: lines.Last})
		return hasMore || span.Holds(lines.First) || span.Holds(lines.Last)
	})
}

// isAbout reports whether a line names nobody else than a member.
func (g group) isAbout(line diagnose.LogFinding, member diagnose.RecordMember) bool {
	agree := func(logged, listed string) bool { return logged == "" || listed == "" || logged == listed }
	clientID, _, _ := strings.Cut(line.Client, "#") // librdkafka appends its instance

	return agree(line.Group, g.ID) && agree(line.Member, member.ID) && agree(clientID, member.ClientID)
}

// listLoggedDepartures returns the departures that only a log tells of, because the bot wasn't watching.
func (g group) listLoggedDepartures() (departures []Departure) {
	const evictions = PolledLate | RejoinedLate | SyncedLate | Expired | NoAnswer | Rejected

	for _, line := range g.facts.Evidence.LogText.Findings {
		member := diagnose.RecordMember{ID: line.Member, ClientID: line.Client, InstanceID: line.Instance}
		if statementOfLine[line.Kind].Any(evictions) && g.isAbout(line, member) && line.MayBeWithin(g.facts.From(), g.facts.At()) {
			at := cmp.Or(line.Last, g.facts.At())
			departures = append(departures, Departure{Member: member, Out: timeline.Span{From: at.Add(-time.Second), To: at}, last: -1})
		}
	}

	return departures
}

// preferStalled leaves out the members that may simply have closed, if a line also fits one that stalled or came back.
func preferStalled(subjects []*Features) []*Features {
	mayHaveClosed := func(f *Features) bool { return f.Returned.IsZero() && f.Stall.Min < slack }

	if others := slices.DeleteFunc(slices.Clone(subjects), mayHaveClosed); len(others) > 0 {
		return others
	}

	return subjects
}
