package offsetstopic

import (
	"math"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// fakeKafka is a fake cluster with the offsets topic under test.
type fakeKafka struct {
	*kafkatest.Cluster
	topic *Topic
}

func newFake(t *testing.T, brokers int, opts ...kfake.Opt) *fakeKafka {
	t.Helper()
	c := kafkatest.New(t, brokers, opts...)
	return &fakeKafka{c, NewTopic(c.Client)}
}

func (f *fakeKafka) history(group string, sp Span) diagnose.GroupHistory {
	f.T.Helper()
	return f.newReader(sp, math.MaxInt32).ReadGroups(f.Ctx(), []string{group})[group].GroupHistory
}

func (f *fakeKafka) newReader(sp Span, maxBytes int64) *Reader {
	return f.topic.NewReader(ReaderConfig{
		Topology: f.Topology(),
		Window:   Span{From: sp.From.UTC().Truncate(time.Millisecond), To: sp.To.UTC().Truncate(time.Millisecond)},
		Past:     time.Since(sp.To) > PastAfter,
		MaxBytes: maxBytes,
		Now:      source.Clock(nil),
	})
}

func (f *fakeKafka) scan(sp Span, brokers ...int32) Scan {
	return f.newReader(sp, math.MaxInt32).Scan(f.Ctx(), sp.From, brokers...)
}
