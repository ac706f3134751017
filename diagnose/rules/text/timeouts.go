package text

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Kafka's defaults for group.min.session.timeout.ms, group.max.session.timeout.ms and request.timeout.ms.
const (
	minSession     = 6 * time.Second
	maxSession     = 30 * time.Minute
	requestTimeout = 30 * time.Second
)

// promptRequests are those that a healthy broker answers at once. librdkafka writes two of them in the singular.
var promptRequests = []diagnose.LogRequest{
	"Produce", "Metadata", "ApiVersions", "ApiVersion", "ListOffsets", "ListOffset", "FindCoordinator", "OffsetFetch",
	diagnose.LogRequestHeartbeat, diagnose.LogRequestOffsetCommit,
}

// groupWaits are the requests that wait for the group's other members. So does a request that is queued behind one.
var groupWaits = map[diagnose.LogRequest]string{
	diagnose.LogRequestJoinGroup: logs.JoinTimeout,
	diagnose.LogRequestSyncGroup: logs.SyncTimeout,
}

// relateTimeouts holds joins, syncs and fetches that timed out against the lines of the same time. If other
// requests got no answer either, it is the broker. If not, the wait for the group explains the lost connection.
func (s *Log) relateTimeouts() {
	for i, line := range s.All {
		if cause := groupWaits[line.HeldBackBy]; cause != "" && line.Cause == "" {
			s.All[i].Cause = cause
		}
	}

	lines := slices.Clone(s.All)
	for i, waited := range lines {
		if !logs.WaitsForGroup(waited.Cause) && waited.Cause != logs.FetchTimeout {
			continue
		}

		meanwhile := func(f diagnose.LogFinding) bool {
			return f.First.IsZero() || waited.First.IsZero() || (f.First.Sub(waited.Last) < sameEvent && waited.First.Sub(f.Last) < sameEvent)
		}

		if slices.ContainsFunc(lines, func(f diagnose.LogFinding) bool { return meanwhile(f) && isOtherTimeout(f, waited.Cause) }) {
			s.All[i].Cause = ""
			continue
		}

		for j, f := range lines {
			follows := f.Kind == diagnose.LogCoordinatorLost || (f.Kind == diagnose.LogLeaderDisconnect && waited.Cause == logs.JoinTimeout)
			if follows && logs.WaitsForGroup(waited.Cause) && s.Of[i] == s.Of[j] && meanwhile(f) {
				s.All[j].Kind = "" // citations need the positions
			}
		}
	}
}

// isOtherTimeout says that a line names another request that timed out. One that only queued behind a join doesn't count.
func isOtherTimeout(f diagnose.LogFinding, cause string) bool {
	if logs.WaitsForGroup(f.Cause) || f.Cause == logs.FetchTimeout {
		return logs.WaitsForGroup(f.Cause) != logs.WaitsForGroup(cause)
	}
	return f.Kind == diagnose.LogNoAnswer && slices.Contains(promptRequests, f.Request) && f.HeldBackBy == ""
}

// fitTimeout fits the words for a timeout to the client that logged it, and to its value.
func (s *Log) fitTimeout(l *errorLines) {
	line := s.All[l.at[0]]
	if logs.WaitsForGroup(l.ID) && isQueuedBehindRebalance(line) {
		l.fitQueuedRequest(line)
		return
	}

	if names := l.Settings[line.By]; names != "" {
		l.Check += " (" + names + ")"
	}

	switch l.Kind {
	case diagnose.LogReadTimeout: // every Go client words it alike, and the playbook's step is Sarama's
		l.Playbook = slices.ContainsFunc(s.All, func(f diagnose.LogFinding) bool { return f.By == string(diagnose.LibrarySarama) })
	case diagnose.LogTimeoutRefused:
		l.Means = describeRefusedSession(line, l.Means)
	default:
	}
}

// isQueuedBehindRebalance reports whether a line is about a request that timed out only because a join or a sync was
// ahead of it on the connection.
func isQueuedBehindRebalance(line diagnose.LogFinding) bool {
	return groupWaits[line.HeldBackBy] != "" && groupWaits[line.Request] == ""
}

// OnlyShowsRebalance reports whether a finding is about a request that timed out behind a join or a sync. That shows
// no more than that a rebalance was under way.
func (s *Log) OnlyShowsRebalance(f diagnose.Finding) bool {
	cited := s.listCited(f)
	return len(cited) > 0 && isQueuedBehindRebalance(cited[0])
}

