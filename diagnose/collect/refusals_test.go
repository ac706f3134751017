package collect

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

func wantNoCoordinator(t *testing.T, e diagnose.Evidence, urgency diagnose.Urgency) {
	t.Helper()

	d := rules.Classify(e, diagnose.DefaultLimits())
	first := d.Primary()
	isProvisional := first.Confidence == diagnose.Provisional

	if first.Class != diagnose.NoCoordinator || first.Urgency != urgency || isProvisional == (urgency == diagnose.ActNow) {
		t.Errorf("got %s, %s, %s; want no-coordinator, %s", first.Class, first.Urgency, first.Confidence, urgency)
	}

	for _, finding := range d.Findings {
		if finding.Class == diagnose.GroupMetadataLost {
			t.Errorf("the offsets are safe, and it says: %s", finding.Headline)
		}
	}
}

func TestRefusalIsProvisionalUntilItLasts(t *testing.T) {
	for _, protocol := range []scriptedkafka.Protocol{scriptedkafka.Classic, scriptedkafka.Consumer} {
		t.Run(string(protocol), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				kafka := scriptedkafka.New("127.0.0.1", 9092, 2)
				kafka.AddBroker()
				kafka.CreateTopic("events", 2, 5)
				group := kafka.AddGroupOf(protocol, "ledger", "events", 2, 2)
				r, w := watchScripted(t, readkafka.Options{Dialer: kafka.Dial}, kafka.Run)

				group.Refuse(kerr.NotCoordinator)
				wantNoCoordinator(t, askAbout(t, r, "ledger"), diagnose.CanWait)

				alone := NewRunner(RunnerConfig{Cluster: "c", Kafka: r.cfg.Kafka}, slog.New(slog.DiscardHandler))
				wantNoCoordinator(t, askAbout(t, alone, "ledger"), diagnose.UrgencyUnknown)

				time.Sleep(time.Minute)
				wantNoCoordinator(t, askAbout(t, r, "ledger"), diagnose.ActNow)

				group.Refuse(nil)
				w.Sample(t.Context())
				group.Refuse(kerr.NotCoordinator)
				wantNoCoordinator(t, askAbout(t, r, "ledger"), diagnose.CanWait)

				group.Delete()
				if e := askAbout(t, r, "ledger"); e.Basics.NoCoordinator != nil || e.Groups[0].Status != diagnose.StatusEmpty {
					t.Errorf("a deleted group is read as %+v, with %+v", e.Groups[0].Reading, e.Basics.NoCoordinator)
				}
			})
		})
	}
}
