package sessions

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func cacheNearLimitRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.CacheNearLimit,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots},
			Conditions: []string{
				"hardly an eviction or, apart from a restart, an error 70 in the window: this is a warning before the harm",
				"demand ≥ 80 % of the capacity (above it only while evictions are not visible)",
				"or sessions ≥ 95 % of the capacity and nothing shows that all clients have a session, as few connections (at most 3 for each client counted) or few full fetches (< 5 %) would",
				"without broker metrics: the clients that are counted need 80 to 100 % of the capacity",
			},
			Corroboration: []string{"demand counted by topology"},
			Source:        "measured: first refusal at 86–91 % of 1,000 slots and at 66–80 % of 200, by shard skew",
			Provides: append(cacheFacts(),
				diagnose.FactSpec{Name: "overflow_visible", Unit: diagnose.UnitText, Meaning: "no when the cache is full and the demand unknown, else yes"},
				diagnose.FactSpec{Name: "groups_counted", Unit: diagnose.UnitText, Meaning: "yes, where no group was hidden from the count", Optional: true},
			),
		},
		Judge: orByCount(nearLimit, judgePresentCaches(nearLimit, describeNearLimit)),
	}
}

// describeNearLimit words a cache that is nearly or just full and has evicted nothing yet.
func describeNearLimit(broker *facts.Broker, cache cacheState) diagnose.Outcome {
	// The clients that were counted either account for the cache's fill, or only its sessions show it.
	isCountInDoubt := mayMissMovingGroups(broker, cache) || cache.mayCountSessionless()
	demandExplainsFill := cache.isDemandNearCapacity(broker.Facts.Limits) && !isCountInDoubt

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Past:      fmt.Sprintf("Broker %d had few fetch session slots left", broker.ID),
		Citations: citeCache(broker, cache),
		Facts:     append(cacheFactValues(broker, cache), overflowFact(cache, demandExplainsFill)),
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
	clients := say.Count(cache.demand.low)

	switch {
	case !demandExplainsFill:
		outcome.Headline = fmt.Sprintf("All fetch session slots of broker %d are taken", broker.ID)
		outcome.Past = fmt.Sprintf("All fetch session slots of broker %d were taken", broker.ID)
		outcome.Summary = "I can't tell whether clients are refused a session, since stale sessions fill a cache too."
		outcome.NamesOpen = true
		outcome.Missing = append(outcome.Missing, "how many "+nameUncounted(cache)+" need a session")
		outcome.Blind = append(outcome.Blind, diagnose.NeedDemand)
		outcome.Alternatives = []diagnose.Alternative{
			{Class: diagnose.CacheSaturated, Because: "if more than " + slots + " clients need a session, some have none"},
		}
		outcome.Decides = "the number of clients that need a session here: group members and connections"

		// A cache of any size fills in time, so there is nothing to advise for one that has the advised size.
		if broker.SlotCount >= kafkaconfig.AdvisedSlots {
			outcome.Urgency = diagnose.UrgencyUnknown
		}

	case cache.isDemandAbove(1):
		outcome.Headline = fmt.Sprintf("Broker %d has more clients than fetch session slots", broker.ID)
		outcome.Past = fmt.Sprintf("Broker %d had more clients than fetch session slots", broker.ID)
		outcome.Summary = fmt.Sprintf("At least %s clients need one of %s slots. Those without one can read, but only with full fetches.",
			clients, slots)
		outcome.Missing = append(outcome.Missing, "what happens once all clients have come")
		outcome.Alternatives = []diagnose.Alternative{
			{Class: diagnose.CacheThrash, Because: "if sessions are evicted, clients get errors in waves"},
			{Class: diagnose.CacheSaturated, Because: "if they are not, new clients get no session, and no error"},
		}
		outcome.Decides = "evictions and FETCH_SESSION_ID_NOT_FOUND of this broker over 10 min"

	default:
		outcome.Headline = fmt.Sprintf("Broker %d has few fetch session slots left", broker.ID)
		outcome.Summary = fmt.Sprintf("Its clients need at least %s of %s, so the next deploy may not fit.",
			clients, slots)

		if cache.sessions >= cache.capacity && !cache.isDemandWithin(1) {
			outcome.Summary = fmt.Sprintf("Its clients need at least %s of %s, and all are taken. I can't tell whether clients are refused a session.",
				clients, slots)
		}
	}

	outcome.Summary += describeSlotTakers(broker)

	// Under an alert this finding goes before a restart burst, so its step could be taken for the burst's fix.
	hasOnlyRestartErrors := len(findLastEpisode(broker).steps) == 0 && countInWindow(broker, diagnose.SignalErrors70) > 0
	if hasOnlyRestartErrors && broker.Facts.Evidence.Trigger != nil {
		outcome.Summary += " Its restart caused harmless errors, which more slots won't prevent."
	}

	return outcome
}

// overflowFact says whether the counted clients explain the cache's fill, and still fit into it.
func overflowFact(cache cacheState, demandExplainsFill bool) diagnose.Fact {
	return diagnose.FactYes("overflow_visible", demandExplainsFill && !cache.isDemandAbove(1))
}

// mayMissMovingGroups reports whether every slot is taken by fewer clients than fit, just after a broker's restart.
// No broker lists a group while its new coordinator loads it, so the count may be too low.
func mayMissMovingGroups(broker *facts.Broker, cache cacheState) bool {
	hasUncountedSessions := cache.sessions >= cache.capacity && float64(cache.demand.low) < cache.sessions
	return hasUncountedSessions && slices.ContainsFunc(broker.Facts.Brokers, (*facts.Broker).Young)
}
