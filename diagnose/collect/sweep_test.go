package collect

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
)

// The promise: at most 5 requests per broker + 2, whatever the number of groups.
func TestSweepRequestsDoNotDependOnGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3, kfake.SeedTopics(6, "t"))
		var counts []int
		for _, n := range []int{12, 150} {
			for _, g := range kafkatest.GroupNames(n) {
				f.Commit(g, "t", 6, 0)
			}
			f.Member("live", "t")
			f.Member("new", "t", kgo.ServerSideBalancer())
			f.WaitStable("live", len(counts)+1)
			f.WaitStable("new", len(counts)+1)
			first := f.sweep() // connections and versions are known from here on
			f.Calls.Reset()
			s, err := f.k.sweeper.sweepAll(f.Ctx(), first.topo, everything(), source.Clock(nil))
			if err != nil {
				t.Fatal(err)
			}
			total, most := f.Calls.Total()
			if len(s.groups) != n+2 {
				t.Errorf("%d groups seen, want %d", len(s.groups), n+2)
			}
			if most > 5 || total > 5*3+2 {
				t.Errorf("%d groups: %d requests, %d to one broker; want at most 17 and 5", n, total, most)
			}
			if s.requests != total {
				t.Errorf("the sweep counts %d requests, the wire %d", s.requests, total)
			}
			counts = append(counts, total)
		}
		if counts[0] != counts[1] {
			t.Errorf("requests grew with the groups: %v", counts)
		}
	})
}

func TestSweepReadsBothProtocols(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(4, "t"), kfake.BrokerConfigs(map[string]string{"group.consumer.heartbeat.interval.ms": "100"}))
		f.Produce("t", 4, 10)
		f.Member("classic", "t", kgo.ClientID("old-app"), kgo.InstanceID("i-1"))
		f.Member("kip848", "t", kgo.ClientID("new-app"), kgo.ServerSideBalancer())
		f.WaitStable("classic", 1)
		f.WaitStable("kip848", 1)
		f.Commit("empty", "t", 4, 3)
		time.Sleep(15 * time.Second) // auto commits
		s := f.sweep()
		for group, want := range map[string]struct {
			protocol, client, instance string
			lag                        int64
			members                    int
		}{
			"classic": {"classic", "old-app", "i-1", 0, 1},
			"kip848":  {"consumer", "new-app", "", 0, 1},
			"empty":   {"classic", "", "", 28, 0},
		} {
			g := s.groups[group]
			if g == nil {
				t.Errorf("%s is not listed", group)
				continue
			}
			if !g.reading.OK() || !g.lagReading.OK() {
				t.Errorf("%s: reading %+v, lag %+v", group, g.reading, g.lagReading)
			}
			if g.protocol != want.protocol || g.lag.Total != want.lag || len(g.snapshot.Members) != want.members || g.lag.EndTotal != 40 {
				t.Errorf("%s: protocol %s, lag %+v, members %+v; want %+v", group, g.protocol, g.lag, g.snapshot.Members, want)
			}
			if want.members == 0 {
				continue
			}
			m := g.snapshot.Members[0]
			all := []diagnose.TopicPartition{kafkatest.TP("t", 0), kafkatest.TP("t", 1), kafkatest.TP("t", 2), kafkatest.TP("t", 3)}
			if m.ClientID != want.client || m.InstanceID != want.instance || !slices.Equal(m.Partitions, all) {
				t.Errorf("%s: member %+v", group, m)
			}
		}
		if e := s.groups["kip848"].snapshot.Epoch; e < 1 {
			t.Errorf("epoch of the KIP-848 group is %d", e)
		}
		if e := s.groups["classic"].snapshot.Epoch; e != -1 {
			t.Errorf("epoch of the classic group is %d, want -1", e)
		}
	})
}

// One refused or moving group costs only itself, and says what is missing.
func TestSweepKeepsFailuresApart(t *testing.T) {
	describe := []kmsg.Key{kmsg.DescribeGroups, kmsg.OffsetFetch}
	for _, tc := range []struct {
		name   string
		err    *kerr.Error
		status diagnose.Status
		hint   string
	}{
		{"refused", kerr.GroupAuthorizationFailed, diagnose.StatusForbidden, outcome.AdviseACL("Describe on Group bad")},
		{"moving", kerr.NotCoordinator, diagnose.StatusFailed, ""},
		{"loading", kerr.CoordinatorLoadInProgress, diagnose.StatusFailed, ""},
		{"gone", kerr.GroupIDNotFound, diagnose.StatusEmpty, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1, kfake.SeedTopics(2, "t"))
				f.Produce("t", 2, 5)
				for _, g := range []string{"bad", "good"} {
					f.Commit(g, "t", 2, 1)
				}
				h := f.Server.Fault(kfake.Fault{Keys: describe, Group: "bad", Err: tc.err, Count: -1})
				s := f.sweep()
				if h.Hits() == 0 {
					t.Fatal("the fault was not met")
				}
				bad, good := s.groups["bad"], s.groups["good"]
				if bad.reading.Status != tc.status || bad.reading.Hint != tc.hint || bad.reading.Error == "" {
					t.Errorf("bad: %+v", bad.reading)
				}
				if bad.lagReading.Status != tc.status {
					t.Errorf("lag of bad: %+v", bad.lagReading)
				}
				if !good.reading.OK() || good.lag.Total != 8 {
					t.Errorf("good: %+v, lag %+v", good.reading, good.lag)
				}
			})
		})
	}
}

