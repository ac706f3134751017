package sessions

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func misroutedSessionsRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.MisroutedSessions,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"one of four symptoms:",
			"(a) REBOOTSTRAP_REQUIRED on ApiVersions: brokers and clients from 4.4 notice it themselves (KIP-1242)",
			"(b) NOT_LEADER_OR_FOLLOWER on Fetch or ListOffsets after the number of leaders last changed: 30 or more in three 120 s periods or more, or for 30 s with one a second, or at once on two brokers",
			"(c) on several brokers, errors 70 that neither a restart nor an eviction explains, at least 10 and a fifth of all: the session lives on another broker",
			"(d) with a full cache: errors 70 ≈ evictions on several brokers, and demand below half of the capacity",
		},
		Corroboration: []string{
			"two symptoms, or one that several brokers show, or symptom (a) in more than one 120 s period",
		},
		Source:   "KIP-1242; measured: a balancer for requests gave error 70 for 50 to 55 % of all fetches (thrashing 0.6 %), one for connections none, and 193,000 NOT_LEADER in 60 s",
		Explains: []diagnose.Class{diagnose.CacheThrash, diagnose.CacheSaturated, diagnose.CacheNearLimit, diagnose.DeadSessionTurnover, diagnose.LeakingClient},
		Provides: []diagnose.FactSpec{
			{Name: "signs", Unit: diagnose.UnitText, Meaning: "what points to the fault, in words"},
			{Name: "brokers", Unit: diagnose.UnitText, Meaning: "the brokers that show it"},
		},
	}, Judge: func(f *facts.Facts) []diagnose.Outcome { return f.EachBroker(judgeMisrouted) }, Covers: coversOnItsBroker}
}

const (
	// misroutedDemand is the share of the capacity under which demand cannot fill the
	// cache.
	misroutedDemand = 0.5
	// unexplainedErrors is more than the stragglers of a restart give.
	unexplainedErrors = 10
	// unexplainedShare is what remains of a window of five waves when a routing fault has filled the cache: only the
	// errors that filled it come without an eviction.
	unexplainedShare = 0.2
	// stormLasts is how long NOT_LEADER errors must go on after the number of
	// leaders last changed, at least, and stormRate how many a second there must be,
	// to be no election: a client that gets one asks for the new leader at once.
	stormLasts = 30 * time.Second
	stormRate  = 1
	// sustainedPeriods is the number of 120 s periods with errors that makes them
	// sustained: an election gives one, at most two.
	sustainedPeriods = 3
)

func judgeMisrouted(b *facts.Broker) diagnose.Outcome {
	if signs := citeMisrouting(b); len(signs) > 0 {
		return describeMisrouting(b, signs)
	}
	if unseen := listMissingCounters(b, diagnose.SignalRebootstrap, diagnose.SignalNotLeaderFetch, diagnose.SignalNotLeaderList, diagnose.SignalErrors70); len(unseen) > 0 {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "signs of a routing fault are not visible: "+strings.Join(unseen, ", "))
	}

	c := measureCache(b)
	if hasOddErrors(b, c) && c.isFull(b.Facts.Limits) && (c.demand.high < 0 || hasPeerWithOddErrors(b)) {
		return diagnose.Blind(diagnose.NeedDemand, "with a full cache a routing fault looks like thrashing, and the number of clients that need a session does not tell them apart")
	}

	return diagnose.Excluded("no client keeps asking the wrong broker")
}

// citeMisrouting are the observations that show a routing fault.
func citeMisrouting(b *facts.Broker) []diagnose.Citation {
	var out []diagnose.Citation
	sign := func(s diagnose.Signal, words string) { out = append(out, b.Cite(s, words)) }
	if n := facts.Total(listRebootstraps(b)); n > 0 {
		// A client that goes on asking gets an answer each time.
		sign(diagnose.SignalRebootstrap, say.Plural(n, "response told a client", "responses told clients")+" to bootstrap again (REBOOTSTRAP_REQUIRED)")
	}

	for _, s := range []diagnose.Signal{diagnose.SignalNotLeaderFetch, diagnose.SignalNotLeaderList} {
		if steps, on := listNotLeaderErrors(b, s); on || (s == diagnose.SignalNotLeaderList && hasNotLeaderOnSeveralBrokers(b)) {
			sign(s, say.Plural(facts.Total(steps), "NOT_LEADER_OR_FOLLOWER", "NOT_LEADER_OR_FOLLOWER")+" while its number of leaders was constant")
			break
		}
	}

	return append(out, citeLostSessions(b)...)
}

// citeLostSessions cites session errors that several brokers have, and that their caches don't explain.
func citeLostSessions(b *facts.Broker) []diagnose.Citation {
	c := measureCache(b)
	if !hasOddErrors(b, c) || !hasPeerWithOddErrors(b) {
		return nil
	}

	total := facts.Total(c.errors)
	withoutEviction := countErrorsWithoutEviction(b, c.errors)
	var words string

	switch {
	case hasManyErrorsWithoutEviction(b, c):
		words = say.Plural(withoutEviction, notFound, notFound) + " that no eviction explains"
	case c.isFull(b.Facts.Limits) && withoutEviction < total && c.isDemandWithin(misroutedDemand):
		words = fmt.Sprintf("%s, while at most %s a session and the cache holds %s",
			say.Plural(total, notFound, notFound), say.Plural(c.demand.high, "client needs", "clients need"), say.Count(c.capacity))
	default:
		return nil
	}

	return []diagnose.Citation{b.Cite(diagnose.SignalErrors70, words+"; other brokers have such errors too")}
}

