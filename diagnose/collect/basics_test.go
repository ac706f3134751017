package collect

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// answering is a server that says something to whoever connects, "" for nothing, and
// hangs up if told so.
func answering(text string, hangUp bool) func() (net.Conn, error) {
	return func() (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			if hangUp {
				_, _ = theirs.Read(make([]byte, 1024))
				_, _ = io.WriteString(theirs, text)
				_ = theirs.Close()
				return
			}
			_, _ = io.Copy(io.Discard, theirs)
		}()
		return ours, nil
	}
}

// Each address tells what its connection said and what to check, without a secret and
// in good time.
func TestAddressesSayWhatTheConnectionSaid(t *testing.T) {
	for _, tc := range []struct {
		name       string
		dial       func() (net.Conn, error)
		said, hint string
		within     time.Duration
	}{
		{"nobody listens", kafkatest.Refuse, "connection refused", "port", 500 * time.Millisecond},
		{"wrong name", func() (net.Conn, error) { return nil, &net.OpError{Op: "dial", Err: &net.DNSError{IsNotFound: true}} }, "no such host", "DNS", 500 * time.Millisecond},
		{"a web server", answering("HTTP/1.1 400 Bad Request\r\n\r\n", true), "it isn't Kafka", "port", 500 * time.Millisecond},
		{"a TLS listener", answering("\x15\x03\x03\x00\x02\x02\x46", true), "it wants TLS", outcome.HintTLSOn, 500 * time.Millisecond},
		{"hangs up", answering("", true), "closed the connection at once", "tls and sasl", 500 * time.Millisecond},
		{"silent", answering("", false), "no answer in 2 s", "firewall", 2 * time.Second},
		{"packets are dropped", func() (net.Conn, error) { return nil, &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded} }, "no answer", "firewall", 3 * time.Second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k, err := NewKafkaWith(KafkaConfig{BootstrapServers: []string{"kafka-1:9092"}}, kafkatest.Quiet(), KafkaOptions{
					Dialer: func(context.Context, string, string) (net.Conn, error) { return tc.dial() },
				})
				if err != nil {
					t.Fatal(err)
				}
				defer k.Close()
				start := time.Now()
				got := k.prober.addresses(t.Context())
				if took := time.Since(start); took > tc.within {
					t.Errorf("took %s, want at most %s", took, tc.within)
				}
				if open := tc.hint == outcome.HintTLSOn || tc.name == "a web server" || tc.name == "hangs up"; len(got) == 1 && got[0].Open != open {
					t.Errorf("open: %v, want %v", got[0].Open, open)
				}
				faults := map[string]diagnose.ConnectionFault{"nobody listens": diagnose.ConnectionRefused, "silent": diagnose.ConnectionHung, "packets are dropped": diagnose.ConnectionDropped}
				if len(got) == 1 && got[0].Fault != faults[tc.name] {
					t.Errorf("fault %q, want %q", got[0].Fault, faults[tc.name])
				}
				if len(got) != 1 || got[0].Address != "kafka-1:9092" || !strings.Contains(got[0].Said, tc.said) || !strings.Contains(got[0].Hint, tc.hint) {
					t.Errorf("%+v, want %q and %q", got, tc.said, tc.hint)
				}
			})
		})
	}
}

// One server that answers is enough.
func TestKafkaIsThereWhenOneAddressAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		k, err := NewKafkaWith(KafkaConfig{BootstrapServers: []string{"gone:9092", "localhost:9092"}}, kafkatest.Quiet(), KafkaOptions{
			Dialer: func(ctx context.Context, network, host string) (net.Conn, error) {
				if strings.HasPrefix(host, "gone") {
					return kafkatest.Refuse()
				}
				return f.Net.DialContext(ctx, network, host)
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer k.Close()
		if got := k.prober.addresses(t.Context()); got != nil {
			t.Errorf("%+v, want none", got)
		}
	})
}

