package sessions

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func followerChurnRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.FollowerChurn,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots},
			Conditions: []string{
				"more evictions within 120 s than consumers can cause: they evict only sessions that were there 120 s before",
				"or all evictions came with other brokers' restarts: not more than two for each replica fetcher, from 30 s before the stop to 240 s after the start",
				"in the second case at least one session in use was evicted: an error 70 with it",
			},
			Corroboration: []string{
				"another broker was restarted, or partitions of this one were under-replicated, in the window",
			},
			Source: "KIP-227: a follower's session beats a consumer's of any age, a consumer's only one that was created or unused for more than 120 s; measured: +3 to +8 evictions and errors 70 at each restart of a follower, by the number of fetcher threads",
			Explains: []diagnose.Class{
				diagnose.CacheThrash,
				diagnose.CacheSaturated,
				diagnose.CacheNearLimit,
				diagnose.DeadSessionTurnover,
				diagnose.LeakingClient,
			},
			Provides: append(cacheFacts(),
				diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window, without those of a restart, where they are exported", Optional: true},
				diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window"},
				diagnose.FactSpec{Name: "most_by_consumers", Unit: diagnose.UnitCount, Meaning: "the most evictions that consumers can cause in the busiest span, when there were more", Optional: true},
				diagnose.FactSpec{Name: "busiest_evictions", Unit: diagnose.UnitCount, Meaning: "evictions in that span", Optional: true},
				diagnose.FactSpec{Name: "busiest_seconds", Unit: diagnose.UnitSeconds, Meaning: "the length of that span", Optional: true},
				diagnose.FactSpec{Name: "restarts", Unit: diagnose.UnitCount, Meaning: "restarts of other brokers that the evictions came with"},
				diagnose.FactSpec{Name: "rolling_restart", Unit: diagnose.UnitText, Meaning: "yes when those were several brokers, once each", Optional: true},
				diagnose.FactSpec{Name: "losses", Unit: diagnose.UnitCount, Meaning: "how often this broker's partitions lost a follower (under-replicated), where all evictions came with that and no restart is seen", Optional: true},
				diagnose.FactSpec{Name: "follower", Unit: diagnose.UnitText, Meaning: "the broker that was restarted", Optional: true},
				diagnose.FactSpec{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time range that was checked"},
				overFact(),
			),
		},
		Judge:  func(f *facts.Facts) []diagnose.Outcome { return f.EachCache(judgeFollowersInWindow) },
		Covers: coversOnItsBroker,
	}
}

// judgeFollowersInWindow judges the whole window and not just the last episode, since an episode may end between two
// restarts of a follower.
func judgeFollowersInWindow(broker *facts.Broker) diagnose.Outcome {
	lastEpisode := findLastEpisode(broker)

	from := broker.Facts.CacheFrom()
	if !outlastsRestart(broker, lastEpisode) {
		from = timeline.Later(from, broker.Start)
	}

	cache := measureSpan(broker, from, broker.Facts.At())
	cache.takeover = lastEpisode.takeover

	return judgeByCacheClues(broker, cache, diagnose.FollowerChurn, judgeFollowerChurn)
}

