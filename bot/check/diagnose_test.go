package check

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestFindBrokerStart(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	started := now.Add(-3 * time.Hour)
	for scraped, want := range map[time.Duration]time.Time{time.Minute: started, time.Hour: {}} {
		e := diagnose.Evidence{At: now, Target: diagnose.Target{Broker: new(int32(1))}, Brokers: []diagnose.Broker{{ID: 1, Signals: map[diagnose.Signal]diagnose.Metric{
			diagnose.SignalProcessStart: {Reading: diagnose.Reading{Status: diagnose.StatusOK}, Series: []diagnose.Series{{Samples: []diagnose.Sample{{T: now.Add(-scraped), V: float64(started.Unix())}}}}},
		}}}}
		if got := findBrokerStart(e, diagnose.DefaultLimits()); !got.Equal(want) {
			t.Errorf("scraped %s ago: %s, want %s", scraped, got, want)
		}
	}
}