// With a wrong address the answer names it, and comes at once.
func TestWrongAddressesAreNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1)
		k, err := NewKafkaWith(KafkaConfig{BootstrapServers: []string{"a:1", "b:2", "c:3", "d:4", "e:5", "f:6"}}, kafkatest.Quiet(), KafkaOptions{
			Dialer: func(context.Context, string, string) (net.Conn, error) { return kafkatest.Refuse() },
		})
		if err != nil {
			t.Fatal(err)
		}
		defer k.Close()
		f.k = k
		start := time.Now()
		b := f.collect(f.runner(nil, nil), diagnose.Request{}).Basics
		if took := time.Since(start); took > time.Second {
			t.Errorf("took %s", took)
		}
		if len(b.Addresses) != 5 || b.Addresses[1] != (diagnose.Address{Address: "b:2", Said: b.Addresses[0].Said, Hint: b.Addresses[0].Hint, Fault: diagnose.ConnectionRefused}) {
			t.Errorf("addresses %+v", b.Addresses)
		}
		for name, r := range map[string]diagnose.Reading{
			"partitions": b.Partitions.Reading, "disks": b.DisksReading, "controllers": b.Controllers.Reading, "unread": b.UnreadReading,
		} {
			if r.Status != diagnose.StatusUnreachable {
				t.Errorf("%s: %+v", name, r)
			}
		}
	})
}

// wounded is a cluster of brokers 0 and 1 that has lost broker 2.
func wounded(now time.Time) *cluster.Topology {
	resp := kmsg.NewPtrMetadataResponse()
	for id := range int32(2) {
		resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{NodeID: id, Host: "localhost", Port: 9092 + id})
	}
	all := []int32{0, 1, 2}
	for name, parts := range map[string][]kmsg.MetadataResponseTopicPartition{
		"whole":  {kafkatest.MetadataPartition(0, 0, []int32{0, 1}, []int32{0, 1}, nil)},
		"strict": {kafkatest.MetadataPartition(0, 0, all, []int32{0, 1}, []int32{2}), kafkatest.MetadataPartition(1, 1, all, []int32{0, 1}, []int32{2})},
		"usual":  {kafkatest.MetadataPartition(0, 0, all, []int32{0, 1}, []int32{2})},
		"single": {kafkatest.MetadataPartition(0, -1, []int32{2}, []int32{2}, []int32{2})},
	} {
		topic := kmsg.NewMetadataResponseTopic()
		topic.Topic, topic.Partitions = kmsg.StringPtr(name), parts
		resp.Topics = append(resp.Topics, topic)
	}
	return cluster.NewTopology(resp, now)
}

func TestPartitionsThatLackSomething(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2)
		f.Server.ControlKey(kmsg.DescribeConfigs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
			for _, in := range r.(*kmsg.DescribeConfigsRequest).Resources {
				out := kmsg.NewDescribeConfigsResponseResource()
				out.ResourceType, out.ResourceName = in.ResourceType, in.ResourceName
				c := kmsg.NewDescribeConfigsResponseResourceConfig()
				c.Name, c.Value = minInSyncConfig, kmsg.StringPtr("2")
				switch in.ResourceName {
				case "strict":
					c.Value = kmsg.StringPtr("3")
				case "usual":
					out.ErrorCode = kerr.TopicAuthorizationFailed.Code
				case "whole":
					t.Error("asked about a topic that lacks nothing")
				}
				if out.ErrorCode == 0 {
					out.Configs = append(out.Configs, c)
				}
				resp.Resources = append(resp.Resources, out)
			}
			return resp, nil, true
		})
		f.Server.ControlKey(kmsg.ListPartitionReassignments.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			resp := r.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
			moving := kmsg.NewListPartitionReassignmentsResponseTopic()
			moving.Topic = "usual"
			moving.Partitions = append(moving.Partitions, kmsg.NewListPartitionReassignmentsResponseTopicPartition())
			resp.Topics = append(resp.Topics, moving)
			return resp, nil, true
		})
		p := f.k.prober.readPartitions(f.Ctx(), wounded(time.Now()), time.Now)
		if p.Total != 5 || p.Leaderless != 1 || p.UnderReplicated != 3 || p.BelowMin != 2 {
			t.Errorf("%+v, want 1 of 5 without a leader, 3 short of a copy, 2 that refuse writes", p)
		}
		if p.MinReading.Status != diagnose.StatusPartial || p.MinReading.Hint == "" {
			t.Errorf("reading %+v, want that a topic was refused", p.MinReading)
		}
		for _, one := range p.Faulty {
			want := map[string]int{"strict": 3, "usual": 2, "single": 2}[one.Topic]
			if one.MinInSync != want || one.Moving != (one.Topic == "usual") {
				t.Errorf("%+v, want min.insync.replicas %d", one, want)
			}
		}
	})
}

