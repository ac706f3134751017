//go:build long

package service

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

const (
	hour    = time.Hour
	forever = 100 * day
)

type outage = [2]time.Duration

func TestFirstHoursWakeNobodyForAHabit(t *testing.T) {
	for name, has := range map[string]rights{"Describe only": describeOnly, "with Read": withRead} {
		t.Run(name, func(t *testing.T) {
			inFirstWeek(t, has, func(w *firstWeek) {
				w.addJob("hourly", -24*minute, hour, forever)
				w.addSink("sink", 10*minute, forever)

				w.watchUntil(30 * minute)
				w.add("debug-anna", 1, func(g *scriptedkafka.Group) {
					w.sleep(20 * minute)
					g.Leave(1)
				})

				w.watchUntil(3 * hour)
				w.wantCalm(0, "hourly", "sink", "debug-anna")
			})
		})
	}
}

func TestFirstNightsWakeNobodyForAHabit(t *testing.T) {
	sample.NeedsAll(t)

	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addJob("nightly", 17*hour, day, forever)

		w.add("by-size", 2, func(g *scriptedkafka.Group) {
			for g.CommitByScript(); w.sleep(10 * time.Second); {
				if g.Lag() >= 1000 {
					g.Commit(time.Now())
				}
			}
		})
		w.fadeAtNight("by-size", 1, 1.0/7)

		// By day, 600 records take 20 minutes.
		w.add("keda", 0, func(g *scriptedkafka.Group) {
			for w.sleep(30 * time.Second) {
				if g.Lag() >= 600 {
					w.run(g, 5*minute)
				}
			}
		})
		w.fadeAtNight("keda", 0.1, 1.0/7)

		for id, rate := range map[string]float64{"delayed": 0.01, "delayed-unevenly": 0.0093} {
			w.add(id, 1, func(g *scriptedkafka.Group) {
				for g.CommitByScript(); w.sleep(5 * time.Second); {
					g.Commit(time.Now().Add(-15 * minute))
				}
			})
			w.fadeAtNight(id, rate, 1.0/10)
		}

		// Both are off from 20:30 to 07:30, and the second one also stops at noon.
		evening, morning, noon := 11*hour+30*minute, 22*hour+30*minute, 27*hour
		w.addService("staging", w.closes, outage{evening, morning}, outage{evening + day, morning + day})
		w.addService("stops-at-noon", w.closes, outage{evening + 20*minute, morning}, outage{noon, noon + hour})

		w.watchUntil(42 * hour)

		w.wantCalm(0, "keda", "by-size")
		w.wantCalm(2*hour, "delayed", "delayed-unevenly") // their writes triple as the bot starts, so their lag does grow
		w.wantCalm(7*hour, "nightly")
		w.wantMention("staging", evening, 5*minute)
		w.wantNoMention("staging", day, forever)
		w.wantMention("stops-at-noon", noon, 5*minute)
	})
}

func TestFirstHoursKeepTheirMentions(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addService("crashes-at-once", w.crashes, outage{minute, hour})
		w.addService("crashes", w.crashes, outage{4 * minute, hour})
		w.addService("closes", w.closes, outage{20 * minute, hour}, outage{4 * hour, 5 * hour})
		w.addService("thrice", w.closes, outage{70 * minute, 110 * minute}, outage{130 * minute, 170 * minute}, outage{190 * minute, 230 * minute})
		w.addJob("misses-a-run", -50*minute, hour, 3*hour)

		// A record comes every 10 minutes, and the first partition is blocked after an hour and a half.
		w.add("blocked", 1, func(g *scriptedkafka.Group) {
			for g.CommitByScript(); w.sleep(5 * time.Second); {
				if g.Commit(time.Now(), 1); w.now() < 90*minute {
					g.Commit(time.Now(), 0)
				}
			}
		})
		for at := time.Duration(0); at < 5*hour; at += 10 * minute {
			w.scaleWrites("blocked", at+5*time.Second, at+10*minute, 0)
		}

		// A burst comes every half hour, and KEDA starts a pod for it at once, until it doesn't.
		w.add("on-demand", 0, func(g *scriptedkafka.Group) {
			for at := time.Duration(0); at < 2*hour && w.sleepUntil(at+20*time.Second); at += 30 * minute {
				w.run(g, 5*minute)
			}
		})
		for at := time.Duration(0); at < 5*hour; at += 30 * minute {
			w.scaleWrites("on-demand", at+30*time.Second, at+30*minute, 0)
		}

		// It reads a twentieth of its writes.
		w.add("crawls", 1, func(g *scriptedkafka.Group) {
			w.sleepUntil(150 * minute)
			slowed := time.Now()

			for g.CommitByScript(); w.sleep(5 * time.Second); {
				g.Commit(slowed.Add(time.Since(slowed) / 20))
			}
		})

		w.watchUntil(4*hour + 10*minute)

		w.wantMention("crashes-at-once", minute, 5*minute)
		w.wantMention("crashes", 4*minute, 5*minute)
		w.wantMention("closes", 20*minute, 5*minute)
		w.wantMention("closes", 4*hour, 5*minute)
		w.wantMention("thrice", 190*minute, 5*minute)
		w.wantMention("misses-a-run", 190*minute, 35*minute)
		w.wantText(w.card("misses-a-run"), "has missed a run", "I expect pauses of up to 5")
		w.wantMention("blocked", 90*minute, 7*minute)
		w.wantMention("on-demand", 2*hour, 5*minute)
		w.wantMention("crawls", 150*minute, 10*minute)
	})
}

