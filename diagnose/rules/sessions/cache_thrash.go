package sessions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func cacheThrashRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.CacheThrash,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots, diagnose.NeedDemand},
		Conditions: []string{
			"evictions in the window (600 s, never under 360 s); more than 1 % of the slots if the cache refuses clients anyway",
			"errors 70 ÷ evictions ≥ 0.5: live sessions are evicted; any ratio while the demand exceeds the capacity; likely if errors aren't exported",
			"sessions ≥ 95 % of the capacity, or a restart has just emptied a cache that is as small as before",
			"demand > 85 % of the capacity (without it: undecided between this and a routing fault), or the errors came with other brokers' partitions",
			"errors at the return of leadership after a restart are left out",
			"it is over after 240 s and a scrape without an error, counted from the return of the leaders",
		},
		Corroboration: []string{
			"evictions in two 120 s periods or more",
			"demand counted by topology",
			"no sign of a routing fault (REBOOTSTRAP_REQUIRED, NOT_LEADER without elections, error 106)",
			"more evictions in some 120 s than the restart of a follower gives: two for each replica fetcher",
		},
		Source:   "KIP-227; KAFKA-9401; measured: errors = evictions in six runs (159/159, 192/192, 130/130), in waves of 120 s",
		Explains: []diagnose.Class{diagnose.CacheNearLimit, diagnose.CacheSaturated, diagnose.DeadSessionTurnover},
		Provides: append(cacheFacts(),
			diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window, where they are exported", Optional: true},
			diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window"},
			diagnose.FactSpec{Name: "waves", Unit: diagnose.UnitCount, Meaning: "120 s periods with evictions"},
			diagnose.FactSpec{Name: "leaders_left", Unit: diagnose.UnitText, Meaning: "yes, where it came with other brokers' partitions, which have moved back", Optional: true},
			overFact(),
			diagnose.FactSpec{Name: "broker_version", Unit: diagnose.UnitText, Meaning: "the broker's version, where a log names one that evicts sessions in use by mistake", Optional: true},
		),
	}, Judge: func(f *facts.Facts) []diagnose.Outcome { return f.EachCache(judgeThrashing) }, Covers: coversOnItsBroker}
}

const (
	notFound   = "FETCH_SESSION_ID_NOT_FOUND"
	wrongEpoch = "INVALID_FETCH_SESSION_EPOCH"
)

const (
	harder             = " Consumers keep reading; full fetches cost CPU and network."
	thrashedInTakeover = "Broker %d's fetch session cache thrashed while it led another broker's partitions"
)

// judgeThrashing judges the cache as it is now, and else its last episode.
func judgeThrashing(b *facts.Broker) diagnose.Outcome {
	last := findLastEpisode(b)
	if last.over {
		past := measureSpan(b, facts.Latest(last.from, last.steps[0].From.Add(-b.Facts.Wave())), last.end())
		past.takeover = last.takeover
		if wasThrashing(b, past) {
			return describePastThrashing(b, past)
		}
	}

	return judgeByCacheClues(b, measureCache(b), diagnose.CacheThrash, describeThrashing)
}

// wasThrashing judges an episode that is over by its errors and evictions alone: today's demand says nothing about it.
func wasThrashing(b *facts.Broker, past cache) bool {
	limits := b.Facts.Limits
	followEvictions := countErrorsWithoutEviction(b, past.errors) <= (1-limits.LiveRatio)*facts.Total(past.errors)
	lostSessionsInUse := !past.isCalm() && past.evictsSessionsInUse(limits) && followEvictions
	return past.capacity > 0 && past.sessions >= 0 && lostSessionsInUse && findExplainingRestarts(b, past) == nil
}

// describeThrashing words a cache that evicts sessions in use. It is provisional until the second wave of evictions.
func describeThrashing(b *facts.Broker, c cache) diagnose.Outcome {
	o := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("Broker %d's fetch session cache is thrashing", b.ID),
		Past:      fmt.Sprintf("Broker %d's fetch session cache was thrashing", b.ID),
		Summary:   summariseThrashing(b, c) + harder,
		Citations: slices.Concat(citeErrors(b, c), []diagnose.Citation{citeWaves(b, c)}, citeCache(b, c)),
		Facts:     slices.Concat(cacheFactValues(b, c), waveFactValues(b, c)),
	}

	if len(sumByWave(b, c.evictions)) < 2 {
		secondWave := c.evictions[0].At.Add(b.Facts.Wave() + 2*b.Scrapes.Every)
		o.Provisional = true
		o.Decides = fmt.Sprintf("a second wave of evictions, due within %d s", b.Facts.Limits.WaveSeconds)
		o.NextLookSeconds = max(15, int(secondWave.Sub(b.Facts.At())/time.Second))
	}

	noteUncountedErrors(b, &o)

	if c.takeover != nil {
		describeTakeover(b, c, &o)
		return o
	}

	weakenThrash(b, c, &o)
	switch {
	case !c.evictions[len(c.evictions)-1].At.After(b.Start):
		o.Headline = fmt.Sprintf("Broker %d's fetch session cache is still too small", b.ID)
		o.Summary = "It was thrashing until its restart at " + say.Clock(b.Start) + ". " + describeShortage(c)
	case len(o.Alternatives) > 0 && !c.isTooSmall():
		o.Headline = fmt.Sprintf("Broker %d evicts fetch sessions that are in use", b.ID)
	}

	return o
}

