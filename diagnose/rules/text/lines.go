package text

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Package lost judges a log's lines about a lost member by the same table as a loss that was seen in the cluster.

// reasons are the kinds of lines that say why a member left its group or was removed.
var reasons = []diagnose.LogKind{
	diagnose.LogPollTimeout, diagnose.LogPollOvershoot, diagnose.LogLeaveSent, diagnose.LogMemberLeft, diagnose.LogMemberClosed, diagnose.LogAdminRemoved,
	diagnose.LogPendingSync, diagnose.LogPendingMember, diagnose.LogSyncUnknown, diagnose.LogNotJoined, diagnose.LogRevokeSlow, diagnose.LogLeaderDisconnect,
}

// LossKinds are all kinds of lines that show a lost membership, with or without a reason.
var LossKinds = slices.Concat(reasons, []diagnose.LogKind{
	diagnose.LogMemberFailed, diagnose.LogMemberExpired, diagnose.LogSessionTimedOut, diagnose.LogHeartbeatUnknown, diagnose.LogHeartbeatOld, diagnose.LogGroupGone,
	diagnose.LogPartitionsLost, diagnose.LogCommitNotSent, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogMemberUnknown,
})

// UnnamedGroup is the subject of membership lines without a group id.
const UnnamedGroup = "a group that the log doesn't name"

// OnlyText is what is missing where log text is all there is.
const OnlyText = "anything but log text: no metrics, no group state, no group history"

// LogsOnly says that log text is all there is: no cluster, no metrics, no
// groups, no watcher.
func LogsOnly(e *diagnose.Evidence) bool {
	hasKafka := e.Cluster.Usable() || e.GroupsReading.Usable() || e.Watcher.Usable()
	hasMetrics := e.Metrics.Usable() || e.ClientsReading.Usable()

	return e.Logs.Usable() && !hasKafka && !hasMetrics
}

// Log is the log's findings by what they are about.
type Log struct {
	E   *diagnose.Evidence
	All []diagnose.LogFinding
	// Of holds the group that each finding belongs to, "" when unknown.
	Of     []string
	Groups []string
}

// Read finds the group of each line: the one that it names, else that of its member or client id, else the log's only
// group.
func Read(e *diagnose.Evidence) *Log {
	s := &Log{E: e, All: slices.Clone(e.LogText.Findings)}
	groups := map[string]string{}
	for i, f := range s.All {
		f.Client, _, _ = strings.Cut(f.Client, "#")
		s.All[i] = f
		if f.Group == "" {
			continue
		}

		s.Groups = append(s.Groups, f.Group)
		for _, name := range []string{f.Client, f.Member} {
			if was, known := groups[name]; known && was != f.Group {
				groups[name] = "" // a name of two groups tells nothing
			} else {
				groups[name] = f.Group
			}
		}
	}

	delete(groups, "")
	s.Groups = facts.Unique(s.Groups)
	for _, f := range s.All {
		g := cmp.Or(f.Group, groups[f.Member], groups[f.Client])
		if g == "" && len(s.Groups) == 1 {
			g = s.Groups[0]
		}
		s.Of = append(s.Of, g)
	}

	s.relateTimeouts()
	return s
}

// Asked lists the log's groups that the question covers, with "" for lines that name none. It is nil for a question
// about a broker.
func (s *Log) Asked() []string {
	if s.E.Target.Broker != nil {
		return nil
	}

	ids := slices.Clone(s.Groups)
	want := s.E.Target.Group
	if slices.Contains(s.Of, "") {
		ids = append(ids, "")
	}

	return slices.DeleteFunc(ids, func(g string) bool { return want != "" && g != "" && g != want })
}

// Scope is the part of a log that is about one group, or about brokers.
type Scope struct {
	S       *Log
	Subject string
	at      []int
	// uncut is the scope before episodes were left out, nil if none were.
	uncut *Scope
}

// selectLines returns the lines that keep accepts, without the routine that has nothing to do with the rest.
func (s *Log) selectLines(subject string, keep func(i int, f diagnose.LogFinding) bool) Scope {
	c := Scope{S: s, Subject: subject}
	for i, f := range s.All {
		if keep(i, f) {
			c.at = append(c.at, i)
		}
	}
	return c.dropUnrelatedRoutine()
}