// fitQueuedRequest words the timeout of a request that only waited behind a join or a sync.
func (l *errorLines) fitQueuedRequest(line diagnose.LogFinding) {
	l.Headline = "A consumer's " + cmp.Or(string(line.Request), "request") + " timed out behind its " + string(line.HeldBackBy)

	if l.ID == logs.JoinTimeout {
		l.Means = "A join is answered only when the rebalance ends. So another member probably holds the rebalance up, at most for the rebalance timeout."
		l.Check = "which member is slow to rejoin, and what its handler is doing"
		return
	}

	l.Means = "A SyncGroup is answered only when the group's leader, one of its consumers, has sent the assignment. So that leader is probably slow or gone."
	l.Check = "the log of the consumer that leads the group"
}

// describeRefusedSession says which way a session timeout has to go, if the values in the log leave only one.
func describeRefusedSession(f diagnose.LogFinding, general string) string {
	low := time.Duration(f.Low) * time.Millisecond
	high := time.Duration(f.High) * time.Millisecond
	least, minimum := describeLimit(f.Min, minSession, "min")
	most, maximum := describeLimit(f.Max, maxSession, "max")

	switch short, long := low > 0 && low < least, high > most; {
	case short && !long:
		return "Its session timeout of " + formatSetting(low) + " is below " + minimum + ". Use a longer one."
	case long && !short:
		return "Its session timeout of " + formatSetting(high) + " is above " + maximum + ". Use a shorter one."
	case f.Min > 0 || f.Max > 0:
		return "Its session timeout must be between " + minimum + " and " + maximum + "."
	case low > 0 && low == high:
		return "Its session timeout of " + formatSetting(low) + " fits Kafka's defaults, so these brokers have their own group.min.session.timeout.ms or group.max.session.timeout.ms."
	}

	return general
}

// describeLimit returns the "min" or "max" session timeout with its words: as a broker logged it, else Kafka's default.
func describeLimit(loggedMS int64, limit time.Duration, side string) (time.Duration, string) {
	whose := "the default "
	if loggedMS > 0 {
		whose = "the brokers' "
		limit = time.Duration(loggedMS) * time.Millisecond
	}
	return limit, whose + side + "imum of " + formatSetting(limit) + " (group." + side + ".session.timeout.ms)"
}

// formatSetting doesn't round: 5999 ms must not read as the 6 s that it falls short of.
func formatSetting(d time.Duration) string {
	if d%time.Second == 0 && d < 2*time.Minute {
		return say.Span(d)
	}
	if d%time.Minute == 0 {
		return strconv.Itoa(int(d.Minutes())) + " min"
	}
	return strconv.FormatInt(d.Milliseconds(), 10) + " ms"
}

// findFetchTimeout returns a consumer's request.timeout.ms if its fetches fail at just that interval, else 0.
func (c Scope) findFetchTimeout() time.Duration {
	const leastLines, early, backoff = 3, 500 * time.Millisecond, 1500 * time.Millisecond
	for _, f := range c.listFetchFailures() {
		if f.Count < leastLines || f.By != string(diagnose.LibraryJava) || strings.HasPrefix(f.Client, "ReplicaFetcher") { // a follower has other settings
			continue
		}

		timeouts := []time.Duration{requestTimeout}
		if f.High > 0 {
			timeouts = []time.Duration{time.Duration(f.Low) * time.Millisecond, time.Duration(f.High) * time.Millisecond}
		}

		interval := f.Last.Sub(f.First) / time.Duration(f.Count-1)
		for _, timeout := range timeouts {
			if timeout > early && interval >= timeout-early && interval <= timeout+backoff {
				return timeout
			}
		}
	}

	return 0
}

// listFetchFailures returns the findings of failed fetches, and their sum for each client and broker:
// the first failure of a series still has its session's epoch, and so is a finding of its own.
func (c Scope) listFetchFailures() []diagnose.LogFinding {
	var single, sums []diagnose.LogFinding
	for _, i := range c.Only(diagnose.LogFetchTransport) {
		f := c.S.All[i]
		single = append(single, f)
		at := slices.IndexFunc(sums, func(sum diagnose.LogFinding) bool {
			isOwn := sum.Client == f.Client && sum.Origin == f.Origin
			return isOwn && sum.Node != nil && f.Node != nil && *sum.Node == *f.Node
		})

		if at < 0 {
			sums = append(sums, f)
			continue
		}

		sum := &sums[at]
		sum.Count, sum.Last = sum.Count+f.Count, timeline.Later(sum.Last, f.Last)
		if f.First.Before(sum.First) {
			sum.First = f.First
		}
	}

	return append(single, sums...)
}
