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
	return facts.Rule{
		Rule: diagnose.Rule{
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
			Source: "KIP-1242; measured: a balancer for requests gave error 70 for 50 to 55 % of all fetches (thrashing 0.6 %), one for connections none, and 193,000 NOT_LEADER in 60 s",
			Explains: []diagnose.Class{
				diagnose.CacheThrash,
				diagnose.CacheSaturated,
				diagnose.CacheNearLimit,
				diagnose.DeadSessionTurnover,
				diagnose.LeakingClient,
			},
			Provides: []diagnose.FactSpec{
				{Name: "signs", Unit: diagnose.UnitText, Meaning: "what points to the fault, in words"},
				{Name: "brokers", Unit: diagnose.UnitText, Meaning: "the brokers that show it"},
			},
		},
		Judge:  func(f *facts.Facts) []diagnose.Outcome { return f.EachBroker(judgeMisrouted) },
		Covers: coversOnItsBroker,
	}
}

const (
	// misroutedDemand is the share of the capacity under which demand cannot fill the cache.
	misroutedDemand = 0.5

	// minUnexplainedErrors is more errors than the stragglers of a restart give.
	minUnexplainedErrors = 10
	// unexplainedShare is the least share of the errors that come without an eviction in a routing fault. Once the
	// fault has filled the cache, only the errors that filled it do, which is one wave of a window of five.
	unexplainedShare = 0.2

	// NOT_LEADER errors are a storm, and no election, if they go on for stormDuration after the number of leaders last
	// changed, at stormRate a second. After an election, a client that gets one asks for the new leader at once.
	stormDuration = 30 * time.Second
	stormRate     = 1
	// sustainedPeriods is the number of 120 s periods with errors that makes them sustained: an election gives one, at
	// most two.
	sustainedPeriods = 3
)

// judgeMisrouted decides whether clients reach this broker when they mean another.
func judgeMisrouted(broker *facts.Broker) diagnose.Outcome {
	if signs := citeMisrouting(broker); len(signs) > 0 {
		return describeMisrouting(broker, signs)
	}

	unseen := listMissingCounters(broker,
		diagnose.SignalRebootstrap, diagnose.SignalNotLeaderFetch, diagnose.SignalNotLeaderList, diagnose.SignalErrors70)
	if len(unseen) > 0 {
		return diagnose.Blind(diagnose.NeedBrokerMetrics,
			"signs of a routing fault are not visible: "+strings.Join(unseen, ", "))
	}

	cache := measureCache(broker)
	looksLikeThrashing := hasUnexplainedErrors(broker, cache) && cache.isFull(broker.Facts.Limits)
	if looksLikeThrashing && (!cache.demand.hasHigh() || hasPeerWithUnexplainedErrors(broker)) {
		return diagnose.Blind(diagnose.NeedDemand,
			"with a full cache a routing fault looks like thrashing, and the number of clients that need a session does not tell them apart")
	}

	return diagnose.Excluded("no client keeps asking the wrong broker")
}

// citeMisrouting cites the observations that show a routing fault, and nothing if there is none.
func citeMisrouting(broker *facts.Broker) []diagnose.Citation {
	var signs []diagnose.Citation

	// REBOOTSTRAP_REQUIRED tells a client that it reached the wrong broker. The count is of responses and not of
	// clients, as one that goes on asking gets it each time.
	if responses := countInWindow(broker, diagnose.SignalRebootstrap); responses > 0 {
		words := say.Plural(responses, "response told a client", "responses told clients") +
			" to bootstrap again (REBOOTSTRAP_REQUIRED)"
		signs = append(signs, broker.Cite(diagnose.SignalRebootstrap, words))
	}

	signs = append(signs, citeNotLeaderErrors(broker)...)
	return append(signs, citeLostSessions(broker)...)
}

