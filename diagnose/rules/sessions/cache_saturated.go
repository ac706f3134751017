package sessions

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func cacheSaturatedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.CacheSaturated,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots, diagnose.NeedDemand},
		Conditions: []string{
			"sessions ≥ 95 % of the capacity, or a restart has just emptied a cache that is too small",
			"evictions and errors 70 for at most 1 % of the slots in the window (600 s, never under 360 s), unless the demand exceeds the capacity; provisional while less than 360 s were seen",
			"demand > capacity, or demand unknown and at least 10 % of the consumer fetches are full (in the 360 s after the cache filled, only with over 3 connections a slot)",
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
	}, Judge: judgePresentCaches(diagnose.CacheSaturated, describeSaturation)}
}

// describeSaturation words a full cache that refuses new clients a session.
func describeSaturation(b *facts.Broker, c cache) diagnose.Outcome {
	o := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("Broker %d's fetch session cache is full", b.ID),
		Past:      fmt.Sprintf("Broker %d's fetch session cache was full", b.ID),
		Summary:   "New clients get no session. They keep reading, but their full fetches cost CPU and network.",
		Citations: append(citeCache(b, c), citeCalm(b, c)...),
		Facts:     cacheFactValues(b, c),
	}

	if errors := facts.Total(c.errors); errors > countErrorsWithoutEviction(b, c.errors) {
		o.Summary = "New clients get no session, and " + say.Count(errors) + " lost theirs. They keep reading, but their full fetches cost CPU and network."
		o.Facts = append(o.Facts, diagnose.FactCount("errors", errors))
	}

	switch {
	case !c.isFull(b.Facts.Limits):
		o.Headline = fmt.Sprintf("Broker %d's fetch session cache is too small", b.ID)
		o.Summary = fmt.Sprintf("Its restart has emptied it, but %s clients need one of its %s slots.", say.Count(c.demand.low), say.Count(c.capacity))
	case c.isTooSmall() && fitsOwnConsumers(b):
		o.Headline += " while it leads another broker's partitions"
		o.Provisional = true
		o.Decides = "whether those partitions move back"
	}

	if !c.isTooSmall() {
		restOnFullFetches(b, c, &o)
	}
	if c.share < overflowSeen {
		o.Missing = append(o.Missing, "the share of full fetches (FetchConsumer RequestBytes)")
	}
	if last := findLastEpisode(b); last.over && facts.Total(last.steps) <= maxEvictionsPerRestart(b) {
		o.Missing = append(o.Missing, "whether a follower evicted the few sessions that were lost earlier")
	}

	noteUncountedErrors(b, &o)

	need := time.Duration(b.Facts.Limits.MinWindowSeconds) * time.Second
	seen := min(b.Watched(b.Counter(diagnose.SignalEvictions)), b.Watched(b.Counter(diagnose.SignalErrors70)))
	if seen < need {
		o.Provisional = true
		o.Decides = fmt.Sprintf("no eviction for three periods of %d s; seen for %s so far", b.Facts.Limits.WaveSeconds, say.Span(seen))
		o.NextLookSeconds = max(15, int((need-seen+b.Scrapes.Every)/time.Second))
	}

	return o
}

// restOnFullFetches says that the share of full fetches shows the overflow, where the count of clients doesn't.
func restOnFullFetches(b *facts.Broker, c cache, o *diagnose.Outcome) {
	if c.demand.low >= 0 {
		o.Summary += " " + say.Sentence(say.Upper(describeFewInGroups(b)))
	}

	o.Missing = append(o.Missing, "how many "+nameUncounted(c)+" need a session: the diagnosis rests on the share of full fetches")
	o.Blind = append(o.Blind, diagnose.NeedDemand)

	share := citeFullFetches(b, c)
	others := slices.DeleteFunc(o.Citations, func(cited diagnose.Citation) bool { return cited == share })
	o.Citations = slices.Insert(others, 1, share)
}

// citeCalm cites the evictions and errors of a cache that is expected to have none.
func citeCalm(b *facts.Broker, c cache) []diagnose.Citation {
	evictions := say.Plural(facts.Total(c.evictions), "eviction", "evictions")
	out := []diagnose.Citation{b.Cite(diagnose.SignalEvictions, evictions+" in "+c.describeWatchedSpan(b, diagnose.SignalEvictions))}

	if b.Counter(diagnose.SignalErrors70).NoStep(c.from) {
		return append(out, b.Cite(diagnose.SignalErrors70, "no fetch session error in "+c.describeWatchedSpan(b, diagnose.SignalErrors70)))
	}
	return append(out, citeErrors(b, c)...)
}
