package kafkatest

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// OffsetsLog writes what coordinators write.
type OffsetsLog struct {
	Cluster  *Cluster
	Producer *kgo.Client
	parts    int32
}

// CreateOffsetsLog creates the offsets topic and returns a writer for it.
func (f *Cluster) CreateOffsetsLog(parts int32) *OffsetsLog {
	f.T.Helper()
	err := f.Server.CreateTopic(cluster.OffsetsTopic, parts, map[string]string{"cleanup.policy": "compact", "kfake.is_internal": "true"})
	if err != nil {
		f.T.Fatal(err)
	}
	cl := f.NewKgo(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.AllowAutoTopicCreation())
	return &OffsetsLog{Cluster: f, Producer: cl, parts: parts}
}

func (l *OffsetsLog) Write(group string, at time.Time, key, value []byte) {
	l.Cluster.T.Helper()
	r := &kgo.Record{Topic: cluster.OffsetsTopic, Partition: offsets.Partition(group, l.parts), Key: key, Value: value, Timestamp: at}
	if err := l.Producer.ProduceSync(l.Cluster.Ctx(), r).FirstErr(); err != nil {
		l.Cluster.T.Fatal(err)
	}
}

// Record writes a GroupMetadata record: the named members, each with one
// partition of topic "t".
func (l *OffsetsLog) Record(group string, at time.Time, generation int32, members ...string) {
	k := kmsg.NewGroupMetadataKey()
	k.Version, k.Group = 2, group
	v := kmsg.NewGroupMetadataValue()
	v.Version, v.ProtocolType, v.Generation = 3, "consumer", generation
	v.Protocol, v.CurrentStateTimestamp = kmsg.StringPtr("range"), at.UnixMilli()
	for i, id := range members {
		a := kmsg.NewConsumerMemberAssignment()
		t := kmsg.NewConsumerMemberAssignmentTopic()
		t.Topic, t.Partitions = "t", []int32{int32(i)}
		a.Topics = append(a.Topics, t)
		m := kmsg.NewGroupMetadataValueMember()
		m.MemberID, m.ClientID, m.ClientHost = id, "client-"+id, "/10.0.0.1"
		m.RebalanceTimeoutMillis, m.SessionTimeoutMillis = 300000, 45000
		m.Assignment = a.AppendTo(nil)
		v.Members = append(v.Members, m)
	}
	l.Write(group, at, k.AppendTo(nil), v.AppendTo(nil))
}

// Commits writes n offset commits of a group, evenly over the span.
func (l *OffsetsLog) Commits(group string, from, to time.Time, n int) {
	for i := range n {
		at := from.Add(to.Sub(from) * time.Duration(i) / time.Duration(n))
		k := kmsg.NewOffsetCommitKey()
		k.Version, k.Group, k.Topic, k.Partition = 1, group, "t", int32(i%2)
		v := kmsg.NewOffsetCommitValue()
		v.Version, v.Offset, v.CommitTimestamp = 3, int64(i), at.UnixMilli()
		l.Write(group, at, k.AppendTo(nil), v.AppendTo(nil))
	}
}
