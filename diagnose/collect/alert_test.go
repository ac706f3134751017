package collect

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

func TestLagAlertWithoutGroupSurveysAll(t *testing.T) {
	r := &Runner{cfg: RunnerConfig{Now: time.Now}}
	for expression, want := range map[string]bool{"sum(kafka_consumergroup_lag) > 9": true, "kafka_server_replicafetchermanager_maxlag > 9": false} {
		c := r.newCollection(diagnose.Request{Trigger: &diagnose.Trigger{Expression: expression}})
		if c.sweep.Sweep = new(sweep.Sweep); c.surveys() != want {
			t.Errorf("%s: surveys is %v", expression, !want)
		}
	}
}