// A healthy cluster is not asked for more.
func TestWholePartitionsCostNoRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(4, "t"))
		topo := f.Topology()
		f.Calls.Reset()
		p := f.k.prober.readPartitions(f.Ctx(), topo, time.Now)
		if n, _ := f.Calls.Total(); n != 0 || !p.OK() || p.Total != 4 || len(p.Faulty) != 0 {
			t.Errorf("%d requests, %+v", n, p)
		}
	})
}

func TestWorstPartitionsComeFirst(t *testing.T) {
	one := func(topic string, leader int32, inSync int) diagnose.FaultyPartition {
		return diagnose.FaultyPartition{TopicPartition: kafkatest.TP(topic, 0), Leader: leader, InSync: make([]int32, inSync), Replicas: make([]int32, 3), MinInSync: 2}
	}
	ps := []diagnose.FaultyPartition{one("a-short", 1, 2), one("b-refuses", 1, 1), one("c-leaderless", -1, 1), one("d-asked", 1, 2)}
	for range diagnose.MaxFaulty {
		ps = append(ps, one("e-short", 1, 2))
	}
	got := worstFirst(ps, func(p diagnose.FaultyPartition) bool { return p.Topic == "d-asked" })
	var topics []string
	for _, p := range got[:4] {
		topics = append(topics, p.Topic)
	}
	if want := []string{"d-asked", "c-leaderless", "b-refuses", "a-short"}; !slices.Equal(topics, want) || len(got) != diagnose.MaxFaulty {
		t.Errorf("%d partitions, first %v; want %v", len(got), topics, want)
	}
}

// The leader of the quorum has a clock of its own, here an hour behind.
func TestAbsentBrokers(t *testing.T) {
	now := time.Unix(100_000, 0).UTC()
	replica := func(id int32, end int64, asked, caughtUp time.Duration) kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
		r := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
		r.ReplicaID, r.LogEndOffset = id, end
		r.LastFetchTimestamp = now.Add(-time.Hour - asked).UnixMilli()
		r.LastCaughtUpTimestamp = now.Add(-time.Hour - caughtUp).UnixMilli()
		return r
	}
	p := kmsg.NewDescribeQuorumResponseTopicPartition()
	p.LeaderID = 100
	p.CurrentVoters = []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{
		replica(100, 50, 0, 0), replica(101, 50, 300*time.Millisecond, 300*time.Millisecond), replica(102, 10, time.Minute, 2*time.Minute),
	}
	p.Observers = []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{
		replica(0, 50, 0, 0), replica(1, 50, 0, 0), replica(2, 40, 30*time.Second, 31*time.Second),
		replica(3, 40, 20*time.Second, 20*time.Second), // had no partition
		replica(4, 49, 100*time.Millisecond, time.Second),
	}
	var q quorum
	q.addReplicas(&p, now)
	if v := q.Voters; len(v) != 3 || v[0].Behind != 0 || v[2].Behind != 40 || !v[2].CaughtUp.Equal(now.Add(-2*time.Minute)) {
		t.Errorf("voters %+v", v)
	}
	got := absentBrokers(wounded(now), q, map[int32]outcome.Failure{1: {}}) // 1 is only out of the bot's reach
	want := []diagnose.AbsentBroker{{ID: 3, LastSeen: now.Add(-20 * time.Second)}, {ID: 2, Partitions: 4, LastSeen: now.Add(-31 * time.Second)}}
	if len(got) != 2 || !got[0].LastSeen.Equal(want[0].LastSeen) || got[0].ID != 3 || got[1].ID != 2 || got[1].Partitions != 4 || !got[1].LastSeen.Equal(want[1].LastSeen) {
		t.Errorf("absent %+v\nwant %+v", got, want)
	}
	q.followers[4].silent = true // broker 1, which the cluster still lists
	if got := absentBrokers(wounded(now), q, map[int32]outcome.Failure{1: {}}); len(got) != 3 || got[0].ID != 1 || got[0].Partitions != 4 {
		t.Errorf("a broker that has just died: %+v", got)
	}
	nobody := noQuorum(diagnose.Reading{Status: diagnose.StatusTimeout})
	nobody.Quorum = true
	dead := map[int32]outcome.Failure{0: {Status: diagnose.StatusTimeout}, 1: {Status: diagnose.StatusUnreachable}}
	if got := absentBrokers(wounded(now), nobody, dead); len(got) != 2 || got[0].ID != 1 || got[1].ID != 2 {
		t.Errorf("without a controller: %+v, want the one that refuses connections, and the one that is not listed", got)
	}
}

