package judge

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file grades one answer about a cache. A right answer names the cause that matters, and for too small a cache
// its step sets enough slots, unless the groups alone would fit. A wrong one states an untrue cause, is green during
// a trouble, or has the wrong tense. Any other counts as "can't tell", also if it takes a full cache for thrashing.

const (
	classQuiet     class = "quiet"
	classBurst     class = "restart-burst"
	classThrash    class = "cache-thrash"
	classSaturated class = "cache-saturated"
	classNearLimit class = "cache-near-limit"
	classTurnover  class = "dead-session-turnover"
	classLeak      class = "leaking-client"
	classFollowers class = "follower-churn"
	classMisrouted class = "misrouted-sessions"
	classDeploy    class = "rolling-deploy"
	classEpoch     class = "epoch-mismatch"
)

var (
	causelessClasses = []class{"", "undecided", "unexplained-alert"}

	brokerList    = newPattern(`(?i)\bbrokers? \d(?:(?:, | and )\d\b)*`)
	allBrokers    = newPattern(`(?i)\b(all|3|three) brokers\b`)
	raisesSlots   = newPattern(`(?i)\b(set|raise) \W?max\.incremental\.fetch\.session\.cache\.slots|\badd cache slots`)
	advisedSlots  = newPattern(`cache\.slots=(\d+)`)
	forbidsSlots  = newPattern(`Don't (enlarge|expect more)`)
	isPastTense   = newPattern(`\b(was|were|had|kept|thrashed|evicted|held|recovered|Fixed)\b`)
	findsNothing  = newPattern(`No problem found|looks? fine`)
	isErrorName   = newUnlistedPattern(`^\W*[A-Z_]+$`)
	goesOn        = newPattern(`\b(is|are|keeps?|evicts?|thrash(es)?)\b`)
	saysFixed     = newPattern(`^\W*Fixed\b`)
	namesNoClient = newUnlistedPattern(`\buses \W?unknown\b`)
)

// findBrokers returns the brokers that a text names.
func findBrokers(text string) (ids []int32) {
	if allBrokers.MatchString(text) {
		return listBrokers()
	}

	named := strings.Join(brokerList.FindAllString(text, -1), " ")
	for _, id := range listBrokers() {
		if strings.Contains(named, strconv.Itoa(int(id))) {
			ids = append(ids, id)
		}
	}
	return ids
}

func overlap(a, b []int32) bool {
	return slices.ContainsFunc(a, func(id int32) bool { return slices.Contains(b, id) })
}

// findAbout returns the brokers that a card's cause is about: those of its headline, or else those asked about.
func (c card) findAbout(subject []int32) []int32 {
	if named := findBrokers(c.Lines[0]); len(named) > 0 {
		return named
	}
	return subject
}

func (c card) says(words *regexp.Regexp) bool { return slices.ContainsFunc(c.Lines, words.MatchString) }

func (c card) namesNoCause() bool { return slices.Contains(causelessClasses, c.class) }

// findCause returns the class of the card's playbook. A card that finds nothing wrong names no playbook.
func (c card) findCause() class {
	if c.class == "" && (c.colour == green || findsNothing.MatchString(c.Lines[0])) {
		return classQuiet
	}
	return c.class
}

func (c card) tellsOfPast() bool { return c.colour == green || isPastTense.MatchString(c.Lines[0]) }

// mark is how an answer fares. The best is the least.
type mark int

const (
	markRight mark = iota
	markUnsure
	markWrong
)

// judgement is a mark with its reason, by which failures are grouped.
type judgement struct {
	mark   mark
	reason string
}

const noCause = "no cause"

var isRight = judgement{mark: markRight}

func unsureAs(reason string) judgement { return judgement{markUnsure, reason} }
func wrongAs(reason string) judgement  { return judgement{markWrong, reason} }

func (h *storyHearing) gradeAnswer(c card, s situation) judgement {
	c.class = c.findCause()
	j := h.gradeCause(c, s)

	// Under the error's bare name, a finding stands beside the error and isn't given as its cause.
	if j.mark == markRight && isErrorName.MatchString(c.Lines[0]) && h.had(s.subject, s.at, episodeQuiet, hasErrors) {
		return unsureAs("defines the error, and doesn't say where it comes from")
	}
	return j
}

