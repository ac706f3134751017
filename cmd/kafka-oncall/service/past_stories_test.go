//go:build long

package service

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

const (
	firstConsumer = "consumer-billing00-1 on 10.0.0.2"
	askedIfItHung = "Did it hang for good?"
	longerLimit   = "max.poll.interval.ms=600000"
)

// slowRecords has one record take 330 s at each of these times. The consumer returns by itself.
func slowRecords(times ...time.Duration) (events []draw.Event) {
	for _, at := range times {
		events = append(events, draw.Event{Kind: draw.LongRecord, At: at, Lasts: 6 * minute, Work: 330 * time.Second})
	}
	return events
}

func freeze(member int, at, lasts time.Duration) draw.Event {
	return draw.Event{Kind: draw.Freezes, Member: member, At: at, Count: 1, Lasts: 5 * minute, Pause: lasts}
}

func TestPastRepetitionAloneShowsNoEndOfTheWork(t *testing.T) {
	sample.NeedsAll(t)

	const apart = 28 * minute
	scenario := newJavaGroups(1, slowRecords(0, apart, 2*apart, 3*apart, 4*apart, 5*apart)...)

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(12 * minute)
		p.wantAgreement("🟢", askedIfItHung)
		p.readCard().wantNone("evictions")

		for n := 3; n <= 6; n++ {
			p.waitUntil(time.Duration(n-1)*apart + 12*minute)
			p.wantAgreement(askedIfItHung, fmt.Sprintf("%d evictions since 01:05 UTC, all of %s.", n, firstConsumer))
		}
	})
}

func TestPastALogOfLastNightDecidesTonightsTimeout(t *testing.T) {
	const night = 24 * time.Hour
	const client = "[Consumer clientId=consumer-billing00-1, groupId=billing00] "
	const log = "2000-01-01 01:05:00,900 WARN " + client + "consumer poll timeout has expired. This means the time between " +
		"subsequent calls to poll() was longer than the configured max.poll.interval.ms\n" +
		"2000-01-01 01:05:31,000 INFO " + client + "Failing OffsetCommit request since the consumer is not part of an active group\n" +
		"2000-01-01 01:05:31,100 INFO " + client + "(Re-)joining group\n" +
		"2000-01-01 01:05:34,000 INFO " + client + "Successfully joined group with generation Generation{generationId=9}"

	followAsOnCall(t, newJavaGroups(1, slowRecords(0, night)...), func(p *attendant) {
		p.waitUntil(6*minute + 30*time.Second)
		first := p.readCard()
		first.want(askedIfItHung)

		_, err := p.slack.Mention(slackdouble.DefaultUser, slackdouble.DefaultChannel, first.Thread, log)
		check(t, err)
		p.waitUntil(12 * minute)
		p.readCard().want(longerLimit)

		p.stopBotUntil(night - 15*minute)
		p.waitUntil(night + 12*minute)

		p.wantAgreement("2 evictions since 2000-01-01 01:05 UTC", "went on by itself", longerLimit)
		if p.readCard().Thread == first.Thread {
			t.Error("the first night's thread was still open")
		}
	})
}

func TestPastNamesTheConsumerThatFreezesEachHour(t *testing.T) {
	const pause = 70 * time.Second
	scenario := newJavaGroups(1, freeze(0, 0, pause), freeze(0, time.Hour, pause), freeze(0, 2*time.Hour, pause), freeze(1, 3*time.Hour, pause))

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(2*time.Hour + 2*minute)
		p.wantAgreement("🟠", "3 evictions since 01:00 UTC, all of "+firstConsumer)

		p.waitUntil(3*time.Hour + 2*minute)
		p.wantAgreement("🟠", "4 evictions since 01:00 UTC.")
	})
}

func TestPastNamesAPodThatStaysAway(t *testing.T) {
	const missing = "It has 1 of its 2 consumers: consumer-billing00-1 on 10.0.0.3 has been gone since 01:00 UTC."

	followAsOnCall(t, newJavaGroups(1, draw.Event{Kind: draw.OneDead, Member: 1, Lasts: 30 * minute}), func(p *attendant) {
		for _, at := range []time.Duration{3 * minute, 7 * minute, 12 * minute, 25 * minute} {
			p.waitUntil(at)
			p.wantAgreement("check whether consumer-billing00-1 on 10.0.0.3 is running")
		}
		p.ask("group " + p.group).want(missing)

		p.waitUntil(35 * minute)
		p.ask("group "+p.group).wantNone("has been gone", "is running")
	})
}

