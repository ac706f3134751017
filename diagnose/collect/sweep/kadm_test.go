package sweep

import (
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

func TestKadmReadsAGroupAsTheSweepDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka, groups := newGroupOfEachProtocol()
		sw := NewSweeper(kafkatest.DialScripted(t, kafka.Dial))
		go kafka.Run(t.Context())

		topo, err := sw.client.ReadTopology(t.Context(), time.Now())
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
				listing := Listing{ID: id, Coordinator: 1, Protocol: id}
				at := time.Now()
				read := func(subject string) (*Group, subjectAnswers) {
					want := Everything()
					want.Subject = subject

					broker := Coordinator{ID: 1, lists: []Listing{listing}}
					sw.askCoordinator(t.Context(), &broker, want, func() time.Time { return at })

					s := &Sweep{Topology: topo, Groups: map[string]*Group{}}
					s.merge(&broker)
					return s.Groups[id], broker.raw.subject
				}

				raw, _ := read("")
				got, fromKadm := read(id)
				if !reflect.DeepEqual(got, raw) {
					t.Errorf("%s, %s:\nkadm %+v\nraw  %+v", id, step.name, got, raw)
				}

				wantDescribed := step.readable && id != ProtocolStreams
				if fromKadm.describes(id) != wantDescribed || fromKadm.hasOffsetsOf(id) != step.readable {
					t.Errorf("%s, %s: kadm has read %+v", id, step.name, fromKadm)
				}
			}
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

		sw := NewSweeper(kafkatest.DialScripted(t, kafka.Dial))
		topo, err := sw.client.ReadTopology(t.Context(), time.Now())
		if err != nil {
			t.Fatal(err)
		}
		frozen.Mute(true)

		delayed := 0
		for _, id := range kafkatest.GroupNames(12) {
			want := Everything()
			want.Subject = id

			start := time.Now()
			s := sw.SweepOne(t.Context(), topo, Listing{ID: id, Coordinator: 1}, want, readkafka.ReadingOK("watcher", start), time.Now)
			if g := s.Groups[id]; !g.Reading.OK() || !g.LagReading.OK() || len(g.Commits) != 2 {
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
			if _, err := sw.client.Quotas(t.Context()); err != nil {
				t.Errorf("quotas: %v", err)
			}
			if _, err := sw.client.ACLs(t.Context()); err != nil {
				t.Errorf("ACLs: %v", err)
			}
		}
	})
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