// OffsetFetch leaves partitions of a refused topic out without a word.
func TestSweepNamesTopicsItMayNotSee(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(2, "secret", "open"))
		f.Produce("open", 2, 5)
		f.Member("mixed", "secret", kgo.ConsumeTopics("secret", "open"))
		f.Member("plain", "open")
		f.WaitStable("mixed", 1)
		f.WaitStable("plain", 1)
		time.Sleep(15 * time.Second)
		f.Server.ControlKey(kmsg.Metadata.Int16(), hideTopic(f, "secret"))
		s := f.sweep()
		mixed, plain := s.groups["mixed"], s.groups["plain"]
		if !slices.Equal(mixed.hidden, []string{"secret"}) || mixed.lag.Hidden == 0 {
			t.Errorf("hidden %v, %+v; want the topic named", mixed.hidden, mixed.lag)
		}
		if mixed.lagReading.Status != diagnose.StatusPartial || mixed.lagReading.Hint != outcome.AdviseACL("Describe on Topic secret") {
			t.Errorf("lag reading %+v", mixed.lagReading)
		}
		if !plain.lagReading.OK() || plain.lag.EndTotal != 10 {
			t.Errorf("plain: %+v, %+v", plain.lagReading, plain.lag)
		}
	})
}

// hideTopic answers Metadata as a broker does to a client that may not describe
// a topic.
// A client of the group writes the assignment, and no broker checks it. What no
// cluster could have assigned takes no memory, and is counted as hidden.
func TestSweepBoundsAssignments(t *testing.T) {
	assigned := kmsg.NewConsumerMemberAssignment()
	topic := kmsg.NewConsumerMemberAssignmentTopic()
	topic.Topic = "t"
	for p := range int32(100_000) {
		topic.Partitions = append(topic.Partitions, p)
	}
	assigned.Topics = append(assigned.Topics, topic)
	in := kmsg.NewDescribeGroupsResponseGroup()
	in.Group, in.State, in.ProtocolType = "g", "Stable", "consumer"
	for _, id := range []string{"a", "b"} {
		m := kmsg.NewDescribeGroupsResponseGroupMember()
		m.MemberID, m.MemberAssignment = id, assigned.AppendTo(nil)
		in.Members = append(in.Members, m)
	}
	s := &sweep{groups: map[string]*sweptGroup{}, topo: &cluster.Topology{PartitionCount: 4, Topics: map[string]*cluster.Topic{"t": {Partitions: make([]cluster.Partition, 4)}}}}
	s.merge(&brokerSweep{lists: []listedGroup{{id: "g"}}, raw: rawAnswers{described: []*kmsg.DescribeGroupsResponse{{Groups: []kmsg.DescribeGroupsResponseGroup{in}}}}})
	g := s.groups["g"]
	kept := 0
	for _, m := range g.snapshot.Members {
		kept += len(m.Partitions)
	}
	if len(g.snapshot.Members) != 2 || kept != 4+maxUnseen || g.lag.Hidden != 200_000-kept {
		t.Errorf("%d members with %d partitions, %d hidden", len(g.snapshot.Members), kept, g.lag.Hidden)
	}
}

func hideTopic(f *fakeKafka, topic string) func(kmsg.Request) (kmsg.Response, error, bool) {
	info := f.Server.TopicInfo("open")
	port := int32(9092)
	return func(kreq kmsg.Request) (kmsg.Response, error, bool) {
		f.Server.KeepControl()
		req := kreq.(*kmsg.MetadataRequest)
		resp := req.ResponseKind().(*kmsg.MetadataResponse)
		b := kmsg.NewMetadataResponseBroker()
		b.NodeID, b.Host, b.Port = 0, "localhost", port
		resp.Brokers = append(resp.Brokers, b)
		if req.Topics != nil && len(req.Topics) == 0 {
			return resp, nil, true
		}
		tr := kmsg.NewMetadataResponseTopic()
		tr.Topic, tr.TopicID = kmsg.StringPtr("open"), info.TopicID
		for p := range int32(2) {
			pr := kmsg.NewMetadataResponseTopicPartition()
			pr.Partition, pr.Leader, pr.Replicas, pr.ISR = p, 0, []int32{0}, []int32{0}
			tr.Partitions = append(tr.Partitions, pr)
		}
		resp.Topics = append(resp.Topics, tr)
		return resp, nil, true
	}
}

