package collect

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
)

// fakeKafka is a fake cluster with the readers under test.
type fakeKafka struct {
	*kafkatest.Cluster
	k *Kafka
}

func newFake(t *testing.T, brokers int, opts ...kfake.Opt) *fakeKafka {
	t.Helper()
	c := kafkatest.New(t, brokers, opts...)
	return &fakeKafka{c, newKafka(c.Client)}
}

func guarded(t *testing.T, rights []kafkatest.Right) *fakeKafka {
	t.Helper()
	c := kafkatest.NewGuarded(t, rights)
	return &fakeKafka{c, newKafka(c.Client)}
}
