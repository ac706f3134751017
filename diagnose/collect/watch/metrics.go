package watch

import (
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// watcherMetrics are the watcher's own series. The cluster is a constant label,
// so that watchers of several clusters share one registry.
type watcherMetrics struct {
	lostTotal *prometheus.CounterVec
	groups    prometheus.Gauge
	unwatched prometheus.Gauge
	duration  prometheus.Histogram
	requests  prometheus.Gauge
	sweeps    *prometheus.CounterVec
}

func newWatcherMetrics(cluster string, reg prometheus.Registerer) (*watcherMetrics, error) {
	labels := prometheus.Labels{"cluster": cluster}
	m := &watcherMetrics{
		lostTotal: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name:        "kafka_oncall_group_member_lost_total",
			ConstLabels: labels,
			Help:        "Members that disappeared from a consumer group, however they left. 0 from the moment the group is first seen; beyond 2,000 groups only those that lost somebody are here.",
		}, []string{"group"}),
		groups: prometheus.NewGauge(prometheus.GaugeOpts{
			Name:        "kafka_oncall_watcher_groups",
			ConstLabels: labels,
			Help:        "Consumer groups in the watcher's memory.",
		}),
		unwatched: prometheus.NewGauge(prometheus.GaugeOpts{
			Name:        "kafka_oncall_watcher_groups_unwatched",
			ConstLabels: labels,
			Help:        "Consumer groups beyond the watcher's limit. Members that they lose are not counted.",
		}),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:        "kafka_oncall_watcher_sweep_duration_seconds",
			ConstLabels: labels,
			Help:        "Time for one sweep of all groups.",
			Buckets:     []float64{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10},
		}),
		requests: prometheus.NewGauge(prometheus.GaugeOpts{
			Name:        "kafka_oncall_watcher_sweep_requests",
			ConstLabels: labels,
			Help:        "Requests to Kafka in the last sweep of all groups.",
		}),
		sweeps: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name:        "kafka_oncall_watcher_sweeps_total",
			ConstLabels: labels,
			Help:        "Sweeps of all groups by result: ok, partial (some brokers did not answer) or failed.",
		}, []string{"result"}),
	}

	for _, result := range []string{"ok", "partial", "failed"} {
		m.sweeps.WithLabelValues(result)
	}

	if reg == nil {
		return m, nil
	}

	for _, collector := range m.all() {
		if err := reg.Register(collector); err != nil {
			return nil, err
		}
	}

	return m, nil
}

func (m *watcherMetrics) all() []prometheus.Collector {
	return []prometheus.Collector{m.lostTotal, m.groups, m.unwatched, m.duration, m.requests, m.sweeps}
}

// addGroup creates a group's counter of lost members at 0, so that its first loss is an increase. The alert rule also
// takes a series that begins above 0.
func (m *watcherMetrics) addGroup(group string) { m.lostTotal.WithLabelValues(toLabel(group)) }

func (m *watcherMetrics) countLoss(group string) { m.lostTotal.WithLabelValues(toLabel(group)).Inc() }

func (m *watcherMetrics) removeGroup(group string) { m.lostTotal.DeleteLabelValues(toLabel(group)) }

// toLabel makes a text valid UTF-8. The Prometheus library panics at other labels, and a client chooses the name of
// its group.
func toLabel(text string) string { return strings.ToValidUTF8(text, "\uFFFD") }

func (m *watcherMetrics) countSweep(swept *sweep.Sweep, err error, took time.Duration) {
	m.duration.Observe(took.Seconds())

	if err != nil {
		m.sweeps.WithLabelValues("failed").Inc()
		return
	}

	m.requests.Set(float64(swept.Requests))

	result := "ok"
	for _, broker := range swept.Brokers {
		if !broker.List.OK() {
			result = "partial"
		}
	}

	m.sweeps.WithLabelValues(result).Inc()
}
