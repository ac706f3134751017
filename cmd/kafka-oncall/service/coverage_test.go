package service

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func addApps(kafka *scriptedkafka.Cluster, n int) (apps []*scriptedkafka.Group) {
	for i := range n {
		apps = append(apps, kafka.AddGroup(fmt.Sprintf("app-%d", i), "events", 2, 20, time.Now()))
	}
	return apps
}

func refuse(with *kerr.Error, groups ...*scriptedkafka.Group) {
	for _, g := range groups {
		g.Refuse(with)
	}
}

func TestLostGroupsHaveOneCardThatMentionsOnlyForMost(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		apps := addApps(kafka, 5)
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		refuse(kerr.GroupAuthorizationFailed, apps[0])
		time.Sleep(diagnose.CoverageLostAfter - 15*time.Second)
		ch.wantQuiet(t)
		time.Sleep(15 * time.Second)
		if th := ch.wantThread(t, 1, "I can't see 1 of 5 groups in prod", "Group app-0, since ", "not authorized", "Describe"); th.mentions > 0 {
			t.Errorf("want no mention: %v", th)
		}

		refuse(kerr.CoordinatorLoadInProgress, apps[1:3]...)
		time.Sleep(diagnose.CoverageLostAfter + 2*time.Minute)
		if th := ch.wantThread(t, 1, "3 of 5 groups", "Groups app-1 and app-2", "coordinator"); th.mentions != 1 {
			t.Errorf("want one mention: %v", th)
		}
		time.Sleep(15 * time.Minute)
		if th := ch.wantThread(t, 1); th.mentions != 2 {
			t.Errorf("want the mention repeated once: %v", th)
		}

		refuse(nil, apps...)
		time.Sleep(90 * time.Second)
		if th := ch.wantThread(t, 1, "no longer miss"); !th.isOverAt(time.Now()) {
			t.Errorf("the card is still open: %v", th)
		}
		refuse(kerr.GroupAuthorizationFailed, apps[4])
		time.Sleep(diagnose.CoverageLostAfter + 90*time.Second)
		if th := ch.wantThread(t, 1, "1 of 5 groups", "Group app-4"); th.isOverAt(time.Now()) || th.mentions != 2 {
			t.Errorf("want it open again, without a mention: %v", th)
		}
	})
}

func TestOutageOfKafkaHasNoSecondCardForUnseenGroups(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		addApps(kafka, 2)
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		kafka.SetReachable(false)
		time.Sleep(8 * time.Minute)
		kafka.SetReachable(true)
		time.Sleep(6 * time.Minute)
		ch.wantThread(t, 1, "couldn't reach Kafka")
	})
}

func TestGroupThatWasNeverSeenIsOnlyOnTheFirstList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		refuse(kerr.TopicAuthorizationFailed, addApps(kafka, 2)[1])
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(15 * time.Minute)
		if th := ch.wantThread(t, 1, "before I started", "Group app-1 can't be watched: not authorized"); th.messages != 1 {
			t.Errorf("want one message: %v", th)
		}
	})
}

// Whatever hides groups and shows them again, each is in exactly one state. Once the samples have followed, the unseen
// ones are those that are hidden.
func TestEveryGroupIsJudgedIgnoredOrUnseen(t *testing.T) {
	sample.SkipLong(t)
	for seed := range sample.Size(uint64(3), 1) {
		synctest.Test(t, func(t *testing.T) {
			r, kafka := rand.New(rand.NewPCG(seed, 1)), newCluster()
			kafka.AddBroker()
			apps := append(addApps(kafka, 3), kafka.AddGroupOf(scriptedkafka.Share, "app-share", "events", 1, 20), kafka.AddGroupOf(scriptedkafka.Streams, "app-streams", "events", 1, 20))
			kafka.AddGroup("console", "events", 1, 20, time.Now())
			cfg := loadScriptedConfig(t, 10*time.Second)
			cfg.Clusters[0].Groups = watch.GroupPolicies{{Match: "console", Ignore: true}}
			s := serveInMemory(t, cfg, kafka, func(d *bot.Deps) { d.Poster = &channel{} })
			time.Sleep(settled)
			for step := range 10 {
				hidden, reachable := map[string]bool{}, r.IntN(5) > 0
				kafka.SetReachable(reachable)
				for _, g := range apps {
					with := []*kerr.Error{nil, nil, nil, kerr.GroupAuthorizationFailed, kerr.CoordinatorLoadInProgress, kerr.RequestTimedOut}[r.IntN(6)]
					if g.Refuse(with); with != nil || !reachable {
						hidden[g.ID] = true
					}
				}
				var c diagnose.Coverage
				for range 15 {
					time.Sleep(10 * time.Second)
					if c = s.clusters.Reports()[0].Coverage; c.Groups.Ignored != 1 || c.Groups.Judged+len(c.Groups.Unseen) != len(apps) || c.Brokers.Judged+len(c.Brokers.Unseen) != 2 {
						t.Fatalf("seed %d, step %d: %s", seed, step, c.Describe())
					}
				}
				for _, g := range c.Groups.Unseen {
					if !hidden[g.Name] || g.Since.IsZero() {
						t.Fatalf("seed %d, step %d: %+v, and hidden are %v", seed, step, g, hidden)
					}
				}
				if len(c.Groups.Unseen) != len(hidden) || (c.Brokers.Judged == 2) != reachable {
					t.Fatalf("seed %d, step %d: %s, and hidden are %v", seed, step, c.Describe(), hidden)
				}
			}
		})
	}
}