func TestPastKeepsTheCauseOfConsumersThatStayAway(t *testing.T) {
	for kind, words := range map[draw.Kind][]string{
		draw.AllDead: {"🔴", "lost 2 consumers", "is running"},
		draw.OneHung: {"max.poll.interval.ms", firstConsumer},
	} {
		t.Run(string(kind), func(t *testing.T) {
			followAsOnCall(t, newJavaGroups(1, draw.Event{Kind: kind, Lasts: forGood}), func(p *attendant) {
				for _, at := range []time.Duration{9 * minute, 13 * minute, 25 * minute} {
					p.waitUntil(at)
					p.wantAgreement(words...)
				}
			})
		})
	}
}

func TestPastTellsLoopsThatADeployEndedAsOver(t *testing.T) {
	scenario := newJavaGroups(2,
		draw.Event{Kind: draw.Freezes, Member: 1, Count: 4, Pause: 70 * time.Second, Lasts: 8 * minute},
		draw.Event{Kind: draw.RollingDeploy, At: 8 * minute, Lasts: 30 * time.Second, Pause: 5 * time.Second},
	)

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(12*minute + 30*time.Second)
		p.wantAgreement("🟢", "has recovered", "Why: The group lost", "if its last restart brought no fix")
		p.ask("").want("🟢 Cluster prod: 2 of 2 groups have recovered")

		p.waitUntil(16 * minute)
		p.wantAgreement("🟢")
		p.readCard().want("Fixed")
		p.ask("group "+p.group).wantNone("Next:", "working hours")
	})
}

func TestPastHoldsInAWiderWindow(t *testing.T) {
	followAsOnCall(t, newJavaGroups(1, freeze(0, 0, 70*time.Second), freeze(0, 20*minute, 70*time.Second)), func(p *attendant) {
		p.waitUntil(27 * minute)
		p.readCard().want("🟢")
		p.ask("group "+p.group+" since 40m").want("🟢", "2 evictions since 01:00 UTC", "What does the log show?")
	})
}

func TestPastARecoveryExplainsNoLaterLoss(t *testing.T) {
	scenario := newJavaGroups(1, freeze(0, 0, 70*time.Second), freeze(0, 7*minute, 70*time.Second))

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(6 * minute)
		p.wantAgreement("🟢", "has recovered")

		p.waitUntil(7*minute + 50*time.Second)
		answer := p.ask("group " + p.group)
		answer.want("🟠")
		answer.wantNone("has recovered —")
	})
}

func TestPastAnAnswerHoldsWhenItsConsumerReturns(t *testing.T) {
	followAsOnCall(t, newJavaGroups(1, freeze(0, 0, 150*time.Second)), func(p *attendant) {
		p.waitUntil(100 * time.Second)
		p.press("Can't tell")
		p.readCard().want("Is it running?")
		p.press("Yes")

		for _, at := range []time.Duration{200 * time.Second, 8 * minute, 20 * minute} {
			p.waitUntil(at)
			p.wantAgreement("find and end the pause of "+firstConsumer, "said that the consumer's process is running")
		}
	})
}

func TestPastAnAnswerCarriesOverToARepeat(t *testing.T) {
	const later = 8 * time.Hour

	followAsOnCall(t, newJavaGroups(1, slowRecords(0, later)...), func(p *attendant) {
		p.waitUntil(7 * minute)
		p.press("The work is only slow")
		p.waitUntil(12 * minute)
		p.wantAgreement("🟢", longerLimit, "pressed “The work is only slow”")

		p.stopBotUntil(later - 15*minute)
		p.waitUntil(later + 6*minute)
		p.readCard().want(longerLimit, "Undo answer")

		p.waitUntil(later + 12*minute)
		p.wantAgreement(longerLimit, "pressed “The work is only slow” (about the loss at 01:05 UTC)")
	})
}

