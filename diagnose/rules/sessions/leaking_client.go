package sessions

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func leakingClientRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.LeakingClient,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots},
			Conditions: []string{
				"sessions climb beyond the number of clients; or the cache is full and dead ones are evicted",
				"clients that stay connected open them: at least half of the sessions in some span are beyond its new connections, and more than clients can have waited for; or Sarama 1.26.0 or 1.26.1 is connected",
				"where neither is known: dead sessions are evicted as fast as they expire",
				"hardly an error 70: it is not a routing fault",
			},
			Corroboration: []string{
				"a library known to open a session with every fetch is connected",
				"new connections are counted",
			},
			Source: "IBM/sarama#1644 (1.26.0 and 1.26.1 opened a session for each fetch); linkedin/Burrow#621; KIP-227; KIP-511 and IBM/sarama#2028 (Sarama gives its name since 1.30)",
			Explains: []diagnose.Class{
				diagnose.CacheNearLimit,
				diagnose.CacheSaturated,
				diagnose.DeadSessionTurnover,
			},
			Provides: append(turnoverFacts(),
				diagnose.FactSpec{Name: "opened", Unit: diagnose.UnitCount, Meaning: "sessions that were opened and left in the window, at least"},
				diagnose.FactSpec{Name: "suspect", Unit: diagnose.UnitText, Meaning: "a connected client library that is known for it", Optional: true},
				diagnose.FactSpec{Name: "suspect_connections", Unit: diagnose.UnitCount, Meaning: "its connections here", Optional: true},
				diagnose.FactSpec{Name: "likely_clients", Unit: diagnose.UnitText, Meaning: "the connected library that is likeliest behind it", Optional: true},
				diagnose.FactSpec{Name: "client_id", Unit: diagnose.UnitText, Meaning: "the client id that a log names", Optional: true},
			),
		},
		Judge:  judgePresentCaches(diagnose.LeakingClient, judgeLeak),
		Covers: coversOnItsBroker,
	}
}

// judgeLeak decides whether a client that stays connected opens one session after the other.
func judgeLeak(broker *facts.Broker, cache cacheState) diagnose.Outcome {
	turnover := measureTurnover(broker, cache)
	abandoned := countAbandonedSessions(broker, cache, turnover)
	errors := facts.Total(cache.errors)
	knownLeakers := listLibraries(broker, diagnose.Software.OpensForEachFetch)

	switch {
	case abandoned == 0:
		return diagnose.Excluded("sessions do not pile up: %s in the cache",
			say.Plural(cache.sessions, "session", "sessions"))
	case errors >= broker.Facts.Limits.LiveRatio*abandoned:
		return diagnose.Excluded("%s beside them: sessions in use are lost", describeErrors(errors))
	case len(knownLeakers) > 0 || turnover.openedRepeatedly:
		return describeLeak(broker, cache, turnover, abandoned, knownLeakers)
	case !turnover.areConnectionsKnown():
		return diagnose.Blind(diagnose.NeedBrokerMetrics,
			"whether clients that stay connected open the sessions is not visible: new connections are not exported")
	}

	connections := say.Plural(turnover.newConnections, "connection was", "connections were")
	sessions := say.Plural(abandoned, "session", "sessions")

	if turnover.newConnections < abandoned {
		return diagnose.Outcome{
			Answer: diagnose.Unknown,
			Because: fmt.Sprintf("%s opened for %s: some of these belong to clients that stayed connected",
				connections, sessions),
		}
	}

	return diagnose.Excluded("%s opened for %s: clients come and go", connections, sessions)
}

// countAbandonedSessions counts the sessions that were opened and abandoned: evicted from a full cache or, while it
// still fills, piled up beyond the number of clients.
func countAbandonedSessions(broker *facts.Broker, cache cacheState, turnover turnover) float64 {
	isFull := cache.isFull(broker.Facts.Limits)
	growth := measureSessionGrowth(broker)
	outnumberClients := cache.sessions > float64(max(cache.demand.low, cache.demand.high))

	switch {
	case isFull && turnover.openedRepeatedly:
		return turnover.extraSessions
	case isFull && turnover.atMaxRate:
		return facts.Total(cache.evictions)
	case !isFull && growth >= minPiledUpSessions && outnumberClients:
		return growth
	default:
		return 0
	}
}

// describeLeak words a client that leaks sessions. knownLeakers are the connected libraries that are known for it.
func describeLeak(
	broker *facts.Broker, cache cacheState, turnover turnover, abandoned float64, knownLeakers []diagnose.Software,
) diagnose.Outcome {
	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("A client leaks fetch sessions on broker %d", broker.ID),
		Past:      fmt.Sprintf("A client leaked fetch sessions on broker %d", broker.ID),
		Inferred:  []string{"leak"},
		Summary:   "It takes up all fetch sessions. Other clients still read without errors, but with full fetches.",
		Citations: citeUnusedSessions(broker, cache, turnover),
		Facts:     append(turnoverFactValues(broker, cache, turnover), diagnose.FactCount("opened", abandoned)),
	}

	if !cache.isFull(broker.Facts.Limits) {
		windowsUntilFull := (cache.capacity - cache.sessions) / abandoned
		untilFull := time.Duration(windowsUntilFull * float64(broker.Facts.CacheWindow()))
		outcome.Summary = "It opens new fetch sessions all the time. At this rate there is no slot left for others in " +
			say.Ago(untilFull) + "."
	}

	if len(knownLeakers) > 0 {
		citeSuspectLibrary(broker, knownLeakers[0], &outcome)
	} else {
		outcome.Missing = append(outcome.Missing, "which client leaks them")
		outcome.Decides = "which client opens one session after the other (session id 0, epoch 0) in the broker's request log"
		citeLikelyLeakers(broker, &outcome)
	}

	if !turnover.areConnectionsKnown() {
		outcome.Missing = append(outcome.Missing, "the rate of new connections: it is not exported")
	}

	addThrashAlternative(cache, &outcome)

	lastNewSession := findLastNewSession(broker, cache)
	if isQuietSince(broker, lastNewSession) {
		markAsOver(broker, &outcome, lastNewSession)
	}

	return outcome
}

// findLastNewSession returns the last scrape that showed an eviction or more sessions than the one before.
func findLastNewSession(broker *facts.Broker, cache cacheState) time.Time {
	last := cache.from
	if len(cache.evictions) > 0 {
		last = cache.lastEviction()
	}

	sessions := broker.Gauge(diagnose.SignalSessions)
	for i := 1; i < len(sessions); i++ {
		if sessions[i].V > sessions[i-1].V {
			last = timeline.Later(last, sessions[i].T)
		}
	}

	return last
}
