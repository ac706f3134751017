package kafkatest

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Produce writes n records to each partition of a topic.
func (f *Cluster) Produce(topic string, parts int32, n int) {
	f.T.Helper()
	cl := f.NewKgo(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for p := range parts {
		for range n {
			r := &kgo.Record{Topic: topic, Partition: p, Value: []byte("x")}
			if err := cl.ProduceSync(f.Ctx(), r).FirstErr(); err != nil {
				f.T.Fatal(err)
			}
		}
	}
	cl.Close()
}

// Commit commits one offset on every partition of a topic for a group without
// members.
func (f *Cluster) Commit(group, topic string, parts int32, at int64) {
	f.T.Helper()
	os := kadm.Offsets{}
	for p := range parts {
		os.AddOffset(topic, p, at, -1)
	}
	if err := kadm.NewClient(f.Admin).CommitAllOffsets(f.Ctx(), group, os); err != nil {
		f.T.Fatal(err)
	}
}

// Member joins a classic group and keeps polling until its client is closed.
func (f *Cluster) Member(group, topic string, opts ...kgo.Opt) *kgo.Client {
	f.T.Helper()
	cl := f.NewKgo(append([]kgo.Opt{kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.FetchMaxWait(time.Minute)}, opts...)...)
	go func() {
		for {
			if cl.PollFetches(context.Background()).IsClientClosed() {
				return
			}
		}
	}()
	return cl
}

// WaitStable waits until a group is stable with so many members.
func (f *Cluster) WaitStable(group string, members int) {
	f.T.Helper()
	ctx, cancel := context.WithTimeout(f.Ctx(), 2*time.Minute)
	defer cancel()
	if _, err := f.Server.WaitGroupStable(ctx, group, members); err != nil {
		f.T.Fatalf("group %s did not become stable: %v", group, err)
	}
}

// SetRetention sets a topic's retention.ms.
func (f *Cluster) SetRetention(topic, ms string) {
	Must[kadm.AlterConfigsResponses](f.T)(kadm.NewClient(f.Admin).AlterTopicConfigs(f.Ctx(), []kadm.AlterConfig{{Name: "retention.ms", Value: &ms}}, topic))
}

// SetQuota sets a client id's consumer_byte_rate.
func (f *Cluster) SetQuota(client string, bytes float64) {
	Must[kadm.AlteredClientQuotas](f.T)(kadm.NewClient(f.Admin).AlterClientQuotas(f.Ctx(), []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &client}}, Ops: []kadm.AlterClientQuotaOp{{Key: "consumer_byte_rate", Value: bytes}},
	}}))
}
