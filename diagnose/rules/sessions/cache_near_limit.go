package sessions

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func cacheNearLimitRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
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
	}, Judge: judgePresentCaches(diagnose.CacheNearLimit, describeNearLimit)}
}

// describeNearLimit words a cache that is nearly or just full and has evicted nothing yet.
func describeNearLimit(b *facts.Broker, c cache) diagnose.Outcome {
	used := float64(c.demand.low)
	counted := c.isDemandNearCapacity(b.Facts.Limits)
	if !counted {
		used = c.sessions
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes, Citations: citeCache(b, c), Past: fmt.Sprintf("Broker %d had few fetch session slots left", b.ID),
		Facts: append(cacheFactValues(b, c), diagnose.FactPercent("used_percent", used/c.capacity), diagnose.FactYes("overflow_visible", counted && !c.isDemandAbove(1))),
	}

	if len(listMissingCounters(b, diagnose.SignalEvictions, diagnose.SignalErrors70)) > 0 {
		o.Missing = append(o.Missing, "evictions or fetch session errors")
		o.Blind = append(o.Blind, diagnose.NeedBrokerMetrics)
	}

	if noneIsHidden := b.Facts.Evidence.GroupsReading.OK() && b.Demand.Hint == ""; isDemandCounted(b) && noneIsHidden {
		o.Facts = append(o.Facts, diagnose.FactYes("groups_counted", true))
	}

	switch {
	case !counted:
		o.Headline = fmt.Sprintf("All fetch session slots of broker %d are taken", b.ID)
		o.Summary = "That's normal when clients come and go. I can't see whether it slows anybody down."
		o.NamesOpen = true
		o.Missing = append(o.Missing, "how many "+nameUncounted(c)+" need a session")
		o.Blind = append(o.Blind, diagnose.NeedDemand)
		o.Alternatives = []diagnose.Alternative{{Class: diagnose.CacheSaturated, Because: "if more than " + say.Count(c.capacity) + " clients need a session, some have none"}}
		o.Decides = "the number of clients that need a session here: group members and connections"
	case c.isDemandAbove(1):
		o.Headline = fmt.Sprintf("Broker %d has more clients than fetch session slots", b.ID)
		o.Summary = fmt.Sprintf("%s clients need one of %s slots. Those without one can read, but only with full fetches.", say.Count(used), say.Count(c.capacity))
		o.Missing = append(o.Missing, "what happens once all clients have come")
		o.Alternatives = []diagnose.Alternative{
			{Class: diagnose.CacheThrash, Because: "if sessions are evicted, clients get errors in waves"},
			{Class: diagnose.CacheSaturated, Because: "if they are not, new clients get no session, and no error"},
		}

		o.Decides = "evictions and FETCH_SESSION_ID_NOT_FOUND of this broker over 10 min"
	default:
		o.Headline = fmt.Sprintf("Broker %d has few fetch session slots left", b.ID)
		o.Summary = fmt.Sprintf("Its clients need %s of %s. Nothing is wrong yet, but the next deploy may not fit.", say.Count(used), say.Count(c.capacity))
	}

	return o
}