func TestDisks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 3)
		f.Server.ControlKey(kmsg.DescribeLogDirs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.Server.KeepControl()
			if topics := r.(*kmsg.DescribeLogDirsRequest).Topics; topics == nil {
				t.Error("asked for every partition of the broker")
			}
			resp := r.ResponseKind().(*kmsg.DescribeLogDirsResponse)
			switch f.Server.CurrentNode() {
			case 0:
				good, bad := kmsg.NewDescribeLogDirsResponseDir(), kmsg.NewDescribeLogDirsResponseDir()
				good.Dir, good.TotalBytes, good.UsableBytes = "/a", 1000, 10
				bad.Dir, bad.ErrorCode = "/b", kerr.KafkaStorageError.Code
				resp.Dirs = append(resp.Dirs, good, bad)
			case 1:
				resp.ErrorCode = kerr.ClusterAuthorizationFailed.Code
			default:
				old := kmsg.NewDescribeLogDirsResponseDir() // before KIP-827
				old.Dir = "/a"
				resp.Dirs = append(resp.Dirs, old)
			}
			return resp, nil, true
		})
		got := f.k.prober.readDisks(f.Ctx(), []int32{0, 1, 2}, time.Now)
		if got.reading.Status != diagnose.StatusPartial || !strings.Contains(got.reading.Error, "broker 1") {
			t.Errorf("reading %+v", got.reading)
		}
		by := map[string]diagnose.Disk{}
		for _, d := range got.list {
			by[fmt.Sprint(d.Broker, d.Dir)] = d
		}
		if d := by["0/a"]; len(by) != 3 || d.Total != 1000 || d.Usable != 10 || d.Failed {
			t.Errorf("disks %+v", by)
		}
		if d := by["0/b"]; !d.Failed || d.OK() {
			t.Errorf("failed disk %+v", d)
		}
		if d := by["2/a"]; d.Total != -1 || d.Usable != -1 {
			t.Errorf("disk of an old broker %+v", d)
		}
	})
}

