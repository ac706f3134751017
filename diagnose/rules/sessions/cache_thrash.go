package sessions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A cache thrashes when more clients need a session than it has slots. Those without one evict sessions that are in
// use, whose clients get an error and evict others in turn. That goes on in waves, 120 s apart.

func cacheThrashRule() facts.Rule {
	return facts.Rule{
		Rule: diagnose.Rule{
			Class: diagnose.CacheThrash,
			Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots, diagnose.NeedDemand},
			Conditions: []string{
				"evictions in the window (600 s, never under 360 s); more than 1 % of the slots if the cache refuses clients anyway",
				"errors 70 ÷ evictions ≥ 0.5: live sessions are evicted; any ratio while the demand exceeds the capacity; likely if errors aren't exported",
				"sessions ≥ 95 % of the capacity, or a restart has just emptied a cache that is as small as before",
				"without the slots setting: the number of sessions stayed within 5 % of its peak for the 120 s up to the last eviction, and stands for the capacity",
				"the connections, if they are exported, exceed 85 % of the capacity, or the errors came with other brokers' partitions",
				"errors at the return of leadership after a restart are left out",
				"it is over after 240 s and a scrape without an error, counted from the return of the leaders",
				"without broker metrics: a question or an alert names error 70, and more clients are counted than the cache holds",
			},
			Corroboration: []string{
				"evictions in two 120 s periods or more",
				"demand counted by topology",
				"no sign of a routing fault (REBOOTSTRAP_REQUIRED, NOT_LEADER without elections, error 106)",
				"more evictions in some 120 s than the restart of a follower gives: two for each replica fetcher",
			},
			Source: "KIP-227; KAFKA-9401; measured: errors = evictions in six runs (159/159, 192/192, 130/130), in waves of 120 s",
			Explains: []diagnose.Class{
				diagnose.CacheNearLimit,
				diagnose.CacheSaturated,
				diagnose.DeadSessionTurnover,
			},
			Provides: append(cacheFacts(),
				diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window, where they are exported", Optional: true},
				diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window", Optional: true},
				diagnose.FactSpec{Name: "waves", Unit: diagnose.UnitCount, Meaning: "120 s periods with evictions", Optional: true},
				diagnose.FactSpec{Name: "leaders_left", Unit: diagnose.UnitText, Meaning: "yes, where it came with other brokers' partitions, which have moved back", Optional: true},
				overFact(),
				diagnose.FactSpec{Name: "broker_version", Unit: diagnose.UnitText, Meaning: "the broker's version, where a log names one that evicts sessions in use by mistake", Optional: true},
			),
		},
		Judge:  orByCount(thrash, func(f *facts.Facts) []diagnose.Outcome { return f.EachCache(judgeThrashing) }),
		Covers: coversOnItsBroker,
	}
}

const (
	thrashingCost      = " Consumers keep reading; full fetches cost CPU and network."
	thrashedInTakeover = "Broker %d's fetch session cache thrashed while it led another broker's partitions"
)

// judgeThrashing judges the cache's last episode if that was thrashing and is over, and else the cache as it is now.
func judgeThrashing(broker *facts.Broker) diagnose.Outcome {
	lastEpisode := findLastEpisode(broker)
	if lastEpisode.over {
		past := measureEpisode(broker, lastEpisode)
		if wasThrashing(broker, past) {
			return describePastThrashing(broker, past)
		}
	}

	return judgeByCacheClues(broker, measureCache(broker), diagnose.CacheThrash, describeThrashing)
}

// measureEpisode measures the cache during an episode. It begins a wave early, to include the evictions that led to
// the first errors.
func measureEpisode(broker *facts.Broker, measured episode) cacheState {
	waveBefore := measured.steps[0].From.Add(-broker.Facts.Wave())

	cache := measureSpan(broker, timeline.Later(measured.previousEnd, waveBefore), measured.end())
	cache.takeover = measured.takeover

	return cache
}

// wasThrashing judges an episode that is over by its errors and evictions alone: today's demand says nothing about it.
func wasThrashing(broker *facts.Broker, past cacheState) bool {
	if !past.isFillKnown() || past.isCalm() {
		return false
	}

	limits := broker.Facts.Limits
	withoutEviction := countErrorsWithoutEviction(broker, past.errors)
	errorsFollowEvictions := withoutEviction <= (1-limits.LiveRatio)*facts.Total(past.errors)

	return past.evictsSessionsInUse(limits) && errorsFollowEvictions && findExplainingRestarts(broker, past) == nil
}