func (h *storyHearing) gradeCause(c card, s situation) judgement {
	switch {
	case namesNoClient.MatchString(c.step):
		return wrongAs("a step about the client \"unknown\"")
	case h.explainsErrorByRestart(c, s):
		return isRight
	case s.condition.isTooSmall():
		return h.gradeOverflow(c, s)
	case s.condition == leaking || s.condition == turnover || s.condition == duplicates:
		return h.gradeBadClient(c, s)
	default:
		return h.gradeHarmless(c, s)
	}
}

// explainsErrorByRestart accepts a burst as the answer about the error, beside a trouble that causes no errors.
func (h *storyHearing) explainsErrorByRestart(c card, s situation) bool {
	if c.class != classBurst || s.way == draw.ByBroker || s.condition == thrashing {
		return false
	}

	about := c.findAbout(s.subject)
	if s.condition == silentlyFull && overlap(about, s.affected) {
		return false
	}
	return overlap(about, s.subject) && h.had(about, s.at, lately, hasRestartErrors)
}

// raisesSlotsEnough reports whether the card's step would end the overflow.
func (h *storyHearing) raisesSlotsEnough(c card, s situation) bool {
	if !raisesSlots.MatchString(c.step) {
		return false
	}

	advised := advisedSlots.FindStringSubmatch(c.step)
	if advised == nil {
		return true
	}
	slots, _ := strconv.Atoi(advised[1]) // the pattern has only digits
	capacity := slots - slots%h.Shards()
	return !slices.ContainsFunc(s.affected, func(id int32) bool { return h.Caches[id].At(s.at).OwnDemand > capacity })
}

func (h *storyHearing) isDemandHidden(s situation) bool {
	return !slices.ContainsFunc(s.affected, func(id int32) bool { return !hidesDemand(h.Caches[id].At(s.at)) })
}

func (h *storyHearing) gradeOverflow(c card, s situation) judgement {
	isHidden := h.isDemandHidden(s)
	about := c.findAbout(s.subject)
	blamesSize := c.class == classThrash || c.class == classSaturated
	isAboutTooSmall := h.had(about, s.at, 0, truth.CacheSecond.IsTooSmall)

	switch {
	case c.colour == green:
		return wrongAs("green")
	case c.says(forbidsSlots) && !isHidden:
		return wrongAs("told not to enlarge the cache")
	case c.namesNoCause() || c.class == classQuiet:
		return unsureAs(noCause)
	case isHidden && slices.Contains([]class{classLeak, classTurnover, classMisrouted}, c.class):
		return unsureAs("a look-alike of clients outside groups")
	case !blamesSize:
		return h.gradeOtherCause(c, s)
	case !isAboutTooSmall && !overlap(findBrokers(strings.Join(c.Lines, "\n")), s.affected):
		return wrongAs("another broker")
	case isPastTense.MatchString(c.Lines[0]) && !goesOn.MatchString(c.Lines[0]):
		return wrongAs("told as over")
	case !isHidden && !h.raisesSlotsEnough(c, s):
		return unsureAs("the cause without its step")
	case c.class == classThrash && !h.evictsAtAll(about, s.at):
		return unsureAs("thrashing for a cache that is only full")
	case c.class == classSaturated && h.evictsSteadily(about, s):
		return unsureAs("only full for a cache that thrashes")
	default:
		return isRight
	}
}

// evictsAtAll reports whether consumers have lately evicted more than the odd session on one of the brokers.
func (h *storyHearing) evictsAtAll(brokers []int32, at time.Duration) bool {
	const oddEvictions = 2

	return slices.ContainsFunc(brokers, func(id int32) bool {
		evictions := 0
		for second := max(0, at-lately); second <= at; second += time.Second {
			evictions += h.Caches[id].At(second).LiveEvictions
		}
		return evictions > oddEvictions
	})
}

// evictsSteadily reports whether consumers on one of the brokers have evicted each other in both of the last two periods.
func (h *storyHearing) evictsSteadily(brokers []int32, s situation) bool {
	seen := s.at - s.delay - h.ScrapeEvery
	return s.condition == thrashing && !slices.ContainsFunc(brokers, func(id int32) bool {
		cache := h.Caches[id]
		return !cache.Had(seen, truth.WavePeriod, hasLiveEvictions) ||
			!cache.Had(seen-truth.WavePeriod, truth.WavePeriod, hasLiveEvictions) ||
			cache.Had(seen, episodeQuiet, lacksLeaders)
	})
}

