package sessions

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A client gets FETCH_SESSION_ID_NOT_FOUND once for each session that it has lost. This file tells what the session
// was lost to: an eviction, the broker's restart, or nothing that can be seen.

// Kafka's names for errors 70 and 71.
const (
	notFound   = "FETCH_SESSION_ID_NOT_FOUND"
	wrongEpoch = "INVALID_FETCH_SESSION_EPOCH"
)

// maxErrorDelay is how long it may take until the metrics show the error for a lost session: a slow client's next
// fetch, and two scrapes.
func maxErrorDelay(broker *facts.Broker) time.Duration {
	return 2*broker.Scrapes.Every + broker.Facts.PollGap()
}

// listSustainedErrors returns the errors that no restart explains, as far back as the samples reach. A restart gives a
// client one error at most, so if there are more it explains none.
func listSustainedErrors(broker *facts.Broker) []facts.Step {
	all := broker.Counter(diagnose.SignalErrors70).Within(time.Time{}, broker.Facts.At())
	if _, tooMany := hasMoreErrorsThanClients(broker); tooMany {
		return all
	}

	var sustained []facts.Step
	for _, step := range all {
		if belongsToRestart(broker, step) {
			// Of the errors that came with a restart, only those of evicted clients remain.
			step.N = countErrorsFromEvictions(broker)[step.At]
		}
		if step.N > 0 {
			sustained = append(sustained, step)
		}
	}

	return sustained
}

// belongsToRestart reports whether a scrape's errors came with a restart: this process's, or an earlier one's in a
// series of restarts.
func belongsToRestart(broker *facts.Broker, step facts.Step) bool {
	delay := maxErrorDelay(broker)
	start := broker.Scrapes.StartBy(step.At)
	if start.IsZero() || step.At.After(start.Add(broker.Facts.Grace()+delay)) {
		return false
	}

	// Where leaders aren't exported, the first error stands for their return.
	if !broker.Leaders.Known {
		firstError := findFirstError(broker, start)
		return !step.At.After(firstError.Add(delay))
	}

	cameWithLeaders := broker.Leaders.Explains(step, broker.Scrapes.Every, broker.Facts.PollGap())
	return cameWithLeaders || cameFromSlowClients(broker, step, start)
}

// cameFromSlowClients reports whether a scrape's errors fit clients that fetch seldom, and so find out late that the
// restart took their session (measured: 75 s for a burst of consumers that fetch every 20 s). Each session of the
// former process gives one error at most.
func cameFromSlowClients(broker *facts.Broker, step facts.Step, start time.Time) bool {
	soonAfterStart := step.At.Before(start.Add(broker.Facts.Wave()))
	soonAfterLeaders := broker.Leaders.Explains(step, broker.Scrapes.Every, broker.Facts.Wave())
	if !soonAfterStart && !soonAfterLeaders {
		return false
	}

	errorsSoFar := broker.Counter(diagnose.SignalErrors70).Within(start, step.At)
	sessionsBeforeStart := findPeakSessions(broker, time.Time{}, start)

	return countErrorsWithoutEviction(broker, errorsSoFar) <= sessionsBeforeStart
}

// findFirstError returns when the first error after a start was seen.
func findFirstError(broker *facts.Broker, start time.Time) time.Time {
	for _, step := range broker.Counter(diagnose.SignalErrors70).Steps {
		if step.At.After(start) {
			return step.At
		}
	}
	return time.Time{}
}

// countErrorsWithoutEviction counts those of the errors that no eviction explains.
func countErrorsWithoutEviction(broker *facts.Broker, errors []facts.Step) float64 {
	n := 0.0
	for _, step := range errors {
		n += step.N - countErrorsFromEvictions(broker)[step.At]
	}
	return n
}

// countErrorsFromEvictions counts, by scrape, the errors that an eviction explains. An evicted client gets the error
// with its next fetch, so errors are matched to evictions in order. The result is cached on the broker.
func countErrorsFromEvictions(broker *facts.Broker) map[time.Time]float64 {
	if broker.Evicted != nil {
		return broker.Evicted
	}

	explained := map[time.Time]float64{}
	unmatched := slices.Clone(broker.Counter(diagnose.SignalEvictions).Steps)

	for _, errors := range broker.Counter(diagnose.SignalErrors70).Steps {
		// The client of a session in use fetches at least once in a wave. So an older eviction explains no error, and
		// neither does one of an earlier process.
		oldest := timeline.Later(errors.From.Add(-broker.Facts.Wave()), broker.Scrapes.StartBy(errors.At))
		unmatched = slices.DeleteFunc(unmatched, func(evictions facts.Step) bool {
			return evictions.N == 0 || evictions.At.Before(oldest)
		})

		for i := 0; i < len(unmatched) && unmatched[i].From.Before(errors.At); i++ {
			matched := min(errors.N-explained[errors.At], unmatched[i].N)
			explained[errors.At] += matched
			unmatched[i].N -= matched
		}
	}

	broker.Evicted = explained
	return explained
}
