package fetchcache

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// This file holds what Slack showed against the brokers' counters and the consumers' logs. Each Demand below is one
// check. They read only colours, the word "Fixed" and the step that enlarges the cache, so any other false
// sentence passes.

// noticeLag is how long the bot may take to see a change: a scrape and a check.
const noticeLag stage.Seconds = 60

// enlargeStep matches the step that enlarges the cache, and its number if it has one.
var enlargeStep = regexp.MustCompile(`(?i)(?:(?:set|raise)\W+|\+ )` + regexp.QuoteMeta(stage.SlotsSetting) + `(?:=(\d[\d,]*))?`)

var generalFix = regexp.MustCompile(`• Fix: .*`)

// saysToEnlarge leaves out the explanation of an error, which lists a fix for each of its possible causes.
func saysToEnlarge(v stage.Version) bool {
	return slices.ContainsFunc(v.Lines, func(line string) bool {
		return enlargeStep.MatchString(generalFix.ReplaceAllString(line, ""))
	})
}

func saysFixed(v stage.Version) bool { return strings.Contains(v.Lines[0], "Fixed") }

// span is a stretch of a run. Its zero value has no moment.
type span struct{ from, to stage.Seconds }

func (s span) has(at stage.Seconds) bool { return s.from <= at && at < s.to }

// Score holds what Slack showed against the truth. A bar without cases wasn't reached.
func (r Run) Score() []*stage.Bar {
	bars := []*stage.Bar{r.scoreRoll()}
	if _, played := r.findPhase(silentPhase); played {
		bars = append(bars, r.scoreSilence())
	}

	green, step := r.scoreThrashing()
	return append(bars, green, step, r.scoreEarlyFixed(), r.scoreLastFix())
}

func (r Run) findPhase(name phaseName) (span, bool) {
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
func (r Run) listAnswered(during span) []cacheAnswer {
	return slices.DeleteFunc(slices.Clone(r.answers), func(a cacheAnswer) bool {
		return len(a.Lines) == 0 || !during.has(a.At)
	})
}

func (a cacheAnswer) describe() string {
	return fmt.Sprintf("the answer to %q %s", a.question, a.Version.Describe())
}

// listCacheThreads leaves out threads on other things, such as a broker that is down.
func (r Run) listCacheThreads() []*stage.Thread {
	namesSessions := func(card stage.Version) bool { return strings.Contains(strings.ToLower(card.Text()), "session") }

	return slices.DeleteFunc(stage.SplitThreads(r.channel), func(t *stage.Thread) bool {
		return !slices.ContainsFunc(t.Cards, namesSessions)
	})
}

// listOpenCards gives the cards on the cache that show trouble at a moment, the oldest first.
func (r Run) listOpenCards(at stage.Seconds) (open []stage.Version) {
	for _, t := range r.listCacheThreads() {
		if card, posted := t.CardAt(at); posted && card.ShowsTrouble() {
			open = append(open, card)
		}
	}
	return open
}

// findAdvisedSlots reads the number from the newest open card that has one.
func (r Run) findAdvisedSlots(at stage.Seconds) (int, bool) {
	for _, card := range slices.Backward(r.listOpenCards(at)) {
		for _, step := range enlargeStep.FindAllStringSubmatch(card.Text(), -1) {
			if slots, err := strconv.Atoi(strings.ReplaceAll(step[1], ",", "")); err == nil {
				return slots, true
			}
		}
	}
	return 0, false
}

func (r Run) scoreRoll() *stage.Bar {
	bar := &stage.Bar{Demand: "the first roll is never told to enlarge the cache"}
	roll, _ := r.findPhase(rollPhase)

	for _, message := range r.channel {
		if roll.has(message.At) {
			bar.Judge(!saysToEnlarge(message), message.Describe())
		}
	}
	for _, answer := range r.listAnswered(roll) {
		bar.Judge(!saysToEnlarge(answer.Version), answer.describe())
	}
	return bar
}

// scoreSilence goes by the answers about the broker, because no error raises an alert.
// Until a wave has failed to come, a full cache may hold only dead sessions.
func (r Run) scoreSilence() *stage.Bar {
	bar := &stage.Bar{Demand: "a cache that is full without errors isn't green"}
	silence, _ := r.findPhase(silentPhase)

	full := slices.IndexFunc(r.samples, func(s cacheSample) bool {
		return silence.has(s.at) && s.brokers[hotBroker].sessions >= firstSlots
	})
	if full < 0 {
		return bar
	}

	silence.from = r.samples[full].at + stage.Wave + noticeLag
	for _, answer := range r.listAnswered(silence) {
		if answer.question == askBroker {
			bar.Judge(!answer.IsGreen(), answer.describe())
		}
	}
	return bar
}

// findSteadyThrashing is the span from when the bot can know of the third wave until the advised fix.
func (r Run) findSteadyThrashing() span {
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
			return span{sample.at + 2*stage.Wave + noticeLag, end}
		}
	}
	return span{}
}

// isBrokerAway says whether the bot may still see a broker that is down, which rightly comes before the cache.
func (r Run) isBrokerAway(at stage.Seconds) bool {
	for i, stopped := range r.restarts {
		isBack := i < len(r.returns) && at >= r.returns[i]+noticeLag
		if at >= stopped && !isBack {
			return true
		}
	}
	return false
}

func (r Run) scoreThrashing() (green, step *stage.Bar) {
	green = &stage.Bar{Demand: "from its third wave on, thrashing is never green"}
	step = &stage.Bar{Demand: "from its third wave on, thrashing keeps its step while all brokers are up"}
	thrashing := r.findSteadyThrashing()

	for _, at := range r.listMoments(thrashing) {
		open := r.listOpenCards(at)
		green.Judge(len(open) > 0, fmt.Sprintf("at %d s: no card on the cache shows trouble", at))

		if !r.isBrokerAway(at) {
			hasStep := slices.ContainsFunc(open, saysToEnlarge)
			step.Judge(hasStep, fmt.Sprintf("at %d s: no open card says to enlarge the cache", at))
		}
	}

	for _, answer := range r.listAnswered(thrashing) {
		green.Judge(!answer.IsGreen(), answer.describe())
		if !r.isBrokerAway(answer.At) {
			step.Judge(saysToEnlarge(answer.Version), answer.describe())
		}
	}
	return green, step
}

// listMoments gives each minute of a span, and each change of the channel in it.
func (r Run) listMoments(during span) (moments []stage.Seconds) {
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

func (r Run) scoreEarlyFixed() *stage.Bar {
	bar := &stage.Bar{Demand: "nothing is Fixed while a demand exceeds its capacity"}

	for _, t := range r.listCacheThreads() {
		for _, message := range slices.Concat(t.Cards, t.Replies) {
			if r.findSampleBefore(message.At).exceedsCapacity() {
				bar.Judge(!saysFixed(message), message.Describe())
			}
		}
	}
	return bar
}

func (r Run) findSampleBefore(at stage.Seconds) cacheSample {
	for _, sample := range slices.Backward(r.samples) {
		if sample.at <= at {
			return sample
		}
	}
	return cacheSample{}
}

// scoreLastFix judges the threads that were open when the advised fix began.
func (r Run) scoreLastFix() *stage.Bar {
	bar := &stage.Bar{Demand: "the advised fix ends as Fixed"}
	fix, begun := r.findPhase(advisedPhase)
	if !begun {
		return bar
	}

	for _, t := range r.listCacheThreads() {
		if card, posted := t.CardAt(fix.from); posted && card.ShowsTrouble() {
			bar.Judge(saysFixed(t.LastCard()), t.LastCard().Describe())
		}
	}
	return bar
}
