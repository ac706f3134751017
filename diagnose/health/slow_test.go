package health_test

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// level is a gauge that has another value from some minutes ago until some.
type level struct {
	broker       int
	signal       diagnose.Signal
	usual, other float64
	from, until  float64
}

func (l level) apply(e *diagnose.Evidence) {
	var s diagnose.Series
	for ago := 20.0; ago >= 0; ago -= 0.25 {
		v := l.usual
		if ago <= l.from && ago >= l.until {
			v = l.other
		}
		if l.signal == diagnose.SignalProduceRequests {
			v *= 21 - ago
		}
		s.Samples = append(s.Samples, diagnose.Sample{T: e.At.Add(-time.Duration(ago * float64(time.Minute))), V: v})
	}
	e.Brokers[l.broker].Signals[l.signal] = diagnose.Metric{Reading: synthetic.Ok("prometheus"), Series: []diagnose.Series{s}}
}

func TestSlowness(t *testing.T) {
	slow := func(broker int, from float64) level {
		return level{broker, diagnose.SignalProduceLocalP99, 10, 900, from, 0}
	}
	deposed := level{0, diagnose.SignalLeaders, 20, 0, 4, 1}
	outOfSync := level{1, diagnose.SignalUnderReplicated, 0, 20, 4, 3.5}
	restarted := func(broker int, minutes float64) level {
		at := float64(synthetic.Ago(time.Duration(minutes * float64(time.Minute))).Unix())
		return level{broker, diagnose.SignalProcessStart, at - 86400, at, minutes, 0}
	}
	for _, c := range []struct {
		name   string
		levels []level
		want   diagnose.Urgency
	}{
		{"slower than before, and than its peer", []level{slow(0, 6)}, diagnose.Today},
		{"slow for a few minutes", []level{slow(0, 4)}, ""},
		{"as slow as its peer", []level{slow(0, 6), slow(1, 6)}, diagnose.CanWait},
		{"always slower than its peer", []level{slow(0, 30)}, diagnose.CanWait},
		{"all were always slow", []level{slow(0, 30), slow(1, 30)}, ""},
		{"idle, with an old percentile", []level{slow(0, 6), {0, diagnose.SignalProduceRequests, 1, 1, 0, 0}}, ""},
		{"warming up", []level{slow(0, 6), restarted(0, 6)}, ""},
		{"while its peer restarts", []level{slow(0, 6), restarted(1, 3)}, ""},
		{"fenced after one pause", []level{deposed, outOfSync}, diagnose.CanWait},
		{"fenced after it held up writes", []level{deposed, outOfSync, {1, diagnose.SignalProduceRemoteP99, 10, 2000, 5, 0}}, diagnose.Today},
		{"drained on purpose", []level{deposed}, ""},
		{"restarted", []level{deposed, outOfSync, restarted(0, 3.75)}, ""},
		{"shutting down", []level{deposed, outOfSync, {0, diagnose.SignalBrokerState, 3, 6, 4, 0}}, ""},
	} {
		e := synthetic.World(synthetic.Stable(1), synthetic.Stable(2)).Evidence()
		for i := range e.Brokers {
			level{i, diagnose.SignalProduceRequests, 600, 600, 0, 0}.apply(&e)
			slow(i, -1).apply(&e)
		}
		for _, l := range c.levels {
			l.apply(&e)
		}
		e = e.Sorted()
		if got := health.MeasureSlowness(facts.New(&e, diagnose.DefaultLimits()).Brokers[0]); got.Urgency != c.want {
			t.Errorf("%s: %+v, want %q", c.name, got, c.want)
		}
	}
}
