package health_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// failingBroker counts one error at a steady rate between two moments before T0.
func failingBroker(request, code string, perMinute float64, from, until time.Duration) diagnose.Evidence {
	e := synthetic.World(synthetic.Stable(1)).Evidence()
	series := diagnose.Series{Labels: map[string]string{"request": request, "error": code}}
	for _, s := range e.Brokers[0].Signals[diagnose.SignalErrorsAny].Series[0].Samples {
		if ago := e.At.Sub(s.T); ago < from {
			series.Samples = append(series.Samples, diagnose.Sample{T: s.T, V: perMinute * (from - max(ago, until)).Minutes()})
		}
	}
	e.Brokers[0].Signals[diagnose.SignalRequestErrors] = diagnose.Metric{Reading: synthetic.Ok("prometheus"), Series: []diagnose.Series{series}}
	return e
}

func measureCluster(e diagnose.Evidence) []diagnose.Health {
	e = e.Sorted()
	return health.Cluster(facts.New(&e, diagnose.DefaultLimits()))
}

func TestClusterFailingRequests(t *testing.T) {
	const m = time.Minute
	for _, c := range []struct {
		name, request, code string
		perMinute           float64
		from, until         time.Duration
		want                diagnose.HealthState
	}{
		{"denied fetches", "Fetch", "TOPIC_AUTHORIZATION_FAILED", 60, 3 * m, 0, diagnose.Unhealthy},
		{"a code of the future", "EndTxn", "NOT_INVENTED_YET", 12, 3 * m, 0, diagnose.Unhealthy},
		{"failing all day", "Produce", "UNKNOWN_SERVER_ERROR", 600, 24 * time.Hour, 0, diagnose.Unhealthy},
		{"a trickle all day", "Metadata", "TOPIC_AUTHORIZATION_FAILED", 12, 24 * time.Hour, 0, diagnose.Healthy},
		{"a failover just now", "FindCoordinator", "COORDINATOR_NOT_AVAILABLE", 6000, m / 2, 0, diagnose.Healthy},
		{"over", "Fetch", "TOPIC_AUTHORIZATION_FAILED", 60, 8 * m, 2 * m, diagnose.Healthy},
		{"deploys", "Heartbeat", "REBALANCE_IN_PROGRESS", 6000, 3 * m, 0, diagnose.Healthy},
		{"transactions", "AddPartitionsToTxn", "CONCURRENT_TRANSACTIONS", 6000, 3 * m, 0, diagnose.Healthy},
		{"monitoring", "DescribeLogDirs", "CLUSTER_AUTHORIZATION_FAILED", 60, 3 * m, 0, diagnose.Healthy},
	} {
		got := measureCluster(failingBroker(c.request, c.code, c.perMinute, c.from, c.until))
		if len(got) != 2 || got[0].State != diagnose.Healthy || got[1].State != c.want {
			t.Fatalf("%s: %+v, want the broker %s", c.name, got, c.want)
		}
		if s, ok := got[1].Sign(diagnose.SignRequestErrors); ok && (s.Request != c.request || s.Error != c.code || int(s.PerMinute+0.5) != int(c.perMinute)) {
			t.Errorf("%s: %+v", c.name, s)
		}
	}
}

func TestClusterSignsOfTheCorpus(t *testing.T) {
	sample.SkipLong(t)
	want := map[diagnose.Class]diagnose.SignKind{
		diagnose.KafkaUnreachable: diagnose.SignUnreachable, diagnose.BrokerDown: diagnose.SignUnreachable,
		diagnose.PartitionsOffline: diagnose.SignLeaderless, diagnose.UnderReplicated: diagnose.SignUnderReplicated,
	}
	for _, c := range evidencetest.Corpus(t) {
		all := measureCluster(c.Ev)
		if _, ok := all[0].Sign(want[c.Primary]); !ok && want[c.Primary] != "" && c.Ev.LogText.Lines == 0 {
			t.Errorf("%s: %+v, want %s", c.Name, all[0], want[c.Primary])
		}
		for _, h := range all {
			if c.Primary == diagnose.Quiet && h.State == diagnose.Unhealthy || c.Primary == diagnose.DiskFull && all[0].Healthy() {
				t.Errorf("%s: %+v", c.Name, h)
			}
		}
	}
}

func TestClusterUnreadIsUnknown(t *testing.T) {
	if got := measureCluster(diagnose.Evidence{}); got[0].State != diagnose.HealthUnknown {
		t.Errorf("%+v", got)
	}
}