func TestADeadFlinkJobAndAStalledSinkMention(t *testing.T) {
	for name, has := range map[string]rights{"Describe only": describeOnly, "with Read": withRead} {
		t.Run(name, func(t *testing.T) {
			inFirstWeek(t, has, func(w *firstWeek) {
				w.kafka.CreateTopic(topicFor("flink"), 2, 5)
				flink := w.kafka.AddGroupWithoutMembers("flink", topicFor("flink"), 0)
				w.scripts.Go(func() { w.commitEvery(flink, minute, hour) })

				w.addSink("sink", 30*minute, 100*minute)

				w.watchUntil(hour)
				w.wantCalm(0, "flink", "sink")

				w.watchUntil(190 * minute)
				w.wantMention("flink", hour, 7*minute)
				w.wantMention("sink", 90*minute, 97*minute)
			})
		})
	}
}

func TestARelapseAfterANightsOutageMentions(t *testing.T) {
	sample.NeedsAll(t)

	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addService("closes", w.closes, outage{2 * hour, 11 * hour}, outage{11*hour + 30*minute, 13 * hour})
		w.add("killed", 1, func(g *scriptedkafka.Group) {
			w.sleepUntil(10 * minute)
			w.crashes(g)
			w.sleepUntil(9*hour + 10*minute)
			w.run(g, 30*minute)
		})

		w.watchUntil(12 * hour)
		w.wantMention("closes", 11*hour+30*minute, 5*minute)
		w.wantMention("killed", 9*hour+40*minute, 5*minute)
	})
}

func TestHoldingBackIsVisibleAndEnds(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.addJob("hourly", -24*minute, hour, forever)
		w.addSink("hung", minute, -20*minute)
		w.addService("dead", w.closes, outage{-10 * minute, forever})
		w.addService("retired", w.closes, outage{-90 * minute, forever})
		w.addService("healthy", w.closes)
		w.addSink("sink", 10*minute, forever)

		w.watchUntil(5 * minute)
		list := w.card("wasn't seen at work yet")
		w.wantText(list, "sink", "hourly", "hung", "dead", "retired")
		w.wantText(list, "retired had a lag of 55,920 at 09:03 UTC, with no members and no progress for at least 93 min")
		w.wantText(list, "hung had a lag of 14,520 at 09:03 UTC, with no progress for at least 3 min")

		for _, group := range []string{"hourly", "hung"} {
			answer := w.command("group " + group)
			w.wantText(answer, "⚪", "I haven't seen it work yet", "I have watched it since 09:00")

			if strings.Contains(answer.Terminal(), "🟢") {
				t.Errorf("the answer is green:\n%s", answer.Terminal())
			}
		}

		w.watchUntil(55 * minute)
		w.wantCalm(0, "hung")

		w.watchUntil(2*hour + minute)
		w.wantMention("hung", hour, 6*minute)
		w.wantText(w.command("group hourly"), "I expect pauses of up to 5")
		w.wantText(w.command("group sink"), "I have seen it wait up to 10 min between commits")

		w.restart()
		w.watchUntil(6 * hour)
		w.wantCalm(0, "dead")

		w.watchUntil(7 * hour)
		w.wantMention("dead", 6*hour, 30*minute)
		w.wantCalm(0, "hourly", "retired", "healthy")
	})
}

func TestTheUserOutranksTheLearner(t *testing.T) {
	inFirstWeek(t, describeOnly, func(w *firstWeek) {
		w.cfg.Clusters[0].Groups = watch.GroupPolicies{{Match: "strict", MaxLag: 5 * minute}}
		w.addSink("strict", 30*minute, forever)

		w.addService("unknown-job", w.closes, outage{-10 * minute, forever})
		w.addSink("unknown-sink", 30*minute, forever)
		w.addJob("paused-once", -24*minute, hour, forever)
		w.addSink("waited-once", 40*minute, forever)
		w.addJob("paused-twice", -24*minute, 30*minute, forever)

		w.watchUntil(10 * minute)
		w.wantMention("strict", 0, 10*minute)

		for _, step := range []struct {
			group string
			at    time.Duration
		}{{"unknown-job", 10 * minute}, {"unknown-sink", 20 * minute}, {"waited-once", 50 * minute}, {"paused-once", 65 * minute}} {
			w.watchUntil(step.at)
			w.wantCalm(0, step.group)

			w.fireLagAlert(step.group)
			w.watchUntil(step.at + 3*minute)
			w.wantMention(step.group, step.at, 3*minute)
		}

		w.watchUntil(80 * minute)
		w.fireLagAlert("paused-twice")
		w.watchUntil(85 * minute)
		w.wantText(w.card("paused-twice"), "🟠")
	})
}
