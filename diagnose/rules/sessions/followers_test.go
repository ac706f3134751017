package sessions

import (
	"strconv"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// scraped is broker 3 with so many slots at second `at`, of which these signals were
// scraped every 10 s since second 0.
func scraped(at, slots int, signals map[diagnose.Signal]diagnose.Metric) *facts.Broker {
	sharded := false
	b := diagnose.Broker{ID: 3, Identity: diagnose.Reading{Status: diagnose.StatusOK}, Signals: signals, Slots: diagnose.Setting{Reading: diagnose.Reading{Status: diagnose.StatusOK}, Value: strconv.Itoa(slots)}}
	var any []float64
	for s := 0; s <= at; s += 10 {
		any = append(any, float64(s), 100+float64(s))
	}
	signals[diagnose.SignalErrorsAny] = synthetic.OkMetric(synthetic.Series("", any...))
	e := diagnose.Evidence{
		At: synthetic.AtSecond(at), WindowSeconds: 600, Metrics: diagnose.MetricsSource{Reading: diagnose.Reading{Status: diagnose.StatusOK}, ScrapeSeconds: 10},
		Cluster: diagnose.Cluster{ShardedCache: &sharded}, Brokers: []diagnose.Broker{b},
	}
	return facts.New(&e, diagnose.DefaultLimits()).Brokers[0]
}

// every is a series with a sample each 10 s.
func every(from int, values ...float64) diagnose.Metric {
	var pairs []float64
	for i, v := range values {
		pairs = append(pairs, float64(from+10*i), v)
	}
	return synthetic.OkMetric(synthetic.Series("", pairs...))
}

// Consumers cannot evict more sessions within 120 s than were there before.
func TestOverrun(t *testing.T) {
	tests := []struct {
		name      string
		evictions diagnose.Metric
		sessions  diagnose.Metric
		start     float64
		n, most   float64
		ok        bool
	}{
		{"one wave of all slots", every(0, 0, 0, 32, 64), every(0, 64, 64, 64, 64), -5000, 0, 0, false},
		{"two waves 120 s apart", every(0, 0, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 128), every(0, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64), -5000, 0, 0, false},
		{"two waves 60 s apart", every(0, 0, 64, 64, 64, 64, 64, 64, 128), every(0, 64, 64, 64, 64, 64, 64, 64, 64), -5000, 128, 64, true},
		{"more than readings may differ", every(0, 0, 68), every(0, 64, 64), -5000, 68, 64, true},
		{"as much as readings may differ", every(0, 0, 67), every(0, 64, 64), -5000, 0, 0, false},
		{"four, and ten sessions were there before", every(0, 0, 0, 4), every(0, 10, 64, 64), -5000, 0, 0, false},
		{"four, and one session was there before", every(0, 0, 0, 4), every(0, 1, 64, 64), -5000, 4, 1, true},
		{"four in a process of 100 s", every(20, 0, 0, 4), every(20, 64, 64, 64), -60, 4, 0, true},
		{"four in a process of 130 s", every(20, 0, 0, 4), every(20, 64, 64, 64), -90, 0, 0, false},
		{"one in a young process: a reading may be off by one", every(20, 0, 0, 1), every(20, 64, 64, 64), -60, 0, 0, false},
		{"after a gap of 120 s nothing is dated", synthetic.OkMetric(synthetic.Series("", 0, 0, 120, 500)), every(0, 64), -5000, 0, 0, false},
		{"sessions not visible: the slots bound them", every(0, 0, 68), diagnose.Metric{}, -5000, 68, 64, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			signals := map[diagnose.Signal]diagnose.Metric{diagnose.SignalEvictions: tt.evictions, diagnose.SignalSessions: tt.sessions}
			start := float64(synthetic.AtSecond(0).Unix()) + tt.start
			signals[diagnose.SignalProcessStart] = every(0, start, start, start)
			last := tt.evictions.Series[0].Samples
			b := scraped(int(last[len(last)-1].T.Sub(synthetic.AtSecond(0)).Seconds()), 64, signals)
			x, ok := findOverrun(b, measureSpan(b, b.Facts.CacheFrom(), b.Facts.At()))
			if ok != tt.ok || x.evicted != tt.n || x.evictable != tt.most {
				t.Errorf("%v of %v (%v), want %v of %v (%v)", x.evicted, x.evictable, ok, tt.n, tt.most, tt.ok)
			}
		})
	}
}

// An error follows its eviction within a poll gap.
func TestPairs(t *testing.T) {
	tests := []struct {
		name              string
		evictions, errors diagnose.Metric
		want              float64
	}{
		{"in one scrape", every(0, 0, 4), every(0, 0, 4), 4},
		{"the errors a scrape later", every(0, 0, 4, 4), every(0, 0, 0, 4), 4},
		{"the errors half a minute later, of clients that fetch seldom", every(0, 0, 4, 4, 4, 4), every(0, 0, 0, 0, 0, 4), 4},
		{"the errors over 120 s later", synthetic.OkMetric(synthetic.Series("", 0, 0, 10, 4, 140, 4, 150, 4)), synthetic.OkMetric(synthetic.Series("", 0, 0, 140, 0, 150, 4)), 0},
		{"errors before", every(0, 0, 0, 4), every(0, 0, 4, 4), 0},
		{"a burst of 100 beside four evictions", every(0, 0, 4), every(0, 0, 100), 4},
		{"mostly dead", every(0, 0, 20), every(0, 0, 3), 3},
		{"each eviction once", every(0, 0, 4, 4), every(0, 0, 4, 8), 4},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := scraped(40, 64, map[diagnose.Signal]diagnose.Metric{diagnose.SignalEvictions: tt.evictions, diagnose.SignalErrors70: tt.errors})
			got := 0.0
			for _, n := range countErrorsFromEvictions(b) {
				got += n
			}
			if got != tt.want {
				t.Errorf("%v errors by eviction, want %v", got, tt.want)
			}
		})
	}
}

