//go:build long

package service

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// on returns a time of day, where Monday is day 0. The bot starts at 09:00.
func on(dayOfWeek int, timeOfDay time.Duration) time.Duration {
	return time.Duration(dayOfWeek)*day + timeOfDay - 9*hour
}

// eachDay returns a wait for each of the first days.
func eachDay(days int, timeOfDay, length time.Duration) (waits []outage) {
	for i := range days {
		waits = append(waits, outage{on(i, timeOfDay), on(i, timeOfDay) + length})
	}
	return waits
}

// addStallingService has a consumer that stays, and commits nothing during each wait.
func (w *firstWeek) addStallingService(id string, waits ...outage) {
	w.add(id, 1, func(g *scriptedkafka.Group) {
		g.CommitByScript()
		for _, wait := range append(waits, outage{forever, forever}) {
			for w.now() < wait[0] && w.sleep(5*time.Second) {
				g.Commit(time.Now())
			}
			w.sleepUntil(wait[1])
		}
	})
}

// addRelease has a group read the topic of another for a time.
func (w *firstWeek) addRelease(id, topicOf string, from, until time.Duration) {
	w.scripts.Go(func() {
		if !w.sleepUntil(from) {
			return
		}

		group := w.kafka.AddGroup(id, topicFor(topicOf), 1, 100_000, time.Now())
		if w.sleepUntil(until) {
			group.Leave(1)
		}
	})
}

// wantNoMention allows cards of any colour.
func (w *firstWeek) wantNoMention(group string, from, to time.Duration) {
	w.t.Helper()

	for _, m := range w.listThreadMessages(group, from, to) {
		if m.Mentions {
			w.t.Errorf("%s: a needless mention: %v", group, m)
		}
	}
}

func TestAWaitThatKeepsComingBackIsAHabit(t *testing.T) {
	sample.NeedsAll(t)

	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		nights := eachDay(3, 23*hour+30*minute, 6*hour+30*minute)
		nights[2][1] = forever
		w.addService("off-at-night", w.closes, nights...)

		// It takes 40 minutes to catch up.
		w.kafka.CreateTopic(topicFor("slow-to-catch-up"), 2, 5)
		slow := w.kafka.AddGroup("slow-to-catch-up", topicFor("slow-to-catch-up"), 1, 4, time.Now())
		w.scripts.Go(func() {
			for _, night := range eachDay(3, 22*hour, 2*hour) {
				w.sleepUntil(night[0])
				slow.Leave(1)
				w.sleepUntil(night[1])
				slow.Join(1)
			}
		})

		// Each run takes 25 minutes for a day's records.
		w.kafka.CreateTopic(topicFor("nightly"), 2, 5)
		nightly := w.kafka.AddGroup("nightly", topicFor("nightly"), 0, 60, time.Now())
		w.scripts.Go(func() {
			for _, run := range eachDay(3, 26*hour, 30*minute) {
				w.sleepUntil(run[0])
				w.run(nightly, 30*minute)
			}
		})

		midnights := eachDay(3, day, 3*minute)
		midnights[0][1] += minute
		w.addStallingService("logstash", midnights...)

		var reclaims []outage
		for i, at := range []time.Duration{3 * hour, 10 * hour, 19 * hour, 31 * hour, 44 * hour, 52 * hour} {
			reclaims = append(reclaims, outage{at, at + 4*minute - time.Duration(i%2)*30*time.Second})
		}
		w.addService("on-spot-nodes", w.closes, append(reclaims, outage{60 * hour, 61 * hour})...)

		// Thursday's first run is missed.
		w.add("twice-a-day", 0, func(g *scriptedkafka.Group) {
			for _, at := range []time.Duration{on(0, 14*hour), on(1, 6*hour), on(1, 14*hour), on(2, 6*hour), on(2, 14*hour)} {
				w.sleepUntil(at)
				w.run(g, 10*minute)
			}
		})

		w.kafka.CreateTopic(topicFor("spark"), 2, 5)
		spark := w.kafka.AddGroupWithoutMembers("spark", topicFor("spark"), 0)
		w.scripts.Go(func() { w.commitEvery(spark, hour, 50*hour+minute) })

		w.watchUntil(on(3, 9*hour))

		w.wantMention("off-at-night", nights[0][0], 5*minute)
		w.wantNoMention("off-at-night", nights[0][1], on(3, 6*hour))
		w.wantMention("off-at-night", on(3, 6*hour), hour+5*minute)
		w.wantText(w.card("off-at-night has no consumers"), "🔴", "for longer than expected", "I expected this wait to end by about 06:0")

		w.wantNoMention("slow-to-catch-up", on(1, 9*hour), forever)
		w.wantCalm(0, "nightly")
		w.wantNoMention("logstash", midnights[0][1]+minute, forever)

		w.wantNoMention("on-spot-nodes", 11*hour, 60*hour)
		w.wantMention("on-spot-nodes", 60*hour, 13*minute)

		w.wantNoMention("twice-a-day", on(1, 7*hour), on(3, 6*hour))
		w.wantMention("twice-a-day", on(3, 6*hour), hour+5*minute)

		w.wantNoMention("spark", 0, 51*hour)
		w.wantMention("spark", 51*hour, 90*minute)
	})
}

