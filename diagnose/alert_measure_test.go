package diagnose

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/measure"
)

func TestAChangedAlertIsMeasuredAnew(t *testing.T) {
	expression, name, labels := "", "Odd", map[string]string{}
	for i, change := range []func(){
		func() { name = "UnderReplicatedPartitions" },
		func() { expression = "kafka_consumergroup_lag > 100" },
		func() { labels["connector"] = "sink" },
	} {
		before := measureAlert(expression, labels, name)
		change()
		if got, want := measureAlert(expression, labels, name), measure.Of(expression, labels, name); got != want || got == before {
			t.Errorf("change %d: %v after %v, want %v", i, got, before, want)
		}
	}
}
