package judge

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file says what is true of a cache. It reads the model alone.

// condition is the state of a cache. Of several caches, the one with the greatest condition decides the answer.
type condition int

const (
	calm condition = iota
	troubleOver
	burst
	duplicates
	turnover
	leaking
	// open says that the deciding evidence isn't there yet, or that either answer is right.
	open
	silentlyFull
	thrashing
)

func (c condition) String() string {
	return [...]string{
		calm: "calm", troubleOver: "over", burst: "restart burst", duplicates: "duplicated fetches",
		turnover: "short-lived clients", leaking: "leak", open: "not decided", silentlyFull: "full", thrashing: "thrashing",
	}[c]
}

func (c condition) isTooSmall() bool { return c == silentlyFull || c == thrashing }

const (
	// episodeQuiet and a scrape is how long a cache must be quiet for an episode to be over.
	episodeQuiet = 2 * truth.WavePeriod
	// provenAfter is how long something must last that shows in no waves.
	provenAfter = 5 * time.Minute
	// recently is how long an error still needs an explanation.
	recently = 10 * time.Minute
	// lately is how long something may still be named as a cause.
	lately = 15 * time.Minute
	// outageEcho is how long after a broker's start its outage may still lead an answer.
	outageEcho = 30 * time.Second
	// roomyPercent is the share of its capacity up to which a cache has room. Measured: shards can fill from 66 % on.
	roomyPercent = 66
)

func isDown(s truth.CacheSecond) bool           { return !s.IsUp }
func lacksLeaders(s truth.CacheSecond) bool     { return !s.Leads }
func hasRestartErrors(s truth.CacheSecond) bool { return s.RestartErrors > 0 }
func hasErrors(s truth.CacheSecond) bool        { return s.RestartErrors+s.EvictionErrors > 0 }
func hasLiveEvictions(s truth.CacheSecond) bool { return s.LiveEvictions > 0 }
func hasRefusals(s truth.CacheSecond) bool      { return s.Refusals > 0 }
func isTight(s truth.CacheSecond) bool          { return 100*s.Demand > roomyPercent*s.Capacity }
func isFilled(s truth.CacheSecond) bool         { return 100*s.Sessions >= 95*s.Capacity }

// isTroubled reports whether clients compete for slots.
func isTroubled(s truth.CacheSecond) bool {
	return s.IsTooSmall() || s.Demand > s.Capacity || s.LiveEvictions+s.FollowerEvictions+s.EvictionErrors > 0
}

// hidesDemand reports whether the groups alone would fit a cache.
func hidesDemand(s truth.CacheSecond) bool { return s.OwnDemand-s.Outsiders <= s.Capacity }

func listBrokers() (ids []int32) {
	for id := int32(1); id <= draw.Brokers; id++ {
		ids = append(ids, id)
	}
	return ids
}

// storyHearing is one story before the judge.
type storyHearing struct {
	truth.Story
	threads    []*thread
	conditions map[cacheMoment]condition

	verdict  Verdict
	breaches []breach
	notes    []note
}

// had reports whether something held for any of the brokers in the time before a moment.
func (h *storyHearing) had(brokers []int32, at, within time.Duration, holds func(truth.CacheSecond) bool) bool {
	for _, broker := range brokers {
		if h.Caches[broker].Had(at, within, holds) {
			return true
		}
	}
	return false
}

// cacheMoment is a broker's cache at a moment.
type cacheMoment struct {
	broker int32
	at     time.Duration
}

// findCondition returns the state of a cache for somebody who has seen all that happened up to a moment.
func (h *storyHearing) findCondition(broker int32, at time.Duration) condition {
	key := cacheMoment{broker, at}
	if _, isKnown := h.conditions[key]; !isKnown {
		h.conditions[key] = h.deriveCondition(broker, at)
	}
	return h.conditions[key]
}

func (h *storyHearing) deriveCondition(broker int32, at time.Duration) condition {
	cache := h.Caches[broker]
	now := cache.At(at)

	// An outage comes first in any answer, and a broker shows its demand only once its clients are back.
	if h.had(listBrokers(), at, outageEcho, isDown) || cache.Had(at, h.FetchEvery, lacksLeaders) {
		return open
	}

	switch {
	case now.IsTooSmall():
		return h.findOverflow(cache, at)
	case now.HasLeak || now.HasShortLived:
		return h.findLitter(cache, at)
	case h.isInEpisode(cache, at):
		return open
	case now.HasDuplicates:
		if cache.MeasureRun(at, func(s truth.CacheSecond) bool { return s.HasDuplicates }) < provenAfter {
			return open
		}
		return duplicates
	case cache.Had(at, episodeQuiet, hasRestartErrors):
		return burst
	case cache.Had(at, lately, isTroubled):
		return troubleOver
	default:
		return calm
	}
}

