//go:build long

package service

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// playThreads plays a scenario, and holds its cards against their diagnoses. The threads' times count from troubleAt.
func playThreads(t *testing.T, scenario draw.Scenario, by opener) []playedThread {
	t.Helper()
	sample.NeedsAll(t)

	run, messages := simulate(t, scenario, by)
	for _, failure := range judge.Judge(run, messages).ListFailures() {
		if slices.Contains(judge.FoundBars, failure.Bar) {
			t.Error(failure)
		}
	}

	return sortIntoThreads(t, messages, troubleAt)
}

// newTroubledGroup returns one plain group with events whose times count from troubleAt.
func newTroubledGroup(events ...draw.Event) draw.Scenario {
	scenario := newPlainGroups(1)
	for _, event := range events {
		event.At += troubleAt
		scenario.Groups[0].Events = append(scenario.Groups[0].Events, event)
	}
	return scenario
}

func TestKeysAPodThatDiesAfterAnIncidentGetsItsCard(t *testing.T) {
	forEachOpener(t, func(t *testing.T, by opener) {
		threads := playThreads(t, newTroubledGroup(
			draw.Event{Kind: draw.PartitionBlocked, Lasts: 5 * minute},
			draw.Event{Kind: draw.OneDead, Member: 1, At: 34 * minute, Lasts: 15 * minute},
		), by)

		wantThreads(t, threads, 2)
		threads[0].wantMention(true)
		threads[0].wantUntouched(20 * minute)
		threads[1].wantCard(threads[1].messages[0].At, threads[1].messages[0].At, "🟠", "lost a consumer")
	})
}

func TestKeysFreezesAfterAHangGetACard(t *testing.T) {
	threads := playThreads(t, draw.New(9801).WithResponders().Keep("search33"), byWatcher)
	findOnlyThread(t, threads, "session timeout")
}

func TestKeysAJobsCardClosesWithItsLagAlert(t *testing.T) {
	scenario := newPlainGroups(1)
	job := &scenario.Groups[0]
	job.IsJob = true

	for at := time.Duration(0); at < draw.End; at += 15 * minute {
		job.Events = append(job.Events, draw.Event{Kind: draw.JobRun, At: at, Lasts: 3 * minute})
	}
	scenario.BotFailures = []draw.BotFailure{{Kind: draw.StrayAlerts, At: troubleAt + 6*minute, Lasts: 3 * minute}}

	threads := playThreads(t, scenario, byWatcher)

	wantThreads(t, threads, 1)
	threads[0].wantCard(12*minute, forGood, "is between runs", "Closed")
}

func TestKeysAGroupThatFallsBehindIsNotFixed(t *testing.T) {
	threads := playThreads(t, newTroubledGroup(
		draw.Event{Kind: draw.Freezes, Member: 1, Count: 4, Pause: 70 * time.Second, Lasts: 8 * minute},
		draw.Event{Kind: draw.StopAndStart, At: 8 * minute, Lasts: 10 * time.Second},
		draw.Event{Kind: draw.TooSlow, At: 11 * minute, Work: 400 * time.Millisecond, Lasts: 40 * minute},
	), byWatcher)

	wantThreads(t, threads, 2)
	threads[0].wantNever(0, "Fixed")
}

func TestKeysABlindCheckChangesOnlyTheTense(t *testing.T) {
	scenario := newTroubledGroup(draw.Event{Kind: draw.TooSlow, Work: 400 * time.Millisecond, Lasts: 30 * minute})
	scenario.BotFailures = []draw.BotFailure{{Kind: draw.EvidenceGap, At: troubleAt + 12*minute, Lasts: 4 * minute}}

	lag := playThreads(t, scenario, byWatcher)[0]

	lag.wantCard(11*minute, 20*minute, "🟠", "its consumers slowed down —")
	lag.wantCard(14*minute, 16*minute, "fell behind")
}

func TestKeysOnlyTheSameBrokersOutageIsARelapse(t *testing.T) {
	forEachOpener(t, func(t *testing.T, by opener) {
		scenario := newPlainGroups(1)
		for i, id := range []int32{1, 2, 2} {
			at := troubleAt + time.Duration(i)*20*minute
			scenario.BrokerEvents = append(scenario.BrokerEvents, draw.Event{Kind: draw.BrokerOutage, Broker: id, At: at, Lasts: 8 * minute})
		}

		threads := playThreads(t, scenario, by)

		wantThreads(t, threads, 2)
		threads[0].wantUntouched(20 * minute)
		threads[1].wantNever(0, "The same happened")
		threads[1].wantCard(47*minute, 48*minute, "Broker 2 is offline", "happened 2 times")
	})
}

// The group's lag becomes an outage just as the bot loses the brokers.
func TestKeysAnUnseenOutageHasATrueReasonForNoPage(t *testing.T) {
	sample.NeedsAll(t)

	for _, groups := range [][]string{{"shipping05"}, {"shipping05", "billing00"}} {
		run, messages := simulate(t, draw.New(9922).WithBotFailures().Keep(groups...), byAlerts)

		for _, failure := range judge.Judge(run, messages).ListFailures() {
			if failure.Bar == judge.PagedOutages {
				t.Error(groups, failure)
			}
		}
	}
}

func TestKeysAGreenCardSaysThatAPodIsStillAway(t *testing.T) {
	threads := playThreads(t, newTroubledGroup(draw.Event{Kind: draw.OneDead, Member: 1, Lasts: 30 * minute}), byWatcher)

	wantThreads(t, threads, 1)
	threads[0].wantCard(20*minute, 40*minute, "🟢", "It recovered with 1 consumer fewer than before")
	threads[0].wantUntouched(20 * minute)
}

func TestKeysConsumersThatDieAfterEvictionsGetTheirOwnSteps(t *testing.T) {
	// The diagnosis sees only an empty group.
	threads := playThreads(t, draw.New(9915).WithResponders().Keep("search17"), byWatcher)
	findOnlyThread(t, threads, "has no consumers").wantCard(80*minute-troubleAt, 90*minute-troubleAt, "🔴", "group without members")

	// It sees the deaths, and ranks the earlier loop above them.
	threads = playThreads(t, draw.New(9916).WithResponders().Keep("search01"), byAlerts)
	threads[0].wantCard(107*minute-troubleAt, 110*minute-troubleAt, "🔴", "process gone")
}