func TestSweepOldBrokers(t *testing.T) {
	for _, tc := range []struct {
		name     string
		versions *kversion.Versions
	}{
		{"3.7: no group types", kversion.V3_7_0()},
		{"2.8: offsets of one group at a time", kversion.V2_8_0()},
		{"2.4: no states either", kversion.V2_4_0()},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, 1, kfake.SeedTopics(2, "t"), kfake.MaxVersions(tc.versions))
				f.Produce("t", 2, 5)
				f.Commit("a", "t", 2, 1)
				f.Member("b", "t")
				f.WaitStable("b", 1)
				time.Sleep(90 * time.Second) // a partition whose offset comes late waits out a fetch of the other
				s := f.sweep()
				a, b := s.groups["a"], s.groups["b"]
				if a == nil || b == nil {
					t.Fatalf("groups %v", s.groups)
				}
				if a.lag.Total != 8 || a.state != "Empty" || !a.reading.OK() {
					t.Errorf("a: lag %+v, state %s, %+v %+v", a.lag, a.state, a.reading, a.lagReading)
				}
				if len(b.snapshot.Members) != 1 || b.state != "Stable" || b.protocol != "classic" || b.lag.Total != 0 || b.lag.EndTotal != 10 {
					t.Errorf("b: %+v, lag %+v", b.snapshot, b.lag)
				}
			})
		})
	}
}

// Share and streams groups are described by requests of their own, and like others only when that is wanted.
func TestSweepOfShareAndStreamsGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "t"))
		f.Server.ControlKey(kmsg.ListGroups.Int16(), func(kreq kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := kreq.ResponseKind().(*kmsg.ListGroupsResponse)
			for id, typ := range map[string]string{"s": "Share", "k": "Streams"} {
				g := kmsg.NewListGroupsResponseGroup()
				g.Group, g.GroupType, g.GroupState = id, typ, "Stable"
				resp.Groups = append(resp.Groups, g)
			}
			return resp, nil, true
		})
		asked := f.sweep()
		for id, source := range map[string]string{"s": srcShare, "k": srcStreams} {
			if g := asked.groups[id]; g == nil || g.reading.Source != source {
				t.Errorf("%s: %+v", id, g)
			}
		}
		watched := f.k.sweeper.sweepGroups(f.Ctx(), asked.topo, sweepWant{describe: func(listedGroup) bool { return false }}, source.Clock(nil))
		for id, g := range watched.groups {
			if g.reading.Known() != diagnose.StatusSkipped {
				t.Errorf("%s: %+v", id, g.reading)
			}
		}
	})
}

// A broker that does not answer costs its groups and its time, nothing else.
func TestSweepWithASilentBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3, kfake.SeedTopics(3, "t"))
		for _, g := range kafkatest.GroupNames(30) {
			f.Commit(g, "t", 3, 0)
		}
		all := f.sweep()
		f.Silence(1, kmsg.ListGroups)
		start := time.Now()
		s := f.sweep()
		if took := time.Since(start); took > 9*time.Second {
			t.Errorf("took %s, want the request timeout with its retry", took)
		}
		for _, b := range s.brokers {
			want := diagnose.StatusOK
			if b.id == 1 {
				want = diagnose.StatusTimeout
			}
			if b.list.Status != want {
				t.Errorf("broker %d: %+v, want %s", b.id, b.list, want)
			}
		}
		for id, g := range all.groups {
			if _, seen := s.groups[id]; seen != (g.coordinator != 1) {
				t.Errorf("group %s of broker %d seen: %v", id, g.coordinator, seen)
			}
		}
	})
}

// One group whose client wrote too much must not hide the others of its request.
func TestTooLargeAnswersAreAskedForInHalves(t *testing.T) {
	failed, asked := map[string]error{}, 0
	var mu sync.Mutex
	got := inChunks(kafkatest.GroupNames(20), failed, &mu, func(gs []string) ([]string, error) {
		asked++
		if slices.Contains(gs, kafkatest.GroupNames(20)[7]) {
			return nil, fmt.Errorf("DescribeGroups: %w", readkafka.ErrTooLarge)
		}
		return gs, nil
	})
	if all := slices.Concat(got...); len(all) != 19 || len(failed) != 1 || failed[kafkatest.GroupNames(20)[7]] == nil || asked > 11 {
		t.Errorf("%d groups read with %d requests, failed %v", len(all), asked, failed)
	}
}

// sweep looks at everything.
func (f *fakeKafka) sweep() *sweep {
	f.T.Helper()
	s, err := f.k.sweeper.sweepAll(f.Ctx(), nil, everything(), source.Clock(nil))
	if err != nil {
		f.T.Fatal(err)
	}
	return s
}
