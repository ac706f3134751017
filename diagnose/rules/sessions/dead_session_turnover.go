package sessions

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func deadSessionTurnoverRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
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
	}, Judge: judgePresentCaches(diagnose.DeadSessionTurnover, describeTurnover), Covers: coversOnItsBroker}
}

// describeTurnover words the eviction of unused sessions, which is harmless unless they keep new clients from getting one.
func describeTurnover(b *facts.Broker, c cache) diagnose.Outcome {
	t := measureTurnover(b, c)
	if !countsErrors(b) && (t.mostly || t.connected < 0) {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "no new connections account for the new sessions, and without request errors a routing fault looks the same")
	}

	lastEviction := c.evictions[len(c.evictions)-1].At
	hasEnded := isQuietSince(b, lastEviction)
	t.ceiling = t.ceiling && !hasEnded

	o := diagnose.Outcome{
		Answer: diagnose.Yes, Citations: citeUnusedSessions(b, c, t), Facts: turnoverValues(b, c, t),
		Headline: fmt.Sprintf("Broker %d evicts unused fetch sessions", b.ID), Past: fmt.Sprintf("Broker %d evicted unused fetch sessions", b.ID),
		Summary: "That is normal cleanup; clients notice nothing.",
	}

	if !countsErrors(b) {
		o.Summary = "Its clients need fewer slots than it has, so that is normal cleanup."
	}
	if n := facts.Total(c.errors); n > 0 {
		o.Summary = "Hardly anybody used them. " + say.Plural(n, "client got one harmless error.", "clients got one harmless error each.")
	}

	if t.ceiling {
		o.Urgency = diagnose.CanWait
		o.Headline = fmt.Sprintf("Short-lived clients fill broker %d's fetch session cache", b.ID)
		o.Summary = "They leave fetch sessions behind, so new clients get none. Those read without errors, but with full fetches."
	}

	if !c.isDemandWithin(b.Facts.Limits.NearShare) {
		o.Missing = append(o.Missing, "how many clients outside groups need a session")
	}
	if t.connected < 0 {
		o.Missing = append(o.Missing, "the rate of new connections: it is not exported")
	}
	if t.crowded {
		o.Missing = append(o.Missing, "who opens the new connections: there are many more than sessions")
	}

	if t.mostly || t.crowded || (t.ceiling && t.connected < 0) {
		o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: diagnose.LeakingClient, Because: mechanisms[leak]})
		o.Decides = "new connections on this broker: about one for each evicted session means short-lived clients, hardly any means a client that leaks"
	}

	addThrashAlternative(b, c, &o)
	noteUncountedErrors(b, &o)

	if hasEnded {
		tellAsOver(b, &o, lastEviction)
	}

	return o
}
