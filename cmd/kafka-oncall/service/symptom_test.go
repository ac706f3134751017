//go:build long

package service

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// slowFetches is a cluster that can leave fetches unanswered. Then a diagnosis takes its whole budget, and samples don't.
type slowFetches struct {
	*scriptedkafka.Cluster
	slow atomic.Bool
}

func (k *slowFetches) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := k.Cluster.Dial(ctx, network, address)
	return slowConn{conn, &k.slow}, err
}

type slowConn struct {
	net.Conn
	slow *atomic.Bool
}

// Write gets one request at a time.
func (c slowConn) Write(req []byte) (int, error) {
	if c.slow.Load() && kmsg.Key(binary.BigEndian.Uint16(req[4:])) == kmsg.Fetch {
		return len(req), nil
	}
	return c.Conn.Write(req)
}

func TestSymptomComesFirstAndTheCauseFollowsInItsThread(t *testing.T) {
	for name, c := range sample.Cases(1, map[string]struct {
		stop           func(*scriptedkafka.Group)
		within         time.Duration
		symptom, cause string
	}{
		"left": {func(g *scriptedkafka.Group) { g.Leave(2) }, patience + 90*time.Second, "has no consumers", "has no consumers"},
		// Samples can't tell that it commits more often than they are taken, so they allow it three of their intervals.
		"hung": {func(g *scriptedkafka.Group) { g.Hang(2) }, 3*time.Minute + 90*time.Second, "all consumers have stopped committing", "stuck on events-0"},
	}) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				kafka := &slowFetches{Cluster: newCluster()}
				apps := addApps(kafka.Cluster, 12)
				ch := serveScripted(t, kafka, 10*time.Second)
				time.Sleep(2 * settled)
				kafka.slow.Store(true)
				for _, g := range apps {
					c.stop(g)
				}
				time.Sleep(c.within)
				ch.wantThread(t, 1, "Act now", "12 groups stopped", c.symptom)
				time.Sleep(4 * time.Minute)
				kafka.slow.Store(false)
				time.Sleep(2 * time.Minute)
				if th := ch.wantThread(t, 1, "Act now", "12 groups stopped", c.cause); th.mentions != 1 {
					t.Errorf("want one mention: %v", th)
				}
				for _, g := range apps {
					g.Leave(map[string]int{"hung": 2}[name])
					g.Join(2)
				}
				time.Sleep(6 * time.Minute) // a restart has to prove itself
				if th := ch.wantThread(t, 1); !th.isOverAt(time.Now()) {
					t.Errorf("they read again, and the card says: %s", th.last)
				}
			})
		})
	}
}

// Groups that hang on one database are restarted together, while their coordinator is well.
func TestRestartOfHungGroupsBlamesNoBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		apps := addApps(kafka, 4)
		server := serveInMemory(t, loadScriptedConfig(t, 10*time.Second), kafka, func(d *bot.Deps) { d.Poster = &channel{} })
		scanner := server.clusters.byName["prod"].scanner
		time.Sleep(settled)

		for _, g := range apps {
			g.Hang(2)
		}
		time.Sleep(5 * time.Minute)

		for _, g := range apps {
			g.Leave(2)
			g.Join(2)
		}
		time.Sleep(time.Minute)

		for _, g := range apps {
			subject := incident.Subject{Kind: incident.SubjectGroup, Name: g.ID}
			evidence := scanner.collect(t.Context(), scanner.request(subject))
			got := rules.Classify(evidence, scanner.limits).Primary()
			if got.Subject != subject.String() || !got.Class.Decides() {
				t.Errorf("%s: want a finding about the group, got %s: %s", g.ID, got.Class, got.Headline)
			}
		}
	})
}

// slowDown serves some healthy groups, and then leaves all fetches unanswered.
func slowDown(t *testing.T, kafka *slowFetches, groups int) ([]*scriptedkafka.Group, *channel) {
	t.Helper()
	apps := addApps(kafka.Cluster, groups)
	ch := serveScripted(t, kafka, 10*time.Second)
	time.Sleep(2 * settled)
	kafka.slow.Store(true)
	return apps, ch
}

func countMentions(ch *channel) (n int) {
	for _, th := range ch.listThreads() {
		n += th.mentions
	}
	return n
}

func TestOldTroubleOfBrokersHidesNoSymptom(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := &slowFetches{Cluster: newCluster()}
		gone := kafka.AddBroker()
		kafka.CreateTopic("old", 1, 1)
		kafka.Assign("old", 1, 2)
		gone.Stop()
		apps, ch := slowDown(t, kafka, 12)
		for _, g := range apps {
			g.Hang(2)
		}
		time.Sleep(3*time.Minute + 90*time.Second)
		if threads := ch.listThreads(); !slices.ContainsFunc(threads, func(th thread) bool { return strings.Contains(th.last, "12 groups stopped") && th.mentions == 1 }) {
			t.Errorf("no card with a mention: %v", threads)
		}
	})
}

