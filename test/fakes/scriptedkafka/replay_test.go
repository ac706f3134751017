//go:build long

package scriptedkafka

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

var replayStart = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// newTestReplay has a member that joins at 1 s, commits in a transaction at 2 s, and leaves at 3 s.
// Broker 1 is killed at 10 s, and fenced at 19 s.
func newTestReplay(kip848 bool) *Replay {
	m := trace.Member{ID: "m", InstanceID: "i", ClientID: "c", Host: "/h", Partitions: []int32{0}, Target: []int32{0}, Epoch: 2}
	joined, left := trace.View{At: time.Second, State: trace.Stable, Epoch: 2, Leader: "m", Members: []trace.Member{m}}, trace.View{At: 3 * time.Second, State: trace.Empty, Epoch: 3}
	joins, leaves := []trace.Record{{Kind: trace.GroupMetadata, View: &joined}}, []trace.Record{{Kind: trace.GroupMetadata, View: &left}}
	if kip848 {
		joins = []trace.Record{
			{Kind: trace.MemberMetadata, Member: &m}, {Kind: trace.GroupEpoch, Epoch: 2}, {Kind: trace.MemberTarget, Member: &m},
			{Kind: trace.TargetEpoch, Epoch: 2}, {Kind: trace.MemberAssignment, Member: &m},
		}
		leaves = []trace.Record{{Kind: trace.MemberTombstones, Member: &m}, {Kind: trace.GroupEpoch, Epoch: 3}}
	}
	g := trace.Group{
		ID: "orders", Topic: "purchases", KIP848: kip848, RebalanceTimeout: time.Minute, Views: []trace.View{joined, left},
		Partitions: []trace.Partition{{Replicas: []int32{1}, Ends: []int64{1, 1, 4, 4, 9}, Commits: []trace.Commit{{At: 2 * time.Second, Offset: 4}}}},
	}
	for i, records := range [][]trace.Record{joins, {{Kind: trace.OffsetCommit, Offset: 4, Producer: 7}, {Kind: trace.CommitMarker, Producer: 7}}, leaves} {
		for _, r := range records {
			r.At = time.Duration(i+1) * time.Second
			g.Records = append(g.Records, r)
		}
	}
	absence := trace.Absence{Broker: 1, From: 10 * time.Second, Fenced: 19 * time.Second, To: time.Minute}
	return NewReplay(&trace.Cluster{Brokers: 3, Groups: []trace.Group{g}, Absences: []trace.Absence{absence}}, replayStart)
}

// The decoder that reads these records was compared with Kafka's own.
func TestReplayWritesTheOffsetsTopicUpToNow(t *testing.T) {
	for _, kip848 := range []bool{false, true} {
		for at, want := range map[time.Duration]string{
			0:               "commits=0 markers=0",
			2 * time.Second: "2[m i c /h 60000 [purchases-0]] commits=1 markers=1",
			time.Minute:     "2[m i c /h 60000 [purchases-0]] 3[] commits=1 markers=1",
		} {
			req := &kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{
				Topic: offsetsTopic, Partitions: []kmsg.FetchRequestTopicPartition{{Partition: trace.FindOffsetsPartition("orders"), PartitionMaxBytes: 1 << 20}},
			}}}
			resp := replayMoment{newTestReplay(kip848), 1, at}.answer(req).(*kmsg.FetchResponse)
			if got := describeFetched(t, &resp.Topics[0].Partitions[0]); got != want {
				t.Errorf("KIP-848 %t, at %s: %q, want %q", kip848, at, got, want)
			}
		}
	}
}

func describeFetched(t *testing.T, p *kmsg.FetchResponseTopicPartition) (text string) {
	fetched, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{KeepControlRecords: true}, p, kgo.DefaultDecompressor(), nil)
	d, markers := offsets.NewDecoder("orders"), 0
	d.NameTopics(map[[16]byte]string{deriveTopicID("purchases"): "purchases"})
	for _, r := range fetched.Records {
		if r.Attrs.IsControl() {
			markers++
		} else if kind := d.Add(offsets.Record{Offset: r.Offset, At: r.Timestamp, Key: r.Key, Value: r.Value}); kind == offsets.KindMalformed || r.Attrs.IsTransactional() != (kind == offsets.KindCommit) {
			t.Errorf("record %d is of kind %d, transactional %t", r.Offset, kind, r.Attrs.IsTransactional())
		}
	}
	h := d.History("orders", replayStart)
	for _, r := range h.Records {
		var members []string
		for _, m := range r.Members {
			held := m.Partitions[0]
			members = append(members, fmt.Sprintf("%s %s %s %s %d [%s-%d]", m.ID, m.InstanceID, m.ClientID, m.Host, m.RebalanceTimeoutMS, held.Topic, held.Partition))
		}
		text += fmt.Sprintf("%d%v ", r.Generation, members)
	}
	return text + fmt.Sprintf("commits=%d markers=%d", len(h.Commits), markers)
}

func TestReplayFindsOffsetsByTime(t *testing.T) {
	m, start := replayMoment{newTestReplay(false), 1, 3500 * time.Millisecond}, replayStart.UnixMilli()
	for timestamp, want := range map[int64][2]int64{
		atEnd: {4, -1}, atStart: {0, -1}, atNewest: {3, start + 2000},
		start - 5000: {0, start}, start + 1: {1, start + 2000}, start + 2000: {1, start + 2000}, start + 2001: {-1, -1},
	} {
		if offset, millis := m.findOffset(m.byTopic["purchases"].Partitions[0].Ends, timestamp); [2]int64{offset, millis} != want {
			t.Errorf("at %d: offset %d of %d, want %v", timestamp, offset, millis, want)
		}
	}
}

func TestReplayFencesAKilledBroker(t *testing.T) {
	for at, want := range map[time.Duration]string{15 * time.Second: "3 brokers, leaders 1 and 1", 20 * time.Second: "2 brokers, leaders 2 and -1", time.Minute: "3 brokers, leaders 1 and 1"} {
		resp := replayMoment{newTestReplay(false), 2, at}.answer(&kmsg.MetadataRequest{}).(*kmsg.MetadataResponse)
		if got := fmt.Sprintf("%d brokers, leaders %d and %d", len(resp.Brokers), resp.Topics[0].Partitions[0].Leader, resp.Topics[1].Partitions[0].Leader); got != want {
			t.Errorf("at %s: %s, want %s", at, got, want)
		}
	}
}

func TestOnlyTheCoordinatorAnswersForAGroup(t *testing.T) {
	var answers []string
	for broker := range int32(3) {
		m := replayMoment{newTestReplay(true), broker + 1, 2 * time.Second}
		described := m.answer(&kmsg.ConsumerGroupDescribeRequest{Groups: []string{"orders"}}).(*kmsg.ConsumerGroupDescribeResponse).Groups[0]
		fetched := m.answer(&kmsg.OffsetFetchRequest{Groups: []kmsg.OffsetFetchRequestGroup{{Group: "orders"}}}).(*kmsg.OffsetFetchResponse).Groups[0]
		if described.ErrorCode != kerr.NotCoordinator.Code || fetched.ErrorCode != kerr.NotCoordinator.Code {
			answers = append(answers, fmt.Sprint(described.State, len(described.Members), fetched.Topics[0].Partitions[0].Offset))
		}
	}
	if want := []string{"Stable1 4"}; !slices.Equal(answers, want) {
		t.Errorf("answered %q, want %q", answers, want)
	}
}
