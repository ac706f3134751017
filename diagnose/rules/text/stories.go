package text

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Conditions of the rules that go by the order of a log's lines.

// rejections are how a client learns that it is no member any more.
// They don't say why: CommitFailedException blames max.poll.interval.ms whatever the cause was.
var rejections = []diagnose.LogKind{diagnose.LogHeartbeatUnknown, diagnose.LogHeartbeatOld, diagnose.LogMemberUnknown, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed}

// heartbeatedUntilLost says that a client's heartbeats were answered with REBALANCE_IN_PROGRESS
// for a while and right up to its rejection, and that it didn't join in between.
func (c Scope) heartbeatedUntilLost() bool {
	return slices.ContainsFunc(c.Only(rejections...), func(i int) bool {
		rejection := c.S.All[i]
		return rejection.Reason == diagnose.LogWhileRevoking || c.heartbeatedUntil(rejection)
	})
}

// heartbeatedUntil asks that of one rejection, by the earlier lines that may be of the same client.
func (c Scope) heartbeatedUntil(rejection diagnose.LogFinding) bool {
	const (
		leastHeartbeats = 3
		shortestRun     = 15 * time.Second
		longestInterval = 20 * time.Second // between two heartbeats
	)

	earlier := c.Where(func(line diagnose.LogFinding) bool {
		mayBeOwn := line.Client == rejection.Client || line.Client == "" || rejection.Client == ""
		return mayBeOwn && !line.IsFromOtherProcess(rejection) && line.First.Before(rejection.First)
	})

	// The last run of heartbeats counts.
	heartbeats := earlier.ofKinds(diagnose.LogHeartbeatRebal, diagnose.LogAlreadyRebalance)
	var from, to time.Time
	for _, i := range heartbeats.at {
		if line := c.S.All[i]; line.Count >= leastHeartbeats {
			from = timeline.Later(line.First, line.Resumed)
			to = line.Last
		}
	}

	if from.IsZero() {
		return false
	}

	count := heartbeats.countLines(diagnose.LogHeartbeatRebal, diagnose.LogAlreadyRebalance)
	steady := to.Sub(from) <= time.Duration(count)*longestInterval
	lasted := rejection.First.Sub(from) >= shortestRun
	reachedRejection := rejection.First.Sub(to) <= longestInterval
	if !steady || !lasted || !reachedRejection {
		return false
	}

	isBetween := func(t time.Time) bool { return t.After(from) && t.Before(rejection.First) }
	between := earlier.Where(func(line diagnose.LogFinding) bool { return isBetween(line.First) || isBetween(line.Last) })

	return !between.Has(diagnose.LogJoined, diagnose.LogSynced)
}

// slowRebalance is the default rebalance timeout of Sarama, franz-go and kafkajs. Healthy members rejoin within seconds.
const slowRebalance = time.Minute

// measureRebalance returns how long the first or the last rebalance in a broker's log took, whichever is longer.
// Findings keep no times in between.
func (c Scope) measureRebalance() (longest time.Duration) {
	first, last := c.findTimeSpan(diagnose.LogStabilized)
	for _, end := range []time.Time{first, last} {
		earlier := c.Where(func(f diagnose.LogFinding) bool { return !f.First.After(end) })
		_, began := earlier.findTimeSpan(diagnose.LogRebalanceBegan)
		_, reset := earlier.findTimeSpan(diagnose.LogGroupEmpty, diagnose.LogGroupLoaded)

		// An excerpt may lack the line with which the last one began.
		paired := end.Equal(first) || (began.After(first) && earlier.countLines(diagnose.LogRebalanceBegan) >= c.countLines(diagnose.LogStabilized))
		if began.After(reset) && paired {
			longest = max(longest, end.Sub(began))
		}
	}

	return longest
}

// committedWithoutJoining says that a rejected commit came from a client that had no membership.
func (c Scope) committedWithoutJoining() bool {
	return c.Where(func(f diagnose.LogFinding) bool { return f.Reason == diagnose.LogWhileNotJoined }).Has(diagnose.LogMemberUnknown)
}

// starting are the lines of a client that starts, and ready those that say that it has.
var (
	ready    = []diagnose.LogKind{diagnose.LogJoined, diagnose.LogSynced, diagnose.LogClientReady}
	starting = append([]diagnose.LogKind{diagnose.LogRejoin, diagnose.LogCoordinatorFound, diagnose.LogSoftwareVersion, diagnose.LogHeartbeatOK, diagnose.LogNewMember, diagnose.LogManualAssign}, ready...)
)

var normalStart = rule{
	class: diagnose.Quiet, of: ready, headline: "These lines show a normal start", urgency: diagnose.NothingToDo,
	says:    "The client got through, and none of its lines is an error, whatever its level.",
	decides: "the group's lag, if records still seem to be missing",
}

// NormalStart is the answer for a log with nothing but the lines of a start, each join of which succeeded soon.
func (s *Log) NormalStart() []diagnose.Finding {
	c := s.selectAskedLines()
	r := normalStart
	c.Subject = "log"
	unusual := c.Where(func(f diagnose.LogFinding) bool {
		if cause := logs.FindCause(f); cause != nil && cause.AtStart && f.By != "broker" {
			return f.Last.Sub(f.First) > sameEvent
		}
		return !slices.Contains(starting, f.Kind) || (f.Kind == diagnose.LogRejoin && !c.joinedAfter(f))
	})

	// Starts that are minutes apart may be those of a crash loop.
	if len(unusual.at) > 0 || c.measureDuration(ready...) > 2*sameEvent {
		return nil
	}

	if c.Has(diagnose.LogNoOffset) {
		r.urgency = diagnose.CanWait
		r.beside = []diagnose.LogKind{diagnose.LogNoOffset}
		r.says += " The group had no committed offset: it is new, or its offsets have expired."
		r.decides = "whether the group is new; if not, where auto.offset.reset has put it"
	}

	return c.applyFirstRule([]rule{r})
}

// joinedAfter says that the client of a line that began to join succeeded soon after its last attempt.
func (c Scope) joinedAfter(join diagnose.LogFinding) bool {
	return join.Last.Sub(join.First) <= sameEvent && c.Where(func(f diagnose.LogFinding) bool {
		later := f.Last.After(join.Last) || (f.Last.Equal(join.Last) && (f.Line > join.Line || f.Count > 1))
		mayBeOwn := (f.Client == join.Client || f.Client == "") && !f.IsFromOtherProcess(join)
		return later && mayBeOwn && f.Last.Sub(join.Last) <= sameEvent
	}).Has(diagnose.LogJoined, diagnose.LogSynced)
}
