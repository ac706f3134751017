package watch

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// maxUnreadSeries bounds the groups in the metrics.
const maxUnreadSeries = 100

// basicsMetrics serves the last sample at the basics. What is not known has no series.
type basicsMetrics struct {
	w *Watcher

	reachable, broker, leaderless, under, belowMin, controller, late *prometheus.Desc
	total, usable, failed, unread, still, unwell, timeLag            *prometheus.Desc
}

func newBasicsMetrics(w *Watcher) *basicsMetrics {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("kafka_oncall_"+name, help, labels, prometheus.Labels{"cluster": w.cfg.Cluster})
	}

	return &basicsMetrics{
		w:          w,
		reachable:  desc("kafka_reachable", "1 while Kafka answers the bot, 0 while no broker does."),
		broker:     desc("broker_up", "1 for a broker that the cluster lists, 0 for one that is missing.", "broker"),
		leaderless: desc("partitions_offline", "Partitions without a leader: nobody can read or write them."),
		under:      desc("partitions_under_replicated", "Partitions that have a leader and a replica outside the ISR."),
		belowMin:   desc("partitions_under_min_insync", "Partitions that reject writes with acks=all: their ISR is smaller than min.insync.replicas."),
		controller: desc("controller_present", "1 while the cluster has an active controller."),
		late:       desc("controllers_late", "Controllers that have lacked metadata for more than a minute."),
		total:      desc("disk_total_bytes", "Size of the file system of a log directory (Kafka 3.3 and later).", "broker", "dir"),
		usable:     desc("disk_usable_bytes", "Free bytes of the file system of a log directory (Kafka 3.3 and later).", "broker", "dir"),
		failed:     desc("disk_failed", "1 for a log directory that the broker gave up after an I/O error.", "broker", "dir"),
		unread:     desc("group_unread_records", "Lag of a group without members. Only groups that consumed within a day, the 100 largest.", "group"),
		unwell:     desc("group_unwell", "1 for a group that is unwell by its lag, with its worst sign. The 100 most urgent.", "group", "sign", "urgency"),
		timeLag:    desc("group_lag_seconds", "Age of the oldest record that a group has not committed, estimated from samples of end offsets. Absent while it is unknown. The 2,000 largest.", "group"),
		still:      desc("group_still_seconds", "For how long the slowest partition of a group with members has had lag and not moved. Only from two lag samples on, the 100 longest.", "group"),
	}
}

// Describe implements prometheus.Collector.
func (m *basicsMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		m.reachable, m.broker, m.leaderless, m.under, m.belowMin, m.controller, m.late, m.total, m.usable, m.failed, m.unread, m.still, m.unwell, m.timeLag,
	} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (m *basicsMetrics) Collect(ch chan<- prometheus.Metric) {
	m.w.mu.Lock()
	defer m.w.mu.Unlock()

	b := m.w.brokers.basics
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		for i := range labels {
			labels[i] = toLabel(labels[i])
		}
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}

	if !b.asked {
		return
	}

	gauge(m.reachable, boolToFloat(b.reachable))
	if !b.reachable {
		return
	}

	gauge(m.leaderless, float64(b.partitions.Leaderless))
	gauge(m.under, float64(b.partitions.UnderReplicated))
	gauge(m.belowMin, float64(b.partitions.BelowMin))

	if c := b.controllers; c.OK() || (c.Quorum && c.Status == diagnose.StatusTimeout) {
		gauge(m.controller, boolToFloat(c.Leader >= 0))
		late := slices.DeleteFunc(slices.Clone(c.Voters), func(v diagnose.Voter) bool { return !v.Late(c.AsOf) })
		gauge(m.late, float64(len(late)))
	}

	for _, id := range b.absent {
		gauge(m.broker, 0, strconv.Itoa(int(id)))
	}

	for id, known := range m.w.brokers.known {
		if slices.Contains(b.absent, id) || !m.w.brokers.lastTopo.HasBroker(id) {
			continue
		}

		gauge(m.broker, 1, strconv.Itoa(int(id)))
		for _, d := range known.disks {
			labels := []string{strconv.Itoa(int(id)), d.Dir}
			gauge(m.failed, boolToFloat(d.Failed), labels...)
			if d.Usable >= 0 {
				gauge(m.total, float64(d.Total), labels...)
				gauge(m.usable, float64(d.Usable), labels...)
			}
		}
	}

	now := m.w.cfg.Now()
	m.collectLargest(gauge, m.unread, maxUnreadSeries, func(r *watchedGroup) (float64, bool) {
		n := r.countUnread(now)
		return float64(n), n > 0
	})

	m.collectLargest(gauge, m.still, maxUnreadSeries, func(r *watchedGroup) (float64, bool) {
		d := r.stillFor(now)
		return d.Seconds(), d >= 2*m.w.cfg.LagInterval
	})

	m.collectLargest(gauge, m.timeLag, maxTimeLagSeries, func(r *watchedGroup) (float64, bool) { return m.w.groups.measureTimeLag(r, now) })
	m.collectUnwell(gauge)
}

// collectLargest serves one gauge for the groups with the largest values.
func (m *basicsMetrics) collectLargest(gauge func(*prometheus.Desc, float64, ...string), desc *prometheus.Desc, most int, value func(*watchedGroup) (float64, bool)) {
	type series struct {
		group string
		value float64
	}

	var all []series
	for id, r := range m.w.groups.byID {
		if v, served := value(r); served {
			all = append(all, series{toLabel(id), v})
		}
	}

	slices.SortFunc(all, func(a, b series) int { return cmp.Or(cmp.Compare(b.value, a.value), cmp.Compare(a.group, b.group)) })
	served := map[string]bool{} // two ids that aren't UTF-8 can share a label, which would fail the scrape
	for _, s := range all[:min(most, len(all))] {
		if !served[s.group] {
			served[s.group] = true
			gauge(desc, s.value, s.group)
		}
	}
}

// collectUnwell serves the worst sign of each unwell group.
func (m *basicsMetrics) collectUnwell(gauge func(*prometheus.Desc, float64, ...string)) {
	var all []*watchedGroup
	for _, r := range m.w.groups.byID {
		if r.health != nil && r.health.State == diagnose.Unwell && r.missed == 0 {
			all = append(all, r)
		}
	}

	slices.SortFunc(all, func(a, b *watchedGroup) int {
		return cmp.Or(diagnose.ByUrgency(a.health.Urgency, b.health.Urgency), cmp.Compare(a.id, b.id))
	})

	for _, r := range all[:min(maxUnreadSeries, len(all))] {
		gauge(m.unwell, 1, r.id, string(r.health.Signs[0].Kind), string(r.health.Urgency))
	}
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// countUnread are the records that wait for a group without members, 0 for a retired
// group and for readers that never join.
func (r *watchedGroup) countUnread(now time.Time) int64 {
	last := r.last()
	isEmpty := last != nil && groupstate.Of(*last) == groupstate.Empty && len(last.Members) == 0
	neverJoins := r.protocol != sweep.ProtocolConsumer && r.protocolType == ""
	if !isEmpty || neverJoins || r.lag.n == 0 || r.isExcused() || now.Sub(r.lastRead) >= probe.RetiredAfter {
		return 0
	}
	return r.lag.last.total()
}
