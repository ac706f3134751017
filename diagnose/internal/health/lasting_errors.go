package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Excuse is the event after which healthy clients get a routine error, for the moment that they take to learn of it.
type Excuse string

// The excuses.
const (
	LeaderMoved      Excuse = "leader moved"
	CoordinatorMoved Excuse = "coordinator moved"
	TopicChanged     Excuse = "topic created or deleted"
	OffsetReset      Excuse = "offset reset"
	TransactionEnds  Excuse = "transaction ends"
)

// excuses has the routine errors that no healthy client gets for long. The others come with every transaction or rebalance.
var excuses = map[string]Excuse{
	"NOT_LEADER_OR_FOLLOWER": LeaderMoved, "NOT_LEADER_FOR_PARTITION": LeaderMoved, "LEADER_NOT_AVAILABLE": LeaderMoved, "REPLICA_NOT_AVAILABLE": LeaderMoved,
	"FENCED_LEADER_EPOCH": LeaderMoved, "UNKNOWN_LEADER_EPOCH": LeaderMoved, "OFFSET_NOT_AVAILABLE": LeaderMoved,
	"NOT_COORDINATOR":            CoordinatorMoved,
	"UNKNOWN_TOPIC_OR_PARTITION": TopicChanged, "UNKNOWN_TOPIC_ID": TopicChanged,
	"OFFSET_OUT_OF_RANGE":    OffsetReset,
	"UNSTABLE_OFFSET_COMMIT": TransactionEnds,
}

// excuseLasts outlasts a client's refresh of its metadata, and a transaction's default timeout.
const excuseLasts = 3 * time.Minute

// HasExcuse reports whether an error is routine only for a moment.
func HasExcuse(request, code string) bool {
	isLookup := slices.ContainsFunc(lookups, func(part string) bool { return strings.Contains(request, part) })
	return excuses[code] != "" && (!isLookup || excuses[code] == TransactionEnds) // monitoring doesn't ask for stable offsets
}

// LastingError is a routine error that has outlasted its excuse.
type LastingError struct {
	RequestFailure
	Excuse Excuse
	// IsOlder says that it began before the samples, AfterMove that it began as the broker's leaders changed.
	IsOlder, AfterMove bool
}

// ListLastingErrors returns a broker's, the most frequent first.
func ListLastingErrors(b *facts.Broker) (out []LastingError) {
	for _, e := range listErrorCounters(b) {
		if !HasExcuse(e.Request, e.Error) || !b.Fresh() || !goesOn(b, e.Counter) {
			continue
		}

		run := findLastRun(b, e.Counter)
		recent := failingSpans * max(failingSpan, b.Scrapes.Every)
		x := LastingError{Excuse: excuses[e.Error], IsOlder: run[0].From.Sub(b.Scrapes.Times[0]) < time.Minute && !e.Counter.Since.Before(b.Scrapes.Times[0])}
		x.RequestFailure = RequestFailure{diagnose.Sign{
			Kind: diagnose.SignRequestErrors, Request: e.Request, Error: e.Error, Since: run[0].At, Count: int(facts.Total(run)),
			PerMinute: e.Counter.Increase(e.Counter.Last.Add(-recent), e.Counter.Last) / recent.Minutes(),
		}, e.Signal}

		moves := listLeaderMoves(b)
		x.AfterMove = slices.ContainsFunc(moves, func(at time.Time) bool { return at.Sub(x.Since).Abs() <= time.Minute+b.Scrapes.Every })
		if x.isFrequent() && !isStillExcused(b, x) && hasOutlasted(x, moves, findLastReturn(b.Facts), e.Counter.Last) {
			out = append(out, x)
		}
	}

	slices.SortStableFunc(out, func(x, y LastingError) int { return cmp.Compare(y.PerMinute, x.PerMinute) })
	return out
}

// isFrequent leaves out forgotten clients: many ask for a deleted topic for months. A rejected write counts sooner, as it may be lost.
func (x LastingError) isFrequent() bool {
	switch x.Request {
	case "Metadata":
		return !x.IsOlder && x.PerMinute >= newErrorsPerMinute
	case "Produce":
		return x.PerMinute >= newErrorsPerMinute
	}
	return x.PerMinute >= steadyErrorsPerMinute
}

// findLastRun returns the counter's last steps that follow each other without a pause. It must have some.
func findLastRun(b *facts.Broker, c facts.Counter) []facts.Step {
	i := len(c.Steps) - 1
	for i > 0 && c.Steps[i].From.Sub(c.Steps[i-1].At) <= max(time.Minute, b.Scrapes.Every) {
		i--
	}
	return c.Steps[i:]
}

// listLeaderMoves returns when the number of a broker's leaders changed, as it also does with a topic that comes or goes.
func listLeaderMoves(b *facts.Broker) (moves []time.Time) {
	leaders := b.Gauge(diagnose.SignalLeaders)
	for i := 1; i < len(leaders); i++ {
		if leaders[i].V != leaders[i-1].V {
			moves = append(moves, leaders[i].T)
		}
	}
	return moves
}

// findLastReturn returns when any broker last started or came back.
func findLastReturn(f *facts.Facts) (at time.Time) {
	for _, b := range f.Brokers {
		at = facts.Latest(at, b.Start)
	}

	for _, r := range f.Evidence.Basics.Returns {
		for _, back := range r.At {
			at = facts.Latest(at, back)
		}
	}

	return at
}

// isStillExcused reports whether the cluster is in a state in which healthy clients keep getting the error.
func isStillExcused(b *facts.Broker, x LastingError) bool {
	basics := b.Facts.Evidence.Basics
	lacksLeaders := !basics.Partitions.Usable() || basics.Partitions.Leaderless+len(basics.Silent) > 0 || basics.NoCoordinator != nil
	return lacksLeaders || (x.Request == "Fetch" && basics.Partitions.UnderReplicated > 0) // followers fetch too
}

// hasOutlasted reports whether the error went on for long enough without a new excuse. One that comes later doesn't make it harmless again.
func hasOutlasted(x LastingError, moves []time.Time, returned, until time.Time) bool {
	from := facts.Latest(x.Since, returned)
	if x.Excuse == OffsetReset || x.Excuse == TransactionEnds {
		moves = nil
	}

	for _, at := range append(slices.Clone(moves), until) {
		if at.Sub(from) >= excuseLasts {
			return true
		}
		from = facts.Latest(from, at)
	}

	return false
}
