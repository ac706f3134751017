package sessions

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The classes of a cache are told apart by elimination. Three lists of clues say what excludes which class, and a
// class that no clue excludes is found. Order matters in them: the first clue that applies gives the reason.

// cacheClue is an observation about a broker's session cache that, if seen, decides some classes.
type cacheClue struct {
	seen bool
	// reason is what the outcome gives as its reason.
	reason  string
	classes []diagnose.Class
	// unreadSource is set if the clue is that a source wasn't read. It then leaves the classes open, and doesn't
	// exclude them.
	unreadSource diagnose.Need
}

// The classes that the clues are about.
const (
	thrash    = diagnose.CacheThrash
	saturated = diagnose.CacheSaturated
	nearLimit = diagnose.CacheNearLimit
	dead      = diagnose.DeadSessionTurnover
	churn     = diagnose.FollowerChurn
	leak      = diagnose.LeakingClient
)

// excludes makes a clue that rules classes out.
func excludes(seen bool, reason string, classes ...diagnose.Class) cacheClue {
	return cacheClue{seen: seen, reason: reason, classes: classes}
}

// leavesOpen makes a clue that says that classes can't be judged without a source.
func leavesOpen(seen bool, source diagnose.Need, reason string, classes ...diagnose.Class) cacheClue {
	return cacheClue{seen: seen, reason: reason, classes: classes, unreadSource: source}
}

// cacheJudge answers for a class that no clue has decided.
type cacheJudge func(*facts.Broker, cacheState) diagnose.Outcome

// judgeByCacheClues answers for a class by the first clue that applies to it. If none does, judge decides.
func judgeByCacheClues(broker *facts.Broker, cache cacheState, class diagnose.Class, judge cacheJudge) diagnose.Outcome {
	clues := slices.Concat(
		listEvictionClues(broker, cache),
		listDemandClues(broker, cache),
		listMissingSources(broker, cache),
	)

	for _, clue := range clues {
		if !clue.seen || !slices.Contains(clue.classes, class) {
			continue
		}

		if clue.unreadSource != "" {
			return diagnose.Blind(clue.unreadSource, clue.reason)
		}
		return diagnose.Outcome{Answer: diagnose.No, Because: clue.reason}
	}

	return judge(broker, cache)
}

// judgePresentCaches returns the Judge of a class that is only about how the caches are now.
func judgePresentCaches(class diagnose.Class, judge cacheJudge) func(*facts.Facts) []diagnose.Outcome {
	return func(f *facts.Facts) []diagnose.Outcome {
		return f.EachCache(func(broker *facts.Broker) diagnose.Outcome {
			return judgeByCacheClues(broker, measureCache(broker), class, judge)
		})
	}
}

// listEvictingClasses lists the classes that can't hold without evictions. While the cache has room, a leak evicts
// nobody.
func listEvictingClasses(broker *facts.Broker, cache cacheState) []diagnose.Class {
	if cache.isFull(broker.Facts.Limits) {
		return []diagnose.Class{thrash, dead, churn, leak}
	}
	return []diagnose.Class{thrash, dead, churn}
}

