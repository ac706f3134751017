package collect

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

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
		f.RefuseLogins(func(int32) bool { return true })
		found := rules.Classify(f.collect(f.runner(nil, nil), diagnose.Request{}), diagnose.DefaultLimits()).Primary()
		if found.Class != diagnose.KafkaUnreachable || !strings.HasSuffix(found.Headline, "refuses my login") {
			t.Errorf("%s: %s", found.Class, found.Headline)
		}
	})
}
