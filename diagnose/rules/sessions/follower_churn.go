package sessions

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func followerChurnRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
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
		Source:   "KIP-227: a follower's session beats a consumer's of any age, a consumer's only one that was created or unused for more than 120 s; measured: +3 to +8 evictions and errors 70 at each restart of a follower, by the number of fetcher threads",
		Explains: []diagnose.Class{diagnose.CacheThrash, diagnose.CacheSaturated, diagnose.CacheNearLimit, diagnose.DeadSessionTurnover, diagnose.LeakingClient},
		Provides: append(cacheFacts(),
			diagnose.FactSpec{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 in the window, without those of a restart, where they are exported", Optional: true},
			diagnose.FactSpec{Name: "evictions", Unit: diagnose.UnitCount, Meaning: "evictions in the window"},
			diagnose.FactSpec{Name: "most_by_consumers", Unit: diagnose.UnitCount, Meaning: "the most evictions that consumers can cause in the busiest span, when there were more", Optional: true},
			diagnose.FactSpec{Name: "busiest_evictions", Unit: diagnose.UnitCount, Meaning: "evictions in that span", Optional: true},
			diagnose.FactSpec{Name: "busiest_seconds", Unit: diagnose.UnitSeconds, Meaning: "the length of that span", Optional: true},
			diagnose.FactSpec{Name: "restarts", Unit: diagnose.UnitCount, Meaning: "restarts of other brokers that the evictions came with"},
			diagnose.FactSpec{Name: "losses", Unit: diagnose.UnitCount, Meaning: "how often this broker's partitions lost a follower (under-replicated), where all evictions came with that and no restart is seen", Optional: true},
			diagnose.FactSpec{Name: "follower", Unit: diagnose.UnitText, Meaning: "the broker that was restarted", Optional: true},
			diagnose.FactSpec{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time range that was checked"},
			overFact(),
		),
	}, Judge: func(f *facts.Facts) []diagnose.Outcome { return f.EachCache(judgeFollowers) }, Covers: coversOnItsBroker}
}

// judgeFollowers judges the whole window, since a follower may restart less often than an episode ends.
func judgeFollowers(b *facts.Broker) diagnose.Outcome {
	last := findLastEpisode(b)
	from := b.Facts.CacheFrom()
	if !outlastsRestart(b, last) {
		from = facts.Latest(from, b.Start)
	}

	c := measureSpan(b, from, b.Facts.At())
	c.takeover = last.takeover

	return judgeByCacheClues(b, c, diagnose.FollowerChurn, judgeFollowerChurn)
}

// judgeFollowerChurn blames replica fetchers for evictions if there were more than consumers can cause, or if restarts of other
// brokers account for all of them.
func judgeFollowerChurn(b *facts.Broker, c cache) diagnose.Outcome {
	excess, proven := findOverrun(b, c)
	restarts := findExplainingRestarts(b, c)
	evictions := citeEvictions(b, c)

	if restarts == nil && (!proven || isFromOneRestart(b, c, excess)) {
		return diagnose.Excluded("%s: not more than consumers can cause in any 120 s, and not just with another broker's restart", evictions.Value)
	}

	mayRefuseClients := !c.isTooSmall() && !c.isDemandWithin(1)
	if !proven && !countsErrors(b) && mayRefuseClients {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "without its request errors or a count of its clients, I can't tell whether a restart is all that happened")
	}

	o := diagnose.Outcome{Answer: diagnose.Yes, Facts: slices.Concat(cacheFactValues(b, c), countFactValues(b, c))}
	o.Facts = append(o.Facts, diagnose.FactCount("restarts", float64(len(restarts))), diagnose.FactSeconds("window_seconds", c.to.Sub(c.from)))
	if proven {
		busiest := excess.at.Sub(excess.from).Round(time.Second)
		evictions.Value += fmt.Sprintf(", %s of them within %s; consumers alone could cause %s", say.Count(excess.n), say.Span(busiest), say.Count(excess.most))
		o.Facts = append(o.Facts, diagnose.FactCount("most_by_consumers", excess.most), diagnose.FactCount("busiest_evictions", excess.n), diagnose.FactSeconds("busiest_seconds", busiest))
	}

	o.Citations = slices.Concat([]diagnose.Citation{evictions}, citeErrors(b, c), citeCache(b, c))

	switch len(restarts) {
	case 0:
		o.Headline = fmt.Sprintf("Replica fetchers keep reconnecting to broker %d", b.ID)
		o.Past = fmt.Sprintf("Replica fetchers kept reconnecting to broker %d", b.ID)
		o.Summary = "Consumers keep reading, with harmless FETCH_SESSION_ID_NOT_FOUND errors. But the followers may fall out of the ISR."
		citeUnderReplication(b, c, &o)
	case 1:
		describeFollowerRestart(b, c, restarts[0].peer, &o)
	default:
		o.Headline = fmt.Sprintf("Other brokers restart and disturb consumers of broker %d", b.ID)
		o.Past = fmt.Sprintf("Other brokers restarted and disturbed consumers of broker %d", b.ID)
		o.Summary = "Consumers keep reading: with each restart, some get one harmless FETCH_SESSION_ID_NOT_FOUND."
	}

	citeFollowers(b, &o)
	noteUncountedErrors(b, &o)

	nextWave := c.evictions[0].At.Add(b.Facts.Wave() + 2*b.Scrapes.Every)
	if left := nextWave.Sub(b.Facts.At()); !proven && len(restarts) == 1 && left > 0 {
		o.Provisional = true
		o.Decides = fmt.Sprintf("no further eviction of a session in use for %d s: then it was one step", b.Facts.Limits.WaveSeconds)
		o.NextLookSeconds = max(15, int(left/time.Second))
	}

	if lastEviction := c.evictions[len(c.evictions)-1].At; haveFollowersSettled(b, c, lastEviction) {
		tellAsOver(b, &o, lastEviction)
	}

	return o
}

