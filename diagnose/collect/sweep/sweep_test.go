package sweep

import (
	"fmt"
	"slices"
	"strings"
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
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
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
			s, err := f.sweeper.SweepAll(f.Ctx(), first.Topology, Everything(), source.Clock(nil))
			if err != nil {
				t.Fatal(err)
			}
			total, most := f.Calls.Total()
			if len(s.Groups) != n+2 {
				t.Errorf("%d groups seen, want %d", len(s.Groups), n+2)
			}
			if most > 5 || total > 5*3+2 {
				t.Errorf("%d groups: %d requests, %d to one broker; want at most 17 and 5", n, total, most)
			}
			if s.Requests != total {
				t.Errorf("the sweep counts %d requests, the wire %d", s.Requests, total)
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
			g := s.Groups[group]
			if g == nil {
				t.Errorf("%s is not listed", group)
				continue
			}
			if !g.Reading.OK() || !g.LagReading.OK() {
				t.Errorf("%s: reading %+v, lag %+v", group, g.Reading, g.LagReading)
			}
			if g.Protocol != want.protocol || g.Lag.Total != want.lag || len(g.Snapshot.Members) != want.members || g.Lag.EndTotal != 40 {
				t.Errorf("%s: protocol %s, lag %+v, members %+v; want %+v", group, g.Protocol, g.Lag, g.Snapshot.Members, want)
			}
			if want.members == 0 {
				continue
			}
			m := g.Snapshot.Members[0]
			all := []diagnose.TopicPartition{kafkatest.TP("t", 0), kafkatest.TP("t", 1), kafkatest.TP("t", 2), kafkatest.TP("t", 3)}
			if m.ClientID != want.client || m.InstanceID != want.instance || !slices.Equal(m.Partitions, all) {
				t.Errorf("%s: member %+v", group, m)
			}
		}
		if e := s.Groups["kip848"].Snapshot.Epoch; e < 1 {
			t.Errorf("epoch of the KIP-848 group is %d", e)
		}
		if e := s.Groups["classic"].Snapshot.Epoch; e != -1 {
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
		{"refused", kerr.GroupAuthorizationFailed, diagnose.StatusForbidden, readkafka.AdviseACL("Describe on Group bad")},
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
				bad, good := s.Groups["bad"], s.Groups["good"]
				if bad.Reading.Status != tc.status || bad.Reading.Hint != tc.hint || bad.Reading.Error == "" {
					t.Errorf("bad: %+v", bad.Reading)
				}
				if bad.LagReading.Status != tc.status {
					t.Errorf("lag of bad: %+v", bad.LagReading)
				}
				if !good.Reading.OK() || good.Lag.Total != 8 {
					t.Errorf("good: %+v, lag %+v", good.Reading, good.Lag)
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
		f.Commit("plain", "open", 2, 0) // the client may not get to commit both partitions
		f.Member("mixed", "secret", kgo.ConsumeTopics("secret", "open"))
		f.Member("plain", "open")
		f.WaitStable("mixed", 1)
		f.WaitStable("plain", 1)
		time.Sleep(15 * time.Second)
		f.Server.ControlKey(kmsg.Metadata.Int16(), hideTopic(f, "secret"))
		s := f.sweep()
		mixed, plain := s.Groups["mixed"], s.Groups["plain"]
		if !slices.Equal(mixed.HiddenTopics, []string{"secret"}) || mixed.Lag.Hidden == 0 {
			t.Errorf("hidden %v, %+v; want the topic named", mixed.HiddenTopics, mixed.Lag)
		}
		if mixed.LagReading.Status != diagnose.StatusPartial || mixed.LagReading.Hint != readkafka.AdviseACL("Describe on Topic secret") {
			t.Errorf("lag reading %+v", mixed.LagReading)
		}
		if !plain.LagReading.OK() || plain.Lag.EndTotal != 10 {
			t.Errorf("plain: %+v, %+v", plain.LagReading, plain.Lag)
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
	s := &Sweep{Groups: map[string]*Group{}, Topology: &cluster.Topology{PartitionCount: 4, Topics: map[string]*cluster.Topic{"t": {Partitions: make([]cluster.Partition, 4)}}}}
	s.merge(&Coordinator{lists: []Listing{{ID: "g"}}, raw: rawAnswers{described: []*kmsg.DescribeGroupsResponse{{Groups: []kmsg.DescribeGroupsResponseGroup{in}}}}})
	g := s.Groups["g"]
	kept := 0
	for _, m := range g.Snapshot.Members {
		kept += len(m.Partitions)
	}
	if len(g.Snapshot.Members) != 2 || kept != 4+MaxUnseen || g.Lag.Hidden != 200_000-kept {
		t.Errorf("%d members with %d partitions, %d hidden", len(g.Snapshot.Members), kept, g.Lag.Hidden)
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
				a, b := s.Groups["a"], s.Groups["b"]
				if a == nil || b == nil {
					t.Fatalf("groups %v", s.Groups)
				}
				if a.Lag.Total != 8 || a.State != "Empty" || !a.Reading.OK() {
					t.Errorf("a: lag %+v, state %s, %+v %+v", a.Lag, a.State, a.Reading, a.LagReading)
				}
				if len(b.Snapshot.Members) != 1 || b.State != "Stable" || b.Protocol != "classic" || b.Lag.Total != 0 || b.Lag.EndTotal != 10 {
					t.Errorf("b: %+v, lag %+v", b.Snapshot, b.Lag)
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
			if g := asked.Groups[id]; g == nil || g.Reading.Source != source {
				t.Errorf("%s: %+v", id, g)
			}
		}
		watched := f.sweeper.SweepGroups(f.Ctx(), asked.Topology, Want{Describe: func(Listing) bool { return false }}, source.Clock(nil))
		for id, g := range watched.Groups {
			if g.Reading.Known() != diagnose.StatusSkipped {
				t.Errorf("%s: %+v", id, g.Reading)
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
		for _, b := range s.Brokers {
			want := diagnose.StatusOK
			if b.ID == 1 {
				want = diagnose.StatusTimeout
			}
			if b.List.Status != want {
				t.Errorf("broker %d: %+v, want %s", b.ID, b.List, want)
			}
		}
		for id, g := range all.Groups {
			if _, seen := s.Groups[id]; seen != (g.Coordinator != 1) {
				t.Errorf("group %s of broker %d seen: %v", id, g.Coordinator, seen)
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

// The type that a group is listed with decides which request describes it.
func TestGroupTypeDecidesTheRequest(t *testing.T) {
	consumer := func(f *fakeKafka, group string) {
		f.Member(group, "t", kgo.ServerSideBalancer())
		f.WaitStable(group, 1)
	}
	refuse35 := func(f *fakeKafka) {
		f.Server.ControlKey(kmsg.ConsumerGroupDescribe.Int16(), func(kreq kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := kreq.ResponseKind().(*kmsg.ConsumerGroupDescribeResponse)
			for _, id := range kreq.(*kmsg.ConsumerGroupDescribeRequest).Groups {
				g := kmsg.NewConsumerGroupDescribeResponseGroup()
				g.Group, g.ErrorCode = id, kerr.UnsupportedVersion.Code
				resp.Groups = append(resp.Groups, g)
			}
			return resp, nil, true
		})
	}
	converted := func(f *fakeKafka) {
		f.Server.ControlKey(kmsg.DescribeGroups.Int16(), func(kreq kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := kreq.ResponseKind().(*kmsg.DescribeGroupsResponse)
			for _, id := range kreq.(*kmsg.DescribeGroupsRequest).Groups {
				g := kmsg.NewDescribeGroupsResponseGroup()
				g.Group, g.State, g.ErrorCode, g.ErrorMessage = id, "Dead", kerr.GroupIDNotFound.Code, kmsg.StringPtr("Group "+id+" is not a classic group.")
				resp.Groups = append(resp.Groups, g)
			}
			return resp, nil, true
		})
	}
	for _, tc := range []struct {
		name              string
		versions          *kversion.Versions
		setup             func(f *fakeKafka)
		status            diagnose.Status
		protocol          string
		classic, consumer int // requests
		text              string
	}{
		{"4.x, new protocol", nil, func(f *fakeKafka) { consumer(f, "g") }, diagnose.StatusOK, "consumer", 0, 1, ""},
		{"4.x, classic", nil, func(f *fakeKafka) { f.Commit("g", "t", 2, 1) }, diagnose.StatusOK, "classic", 1, 0, ""},
		{"4.x, converted between list and describe", nil, func(f *fakeKafka) {
			f.Commit("g", "t", 2, 1)
			converted(f)
		}, diagnose.StatusPartial, "classic", 1, 0, "of the new protocol by now"},
		{"3.9, preview of the new protocol", nil, func(f *fakeKafka) {
			consumer(f, "g")
			refuse35(f)
		}, diagnose.StatusUnsupported, "consumer", 0, 1, "cannot describe them"},
		{"3.9, classic", kversion.V3_9_0(), func(f *fakeKafka) { f.Commit("g", "t", 2, 1) }, diagnose.StatusOK, "classic", 1, 0, ""},
		{"3.7, no types", kversion.V3_7_0(), func(f *fakeKafka) { f.Commit("g", "t", 2, 1) }, diagnose.StatusOK, "classic", 1, 0, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				opts := []kfake.Opt{kfake.SeedTopics(2, "t")}
				if tc.versions != nil {
					opts = append(opts, kfake.MaxVersions(tc.versions))
				}
				f := newFake(t, 1, opts...)
				tc.setup(f)
				f.Calls.Reset()
				g := f.sweep().Groups["g"]
				if g == nil || g.Reading.Status != tc.status || g.Protocol != tc.protocol || !strings.Contains(g.Reading.Error, tc.text) {
					t.Fatalf("group %+v", g)
				}
				if a, b := f.Calls.Of(kmsg.DescribeGroups), f.Calls.Of(kmsg.ConsumerGroupDescribe); a != tc.classic || b != tc.consumer {
					t.Errorf("%d DescribeGroups, %d ConsumerGroupDescribe; want %d, %d", a, b, tc.classic, tc.consumer)
				}
			})
		})
	}
}