// listEvictionClues lists what the evictions and errors exclude. They count in proportion: a few of them don't outweigh
// a cache that refuses clients, and no number of dead sessions makes a cache large enough.
func listEvictionClues(broker *facts.Broker, cache cacheState) []cacheClue {
	limits := broker.Facts.Limits
	errors := broker.Counter(diagnose.SignalErrors70)
	evictions := broker.Counter(diagnose.SignalEvictions)

	// Until two waves were due, silence says less against thrashing than free slots do.
	isTooEarlyForWaves := broker.Watched(evictions) < 2*broker.Facts.Wave()
	hasNoErrors := len(cache.errors) == 0 && errors.Covers(cache.from)

	// Every full cache evicts some consumers when a follower comes back.
	onlyPeerRestarts := findExplainingRestarts(broker, cache) != nil
	fitsButForPeerRestarts := onlyPeerRestarts && !cache.isTooSmall()
	isSilent := cache.isCalm() || fitsButForPeerRestarts
	isHarmlessTakeover := cache.takeover != nil && (cache.isCalm() || onlyPeerRestarts)

	evictsUsedSessions := cache.evictsSessionsInUse(limits)
	evictsUnusedSessions := len(cache.evictions) > 0 && errors.Known && !evictsUsedSessions
	hurtsManyClients := cache.isTooSmall() && !cache.isFew(cache.errors)

	counts := describeEvictions(facts.Total(cache.evictions))
	if errors.Known {
		counts = describeErrors(facts.Total(cache.errors)) + " and " + counts
	}
	notSilent := "that alone causes no errors or evictions, but I counted " + counts + " in " + cache.describeSpan()

	return []cacheClue{
		excludes(broker.Capacity == 0,
			"the cache holds no session at all ("+say.Count(broker.SlotCount)+" slots)",
			thrash, saturated, nearLimit, dead, churn, leak),
		excludes(isTooEarlyForWaves && cache.hasRoom(limits),
			describeRoom(cache),
			thrash),

		// Nothing happened.
		excludes(evictions.NoStep(cache.from),
			"0 evictions in "+cache.describeWatchedSpan(broker, diagnose.SignalEvictions),
			listEvictingClasses(broker, cache)...),
		excludes(hasNoErrors,
			"no "+notFound+" in "+cache.describeWatchedSpan(broker, diagnose.SignalErrors70)+", restarts aside",
			thrash),

		// Too little happened.
		excludes(isSilent && refusesClients(broker, cache),
			"only "+counts+" in "+cache.describeSpan(),
			thrash, dead, churn),
		excludes(isHarmlessTakeover,
			"only "+counts+" while it led another broker's partitions",
			thrash),
		excludes(fitsButForPeerRestarts,
			"only "+counts+", which came with another broker's restart",
			thrash),

		// Too much happened.
		excludes(!isSilent, notSilent, nearLimit),
		excludes(!isSilent && !cache.isTooSmall(), notSilent, saturated),

		// The errors tell whose sessions were evicted.
		excludes(evictsUnusedSessions && !hurtsManyClients, counts+": the evicted sessions were not in use", thrash),
		excludes(evictsUsedSessions, counts+": sessions in use are evicted", dead, leak),
	}
}

// listDemandClues lists what the number of sessions and of clients excludes.
func listDemandClues(broker *facts.Broker, cache cacheState) []cacheClue {
	limits := broker.Facts.Limits
	isFillKnown := cache.isFillKnown()

	isNotFull := isFillKnown && !cache.isFull(limits)
	hasFewSessions := cache.sessions < limits.NearShare*cache.capacity
	isFarFromFull := isNotFull && (hasFewSessions || !cache.isDemandNearCapacity(limits) || cache.mayCountSessionless())

	// Sessions are evicted in waves, so a full cache that was watched only briefly may be between two of them.
	watched := broker.Watched(broker.Counter(diagnose.SignalEvictions))
	mayBeBetweenWaves := cache.isFull(limits) && watched < minWindow(limits)

	tooFewClients := hasTooFewClients(broker, cache)
	tooFewToThrash := isFillKnown && cache.isDemandWithin(limits.DemandShare) && cache.takeover == nil
	tooFewToOverflow := isFillKnown && (cache.isDemandWithin(1) || tooFewClients)
	tooFewToNearLimit := isFillKnown && (cache.isDemandWithin(limits.NearShare) || tooFewClients)

	room := describeRoom(cache)
	demand := fmt.Sprintf("%s, the cache holds %s", describeDemand(broker), say.Count(cache.capacity))

	return []cacheClue{
		excludes(cache.hasRoom(limits), room, thrash, saturated),
		excludes(isNotFull, room, dead),
		excludes(isFarFromFull, room, nearLimit),

		excludes(tooFewToThrash, demand, thrash),
		excludes(tooFewToOverflow, demand, saturated),
		excludes(tooFewToNearLimit && !mayBeBetweenWaves, demand, nearLimit),
		excludes(isFillKnown && wasFilledByTakeover(broker, cache),
			"it filled while the broker led other brokers' partitions, whose consumers have left again",
			saturated, nearLimit, leak),
		excludes(cache.isDemandNearCapacity(limits), demand, dead),
	}
}