// describeThrashing words a cache that evicts sessions in use. It is provisional until the second wave of evictions.
func describeThrashing(broker *facts.Broker, cache cacheState) diagnose.Outcome {
	outcome := diagnose.Outcome{
		Answer:   diagnose.Yes,
		Headline: fmt.Sprintf("Broker %d's fetch session cache is thrashing", broker.ID),
		Past:     fmt.Sprintf("Broker %d's fetch session cache was thrashing", broker.ID),
		Inferred: []string{"thrashing"},
		Summary:  summariseThrashing(broker, cache) + describeSlotTakers(broker) + thrashingCost,
		Citations: slices.Concat(
			citeErrors(broker, cache),
			[]diagnose.Citation{citeWaves(broker, cache)},
			citeCache(broker, cache),
		),
		Facts: slices.Concat(cacheFactValues(broker, cache), waveFactValues(broker, cache)),
	}

	if countWaves(broker, cache.evictions) < 2 {
		untilSecondWave := cache.secondWaveDue(broker).Sub(broker.Facts.At())
		outcome.Provisional = true
		outcome.Decides = fmt.Sprintf("a second wave of evictions, due within %d s", broker.Facts.Limits.WaveSeconds)
		outcome.NextCheckSeconds = max(minNextCheckSeconds, wholeSeconds(untilSecondWave))
	}

	if broker.SlotCount < 0 {
		outcome.Missing = append(outcome.Missing, "the number of slots, which needs DescribeConfigs on the cluster")
		outcome.Blind = append(outcome.Blind, diagnose.NeedSlots)
	}

	noteUncountedErrors(broker, &outcome)

	if cache.takeover != nil {
		describeTakeover(broker, cache, &outcome)
		return outcome
	}

	addDoubtsAboutThrashing(broker, cache, &outcome)

	hasEvictedSinceRestart := cache.lastEviction().After(broker.Start)
	isInDoubt := len(outcome.Alternatives) > 0 && !cache.isTooSmall()

	switch {
	case !hasEvictedSinceRestart:
		outcome.Headline = fmt.Sprintf("Broker %d's fetch session cache is still too small", broker.ID)
		outcome.Summary = "It was thrashing until its restart at " + say.Clock(broker.Start) + ". " + describeShortage(cache)
	case isInDoubt:
		outcome.Headline = fmt.Sprintf("Broker %d evicts fetch sessions that are in use", broker.ID)
	}

	return outcome
}

// summariseThrashing says who evicts whom, with the number of clients if that explains it.
func summariseThrashing(broker *facts.Broker, cache cacheState) string {
	slots := say.Count(cache.capacity)
	if broker.SlotCount < 0 {
		slots = "about " + slots
	}

	switch {
	case cache.isTooSmall():
		return fmt.Sprintf("At least %s clients share %s slots and keep evicting each other.", say.Count(cache.demand.low), slots)
	case cache.demand.hasLow() && !cache.isDemandNearCapacity(broker.Facts.Limits):
		return fmt.Sprintf("Its clients keep evicting each other from %s slots; %s.", slots, describeFewInGroups(broker))
	default:
		return fmt.Sprintf("Its clients keep evicting each other from %s slots.", slots)
	}
}

// describeShortage says why a restart hasn't cured the cache.
func describeShortage(cache cacheState) string {
	if cache.isTooSmall() {
		return fmt.Sprintf("At least %s clients need one of its %s slots, so expect that to resume.",
			say.Count(cache.demand.low), say.Count(cache.capacity))
	}
	return fmt.Sprintf("It has %s slots as before, so expect that to resume.", say.Count(cache.capacity))
}

// describeTakeover words thrashing that came with other brokers' partitions, and should end when they move back.
func describeTakeover(broker *facts.Broker, cache cacheState, outcome *diagnose.Outcome) {
	outcome.Past = fmt.Sprintf(thrashedInTakeover, broker.ID)
	outcome.Provisional = true
	outcome.Decides = "whether the errors end once those partitions have moved back"
	outcome.NextCheckSeconds = diagnose.DefaultNextCheck

	if cache.takeover.isOngoing() {
		outcome.Headline = fmt.Sprintf("Broker %d's fetch session cache thrashes while it leads another broker's partitions", broker.ID)
		return
	}

	outcome.Headline = outcome.Past
	outcome.Summary = "They moved back by " + say.Clock(cache.takeover.to) +
		", and their consumers with them. It is too early to call it over."
	outcome.Facts = append(outcome.Facts, diagnose.FactYes("leaders_left", true))
}

