package facts

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

func TestEachFactsMeasureTheirOwnAlertOnce(t *testing.T) {
	for _, name := range []string{"UnderReplicatedPartitions", "KafkaConsumerLag"} {
		e := diagnose.Evidence{Trigger: &diagnose.Trigger{AlertName: name}}
		f, want := New(&e, diagnose.DefaultLimits()), e.AlertMeasure()
		if literal := (&Facts{Evidence: &e}).AlertMeasure(); want == alertrule.Unknown || f.AlertMeasure() != want || literal != want {
			t.Errorf("%s: %v, without New %v, want %v", name, f.AlertMeasure(), literal, want)
		}
		if e.Trigger.AlertName = "Odd"; f.AlertMeasure() != want {
			t.Errorf("%s is measured again", name)
		}
	}
}
