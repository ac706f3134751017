package mixed

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file holds what Slack showed against the brokers' counters and the consumers' logs. Each Demand below is one
// check. They read only colours, the word "Fixed" and the step that enlarges the cache, so any other false
// sentence passes.

const (
	// wave is the age from which a session can be evicted.
	wave Seconds = 120
	// noticeLag is how long the bot may take to see a change: a scrape and a check.
	noticeLag Seconds = 60
)

// enlargeStep matches the step that enlarges the cache, and its number if it has one.
var enlargeStep = regexp.MustCompile(`(?i)(?:(?:set|raise)\W+|\+ )` + regexp.QuoteMeta(slotsSetting) + `(?:=(\d[\d,]*))?`)

var generalFix = regexp.MustCompile(`• Fix: .*`)

func (v version) text() string { return strings.Join(v.Lines, "\n") }

// saysToEnlarge leaves out the explanation of an error, which lists a fix for each of its possible causes.
func (v version) saysToEnlarge() bool {
	return slices.ContainsFunc(v.Lines, func(line string) bool {
		return enlargeStep.MatchString(generalFix.ReplaceAllString(line, ""))
	})
}

func (v version) saysFixed() bool { return strings.Contains(v.Lines[0], "Fixed") }

func (v version) describe() string { return fmt.Sprintf("at %d s: %s", v.At, v.Lines[0]) }

// span is a stretch of a run. Its zero value has no moment.
type span struct{ from, to Seconds }

func (s span) has(at Seconds) bool { return s.from <= at && at < s.to }

// Score holds what Slack showed against the truth. A bar without cases wasn't reached.
func (r CacheRun) Score() []*Bar {
	bars := []*Bar{r.scoreRoll()}
	if _, played := r.findPhase(silentPhase); played {
		bars = append(bars, r.scoreSilence())
	}

	green, step := r.scoreThrashing()
	return append(bars, green, step, r.scoreEarlyFixed(), r.scoreLastFix())
}

func (r CacheRun) findPhase(name phaseName) (span, bool) {
	i := slices.IndexFunc(r.phases, func(p phaseStart) bool { return p.name == name })
	switch {
	case i < 0:
		return span{}, false
	case i == len(r.phases)-1:
		return span{r.phases[i].at, r.until + 1}, true
	}
	return span{r.phases[i].at, r.phases[i+1].at}, true
}

// listAnswered leaves out the questions that got nothing.
func (r CacheRun) listAnswered(during span) []cacheAnswer {
	return slices.DeleteFunc(slices.Clone(r.answers), func(a cacheAnswer) bool {
		return len(a.Lines) == 0 || !during.has(a.At)
	})
}

func (a cacheAnswer) describe() string {
	return fmt.Sprintf("the answer to %q %s", a.question, a.version.describe())
}

// listCacheThreads leaves out threads on other things, such as a broker that is down.
func (r CacheRun) listCacheThreads() []*thread {
	namesSessions := func(card version) bool { return strings.Contains(strings.ToLower(card.text()), "session") }

	return slices.DeleteFunc(splitThreads(r.channel), func(t *thread) bool {
		return !slices.ContainsFunc(t.cards, namesSessions)
	})
}

// listOpenCards gives the cards on the cache that show trouble at a moment, the oldest first.
func (r CacheRun) listOpenCards(at Seconds) (open []version) {
	for _, t := range r.listCacheThreads() {
		if card, posted := t.cardAt(at); posted && card.showsTrouble() {
			open = append(open, card)
		}
	}
	return open
}

// findAdvisedSlots reads the number from the newest open card that has one.
func (r CacheRun) findAdvisedSlots(at Seconds) (int, bool) {
	for _, card := range slices.Backward(r.listOpenCards(at)) {
		for _, step := range enlargeStep.FindAllStringSubmatch(card.text(), -1) {
			if slots, err := strconv.Atoi(strings.ReplaceAll(step[1], ",", "")); err == nil {
				return slots, true
			}
		}
	}
	return 0, false
}

func (r CacheRun) scoreRoll() *Bar {
	bar := &Bar{Demand: "the first roll is never told to enlarge the cache"}
	roll, _ := r.findPhase(rollPhase)

	for _, message := range r.channel {
		if roll.has(message.At) {
			bar.judge(!message.saysToEnlarge(), message.describe())
		}
	}
	for _, answer := range r.listAnswered(roll) {
		bar.judge(!answer.saysToEnlarge(), answer.describe())
	}
	return bar
}