// judgeFollowerChurn blames replica fetchers for evictions if there were more than consumers can cause, or if restarts
// of other brokers account for all of them.
func judgeFollowerChurn(broker *facts.Broker, cache cacheState) diagnose.Outcome {
	worst, hasOverrun := findOverrun(broker, cache)
	restarts := findExplainingRestarts(broker, cache)
	evictions := citeEvictions(broker, cache)

	if restarts == nil && (!hasOverrun || isFromOneRestart(broker, cache, worst)) {
		return diagnose.Excluded(
			"%s: not more than consumers can cause in any 120 s, and not just with another broker's restart",
			evictions.Value)
	}

	if !hasOverrun && cache.isTooSmall() && isRoll(restarts, mostRestartsOnPurpose) {
		return diagnose.Excluded("%s: no broker keeps restarting, and the cache is too small for its clients anyway", evictions.Value)
	}

	mayRefuseClients := !cache.isTooSmall() && !cache.isDemandWithin(1)
	if !hasOverrun && !exportsErrors(broker) && mayRefuseClients {
		return diagnose.Blind(diagnose.NeedBrokerMetrics,
			"without its request errors or a count of its clients, I can't tell whether a restart is all that happened")
	}

	outcome := diagnose.Outcome{
		Answer: diagnose.Yes,
		Facts:  slices.Concat(cacheFactValues(broker, cache), countFactValues(broker, cache)),
	}
	outcome.Facts = append(outcome.Facts,
		diagnose.FactCount("restarts", float64(len(restarts))),
		diagnose.FactSeconds("window_seconds", cache.sampled),
	)

	if hasOverrun {
		length := worst.to.Sub(worst.from).Round(time.Second)
		evictions.Value += fmt.Sprintf(", %s of them within %s; consumers alone could cause %s",
			say.Count(worst.evicted), say.Span(length), say.Count(worst.evictable))
		outcome.Facts = append(outcome.Facts,
			diagnose.FactCount("most_by_consumers", worst.evictable),
			diagnose.FactCount("busiest_evictions", worst.evicted),
			diagnose.FactSeconds("busiest_seconds", length),
		)
	}

	outcome.Citations = slices.Concat([]diagnose.Citation{evictions}, citeErrors(broker, cache), citeCache(broker, cache))
	outcome.Urgency = judgeChurnUrgency(cache, restarts)
	if isRoll(restarts, 1) {
		outcome.Facts = append(outcome.Facts, diagnose.FactYes("rolling_restart", true))
	}

	describeFollowerChurn(broker, cache, restarts, &outcome)
	citeFollowers(broker, &outcome)
	noteUncountedErrors(broker, &outcome)

	// Until a second wave was due, the evictions at a single restart may as well be the first wave of thrashing.
	untilSecondWave := cache.secondWaveDue(broker).Sub(broker.Facts.At())
	if !hasOverrun && len(restarts) == 1 && untilSecondWave > 0 {
		outcome.Provisional = true
		outcome.Decides = fmt.Sprintf("no further eviction of a session in use for %d s: then it was one step",
			broker.Facts.Limits.WaveSeconds)
		outcome.NextCheckSeconds = max(minNextCheckSeconds, wholeSeconds(untilSecondWave))
	}

	if haveFollowersSettled(broker, cache) {
		markAsOver(broker, &outcome, cache.lastEviction())
	}

	return outcome
}

// mostRestartsOnPurpose is how often an upgrade restarts each broker, or a second try at a setting.
const mostRestartsOnPurpose = 2

// isRoll reports whether there were several restarts, and at most so many of any one broker.
func isRoll(restarts []peerRestart, mostOfOne int) bool {
	times := map[int32]int{}
	for _, restart := range restarts {
		times[restart.peer.ID]++
		if times[restart.peer.ID] > mostOfOne {
			return false
		}
	}

	return len(restarts) > 1
}

// judgeChurnUrgency returns the urgency of evictions by followers. One restart of each broker is harmless, unless it
// shows that the cache is too small for its clients. Anything else has the urgency of the class.
func judgeChurnUrgency(cache cacheState, restarts []peerRestart) diagnose.Urgency {
	switch {
	case len(restarts) != 1 && !isRoll(restarts, 1):
		return ""
	case cache.isTooSmall():
		return diagnose.CanWait
	}

	return diagnose.NothingToDo
}

const harmlessAtEachRestart = "Consumers keep reading: with each restart, some get one harmless FETCH_SESSION_ID_NOT_FOUND."

// describeFollowerChurn words the evictions by how many restarts of other brokers they came with.
func describeFollowerChurn(broker *facts.Broker, cache cacheState, restarts []peerRestart, outcome *diagnose.Outcome) {
	switch {
	case len(restarts) == 0:
		outcome.Headline = fmt.Sprintf("Replica fetchers keep reconnecting to broker %d", broker.ID)
		outcome.Past = fmt.Sprintf("Replica fetchers kept reconnecting to broker %d", broker.ID)
		outcome.Inferred = []string{"keep", "kept"}
		outcome.Summary = "Consumers keep reading, with harmless FETCH_SESSION_ID_NOT_FOUND errors. But the followers may fall out of the ISR."
		citeUnderReplication(broker, cache, outcome)
	case len(restarts) == 1:
		describeFollowerRestart(broker, cache, restarts[0].peer, outcome)
	case isRoll(restarts, 1):
		describeRoll(broker, cache, outcome)
	default:
		outcome.Headline = fmt.Sprintf("Other brokers restart and disturb consumers of broker %d", broker.ID)
		outcome.Past = fmt.Sprintf("Other brokers restarted and disturbed consumers of broker %d", broker.ID)
		outcome.Summary = harmlessAtEachRestart
	}
}

