package sessions

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// episode is a run of session errors that no restart explains. Thrashing is silent between its waves and while its
// broker restarts, so only a longer quiet ends one. The zero value is no episode.
type episode struct {
	// steps are the errors, or the evictions of a broker whose errors aren't exported.
	steps []facts.Step
	// from is the end of the episode before it, and zero without one.
	from time.Time
	// takeover is set if the errors came with other brokers' partitions, and the broker's own consumers fit.
	takeover *takeover
	// over says that it was measured to have ended.
	over bool
}

// findLastEpisode returns the last episode that reaches into the window. Its beginning may be older, and tells its cause.
func findLastEpisode(b *facts.Broker) episode {
	last := episode{steps: listSustainedErrors(b)}
	if !countsErrors(b) {
		last.steps = b.Counter(diagnose.SignalEvictions).Within(time.Time{}, b.Facts.At())
	}

	if len(last.steps) == 0 || !last.end().After(b.Facts.CacheFrom()) {
		return episode{}
	}

	for i := len(last.steps) - 1; i > 0; i-- {
		if measureGap(b, last.steps[i-1], last.steps[i]) >= quietToEnd(b) {
			last.from = last.steps[i-1].At
			last.steps = last.steps[i:]
			break
		}
	}

	last.takeover = findCausingTakeover(b, last.steps)
	if t := last.takeover; t != nil && !t.to.IsZero() {
		last.over = isQuietSince(b, facts.Latest(last.end(), t.to))
	} else {
		last.over = isQuietSince(b, last.end())
	}

	return last
}

// end is the last scrape that showed it.
func (e episode) end() time.Time { return e.steps[len(e.steps)-1].At }

// beganBefore reports whether the episode has a step from before that moment.
func (e episode) beganBefore(t time.Time) bool { return len(e.steps) > 0 && e.steps[0].At.Before(t) }

// countsErrors reports whether the broker's exporter has its request errors.
func countsErrors(b *facts.Broker) bool { return b.Counter(diagnose.SignalErrors70).Known }

// quietToEnd is how long a cache must be quiet to end an episode: two waves, and the scrape that would show the second.
func quietToEnd(b *facts.Broker) time.Duration { return 2*b.Facts.Wave() + b.Scrapes.Every }

// isQuietSince reports whether the scrapes since the last sign of a trouble are enough to call it over. A restarted broker
// has no clients until its leaders return, so the time before that doesn't count.
func isQuietSince(b *facts.Broker, lastSign time.Time) bool {
	if b.Start.After(lastSign) {
		if awaitsLeaders(b) {
			return false
		}
		lastSign = findLeadersReturn(b)
	}
	return b.Scrapes.Last().Sub(lastSign) >= quietToEnd(b)
}

// measureGap returns the quiet between two steps, counted from the return of the leaders if a restart lies between them.
func measureGap(b *facts.Broker, before, after facts.Step) time.Duration {
	if _, restarted := b.Scrapes.StartIn(before.At, after.At); restarted {
		return after.From.Sub(findLeadersReturn(b))
	}
	return after.From.Sub(before.At)
}

// takeoverShare is the share of an episode's errors that must come during takeovers for these to be its cause.
const takeoverShare = 0.9

// findCausingTakeover returns the last of the takeovers that account for the errors, or nil if they don't.
func findCausingTakeover(b *facts.Broker, errors []facts.Step) *takeover {
	if !fitsOwnConsumers(b) {
		return nil
	}

	takeovers := listTakeovers(b)
	slack := 2*b.Scrapes.Every + b.Facts.PollGap()
	var last *takeover
	during := 0.0

	for _, step := range errors {
		if i := slices.IndexFunc(takeovers, func(t takeover) bool { return t.covers(step, slack) }); i >= 0 {
			last = &takeovers[i]
			during += step.N
		}
	}

	if during < takeoverShare*facts.Total(errors) {
		return nil
	}

	return last
}

// tellAsOver puts an outcome into the past tense. lastSign is the last scrape that showed the trouble.
func tellAsOver(b *facts.Broker, o *diagnose.Outcome, lastSign time.Time) {
	quiet := b.Scrapes.Last().Sub(lastSign)

	o.Headline = o.Past
	o.Summary = "It ended at " + say.Clock(lastSign) + ", and hasn't come back in the " + say.Ago(quiet) + " since."
	o.Urgency = diagnose.NothingToDo
	o.Provisional = false
	o.NextLookSeconds = 0
	o.Facts = append(o.Facts, diagnose.FactYes("over", true))
}

// overFact is what tellAsOver provides.
func overFact() diagnose.FactSpec {
	return diagnose.FactSpec{Name: "over", Unit: diagnose.UnitText, Meaning: "yes, where it was measured to have ended", Optional: true}
}

// coversOnItsBroker is the Covers of the cache's classes. What has ended explains nothing that goes on, but for the cleanup
// of the sessions that it left. No rarer cause takes the place of a cache that the demand shows to be too small.
func coversOnItsBroker(_ *facts.Facts, cause, effect diagnose.Finding) bool {
	switch {
	case cause.Subject != effect.Subject:
		return false
	case cause.IsOver() && !effect.IsOver():
		return effect.Class == dead && effect.Urgency == diagnose.NothingToDo
	case cause.Urgency == diagnose.NothingToDo && effect.Class == nearLimit:
		return false
	default:
		return IsTooSmall(cause) || !IsTooSmall(effect)
	}
}