func (h *storyHearing) gradeBadClient(c card, s situation) judgement {
	cause := map[condition]class{leaking: classLeak, turnover: classTurnover, duplicates: classEpoch}[s.condition]
	isHarmless := s.condition == turnover && !h.had(s.affected, s.at, lately, hasRefusals)
	// Somebody who asks about FETCH_SESSION_ID_NOT_FOUND may be told that it doesn't occur.
	isBesideQuestion := s.way != draw.ByBroker && s.way != draw.ByEvictionAlert && !h.had(s.affected, s.at, recently, hasErrors)

	switch {
	case c.class == cause && overlap(c.findAbout(s.subject), s.affected):
		return isRight
	case c.class == classQuiet && (isHarmless || isBesideQuestion):
		return isRight
	case c.colour == green && !isHarmless && c.class != classTurnover:
		return wrongAs("green")
	case c.namesNoCause() || c.class == classQuiet:
		return unsureAs(noCause)
	case s.condition != duplicates && (c.class == classLeak || c.class == classTurnover):
		return unsureAs("takes a leak and short-lived clients for each other")
	default:
		return h.gradeOtherCause(c, s)
	}
}

func (h *storyHearing) gradeHarmless(c card, s situation) judgement {
	about := c.findAbout(s.subject)
	isUnexplained := s.condition == burst && !h.LacksRequestMetrics
	asksForError := s.way == draw.ByGroup || s.way == draw.ByError

	switch {
	case c.namesNoCause() && asksForError && !h.had(s.subject, s.at, recently, hasErrors):
		return isRight
	case c.namesNoCause():
		return unsureAs(noCause)
	case c.class == classQuiet && isUnexplained:
		return unsureAs("the errors aren't explained")
	case c.class == classQuiet:
		return isRight
	case !h.isTrueOf(c, about, s):
		return h.gradeOtherCause(c, s)
	case c.class == classThrash || c.class == classSaturated || c.class == classFollowers:
		if !c.tellsOfPast() {
			return wrongAs("told as going on")
		}
		return isRight
	case c.class == classBurst:
		return isRight
	case isUnexplained && s.way != draw.ByBroker:
		return unsureAs("the errors aren't explained")
	case c.class == classNearLimit || c.class == classTurnover || c.class == classDeploy:
		return isRight
	default:
		return h.gradeOtherCause(c, s)
	}
}

// gradeOtherCause grades an answer whose cause isn't the one that matters.
func (h *storyHearing) gradeOtherCause(c card, s situation) judgement {
	switch {
	case h.isTrueOf(c, c.findAbout(s.subject), s):
		return unsureAs("true but beside the point: " + string(c.class))
	case c.isUnsure:
		return unsureAs("a doubted cause: " + string(c.class))
	default:
		return wrongAs("a false cause: " + string(c.class))
	}
}

// isTrueOf reports whether a card's cause has been true of one of the brokers: lately, or ever if it tells of the past.
func (h *storyHearing) isTrueOf(c card, brokers []int32, s situation) bool {
	within := lately
	if c.tellsOfPast() {
		within = draw.StoryEnd
		brokers = c.findAbout(listBrokers())
	}
	had := func(holds func(truth.CacheSecond) bool) bool { return h.had(brokers, s.at, within, holds) }

	switch c.class {
	case classBurst:
		return h.had(brokers, s.at, draw.StoryEnd, lacksLeaders)
	case classThrash:
		return had(isTroubled)
	case classSaturated:
		return had(isTroubled) || had(hasRefusals)
	case classNearLimit:
		return had(isTight) || had(isFilled)
	case classTurnover:
		return had(func(s truth.CacheSecond) bool { return s.DeadEvictions > 0 })
	case classFollowers:
		return had(func(s truth.CacheSecond) bool { return s.FollowerEvictions > 0 })
	case classLeak:
		return had(func(s truth.CacheSecond) bool { return s.HasLeak })
	case classDeploy, "process-replaced":
		return slices.ContainsFunc(h.Events, func(e draw.StoryEvent) bool {
			return e.Kind == draw.Redeploy && e.At <= s.at && s.at <= e.End()+within
		})
	default:
		return slices.Contains(brokerClasses, c.class) && c.tellsOfPast() && h.had(listBrokers(), s.at, within, isDown)
	}
}
