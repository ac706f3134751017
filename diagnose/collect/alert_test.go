package collect

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

func TestFirstCommitIsNoGrowthOfLag(t *testing.T) {
	var r groupRing
	for i, step := range []struct {
		partitions int
		lag        int64
	}{{1, 16_600}, {2, 33_300}, {3, 50_000}, {3, 50_010}} {
		at := time.Unix(int64(60*i), 0)
		r.addLag(diagnose.LagPoint{At: at, Total: step.lag, EndTotal: step.lag}, step.partitions, outcome.OK(sweep.SrcLag, at))
	}
	if growth := r.lag.last.total() - r.lag.first.total(); growth != 10 {
		t.Errorf("lag grew by %d, want 10", growth)
	}
}

func TestLagAlertWithoutGroupSurveysAll(t *testing.T) {
	r := &Runner{cfg: RunnerConfig{Now: time.Now}}
	for expression, want := range map[string]bool{"sum(kafka_consumergroup_lag) > 9": true, "kafka_server_replicafetchermanager_maxlag > 9": false} {
		c := r.newCollection(diagnose.Request{Trigger: &diagnose.Trigger{Expression: expression}})
		if c.sweep.Sweep = new(sweep.Sweep); c.surveys() != want {
			t.Errorf("%s: surveys is %v", expression, !want)
		}
	}
}
