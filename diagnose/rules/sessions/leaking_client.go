package sessions

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func leakingClientRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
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
		Source:   "IBM/sarama#1644 (1.26.0 and 1.26.1 opened a session for each fetch); linkedin/Burrow#621; KIP-227; KIP-511 and IBM/sarama#2028 (Sarama gives its name since 1.30)",
		Explains: []diagnose.Class{diagnose.CacheNearLimit, diagnose.CacheSaturated, diagnose.DeadSessionTurnover},
		Provides: append(turnoverFacts(),
			diagnose.FactSpec{Name: "opened", Unit: diagnose.UnitCount, Meaning: "sessions that were opened and left in the window, at least"},
			diagnose.FactSpec{Name: "suspect", Unit: diagnose.UnitText, Meaning: "a connected client library that is known for it", Optional: true},
			diagnose.FactSpec{Name: "suspect_connections", Unit: diagnose.UnitCount, Meaning: "its connections here", Optional: true},
			diagnose.FactSpec{Name: "likely_clients", Unit: diagnose.UnitText, Meaning: "the connected library that is likeliest behind it", Optional: true},
			diagnose.FactSpec{Name: "client_id", Unit: diagnose.UnitText, Meaning: "the client id that a log names", Optional: true},
		),
	}, Judge: judgePresentCaches(diagnose.LeakingClient, judgeLeak), Covers: coversOnItsBroker}
}

func judgeLeak(b *facts.Broker, c cache) diagnose.Outcome {
	t := measureTurnover(b, c)
	opened := countAbandonedSessions(b, c, t)
	known := listLibraries(b, diagnose.Software.OpensForEachFetch)

	switch {
	case opened == 0:
		return diagnose.Excluded("sessions do not pile up: %s in the cache", say.Plural(c.sessions, "session", "sessions"))
	case facts.Total(c.errors) >= b.Facts.Limits.LiveRatio*opened:
		return diagnose.Excluded("%s beside them: sessions in use are lost", say.Plural(facts.Total(c.errors), notFound, notFound))
	case len(known) > 0 || t.stayed:
		return describeLeak(b, c, t, opened, known)
	case t.connected < 0:
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "whether clients that stay connected open the sessions is not visible: new connections are not exported")
	case t.connected < opened:
		return diagnose.Outcome{Answer: diagnose.Unknown, Because: fmt.Sprintf("%s opened for %s: some of these belong to clients that stayed connected", say.Plural(t.connected, "connection was", "connections were"), say.Plural(opened, "session", "sessions"))}
	default:
		return diagnose.Excluded("%s opened for %s: clients come and go", say.Plural(t.connected, "connection was", "connections were"), say.Plural(opened, "session", "sessions"))
	}
}

// countAbandonedSessions counts the sessions that were opened and abandoned: evicted from a full cache or, while it still fills,
// piled up beyond the number of clients.
func countAbandonedSessions(b *facts.Broker, c cache, t turnover) float64 {
	grown := measureSessionGrowth(b)
	switch {
	case c.isFull(b.Facts.Limits) && t.stayed:
		return t.unconnected
	case c.isFull(b.Facts.Limits) && t.ceiling:
		return facts.Total(c.evictions)
	case !c.isFull(b.Facts.Limits) && grown >= leastLeft && c.sessions > float64(max(c.demand.low, c.demand.high)):
		return grown
	default:
		return 0
	}
}

// leastLeft is how many sessions must pile up while the cache has room: a few are
// left by whoever ends without closing.
const leastLeft = 10

// describeLeak words a client that leaks sessions. known are the connected libraries that are known for it.
func describeLeak(b *facts.Broker, c cache, t turnover, opened float64, known []diagnose.Software) diagnose.Outcome {
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Citations: citeUnusedSessions(b, c, t),
		Headline: fmt.Sprintf("A client leaks fetch sessions on broker %d", b.ID), Past: fmt.Sprintf("A client leaked fetch sessions on broker %d", b.ID),
		Summary: "It takes up all fetch sessions. Other clients still read without errors, but with full fetches.",
		Facts:   append(turnoverValues(b, c, t), diagnose.FactCount("opened", opened)),
	}

	if !c.isFull(b.Facts.Limits) {
		left := (c.capacity - c.sessions) / opened * float64(b.Facts.CacheWindow())
		o.Summary = "It opens new fetch sessions all the time. At this rate there is no slot left for others in " + say.Ago(time.Duration(left)) + "."
	}

	if len(known) > 0 {
		citeSuspectLibrary(b, known[0], &o)
	} else {
		o.Missing = append(o.Missing, "which client leaks them")
		o.Decides = "which client opens one session after the other (session id 0, epoch 0) in the broker's request log"
		citeLikelyLeakers(b, &o)
	}

	if t.connected < 0 {
		o.Missing = append(o.Missing, "the rate of new connections: it is not exported")
	}

	addThrashAlternative(b, c, &o)

	if last := findLastNewSession(b, c); isQuietSince(b, last) {
		tellAsOver(b, &o, last)
	}

	return o
}

// findLastNewSession returns the last scrape that showed an eviction or more sessions than the one before.
func findLastNewSession(b *facts.Broker, c cache) time.Time {
	last := c.from
	if len(c.evictions) > 0 {
		last = c.evictions[len(c.evictions)-1].At
	}

	sessions := b.Gauge(diagnose.SignalSessions)
	for i := 1; i < len(sessions); i++ {
		if sessions[i].V > sessions[i-1].V {
			last = facts.Latest(last, sessions[i].T)
		}
	}

	return last
}
