package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// routineErrors are how the protocol steers healthy clients, or are measured better
// elsewhere. Every other code counts, those of future Kafka releases too.
var routineErrors = slices.Concat(groupStateErrors, sessionErrors, []string{
	// Leaders and coordinators move; the partitions show when none is left.
	"NOT_LEADER_OR_FOLLOWER", "NOT_LEADER_FOR_PARTITION", "LEADER_NOT_AVAILABLE", "REPLICA_NOT_AVAILABLE",
	"FENCED_LEADER_EPOCH", "UNKNOWN_LEADER_EPOCH", "OFFSET_NOT_AVAILABLE", "NOT_COORDINATOR", "NOT_CONTROLLER",
	"ELECTION_NOT_NEEDED", "REBOOTSTRAP_REQUIRED",
	// Retries of idempotent and transactional clients.
	"CONCURRENT_TRANSACTIONS", "UNSTABLE_OFFSET_COMMIT", "DUPLICATE_SEQUENCE_NUMBER", "UNKNOWN_PRODUCER_ID",
	// Clients ask for deleted topics, and create those that exist.
	"UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_ID", "TOPIC_ALREADY_EXISTS",
})

// groupStateErrors tell what a group's own membership and offsets show better.
var groupStateErrors = []string{
	"MEMBER_ID_REQUIRED", "REBALANCE_IN_PROGRESS", "UNKNOWN_MEMBER_ID", "ILLEGAL_GENERATION",
	"FENCED_MEMBER_EPOCH", "STALE_MEMBER_EPOCH", "FENCED_INSTANCE_ID", "UNRELEASED_INSTANCE_ID",
	"GROUP_ID_NOT_FOUND", "OFFSET_OUT_OF_RANGE", "OFFSET_MOVED_TO_TIERED_STORAGE",
}

// sessionErrors make the client open a new session, and it loses nothing.
var sessionErrors = []string{
	"FETCH_SESSION_ID_NOT_FOUND", "INVALID_FETCH_SESSION_EPOCH", "FETCH_SESSION_TOPIC_ID_ERROR",
	"SHARE_SESSION_NOT_FOUND", "INVALID_SHARE_SESSION_EPOCH",
}

// lookups are parts of the names of requests that monitoring sends, this program too.
// When they fail no record is held up.
var lookups = []string{"Describe", "List", "ApiVersions", "OffsetFetch", "Telemetry"}

// Failed logins never reach the request metrics. They are reported under these names.
const (
	LoginRequest = "Login"
	LoginError   = "AUTHENTICATION_FAILED"
)

const (
	// Errors go on when they came in each of the last failingSpans spans, which a
	// failover's burst doesn't.
	failingSpan  = 30 * time.Second
	failingSpans = 3

	// Clients retry about once a second (retry.backoff.max.ms, reconnect.backoff.max.ms). Errors that are much
	// rarer, and no more frequent than before, come from a probe or a forgotten script.
	newErrorsPerMinute    = 5
	steadyErrorsPerMinute = 30
)

// RequestErrors is one error code of one request type on a broker.
type RequestErrors struct {
	Signal         diagnose.Signal
	Request, Error string
	Counter        facts.Counter
}

// RequestFailure is a counter that stands out.
type RequestFailure struct {
	diagnose.Sign
	Signal diagnose.Signal
	// LastRise is the last scrape that showed new errors. Only [ListErrorsBeginning] sets it.
	LastRise time.Time
}

// listErrorCounters returns a broker's failed logins, and one counter for each pair of request and error.
func listErrorCounters(broker *facts.Broker) []RequestErrors {
	counters := []RequestErrors{{
		Signal:  diagnose.SignalFailedLogins,
		Request: LoginRequest,
		Error:   LoginError,
		Counter: broker.Counter(diagnose.SignalFailedLogins),
	}}

	for _, signal := range []diagnose.Signal{diagnose.SignalWritesRefused, diagnose.SignalRequestErrors} {
		for _, series := range broker.Signals[signal].Series {
			// The selector of refused writes fixes the request, so their series lack that label.
			request := cmp.Or(series.Labels["request"], "Produce")
			code := series.Labels["error"]

			isListed := slices.ContainsFunc(counters, func(listed RequestErrors) bool {
				return listed.Request == request && listed.Error == code
			})
			if isListed || code == "NONE" {
				continue
			}

			counter := broker.CounterWhere(signal, func(other diagnose.Series) bool {
				return other.Labels["request"] == series.Labels["request"] && other.Labels["error"] == code
			})

			counters = append(counters, RequestErrors{Signal: signal, Request: request, Error: code, Counter: counter})
		}
	}

	return counters
}

// IsRoutineError says that healthy clients get this error too.
func IsRoutineError(code string) bool { return slices.Contains(routineErrors, code) }