func TestANightlyOutageKeepsAnOrangeCardUntilSomebodyAnswers(t *testing.T) {
	sample.NeedsAll(t)

	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		nights := eachDay(3, 11*hour, 40*minute)
		w.addService("broken", w.closes, nights...)
		w.addService("restarted", w.closes, nights...)
		w.addService("killed", w.crashes, nights...)

		w.watchUntil(nights[1][0] + 20*minute)
		w.wantNoMention("broken", nights[1][0], forever)
		w.wantMention("killed", nights[1][0], 5*minute)
		w.wantText(w.command("group broken"), "⚪", "It has waited for 4", "Nobody has confirmed that")

		w.restart()
		w.watchUntil(nights[1][1] + 3*hour)
		w.wantText(w.card("broken"), "🟠", "is that expected?", "No consumers for about 4")

		w.press(w.card("broken"), "It is an outage")
		w.press(w.card("restarted"), "Expected at this time of day")
		w.sleep(2 * minute)
		w.wantText(w.card("restarted"), "has no wait left to confirm")

		w.watchUntil(nights[2][0] + 20*minute)
		w.wantMention("broken", nights[2][0], 5*minute)
		w.wantCalm(nights[1][1]+4*hour, "restarted")
		w.wantText(w.command("group restarted"), "looks fine", "I expect pauses of up to 40 min")
	})
}

func TestAnAcknowledgedWaitTeachesOnlyIfSomebodySaysSo(t *testing.T) {
	sample.NeedsAll(t)

	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addService("fixed", w.closes, eachDay(2, 11*hour, 30*minute)...)
		w.addService("harmless", w.closes, eachDay(2, 12*hour, 30*minute)...)

		for i, group := range []string{"fixed", "harmless"} {
			w.watchUntil(on(0, 11*hour+10*minute) + time.Duration(i)*hour)
			w.press(w.card(group), "Acknowledge")
		}

		w.watchUntil(on(0, 14*hour))
		question := w.lastReply(w.card("harmless"))
		w.wantText(question, "Was this wait expected?")
		w.press(question, "Expected at this time of day")

		w.watchUntil(on(1, 13*hour))
		w.wantMention("fixed", on(1, 11*hour), 5*minute)
		w.wantCalm(on(0, 15*hour), "harmless")
	})
}

func TestOnePressEndsAFalseAlarm(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addStallingService("reindexes", outage{hour, hour + 25*minute}, outage{3 * hour, 3*hour + 30*minute}, outage{5 * hour, forever})

		w.watchUntil(hour + 10*minute)
		w.sayExpected("reindexes", "Expected at any hour")
		w.wantText(w.card("reindexes"), "waits, as expected")

		w.watchUntil(6 * hour)
		w.wantNoMention("reindexes", hour+11*minute, 5*hour+25*minute)
		w.wantMention("reindexes", 5*hour+25*minute, 20*minute)
	})
}

// sayExpected answers on a group's red card.
func (w *firstWeek) sayExpected(group, answer string) {
	w.t.Helper()

	// A mention that is sent to the channel too names the group as well.
	card := w.card(group)
	for _, m := range w.slack.Messages(kafkaChannel) {
		if m.TS == card.ThreadTS {
			card = m
		}
	}

	w.pressOnCardOrUnderMore(card, "This wait is expected…")
	w.press(w.lastAnswer(), answer+": "+group)
}

func TestAPressOutlastsARestartAndCoversConsumersThatGoSilently(t *testing.T) {
	for name, has := range map[string]rights{"Describe only": describeOnly, "with Read": withRead} {
		t.Run(name, func(t *testing.T) {
			inFirstWeek(t, has, func(w *firstWeek) {
				w.addStallingService("reindexes", outage{hour, 110 * minute}, outage{3 * hour, 230 * minute})
				w.addService("at-sea", w.crashes, outage{30 * minute, 50 * minute}, outage{2 * hour, 140 * minute}, outage{4 * hour, forever})

				w.watchUntil(40 * minute)
				w.sayExpected("at-sea", "Expected at any hour")
				w.watchUntil(70 * minute)
				w.sayExpected("reindexes", "Expected at any hour")

				for _, at := range []time.Duration{90 * minute, 200 * minute} {
					w.watchUntil(at)
					w.restart()
				}

				w.watchUntil(5 * hour)
				w.wantNoMention("reindexes", 72*minute, forever)
				w.wantNoMention("at-sea", 42*minute, 4*hour+20*minute)
				w.wantMention("at-sea", 4*hour+20*minute, 15*minute)
			})
		})
	}
}

