package watch

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// maxGroupSeries bounds the groups that one gauge names.
const maxGroupSeries = 100

// basicsMetrics serves the last sample of the basics, and the groups that stand out. What is not known has no series.
type basicsMetrics struct {
	w *Watcher

	reachable       *prometheus.Desc
	brokerUp        *prometheus.Desc
	leaderless      *prometheus.Desc
	underReplicated *prometheus.Desc
	belowMin        *prometheus.Desc
	controller      *prometheus.Desc
	lateControllers *prometheus.Desc

	diskTotal  *prometheus.Desc
	diskUsable *prometheus.Desc
	diskFailed *prometheus.Desc

	cacheSlots  *prometheus.Desc
	cacheDemand *prometheus.Desc

	unread    *prometheus.Desc
	still     *prometheus.Desc
	unhealthy *prometheus.Desc
	timeLag   *prometheus.Desc
}

func newBasicsMetrics(w *Watcher) *basicsMetrics {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("kafka_oncall_"+name, help, labels, prometheus.Labels{"cluster": w.cfg.Cluster})
	}

	return &basicsMetrics{
		w:               w,
		reachable:       desc("kafka_reachable", "1 while Kafka answers the bot, 0 while no broker does."),
		brokerUp:        desc("broker_up", "1 for a broker that the cluster lists, 0 for one that is missing.", "broker"),
		leaderless:      desc("partitions_offline", "Partitions without a leader: nobody can read or write them."),
		underReplicated: desc("partitions_under_replicated", "Partitions that have a leader and a replica outside the ISR."),
		belowMin:        desc("partitions_under_min_insync", "Partitions that reject writes with acks=all: their ISR is smaller than min.insync.replicas."),
		controller:      desc("controller_present", "1 while the cluster has an active controller."),
		lateControllers: desc("controllers_late", "Controllers that have lacked metadata for more than a minute."),
		diskTotal:       desc("disk_total_bytes", "Size of the file system of a log directory (Kafka 3.3 and later).", "broker", "dir"),
		diskUsable:      desc("disk_usable_bytes", "Free bytes of the file system of a log directory (Kafka 3.3 and later).", "broker", "dir"),
		diskFailed:      desc("disk_failed", "1 for a log directory that the broker gave up after an I/O error.", "broker", "dir"),
		cacheSlots:      desc("fetch_session_slots", "Size of a broker's fetch session cache: max.incremental.fetch.session.cache.slots. It needs DescribeConfigs on the cluster.", "broker"),
		cacheDemand:     desc("fetch_session_demand", "Group members and replica fetchers that read from a broker, without those known to use no fetch session. Consumers outside groups are not counted.", "broker"),
		unread:          desc("group_unread_records", "Lag of a group without members. Only groups that consumed within a day, the 100 largest.", "group"),
		unhealthy:       desc("group_unwell", "1 for a group that is unhealthy by its lag, with its worst sign. The 100 most urgent.", "group", "sign", "urgency"),
		timeLag:         desc("group_lag_seconds", "Age of the oldest record that a group has not committed, estimated from samples of end offsets. Absent while it is unknown. The 2,000 largest.", "group"),
		still:           desc("group_still_seconds", "For how long the slowest partition of a group with members has had lag and not moved. Only from two lag samples on, the 100 longest.", "group"),
	}
}

// Describe implements prometheus.Collector.
func (m *basicsMetrics) Describe(ch chan<- *prometheus.Desc) {
	descs := []*prometheus.Desc{
		m.reachable, m.brokerUp, m.leaderless, m.underReplicated, m.belowMin, m.controller, m.lateControllers,
		m.diskTotal, m.diskUsable, m.diskFailed,
		m.cacheSlots, m.cacheDemand,
		m.unread, m.still, m.unhealthy, m.timeLag,
	}

	for _, desc := range descs {
		ch <- desc
	}
}

// gaugeSink takes the gauges of one scrape.
type gaugeSink struct {
	metrics chan<- prometheus.Metric
	served  map[seriesID]bool
}

type seriesID struct {
	desc   *prometheus.Desc
	labels string
}

// add serves a series once. Two names that aren't UTF-8 can share a label, and a repeat would fail the whole scrape.
func (s gaugeSink) add(desc *prometheus.Desc, value float64, labels ...string) {
	for i := range labels {
		labels[i] = toLabel(labels[i])
	}

	id := seriesID{desc, strings.Join(labels, "\xff")} // no label has that byte
	if s.served[id] {
		return
	}

	s.served[id] = true
	s.metrics <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
}

// Collect implements prometheus.Collector.
func (m *basicsMetrics) Collect(ch chan<- prometheus.Metric) {
	m.w.mu.Lock()
	defer m.w.mu.Unlock()

	basics := m.w.brokers.basics
	if !basics.asked {
		return
	}

	gauges := gaugeSink{metrics: ch, served: map[seriesID]bool{}}

	gauges.add(m.reachable, boolToFloat(basics.reachable))
	if !basics.reachable {
		return
	}

	gauges.add(m.leaderless, float64(basics.partitions.Leaderless))
	gauges.add(m.underReplicated, float64(basics.partitions.UnderReplicated))
	gauges.add(m.belowMin, float64(basics.partitions.BelowMin))

	m.collectControllers(gauges, basics.controllers)
	m.collectBrokers(gauges, basics.absent)
	m.collectGroups(gauges)
}

