package sessions

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// cacheClue is an observation about a broker's session cache that, if seen, excludes some
// classes. One with blind set names a source that was not read, and leaves them open instead.
type cacheClue struct {
	seen    bool
	words   string
	classes []diagnose.Class
	blind   diagnose.Need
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

func excludes(seen bool, words string, classes ...diagnose.Class) cacheClue {
	return cacheClue{seen: seen, words: words, classes: classes}
}

func leavesOpen(seen bool, need diagnose.Need, words string, classes ...diagnose.Class) cacheClue {
	return cacheClue{seen: seen, words: words, classes: classes, blind: need}
}

// judgeByCacheClues answers for a class by the first clue that applies to it. If none does, judge decides.
func judgeByCacheClues(b *facts.Broker, c cache, class diagnose.Class, judge func(*facts.Broker, cache) diagnose.Outcome) diagnose.Outcome {
	clues := slices.Concat(listEvictionClues(b, c), listDemandClues(b, c), listGaps(b, c))
	i := slices.IndexFunc(clues, func(clue cacheClue) bool { return clue.seen && slices.Contains(clue.classes, class) })

	switch {
	case i < 0:
		return judge(b, c)
	case clues[i].blind != "":
		return diagnose.Blind(clues[i].blind, clues[i].words)
	default:
		return diagnose.Outcome{Answer: diagnose.No, Because: clues[i].words}
	}
}

// judgePresentCaches returns the Judge of a class that is only about how the caches are now.
func judgePresentCaches(class diagnose.Class, judge func(*facts.Broker, cache) diagnose.Outcome) func(*facts.Facts) []diagnose.Outcome {
	return func(f *facts.Facts) []diagnose.Outcome {
		return f.EachCache(func(b *facts.Broker) diagnose.Outcome {
			return judgeByCacheClues(b, measureCache(b), class, judge)
		})
	}
}

// listEvictingClasses lists the classes that can't hold without evictions. While the cache has room, a leak evicts nobody.
func listEvictingClasses(b *facts.Broker, c cache) []diagnose.Class {
	if c.isFull(b.Facts.Limits) {
		return []diagnose.Class{thrash, dead, churn, leak}
	}
	return []diagnose.Class{thrash, dead, churn}
}

// listEvictionClues lists what the evictions and errors exclude. They count in proportion: a few of them don't outweigh a
// cache that refuses clients, and no number of dead sessions makes a cache large enough.
func listEvictionClues(b *facts.Broker, c cache) []cacheClue {
	errors := b.Counter(diagnose.SignalErrors70)
	evictions := b.Counter(diagnose.SignalEvictions)

	counts := say.Plural(facts.Total(c.evictions), "eviction", "evictions")
	if errors.Known {
		counts = say.Plural(facts.Total(c.errors), notFound, notFound) + " and " + counts
	}

	notSilent := "that alone causes no errors or evictions, but I counted " + counts + " in " + c.span()

	// Until two waves were due, silence says less against thrashing than free slots do.
	early := b.Watched(evictions) < 2*b.Facts.Wave()
	inUse := c.evictsSessionsInUse(b.Facts.Limits)
	hardlyInUse := len(c.evictions) > 0 && errors.Known && !inUse
	hurtsMany := c.isTooSmall() && !c.isFew(c.errors)

	// Every full cache evicts some consumers when a follower comes back.
	onlyFollowers := findExplainingRestarts(b, c) != nil
	isSilent := c.isCalm() || (onlyFollowers && !c.isTooSmall())

	return []cacheClue{
		excludes(b.Capacity == 0, "the cache holds no session at all ("+say.Count(b.SlotCount)+" slots)", thrash, saturated, nearLimit, dead, churn, leak),
		excludes(early && hasRoom(b, c), describeRoom(c), thrash),
		excludes(evictions.NoStep(c.from), "0 evictions in "+c.describeWatchedSpan(b, diagnose.SignalEvictions), listEvictingClasses(b, c)...),
		excludes(len(c.errors) == 0 && errors.Covers(c.from), "no "+notFound+" in "+c.describeWatchedSpan(b, diagnose.SignalErrors70)+", restarts aside", thrash),
		excludes(isSilent && refusesClients(b, c), "only "+counts+" in "+c.span(), thrash, dead, churn),
		excludes(c.takeover != nil && (c.isCalm() || onlyFollowers), "only "+counts+" while it led another broker's partitions", thrash),
		excludes(onlyFollowers && !c.isTooSmall(), "only "+counts+", which came with another broker's restart", thrash),
		excludes(!isSilent, notSilent, nearLimit),
		excludes(!isSilent && !c.isTooSmall(), notSilent, saturated),
		excludes(hardlyInUse && !hurtsMany, counts+": the evicted sessions were not in use", thrash),
		excludes(inUse, counts+": sessions in use are evicted", dead, leak),
	}
}

// listDemandClues lists what the number of sessions and of clients excludes.
func listDemandClues(b *facts.Broker, c cache) []cacheClue {
	limits := b.Facts.Limits
	sized := c.capacity > 0 && c.sessions >= 0
	notFull := sized && !c.isFull(limits)
	need := fmt.Sprintf("%s, the cache holds %s", describeDemand(b), say.Count(c.capacity))

	// Sessions are evicted in waves, so a full cache may be between two of them.
	watched := b.Watched(b.Counter(diagnose.SignalEvictions))
	justFilled := c.isFull(limits) && watched < time.Duration(limits.MinWindowSeconds)*time.Second
	farFromFull := notFull && (c.sessions < limits.NearShare*c.capacity || !c.isDemandNearCapacity(limits))
	tooFewClients := sized && hasTooFewClients(b, c)

	return []cacheClue{
		excludes(hasRoom(b, c), describeRoom(c), thrash, saturated),
		excludes(notFull, describeRoom(c), dead),
		excludes(farFromFull, describeRoom(c), nearLimit),
		excludes(sized && c.isDemandWithin(limits.DemandShare) && c.takeover == nil, need, thrash),
		excludes((sized && c.isDemandWithin(1)) || tooFewClients, need, saturated),
		excludes(!justFilled && ((sized && c.isDemandWithin(limits.NearShare)) || tooFewClients), need, nearLimit),
		excludes(sized && wasFilledByTakeover(b, c), "it filled while the broker led other brokers' partitions, whose consumers have left again", saturated, nearLimit, leak),
		excludes(c.isDemandNearCapacity(limits), need, dead),
	}
}

// listGaps lists the sources without which a class can be neither excluded nor found.
func listGaps(b *facts.Broker, c cache) []cacheClue {
	limits := b.Facts.Limits
	evictions := b.Counter(diagnose.SignalEvictions)
	evicting := listEvictingClasses(b, c)
	all := []diagnose.Class{thrash, saturated, nearLimit, dead, churn, leak}

	manyClients := c.isDemandAbove(limits.DemandShare) || c.takeover != nil
	fewClients := c.isDemandWithin(limits.NearShare) || hasTooFewClients(b, c)
	climbs := !c.isFull(limits) && measureSessionGrowth(b) >= leastLeft
	const whose = "without its request errors or a count of its clients, I can't tell whether the evicted sessions were in use"

	return []cacheClue{
		leavesOpen(!evictions.Known, diagnose.NeedBrokerMetrics, "evictions are not visible", append(evicting, saturated)...),
		leavesOpen(len(c.evictions) == 0 && !evictions.Covers(c.from), diagnose.NeedBrokerMetrics, "evictions are not visible for "+c.span(), evicting...),
		leavesOpen(b.SlotCount < 0, diagnose.NeedSlots, "the number of session slots is not known", all...),
		leavesOpen(b.Capacity < 0, diagnose.NeedAdmin, "whether the cache is sharded (Kafka 3.8 and newer) is not known, so neither is its capacity", all...),
		leavesOpen(c.sessions < 0, diagnose.NeedBrokerMetrics, "the number of sessions is not visible", all...),
		leavesOpen(!countsErrors(b) && !c.isDemandAbove(limits.DemandShare), diagnose.NeedBrokerMetrics, whose, thrash),
		leavesOpen(!countsErrors(b) && !fewClients, diagnose.NeedBrokerMetrics, whose, dead),
		leavesOpen(!countsErrors(b), diagnose.NeedBrokerMetrics, "without its request errors, a leak looks like thrashing or a routing fault", leak),
		leavesOpen(c.demand.low < 0 && climbs, diagnose.NeedDemand, "sessions climb, and the number of clients that need one is not known", leak),
		leavesOpen(c.demand.high < 0 && !manyClients, diagnose.NeedDemand, "the number of clients that need a session is not known: a routing fault looks the same", thrash),
		leavesOpen(!c.isTooSmall() && !showsOverflow(b, c), diagnose.NeedDemand, "the cache is full and the number of clients that need a session is not known", saturated),
	}
}

// hasRoom reports whether the cache has free slots, and not just because a restart has emptied it.
func hasRoom(b *facts.Broker, c cache) bool {
	return c.capacity > 0 && c.sessions >= 0 && !c.isFull(b.Facts.Limits) && !c.willOverflow
}

func describeRoom(c cache) string {
	return fmt.Sprintf("the cache has room, with at most %s of %s sessions", say.Count(c.sessions), say.Count(c.capacity))
}
