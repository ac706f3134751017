package readkafka

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestAClientThatIsRefusedBacksOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var dials atomic.Int64
		c, err := New(Config{BootstrapServers: []string{"127.0.0.1:1"}}, slog.New(slog.DiscardHandler), Options{Dialer: func(context.Context, string, string) (net.Conn, error) {
			dials.Add(1)
			return nil, errors.New("refused")
		}})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		time.Sleep(10 * time.Minute)
		dials.Store(0)
		time.Sleep(time.Minute)
		if n := dials.Swap(0); n == 0 || n > 60 {
			t.Errorf("%d connections in an idle minute, want 1 to 60", n)
		}
		start := time.Now()
		if _, err := c.Metadata(t.Context(), nil); err == nil || dials.Load() == 0 || time.Since(start) > time.Second {
			t.Errorf("a request waits for the backoff: %v after %s and %d connections", err, time.Since(start), dials.Load())
		}
	})
}
