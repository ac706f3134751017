package sessions

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// A client gets FETCH_SESSION_ID_NOT_FOUND once for each session that it has lost. This file tells what the session
// was lost to: an eviction, the broker's restart, or nothing that can be seen.

// listSustainedErrors returns the errors that no restart explains, as far back as the samples reach. A restart gives a
// client one error at most, so if there are more it explains none.
func listSustainedErrors(b *facts.Broker) []facts.Step {
	all := b.Counter(diagnose.SignalErrors70).Within(time.Time{}, b.Facts.At())
	if _, many := hasMoreErrorsThanClients(b); many {
		return all
	}

	var sustained []facts.Step
	for _, step := range all {
		if belongsToRestart(b, step) {
			step.N = countErrorsFromEvictions(b)[step.At]
		}
		if step.N > 0 {
			sustained = append(sustained, step)
		}
	}

	return sustained
}

// belongsToRestart reports whether a scrape's errors came with a restart: this process's, or an earlier one's in a
// series of restarts.
func belongsToRestart(b *facts.Broker, step facts.Step) bool {
	slack := 2*b.Scrapes.Every + b.Facts.PollGap()
	start := b.Scrapes.StartBy(step.At)
	if start.IsZero() || step.At.After(start.Add(b.Facts.Grace()+slack)) {
		return false
	}

	if !b.Leaders.Known {
		return !step.At.After(findFirstError(b, start).Add(slack))
	}

	return b.Leaders.Explains(step, b.Scrapes.Every, b.Facts.PollGap()) || cameFromSlowClients(b, step, start)
}

// cameFromSlowClients reports whether a scrape's errors fit clients that fetch seldom, and so find out late that the
// restart took their session (measured: 75 s for a burst of consumers that fetch every 20 s). Each session of the
// former process gives one error at most.
func cameFromSlowClients(b *facts.Broker, step facts.Step, start time.Time) bool {
	soonAfterStart := step.At.Before(start.Add(b.Facts.Wave()))
	soonAfterLeaders := b.Leaders.Explains(step, b.Scrapes.Every, b.Facts.Wave())
	if !soonAfterStart && !soonAfterLeaders {
		return false
	}

	soFar := b.Counter(diagnose.SignalErrors70).Within(start, step.At)
	return countErrorsWithoutEviction(b, soFar) <= findPeakSessions(b, time.Time{}, start)
}

// findFirstError returns when the first error after a start was seen.
func findFirstError(b *facts.Broker, start time.Time) time.Time {
	for _, step := range b.Counter(diagnose.SignalErrors70).Steps {
		if step.At.After(start) {
			return step.At
		}
	}
	return time.Time{}
}

// countErrorsWithoutEviction counts those of the errors that no eviction explains.
func countErrorsWithoutEviction(b *facts.Broker, errors []facts.Step) float64 {
	n := 0.0
	for _, step := range errors {
		n += step.N - countErrorsFromEvictions(b)[step.At]
	}
	return n
}

// countErrorsFromEvictions counts, by scrape, the errors that an eviction explains. An evicted client gets the error with
// its next fetch, so errors are matched to evictions in order. The result is cached on the broker.
func countErrorsFromEvictions(b *facts.Broker) map[time.Time]float64 {
	if b.Evicted != nil {
		return b.Evicted
	}

	b.Evicted = map[time.Time]float64{}

	unmatched := slices.Clone(b.Counter(diagnose.SignalEvictions).Steps)
	for _, errors := range b.Counter(diagnose.SignalErrors70).Steps {
		// The broker counts a session as in use if its client fetches once in a wave.
		oldest := facts.Latest(errors.From.Add(-b.Facts.Wave()), b.Scrapes.StartBy(errors.At))
		unmatched = slices.DeleteFunc(unmatched, func(e facts.Step) bool { return e.N == 0 || e.At.Before(oldest) })

		for i := 0; i < len(unmatched) && unmatched[i].From.Before(errors.At); i++ {
			n := min(errors.N-b.Evicted[errors.At], unmatched[i].N)
			b.Evicted[errors.At] += n
			unmatched[i].N -= n
		}
	}

	return b.Evicted
}
