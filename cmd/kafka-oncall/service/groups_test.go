package service

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// settled is when a server has finished its start, at an odd second.
const settled = 6*time.Minute + 17*time.Second

func newCluster() *scriptedkafka.Cluster {
	kafka := scriptedkafka.New("127.0.0.1", 9092, 5)
	kafka.CreateTopic("events", 2, 10)
	return kafka
}

func (c *channel) wantQuiet(t *testing.T) {
	t.Helper()
	if threads := c.listThreads(); len(threads) > 0 {
		t.Fatalf("want no thread: %v", threads)
	}
}

// wantThread returns the last of n threads, whose card has to hold these words now.
func (c *channel) wantThread(t *testing.T, n int, words ...string) thread {
	t.Helper()
	threads := c.listThreads()
	if len(threads) != n {
		t.Fatalf("%d threads, want %d: %v", len(threads), n, threads)
	}
	for _, w := range words {
		if !strings.Contains(threads[n-1].last, w) {
			t.Fatalf("the card lacks %q: %s", w, threads[n-1].last)
		}
	}
	return threads[n-1]
}

func TestShareAndStreamsGroupsAreWatched(t *testing.T) {
	sample.SkipLong(t)
	faults := map[string]struct{ begin, end func(*scriptedkafka.Group) }{
		"hung":    {func(g *scriptedkafka.Group) { g.Hang(2) }, func(g *scriptedkafka.Group) { g.Hang(0) }},
		"stopped": {func(g *scriptedkafka.Group) { g.Leave(2) }, func(g *scriptedkafka.Group) { g.Join(2) }},
	}
	for _, protocol := range []scriptedkafka.Protocol{scriptedkafka.Share, scriptedkafka.Streams} {
		for name, fault := range sample.Cases(1, faults) {
			t.Run(string(protocol)+" "+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					kafka := newCluster()
					g, deployed := kafka.AddGroupOf(protocol, "app-faulty", "events", 2, 20), kafka.AddGroupOf(protocol, "app-deployed", "events", 2, 20)
					ch := serveScripted(t, kafka, 10*time.Second)
					time.Sleep(settled)
					deployed.Leave(2)
					time.Sleep(time.Minute)
					deployed.Join(2)
					time.Sleep(5 * time.Minute)
					ch.wantQuiet(t)

					fault.begin(g)
					time.Sleep(patience + 2*time.Minute) // only samples show a share group's progress
					if th := ch.wantThread(t, 1, g.ID, "Act now"); th.mentions != 1 {
						t.Errorf("want one mention: %v", th)
					}
					fault.end(g)
					time.Sleep(6 * time.Minute)
					if th := ch.wantThread(t, 1); !th.isOverAt(time.Now()) {
						t.Errorf("it reads again, and the card says: %s", th.last)
					}
				})
			})
		}
	}
}

func TestStallDuringAGapGetsItsCardWhenTheViewIsBack(t *testing.T) {
	for _, phase := range sample.Every(3, []time.Duration{0, 20 * time.Second, 40 * time.Second}) {
		t.Run(phase.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				kafka := newCluster()
				g := kafka.AddGroup("app-faulty", "events", 2, 20, time.Now())
				kafka.AddGroup("app-healthy", "events", 2, 20, time.Now())
				ch := serveScripted(t, kafka, 10*time.Second)
				time.Sleep(settled + phase)
				g.Hang(2)
				time.Sleep(15 * time.Second)
				kafka.SetReachable(false)
				time.Sleep(patience - 15*time.Second) // too short for a card of its own
				kafka.SetReachable(true)
				time.Sleep(35 * time.Second)
				ch.wantThread(t, 1, g.ID, "(2 min behind)")
			})
		})
	}
}

// Only an outage of Kafka gives a group time to reconnect.
func TestStopBehindAGapWaitsOnlyIfKafkaMayHaveBeenOut(t *testing.T) {
	sample.SkipLong(t)
	for name, c := range sample.Cases(1, map[string]struct {
		// stopsAt counts from the beginning of the gap.
		stopsAt            time.Duration
		othersCommit, told bool
	}{
		"others commit":                   {30 * time.Second, true, true},
		"nobody commits":                  {30 * time.Second, false, false},
		"it stopped before":               {-80 * time.Second, false, true},
		"its last commit was just before": {-20 * time.Second, false, false},
	}) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				kafka := newCluster()
				g, other := kafka.AddGroup("app-faulty", "events", 2, 20, time.Now()), kafka.AddGroup("app-other", "events", 2, 20, time.Now())
				ch := serveScripted(t, kafka, 10*time.Second)
				time.AfterFunc(settled+c.stopsAt, func() { g.Hang(2) })
				time.Sleep(settled)
				if kafka.SetReachable(false); !c.othersCommit {
					other.Hang(2)
				}
				time.Sleep(5 * time.Minute)
				ch.wantThread(t, 1, "can't reach Kafka")
				kafka.SetReachable(true)
				other.Hang(0)
				if time.Sleep(30 * time.Second); !c.told {
					ch.wantThread(t, 1)
					time.Sleep(4 * time.Minute)
				}
				if th := ch.wantThread(t, 2, g.ID, "Act now"); th.mentions != 1 {
					t.Errorf("want one mention: %v", th)
				}
			})
		})
	}
}

// Groups that reconnect after an outage get no card because the bot loses sight of them once more.
func TestGapSoonAfterAnOutageProvesNothing(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		g := kafka.AddGroup("app-slow", "events", 2, 20, time.Now())
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		g.Hang(2)
		for _, gap := range []time.Duration{5 * time.Minute, 20 * time.Second} {
			kafka.SetReachable(false)
			time.Sleep(gap)
			kafka.SetReachable(true)
			time.Sleep(40 * time.Second)
		}
		ch.wantThread(t, 1, "reach Kafka")
	})
}

func TestUnlistedGroupIsDeletedOnlyOnceItsOffsetsAre(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		kafka.AddBroker()
		kafka.HideEmptyGroups()
		stopped, deleted := kafka.AddGroup("app-stopped", "events", 2, 20, time.Now()), kafka.AddGroup("app-deleted", "events", 2, 20, time.Now())
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		deleted.Leave(2)
		time.Sleep(time.Minute)
		deleted.Delete()
		time.Sleep(5 * time.Minute)
		ch.wantQuiet(t)

		stopped.Leave(2)
		time.Sleep(patience + time.Minute)
		ch.wantThread(t, 1, "Group app-stopped has no consumers", "Act now")
		stopped.Join(2)
		time.Sleep(5 * time.Minute)
		ch.wantThread(t, 1, "reading again")
	})
}

func TestUnspecifiedAddressIsNoHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		kafka.HideHosts()
		var apps []*scriptedkafka.Group
		for i := range 3 {
			kafka.CreateTopic(topicOf(i), 2, 10)
			apps = append(apps, kafka.AddGroup("app-"+topicOf(i), topicOf(i), 2, 20, time.Now()))
		}
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		for _, g := range apps {
			g.Hang(2)
		}
		time.Sleep(5 * time.Minute)
		if th := ch.wantThread(t, 1, "3 groups"); strings.Contains(th.last, "0.0.0.0") {
			t.Errorf("the card names it: %s", th.last)
		}
	})
}
