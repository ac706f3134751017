package probe

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// fakeKafka is a fake cluster with the prober under test.
type fakeKafka struct {
	*kafkatest.Cluster
	prober *Prober
}

func newFake(t *testing.T, brokers int, opts ...kfake.Opt) *fakeKafka {
	t.Helper()
	c := kafkatest.New(t, brokers, opts...)
	return &fakeKafka{c, NewProber(c.Client)}
}
