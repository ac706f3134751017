package watch

import (
	"context"
	"runtime"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// newIdleWatcher returns a watcher without a cluster, whose memory a test fills.
func newIdleWatcher(t testing.TB, cfg Config) *Watcher {
	t.Helper()
	w, err := New(cfg, Readers{}, kafkatest.Quiet())
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func newReaders(c *cluster.Client) Readers {
	return Readers{Client: c, Sweeper: sweep.NewSweeper(c), Offsets: offsetstopic.NewTopic(c), Prober: probe.NewProber(c)}
}

// heapMB is signed, as what earlier tests left may be freed between two calls.
func heapMB() int64 {
	runtime.GC()
	runtime.GC() // pools keep their buffers for one more cycle
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc >> 20)
}

// fakeKafka is a fake cluster with the readers for a watcher.
type fakeKafka struct {
	*kafkatest.Cluster
	k Readers
}

func newFake(t *testing.T, brokers int, opts ...kfake.Opt) *fakeKafka {
	t.Helper()
	c := kafkatest.New(t, brokers, opts...)
	return &fakeKafka{c, newReaders(c.Client)}
}

func guarded(t *testing.T, rights []kafkatest.Right) *fakeKafka {
	t.Helper()
	c := kafkatest.NewGuarded(t, rights)
	return &fakeKafka{c, newReaders(c.Client)}
}

// watch starts a watcher that ends with the test.
func (f *fakeKafka) watch(cfg Config) *Watcher {
	f.T.Helper()
	cfg.Cluster = "c1"
	w, err := New(cfg, f.k, kafkatest.Quiet())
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