func (m *basicsMetrics) collectControllers(gauges gaugeSink, controllers diagnose.Controllers) {
	isQuorumSilent := controllers.Quorum && controllers.Status == diagnose.StatusTimeout
	if !controllers.OK() && !isQuorumSilent {
		return
	}

	late := 0
	for _, voter := range controllers.Voters {
		if voter.Late(controllers.AsOf) {
			late++
		}
	}

	gauges.add(m.controller, boolToFloat(controllers.Leader >= 0))
	gauges.add(m.lateControllers, float64(late))
}

// collectBrokers serves which brokers are up, and the caches and disks of those that are.
func (m *basicsMetrics) collectBrokers(gauges gaugeSink, absent []int32) {
	for _, id := range absent {
		gauges.add(m.brokerUp, 0, strconv.Itoa(int(id)))
	}

	for id, broker := range m.w.brokers.known {
		if slices.Contains(absent, id) || !m.w.brokers.lastTopo.HasBroker(id) {
			continue
		}

		name := strconv.Itoa(int(id))
		gauges.add(m.brokerUp, 1, name)

		if slots, known := m.w.caches.findSlots(id, m.w.cfg.Now()); known {
			gauges.add(m.cacheSlots, float64(slots), name)
		}
		if demand, known := m.w.caches.findDemand(id); known {
			gauges.add(m.cacheDemand, float64(demand), name)
		}

		for _, disk := range broker.disks {
			gauges.add(m.diskFailed, boolToFloat(disk.Failed), name, disk.Dir)

			if disk.Usable >= 0 {
				gauges.add(m.diskTotal, float64(disk.Total), name, disk.Dir)
				gauges.add(m.diskUsable, float64(disk.Usable), name, disk.Dir)
			}
		}
	}
}

func (m *basicsMetrics) collectGroups(gauges gaugeSink) {
	now := m.w.cfg.Now()

	m.collectLargest(gauges, m.unread, maxGroupSeries, func(group *watchedGroup) (float64, bool) {
		unread := group.countUnread(now)
		return float64(unread), unread > 0
	})

	m.collectLargest(gauges, m.still, maxGroupSeries, func(group *watchedGroup) (float64, bool) {
		_, rest := group.findLongestRest(now)
		return rest.Seconds(), rest >= 2*m.w.cfg.LagInterval
	})

	m.collectLargest(gauges, m.timeLag, maxTimeLagSeries, func(group *watchedGroup) (float64, bool) {
		return m.w.groups.measureTimeLag(group, now)
	})

	m.collectUnhealthy(gauges)
}

// collectLargest serves one gauge for the groups with the largest values. measure reports false for a group that has
// no series.
func (m *basicsMetrics) collectLargest(
	gauges gaugeSink, desc *prometheus.Desc, limit int, measure func(*watchedGroup) (float64, bool),
) {
	type series struct {
		group string
		value float64
	}

	var all []series
	for id, group := range m.w.groups.byID {
		if value, hasSeries := measure(group); hasSeries {
			all = append(all, series{group: id, value: value})
		}
	}

	slices.SortFunc(all, func(a, b series) int {
		return cmp.Or(cmp.Compare(b.value, a.value), cmp.Compare(a.group, b.group))
	})

	for _, largest := range all[:min(limit, len(all))] {
		gauges.add(desc, largest.value, largest.group)
	}
}

// collectUnhealthy serves the worst sign of each unhealthy group.
func (m *basicsMetrics) collectUnhealthy(gauges gaugeSink) {
	var unhealthy []*watchedGroup
	for _, group := range m.w.groups.byID {
		if group.health != nil && group.health.State == diagnose.Unhealthy && group.missed == 0 {
			unhealthy = append(unhealthy, group)
		}
	}

	slices.SortFunc(unhealthy, func(a, b *watchedGroup) int {
		return cmp.Or(diagnose.ByUrgency(a.health.Urgency, b.health.Urgency), cmp.Compare(a.id, b.id))
	})

	for _, group := range unhealthy[:min(maxGroupSeries, len(unhealthy))] {
		worst := group.health.Signs[0]
		gauges.add(m.unhealthy, 1, group.id, string(worst.Kind), string(group.health.Urgency))
	}
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}

	return 0
}

// countUnread returns the records that wait for a group without members. It returns 0 for a retired group, and for
// readers that never join.
func (g *watchedGroup) countUnread(now time.Time) int64 {
	last := g.last()
	isEmpty := last != nil && diagnose.GroupStateOf(*last) == diagnose.GroupEmpty && len(last.Members) == 0
	neverJoins := g.protocol != sweep.ProtocolConsumer && g.protocolType == ""
	isRetired := now.Sub(g.lastRead) >= probe.RetiredAfter

	switch {
	case !isEmpty, neverJoins, isRetired:
		return 0
	case g.lag.n == 0, g.isExcused():
		return 0
	}

	return g.lag.last.total()
}