// citeNotLeaderErrors cites NOT_LEADER_OR_FOLLOWER errors that no election explains: those of Fetch, or else those of
// ListOffsets.
func citeNotLeaderErrors(broker *facts.Broker) []diagnose.Citation {
	cite := func(signal diagnose.Signal, errors []facts.Step) []diagnose.Citation {
		words := countInWords(errors, "NOT_LEADER_OR_FOLLOWER") + " while its number of leaders was constant"
		return []diagnose.Citation{broker.Cite(signal, words)}
	}

	fetchErrors, persist := listNotLeaderErrors(broker, diagnose.SignalNotLeaderFetch)
	if persist {
		return cite(diagnose.SignalNotLeaderFetch, fetchErrors)
	}

	listErrors, persist := listNotLeaderErrors(broker, diagnose.SignalNotLeaderList)
	if persist || hasNotLeaderOnSeveralBrokers(broker) {
		return cite(diagnose.SignalNotLeaderList, listErrors)
	}

	return nil
}

// citeLostSessions cites session errors that several brokers have, and that their caches don't explain.
func citeLostSessions(broker *facts.Broker) []diagnose.Citation {
	cache := measureCache(broker)
	if !hasUnexplainedErrors(broker, cache) || !hasPeerWithUnexplainedErrors(broker) {
		return nil
	}

	errors := facts.Total(cache.errors)
	withoutEviction := countErrorsWithoutEviction(broker, cache.errors)
	evictsClients := cache.isFull(broker.Facts.Limits) && withoutEviction < errors

	var words string
	switch {
	case hasManyErrorsWithoutEviction(broker, cache):
		words = describeErrors(withoutEviction) + " that no eviction explains"
	case evictsClients && cache.isDemandWithin(misroutedDemand):
		clients := say.Plural(cache.demand.high, "client needs", "clients need")
		words = fmt.Sprintf("%s, while at most %s a session and the cache holds %s",
			describeErrors(errors), clients, say.Count(cache.capacity))
	default:
		return nil
	}

	return []diagnose.Citation{broker.Cite(diagnose.SignalErrors70, words+"; other brokers have such errors too")}
}

// hasManyErrorsWithoutEviction reports whether many clients came with a session that this broker never evicted.
func hasManyErrorsWithoutEviction(broker *facts.Broker, cache cacheState) bool {
	least := max(minUnexplainedErrors, unexplainedShare*facts.Total(cache.errors))
	return broker.Counter(diagnose.SignalEvictions).Known && countErrorsWithoutEviction(broker, cache.errors) >= least
}

// listNotLeaderErrors returns the NOT_LEADER_OR_FOLLOWER errors since the broker's leader count last changed. It also
// reports whether they persist, in three 120 s periods or at a high rate, which no election explains.
func listNotLeaderErrors(broker *facts.Broker, signal diagnose.Signal) (steps []facts.Step, persist bool) {
	leadersChanged := findLastLeaderChange(broker)
	for _, step := range listStepsInWindow(broker, signal) {
		if !step.From.Before(leadersChanged) {
			steps = append(steps, step)
		}
	}

	if len(steps) == 0 {
		return nil, false
	}

	errors := facts.Total(steps)

	// This is a lower bound: the first error may have come just before its scrape, and the last just after the scrape
	// before.
	lasted := steps[len(steps)-1].From.Sub(steps[0].At)
	isStorm := lasted >= stormDuration && errors >= stormRate*lasted.Seconds()

	// Leaders that trade places leave their number as it is, and each such election gives an error or two.
	isSustained := countWaves(broker, steps) >= sustainedPeriods && errors >= sustainedPeriods*minUnexplainedErrors

	return steps, isStorm || isSustained
}

// hasNotLeaderOnSeveralBrokers reports whether this broker and at least one other answer many ListOffsets requests with
// NOT_LEADER_OR_FOLLOWER. After an election only the former leader does; behind a shared address all do.
func hasNotLeaderOnSeveralBrokers(broker *facts.Broker) bool {
	affected := 0
	for _, candidate := range broker.Facts.Brokers {
		errors, _ := listNotLeaderErrors(candidate, diagnose.SignalNotLeaderList)

		switch {
		case facts.Total(errors) >= stormRate*stormDuration.Seconds():
			affected++
		case candidate == broker:
			return false
		}
	}

	return affected > 1
}

// hasUnexplainedErrors reports whether the broker has session errors that go on, and that neither its demand nor a
// takeover explains.
func hasUnexplainedErrors(broker *facts.Broker, cache cacheState) bool {
	if cache.isFew(cache.errors) {
		return false
	}
	hasReasonToEvict := cache.isDemandAbove(broker.Facts.Limits.DemandShare) || cache.takeover != nil
	return !hasReasonToEvict || hasManyErrorsWithoutEviction(broker, cache)
}

