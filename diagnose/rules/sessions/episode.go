package sessions

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// episode is a run of session errors that no restart explains. Thrashing is silent between its waves and while its
// broker restarts, so only a longer quiet ends one. The zero value is no episode.
type episode struct {
	// steps are the errors, or the evictions of a broker whose errors aren't exported.
	steps []facts.Step
	// previousEnd is the end of the episode before it, and zero without one.
	previousEnd time.Time
	// takeover is set if the errors came with other brokers' partitions, and the broker's own consumers fit.
	takeover *takeover
	// over says that it was measured to have ended.
	over bool
}

// findLastEpisode returns the last episode that reaches into the window. It includes the steps from before the window,
// because an episode's beginning tells its cause.
func findLastEpisode(broker *facts.Broker) episode {
	last := episode{steps: listSustainedErrors(broker)}
	if !exportsErrors(broker) {
		last.steps = broker.Counter(diagnose.SignalEvictions).Within(time.Time{}, broker.Facts.At())
	}

	if len(last.steps) == 0 || !last.end().After(broker.Facts.CacheFrom()) {
		return episode{}
	}

	// The steps before the newest long quiet belong to earlier episodes.
	for i := len(last.steps) - 1; i > 0; i-- {
		if measureGap(broker, last.steps[i-1], last.steps[i]) >= quietToEnd(broker) {
			last.previousEnd = last.steps[i-1].At
			last.steps = last.steps[i:]
			break
		}
	}

	last.takeover = findCausingTakeover(broker, last.steps)

	quietFrom := last.end()
	if last.takeover != nil && !last.takeover.isOngoing() {
		quietFrom = timeline.Later(quietFrom, last.takeover.to)
	}
	last.over = isQuietSince(broker, quietFrom)

	return last
}

// end is the last scrape that showed the episode.
func (e episode) end() time.Time { return e.steps[len(e.steps)-1].At }

// beganBefore reports whether the episode has a step from before that moment.
func (e episode) beganBefore(t time.Time) bool { return len(e.steps) > 0 && e.steps[0].At.Before(t) }

// quietToEnd is how long a cache must be quiet to end an episode: two waves, and the scrape that would show the second.
func quietToEnd(broker *facts.Broker) time.Duration {
	return 2*broker.Facts.Wave() + broker.Scrapes.Every
}

// isQuietSince reports whether the scrapes since the last sign of a trouble are enough to call it over. A restarted
// broker has no clients until its leaders return, so the time before that doesn't count.
func isQuietSince(broker *facts.Broker, lastSign time.Time) bool {
	quietFrom := lastSign
	if broker.Start.After(lastSign) {
		if awaitsLeaders(broker) {
			return false
		}
		quietFrom = findLeadersReturn(broker)
	}

	return broker.Scrapes.Last().Sub(quietFrom) >= quietToEnd(broker)
}

// measureGap returns the quiet between two steps, counted from the return of the leaders if a restart lies between
// them.
func measureGap(broker *facts.Broker, before, after facts.Step) time.Duration {
	if _, restarted := broker.Scrapes.StartIn(before.At, after.At); restarted {
		return after.From.Sub(findLeadersReturn(broker))
	}
	return after.From.Sub(before.At)
}

// markAsOver puts an outcome into the past tense. lastSign is the last scrape that showed the trouble.
func markAsOver(broker *facts.Broker, outcome *diagnose.Outcome, lastSign time.Time) {
	quiet := broker.Scrapes.Last().Sub(lastSign)

	outcome.Headline = outcome.Past
	outcome.Summary = "It ended at " + say.Clock(lastSign) + ", and hasn't come back in the " + say.Ago(quiet) + " since."
	outcome.Urgency = diagnose.NothingToDo
	outcome.Provisional = false
	outcome.NextCheckSeconds = 0
	outcome.Facts = append(outcome.Facts, diagnose.FactYes("over", true))
}

// overFact declares the fact that markAsOver adds.
func overFact() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "over",
		Unit:     diagnose.UnitText,
		Meaning:  "yes, where it was measured to have ended",
		Optional: true,
	}
}

// coversOnItsBroker reports whether a finding on a cache accounts for another one. It is the Covers of these classes.
func coversOnItsBroker(_ *facts.Facts, cause, effect diagnose.Finding) bool {
	switch {
	case cause.Subject != effect.Subject:
		return false
	case cause.IsOver() && !effect.IsOver():
		// What has ended explains nothing that goes on, except the cleanup of the sessions that it left.
		return effect.Class == dead && !effect.Urgency.Exceeds(diagnose.UrgencyUnknown)
	case !cause.Urgency.Exceeds(diagnose.UrgencyUnknown) && effect.Class == nearLimit:
		// A harmless cause doesn't hide the warning that slots run out.
		return false
	default:
		// No rarer cause takes the place of a cache that the demand shows to be too small.
		return IsTooSmall(cause) || !IsTooSmall(effect)
	}
}
