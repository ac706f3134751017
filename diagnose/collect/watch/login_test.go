package watch

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestRefusedLoginAtOneBrokerIsCalledThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ReaderRights)
		other := 1 - f.Server.CoordinatorFor("orders") // it hides only a partition's end
		if err := f.Server.MoveTopicPartition("t", 0, other); err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		w, err := New(Config{}, f.k, slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil {
			t.Fatal(err)
		}
		w.Sample(f.Ctx())
		var mended atomic.Bool
		f.RefuseLogins(func(node int32) bool { return node == other && !mended.Load() })
		for range 2 {
			time.Sleep(2 * time.Minute) // idle connections close
			w.Sample(f.Ctx())
		}
		if c := w.Coverage(); c.Groups.Count(diagnose.GapLogin) != 1 || c.Brokers.Count(diagnose.GapLogin) != 1 || len(c.ListLost()) != 1 {
			t.Errorf("while it is refused: %s", c.Describe())
		}
		mended.Store(true)
		time.Sleep(time.Minute)
		if w.Sample(f.Ctx()); !w.Coverage().IsWhole() {
			t.Errorf("afterwards: %s", w.Coverage().Describe())
		}
		for _, once := range []string{"login is refused", "works again"} {
			if strings.Count(log.String(), once) != 1 {
				t.Errorf("want %q once in:\n%s", once, &log)
			}
		}
	})
}