// An hour of peace must not hide that a disk has been filling for ten minutes.
func TestPaceOfADisk(t *testing.T) {
	now := time.Unix(100_000, 0).UTC()
	at := func(minutes int, usable int64) diagnose.DiskPoint {
		return diagnose.DiskPoint{At: now.Add(-time.Duration(minutes) * time.Minute), Usable: usable}
	}
	disk := diagnose.Disk{Reading: diagnose.Reading{AsOf: now}, Usable: 500}
	for _, tc := range []struct {
		name   string
		points []diagnose.DiskPoint
		want   int // minutes ago, 0 for none
	}{
		{"no memory", nil, 0},
		{"only this look", []diagnose.DiskPoint{at(0, 500)}, 0},
		{"young watch", []diagnose.DiskPoint{at(4, 600), at(2, 590)}, 4},
		{"steady", []diagnose.DiskPoint{at(60, 1100), at(30, 800), at(12, 620), at(2, 520)}, 60},
		{"began lately", []diagnose.DiskPoint{at(60, 1000), at(30, 1000), at(12, 1000), at(2, 600)}, 12},
		{"segments were deleted", []diagnose.DiskPoint{at(60, 300), at(30, 400), at(12, 300)}, 60},
	} {
		got := before(tc.points, disk, now)
		if got == nil && tc.want != 0 || got != nil && now.Sub(got.At) != time.Duration(tc.want)*time.Minute {
			t.Errorf("%s: %+v, want the look %d min ago", tc.name, got, tc.want)
		}
	}
}

// Groups without members whose records wait: who read them, since when nobody does,
// and how old the oldest record is. Retired ones are only counted.
func TestUnreadGroups(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 2, kfake.SeedTopics(2, "t"), kfake.SeedTopics(1, "other"))
		log := f.CreateOffsetsLog(4)
		f.Produce("t", 2, 5)
		f.Commit("replay", "t", 2, 2) // never had a member
		for _, g := range []string{"retired", "orders", "done"} {
			cl := f.Member(g, "t")
			f.WaitStable(g, 1)
			cl.Close()
		}
		for _, g := range []string{"retired", "orders", "done"} {
			f.Commit(g, "t", 2, 4) // kfake forgets an empty group without commits
		}
		time.Sleep(50 * time.Hour)
		old := time.Now().Add(-50 * time.Hour)
		log.Record("retired", old, 1, "r")
		log.Record("retired", old.Add(time.Second), 2)

		f.Produce("t", 2, 5)
		f.Commit("orders", "t", 2, 5)
		f.Commit("done", "t", 2, 100)
		stopped := time.Now()
		log.Record("orders", stopped.Add(-time.Hour), 1, "a")
		log.Commits("orders", stopped.Add(-time.Minute), stopped, 1)
		log.Record("orders", stopped, 2)
		time.Sleep(3 * time.Hour)
		f.Produce("t", 2, 5)

		b := f.collect(f.runner(nil, nil), diagnose.Request{}).Basics
		if !b.UnreadReading.OK() || len(b.Unread) != 1 || b.UnreadMore != 2 {
			t.Fatalf("%+v, want one group and two retired ones", b)
		}
		u := b.Unread[0]
		if u.Group != "orders" || u.Waiting != 20 || u.Assigns || u.LastClient != "client-a" || u.LastHost == "" {
			t.Errorf("%+v", u)
		}
		if !u.Left.Equal(stopped.UTC().Truncate(time.Millisecond)) || !u.Joined.Equal(u.Left.Add(-time.Hour)) || !u.LastCommit.Equal(u.Left.Add(-time.Minute)) {
			t.Errorf("joined %s, last commit %s, left %s; want %s", u.Joined, u.LastCommit, u.Left, stopped)
		}
		if off := u.Oldest.Sub(stopped).Abs(); off > 10*time.Minute {
			t.Errorf("oldest record of %s, want about %s", u.Oldest, stopped)
		}
		asked := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "retired"}}).Basics
		if len(asked.Unread) != 1 || asked.Unread[0].Group != "retired" || asked.UnreadMore != 0 {
			t.Errorf("asked about a retired group: %+v", asked.Unread)
		}
		for topic, want := range map[string]int{"t": 1, "other": 0} {
			if b := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Topic: topic}}).Basics; len(b.Unread) != want {
				t.Errorf("asked about topic %s: %+v, want %d", topic, b.Unread, want)
			}
		}
	})
}
