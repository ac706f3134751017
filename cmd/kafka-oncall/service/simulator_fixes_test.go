//go:build long

package service

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// In these stories somebody restarts the consumers of a group that is in trouble. Their times count from 01:00 UTC.

// restartedAt is amid the second batch that takes too long, and minutes before its poll limit.
const restartedAt = 9 * minute

// newSlowBatches returns two consumers whose batches of 500 take 400 s, so that both are evicted after 5 minutes.
func newSlowBatches(isDescribeOnly bool, events ...draw.Event) draw.Scenario {
	return newSlowReaders(500, isDescribeOnly, append([]draw.Event{writeAtOnce(2200)}, events...)...)
}

func lowerBatches(at time.Duration) draw.Event {
	return draw.Event{Kind: draw.SmallerBatches, At: at, Count: 10}
}

func restartAll(at time.Duration) draw.Event {
	return draw.Event{Kind: draw.StopAndStart, At: at, Lasts: 35 * time.Second}
}

// toldAsEvictions are the words of a card that has counted more than the first evictions.
var toldAsEvictions = []string{"keeps losing", "repeatedly", "evictions since", "came after", "isn't back", "aren't back"}

func playOnlyThread(t *testing.T, scenario draw.Scenario, by opener) (playedThread, truth.Run) {
	t.Helper()

	run, messages := simulate(t, scenario, by)
	threads := sortIntoThreads(t, messages, troubleAt)
	wantThreads(t, threads, 1)

	return threads[0], run
}

func wantPageThroughout(t *testing.T, run truth.Run, from, to time.Duration) {
	t.Helper()

	isLastingPage := func(alert truth.Alert) bool {
		isPage := alert.Labels["alertname"] == "KafkaIncident" && alert.Labels["severity"] == "critical"
		return isPage && alert.From <= troubleAt+from && alert.To >= troubleAt+to
	}
	if !slices.ContainsFunc(run.Paging.Alerts, isLastingPage) {
		t.Errorf("the pager got %v, want a page from %s to %s", run.Paging.Alerts, from, to)
	}
}

func TestARestartOnNewHostsIsNoEviction(t *testing.T) {
	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		thread, _ := playOnlyThread(t, newSlowBatches(isDescribeOnly, lowerBatches(restartedAt), restartAll(restartedAt)), by)

		thread.wantCard(restartedAt+3*minute, restartedAt+6*minute, "2 evictions at 01:05", "No eviction since the restart at 01:")
		thread.wantNever(0, toldAsEvictions...)
		thread.wantCard(50*minute, 55*minute, "🟢")
	})
}

func TestARestartOnTheSameHostsIsToldByDone(t *testing.T) {
	for name, isDescribeOnly := range map[string]bool{"Describe": true, "Read": false} {
		t.Run(name, func(t *testing.T) {
			scenario := newSlowBatches(isDescribeOnly, lowerBatches(restartedAt), restartAll(restartedAt))
			scenario.Groups[0].KeepsHosts = true

			followAsOnCall(t, scenario, func(p *attendant) {
				p.waitUntil(restartedAt)
				p.press("No") // both consumers stopped together, but their database is healthy

				p.waitUntil(restartedAt + 5*time.Second)
				p.press("The work is only slow")

				p.waitUntil(restartedAt + 10*time.Second)
				p.readCard().want("max.poll.records=10")
				p.press("Done → next")

				for at := restartedAt + 3*minute; at <= restartedAt+6*minute; at += minute {
					p.waitUntil(at)
					p.readCard().want("2 evictions at 01:05", "No eviction since your restart at 01:")
					p.readCard().wantNone(toldAsEvictions...)
				}
			})
		})
	}
}

func TestAHungConsumerThatIsKilledIsNoEviction(t *testing.T) {
	const killedAt = 3*minute + 20*time.Second

	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		hang := draw.Event{Kind: draw.OneHung, Lasts: killedAt}
		scenario := newJavaGroups(1, hang)
		scenario.HidesOffsetsTopic = isDescribeOnly
		scenario.Groups[0].MovesAtEachStart = true

		thread, _ := playOnlyThread(t, scenario, by)

		thread.wantMention(true)
		thread.wantNever(0, "lost a consumer", "evictions", "session timeout (", "session.timeout.ms=")
		thread.wantCard(15*minute, 20*minute, "🟢")
	})
}

// killAll is a restart that leaves no time for a LeaveGroup.
func killAll(at time.Duration) draw.Event {
	return draw.Event{Kind: draw.AllDead, At: at, Lasts: 6 * time.Second}
}

func TestARestartRightAfterAnEvictionKeepsItsCause(t *testing.T) {
	const killedAt = 5*minute + 20*time.Second

	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		scenario := newSlowReaders(500, isDescribeOnly, writeAtOnce(520), lowerBatches(killedAt), killAll(killedAt))
		group := &scenario.Groups[0]
		group.Shares, group.Traffic.Rate = []float64{0.97, 0.01, 0.01, 0.01}, 0.5

		thread, _ := playOnlyThread(t, scenario, by)

		thread.wantCard(7*minute, 12*minute, "max.poll.interval.ms", "1 eviction at 01:05", "No eviction since")
		thread.wantNever(0, "a session timeout", "evictions since", "came after")
	})
}

