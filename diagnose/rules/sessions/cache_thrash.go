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
			"evictions in the window (600 s, never under 360 s)",
			"errors 70 ÷ evictions ≥ 0.5: live sessions are evicted",
			"sessions ≥ 95 % of the capacity",
			"demand > 85 % of the capacity (without it: undecided between this and a routing fault)",
			"errors at the return of leadership after a restart are left out",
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
			diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window"},
			diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window"},
			diagnose.FactSpec{Name: "waves", Unit: diagnose.UnitCount, Meaning: "120 s periods with evictions"},
			diagnose.FactSpec{Name: "broker_version", Unit: diagnose.UnitText, Meaning: "the broker's version, where a log names one that evicts sessions in use by mistake", Optional: true},
		),
	}, Judge: judgeByCacheClues(diagnose.CacheThrash, describeThrashing)}
}

const (
	notFound   = "FETCH_SESSION_ID_NOT_FOUND"
	wrongEpoch = "INVALID_FETCH_SESSION_EPOCH"
)

const harder = " Consumers keep reading; full fetches cost CPU and network."

// describeThrashing words a cache that evicts sessions in use. It is provisional until the second wave of evictions.
func describeThrashing(b *facts.Broker, c cache) diagnose.Outcome {
	waves := len(sumByWave(b, c.evictions))
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Provisional: waves < 2,
		Headline: fmt.Sprintf("Broker %d's fetch session cache is thrashing", b.ID),
		Past:     fmt.Sprintf("Broker %d's fetch session cache was thrashing", b.ID),
		Summary:  fmt.Sprintf("Its clients keep evicting each other from %s slots.", say.Count(c.capacity)) + harder,
		Citations: append([]diagnose.Citation{
			b.Cite(diagnose.SignalErrors70, fmt.Sprintf("%s in %s, none of them from a restart", say.Plural(facts.Total(c.errors), notFound, notFound), say.Span(b.Facts.CacheWindow()))),
			b.Cite(diagnose.SignalEvictions, fmt.Sprintf("%s in %s, in %s", say.Plural(facts.Total(c.evictions), "eviction", "evictions"), say.Span(b.Facts.CacheWindow()), say.Plural(waves, "wave", "waves"))),
		}, citeCache(b, c)...),
		Facts: append(cacheFactValues(b, c), diagnose.FactCount("errors", facts.Total(c.errors)), diagnose.FactCount("evictions", facts.Total(c.evictions)),
			diagnose.FactCount("waves", float64(waves))),
	}
	if o.Provisional {
		o.Decides = fmt.Sprintf("a second wave of evictions, due within %d s", b.Facts.Limits.WaveSeconds)
		o.NextLookSeconds = max(15, int((c.evictions[0].At.Add(b.Facts.Wave()+2*b.Scrapes.Every).Sub(b.Facts.At()))/time.Second))
	}
	if c.isDemandAbove(1) {
		o.Summary = fmt.Sprintf("%s clients share %s slots and keep evicting each other.", say.Count(c.demand.low), say.Count(c.capacity)) + harder
	}
	if weakenThrash(b, c, &o); len(o.Alternatives) > 0 {
		o.Headline = fmt.Sprintf("Broker %d evicts fetch sessions that are in use", b.ID)
	}
	return o
}

// weakenThrash adds the missing evidence and the alternatives that keep thrashing from being confirmed.
func weakenThrash(b *facts.Broker, c cache, o *diagnose.Outcome) {
	counted := c.isDemandAbove(b.Facts.Limits.DemandShare)
	if !counted {
		o.Missing = append(o.Missing, "how many clients need a session: only connections were counted")
		o.Blind = append(o.Blind, diagnose.NeedDemand)
	}
	if unseen := listMissingCounters(b, routingSignals()...); len(unseen) > 0 {
		o.Missing = append(o.Missing, "signs of a routing fault: "+strings.Join(unseen, ", "))
	}
	because := ""
	if n := countTopicIDErrors(b); n > 0 {
		because = say.Plural(n, "topic id error", "topic id errors") + " (106)"
	} else if !counted && !isOnlyBrokerWithErrors(b) {
		because = "other brokers have fetch session errors as well, and a routing fault with a full cache looks the same"
	}
	if because != "" {
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.MisroutedSessions, Because: because})
		o.Decides = cmp.Or(o.Decides, "the number of clients that need a session here: far below the capacity means a routing fault")
	}
	if most := slices.Max(slices.Collect(maps.Values(sumByWave(b, c.evictions)))); most <= maxEvictionsPerRestart(b) {
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.FollowerChurn, Because: "there were so few evictions that a restart of another broker, if it is not visible, gives as many"})
		o.Decides = cmp.Or(o.Decides, "whether other brokers were restarted at the time of the evictions")
	}
}
