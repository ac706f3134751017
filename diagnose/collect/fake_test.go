package collect

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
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

// watch starts a watcher that ends with the test.
func (f *fakeKafka) watch(cfg watch.Config) *watch.Watcher {
	f.T.Helper()
	cfg.Cluster = "c1"
	w, err := NewWatcher(cfg, f.k, kafkatest.Quiet())
	if err != nil {
		f.T.Fatal(err)
	}
	ctx, cancel := context.WithCancel(f.Ctx())
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	f.T.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			f.T.Errorf("Run returned %v", err)
		}
	})
	return w
}