func summariseThrashing(b *facts.Broker, c cache) string {
	switch {
	case c.isTooSmall():
		return fmt.Sprintf("%s clients share %s slots and keep evicting each other.", say.Count(c.demand.low), say.Count(c.capacity))
	case c.demand.low >= 0 && !c.isDemandNearCapacity(b.Facts.Limits):
		return fmt.Sprintf("Its clients keep evicting each other from %s slots; %s.", say.Count(c.capacity), describeFewInGroups(b))
	default:
		return fmt.Sprintf("Its clients keep evicting each other from %s slots.", say.Count(c.capacity))
	}
}

// describeShortage says why a restart hasn't cured the cache.
func describeShortage(c cache) string {
	if c.isTooSmall() {
		return fmt.Sprintf("%s clients need one of its %s slots, so expect that to resume.", say.Count(c.demand.low), say.Count(c.capacity))
	}
	return fmt.Sprintf("It has %s slots as before, so expect that to resume.", say.Count(c.capacity))
}

// describeTakeover words thrashing that came with other brokers' partitions, and should end when they move back.
func describeTakeover(b *facts.Broker, c cache, o *diagnose.Outcome) {
	o.Past = fmt.Sprintf(thrashedInTakeover, b.ID)
	o.Provisional = true
	o.Decides = "whether the errors end once those partitions have moved back"
	o.NextLookSeconds = diagnose.DefaultNextLook

	if c.takeover.to.IsZero() {
		o.Headline = fmt.Sprintf("Broker %d's fetch session cache thrashes while it leads another broker's partitions", b.ID)
		return
	}

	o.Headline = o.Past
	o.Summary = "They moved back by " + say.Clock(c.takeover.to) + ", and their consumers with them. It is too early to call it over."
	o.Facts = append(o.Facts, diagnose.FactYes("leaders_left", true))
}

// describePastThrashing words an episode that is over. It cites nothing of the present.
func describePastThrashing(b *facts.Broker, past cache) diagnose.Outcome {
	errors := say.Plural(facts.Total(past.errors), notFound, notFound)
	evictions := say.Plural(facts.Total(past.evictions), "eviction", "evictions")
	until := " until " + say.Clock(past.to)

	o := diagnose.Outcome{
		Answer: diagnose.Yes,
		Past:   fmt.Sprintf("Broker %d's fetch session cache was thrashing", b.ID),
		Citations: []diagnose.Citation{
			b.Cite(diagnose.SignalErrors70, errors+until+", and none since"),
			b.Cite(diagnose.SignalEvictions, evictions+until),
			b.Cite(diagnose.SignalSessions, say.Plural(past.sessions, "session", "sessions")+" in the cache then"),
		},
		Missing: []string{"how many clients needed a session then"},
		Facts:   slices.Concat(sizeFactValues(b, past), waveFactValues(b, past)),
	}

	switch {
	case past.takeover != nil:
		o.Past = fmt.Sprintf(thrashedInTakeover, b.ID)
	case len(sumByWave(b, past.evictions)) < 2:
		o.Past = fmt.Sprintf("Broker %d evicted one wave of fetch sessions that were in use", b.ID)
	}

	tellAsOver(b, &o, past.to)
	return o
}

func citeWaves(b *facts.Broker, c cache) diagnose.Citation {
	evictions := citeEvictions(b, c)
	evictions.Value += ", in " + say.Plural(len(sumByWave(b, c.evictions)), "wave", "waves")
	return evictions
}

func waveFactValues(b *facts.Broker, c cache) []diagnose.Fact {
	return append(countFactValues(b, c), diagnose.FactCount("waves", float64(len(sumByWave(b, c.evictions)))))
}

// weakenThrash adds the missing evidence and the alternatives that keep thrashing from being confirmed.
func weakenThrash(b *facts.Broker, c cache, o *diagnose.Outcome) {
	counted := c.isDemandAbove(b.Facts.Limits.DemandShare)
	if !counted {
		o.Missing = append(o.Missing, "how many clients outside groups need a session: only their connections were counted")
		o.Blind = append(o.Blind, diagnose.NeedDemand)
	}

	if unseen := listMissingCounters(b, routingSignals()...); len(unseen) > 0 && countsErrors(b) {
		o.Missing = append(o.Missing, "signs of a routing fault: "+strings.Join(unseen, ", "))
	}

	addAlternative := func(class diagnose.Class, because, decides string) {
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: class, Because: because})
		o.Decides = cmp.Or(o.Decides, decides)
	}

	if n := countTopicIDErrors(b); n > 0 {
		addAlternative(diagnose.MisroutedSessions, say.Plural(n, "topic id error", "topic id errors")+" (106)", "whether several brokers advertise one address")
	} else if !counted && hasPeerWithOddErrors(b) {
		addAlternative(diagnose.MisroutedSessions, "other brokers have fetch session errors as well, and a routing fault with a full cache looks the same",
			"which clients outside groups fetch from this broker: if there are few, it is a routing fault")
	}

	busiestWave := slices.Max(slices.Collect(maps.Values(sumByWave(b, c.evictions))))
	if busiestWave <= maxEvictionsPerRestart(b) {
		addAlternative(diagnose.FollowerChurn, "there were so few evictions that a restart of another broker, if it is not visible, gives as many",
			"whether other brokers were restarted at the time of the evictions")
	}

	if !countsErrors(b) && !c.isTooSmall() {
		addAlternative(diagnose.DeadSessionTurnover, "the clients that I count just fit, and without request errors I can't see who was evicted",
			"the consumers' logs for "+notFound+": without it the evicted sessions were unused")
	}
}
