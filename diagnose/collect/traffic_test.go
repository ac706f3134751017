package collect

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

const (
	trafficBrokers = 3
	// trafficStep is the time between two commits, in which each partition gets trafficRecords.
	trafficStep    = 5 * time.Second
	trafficRecords = 5
)

// traffic is a cluster in use. Broker n leads partition n of topic "t", and of the offsets topic
// the partitions that leave a remainder of n.
type traffic struct {
	*fakeKafka
	log *kafkatest.OffsetsLog
	end int64
	// place is the cluster's hash for groups.
	place func(group string) int32
	apps  []*app
}

// app is a group with one consumer, which keeps a step behind the producer.
type app struct {
	group      string
	cl         *kgo.Client
	generation int32
	committed  [trafficBrokers]int64
	// stuck are the partitions whose offset it commits again and again; a hung app commits nothing.
	stuck [trafficBrokers]bool
	hung  bool
}

func newTraffic(t *testing.T, opts ...kfake.Opt) *traffic {
	t.Helper()
	const offsetsPartitions = 6
	f := newFake(t, trafficBrokers, append(opts, kfake.SeedTopics(trafficBrokers, "t"))...)
	tr := &traffic{fakeKafka: f, log: f.CreateOffsetsLog(offsetsPartitions), place: func(g string) int32 { return offsets.Partition(g, offsetsPartitions) }}
	for topic, n := range map[string]int32{"t": trafficBrokers, cluster.OffsetsTopic: offsetsPartitions} {
		for p := range n {
			if err := f.Server.MoveTopicPartition(topic, p, p%trafficBrokers); err != nil {
				t.Fatal(err)
			}
		}
	}
	return tr
}

// nameOn finds a group that one broker both coordinates and keeps the records of.
func (tr *traffic) nameOn(broker int32) string {
	for _, id := range kafkatest.GroupNames(1000) {
		taken := false
		for _, a := range tr.apps {
			taken = taken || a.group == id
		}
		if !taken && tr.Server.CoordinatorFor(id) == broker && tr.place(id)%trafficBrokers == broker {
			return id
		}
	}
	tr.T.Fatalf("no name for a group on broker %d", broker)
	return ""
}

func (tr *traffic) start(group string) *app {
	a := &app{group: group}
	tr.apps = append(tr.apps, a)
	tr.join(a)
	return a
}

func (tr *traffic) join(a *app) {
	a.cl = tr.Member(a.group, "t", kgo.DisableAutoCommit())
	tr.WaitStable(a.group, 1)
	id, _ := a.cl.GroupMetadata()
	assigned := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "t", Partitions: []int32{0, 1, 2}}}}

	const timerOff = 24 * 3_600_000 // a shorter poll limit would excuse a long batch
	tr.writeMembers(a, kmsg.GroupMetadataValueMember{
		MemberID: id, ClientID: "kgo", RebalanceTimeoutMillis: timerOff, SessionTimeoutMillis: 45_000, Assignment: assigned.AppendTo(nil),
	})
}

func (tr *traffic) leave(a *app) {
	a.cl.Close()
	a.cl = nil
	tr.writeMembers(a)
}

func (tr *traffic) writeMembers(a *app, members ...kmsg.GroupMetadataValueMember) {
	a.generation++
	k := kmsg.GroupMetadataKey{Version: 2, Group: a.group}
	v := kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", Generation: a.generation, CurrentStateTimestamp: time.Now().UnixMilli(), Members: members}
	tr.send(&kgo.Record{Topic: cluster.OffsetsTopic, Partition: tr.place(a.group), Key: k.AppendTo(nil), Value: v.AppendTo(nil)})
}

func (tr *traffic) send(records ...*kgo.Record) {
	tr.T.Helper()
	if err := tr.log.Producer.ProduceSync(tr.Ctx(), records...).FirstErr(); err != nil {
		tr.T.Fatal(err)
	}
}

// run lets fake time pass.
func (tr *traffic) run(d time.Duration) {
	for until := time.Now().Add(d); time.Now().Before(until); {
		time.Sleep(trafficStep)
		var records []*kgo.Record
		for i := range int32(trafficBrokers * trafficRecords) {
			records = append(records, &kgo.Record{Topic: "t", Partition: i % trafficBrokers})
		}
		for _, a := range tr.apps {
			if a.cl != nil && !a.hung {
				records = append(records, tr.commitStep(a)...)
			}
		}
		tr.send(records...)
		tr.end += trafficRecords
	}
}

// commitStep commits, and returns the records that a coordinator writes for that.
func (tr *traffic) commitStep(a *app) (records []*kgo.Record) {
	commits := map[int32]kgo.EpochOffset{}
	for p := range int32(trafficBrokers) {
		if !a.stuck[p] {
			a.committed[p] = tr.end
		}
		commits[p] = kgo.EpochOffset{Epoch: -1, Offset: a.committed[p]}
		k := kmsg.OffsetCommitKey{Version: 1, Group: a.group, Topic: "t", Partition: p}
		v := kmsg.OffsetCommitValue{Version: 3, Offset: a.committed[p], CommitTimestamp: time.Now().UnixMilli()}
		records = append(records, &kgo.Record{Topic: cluster.OffsetsTopic, Partition: tr.place(a.group), Key: k.AppendTo(nil), Value: v.AppendTo(nil)})
	}
	a.cl.CommitOffsetsSync(tr.Ctx(), map[string]map[int32]kgo.EpochOffset{"t": commits}, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, _ *kmsg.OffsetCommitResponse, err error) {
		if err != nil {
			tr.T.Error(err)
		}
	})
	return records
}

// diagnose asks about a group, or about the cluster.
func (tr *traffic) diagnose(r *Runner, group string) diagnose.Diagnosis {
	tr.T.Helper()
	return rules.Classify(tr.collect(r, diagnose.Request{Target: diagnose.Target{Group: group}}), diagnose.DefaultLimits())
}
