package collect

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/scriptedkafka"
)

var scriptedProtocols = []scriptedkafka.Protocol{scriptedkafka.Classic, scriptedkafka.Consumer, scriptedkafka.Share, scriptedkafka.Streams}

// newGroupOfEachProtocol returns a cluster whose groups are named after their protocols.
func newGroupOfEachProtocol() (*scriptedkafka.Cluster, map[string]*scriptedkafka.Group) {
	kafka := scriptedkafka.New("127.0.0.1", 9092, 2)
	kafka.CreateTopic("events", 6, 5)

	groups := map[string]*scriptedkafka.Group{}
	for _, protocol := range scriptedProtocols {
		groups[string(protocol)] = kafka.AddGroupOf(protocol, string(protocol), "events", 2, 2)
	}
	return kafka, groups
}

func connectScripted(t *testing.T, kafka *scriptedkafka.Cluster, hooks ...kgo.Hook) *Kafka {
	t.Helper()

	k, err := NewKafkaWith(KafkaConfig{BootstrapServers: []string{"127.0.0.1:9092"}}, kafkatest.Quiet(), KafkaOptions{Dialer: kafka.Dial, Hooks: hooks})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(k.Close)
	return k
}

func TestKadmReadsAGroupAsTheSweepDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka, groups := newGroupOfEachProtocol()
		k := connectScripted(t, kafka)
		go kafka.Run(t.Context())

		topo, err := k.client.ReadTopology(t.Context(), time.Now())
		if err != nil {
			t.Fatal(err)
		}

		steps := []struct {
			name     string
			change   func(*scriptedkafka.Group)
			readable bool
		}{
			{"at work", func(*scriptedkafka.Group) {}, true},
			{"a member hangs", func(g *scriptedkafka.Group) { g.Hang(1) }, true},
			{"its coordinator loads", func(g *scriptedkafka.Group) { g.Refuse(kerr.CoordinatorLoadInProgress) }, false},
			{"its ACL is revoked", func(g *scriptedkafka.Group) { g.Refuse(kerr.GroupAuthorizationFailed) }, false},
			{"its ACL is back", func(g *scriptedkafka.Group) { g.Refuse(nil) }, true},
			{"all members have left", func(g *scriptedkafka.Group) { g.Leave(2) }, true},
		}
		for _, step := range steps {
			for _, g := range groups {
				step.change(g)
			}
			time.Sleep(time.Minute + time.Second)

			for id := range groups {
				listing := listedGroup{id: id, coordinator: 1, protocol: id}
				at := time.Now()
				read := func(subject string) (*sweptGroup, subjectAnswers) {
					want := everything()
					want.subject = subject

					broker := brokerSweep{id: 1, lists: []listedGroup{listing}}
					k.sweeper.askCoordinator(t.Context(), &broker, want, func() time.Time { return at })

					s := &sweep{topo: topo, groups: map[string]*sweptGroup{}}
					s.merge(&broker)
					return s.groups[id], broker.raw.subject
				}

				raw, _ := read("")
				got, fromKadm := read(id)
				if !reflect.DeepEqual(got, raw) {
					t.Errorf("%s, %s:\nkadm %+v\nraw  %+v", id, step.name, got, raw)
				}

				wantDescribed := step.readable && id != protocolStreams
				if fromKadm.describes(id) != wantDescribed || fromKadm.hasOffsetsOf(id) != step.readable {
					t.Errorf("%s, %s: kadm has read %+v", id, step.name, fromKadm)
				}
			}
		}
	})
}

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

				var w *Watcher
				if setup.watcher {
					w = f.watch(WatcherConfig{})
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

		w := f.watch(WatcherConfig{})
		time.Sleep(time.Minute)
		if _, err := kadm.NewClient(f.Admin).DeleteGroup(f.Ctx(), "deleted"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(15 * time.Second)
		if !w.knows("deleted") {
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
		kafka, groups := newGroupOfEachProtocol()
		r, w := watchScripted(t, KafkaOptions{Dialer: kafka.Dial}, kafka.Run)

		for denied, g := range groups {
			askAbout(t, r, denied) // kadm now knows its coordinator, and learns of the ACL only from the answer
			g.Refuse(kerr.GroupAuthorizationFailed)
			w.Look(t.Context())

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

// The client takes turns among the brokers, so some of these questions meet the frozen one first.
func TestFrozenBrokerHidesNothingThatKadmReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := scriptedkafka.New("127.0.0.1", 9092, 2)
		frozen := kafka.AddBroker()
		kafka.CreateTopic("events", 2, 5)
		for _, id := range kafkatest.GroupNames(12) {
			kafka.AddGroup(id, "events", 1, 2, time.Now())
		}

		k := connectScripted(t, kafka)
		topo, err := k.client.ReadTopology(t.Context(), time.Now())
		if err != nil {
			t.Fatal(err)
		}
		frozen.Mute(true)

		delayed := 0
		for _, id := range kafkatest.GroupNames(12) {
			want := everything()
			want.subject = id

			start := time.Now()
			s := k.sweeper.sweepOne(t.Context(), topo, listedGroup{id: id, coordinator: 1}, want, outcome.OK("watcher", start), time.Now)
			if g := s.groups[id]; !g.reading.OK() || !g.lagReading.OK() || len(g.commits) != 2 {
				t.Errorf("%s is %+v", id, g)
			}

			took := time.Since(start)
			if took > time.Second {
				t.Errorf("%s took %s", id, took)
			}
			if took > 0 {
				delayed++
			}
		}
		if delayed == 0 {
			t.Error("no lookup met the frozen broker")
		}

		for range 4 {
			if _, err := k.client.Quotas(t.Context()); err != nil {
				t.Errorf("quotas: %v", err)
			}
			if _, reading := k.prober.readACLs(t.Context(), time.Now()); !reading.OK() {
				t.Errorf("ACLs: %+v", reading)
			}
		}
	})
}

func TestProducersOfOneTopicOrLeaderHideNoOther(t *testing.T) {
	for name, tc := range map[string]struct {
		breakOne func(*fakeKafka)
		want     []diagnose.TopicPartition
	}{
		"nothing is wrong": {
			breakOne: func(*fakeKafka) {},
			want:     []diagnose.TopicPartition{kafkatest.TP("a", 0), kafkatest.TP("a", 1), kafkatest.TP("b", 0), kafkatest.TP("b", 1)},
		},
		"a topic is denied": {
			breakOne: func(f *fakeKafka) {
				f.Server.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeProducers}, Topic: "a", Err: kerr.TopicAuthorizationFailed, Count: -1})
			},
			want: []diagnose.TopicPartition{kafkatest.TP("b", 0), kafkatest.TP("b", 1)},
		},
		"a leader is frozen": {
			breakOne: func(f *fakeKafka) { f.SetRoute(1, kafkatest.RouteHangs) },
			want:     []diagnose.TopicPartition{kafkatest.TP("a", 0), kafkatest.TP("b", 0)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 2, kfake.SeedTopics(2, "a", "b"))
				all := []diagnose.TopicPartition{kafkatest.TP("a", 0), kafkatest.TP("a", 1), kafkatest.TP("b", 0), kafkatest.TP("b", 1)}
				for _, p := range all {
					if err := f.Server.MoveTopicPartition(p.Topic, p.Partition, p.Partition); err != nil {
						t.Fatal(err)
					}
				}

				topo, err := f.k.client.ReadTopology(f.Ctx(), time.Now())
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(2 * time.Second) // so that kadm has to find the leaders itself
				tc.breakOne(f)

				var got []diagnose.TopicPartition
				for partition := range f.k.prober.countMarkerWriters(f.Ctx(), cluster.ByLeader(topo, all)) {
					got = append(got, partition)
				}

				cluster.SortPartitions(got)
				if !slices.Equal(got, tc.want) {
					t.Errorf("answered are %v, want %v", got, tc.want)
				}
			})
		})
	}
}

func TestKadmsSubscriptionsAreThoseOfTheSweep(t *testing.T) {
	encode := func(version int16, topics ...string) []byte {
		return (&kmsg.ConsumerMemberMetadata{Version: version, Topics: topics}).AppendTo(nil)
	}
	withoutLaterFields := encode(0, "t")
	withoutLaterFields[1] = 1

	for name, metadata := range map[string][]byte{
		"version 0":               encode(0, "t"),
		"version 3":               encode(3, "t", "u"),
		"later fields left out":   withoutLaterFields,
		"a pattern without match": encode(3),
		"rebalancing":             nil,
		"cut off in a name":       encode(0, "orders")[:9],
		"not a subscription":      []byte("garbage"),
	} {
		var decoded kmsg.ConsumerMemberMetadata
		_ = decoded.ReadFrom(metadata) // as kadm does

		topics, known := decodeSubscription(metadata)
		if wasDecoded(&decoded) != known || known && !slices.Equal(decoded.Topics, topics) {
			t.Errorf("%s: kadm has %q, known %t; the sweep has %q, known %t", name, decoded.Topics, wasDecoded(&decoded), topics, known)
		}
	}
}
