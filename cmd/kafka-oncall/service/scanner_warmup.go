package service

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// A new process takes minutes to find the trouble that the last one knew. Until then a missing series means nothing, and
// the shipped rules keep their alerts.

// longestWarmUp ends the wait where a broker never answers, or suspects are never all diagnosed.
const longestWarmUp = 10 * time.Minute

func newWarmDesc(cluster string) *prometheus.Desc {
	return prometheus.NewDesc("kafka_oncall_watcher_warm",
		"0 from the start until the trouble that was there already has been found, then 1.", nil, prometheus.Labels{"cluster": cluster})
}

// noteWarmth ends a round. The scanner is locked.
func (l *scanner) noteWarmth(now time.Time) {
	if l.firstAnswered.IsZero() && l.sampled.Brokers.Judged > 0 {
		l.firstAnswered = now
	}

	switch {
	case l.warm, l.firstAnswered.IsZero():
	case l.completed.IsZero():
		l.warm = now.Sub(l.firstAnswered) >= longestWarmUp
	default:
		l.warm = !l.hasUndecided(now) || now.Sub(l.completed) > lasting+2*soonestAgain
	}
}

// hasUndecided reports whether something that was found has yet to last, or to be read. The scanner is locked.
func (l *scanner) hasUndecided(now time.Time) bool {
	for sub, c := range l.cases {
		if sub != wholeCluster && (!c.unhealthy.IsZero() || c.health.Pending || c.blind != "") && len(c.listSigns(now)) == 0 {
			return true
		}
	}
	_, young := l.faults.findNextToCount()
	return young
}

func (l *scanner) collectWarmth(ch chan<- prometheus.Metric) {
	value := 0.0
	l.mu.Lock()
	if l.warm {
		value = 1
	}
	l.mu.Unlock()
	ch <- prometheus.MustNewConstMetric(l.warmDesc, prometheus.GaugeValue, value)
}