func hasManyErrorsWithoutEviction(b *facts.Broker, c cache) bool {
	least := max(unexplainedErrors, unexplainedShare*facts.Total(c.errors))
	return b.Counter(diagnose.SignalEvictions).Known && countErrorsWithoutEviction(b, c.errors) >= least
}

// listRebootstraps returns the window's REBOOTSTRAP_REQUIRED responses, which tell a client that it reached the wrong
// broker.
func listRebootstraps(b *facts.Broker) []facts.Step {
	return b.Counter(diagnose.SignalRebootstrap).Within(b.Facts.CacheFrom(), b.Facts.At())
}

// listNotLeaderErrors returns the NOT_LEADER_OR_FOLLOWER errors since the broker's leader count last changed. on says that they
// persist, in three 120 s periods or at a high rate, which no election explains.
func listNotLeaderErrors(b *facts.Broker, s diagnose.Signal) (steps []facts.Step, on bool) {
	since := findLastLeaderChange(b)
	for _, x := range b.Counter(s).Within(b.Facts.CacheFrom(), b.Facts.At()) {
		if !x.From.Before(since) {
			steps = append(steps, x)
		}
	}

	if len(steps) == 0 {
		return nil, false
	}

	// A lower bound: the first error may have come just before its scrape, and the last
	// just after the scrape before.
	lasted := steps[len(steps)-1].From.Sub(steps[0].At)
	storm := lasted >= stormLasts && facts.Total(steps) >= stormRate*lasted.Seconds()

	// Leaders that trade places leave their number as it is, and each such election gives an error or two.
	return steps, storm || (len(sumByWave(b, steps)) >= sustainedPeriods && facts.Total(steps) >= sustainedPeriods*unexplainedErrors)
}

// hasNotLeaderOnSeveralBrokers reports whether this broker and at least one other answer many ListOffsets requests with
// NOT_LEADER_OR_FOLLOWER. After an election only the former leader does; behind a shared address all do.
func hasNotLeaderOnSeveralBrokers(b *facts.Broker) bool {
	n := 0
	for _, other := range b.Facts.Brokers {
		if steps, _ := listNotLeaderErrors(other, diagnose.SignalNotLeaderList); facts.Total(steps) >= stormRate*stormLasts.Seconds() {
			n++
		} else if other == b {
			return false
		}
	}

	return n > 1
}

// hasOddErrors reports whether the broker has session errors that go on, and that neither its demand nor a takeover explains.
func hasOddErrors(b *facts.Broker, c cache) bool {
	if c.isFew(c.errors) {
		return false
	}
	hasReasonToEvict := c.isDemandAbove(b.Facts.Limits.DemandShare) || c.takeover != nil
	return !hasReasonToEvict || hasManyErrorsWithoutEviction(b, c)
}

// hasPeerWithOddErrors reports whether another broker has such errors: a routing fault shows on several brokers at once.
func hasPeerWithOddErrors(b *facts.Broker) bool {
	return slices.ContainsFunc(b.Facts.Brokers, func(peer *facts.Broker) bool {
		return peer != b && hasOddErrors(peer, measureCache(peer))
	})
}

// describeMisrouting words a routing fault. It stays provisional while its only sign was seen once, or the broker has just
// started.
func describeMisrouting(b *facts.Broker, signs []diagnose.Citation) diagnose.Outcome {
	var said, brokers []string
	for _, s := range signs {
		said = append(said, s.Value)
	}

	for _, other := range b.Facts.Brokers {
		if _, stop := other.Unreadable(); !stop && len(citeMisrouting(other)) > 0 {
			brokers = append(brokers, say.Count(other.ID))
		}
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes, Citations: signs,
		Headline: fmt.Sprintf("Clients end up at broker %d instead of another broker", b.ID),
		Past:     fmt.Sprintf("Clients reached broker %d when they meant another broker", b.ID),
		Summary:  "Several brokers share one address, which slows reading down.",
		Facts:    []diagnose.Fact{diagnose.FactText("signs", strings.Join(said, "; ")), diagnose.FactText("brokers", strings.Join(brokers, ", "))},
	}

	told := len(sumByWave(b, listRebootstraps(b)))
	if len(signs) < 2 && len(brokers) < 2 && told < 2 {
		o.Missing = append(o.Missing, "a second symptom, or a second broker that shows it")
		o.Decides = "whether other brokers show it, and what the advertised listeners resolve to"
	}

	if _, dated := b.Age(); !dated {
		o.Missing = append(o.Missing, "the broker's start time")
	}

	_, fetches := listNotLeaderErrors(b, diagnose.SignalNotLeaderFetch)
	_, lists := listNotLeaderErrors(b, diagnose.SignalNotLeaderList)
	if once := len(signs) == 1 && (told == 1 || (hasNotLeaderOnSeveralBrokers(b) && !fetches && !lists)); once || b.Young() {
		o.Provisional = true
		o.Decides = "whether it goes on: a restart moves leaders, and an address that changes its owner gives this once"
		o.NextLookSeconds = int(2 * b.Facts.Wave() / time.Second)
	}

	return o
}

// routingSignals are the counters that show a routing fault.
func routingSignals() []diagnose.Signal {
	return []diagnose.Signal{diagnose.SignalRebootstrap, diagnose.SignalErrors106, diagnose.SignalNotLeaderFetch, diagnose.SignalNotLeaderList}
}

// countTopicIDErrors counts topic id errors (106) while no broker restarts: they are the noise
// of an upgrade then.
func countTopicIDErrors(b *facts.Broker) float64 {
	if hasRecentRestart(b.Facts) {
		return 0
	}
	return b.Counter(diagnose.SignalErrors106).Increase(b.Facts.CacheFrom(), b.Facts.At())
}
