package health

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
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
	"NOT_LEADER_OR_FOLLOWER":     LeaderMoved,
	"NOT_LEADER_FOR_PARTITION":   LeaderMoved,
	"LEADER_NOT_AVAILABLE":       LeaderMoved,
	"REPLICA_NOT_AVAILABLE":      LeaderMoved,
	"FENCED_LEADER_EPOCH":        LeaderMoved,
	"UNKNOWN_LEADER_EPOCH":       LeaderMoved,
	"OFFSET_NOT_AVAILABLE":       LeaderMoved,
	"NOT_COORDINATOR":            CoordinatorMoved,
	"UNKNOWN_TOPIC_OR_PARTITION": TopicChanged,
	"UNKNOWN_TOPIC_ID":           TopicChanged,
	"OFFSET_OUT_OF_RANGE":        OffsetReset,
	"UNSTABLE_OFFSET_COMMIT":     TransactionEnds,
}

// excuseLasts outlasts a client's refresh of its metadata, and a transaction's default timeout.
const excuseLasts = 3 * time.Minute

// HasExcuse reports whether an error is routine only for a moment.
func HasExcuse(request, code string) bool {
	excuse := excuses[code]
	if excuse == TransactionEnds {
		return true // even in a lookup, because monitoring doesn't ask for stable offsets
	}

	return excuse != "" && !isLookup(request)
}

// LastingError is a routine error that has outlasted its excuse.
type LastingError struct {
	RequestFailure
	Excuse Excuse
	// IsOlder says that it began before the samples, AfterMove that it began as the broker's leaders changed.
	IsOlder, AfterMove bool
}

// ListLastingErrors returns a broker's lasting errors, the most frequent first.
func ListLastingErrors(broker *facts.Broker) (out []LastingError) {
	for _, errs := range listErrorCounters(broker) {
		if !HasExcuse(errs.Request, errs.Error) || !broker.Fresh() || !keepsRising(broker, errs.Counter) {
			continue
		}

		moves := listLeaderMoves(broker)

		lasting := describeLastingError(broker, errs, moves)
		if !lasting.isFrequent() || isStillExcused(broker, lasting) {
			continue
		}

		if hasOutlastedExcuse(lasting, moves, findLastReturn(broker.Facts), errs.Counter.Last) {
			out = append(out, lasting)
		}
	}

	slices.SortStableFunc(out, func(a, b LastingError) int { return cmp.Compare(b.PerMinute, a.PerMinute) })

	return out
}

// describeLastingError sums up the last run of a counter that keeps rising.
func describeLastingError(broker *facts.Broker, errs RequestErrors, leaderMoves []time.Time) LastingError {
	run := findLastRun(broker, errs.Counter)

	sign := diagnose.Sign{
		Kind:      diagnose.SignRequestErrors,
		Request:   errs.Request,
		Error:     errs.Error,
		Since:     run[0].At,
		Count:     int(facts.Total(run)),
		PerMinute: measureRecentRate(broker, errs.Counter),
	}

	firstScrape := broker.Scrapes.Times[0]
	isOlder := run[0].From.Sub(firstScrape) < time.Minute && !errs.Counter.Since.Before(firstScrape)

	afterMove := slices.ContainsFunc(leaderMoves, func(at time.Time) bool {
		return at.Sub(sign.Since).Abs() <= time.Minute+broker.Scrapes.Every
	})

	return LastingError{
		RequestFailure: RequestFailure{Sign: sign, Signal: errs.Signal},
		Excuse:         excuses[errs.Error],
		IsOlder:        isOlder,
		AfterMove:      afterMove,
	}
}

// isFrequent leaves out forgotten clients: many ask for a deleted topic for months. A rejected write counts sooner, as
// it may be lost.
func (e LastingError) isFrequent() bool {
	switch e.Request {
	case "Metadata":
		return !e.IsOlder && e.PerMinute >= newErrorsPerMinute
	case "Produce":
		return e.PerMinute >= newErrorsPerMinute
	}

	return e.PerMinute >= steadyErrorsPerMinute
}

// findLastRun returns a counter's last steps that follow each other without a pause. The counter must have some.
func findLastRun(broker *facts.Broker, counter facts.Counter) []facts.Step {
	longestPause := max(time.Minute, broker.Scrapes.Every)
	steps := counter.Steps

	first := len(steps) - 1
	for first > 0 && steps[first].From.Sub(steps[first-1].At) <= longestPause {
		first--
	}

	return steps[first:]
}

// listLeaderMoves returns when the number of a broker's leaders changed, as it also does with a topic that comes or goes.
func listLeaderMoves(broker *facts.Broker) (moves []time.Time) {
	leaders := broker.Gauge(diagnose.SignalLeaders)
	for i := 1; i < len(leaders); i++ {
		if leaders[i].V != leaders[i-1].V {
			moves = append(moves, leaders[i].T)
		}
	}

	return moves
}

// findLastReturn returns when any broker last started or came back.
func findLastReturn(f *facts.Facts) (last time.Time) {
	for _, broker := range f.Brokers {
		last = timeline.Later(last, broker.Start)
	}

	for _, returns := range f.Evidence.Basics.Returns {
		for _, at := range returns.At {
			last = timeline.Later(last, at)
		}
	}

	return last
}

// isStillExcused reports whether the cluster is in a state in which healthy clients keep getting the error.
func isStillExcused(broker *facts.Broker, lasting LastingError) bool {
	basics := broker.Facts.Evidence.Basics

	mayLackLeaders := !basics.Partitions.Usable() || basics.Partitions.Leaderless+len(basics.Silent) > 0
	mayBeFollowers := lasting.Request == "Fetch" && basics.Partitions.UnderReplicated > 0 // they fetch too

	return mayLackLeaders || basics.NoCoordinator != nil || mayBeFollowers
}

// hasOutlastedExcuse reports whether the error went on for long enough without a new excuse. An excuse that comes
// later doesn't make it harmless again.
func hasOutlastedExcuse(lasting LastingError, leaderMoves []time.Time, lastReturn, until time.Time) bool {
	if lasting.Excuse == OffsetReset || lasting.Excuse == TransactionEnds {
		leaderMoves = nil // they don't excuse these errors
	}

	lastExcuse := timeline.Later(lasting.Since, lastReturn)

	for _, move := range leaderMoves {
		if move.Sub(lastExcuse) >= excuseLasts {
			return true
		}

		lastExcuse = timeline.Later(lastExcuse, move)
	}

	return until.Sub(lastExcuse) >= excuseLasts
}
