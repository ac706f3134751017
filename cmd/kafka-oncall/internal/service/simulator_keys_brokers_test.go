//go:build long

package service

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
)

const (
	replicasAlert = "KafkaUnderReplicatedPartitions"
	diskAlert     = "KafkaDiskFull"
)

// forEachOpener runs a test with and without open_threads.
func forEachOpener(t *testing.T, test func(*testing.T, opener)) {
	for _, by := range []opener{byAlerts, byWatcher} {
		t.Run(string(by), func(t *testing.T) { test(t, by) })
	}
}

func TestKeysADeadBrokerIsNoRelapseOfOtherTrouble(t *testing.T) {
	for alert, fault := range map[string]writtenFault{
		replicasAlert: lagReplicas(1, minute, 6*minute),
		diskAlert:     fillDisk(1, minute, 6*minute),
	} {
		t.Run(alert, func(t *testing.T) {
			threads := brokerPlay{
				events: []draw.StoryEvent{stopBroker(2, 15*minute, forGood)},
				faults: []writtenFault{fault},
				alerts: []postedAlert{{alert, 2 * minute, 7 * minute}, {replicasAlert, 18 * minute, forGood}},
			}.play(t)

			wantThreads(t, threads, 2)
			threads[0].wantUntouched(10 * minute)
			threads[1].wantCard(19*minute, forGood, "🟠 Broker 2 is offline")
		})
	}
}

func TestKeysReplicasCardEndsBesideAFullDisk(t *testing.T) {
	threads := brokerPlay{
		by:     byWatcher,
		faults: []writtenFault{lagReplicas(1, minute, 12*minute), fillDisk(3, 6*minute, forGood)},
		alerts: []postedAlert{{replicasAlert, 2 * minute, 13 * minute}, {diskAlert, 9 * minute, forGood}},
	}.play(t)

	wantThreads(t, threads, 2)
	threads[0].wantCard(15*minute, forGood, "🟢")
	threads[0].wantMention(false)
	threads[1].wantCard(8*minute, forGood, "🔴", "disk")
	threads[1].wantMention(true)
}

func TestKeysADiskThatFillsAfterARollStaysRed(t *testing.T) {
	forEachOpener(t, func(t *testing.T, by opener) {
		threads := brokerPlay{by: by, events: rollBrokers(2 * minute), faults: []writtenFault{fillDisk(3, 8*minute, forGood)}}.play(t)

		disk := findOnlyThread(t, threads, "disk")
		disk.wantCard(11*minute, forGood, "🔴", "disk")
		disk.wantMention(true)
		wantThreads(t, threads, map[opener]int{byAlerts: 1, byWatcher: 2}[by])
	})
}

func TestKeysABrokerNeverReturnsFromARoll(t *testing.T) {
	forEachOpener(t, func(t *testing.T, by opener) {
		events := rollBrokers(2 * minute)
		events[2].Lasts = forGood
		threads := brokerPlay{by: by, events: events}.play(t)

		wantThreads(t, threads, 1)
		threads[0].wantCard(8*minute, forGood, "🟠 Broker 3 is offline")
	})
}

func TestKeysReplicasNeverCatchUpAfterARoll(t *testing.T) {
	threads := brokerPlay{events: rollBrokers(2 * minute), faults: []writtenFault{lagReplicas(3, 330*time.Second, forGood)}}.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantCard(9*minute, forGood, "🟠", "under-replicated")
}

func TestKeysARollWithItsCatchUpIsOneCalmThread(t *testing.T) {
	play := brokerPlay{by: byWatcher, events: rollBrokers(4 * minute)}
	for _, restart := range play.events {
		back := restart.End()
		play.faults = append(play.faults, lagReplicas(restart.Broker, back, back+75*time.Second))
		play.alerts = append(play.alerts, postedAlert{replicasAlert, back + 30*time.Second, back + 90*time.Second})
	}

	threads := play.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantNever(0, "🟠", "🔴")
	threads[0].wantCard(forGood, forGood, "🟢 Rolling restart: all 3 brokers are back")
}

func TestKeysARollLastsUntilItsLastRestart(t *testing.T) {
	threads := brokerPlay{events: rollBrokers(12 * minute)[:2]}.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantCard(forGood, forGood, "Rolling restart", "00:34 UTC")
}

func TestKeysThrashingLeavesAnEndedRollAlone(t *testing.T) {
	threads := brokerPlay{events: append(rollBrokers(minute), outgrowCache(3, 18*minute))}.play(t)

	wantThreads(t, threads, 2)
	threads[0].wantUntouched(18 * minute)
	threads[1].wantCard(26*minute, forGood, "🟡", "thrashing")
}

func TestKeysAThirdRestartIsNotCalm(t *testing.T) {
	forEachOpener(t, func(t *testing.T, by opener) {
		events := rollBrokers(3 * minute)
		for i := range events {
			events[i].Broker = 1
		}

		threads := brokerPlay{by: by, events: events}.play(t)

		findOnlyThread(t, threads, "keeps restarting").wantCard(9*minute, 12*minute, "🟠 Broker 1 keeps restarting")
	})
}

func TestKeysAFixOfTheCachesIsOneStory(t *testing.T) {
	threads := brokerPlay{by: byWatcher, events: []draw.StoryEvent{
		outgrowCache(3, 0), outgrowCache(1, minute),
		enlargeCache(3, 6*minute, 52), enlargeCache(3, 12*minute, 200), enlargeCache(1, 17*minute, 200),
	}}.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantNever(0, "🟠", "🔴", "is now 52", "Other brokers restart", "roker 3 only restarted", "🟡 Broker 2")
	threads[0].wantCard(6*minute, 12*minute, "Brokers 1 and 3 need more slots")
	threads[0].wantCard(15*minute, 17*minute, "🟡", "The fix is in on broker 3 (1 of 2), and broker 1 still needs it")
	threads[0].wantCard(forGood, forGood, "🟢 Fixed")
}

// With all brokers down at once, a check sees what it would of a cluster's only broker.
func TestKeysACheckDuringTheAdvisedRestartMentionsNobody(t *testing.T) {
	threads := brokerPlay{by: byWatcher, events: []draw.StoryEvent{
		outgrowCache(3, 0), enlargeCache(1, 10*minute, 200), enlargeCache(2, 10*minute, 200), enlargeCache(3, 10*minute, 200),
	}, change: func(story *draw.Story) {
		for i := range story.Events {
			story.Events[i].LeadersAfter = 0
		}
	}}.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantMention(false)
	threads[0].wantCard(forGood, forGood, "🟢 Fixed")
}

func TestKeysThrashingTakesTheCardFromError71(t *testing.T) {
	threads := brokerPlay{
		events: []draw.StoryEvent{{Kind: draw.Duplicates, Broker: 2, Count: 6}, stopBroker(3, 3*minute, minute/2), outgrowCache(3, 12*minute)},
		change: func(story *draw.Story) { story.Alert = draw.ByLogAlert },
	}.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantCard(15*minute, forGood, "🟡 Broker 3's fetch session cache is thrashing", "slots")
	threads[0].wantNever(15*minute, "playbook: epoch")
}
