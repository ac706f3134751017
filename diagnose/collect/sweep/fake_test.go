package sweep

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// fakeKafka is a fake cluster with the sweeper under test.
type fakeKafka struct {
	*kafkatest.Cluster
	sweeper *Sweeper
}

func newFake(t *testing.T, brokers int, opts ...kfake.Opt) *fakeKafka {
	t.Helper()
	c := kafkatest.New(t, brokers, opts...)
	return &fakeKafka{c, NewSweeper(c.Client)}
}

// sweep looks at everything.
func (f *fakeKafka) sweep() *Sweep {
	f.T.Helper()
	s, err := f.sweeper.SweepAll(f.Ctx(), nil, Everything(), source.Clock(nil))
	if err != nil {
		f.T.Fatal(err)
	}
	return s
}