// haveFollowersSettled reports whether their evictions are over. Where clients wait for a slot, they may yet evict the
// followers' old sessions, which are protected for one more wave.
func haveFollowersSettled(b *facts.Broker, c cache, lastEviction time.Time) bool {
	if c.isTooSmall() {
		return isQuietSince(b, lastEviction.Add(b.Facts.Wave()))
	}
	return isQuietSince(b, lastEviction)
}

// describeFollowerRestart words the evictions at a single restart of another broker. They are harmless, but a cache
// that is too small for its clients isn't.
func describeFollowerRestart(b *facts.Broker, c cache, follower *facts.Broker, o *diagnose.Outcome) {
	oneErrorEach := say.Plural(facts.Total(c.errors), "consumer got one harmless FETCH_SESSION_ID_NOT_FOUND.", "consumers got one harmless FETCH_SESSION_ID_NOT_FOUND each.")
	if !countsErrors(b) {
		oneErrorEach = "Its replica fetchers took " + say.Plural(facts.Total(c.evictions), "slot.", "slots.")
	}

	o.Past = fmt.Sprintf("Broker %d restarted; consumers of broker %d are back", follower.ID, b.ID)

	if c.isTooSmall() {
		o.Urgency = diagnose.CanWait
		o.Headline = fmt.Sprintf("Broker %d's fetch session cache is full, so broker %d's restart evicted consumers", b.ID, follower.ID)
		o.Summary = fmt.Sprintf("%s clients need one of its %s slots. %s", say.Count(c.demand.low), say.Count(c.capacity), oneErrorEach)
		return
	}

	o.Urgency = diagnose.NothingToDo
	o.Headline = fmt.Sprintf("Broker %d restarted; consumers of broker %d are reconnecting", follower.ID, b.ID)
	o.Summary = oneErrorEach + " That loses no record and stops no consumer."
}

// citeUnderReplication cites how often the broker's partitions became under-replicated, if all evictions coincide with that.
func citeUnderReplication(b *facts.Broker, c cache, o *diagnose.Outcome) {
	if n := len(findExplainingUnderReplication(b, c)); n > 0 {
		o.Facts = append(o.Facts, diagnose.FactCount("losses", float64(n)))
		o.Citations = append(o.Citations, b.Cite(diagnose.SignalUnderReplicated, "its partitions lost a follower "+say.Plural(n, "time", "times")+" then"))
	}
}

// citeFollowers cites the last restart of another broker and this one's under-replicated partitions, or says that
// neither was seen.
func citeFollowers(b *facts.Broker, o *diagnose.Outcome) {
	returns := listPeerRestarts(b)
	if len(returns) > 0 {
		back := returns[len(returns)-1].peer
		o.Facts = append(o.Facts, diagnose.FactText("follower", back.Subject()))
		o.Citations = append(o.Citations, back.Cite(diagnose.SignalProcessStart, back.Subject()+" started "+say.Clock(back.Start)))
	}

	if urp, known := b.Peak(diagnose.SignalUnderReplicated, b.Facts.CacheFrom()); known && urp > 0 {
		o.Citations = append(o.Citations, b.Cite(diagnose.SignalUnderReplicated, "up to "+say.Plural(urp, "under-replicated partition", "under-replicated partitions")))
	} else if len(returns) == 0 {
		o.Missing = append(o.Missing, "a restart of another broker, or under-replicated partitions here")
		o.Decides = "the replica fetchers' log on the other brokers: disconnects, restarts of fetcher threads"
	}
}