// listMissingSources lists the sources without which a class can be neither excluded nor found.
func listMissingSources(broker *facts.Broker, cache cacheState) []cacheClue {
	limits := broker.Facts.Limits
	evictions := broker.Counter(diagnose.SignalEvictions)
	lacksErrors := !exportsErrors(broker)

	hasHighDemand := cache.isDemandAbove(limits.DemandShare)
	hasFewClients := cache.isDemandWithin(limits.NearShare) || hasTooFewClients(broker, cache)
	sessionsClimb := !cache.isFull(limits) && measureSessionGrowth(broker) >= minPiledUpSessions

	evicting := listEvictingClasses(broker, cache)
	all := []diagnose.Class{thrash, saturated, nearLimit, dead, churn, leak}
	const useUnknown = "without its request errors or a count of its clients, I can't tell whether the evicted sessions were in use"

	return []cacheClue{
		// The evictions.
		leavesOpen(!evictions.Known, diagnose.NeedBrokerMetrics,
			"evictions are not visible",
			append(evicting, saturated)...),
		leavesOpen(len(cache.evictions) == 0 && !evictions.Covers(cache.from), diagnose.NeedBrokerMetrics,
			"evictions are not visible for "+say.Span(cache.to.Sub(cache.from)),
			evicting...),

		// The cache's size and fill.
		leavesOpen(broker.SlotCount < 0, diagnose.NeedSlots,
			"the number of session slots is not known",
			listClassesThatNeedSlots(broker, cache)...),
		leavesOpen(cache.capacity < 0, diagnose.NeedAdmin,
			"whether the cache is sharded (Kafka 3.8 and newer) is not known, so neither is its capacity",
			all...),
		leavesOpen(cache.sessions < 0, diagnose.NeedBrokerMetrics,
			"the number of sessions is not visible",
			all...),

		// The request errors.
		leavesOpen(lacksErrors && !hasHighDemand, diagnose.NeedBrokerMetrics, useUnknown, thrash),
		leavesOpen(lacksErrors && !hasFewClients, diagnose.NeedBrokerMetrics, useUnknown, dead),
		leavesOpen(lacksErrors, diagnose.NeedBrokerMetrics,
			"without its request errors, a leak looks like thrashing or a routing fault",
			leak),

		// The demand.
		leavesOpen(!cache.demand.hasLow() && sessionsClimb, diagnose.NeedDemand,
			"sessions climb, and the number of clients that need one is not known",
			leak),
		leavesOpen(!cache.isTooSmall() && !showsOverflow(broker, cache), diagnose.NeedDemand,
			"the cache is full and the number of clients that need a session is not known",
			saturated),
	}
}

// listClassesThatNeedSlots lists the classes that stay open without the slots setting. An estimate of the cache's size
// is enough for thrashing, unless replica fetchers or another broker's consumers may be behind the evictions.
func listClassesThatNeedSlots(broker *facts.Broker, cache cacheState) []diagnose.Class {
	if broker.SlotCount >= 0 {
		return nil
	}

	classes := []diagnose.Class{saturated, nearLimit, dead, churn, leak}

	_, hasOverrun := findOverrun(broker, cache)
	if cache.capacity < 0 || hasOverrun || len(listTakeovers(broker)) > 0 {
		return append(classes, thrash)
	}

	return classes
}

func describeRoom(cache cacheState) string {
	return fmt.Sprintf("the cache has room, with at most %s of %s sessions",
		say.Count(cache.sessions), say.Count(cache.capacity))
}