func TestAnAnswerAboutOneGroupSaysNothingOfItsSibling(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addService("tenant-1", w.closes, outage{hour, 90 * minute})
		w.addService("tenant-2", w.closes, outage{40 * minute, 2 * hour}, outage{4 * hour, forever})

		w.watchUntil(70 * minute)
		w.sayExpected("tenant-1", "Expected at any hour")

		w.watchUntil(4*hour + 10*minute)
		w.wantMention("tenant-2", 4*hour, 5*minute)
	})
}

func TestShortWaitsInALoopAreAnOutage(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		waits := []outage{{hour, hour + 4*minute}, {3 * hour, 3*hour + 4*minute}}
		for at := 5 * hour; at < 6*hour; at += 9 * minute {
			waits = append(waits, outage{at, at + 8*minute})
		}
		w.addService("backs-off", w.closes, waits...)

		w.watchUntil(6 * hour)
		w.wantMention("backs-off", 5*hour, 15*minute)
	})
}

func TestAWeekendOffExcusesNoTuesday(t *testing.T) {
	sample.NeedsAll(t)

	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.begin = w.begin.Add(4 * day) // a Friday
		w.sleepUntil(-hour)

		tuesday := 4*day + 10*hour
		w.addService("office", w.closes, outage{10 * hour, 3*day - hour}, outage{tuesday, forever})

		w.watchUntil(tuesday + 10*minute)
		w.wantMention("office", tuesday, 5*minute)
	})
}

func TestEachReleaseHasANewGroupID(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.kafka.CreateTopic(topicFor("checkout"), 2, 5)
		w.addRelease("checkout-r146", "checkout", -hour, hour+10*minute)
		w.addRelease("checkout-r147", "checkout", hour, 2*hour+10*minute)
		w.addRelease("checkout-r148", "checkout", 2*hour, 2*hour+30*minute)

		// Its successor commits once, and closes.
		w.kafka.CreateTopic(topicFor("cart"), 2, 5)
		w.addRelease("cart-r7", "cart", -hour, hour+10*time.Second)
		w.addRelease("cart-r8", "cart", hour, hour+15*time.Second)

		// A canary is taken back, and the next release goes well.
		w.kafka.CreateTopic(topicFor("search"), 2, 5)
		w.addRelease("search-r7", "search", -hour, 150*minute)
		w.addRelease("search-r8", "search", 10*minute, 90*minute)
		w.addRelease("search-r9", "search", 140*minute, forever)

		// A shard stops long after another was added.
		w.kafka.CreateTopic(topicFor("cache"), 2, 5)
		w.addRelease("cache-1", "cache", -hour, 110*minute)
		w.addRelease("cache-2", "cache", 10*minute, forever)

		w.watchUntil(3 * hour)
		w.wantCalm(0, "checkout-r146", "checkout-r147", "search-r7", "search-r8")
		w.wantMention("cache-1", 110*minute, 5*minute)
		w.wantMention("checkout-r148", 2*hour+30*minute, 5*minute)
		w.wantMention("cart-r7", hour, 6*minute)
	})
}

func TestAPatternOfIDsNeverCoversATopicsLastReader(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.kafka.CreateTopic(topicFor("preview"), 2, 5)
		for i, until := range []time.Duration{hour, 2 * hour, 3 * hour} {
			w.addRelease(fmt.Sprintf("preview-%d", 4710+i), "preview", -hour, until)
		}

		w.watchUntil(hour + 10*minute)
		w.sayExpected("preview-4710", "Ids like this come and go")

		w.addRelease("console-consumer-55", "preview", 3*hour+10*minute, 3*hour+20*minute)
		w.watchUntil(3*hour + 30*minute)
		w.wantText(w.card("preview-4712"), "🔴")
		w.wantNoMention("preview-4710", hour+11*minute, forever)
		w.wantCalm(0, "preview-4711")
		w.wantMention("preview-4712", 3*hour, 5*minute)
	})
}

func TestAGuessIsNeitherGreenNorHidden(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addService("healthy", w.closes)
		w.watchUntil(hour)

		w.add("restart-loop", 1, func(g *scriptedkafka.Group) {
			w.sleep(270 * time.Second)
			for g.Leave(1); w.sleep(275 * time.Second); {
				w.run(g, 25*time.Second)
			}
		})
		w.add("closes-at-once", 1, func(g *scriptedkafka.Group) {
			w.sleep(20 * minute)
			g.Leave(1)
		})

		w.watchUntil(3*hour + 2*minute)
		w.wantText(w.card("wasn't seen at work yet"), "⚪ Group closes-at-once", "⚪ Group restart-loop")
		for _, group := range []string{"closes-at-once", "restart-loop"} {
			if answer := w.command("group " + group).Terminal(); !strings.HasPrefix(answer, "⚪") {
				t.Errorf("the answer isn't white:\n%s", answer)
			}
		}

		if lists := len(w.slack.Messages(kafkaChannel)); lists != 1 {
			t.Errorf("%d messages, want one list: %v", lists, w.readTranscript())
		}
	})
}
