package sessions

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestFullShare(t *testing.T) {
	for _, tt := range []struct {
		mean, p50, p99 float64
		want           float64
	}{
		{184, 29, 707, 0.229}, // measured 23.0 %
		{42, 29, 29, -1},      // p99 is the small form: too few full fetches to tell
		{600, 29, 707, -1},    // above 50 %: p50 is no longer the small form
		{29, 0, 707, -1},
	} {
		e := diagnose.Evidence{At: synthetic.AtSecond(0)}
		f := &facts.Facts{Evidence: &e, Limits: diagnose.DefaultLimits()}
		b := facts.NewBroker(f, &diagnose.Broker{Signals: map[diagnose.Signal]diagnose.Metric{
			diagnose.SignalFetchBytesMean: synthetic.OkMetric(synthetic.Series("", 0, tt.mean)), diagnose.SignalFetchBytesP50: synthetic.OkMetric(synthetic.Series("", 0, tt.p50)), diagnose.SignalFetchBytesP99: synthetic.OkMetric(synthetic.Series("", 0, tt.p99)),
		}})
		if got := estimateFullFetchShare(b); math.Abs(got-tt.want) > 0.001 {
			t.Errorf("%v: %v, want %v", tt, got, tt.want)
		}
	}
}

// Whoever has to make room needs to know whose consumers fill the cache.
func TestClientsThatFillTheCacheAreNamed(t *testing.T) {
	e := diagnose.Evidence{At: synthetic.AtSecond(0)}
	b := facts.NewBroker(&facts.Facts{Evidence: &e, Limits: diagnose.DefaultLimits()}, &diagnose.Broker{
		Signals: map[diagnose.Signal]diagnose.Metric{diagnose.SignalSessions: synthetic.OkMetric(synthetic.Series("", 0, 60))},
		Demand: diagnose.Demand{Consumers: 59, ByClient: []diagnose.NamedDemand{
			{Name: "notifier-*", Members: 40}, {Name: "billing", Members: 12}, {Name: "orders", Members: 4}, {Name: "rare", Members: 3},
		}},
	})
	const want = "most consumers by client id: notifier-* (40), billing (12), orders (4)"
	if got := citeCache(b, cacheState{}); !slices.ContainsFunc(got, func(c diagnose.Citation) bool { return c.Value == want }) {
		t.Errorf("%+v", got)
	}
}

func TestFullCacheIsClearedOnlyAfterThreeWaves(t *testing.T) {
	for watched, want := range map[time.Duration]diagnose.Answer{2 * time.Minute: diagnose.Yes, 10 * time.Minute: diagnose.No} {
		e := synthetic.World(synthetic.Stable(1)).Evidence()
		b := &e.Brokers[0]
		for signal, m := range b.Signals {
			for i := range m.Series {
				s := &m.Series[i]
				s.Samples = slices.DeleteFunc(s.Samples, func(x diagnose.Sample) bool { return e.At.Sub(x.T) > watched })
				for k := range s.Samples {
					switch signal {
					case diagnose.SignalSessions:
						s.Samples[k].V = 1000
					case diagnose.SignalEvictions:
						s.Samples[k].V = 70 // before the first sample
					default:
					}
				}
			}
		}
		e.Target.Broker = &b.ID
		if o := cacheNearLimitRule().Judge(facts.New(&e, diagnose.DefaultLimits()))[0]; o.Answer != want {
			t.Errorf("watched for %s: %v (%s), want %v", watched, o.Answer, o.Because, want)
		}
	}
}