func TestARestartTurnsNoEarlierEvictionIntoADeploy(t *testing.T) {
	const killedAt = 6*minute + 10*time.Second

	// Both consumers are evicted, and are back on their hosts, in the minute before the new hosts come.
	scenario := evictions["a slow batch commits after each record"].newScenario("")
	scenario.HidesOffsetsTopic = true
	group := &scenario.Groups[0]
	group.Events[0].Lasts = killedAt
	group.Events = append(group.Events, killAll(troubleAt+killedAt))

	thread, _ := playOnlyThread(t, scenario, byWatcher)

	thread.wantCard(8*minute, 12*minute, "2 evictions at 01:05", "No eviction since the restart")
	thread.wantNever(0, "came after")
}

func TestACountDoesNotRiseAsOldEvictionsLeaveTheWindow(t *testing.T) {
	const killedAt = 7*minute + 50*time.Second

	scenario := evictions["every member is late for a rebalance"].newScenario("")
	group := &scenario.Groups[0]
	group.Events[0].Lasts = killedAt
	group.Events = append(group.Events, killAll(troubleAt+killedAt))

	thread, _ := playOnlyThread(t, scenario, byWatcher)

	count := regexp.MustCompile(`\d+ evictions since`).FindString(thread.readCard(9 * minute))
	if count == "" {
		t.Fatal("the card has no count after the restart")
	}
	thread.wantCard(9*minute, 20*minute, count)
}

func TestASlowRollingDeployIsOneRestart(t *testing.T) {
	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		// Each pod is killed, since the application never closes its consumer.
		roll := draw.Event{Kind: draw.RollingDeploy, At: 7 * minute, Lasts: 12 * minute, Pause: 10 * time.Second}
		scenario := newJavaGroups(1, draw.Event{Kind: draw.Freezes, Member: 0, Count: 3, Lasts: 6 * minute, Pause: 70 * time.Second}, roll)
		scenario.HidesOffsetsTopic = isDescribeOnly

		group := &scenario.Groups[0]
		group.Members, group.Shares = 4, []float64{0.25, 0.25, 0.25, 0.25}
		group.ClosesSilently = true

		thread, _ := playOnlyThread(t, scenario, by)

		thread.wantCard(9*minute, 10*minute, "3 evictions since 01:00")
		thread.wantNever(0, "4 evictions", "came after")
		thread.wantCard(20*minute, 30*minute, "🟢")
	})
}

func TestAFixThatFailsKeepsItsPage(t *testing.T) {
	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		thread, run := playOnlyThread(t, newSlowBatches(isDescribeOnly, restartAll(restartedAt)), by)

		thread.wantMention(true)
		thread.wantCard(restartedAt+3*minute, restartedAt+5*minute, "🔴", "No eviction since the restart")
		thread.wantCard(restartedAt+8*minute, restartedAt+10*minute, "🔴", "max.poll.interval.ms", "came after the restart")
		wantPageThroughout(t, run, 6*minute, 30*minute)
	})
}

func TestAFixThatCrashesIsNoSeriesOfRestarts(t *testing.T) {
	for name, moves := range map[string]bool{"on its host": false, "on new hosts": true} {
		t.Run(name, func(t *testing.T) {
			forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
				scenario := newTroubledGroup(
					draw.Event{Kind: draw.PartitionBlocked, Lasts: restartedAt},
					restartAll(restartedAt),
					draw.Event{Kind: draw.CrashLoop, At: restartedAt + 20*time.Second, Lasts: forGood, Pause: 20 * time.Second},
				)
				scenario.HidesOffsetsTopic = isDescribeOnly
				scenario.Groups[0].MovesAtEachStart = moves

				thread, run := playOnlyThread(t, scenario, by)

				thread.wantMention(true)
				thread.wantCard(restartedAt+8*minute, 30*minute, "after the restart at 01:09")
				thread.wantCard(25*minute, 30*minute, "🔴")
				thread.wantNever(restartedAt+4*minute, "No eviction since")
				wantPageThroughout(t, run, 6*minute, 30*minute)
			})
		})
	}
}

func TestAnAnswerChangesTheHeadlineAndUndoTakesThatBack(t *testing.T) {
	scenario := newJavaGroups(1, freeze(0, 0, 70*time.Second))
	scenario.HidesOffsetsTopic = true

	for name, answeredAt := range map[string]time.Duration{"at once": 2 * minute, "when the loss has left the window": 14 * minute} {
		t.Run(name, func(t *testing.T) {
			followAsOnCall(t, scenario, func(p *attendant) {
				p.waitUntil(answeredAt)
				p.readCard().want("probably a session timeout")

				if answeredAt < 10*minute {
					p.press("Poll timeout")
				} else { // a green card asks no question
					p.readCard().wantNone("[ Poll timeout ]")
					p.pressUnderMore("Poll timeout")
				}

				p.readCard().want("max.poll.interval.ms")
				p.readCard().wantNone("probably a session timeout")

				if answeredAt < 10*minute {
					p.press("Undo answer")
					p.readCard().want("probably a session timeout")
				}
			})
		})
	}
}