func TestDeploysWakeNobodyWhileTheBotIsSlow(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		apps, ch := slowDown(t, &slowFetches{Cluster: newCluster()}, 30)
		for _, g := range apps {
			g.Leave(1)
			time.AfterFunc(25*time.Second, func() { g.Join(1) })
		}
		time.Sleep(8 * time.Minute)
		if th := ch.wantThread(t, 1, "I can't see"); th.mentions != 0 {
			t.Errorf("want no mention: %v", th)
		}
	})
}

func TestSamplesFollowALongOutageToItsEnd(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		apps, ch := slowDown(t, &slowFetches{Cluster: newCluster()}, 12)
		for _, g := range apps {
			g.Hang(2)
		}
		time.Sleep(20 * time.Minute)
		ch.wantThread(t, 1, "Act now", "12 groups stopped")
		before := countMentions(ch)
		for _, g := range apps {
			g.Hang(0)
		}
		time.Sleep(diagnose.CoverageLostAfter + 2*time.Minute) // the 12 diagnoses that confirm it each wait for a fetch, in any order
		if threads := ch.listThreads(); len(threads) != 1 || countMentions(ch) != before {
			t.Errorf("the recovery brings a card or a mention: %v", threads)
		} else if !threads[0].isOverAt(time.Now()) {
			t.Errorf("they read again, and the card says: %s", threads[0].last)
		}
	})
}

// playGroup lets a group of a kind live until the test ends.
func playGroup(ctx context.Context, g *scriptedkafka.Group, kind string, r *rand.Rand) {
	pause := func(d time.Duration) bool {
		select {
		case <-ctx.Done():
		case <-time.After(d):
		}
		return ctx.Err() == nil
	}
	draw := func(least, most int) time.Duration { return time.Duration(least+r.IntN(most-least)) * time.Second }
	switch run := draw(30, 400); kind {
	case "job":
		for rest := run + draw(60, 400); pause(run); g.Join(2) {
			g.Leave(2)
			pause(rest)
		}
	case "sink": // commits rarely
		for g.Hang(2); pause(run); g.Hang(2) {
			g.Hang(0)
		}
	case "deployed":
		for ; pause(draw(200, 700)); g.Join(2) {
			g.Leave(2)
			pause(draw(10, 110))
		}
	case "left", "ignored":
		pause(draw(720, 900))
		g.Leave(2)
	case "hung":
		pause(draw(300, 900))
		g.Hang(1 + r.IntN(2))
	}
}

// Whatever jobs, sinks and deploys do: the samples call a group stopped only if a full diagnosis does too, they find
// each steady group that stops, and they claim nothing of a source that they haven't read.
func TestSamplesRaiseNoAlarmThatADiagnosisWouldNot(t *testing.T) {
	sample.SkipLong(t)
	for seed := range sample.Size(uint64(3), 1) {
		synctest.Test(t, func(t *testing.T) {
			kafka, cfg, kinds := newCluster(), loadScriptedConfig(t, 10*time.Second), map[string]string{}
			var playing sync.WaitGroup
			t.Cleanup(playing.Wait)
			for i, kind := range strings.Fields("job job job sink sink sink deployed deployed left ignored hung hung") {
				g := kafka.AddGroup(fmt.Sprint(kind, "-", i), "events", 2, 20, time.Now())
				kinds[g.ID] = kind
				playing.Go(func() { playGroup(t.Context(), g, kind, rand.New(rand.NewPCG(seed, uint64(i)))) })
			}
			time.Sleep(time.Duration(seed) * time.Minute)
			cfg.Clusters[0].Groups, cfg.Server.Clusters[0].OpenThreads = watch.GroupPolicies{{Match: "ignored-9", Ignore: true}}, false
			l := serveInMemory(t, cfg, kafka, func(d *bot.Deps) { d.Poster = &channel{} }).clusters.byName["prod"].scanner
			found := map[string]bool{}
			for range 44 {
				time.Sleep(30 * time.Second)
				for id := range kinds {
					sub := incident.Subject{Kind: incident.SubjectGroup, Name: id}
					e, stopped := l.recall(l.request(sub))
					if !stopped || found[id] {
						continue
					}
					found[id] = new(l.assess(e, sub)).HasStopped()
					if full := l.assess(l.collect(t.Context(), l.request(sub)), sub); !full.HasStopped() {
						t.Errorf("seed %d: the samples show %s stopped, and a diagnosis says: %s", seed, id, full.Headline)
					}
					for _, unread := range []diagnose.Reading{e.Groups[0].History.Reading, e.Groups[0].Progress.TransactionsReading, e.Departures.Reading, e.Basics.DisksReading} {
						if unread.Status != diagnose.StatusFailed {
							t.Errorf("seed %d: %s was not read, and is %+v", seed, unread.Source, unread)
						}
					}
				}
			}
			for id, kind := range kinds {
				if want := kind == "left" || kind == "hung"; found[id] != want {
					t.Errorf("seed %d: the samples show %s stopped: %t", seed, id, found[id])
				}
			}
		})
	}
}