// hasPeerWithUnexplainedErrors reports whether another broker has unexplained errors: a routing fault shows on several
// brokers at once.
func hasPeerWithUnexplainedErrors(broker *facts.Broker) bool {
	return slices.ContainsFunc(broker.Facts.Brokers, func(peer *facts.Broker) bool {
		return peer != broker && hasUnexplainedErrors(peer, measureCache(peer))
	})
}

// describeMisrouting words a routing fault. It stays provisional while its only sign was seen once, or the broker has
// just started.
func describeMisrouting(broker *facts.Broker, signs []diagnose.Citation) diagnose.Outcome {
	var signTexts []string
	for _, sign := range signs {
		signTexts = append(signTexts, sign.Value)
	}

	var affectedIDs []string
	for _, candidate := range broker.Facts.Brokers {
		_, unreadable := candidate.Unreadable()
		if !unreadable && len(citeMisrouting(candidate)) > 0 {
			affectedIDs = append(affectedIDs, say.Count(candidate.ID))
		}
	}

	outcome := diagnose.Outcome{
		Answer:    diagnose.Yes,
		Headline:  fmt.Sprintf("Clients end up at broker %d instead of another broker", broker.ID),
		Past:      fmt.Sprintf("Clients reached broker %d when they meant another broker", broker.ID),
		Inferred:  []string{"end up", "reached"},
		Summary:   "Several brokers share one address, which slows reading down.",
		Citations: signs,
		Facts: []diagnose.Fact{
			diagnose.FactText("signs", strings.Join(signTexts, "; ")),
			diagnose.FactText("brokers", strings.Join(affectedIDs, ", ")),
		},
	}

	rebootstrapPeriods := countWaves(broker, listStepsInWindow(broker, diagnose.SignalRebootstrap))
	isCorroborated := len(signs) >= 2 || len(affectedIDs) >= 2 || rebootstrapPeriods >= 2
	if !isCorroborated {
		outcome.Missing = append(outcome.Missing, "a second symptom, or a second broker that shows it")
		outcome.Decides = "whether other brokers show it, and what the advertised listeners resolve to"
	}

	if _, isAgeKnown := broker.Age(); !isAgeKnown {
		outcome.Missing = append(outcome.Missing, "the broker's start time")
	}

	wasSeenOnce := len(signs) == 1 && (rebootstrapPeriods == 1 || hasOnlyBriefNotLeaderErrors(broker))
	if wasSeenOnce || broker.Young() {
		outcome.Provisional = true
		outcome.Decides = "whether it goes on: a restart moves leaders, and an address that changes its owner gives this once"
		outcome.NextCheckSeconds = wholeSeconds(2 * broker.Facts.Wave())
	}

	return outcome
}

// hasOnlyBriefNotLeaderErrors reports whether several brokers answer with NOT_LEADER_OR_FOLLOWER, and this one's
// errors don't persist yet.
func hasOnlyBriefNotLeaderErrors(broker *facts.Broker) bool {
	_, fetchErrorsPersist := listNotLeaderErrors(broker, diagnose.SignalNotLeaderFetch)
	_, listErrorsPersist := listNotLeaderErrors(broker, diagnose.SignalNotLeaderList)

	return hasNotLeaderOnSeveralBrokers(broker) && !fetchErrorsPersist && !listErrorsPersist
}

// routingSignals are the counters that show a routing fault.
func routingSignals() []diagnose.Signal {
	return []diagnose.Signal{
		diagnose.SignalRebootstrap,
		diagnose.SignalErrors106,
		diagnose.SignalNotLeaderFetch,
		diagnose.SignalNotLeaderList,
	}
}

// countTopicIDErrors counts the window's topic id errors (106). It counts none while brokers restart, as they are only
// the noise of an upgrade then.
func countTopicIDErrors(broker *facts.Broker) float64 {
	if hasRecentRestart(broker.Facts) {
		return 0
	}
	return countInWindow(broker, diagnose.SignalErrors106)
}