// isOwnRead says that the errors may come from our own reads of __consumer_offsets.
func isOwnRead(f *facts.Facts, request, code string) bool {
	if request != "Fetch" || code != "TOPIC_AUTHORIZATION_FAILED" {
		return false
	}

	return slices.ContainsFunc(f.Evidence.Groups, func(g diagnose.Group) bool {
		return g.History.Status == diagnose.StatusForbidden
	})
}

func isLookup(request string) bool {
	return slices.ContainsFunc(lookups, func(part string) bool { return strings.Contains(request, part) })
}

func isRoutine(f *facts.Facts, request, code string) bool {
	return isOwnRead(f, request, code) || IsRoutineError(code) || isLookup(request)
}

// FailingRequests are the broker's errors that need a person, the worst first.
func FailingRequests(broker *facts.Broker) []RequestFailure {
	var failures []RequestFailure

	for _, errs := range listErrorCounters(broker) {
		if isRoutine(broker.Facts, errs.Request, errs.Error) {
			continue
		}

		if sign, matters := measureRequestErrors(broker, errs); matters {
			failures = append(failures, RequestFailure{Sign: sign, Signal: errs.Signal})
		}
	}

	slices.SortStableFunc(failures, func(a, b RequestFailure) int {
		return cmp.Or(diagnose.ByUrgency(a.Urgency, b.Urgency), cmp.Compare(b.Count, a.Count))
	})

	return failures
}

// findFailingSpan returns failingSpan, or the time between a broker's scrapes where that is longer.
func findFailingSpan(broker *facts.Broker) time.Duration {
	return max(failingSpan, broker.Scrapes.Every)
}

// keepsRising says that a counter rose in each of the last spans.
func keepsRising(broker *facts.Broker, counter facts.Counter) bool {
	span := findFailingSpan(broker)

	for i := range time.Duration(failingSpans) {
		// Half a scrape keeps jitter from moving a sample into the neighbouring span.
		end := counter.Last.Add(broker.Scrapes.Every/2 - i*span)
		if counter.Increase(end.Add(-span), end) == 0 {
			return false
		}
	}

	return true
}

// measureRecentRate returns by how much a counter rose a minute over the last spans.
func measureRecentRate(broker *facts.Broker, counter facts.Counter) float64 {
	recent := failingSpans * findFailingSpan(broker)
	return counter.Increase(counter.Last.Add(-recent), counter.Last) / recent.Minutes()
}

// measureRequestErrors sums up a counter's errors in the window, and reports whether they need a person.
func measureRequestErrors(broker *facts.Broker, errs RequestErrors) (_ diagnose.Sign, matters bool) {
	f := broker.Facts
	counter := errs.Counter

	steps := counter.Within(f.From(), f.At())
	if len(steps) == 0 {
		return diagnose.Sign{}, false
	}

	sign := diagnose.Sign{
		Kind:      diagnose.SignRequestErrors,
		State:     diagnose.Unhealthy,
		Urgency:   diagnose.Today,
		Request:   errs.Request,
		Error:     errs.Error,
		Since:     steps[0].At,
		Count:     int(facts.Total(steps)),
		PerMinute: measureRecentRate(broker, counter),
	}

	if errs.Signal == diagnose.SignalWritesRefused {
		return sign, true // even one may be a lost record
	}

	if !keepsRising(broker, counter) {
		return sign, false
	}

	// Errors aren't new if they came at least half as often before the window.
	beforeWindow := f.From().Sub(broker.Scrapes.Times[0])
	hasPast := beforeWindow >= failingSpans*findFailingSpan(broker)

	if hasPast && 2*counter.Increase(time.Time{}, f.From())/beforeWindow.Minutes() >= sign.PerMinute {
		sign.Since = counter.Steps[0].At
		return sign, broker.Fresh() && sign.PerMinute >= steadyErrorsPerMinute
	}

	return sign, broker.Fresh() && sign.PerMinute >= newErrorsPerMinute
}

// ListErrorsBeginning lists a broker's errors that began within a minute of a moment, after minutes that were seen
// without any.
func ListErrorsBeginning(broker *facts.Broker, at time.Time) (out []RequestFailure) {
	const (
		near  = time.Minute
		quiet = 3 * time.Minute
	)

	quietFrom := at.Add(-quiet)

	for _, errs := range listErrorCounters(broker) {
		steps := errs.Counter.Within(quietFrom, broker.Facts.At())
		if len(steps) == 0 || isRoutine(broker.Facts, errs.Request, errs.Error) {
			continue
		}

		wasQuietSeen := !broker.Scrapes.Times[0].After(quietFrom)
		beganThen := steps[0].At.Sub(at).Abs() <= near+broker.Scrapes.Every

		if wasQuietSeen && beganThen {
			sign := diagnose.Sign{Request: errs.Request, Error: errs.Error, Since: steps[0].At, Count: int(facts.Total(steps))}
			out = append(out, RequestFailure{Sign: sign, Signal: errs.Signal, LastRise: steps[len(steps)-1].At})
		}
	}

	return out
}