func (h *storyHearing) findOverflow(cache truth.Cache, at time.Duration) condition {
	switch {
	case cache.CountWaves(at) >= 2 && cache.Had(at, recently, hasLiveEvictions):
		return thrashing
	case cache.MeasureRun(at, truth.CacheSecond.IsTooSmall) < provenAfter:
		return open
	case hidesDemand(cache.At(at)) && cache.Had(at, provenAfter, lacksLeaders):
		return open
	default:
		return silentlyFull
	}
}

// findLitter judges a cache in which sessions are left behind. They do no harm until they fill it.
func (h *storyHearing) findLitter(cache truth.Cache, at time.Duration) condition {
	isFilledByLitter := func(s truth.CacheSecond) bool { return isFilled(s) && s.Demand <= s.Capacity }

	switch {
	case cache.MeasureRun(at, isFilledByLitter) < provenAfter:
		return open
	case cache.At(at).HasLeak:
		return leaking
	default:
		return turnover
	}
}

// isInEpisode reports whether a cache had trouble, and hasn't been quiet for long enough since the leaders returned.
func (h *storyHearing) isInEpisode(cache truth.Cache, at time.Duration) bool {
	quietSince, wasTroubled := cache.FindLast(at, isTroubled)
	if !wasTroubled {
		return false
	}

	for ; quietSince+episodeQuiet+h.ScrapeEvery < at; quietSince = h.findReturn(quietSince) {
		if h.findReturn(quietSince) == quietSince {
			return false
		}
	}
	return true
}

// findReturn returns when the leaders came back that were away during the quiet after a moment, or else that moment.
func (h *storyHearing) findReturn(since time.Duration) time.Duration {
	returned := since
	for _, e := range h.Events {
		if e.IsRestart() && e.At <= since+episodeQuiet+h.ScrapeEvery {
			returned = max(returned, e.End()+e.LeadersAfter)
		}
	}
	return returned
}

// findDecided returns the condition that a cache has had for so long that the bot can know it.
func (h *storyHearing) findDecided(broker int32, at, delay time.Duration) condition {
	decided := h.findCondition(broker, at)
	first := (at - h.ScrapeEvery - delay).Truncate(cardGlance)
	for earlier := first; earlier < at && decided != open; earlier += cardGlance {
		switch was := h.findCondition(broker, earlier); {
		case was == decided:
		case was.isTooSmall() && decided.isTooSmall():
			decided = silentlyFull
		default:
			decided = open
		}
	}
	return decided
}

// situation is the truth that an answer is held to.
type situation struct {
	at  time.Duration
	way draw.Way
	// subject are the brokers that were asked about, and affected those of them that are in the condition.
	subject, affected []int32
	condition         condition
	// delay is how old the answer's evidence may be, beside the time of a scrape.
	delay time.Duration
}

func (h *storyHearing) findSituation(way draw.Way, subject []int32, at, delay time.Duration) situation {
	s := situation{at: at, way: way, subject: subject, delay: delay}
	for _, broker := range subject {
		switch c := h.findDecided(broker, at, delay); {
		case c > s.condition:
			s.condition = c
			s.affected = []int32{broker}
		case c == s.condition:
			s.affected = append(s.affected, broker)
		}
	}
	return s
}

// isPastThirdWave reports whether a third wave has been scraped on any of the thrashing brokers.
func (h *storyHearing) isPastThirdWave(s situation) bool {
	if s.condition != thrashing {
		return false
	}
	for _, broker := range s.affected {
		if h.Caches[broker].CountWaves(s.at-h.ScrapeEvery) >= 3 {
			return true
		}
	}
	return false
}

func (h *storyHearing) describeSituation(s situation) string {
	if len(s.affected) == 0 {
		return s.condition.String()
	}

	cache := h.Caches[s.affected[0]]
	now := cache.At(s.at)
	text := fmt.Sprintf("%s on %v, demand %d of %d", s.condition, s.affected, now.Demand, now.Capacity)
	if now.Outsiders > 0 {
		text += fmt.Sprintf(", %d outside groups", now.Outsiders)
	}
	if now.IsTooSmall() {
		text += fmt.Sprintf(", %d waves", cache.CountWaves(s.at))
	}
	return text
}