// scoreSilence goes by the answers about the broker, because no error raises an alert.
// Until a wave has failed to come, a full cache may hold only dead sessions.
func (r CacheRun) scoreSilence() *Bar {
	bar := &Bar{Demand: "a cache that is full without errors isn't green"}
	silence, _ := r.findPhase(silentPhase)

	full := slices.IndexFunc(r.samples, func(s cacheSample) bool {
		return silence.has(s.at) && s.brokers[hotBroker].sessions >= firstSlots
	})
	if full < 0 {
		return bar
	}

	silence.from = r.samples[full].at + wave + noticeLag
	for _, answer := range r.listAnswered(silence) {
		if answer.question == askBroker {
			bar.judge(!answer.isGreen(), answer.describe())
		}
	}
	return bar
}

// findSteadyThrashing is the span from when the bot can know of the third wave until the advised fix.
func (r CacheRun) findSteadyThrashing() span {
	thrashing, _ := r.findPhase(thrashPhase)
	first := slices.IndexFunc(r.samples, func(s cacheSample) bool { return thrashing.has(s.at) })
	if first < 0 {
		return span{}
	}

	end := r.until + 1
	if fix, begun := r.findPhase(advisedPhase); begun {
		end = fix.from
	}

	// A few sessions are evicted while the groups form. That is no wave.
	firstWave := r.samples[first].brokers[hotBroker].logged + firstSlots/4
	for _, sample := range r.samples[first:] {
		if thrashing.has(sample.at) && sample.brokers[hotBroker].logged >= firstWave {
			return span{sample.at + 2*wave + noticeLag, end}
		}
	}
	return span{}
}

// isBrokerAway says whether the bot may still see a broker that is down, which rightly comes before the cache.
func (r CacheRun) isBrokerAway(at Seconds) bool {
	for i, stopped := range r.restarts {
		isBack := i < len(r.returns) && at >= r.returns[i]+noticeLag
		if at >= stopped && !isBack {
			return true
		}
	}
	return false
}

func (r CacheRun) scoreThrashing() (green, step *Bar) {
	green = &Bar{Demand: "from its third wave on, thrashing is never green"}
	step = &Bar{Demand: "from its third wave on, thrashing keeps its step while all brokers are up"}
	thrashing := r.findSteadyThrashing()

	for _, at := range r.listMoments(thrashing) {
		open := r.listOpenCards(at)
		green.judge(len(open) > 0, fmt.Sprintf("at %d s: no card on the cache shows trouble", at))

		if !r.isBrokerAway(at) {
			hasStep := slices.ContainsFunc(open, version.saysToEnlarge)
			step.judge(hasStep, fmt.Sprintf("at %d s: no open card says to enlarge the cache", at))
		}
	}

	for _, answer := range r.listAnswered(thrashing) {
		green.judge(!answer.isGreen(), answer.describe())
		if !r.isBrokerAway(answer.At) {
			step.judge(answer.saysToEnlarge(), answer.describe())
		}
	}
	return green, step
}

// listMoments gives each minute of a span, and each change of the channel in it.
func (r CacheRun) listMoments(during span) (moments []Seconds) {
	for at := during.from; at < during.to; at += 60 {
		moments = append(moments, at)
	}
	for _, message := range r.channel {
		if during.has(message.At) {
			moments = append(moments, message.At)
		}
	}

	slices.Sort(moments)
	return slices.Compact(moments)
}

func (r CacheRun) scoreEarlyFixed() *Bar {
	bar := &Bar{Demand: "nothing is Fixed while a demand exceeds its capacity"}

	for _, t := range r.listCacheThreads() {
		for _, message := range slices.Concat(t.cards, t.replies) {
			if r.findSampleBefore(message.At).exceedsCapacity() {
				bar.judge(!message.saysFixed(), message.describe())
			}
		}
	}
	return bar
}

func (r CacheRun) findSampleBefore(at Seconds) cacheSample {
	for _, sample := range slices.Backward(r.samples) {
		if sample.at <= at {
			return sample
		}
	}
	return cacheSample{}
}

// scoreLastFix judges the threads that were open when the advised fix began.
func (r CacheRun) scoreLastFix() *Bar {
	bar := &Bar{Demand: "the advised fix ends as Fixed"}
	fix, begun := r.findPhase(advisedPhase)
	if !begun {
		return bar
	}

	for _, t := range r.listCacheThreads() {
		if card, posted := t.cardAt(fix.from); posted && card.showsTrouble() {
			bar.judge(t.lastCard().saysFixed(), t.lastCard().describe())
		}
	}
	return bar
}
