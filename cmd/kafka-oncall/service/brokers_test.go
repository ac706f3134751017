package service

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// newBrokers returns a cluster with brokers 2 to 4 beside the first. Each holds replicas, and the only one of a topic if asked.
func newBrokers(withSingleReplicas bool) (*scriptedkafka.Cluster, map[int32]*scriptedkafka.Broker) {
	kafka, brokers := newCluster(), map[int32]*scriptedkafka.Broker{}
	for id := int32(2); id <= 4; id++ {
		brokers[id] = kafka.AddBroker()
		if withSingleReplicas {
			kafka.CreateTopic(topicOf(int(id)), 1, 1)
			kafka.Assign(topicOf(int(id)), id)
		}
	}
	kafka.Assign("events", 1, 2, 3, 4)
	kafka.AddGroup("app-healthy", "events", 2, 20, time.Now())
	return kafka, brokers
}

func restart(b *scriptedkafka.Broker, down, up time.Duration) {
	b.Stop()
	time.Sleep(down)
	b.Start()
	time.Sleep(up)
}

func restartAllTwice(brokers map[int32]*scriptedkafka.Broker) {
	for range 2 {
		for id := int32(2); id <= 4; id++ {
			restart(brokers[id], 85*time.Second, 5*time.Second)
		}
	}
	time.Sleep(5 * time.Minute)
}

func TestUpgradeOfBrokersStaysQuiet(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka, brokers := newBrokers(true)
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		restartAllTwice(brokers)
		ch.wantQuiet(t)
	})
}

func TestOldTroubleHidesNoBrokersFailure(t *testing.T) {
	sample.SkipLong(t)
	for name, old := range sample.Cases(1, map[string]func(*scriptedkafka.Cluster){
		"a replica lags": func(kafka *scriptedkafka.Cluster) {
			kafka.CreateTopic("old", 1, 1)
			kafka.Assign("old", 1, 4)
			kafka.Lag("old", 4)
		},
		"a broker is gone": func(kafka *scriptedkafka.Cluster) {
			kafka.CreateTopic("old", 1, 1)
			kafka.Assign("old", 1, 5)
			kafka.AddBroker().Stop()
		},
		"a group has stopped": func(kafka *scriptedkafka.Cluster) {
			kafka.AddGroup("dead-group", "events", 0, 20, time.Now().Add(-3*time.Hour))
		},
	}) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				kafka, brokers := newBrokers(false)
				old(kafka)
				ch := serveScripted(t, kafka, 10*time.Second)
				time.Sleep(settled)
				restartAllTwice(brokers)
				list := "before I started: 1 problem"
				if name == "a group has stopped" {
					list = "wasn't seen at work yet"
				}
				ch.wantThread(t, 1, list)

				time.Sleep(episodesWithin)
				brokers[2].Stop()
				time.Sleep(5 * time.Minute)
				if th := ch.wantThread(t, 2, "offline"); !strings.HasPrefix(th.first, "Broker 2 is") && !strings.HasPrefix(th.first, "Brokers 2 and 5") {
					t.Errorf("the card doesn't name the broker: %s", th.first)
				}
			})
		})
	}
}

func TestBrokerThatKeepsRestartingHasOneCard(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka, brokers := newBrokers(false)
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		for range 5 {
			restart(brokers[3], 30*time.Second, 55*time.Second)
		}
		th := ch.wantThread(t, 1, "Broker 3 keeps restarting or hanging", "Fix in working hours", "server.log")
		if len(th.states) != 1 || th.mentions > 0 {
			t.Errorf("want a card that stays open, and no mention: %v", th)
		}
		time.Sleep(7 * time.Minute)
		if th := ch.wantThread(t, 1); !th.isOverAt(time.Now()) {
			t.Errorf("it has stayed up, and the card says: %s", th.last)
		}
	})
}

