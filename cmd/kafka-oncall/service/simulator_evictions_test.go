//go:build long

package service

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// No seed draws consumers that depart from the textbook loop in these ways, so their scenarios are written out.

const evictionsLast = 15 * time.Minute

// eviction is a fault of a plain group, and the way in which it must lose its members.
type eviction struct {
	client  draw.Client
	commits draw.CommitStyle
	batch   int
	fault   draw.Kind
	takes   time.Duration
	want    truth.Reason
}

var evictions = map[string]eviction{
	"a slow batch commits after each record": {draw.Java, draw.AfterEachRecord, 100, draw.LongBatches, 4 * time.Second, truth.PollTimeout},
	"a slow batch commits on a timer":        {draw.Librdkafka, draw.AutoCommit, 100, draw.LongBatches, 4 * time.Second, truth.PollTimeout},

	"one kafkajs handler blocks":    {draw.KafkaJS, draw.AfterEachBatch, 1, draw.LongRecord, 2 * time.Minute, truth.BlockedByHandler},
	"every kafkajs handler blocks":  {draw.KafkaJS, draw.AfterEachBatch, 1, draw.BlockingHandler, 50 * time.Second, truth.BlockedByHandler},
	"one aiokafka handler blocks":   {draw.Aiokafka, draw.AutoCommit, 1, draw.LongRecord, 2 * time.Minute, truth.BlockedByHandler},
	"every aiokafka handler blocks": {draw.Aiokafka, draw.AutoCommit, 1, draw.BlockingHandler, 50 * time.Second, truth.BlockedByHandler},

	"one member is late for a rebalance":   {draw.Sarama, draw.AfterEachRecord, 1, draw.LongRecord, 2 * time.Minute, truth.RebalanceTimeout},
	"every member is late for a rebalance": {draw.Sarama, draw.AfterEachRecord, 1, draw.LateRejoin, 100 * time.Second, truth.RebalanceTimeout},
	"every leader stalls inside the join":  {draw.Java, draw.AutoCommit, 10, draw.SlowAssignor, time.Minute, truth.StalledInJoin},
}

// newScenario takes an empty client id for the library's own.
func (e eviction) newScenario(clientID string) draw.Scenario {
	scenario := newPlainGroups(1)
	group := &scenario.Groups[0]
	group.Client, group.ClientID = e.client, clientID
	group.Commits, group.Batch = e.commits, e.batch
	group.Events = []draw.Event{{Kind: e.fault, At: troubleAt, Lasts: evictionsLast, Work: e.takes}}

	needsRebalance := e.want == truth.RebalanceTimeout || e.want == truth.StalledInJoin
	if needsRebalance {
		addMember := draw.Event{Kind: draw.Scaling, At: troubleAt + 10*time.Second, Lasts: 3 * evictionsLast, Count: 1}
		group.Events = append(group.Events, addMember)
	}

	return scenario
}

func TestSimulatorNamesTheTriggerForAnyClient(t *testing.T) {
	sample.NeedsAll(t)

	for name, e := range evictions {
		for idKind, clientID := range map[string]string{"default id": "", "custom id": "worker"} {
			t.Run(name+"/"+idKind, func(t *testing.T) {
				if !playEviction(t, e.newScenario(clientID), e.want).IsNamed {
					t.Errorf("no card says that %s, or lists that", e.want)
				}
			})
		}
	}
}

// The consumers did nothing wrong, so their group needs no card. Whoever asks about it is told of the coordinator.
func TestSimulatorBlamesAFrozenCoordinatorForANewMemberID(t *testing.T) {
	sample.NeedsAll(t)

	for _, members := range []int{1, 2} {
		t.Run(fmt.Sprint(members, " members"), func(t *testing.T) {
			scenario := newPlainGroups(1)
			scenario.Groups[0].Members = members
			coordinator := (&trace.Cluster{Brokers: draw.Brokers}).FindCoordinator(scenario.Groups[0].Name, 0)
			scenario.BrokerEvents = []draw.Event{{Kind: draw.BrokerFreeze, Broker: coordinator, At: troubleAt, Lasts: evictionsLast}}

			playEviction(t, scenario, truth.LostCoordinator)

			var classes []diagnose.Class
			diagnoseAllAlong(t, scenario, func(_ diagnose.Evidence, d diagnose.Diagnosis) {
				for _, f := range d.Findings {
					if !slices.Contains(classes, f.Class) {
						classes = append(classes, f.Class)
					}
				}
			})

			if !slices.Contains(classes, diagnose.CoordinatorTrouble) || slices.ContainsFunc(classes, blamesConsumer) {
				t.Errorf("the diagnoses found %v, want %s and no fault of a consumer", classes, diagnose.CoordinatorTrouble)
			}
		})
	}
}

func blamesConsumer(c diagnose.Class) bool {
	return slices.Contains([]diagnose.Class{
		diagnose.ProcessGone, diagnose.ProcessReplaced, diagnose.CrashLoop, diagnose.SessionTimeout,
		diagnose.PollInterval, diagnose.RebalanceTimeout, diagnose.JoinSyncRace,
	}, c)
}

// playEviction fails the test if a card states another trigger or a crash.
func playEviction(t *testing.T, scenario draw.Scenario, want truth.Reason) judge.TriggerVerdict {
	t.Helper()

	run, messages := simulate(t, scenario, byWatcher)
	group := run.Groups[0]

	if *transcript {
		for _, m := range messages {
			fmt.Println(m)
		}
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(judge.Tell(run, messages, group.Name))
		}
	})

	hasOtherLoss := slices.ContainsFunc(group.Losses, func(l truth.Loss) bool { return l.Reason != want })
	if len(group.Losses) == 0 || hasOtherLoss {
		t.Fatalf("the scenario lost %v, want each because %s", group.Losses, want)
	}

	verdict := judge.JudgeTrigger(run, messages, group.Name)
	if len(verdict.Misleading) > 0 {
		t.Errorf("%s, but %d sentences say otherwise, first: %s", want, len(verdict.Misleading), verdict.Misleading[0])
	}

	return verdict
}