// haveFollowersSettled reports whether the evictions by followers are over. Where clients wait for a slot, they may yet
// evict the followers' old sessions, which are protected for one more wave.
func haveFollowersSettled(broker *facts.Broker, cache cacheState) bool {
	if cache.isTooSmall() {
		return isQuietSince(broker, cache.lastEviction().Add(broker.Facts.Wave()))
	}
	return isQuietSince(broker, cache.lastEviction())
}

// describeFollowerRestart words the evictions at a single restart of another broker.
func describeFollowerRestart(broker *facts.Broker, cache cacheState, follower *facts.Broker, outcome *diagnose.Outcome) {
	effect := say.Plural(facts.Total(cache.errors),
		"consumer got one harmless FETCH_SESSION_ID_NOT_FOUND.",
		"consumers got one harmless FETCH_SESSION_ID_NOT_FOUND each.")
	if !exportsErrors(broker) {
		effect = "Its replica fetchers took " + say.Plural(facts.Total(cache.evictions), "slot.", "slots.")
	}

	outcome.Past = fmt.Sprintf("Broker %d restarted; consumers of broker %d are back", follower.ID, broker.ID)

	if cache.isTooSmall() {
		outcome.Headline = fmt.Sprintf("Broker %d's fetch session cache is full, so broker %d's restart evicted consumers",
			broker.ID, follower.ID)
		outcome.Summary = fmt.Sprintf("%s clients need one of its %s slots. %s",
			say.Count(cache.demand.low), say.Count(cache.capacity), effect)
		return
	}

	outcome.Headline = fmt.Sprintf("Broker %d restarted; consumers of broker %d are reconnecting", follower.ID, broker.ID)
	outcome.Summary = effect + " That loses no record and stops no consumer."
}

// describeRoll words the evictions of a rolling restart.
func describeRoll(broker *facts.Broker, cache cacheState, outcome *diagnose.Outcome) {
	outcome.Past = fmt.Sprintf("Brokers restarted in turn; consumers of broker %d are back", broker.ID)
	outcome.Summary = harmlessAtEachRestart

	if cache.isTooSmall() {
		outcome.Headline = fmt.Sprintf("Broker %d's fetch session cache is full, so a rolling restart evicted consumers", broker.ID)
		return
	}

	outcome.Headline = fmt.Sprintf("Brokers restarted in turn; consumers of broker %d are reconnecting", broker.ID)
}

// citeUnderReplication cites how often the broker's partitions became under-replicated, if all evictions coincide with
// that.
func citeUnderReplication(broker *facts.Broker, cache cacheState, outcome *diagnose.Outcome) {
	losses := len(findExplainingUnderReplication(broker, cache))
	if losses == 0 {
		return
	}

	words := "its partitions lost a follower " + say.Plural(losses, "time", "times") + " then"
	outcome.Facts = append(outcome.Facts, diagnose.FactCount("losses", float64(losses)))
	outcome.Citations = append(outcome.Citations, broker.Cite(diagnose.SignalUnderReplicated, words))
}

// citeFollowers cites the last restart of another broker and this one's under-replicated partitions, or says that
// neither was seen.
func citeFollowers(broker *facts.Broker, outcome *diagnose.Outcome) {
	restarts := listPeerRestarts(broker)
	if len(restarts) > 0 {
		follower := restarts[len(restarts)-1].peer
		outcome.Facts = append(outcome.Facts, diagnose.FactText("follower", follower.Subject()))
		outcome.Citations = append(outcome.Citations, citeStart(follower))
	}

	underReplicated, known := broker.Peak(diagnose.SignalUnderReplicated, broker.Facts.CacheFrom())
	switch {
	case known && underReplicated > 0:
		words := "up to " + say.Plural(underReplicated, "under-replicated partition", "under-replicated partitions")
		outcome.Citations = append(outcome.Citations, broker.Cite(diagnose.SignalUnderReplicated, words))
	case len(restarts) == 0:
		outcome.Missing = append(outcome.Missing, "a restart of another broker, or under-replicated partitions here")
		outcome.Decides = "the replica fetchers' log on the other brokers: disconnects, restarts of fetcher threads"
	}
}
