package collect

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// Only kadm sets IncludeAuthorizedOperations, which tells its requests from ours.
func TestDiagnosisReadsItsGroupThroughKadm(t *testing.T) {
	for _, setup := range []struct{ watcher, offsetsVisible bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		t.Run(fmt.Sprintf("%+v", setup), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 3, kfake.SeedTopics(4, "t"))
				if setup.offsetsVisible {
					f.CreateOffsetsLog(4)
				}
				f.Commit("orders", "t", 4, 0)
				f.Member("orders", "t")
				f.WaitStable("orders", 1)

				var w *watch.Watcher
				if setup.watcher {
					w = f.watch(watch.Config{})
					time.Sleep(time.Minute + time.Second)
				}

				describedByKadm := make(chan struct{}, 10)
				f.Server.ControlKey(kmsg.DescribeGroups.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
					if req.(*kmsg.DescribeGroupsRequest).IncludeAuthorizedOperations {
						describedByKadm <- struct{}{}
					}
					return nil, nil, false
				})

				e := f.collect(f.runner(nil, w), diagnose.Request{Target: diagnose.Target{Group: "orders"}})

				group := e.Groups[0]
				if !group.Reading.OK() || !group.LagReading.OK() || len(group.Snapshots[len(group.Snapshots)-1].Members) != 1 {
					t.Errorf("the group is %+v", group)
				}
				if len(describedByKadm) == 0 {
					t.Error("kadm didn't describe it")
				}
			})
		})
	}
}

// FindCoordinator makes a broker create __consumer_offsets, or __transaction_state.
func TestNoLookupCreatesAnInternalTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(4, "t"))
		f.Commit("deleted", "t", 4, 0)

		w := f.watch(watch.Config{})
		time.Sleep(time.Minute)
		if _, err := kadm.NewClient(f.Admin).DeleteGroup(f.Ctx(), "deleted"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(15 * time.Second)
		if !w.HasGroup("deleted") {
			t.Fatal("the watcher has forgotten the group, so its memory can't mislead")
		}

		broker := int32(1)
		targets := []diagnose.Target{{Group: "never-used"}, {Group: "deleted"}, {Group: "never-used", Broker: &broker}, {Topic: "t"}, {}}
		for _, r := range []*Runner{f.runner(nil, nil), f.runner(nil, w)} {
			for _, target := range targets {
				f.collect(r, diagnose.Request{Target: target})
			}
		}

		if n := f.Calls.Of(kmsg.FindCoordinator); n > 0 {
			t.Errorf("%d lookups on a cluster without groups", n)
		}
	})
}

func TestDeniedGroupHidesNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.New("127.0.0.1", 9092, 2)
		kafka.CreateTopic("events", 6, 5)
		groups := map[string]*scriptedkafka.Group{}
		for _, protocol := range []scriptedkafka.Protocol{scriptedkafka.Classic, scriptedkafka.Consumer, scriptedkafka.Share, scriptedkafka.Streams} {
			groups[string(protocol)] = kafka.AddGroupOf(protocol, string(protocol), "events", 2, 2)
		}
		r, w := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)

		for denied, g := range groups {
			askAbout(t, r, denied) // kadm now knows its coordinator, and learns of the ACL only from the answer
			g.Refuse(kerr.GroupAuthorizationFailed)
			w.Sample(t.Context())

			for id := range groups {
				want := diagnose.StatusOK
				if id == denied {
					want = diagnose.StatusForbidden
				}
				if got := askAbout(t, r, id).Groups[0].Reading; got.Status != want {
					t.Errorf("%s is denied, and %s is read as %+v", denied, id, got)
				}
			}
			g.Refuse(nil)
		}
	})
}

func TestAGroupQuestionListsGroupsOnlyAfterALoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(2, "t"))
		log := f.CreateOffsetsLog(2)
		for _, g := range []string{"orders", "neighbour"} {
			log.Record(g, time.Now(), 1, "a", "b")
			log.Record(g, time.Now(), 2, "a")
		}

		for _, g := range []string{"orders", "steady"} {
			f.Member(g, "t")
			f.WaitStable(g, 1)
		}

		f.Calls.Reset()
		e := f.runner(nil, nil).Collect(f.Ctx(), diagnose.Request{Target: diagnose.Target{Group: "steady"}})
		if n := f.Calls.To(0, kmsg.ListGroups); n > 0 || !e.Groups[0].OK() {
			t.Errorf("without a loss: %d ListGroups requests, group %+v", n, e.Groups[0].Reading)
		}

		e = f.runner(nil, nil).Collect(f.Ctx(), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if n := f.Calls.To(0, kmsg.ListGroups); n != 1 || len(e.Departures.Losses) != 2 {
			t.Errorf("after a loss: %d ListGroups requests, departures %+v", n, e.Departures)
		}

		want := []diagnose.CoordinatorGroups{{Broker: 0, Stable: 1, Hurt: 2}}
		if got := e.Departures.StableGroups; !slices.Equal(got, want) {
			t.Errorf("counted %+v, want %+v", got, want)
		}
	})
}

func TestAnAlertOnRejectionsReachesBackToItsEviction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(2, "t"))

		for _, tc := range []struct {
			alert       string
			age, window time.Duration
		}{
			{"KafkaUnknownMember", time.Minute, 10 * time.Minute},
			{"KafkaUnknownMember", 15 * time.Minute, 20 * time.Minute},
			{"KafkaUnknownMember", 3 * time.Hour, 10 * time.Minute},
			{"KafkaDiskFull", 15 * time.Minute, 10 * time.Minute},
		} {
			trigger := &diagnose.Trigger{AlertName: tc.alert, StartsAt: time.Now().Add(-tc.age)}

			e := f.runner(nil, nil).Collect(f.Ctx(), diagnose.Request{Trigger: trigger})
			if got := time.Duration(e.WindowSeconds) * time.Second; got != tc.window {
				t.Errorf("%s, firing for %s: the window is %s, want %s", tc.alert, tc.age, got, tc.window)
			}
		}
	})
}

func TestASurveyDatesTheLoneRecordsOfAGroupThatLostAMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(3, "t"))
		log := f.CreateOffsetsLog(2)
		log.Record("one-short", time.Now(), 1, "a")
		log.Record("one-short", time.Now(), 2)

		f.Produce("t", 3, 2)
		f.Commit("one-short", "t", 3, 1)
		f.Commit("done", "t", 3, 2)
		time.Sleep(time.Minute)

		e := f.runner(nil, nil).Collect(f.Ctx(), diagnose.Request{Scan: true})
		if len(e.Groups) != 1 || e.Groups[0].Progress.Partitions[0].Oldest.IsZero() {
			t.Errorf("want group one-short, with the age of its records: %+v", e.Groups)
		}
	})
}
