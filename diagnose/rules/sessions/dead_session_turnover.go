package sessions

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func deadSessionTurnoverRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.DeadSessionTurnover,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots, diagnose.NeedDemand},
			Conditions: []string{
				"evictions in the window, and errors 70 ÷ evictions < 0.1: nobody used the evicted sessions; from there to 0.5 a part of them was in use, and thrashing is named as well",
				"sessions ≥ 95 % of the capacity",
				"demand < 80 % of the capacity",
				"no client leaks them (leaking-client)",
			},
			Corroboration: []string{
				"demand bounded from above by connections",
				"evictions below the ceiling of capacity − demand in 120 s: newcomers get their slot",
			},
			Source:   "KIP-227: dead sessions stay until a slot is needed; measured: 64 evictions, 0 errors, in waves of capacity − live sessions",
			Explains: []diagnose.Class{diagnose.CacheNearLimit},
			Provides: turnoverFacts(),
		},
		Judge:  judgePresentCaches(diagnose.DeadSessionTurnover, describeTurnover),
		Covers: coversOnItsBroker,
	}
}

// describeTurnover words the eviction of unused sessions, which is harmless unless they keep new clients from getting
// one.
func describeTurnover(broker *facts.Broker, cache cacheState) diagnose.Outcome {
	turnover := measureTurnover(broker, cache)

	mayLackNewConnections := turnover.mostlyOnOldConnections || !turnover.areConnectionsKnown()
	if !exportsErrors(broker) && mayLackNewConnections {
		return diagnose.Blind(diagnose.NeedBrokerMetrics,
			"no new connections account for the new sessions, and without request errors a routing fault looks the same")
	}

	hasEnded := isQuietSince(broker, cache.lastEviction())
	if hasEnded {
		turnover.atMaxRate = false
	}

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("Broker %d evicts unused fetch sessions", broker.ID),
		Past:      fmt.Sprintf("Broker %d evicted unused fetch sessions", broker.ID),
		Citations: citeUnusedSessions(broker, cache, turnover),
		Facts:     turnoverFactValues(broker, cache, turnover),
	}

	errors := facts.Total(cache.errors)
	switch {
	case turnover.atMaxRate:
		outcome.Urgency = diagnose.CanWait
		outcome.Headline = fmt.Sprintf("Short-lived clients fill broker %d's fetch session cache", broker.ID)
		outcome.Summary = "They leave fetch sessions behind, so new clients get none. Those read without errors, but with full fetches."
	case !cache.isDemandWithin(1) && !hasTooFewClients(broker, cache):
		outcome.Urgency = diagnose.UrgencyUnknown
		outcome.Summary = "That is harmless. But the cache is full, and I can't tell whether clients are refused a session."
	case errors > 0:
		outcome.Summary = "Hardly anybody used them. " +
			say.Plural(errors, "client got one harmless error.", "clients got one harmless error each.")
	case !exportsErrors(broker):
		outcome.Summary = "Its clients need fewer slots than it has, so that is normal cleanup."
	default:
		outcome.Summary = "That is normal cleanup; clients notice nothing."
	}

	if !cache.isDemandWithin(broker.Facts.Limits.NearShare) {
		outcome.Missing = append(outcome.Missing, "how many clients outside groups need a session")
	}

	addLeakAlternative(turnover, &outcome)
	addThrashAlternative(cache, &outcome)
	noteUncountedErrors(broker, &outcome)

	if hasEnded {
		markAsOver(broker, &outcome, cache.lastEviction())
	}

	return outcome
}

// addLeakAlternative adds what the new connections don't show, and a leaking client as an alternative where they
// leave room for one.
func addLeakAlternative(turnover turnover, outcome *diagnose.Outcome) {
	if !turnover.areConnectionsKnown() {
		outcome.Missing = append(outcome.Missing, "the rate of new connections: it is not exported")
	}
	if turnover.hasUnrelatedConnections {
		outcome.Missing = append(outcome.Missing, "who opens the new connections: there are many more than sessions")
	}

	isFastAndUnexplained := turnover.atMaxRate && !turnover.areConnectionsKnown()
	if turnover.mostlyOnOldConnections || turnover.hasUnrelatedConnections || isFastAndUnexplained {
		outcome.Alternatives = append(outcome.Alternatives, diagnose.Alternative{Class: leak, Because: mechanisms[leak]})
		outcome.Decides = "new connections on this broker: about one for each evicted session means short-lived clients, hardly any means a client that leaks"
	}
}