// However the kills fall between the watcher's rounds, and however briefly the cluster misses the broker, the third
// restart gets a card and the second none.
func TestEveryRestartOfABrokerCounts(t *testing.T) {
	for seed := range sample.Size(uint64(12), 2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				random := rand.New(rand.NewPCG(seed, 0))
				upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
				kafka, brokers := newBrokers(false)
				ch := serveScripted(t, kafka, 10*time.Second)
				time.Sleep(settled)
				for range 3 {
					time.Sleep(20*time.Second + upTo(3*time.Minute))
					ch.wantQuiet(t)
					brokers[3].Kill()
					time.Sleep(scriptedkafka.BrokerSession + 3*time.Second + upTo(10*time.Second))
					brokers[3].Start()
				}
				time.Sleep(30 * time.Second)
				ch.wantThread(t, 1, "Broker 3 keeps restarting")
			})
		})
	}
}

// Without open_threads, only the shipped rules tell of these faults.
func TestFaultsOfBrokersHaveASeriesWhileTheyCount(t *testing.T) {
	type brokers = map[int32]*scriptedkafka.Broker
	for sign, fault := range sample.Cases(1, map[brokerSign]func(*scriptedkafka.Cluster, brokers) (mend func()){
		signUnresponsive: func(kafka *scriptedkafka.Cluster, b brokers) func() {
			app := kafka.AddGroup("app-bills", "bills", 1, 20, time.Now())
			time.Sleep(time.Minute)
			b[2].Mute(true)
			app.Hang(1)
			time.Sleep(4 * time.Minute)
			return func() { b[2].Mute(false); app.Hang(0) }
		},
		signRestarts: func(_ *scriptedkafka.Cluster, b brokers) func() {
			for range 3 {
				restart(b[2], 20*time.Second, 40*time.Second)
			}
			return func() {}
		},
		signOfflinePartitions: func(_ *scriptedkafka.Cluster, b brokers) func() {
			b[2].Stop()
			b[3].Stop()
			time.Sleep(failover + 35*time.Second)
			return func() { b[2].Start(); b[3].Start() }
		},
	}) {
		t.Run(string(sign), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				kafka, b := newBrokers(false)
				kafka.CreateTopic("bills", 1, 1)
				kafka.Assign("bills", 2, 3)
				cfg := loadScriptedConfig(t, 10*time.Second)
				cfg.Clusters[0].Watch.OpenThreads = false
				l := serveInMemory(t, cfg, kafka, func(d *bot.Deps) { d.Poster = &channel{} }).clusters.byName["prod"].scanner
				time.Sleep(settled)
				mend := fault(kafka, b)
				want := fmt.Sprintf("# HELP %[1]s %[2]s\n# TYPE %[1]s gauge\n%[1]s{broker=\"2\",cluster=\"prod\",sign=%[3]q} 1\n", brokerTroubleSeries, brokerTroubleHelp, sign)
				check(t, testutil.CollectAndCompare(l, strings.NewReader(want), brokerTroubleSeries))
				mend()
				time.Sleep(7 * time.Minute)
				if n := testutil.CollectAndCount(l, brokerTroubleSeries); n > 0 {
					t.Errorf("%d series after its end", n)
				}
			})
		})
	}
}

func TestPartitionsWithoutALeaderCountByTheirReplicas(t *testing.T) {
	for name, c := range map[string]struct {
		replicas    []int32
		quiet, card time.Duration
	}{
		"replicated":  {[]int32{2, 3}, failover, failover + 35*time.Second},
		"one replica": {[]int32{2}, lasting, lasting + 35*time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				kafka, brokers := newBrokers(false)
				kafka.CreateTopic("bills", 1, 1)
				kafka.Assign("bills", c.replicas...)
				ch := serveScripted(t, kafka, 10*time.Second)
				time.Sleep(settled)
				for _, id := range c.replicas {
					brokers[id].Stop()
				}
				time.Sleep(c.quiet)
				ch.wantQuiet(t)
				time.Sleep(c.card - c.quiet)
				if th := ch.wantThread(t, 1, "bills-0", "Act now"); th.mentions != 1 {
					t.Errorf("want one mention: %v", th)
				}
			})
		})
	}
}
