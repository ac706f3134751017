package sessions

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

func cacheNearLimitRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.CacheNearLimit,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots},
			Conditions: []string{
				"hardly an eviction or, apart from a restart, an error 70 in the window: this is a warning before the harm",
				"demand ≥ 80 % of the capacity (above it only while evictions are not visible)",
				"or sessions ≥ 95 % of the capacity with demand unknown, or with more connections (above 3 for each client counted) or full fetches (≥ 5 %) than it explains: at capacity, overflow not visible",
			},
			Corroboration: []string{"demand counted by topology"},
			Source:        "measured: first refusal at 86–91 % of 1,000 slots and at 66–80 % of 200, by shard skew",
			Provides: append(cacheFacts(),
				diagnose.FactSpec{Name: "used_percent", Unit: diagnose.UnitPercent, Meaning: "demand (or, unknown, sessions) ÷ capacity"},
				diagnose.FactSpec{Name: "overflow_visible", Unit: diagnose.UnitText, Meaning: "no when the cache is full and the demand unknown, else yes"},
				diagnose.FactSpec{Name: "groups_counted", Unit: diagnose.UnitText, Meaning: "yes, where no group was hidden from the count", Optional: true},
			),
		},
		Judge: judgePresentCaches(diagnose.CacheNearLimit, describeNearLimit),
	}
}

// describeNearLimit words a cache that is nearly or just full and has evicted nothing yet.
func describeNearLimit(broker *facts.Broker, cache cacheState) diagnose.Outcome {
	// The clients that were counted either account for the cache's fill, or only its sessions show it.
	demandExplainsFill := cache.isDemandNearCapacity(broker.Facts.Limits) && !mayMissMovingGroups(broker, cache)
	used := cache.sessions
	if demandExplainsFill {
		used = float64(cache.demand.low)
	}

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Past:      fmt.Sprintf("Broker %d had few fetch session slots left", broker.ID),
		Citations: citeCache(broker, cache),
		Facts: append(cacheFactValues(broker, cache),
			diagnose.FactPercent("used_percent", used/cache.capacity),
			diagnose.FactYes("overflow_visible", demandExplainsFill && !cache.isDemandAbove(1)),
		),
	}

	if len(listMissingCounters(broker, diagnose.SignalEvictions, diagnose.SignalErrors70)) > 0 {
		outcome.Missing = append(outcome.Missing, "evictions or fetch session errors")
		outcome.Blind = append(outcome.Blind, diagnose.NeedBrokerMetrics)
	}

	noGroupIsHidden := broker.Facts.Evidence.GroupsReading.OK() && broker.Demand.Hint == ""
	if isDemandCounted(broker) && noGroupIsHidden {
		outcome.Facts = append(outcome.Facts, diagnose.FactYes("groups_counted", true))
	}

	slots := say.Count(cache.capacity)
	switch {
	case !demandExplainsFill:
		outcome.Headline = fmt.Sprintf("All fetch session slots of broker %d are taken", broker.ID)
		outcome.Summary = "That's normal when clients come and go. I can't see whether it slows anybody down."
		outcome.NamesOpen = true
		outcome.Missing = append(outcome.Missing, "how many "+nameUncounted(cache)+" need a session")
		outcome.Blind = append(outcome.Blind, diagnose.NeedDemand)
		outcome.Alternatives = []diagnose.Alternative{
			{Class: diagnose.CacheSaturated, Because: "if more than " + slots + " clients need a session, some have none"},
		}
		outcome.Decides = "the number of clients that need a session here: group members and connections"

	case cache.isDemandAbove(1):
		outcome.Headline = fmt.Sprintf("Broker %d has more clients than fetch session slots", broker.ID)
		outcome.Summary = fmt.Sprintf("%s clients need one of %s slots. Those without one can read, but only with full fetches.",
			say.Count(used), slots)
		outcome.Missing = append(outcome.Missing, "what happens once all clients have come")
		outcome.Alternatives = []diagnose.Alternative{
			{Class: diagnose.CacheThrash, Because: "if sessions are evicted, clients get errors in waves"},
			{Class: diagnose.CacheSaturated, Because: "if they are not, new clients get no session, and no error"},
		}
		outcome.Decides = "evictions and FETCH_SESSION_ID_NOT_FOUND of this broker over 10 min"

	default:
		outcome.Headline = fmt.Sprintf("Broker %d has few fetch session slots left", broker.ID)
		outcome.Summary = fmt.Sprintf("Its clients need %s of %s. Nothing is wrong yet, but the next deploy may not fit.",
			say.Count(used), slots)
	}

	return outcome
}

// mayMissMovingGroups reports whether every slot is taken by fewer clients than fit, just after a broker's restart.
// No broker lists a group while its new coordinator loads it, so the count may be too low.
func mayMissMovingGroups(broker *facts.Broker, cache cacheState) bool {
	hasUncountedSessions := cache.sessions >= cache.capacity && float64(cache.demand.low) < cache.sessions
	return hasUncountedSessions && slices.ContainsFunc(broker.Facts.Brokers, (*facts.Broker).Young)
}
