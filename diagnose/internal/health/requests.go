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
	"NOT_LEADER_OR_FOLLOWER", "NOT_LEADER_FOR_PARTITION", "LEADER_NOT_AVAILABLE", "REPLICA_NOT_AVAILABLE", "FENCED_LEADER_EPOCH",
	"UNKNOWN_LEADER_EPOCH", "OFFSET_NOT_AVAILABLE", "NOT_COORDINATOR", "NOT_CONTROLLER", "ELECTION_NOT_NEEDED", "REBOOTSTRAP_REQUIRED",
	// Retries of idempotent and transactional clients.
	"CONCURRENT_TRANSACTIONS", "UNSTABLE_OFFSET_COMMIT", "DUPLICATE_SEQUENCE_NUMBER", "UNKNOWN_PRODUCER_ID",
	// Clients ask for deleted topics, and create those that exist.
	"UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_ID", "TOPIC_ALREADY_EXISTS",
})

// A group's own membership and offsets show better what groupStateErrors tell.
var groupStateErrors = []string{
	"MEMBER_ID_REQUIRED", "REBALANCE_IN_PROGRESS", "UNKNOWN_MEMBER_ID", "ILLEGAL_GENERATION", "FENCED_MEMBER_EPOCH", "STALE_MEMBER_EPOCH",
	"FENCED_INSTANCE_ID", "UNRELEASED_INSTANCE_ID", "GROUP_ID_NOT_FOUND", "OFFSET_OUT_OF_RANGE", "OFFSET_MOVED_TO_TIERED_STORAGE",
}

// After sessionErrors the client opens a new session and loses nothing.
var sessionErrors = []string{
	"FETCH_SESSION_ID_NOT_FOUND", "INVALID_FETCH_SESSION_EPOCH", "FETCH_SESSION_TOPIC_ID_ERROR", "SHARE_SESSION_NOT_FOUND", "INVALID_SHARE_SESSION_EPOCH",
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
	// Clients retry about once a second (retry.backoff.max.ms, reconnect.backoff.max.ms).
	// Much less, and no more than before, is a probe or a forgotten script.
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
}

func listErrorCounters(b *facts.Broker) []RequestErrors {
	out := []RequestErrors{{diagnose.SignalFailedLogins, LoginRequest, LoginError, b.Counter(diagnose.SignalFailedLogins)}}
	for _, signal := range []diagnose.Signal{diagnose.SignalWritesRefused, diagnose.SignalRequestErrors} {
		for _, s := range b.Signals[signal].Series {
			// The selector of refused writes fixes the request, so their series lack that label.
			request := cmp.Or(s.Labels["request"], "Produce")
			code := s.Labels["error"]
			listed := slices.ContainsFunc(out, func(e RequestErrors) bool { return e.Request == request && e.Error == code })

			if listed || code == "NONE" {
				continue
			}

			out = append(out, RequestErrors{signal, request, code, b.CounterWhere(signal, func(x diagnose.Series) bool {
				return x.Labels["request"] == s.Labels["request"] && x.Labels["error"] == code
			})})
		}
	}

	return out
}

// IsRoutineError says that healthy clients get this error too.
func IsRoutineError(code string) bool { return slices.Contains(routineErrors, code) }

// isOwnRead says that the errors may come from our own reads of __consumer_offsets.
func isOwnRead(f *facts.Facts, request, code string) bool {
	return request == "Fetch" && code == "TOPIC_AUTHORIZATION_FAILED" &&
		slices.ContainsFunc(f.Evidence.Groups, func(g diagnose.Group) bool { return g.History.Status == diagnose.StatusForbidden })
}

func isRoutine(f *facts.Facts, request, code string) bool {
	return isOwnRead(f, request, code) || IsRoutineError(code) || slices.ContainsFunc(lookups, func(part string) bool { return strings.Contains(request, part) })
}

// FailingRequests are the broker's errors that need a person, the worst first.
func FailingRequests(b *facts.Broker) []RequestFailure {
	var out []RequestFailure
	for _, e := range listErrorCounters(b) {
		if isRoutine(b.Facts, e.Request, e.Error) {
			continue
		}
		if s, ok := measureRequestErrors(b, e); ok {
			out = append(out, RequestFailure{s, e.Signal})
		}
	}

	slices.SortStableFunc(out, func(x, y RequestFailure) int {
		return cmp.Or(diagnose.ByUrgency(x.Urgency, y.Urgency), cmp.Compare(y.Count, x.Count))
	})

	return out
}

// goesOn says that a counter rose in each of the last spans.
func goesOn(b *facts.Broker, c facts.Counter) bool {
	span := max(failingSpan, b.Scrapes.Every)
	for i := range time.Duration(failingSpans) {
		// Half a scrape keeps jitter from moving a sample into the neighbouring span.
		if end := c.Last.Add(b.Scrapes.Every/2 - i*span); c.Increase(end.Add(-span), end) == 0 {
			return false
		}
	}

	return true
}

func measureRequestErrors(b *facts.Broker, e RequestErrors) (diagnose.Sign, bool) {
	f := b.Facts
	c := e.Counter
	steps := c.Within(f.From(), f.At())

	if len(steps) == 0 {
		return diagnose.Sign{}, false
	}

	recent := failingSpans * max(failingSpan, b.Scrapes.Every)
	s := diagnose.Sign{
		Kind: diagnose.SignRequestErrors, State: diagnose.Unwell, Urgency: diagnose.Today, Request: e.Request, Error: e.Error,
		Since: steps[0].At, Count: int(facts.Total(steps)), PerMinute: c.Increase(c.Last.Add(-recent), c.Last) / recent.Minutes(),
	}

	if e.Signal == diagnose.SignalWritesRefused {
		return s, true // even one may be a lost record
	}
	if !goesOn(b, c) {
		return s, false
	}

	before := f.From().Sub(b.Scrapes.Times[0])
	if before >= recent && 2*c.Increase(time.Time{}, f.From())/before.Minutes() >= s.PerMinute {
		s.Since = c.Steps[0].At
		return s, b.Fresh() && s.PerMinute >= steadyErrorsPerMinute
	}

	return s, b.Fresh() && s.PerMinute >= newErrorsPerMinute
}

// ListErrorsBeginning lists a broker's errors that began within a minute of a moment, after minutes that were seen without any.
func ListErrorsBeginning(b *facts.Broker, at time.Time) (out []RequestFailure) {
	const near, quiet = time.Minute, 3 * time.Minute
	for _, e := range listErrorCounters(b) {
		steps := e.Counter.Within(at.Add(-quiet), b.Facts.At())
		if len(steps) > 0 && !isRoutine(b.Facts, e.Request, e.Error) && !b.Scrapes.Times[0].After(at.Add(-quiet)) && steps[0].At.Sub(at).Abs() <= near+b.Scrapes.Every {
			out = append(out, RequestFailure{diagnose.Sign{Request: e.Request, Error: e.Error, Since: steps[0].At, Count: int(facts.Total(steps))}, e.Signal})
		}
	}

	return out
}