// selectAskedLines returns the lines that concern the question: those that name its broker, if it has one,
// and that belong to its group or to none.
func (s *Log) selectAskedLines() Scope {
	broker := s.E.Target.Broker
	group := s.E.Target.Group

	return s.selectLines("", func(i int, line diagnose.LogFinding) bool {
		fitsBroker := broker == nil || (line.Node != nil && *line.Node == *broker)
		fitsGroup := group == "" || s.Of[i] == "" || s.Of[i] == group

		return fitsBroker && fitsGroup
	})
}

// Group returns a group's lines, and those about the application that never name a group: its stops and downstream
// errors.
func (s *Log) Group(id string) Scope {
	surroundings := []diagnose.LogKind{diagnose.LogProcessStop, diagnose.LogProcessKilled, diagnose.LogDownstreamTrouble}
	subject := facts.OfGroup(id)
	if id == "" {
		subject = UnnamedGroup
	}

	return s.selectLines(subject, func(i int, f diagnose.LogFinding) bool {
		return s.Of[i] == id || (s.Of[i] == "" && slices.Contains(surroundings, f.Kind))
	})
}

// Where narrows a scope.
func (c Scope) Where(keep func(f diagnose.LogFinding) bool) Scope {
	c.at = slices.DeleteFunc(slices.Clone(c.at), func(i int) bool { return !keep(c.S.All[i]) })
	return c
}

// Only are the indexes of some kinds in the scope.
func (c Scope) Only(kinds ...diagnose.LogKind) []int {
	return c.Where(func(f diagnose.LogFinding) bool { return slices.Contains(kinds, f.Kind) }).at
}

// Has says that one of these lines is there.
func (c Scope) Has(kinds ...diagnose.LogKind) bool { return len(c.Only(kinds...)) > 0 }

// countLines is the number of lines of some kinds.
func (c Scope) countLines(kinds ...diagnose.LogKind) int {
	n := 0
	for _, i := range c.Only(kinds...) {
		n += c.S.All[i].Count
	}
	return n
}

// listBrokerIDs are the brokers that lines of some kinds name.
func (c Scope) listBrokerIDs(kinds ...diagnose.LogKind) []int32 {
	var out []int32
	for _, i := range c.Only(kinds...) {
		if n := c.S.All[i].Node; n != nil {
			out = append(out, *n)
		}
	}

	slices.Sort(out)
	return slices.Compact(out)
}

// findTimeSpan returns the times of the first and the last line of some kinds; zero if none has a timestamp.
func (c Scope) findTimeSpan(kinds ...diagnose.LogKind) (from, to time.Time) {
	for _, i := range c.Only(kinds...) {
		f := c.S.All[i]
		if f.First.IsZero() {
			continue
		}

		if from.IsZero() || f.First.Before(from) {
			from = f.First
		}

		to = timeline.Later(to, f.Last)
	}

	return from, to
}

// measureDuration is the time between the first and the last line of some kinds.
func (c Scope) measureDuration(kinds ...diagnose.LogKind) time.Duration {
	from, to := c.findTimeSpan(kinds...)
	return to.Sub(from)
}

// After is the time from the first line of one kind to the first of others.
func (c Scope) After(kind diagnose.LogKind, others ...diagnose.LogKind) time.Duration {
	a, _ := c.findTimeSpan(kind)
	b, _ := c.findTimeSpan(others...)
	if a.IsZero() || b.IsZero() {
		return 0
	}
	return b.Sub(a)
}

// Stopped says that a process was told to stop before the first line of the kinds.
func (c Scope) Stopped(kinds ...diagnose.LogKind) bool {
	d := c.After(diagnose.LogProcessStop, kinds...)
	return d > 0 && d < 10*time.Minute
}

// citeLines cites the first few of the lines at these indexes.
func (c Scope) citeLines(at []int) []diagnose.Citation {
	var out []diagnose.Citation
	for _, i := range at[:min(len(at), maxLogCites)] {
		out = append(out, Cite(c.S.E, i))
	}
	return out
}