func TestPastACarriedAnswerCanBeUndone(t *testing.T) {
	followAsOnCall(t, newJavaGroups(1, slowRecords(0, 28*minute)...), func(p *attendant) {
		p.waitUntil(7 * minute)
		p.press("The work is only slow")

		p.waitUntil(34 * minute)
		p.readCard().wantNone(askedIfItHung)
		p.press("Undo answer")
		p.readCard().want(askedIfItHung)

		p.waitUntil(40 * minute)
		p.wantAgreement(askedIfItHung)
	})
}

func TestPastAsksAgainBeforeARestartOrForAnotherConsumer(t *testing.T) {
	const pause = 70 * time.Second

	for name, c := range map[string]struct {
		events   []draw.Event
		answer   string
		question string
	}{
		"the step is a restart":    {slowRecords(0, 28*minute), "A call hung", askedIfItHung},
		"another consumer is lost": {[]draw.Event{freeze(0, 4*minute, pause), freeze(1, 32*minute, pause)}, "Gap in the log", "What does the log show?"},
	} {
		t.Run(name, func(t *testing.T) {
			followAsOnCall(t, newJavaGroups(1, c.events...), func(p *attendant) {
				p.waitUntil(7 * minute)
				p.press(c.answer)
				p.readCard().wantNone(c.question)

				p.waitUntil(40 * minute)
				p.wantAgreement(c.question)
				p.readCard().wantNone("said that", "pressed “")
			})
		})
	}
}

func TestPastReachesTheAPIButNoOtherTeamsChannel(t *testing.T) {
	const token = "a-token-that-is-long-enough-for-the-api"

	followAsOnCall(t, newJavaGroups(1, freeze(0, 0, 70*time.Second), freeze(0, 20*minute, 70*time.Second)), func(p *attendant) {
		p.waitUntil(26 * minute)
		p.askIn(otherChannel, "").want("has recovered", "2 evictions")

		server := &p.bot.cfg.Server
		server.APITokens = []secret.Text{token}
		for i := range server.Teams {
			if team := &server.Teams[i]; team.Name == "shop" {
				team.Private, team.Channel = true, slackdouble.DefaultChannel
			}
		}

		p.stopBotUntil(26*minute + 30*time.Second)
		p.waitUntil(29 * minute)
		p.ask("").want("has recovered", "2 evictions")
		p.askIn(otherChannel, "").wantNone("has recovered", "evictions", "consumer-billing00-1")

		request := httptest.NewRequest(http.MethodPost, "/api/v1/diagnose", strings.NewReader(`{"group": "billing00"}`))
		request.Header.Set("Authorization", "Bearer "+token)
		answer := httptest.NewRecorder()
		p.bot.ServeHTTP(answer, request)

		for _, want := range []string{"Group billing00 has recovered", `"count":2`, "ask-about-the-log"} {
			if !strings.Contains(answer.Body.String(), want) {
				p.t.Errorf("the API's answer lacks %q: %s", want, answer.Body)
			}
		}
	})
}

func TestPastCountsEachEvictionOfALoop(t *testing.T) {
	const pause = 70 * time.Second
	scenario := newJavaGroups(1,
		draw.Event{Kind: draw.Freezes, Count: 6, Pause: pause, Lasts: 18 * minute},
		freeze(0, 40*minute, pause),
	)

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(17 * minute)
		p.wantAgreement("6 evictions since 01:00 UTC, all of " + firstConsumer)

		p.waitUntil(42 * minute)
		p.wantAgreement("7 evictions since 01:00 UTC, all of " + firstConsumer)
		p.readCard().wantNone("· happened")

		p.askInThread("how often has this happened?").want("7 evictions")
	})
}

func TestPastAsksAgainWhenALoopHitsAnotherConsumer(t *testing.T) {
	const pause = 70 * time.Second
	const question = "What does the log show?"
	scenario := newJavaGroups(1,
		draw.Event{Kind: draw.Freezes, Count: 3, Pause: pause, Lasts: 9 * minute},
		draw.Event{Kind: draw.Freezes, At: 9 * minute, Member: 1, Count: 1, Pause: pause, Lasts: 3 * minute},
		freeze(0, 13*minute, pause),
	)

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(2 * minute)
		p.press("Gap in the log")

		p.waitUntil(8 * minute)
		p.wantAgreement("find and end the pause of " + firstConsumer)
		p.readCard().want("(about the loss at 01:00 UTC)")

		p.waitUntil(11 * minute)
		p.wantAgreement(question)
		p.readCard().wantNone("said that", "pressed “")
		p.press("Failed requests")
		p.readCard().want("check the network")

		p.waitUntil(15 * minute)
		p.wantAgreement("find and end the pause of " + firstConsumer)
	})
}