// describePastThrashing words an episode that is over. It cites nothing of the present.
func describePastThrashing(broker *facts.Broker, past cacheState) diagnose.Outcome {
	errors := describeErrors(facts.Total(past.errors))
	evictions := describeEvictions(facts.Total(past.evictions))
	until := " until " + say.Clock(past.to)

	outcome := diagnose.Outcome{
		Answer: diagnose.Yes,
		Past:   fmt.Sprintf("Broker %d's fetch session cache was thrashing", broker.ID),
		Citations: []diagnose.Citation{
			broker.Cite(diagnose.SignalErrors70, errors+until+", and none since"),
			broker.Cite(diagnose.SignalEvictions, evictions+until),
			broker.Cite(diagnose.SignalSessions, say.Plural(past.sessions, "session", "sessions")+" in the cache then"),
		},
		Missing: []string{"how many clients needed a session then"},
		Facts:   slices.Concat(sizeFactValues(broker, past), waveFactValues(broker, past)),
	}

	switch {
	case past.takeover != nil:
		outcome.Past = fmt.Sprintf(thrashedInTakeover, broker.ID)
	case countWaves(broker, past.evictions) < 2:
		outcome.Past = fmt.Sprintf("Broker %d evicted one wave of fetch sessions that were in use", broker.ID)
	}

	markAsOver(broker, &outcome, past.to)
	return outcome
}

// citeWaves cites the evictions, and in how many waves they came.
func citeWaves(broker *facts.Broker, cache cacheState) diagnose.Citation {
	citation := citeEvictions(broker, cache)
	citation.Value += ", in " + say.Plural(countWaves(broker, cache.evictions), "wave", "waves")
	return citation
}

// waveFactValues returns the facts of the errors, the evictions and their waves.
func waveFactValues(broker *facts.Broker, cache cacheState) []diagnose.Fact {
	waves := diagnose.FactCount("waves", float64(countWaves(broker, cache.evictions)))
	return append(countFactValues(broker, cache), waves)
}

// addDoubtsAboutThrashing adds the missing evidence and the alternatives that keep thrashing from being confirmed.
func addDoubtsAboutThrashing(broker *facts.Broker, cache cacheState, outcome *diagnose.Outcome) {
	demandExplainsIt := cache.isDemandAbove(broker.Facts.Limits.DemandShare)
	if !demandExplainsIt {
		outcome.Missing = append(outcome.Missing, "how many "+nameUncounted(cache)+" need a session")
		outcome.Blind = append(outcome.Blind, diagnose.NeedDemand)
	}

	unseen := listMissingCounters(broker, routingSignals()...)
	if len(unseen) > 0 && exportsErrors(broker) {
		outcome.Missing = append(outcome.Missing, "signs of a routing fault: "+strings.Join(unseen, ", "))
	}

	// The first doubt gives the observation that would decide.
	addAlternative := func(class diagnose.Class, because, decides string) {
		outcome.Alternatives = append(outcome.Alternatives, diagnose.Alternative{Class: class, Because: because})
		outcome.Decides = cmp.Or(outcome.Decides, decides)
	}

	topicIDErrors := countTopicIDErrors(broker)
	switch {
	case topicIDErrors > 0:
		addAlternative(diagnose.MisroutedSessions,
			say.Plural(topicIDErrors, "topic id error", "topic id errors")+" (106)",
			"whether several brokers advertise one address")
	case !demandExplainsIt && hasPeerWithUnexplainedErrors(broker):
		addAlternative(diagnose.MisroutedSessions,
			"other brokers have fetch session errors as well, and a routing fault with a full cache looks the same",
			"which clients outside groups fetch from this broker: if there are few, it is a routing fault")
	}

	evictionsByWave := slices.Collect(maps.Values(sumByWave(broker, cache.evictions)))
	if slices.Max(evictionsByWave) <= maxEvictionsPerRestart(broker) {
		addAlternative(diagnose.FollowerChurn,
			"there were so few evictions that a restart of another broker, if it is not visible, gives as many",
			"whether other brokers were restarted at the time of the evictions")
	}

	if !exportsErrors(broker) && !cache.isTooSmall() {
		addAlternative(diagnose.DeadSessionTurnover,
			"the clients that I count just fit, and without request errors I can't see who was evicted",
			"the consumers' logs for "+notFound+": without it the evicted sessions were unused")
	}
}