// Without a process start, counters that fall are a restart only where sessions or
// leaders fell with them.
func TestCountersThatFall(t *testing.T) {
	fell := func(v diagnose.Metric) map[diagnose.Signal]diagnose.Metric {
		return map[diagnose.Signal]diagnose.Metric{diagnose.SignalFetchRequests: v}
	}
	tests := []struct {
		name              string
		sessions, leaders diagnose.Metric
		want              bool
	}{
		{"neither is visible", diagnose.Metric{}, diagnose.Metric{}, true},
		{"sessions went on", every(0, 50, 50, 50), diagnose.Metric{}, false},
		{"a few were closed", every(0, 50, 50, 45), diagnose.Metric{}, false},
		{"sessions fell", every(0, 50, 50, 44), diagnose.Metric{}, true},
		{"leaders fell, sessions are back", every(0, 50, 50, 50), every(0, 12, 12, 0), true},
		{"both went on", every(0, 50, 50, 50), every(0, 12, 12, 12), false},
		{"there was nothing to lose", every(0, 0, 0, 0), every(0, 0, 0, 0), true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			signals := fell(every(0, 900, 1000, 20))
			signals[diagnose.SignalSessions], signals[diagnose.SignalLeaders] = tt.sessions, tt.leaders
			b := scraped(20, 64, signals)
			if _, dated := b.Age(); dated != tt.want {
				t.Errorf("a restart: %v, want %v", dated, tt.want)
			}
		})
	}
}

// Sessions beyond the connections of the same span.
func TestUnconnected(t *testing.T) {
	tests := []struct {
		name                      string
		sessions, evictions, made diagnose.Metric
		want                      float64
	}{
		{"clients come and go", every(0, 0, 10, 20), every(0, 0, 0, 0), every(0, 5, 15, 25), 0},
		{"nobody comes, sessions do", every(0, 0, 10, 20), every(0, 0, 0, 0), every(0, 5, 5, 5), 20},
		{"a full cache turns over", every(0, 64, 64, 64), every(0, 0, 10, 25), every(0, 5, 5, 6), 24},
		{"a deploy at another time", every(0, 0, 0, 10, 20), every(0, 0, 0, 0, 0), every(0, 5, 305, 305, 305), 20},
		{"sessions that flicker are no new ones", every(0, 64, 63, 64, 63, 64), every(0, 0, 0, 0, 0, 0), every(0, 5, 5, 5, 5, 5), 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := scraped(40, 64, map[diagnose.Signal]diagnose.Metric{diagnose.SignalSessions: tt.sessions, diagnose.SignalEvictions: tt.evictions, diagnose.SignalConnectionsMade: tt.made})
			if got, _ := countSessionsBeyondConnections(b, measureCache(b), b.Counter(diagnose.SignalConnectionsMade)); got != tt.want {
				t.Errorf("%v, want %v", got, tt.want)
			}
		})
	}
}

// NOT_LEADER errors go on when they last for 30 s after the leaders moved.
func TestNotLeaderGoesOn(t *testing.T) {
	still, moved := every(0, 6, 6, 6, 6, 6, 6, 6, 6), every(0, 0, 0, 0, 6, 6, 6, 6, 6)
	tests := []struct {
		name            string
		errors, leaders diagnose.Metric
		want            bool
	}{
		{"30 s for sure", every(0, 0, 20, 40, 60, 80, 100), still, true},
		{"20 s for sure", every(0, 0, 20, 40, 60, 80), still, false},
		{"too few", every(0, 0, 5, 10, 15, 20, 25), still, false},
		{"while leaders moved", every(0, 0, 20, 40, 60, 80, 100), moved, false},
		{"leaders are not visible", every(0, 0, 20, 40, 60, 80, 100), diagnose.Metric{}, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := scraped(70, 64, map[diagnose.Signal]diagnose.Metric{diagnose.SignalNotLeaderList: tt.errors, diagnose.SignalLeaders: tt.leaders})
			if _, on := listNotLeaderErrors(b, diagnose.SignalNotLeaderList); on != tt.want {
				t.Errorf("%v, want %v", on, tt.want)
			}
		})
	}
}

// The restart of the whole cluster is nobody's visit: all caches are empty.
func TestStartedTogether(t *testing.T) {
	for _, tt := range []struct {
		after time.Duration
		want  int
	}{{9 * time.Second, 0}, {10 * time.Second, 1}} {
		e := synthetic.World(synthetic.Burstless(2, synthetic.Ago(3*time.Minute-tt.after)), synthetic.Burstless(3, synthetic.Ago(3*time.Minute))).Evidence()
		if got := listPeerRestarts(facts.New(&e, diagnose.DefaultLimits()).Brokers[1]); len(got) != tt.want {
			t.Errorf("started %v later: %d returns, want %d", tt.after, len(got), tt.want)
		}
	}
}