func TestPastHangsThatNeverLetTheCardTurnGreenFlap(t *testing.T) {
	const hang, hangs = 185 * time.Second, 7

	for _, apart := range []time.Duration{4*minute + 30*time.Second, 6*minute + 10*time.Second} {
		t.Run(apart.String(), func(t *testing.T) {
			followAsOnCall(t, hangOften(hangs, hang, apart), func(p *attendant) {
				p.waitUntil(3*apart + time.Minute)
				replies := p.countReplies()

				for n := 4; n <= hangs; n++ {
					began := time.Duration(n-1) * apart
					count := fmt.Sprintf("happened %d times", n)

					p.waitUntil(began + hang - 25*time.Second)
					p.wantAgreement("🔴", "Next:")
					p.readCard().want(count, "It is flapping")

					p.waitUntil(began + hang + 65*time.Second)
					p.wantAgreement("🟠", "again and again", "take a thread dump in the next one")
					p.readCard().want(count)
				}

				if more := p.countReplies() - replies; more > 1 {
					p.t.Errorf("the flaps got %d replies, want only the reminder of the unanswered mention", more)
				}
			})
		})
	}
}

// hangOften returns a group whose consumers all wait for a dependency, so many times.
func hangOften(times int, lasts, apart time.Duration, then ...draw.Event) draw.Scenario {
	var events []draw.Event
	for n := range times {
		events = append(events, draw.Event{Kind: draw.Hiccup, At: time.Duration(n) * apart, Lasts: lasts})
	}
	return newJavaGroups(1, append(events, then...)...)
}

func TestPastAReminderDoesNotStandForTheMentionOfALongerHang(t *testing.T) {
	const apart = 5 * minute
	scenario := hangOften(5, 185*time.Second, apart, draw.Event{Kind: draw.Hiccup, At: 5 * apart, Lasts: 15 * minute})

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(5*apart + 4*minute)
		p.readCard().want("It is flapping")
		mentions := p.countMentions()

		p.waitUntil(5*apart + 9*minute)
		p.readCard().wantNone("It is flapping")
		if more := p.countMentions() - mentions; more != 1 {
			p.t.Errorf("the hang that lasts got %d mentions", more)
		}
	})
}

func TestPastAnAcknowledgementOfAPassingOutageHoldsForItsRelapse(t *testing.T) {
	followAsOnCall(t, hangOften(2, 185*time.Second, 7*minute), func(p *attendant) {
		p.waitUntil(3*minute + 30*time.Second)
		p.readCard().want("🟡")
		p.press("Acknowledge")

		p.waitUntil(9*minute + 45*time.Second)
		p.readCard().want("🔴", "is on it")
		if mentions := p.countMentions(); mentions != 1 {
			p.t.Errorf("got %d mentions", mentions)
		}
	})
}

func TestPastAnotherCauseIsNoRepeat(t *testing.T) {
	scenario := newJavaGroups(1, append(slowRecords(0), draw.Event{Kind: draw.OneDead, At: 20 * minute, Member: 1, Lasts: 10 * minute})...)

	followAsOnCall(t, scenario, func(p *attendant) {
		p.waitUntil(23 * minute)
		p.readCard().want("🟠", "lost a consumer")
		p.readCard().wantNone("happened")
	})
}

func TestPastAdvisesNoStepAgainThatWasDoneBeforeTheRecovery(t *testing.T) {
	const endThePause = "find and end the pause"

	followAsOnCall(t, newJavaGroups(1, freeze(0, 0, 70*time.Second)), func(p *attendant) {
		p.waitUntil(100 * time.Second)
		p.press("Gap in the log")
		p.readCard().want(endThePause)
		p.press("Done → next")

		for _, at := range []time.Duration{7 * minute, 13 * minute} {
			p.waitUntil(at)
			p.ask("group " + p.group).wantNone(endThePause)
		}
	})
}
