package sessions

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func cacheSaturatedRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.CacheSaturated,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots, diagnose.NeedDemand},
			Conditions: []string{
				"sessions ≥ 95 % of the capacity, or a restart has just emptied a cache that is too small",
				"evictions and errors 70 for at most 1 % of the slots in the window (600 s, never under 360 s), unless the demand exceeds the capacity; provisional while less than 360 s were seen",
				"demand > capacity, or demand unknown and at least 10 % of the consumer fetches are full (in the 360 s after the cache filled, only with over 3 connections a slot)",
				"without broker metrics: more clients are counted than the cache holds; only possible unless their libraries are known to use sessions",
			},
			Corroboration: []string{
				"demand counted by topology",
				"full fetches ≥ 5 % by request size: (mean − p50)/(p99 − p50) of FetchConsumer RequestBytes",
			},
			Source:   "KIP-227; measured: 83 clients on 64 slots gave 0 evictions, 0 errors and 23 % full fetches (22.9 % by request size)",
			Explains: []diagnose.Class{diagnose.CacheNearLimit},
			Provides: append(cacheFacts(),
				diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 of the few clients that were evicted, if any were", Optional: true},
			),
		},
		Judge: orByCount(saturated, judgePresentCaches(saturated, describeSaturation)),
	}
}

// describeSaturation words a full cache that refuses new clients a session.
func describeSaturation(broker *facts.Broker, cache cacheState) diagnose.Outcome {
	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("Broker %d's fetch session cache is full", broker.ID),
		Past:      fmt.Sprintf("Broker %d's fetch session cache was full", broker.ID),
		Inferred:  []string{"full"},
		Summary:   "New clients get no session. They keep reading, but their full fetches cost CPU and network.",
		Citations: append(citeCache(broker, cache), citeEvictionsAndErrors(broker, cache)...),
		Facts:     cacheFactValues(broker, cache),
	}

	errors := facts.Total(cache.errors)
	someWereEvicted := errors > countErrorsWithoutEviction(broker, cache.errors)
	if someWereEvicted {
		outcome.Summary = "New clients get no session, and " + say.Count(errors) +
			" lost theirs. They keep reading, but their full fetches cost CPU and network."
		outcome.Facts = append(outcome.Facts, diagnose.FactCount("errors", errors))
	}

	switch {
	case !cache.isFull(broker.Facts.Limits):
		outcome.Headline = fmt.Sprintf("Broker %d's fetch session cache is too small", broker.ID)
		outcome.Summary = fmt.Sprintf("Its restart has emptied it, but at least %s clients need one of its %s slots.",
			say.Count(cache.demand.low), say.Count(cache.capacity))
	case cache.isTooSmall() && fitsOwnConsumers(broker):
		outcome.Headline += " while it leads another broker's partitions"
		outcome.Provisional = true
		outcome.Decides = "whether those partitions move back"
	}

	if !cache.isTooSmall() {
		explainByFullFetches(broker, cache, &outcome)
	}

	outcome.Summary += describeSlotTakers(broker)

	if cache.fullFetchShare < unusualFullFetchShare {
		outcome.Missing = append(outcome.Missing, "the share of full fetches (FetchConsumer RequestBytes)")
	}

	lastEpisode := findLastEpisode(broker)
	if lastEpisode.over && facts.Total(lastEpisode.steps) <= maxEvictionsPerRestart(broker) {
		outcome.Missing = append(outcome.Missing, "whether a follower evicted the few sessions that were lost earlier")
	}

	noteUncountedErrors(broker, &outcome)

	// A cache that thrashes is silent between its waves too, so it takes three of them to tell the two apart.
	needed := minWindow(broker.Facts.Limits)
	watched := min(
		broker.Watched(broker.Counter(diagnose.SignalEvictions)),
		broker.Watched(broker.Counter(diagnose.SignalErrors70)),
	)
	if watched < needed {
		outcome.Provisional = true
		outcome.Decides = fmt.Sprintf("no eviction for %s; seen for %s so far",
			say.Span(needed), say.Span(watched))
		outcome.NextCheckSeconds = max(minNextCheckSeconds, wholeSeconds(needed-watched+broker.Scrapes.Every))
	}

	return outcome
}

// explainByFullFetches says that the share of full fetches shows the overflow, where the count of clients doesn't.
func explainByFullFetches(broker *facts.Broker, cache cacheState, outcome *diagnose.Outcome) {
	if cache.demand.hasLow() {
		outcome.Summary += " " + say.Sentence(say.Upper(describeFewInGroups(broker)))
	}

	outcome.Missing = append(outcome.Missing,
		"how many "+nameUncounted(cache)+" need a session: the diagnosis rests on the share of full fetches")
	outcome.Blind = append(outcome.Blind, diagnose.NeedDemand)

	// The citation that the diagnosis rests on moves up to the second place.
	share := citeFullFetches(broker, cache)
	others := slices.DeleteFunc(outcome.Citations, func(cited diagnose.Citation) bool { return cited == share })
	outcome.Citations = slices.Insert(others, 1, share)
}

// citeEvictionsAndErrors cites both for a cache that is expected to have none.
func citeEvictionsAndErrors(broker *facts.Broker, cache cacheState) []diagnose.Citation {
	evictions := describeEvictions(facts.Total(cache.evictions)) +
		" in " + cache.describeWatchedSpan(broker, diagnose.SignalEvictions)
	citations := []diagnose.Citation{broker.Cite(diagnose.SignalEvictions, evictions)}

	if broker.Counter(diagnose.SignalErrors70).NoStep(cache.from) {
		noErrors := "no fetch session error in " + cache.describeWatchedSpan(broker, diagnose.SignalErrors70)
		return append(citations, broker.Cite(diagnose.SignalErrors70, noErrors))
	}

	return append(citations, citeErrors(broker, cache)...)
}