func TestSuspectIsUnseenWhileItsDiagnosisFailsOrWaits(t *testing.T) {
	for reason, diagnoses := range map[diagnose.GapReason]bool{diagnose.GapTimeout: true, diagnose.GapBehind: false} {
		began := time.Unix(1e9, 0)
		now := began.Add(time.Hour)
		l := newScanner(&cluster{name: "prod"}, diagnose.DefaultLimits(), slog.New(slog.DiscardHandler), func() time.Time { return now })
		l.suspects = func() watch.Suspicion {
			return watch.Suspicion{Since: began, Groups: []watch.Suspect{{Group: "orders"}}}
		}
		l.coverage = func() diagnose.Coverage { return diagnose.Coverage{Groups: diagnose.Census{Judged: 3}} }
		l.collect = func(_ context.Context, q diagnose.Request) diagnose.Evidence {
			e := diagnose.Evidence{At: now, Target: q.Target}
			e.Cluster.Status = diagnose.StatusTimeout
			return e
		}
		ctx, stop := context.WithCancel(t.Context())
		if !diagnoses {
			stop() // no round has time for it
		}
		for since := now; now.Sub(since) < diagnose.CoverageLostAfter; now = now.Add(scanEvery) {
			if l.diagnoseDue(ctx); l.report().Coverage.CountUnexplained() > 0 {
				t.Fatalf("%s: lost after %s", reason, now.Sub(since))
			}
		}
		stop()
		want := fmt.Sprintf(`# HELP %[1]s Groups by state: judged, ignored, or unseen with a reason.
# TYPE %[1]s gauge
%[1]s{cluster="prod",reason="",state="ignored"} 0
%[1]s{cluster="prod",reason="",state="judged"} 2
%[1]s{cluster="prod",reason=%[2]q,state="unseen"} 1
`, diagnose.CoverageGroupsSeries, reason)
		if err := testutil.CollectAndCompare(l, strings.NewReader(want), diagnose.CoverageGroupsSeries); err != nil {
			t.Error(err)
		}
		if lost := l.report().Coverage.ListLost(); len(lost) != 1 || lost[0].Name != "orders" {
			t.Errorf("%s: lost are %+v", reason, lost)
		}
	}
}

func TestOutageExplainsOnlyTheGapsThatBeganWithIt(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		grade faultGrade
		began time.Duration
		lost  int
	}{
		"before it has a card": {gradeUrgent, 0, 0},
		"it isn't urgent":      {gradePlain, 0, 1},
		"it is an hour older":  {gradeUrgent, time.Hour, 1},
	} {
		l := newScanner(&cluster{name: "prod"}, diagnose.DefaultLimits(), slog.New(slog.DiscardHandler), nil)
		l.sampled.Groups.Unseen = []diagnose.CoverageGap{{Name: "orders", Reason: diagnose.GapPartitions, Since: now.Add(-diagnose.CoverageLostAfter)}}
		l.faults.byFault[brokerFault{diagnose.BrokerUnresponsive, incident.Broker(2), c.grade}] = &faultHistory{episodes: []faultEpisode{{now.Add(-c.began), now}}, open: true}
		if got := l.report().Coverage.CountUnexplained(); got != c.lost {
			t.Errorf("%s: %d groups are lost", name, got)
		}
	}
}

// However the bot goes blind, from its start or later, alone or beside an old outage, one card says so and mentions.
func TestBlindnessIsAlwaysTold(t *testing.T) {
	sample.SkipLong(t)
	ways := map[string]struct {
		blind func(leader *scriptedkafka.Broker, apps []*scriptedkafka.Group)
		words string
	}{
		"no route to the leader": {func(b *scriptedkafka.Broker, _ []*scriptedkafka.Group) { b.Mute(true) }, "broker 2, though consumers go on reading from it"},
		"the coordinator fails": {func(_ *scriptedkafka.Broker, apps []*scriptedkafka.Group) {
			refuse(kerr.CoordinatorLoadInProgress, apps...)
		}, "answers with an error"},
	}
	for name, way := range sample.Cases(1, ways) {
		for _, when := range []string{"from the start", "later", "beside an old outage"} {
			t.Run(name+" "+when, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					kafka, threads := newCluster(), 1
					leader := kafka.AddBroker()
					kafka.Assign("events", 2, 1)
					apps := addApps(kafka, 3)
					switch when {
					case "from the start":
						way.blind(leader, apps)
					case "beside an old outage":
						kafka.CreateTopic("old", 1, 1)
						kafka.Assign("old", 3)
						kafka.AddBroker().Stop()
						threads++
					}
					ch := serveScripted(t, kafka, 10*time.Second)
					if when != "from the start" {
						time.Sleep(2 * settled)
						way.blind(leader, apps)
					}
					time.Sleep(diagnose.CoverageLostAfter + 90*time.Second)
					if th := ch.wantThread(t, threads, "I can't see 3 of 3 groups", way.words); th.mentions != 1 {
						t.Errorf("want one mention: %v", th)
					}
				})
			})
		}
	}
}

func TestGroupsWithAReadablePartitionMentionNobodyForTheirGap(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		leader := kafka.AddBroker()
		kafka.Spread("events", 1, 2)
		addApps(kafka, 3)
		ch := serveScripted(t, kafka, 10*time.Second)
		time.Sleep(settled)
		leader.Mute(true)
		time.Sleep(10 * time.Minute)
		if th := ch.wantThread(t, 1, "I can't see 3 of 3 groups", "broker 2"); th.mentions > 0 {
			t.Errorf("want no mention: %v", th)
		}
	})
}
