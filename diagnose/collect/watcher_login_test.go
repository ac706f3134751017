package collect

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

// refuseLogins answers as Kafka does to a wrong password, where kfake would only hang up.
func (f *fakeKafka) refuseLogins(at func(node int32) bool) {
	f.Server.ControlKey(kmsg.SASLAuthenticate.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		f.Server.KeepControl()
		resp := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		resp.ErrorCode = kerr.SaslAuthenticationFailed.Code
		return resp, nil, at(f.Server.CurrentNode()) && strings.Contains(string(req.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes), "n=bot")
	})
}

func TestRefusedLoginAtOneBrokerIsCalledThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ReaderRights)
		other := 1 - f.Server.CoordinatorFor("orders") // it hides only a partition's end
		if err := f.Server.MoveTopicPartition("t", 0, other); err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		w, err := NewWatcher(WatcherConfig{}, f.k, slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil {
			t.Fatal(err)
		}
		w.Look(f.Ctx())
		var mended atomic.Bool
		f.refuseLogins(func(node int32) bool { return node == other && !mended.Load() })
		for range 2 {
			time.Sleep(2 * time.Minute) // idle connections close
			w.Look(f.Ctx())
		}
		if c := w.Coverage(); c.Groups.Count(coverage.Login) != 1 || c.Brokers.Count(coverage.Login) != 1 || len(c.ListLost()) != 1 {
			t.Errorf("while it is refused: %s", c.Describe())
		}
		mended.Store(true)
		time.Sleep(time.Minute)
		if w.Look(f.Ctx()); !w.Coverage().IsWhole() {
			t.Errorf("afterwards: %s", w.Coverage().Describe())
		}
		for _, once := range []string{"login is refused", "works again"} {
			if strings.Count(log.String(), once) != 1 {
				t.Errorf("want %q once in:\n%s", once, &log)
			}
		}
	})
}

func TestRefusedLoginAtAllBrokersIsCalledThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, file := guarded(t, kafkatest.ReaderRights), filepath.Join(t.TempDir(), "password")
		f.k = newKafka(f.Connect(KafkaConfig{SASL: SASLConfig{Mechanism: "SCRAM-SHA-512", Username: "bot", PasswordFile: file}}))
		if _, err := f.k.client.ReadTopology(f.Ctx(), time.Now()); outcome.FindLoginGap(err) != coverage.Credentials {
			t.Errorf("without the file: %v", err)
		}
		if err := os.WriteFile(file, []byte("old"), 0o600); err != nil {
			t.Fatal(err)
		}
		f.refuseLogins(func(int32) bool { return true })
		found := rules.Classify(f.collect(f.runner(nil, nil), diagnose.Request{}), diagnose.DefaultLimits()).Primary()
		if found.Class != diagnose.KafkaUnreachable || !strings.HasSuffix(found.Headline, "refuses my login") {
			t.Errorf("%s: %s", found.Class, found.Headline)
		}
	})
}
