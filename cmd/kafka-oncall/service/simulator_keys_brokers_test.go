//go:build long

package service

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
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
	threads[0].wantCard(6*minute, 12*minute, "and 1 other broker needs more slots too", "Brokers 1 and 3 need more slots")
	threads[0].wantCard(15*minute, 17*minute, "🟡", "The fix is live on broker 3 (1 of 2), and broker 1 still needs it")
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
	threads[0].wantCard(15*minute, forGood, "🟡 Broker 3's fetch session cache is", "thrashing", "slots")
	threads[0].wantNever(15*minute, "playbook: epoch")
}

// rollOutSlots restarts all brokers in quick succession, the last one first.
func rollOutSlots(at time.Duration, slots int) (events []draw.StoryEvent) {
	for id := int32(3); id > 0; id-- {
		event := stopBroker(id, at, 12*time.Second)
		event.LeadersAfter = 2 * time.Second
		event.Slots = slots

		events = append(events, event)
		at += 25 * time.Second
	}
	return events
}

func TestKeysTooFewSlotsAreNoFixOnAnyBroker(t *testing.T) {
	events := []draw.StoryEvent{outgrowCache(3, 0), stopBroker(3, 4*minute, 195*time.Second)}
	events = append(events, rollOutSlots(12*minute, 56)...)
	events = append(events, rollOutSlots(17*minute, 1000)...)

	cache := findOnlyThread(t, brokerPlay{events: events}.play(t), "cache")

	cache.wantNever(0, "is now 56", "The fix is live on brokers 1 and 2", "can't confirm yet", "Also: broker 3 restarted")
	cache.wantCard(7*minute, 7*minute, "🟠 Broker 3 is offline", "since 00:13", "Broker 3 still needs more fetch session slots")
	cache.wantCard(20*minute, 21*minute, "The fix is live on brokers 1, 2 and 3")
	cache.wantCard(25*minute, forGood, "🟢 Fixed")
	cache.wantUntouched(25 * minute)
}

// The cache fills up while the roll's alerts still fire, and its fix restarts the brokers again.
func TestKeysARollStaysCalmBesideACachesCard(t *testing.T) {
	events := append(rollOutSlots(minute, 48), outgrowCache(3, 6*minute))
	threads := brokerPlay{events: append(events, rollOutSlots(16*minute, 1000)...)}.play(t)

	wantThreads(t, threads, 2)
	threads[0].wantNever(0, "🟡", "It doesn't explain this")
	threads[0].wantUntouched(16 * minute)
	threads[1].wantNever(0, "Update:", "The restart burst on")
	threads[1].wantCard(forGood, forGood, "🟢 Fixed")
}

// The group reads a topic with one replica. Its alert comes before its stop can be measured.
func TestKeysAGroupBehindADeadBrokerGetsOneMention(t *testing.T) {
	threads := playThreads(t, draw.New(9914).WithResponders().Keep("billing32"), byAlerts)
	findOnlyThread(t, threads, "Broker 2 is offline").wantMention(true)

	outage := findOnlyThread(t, threads, "Group billing32 is affected")
	outage.wantCard(27*minute, 34*minute, "🔴 Group billing32", "Broker 2 is offline", "Next: check that the team")
	outage.wantMention(true)
	outage.wantNever(outage.messages[0].At+10*time.Second, "Act now:", "Broker 2 is reading again")
	outage.wantCard(forGood, forGood, "🟢 Broker 2 was offline")
}

func TestKeysAHealthyGroupsCardLeavesADeadBrokerToItsOwner(t *testing.T) {
	threads := playThreads(t, draw.New(9922).WithBotFailures().Keep("shipping37", "search17"), byAlerts)

	findOnlyThread(t, threads, "Broker 2 is offline").wantMention(true)
	findOnlyThread(t, threads, "no problem in group shipping37").wantMention(false)
}

// The broker holds up only shipping37, while the consumers of ledger27 crash.
func TestKeysADeadBrokerDoesNotHideAnotherTeamsOutage(t *testing.T) {
	threads := playThreads(t, draw.New(9925).WithBotFailures().Keep("shipping37", "ledger27"), byWatcher)

	findOnlyThread(t, threads, "Broker 2 is offline").wantMention(true)

	crashes := findOnlyThread(t, threads, "crash when they read")
	crashes.wantMention(true)
	crashes.wantNever(0, "broker trouble", "outage of the brokers")
}

func TestKeysAnOpenRollDoesNotWarnAgainstTheFixOfACache(t *testing.T) {
	events := append(rollOutSlots(minute, 48), outgrowCache(3, 4*minute))
	threads := brokerPlay{events: append(events, rollOutSlots(10*minute, 1000)...)}.play(t)

	wantThreads(t, threads, 2)
	threads[0].wantNever(threads[1].messages[0].At, "🟡", "Don't add cache slots")
	threads[1].wantCard(forGood, forGood, "🟢 Fixed")
}

// Broker 3 has 23 clients on 16 slots. Broker 1 has exactly 16, so each restart of a follower evicts one of them.
func TestKeysARollLeavesTheThrashingOnItsCard(t *testing.T) {
	growth := outgrowCache(3, 0)
	growth.Count = 12

	events := []draw.StoryEvent{growth}
	for _, restart := range rollBrokers(2 * minute) {
		restart.At += 8 * minute
		events = append(events, restart)
	}

	threads := brokerPlay{events: events, change: func(story *draw.Story) {
		story.Slots = 16
		story.IsOldJava = false
		story.Groups[1].Members = 11
	}}.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantCard(8*minute, forGood, "🟡 Broker 3", "+ max.incremental.fetch.session.cache.slots")
	threads[0].wantNever(0, "🟠", "Other brokers restart", "why it restarted")
}

// Only the group's alert fires at first. The brokers' comes three minutes later.
func TestKeysAnOutageThatATeamsCheckFindsReachesTheBrokersOwner(t *testing.T) {
	scenario := newTroubledGroup(draw.Event{Kind: draw.TooSlow, Work: 400 * time.Millisecond, Lasts: 30 * minute})
	scenario.Groups[0].ReplicationFactor = 1
	scenario.BrokerEvents = []draw.Event{{Kind: draw.BrokerOutage, Broker: 2, At: troubleAt + 15*minute, Lasts: 10 * minute}}

	threads := playThreads(t, scenario, byAlerts)

	wantThreads(t, threads, 2)
	threads[1].wantCard(17*minute+30*time.Second, 24*minute, "🔴 Broker 2 is offline")
	threads[1].wantMention(true)
	threads[1].wantCard(30*minute, 30*minute, "🟢")

	scenario.BrokerEvents[0].Lasts = 90 * time.Second // a restart
	wantThreads(t, playThreads(t, scenario, byAlerts), 1)
}
