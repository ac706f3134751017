package collect

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

const (
	// diskPace is the shortest span that tells how fast a disk fills: Kafka deletes
	// old segments every five minutes.
	diskPace = 10 * time.Minute
	// brokerMemory is how long a broker is remembered after it was seen last.
	brokerMemory = 24 * time.Hour
	// maxUnreadSeries bounds the groups in the metrics.
	maxUnreadSeries = 100
)

// knownBroker is what the watcher remembers of a broker, also when it has gone.
type knownBroker struct {
	returnLog
	host string
	seen time.Time
	// disks are its log directories at the last sample, points their usable bytes
	// in the last hour.
	disks  []diagnose.Disk
	points map[string][]diagnose.DiskPoint
}

// watchedBasics is the last sample at brokers, partitions, disks and controllers.
type watchedBasics struct {
	// asked says that there was a sample, reachable that Kafka answered it.
	asked, reachable bool
	absent           []int32
	partitions       diagnose.Partitions
	controllers      diagnose.Controllers
}

// lookAtBasics samples brokers, partitions, controllers and disks when that is due.
func (w *Watcher) lookAtBasics(ctx context.Context, s *sweep.Sweep) {
	if !w.poller.areBasicsDue(s) {
		return
	}
	basics, disks := w.poller.readBasics(ctx, s)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.brokers.setBasics(basics)
	w.brokers.rememberDisks(disks)
}

// setBasics takes a sample, and notes whether it needs a diagnosis of its own.
func (bs *watchedBrokers) setBasics(b watchedBasics) {
	was := bs.basics
	slices.Sort(b.absent)
	if b.reachable != was.reachable || !slices.Equal(b.absent, was.absent) || b.partitions.Leaderless != was.partitions.Leaderless {
		bs.basicsChanged = bs.cfg.Now()
	}
	bs.basics = b
}

// meet remembers the brokers of a sweep. A dead one may stay listed: it is seen when it
// answers.
func (bs *watchedBrokers) meet(s *sweep.Sweep, now time.Time) {
	silent := s.SilentBrokers()
	for _, b := range s.Topology.Brokers {
		known := bs.known[b.ID]
		if known == nil {
			known = &knownBroker{seen: s.Topology.At, points: map[string][]diagnose.DiskPoint{}}
			bs.known[b.ID] = known
		}
		known.host = b.Host
		if _, isSilent := silent[b.ID]; !isSilent {
			known.seen = s.At
		}
	}
	for id, b := range bs.known {
		if now.Sub(b.seen) > brokerMemory {
			delete(bs.known, id)
		}
	}
}

func (bs *watchedBrokers) rememberDisks(found []diagnose.Disk) {
	by := map[int32][]diagnose.Disk{}
	for _, d := range found {
		by[d.Broker] = append(by[d.Broker], d)
	}
	for id, ds := range by {
		b := bs.known[id]
		if b == nil {
			continue
		}
		b.disks = ds
		for _, d := range ds {
			if d.Usable < 0 {
				continue
			}
			ps := b.points[d.Dir]
			ps = append(ps, diagnose.DiskPoint{At: d.AsOf, Usable: d.Usable})
			for len(ps) > 0 && d.AsOf.Sub(ps[0].At) > bs.cfg.Keep {
				ps = ps[1:]
			}
			b.points[d.Dir] = ps
		}
	}
}

// remind adds to the basics what only the watcher knows: where a broker was that has
// gone, when it was seen last, and how full the disks were.
func (w *Watcher) remind(out *diagnose.Basics, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.brokers.remind(out, at)
}

func (bs *watchedBrokers) remind(out *diagnose.Basics, at time.Time) {
	for _, id := range slices.Sorted(maps.Keys(bs.known)) {
		if returns := bs.known[id].listReturns(at); len(returns) > 0 {
			out.Returns = append(out.Returns, diagnose.BrokerReturns{Broker: id, At: returns})
		}
	}
	out.HeldUp = bs.outages.listHeldUp()
	for i := range out.Absent {
		a := &out.Absent[i]
		if b := bs.known[a.ID]; b != nil {
			a.Host, a.Disks = b.host, b.listLastDisks()
			if b.seen.After(a.LastSeen) {
				a.LastSeen = b.seen
			}
		}
	}
	if out.DisksReading.Status == diagnose.StatusUnreachable || out.DisksReading.Status == diagnose.StatusTimeout {
		bs.recallDisks(out)
		return
	}
	for i := range out.Disks {
		if b := bs.known[out.Disks[i].Broker]; b != nil {
			out.Disks[i].Before = before(b.points[out.Disks[i].Dir], out.Disks[i], at)
		}
	}
}

// listLastDisks returns its disks at the last sample, with the one before: how fast they filled at the end.
func (b *knownBroker) listLastDisks() []diagnose.Disk {
	disks := slices.Clone(b.disks)
	for i, d := range disks {
		if ps := b.points[d.Dir]; len(ps) > 1 {
			disks[i].Before = new(ps[len(ps)-2])
		}
	}
	return disks
}

// recallDisks gives the last sample where nobody answers: a full disk may be the reason.
func (bs *watchedBrokers) recallDisks(out *diagnose.Basics) {
	for _, b := range bs.known {
		out.Disks = append(out.Disks, b.listLastDisks()...)
	}
	if len(out.Disks) > 0 {
		out.DisksReading.Status = diagnose.StatusPartial
		out.DisksReading.Error = "as the watcher saw them last: " + out.DisksReading.Error
	}
}

// before picks the earlier sample from which the disk filled fastest, so that an hour
// of peace does not hide the last ten minutes. One that foretells the end goes before a
// short burst that does not. With a shorter memory it is the oldest one.
func before(ps []diagnose.DiskPoint, now diagnose.Disk, at time.Time) *diagnose.DiskPoint {
	var best *diagnose.DiskPoint
	pace := func(p diagnose.DiskPoint) float64 { return float64(p.Usable-now.Usable) / now.AsOf.Sub(p.At).Seconds() }
	says := func(p, than diagnose.DiskPoint) bool {
		if a, b := p.Foretells(now), than.Foretells(now); a != b {
			return a
		}
		return pace(p) > pace(than)
	}
	for _, p := range ps {
		switch {
		case now.Usable < 0 || !p.At.Before(now.AsOf) || p.At.After(at):
		case best == nil, now.AsOf.Sub(p.At) >= diskPace && says(p, *best):
			best = &p
		}
	}
	return best
}

// lastStay is who was last seen in a group.
func (w *Watcher) lastStay(group string) history.Stay {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.groups.lastStay(group)
}

func (gs *watchedGroups) lastStay(group string) history.Stay {
	r := gs.rings[group]
	if r == nil {
		return history.Stay{}
	}
	snapshots := make([]diagnose.GroupSnapshot, len(r.snaps))
	for i, s := range r.snaps {
		snapshots[i] = s.GroupSnapshot
	}

	out := history.FindStay(snapshots)
	was := r.lag.first
	for p := range r.lag.all() {
		if p.committed > was.committed {
			out.Commit = r.dateCommit(was.at(), p.at())
		}
		was = p
	}
	return out
}

// dateUnread finds out once how long a group has been waiting that was without a
// reader when the watch began: else each restart of the bot would bring retired
// groups back.
func (w *Watcher) dateUnread(ctx context.Context, s *sweep.Sweep) {
	var unknown []*sweep.Group
	w.mu.Lock()
	for _, g := range s.ListUnread() {
		if r := w.groups.rings[g.ID]; r != nil && r.read.IsZero() && !g.Assigns() {
			unknown = append(unknown, g)
		}
	}
	w.mu.Unlock()
	if len(unknown) == 0 {
		return
	}
	now := w.cfg.Now()
	found := w.k.prober.DateWaiting(ctx, s.Topology, unknown, now)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, g := range unknown {
		if r := w.groups.rings[g.ID]; r != nil && r.read.IsZero() {
			r.read = probe.FindOldest(found[g.ID], now)
		}
	}
}

// waiting are the records that wait for a group without members, 0 for a retired
// group and for readers that never join.
func (r *groupRing) waiting(now time.Time) int64 {
	last := r.last()
	isEmpty := last != nil && groupstate.Of(*last) == groupstate.Empty && len(last.Members) == 0
	neverJoins := r.protocol != sweep.ProtocolConsumer && r.protocolType == ""
	if !isEmpty || neverJoins || r.lag.n == 0 || r.excused() || now.Sub(r.read) >= probe.RetiredAfter {
		return 0
	}
	return r.lag.last.total()
}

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
			labels[i] = label(labels[i])
		}
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	if !b.asked {
		return
	}
	gauge(m.reachable, asNumber(b.reachable))
	if !b.reachable {
		return
	}
	gauge(m.leaderless, float64(b.partitions.Leaderless))
	gauge(m.under, float64(b.partitions.UnderReplicated))
	gauge(m.belowMin, float64(b.partitions.BelowMin))
	if c := b.controllers; c.OK() || c.Quorum && c.Status == diagnose.StatusTimeout {
		gauge(m.controller, asNumber(c.Leader >= 0))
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
			gauge(m.failed, asNumber(d.Failed), labels...)
			if d.Usable >= 0 {
				gauge(m.total, float64(d.Total), labels...)
				gauge(m.usable, float64(d.Usable), labels...)
			}
		}
	}
	now := m.w.cfg.Now()
	m.collectLargest(gauge, m.unread, maxUnreadSeries, func(r *groupRing) (float64, bool) {
		n := r.waiting(now)
		return float64(n), n > 0
	})
	m.collectLargest(gauge, m.still, maxUnreadSeries, func(r *groupRing) (float64, bool) {
		d := r.stillFor(now)
		return d.Seconds(), d >= 2*m.w.cfg.LagInterval
	})
	m.collectLargest(gauge, m.timeLag, maxTimeLagSeries, func(r *groupRing) (float64, bool) { return m.w.groups.measureTimeLag(r, now) })
	m.collectUnwell(gauge)
}

// collectLargest serves one gauge for the groups with the largest values.
func (m *basicsMetrics) collectLargest(gauge func(*prometheus.Desc, float64, ...string), desc *prometheus.Desc, most int, value func(*groupRing) (float64, bool)) {
	type series struct {
		group string
		value float64
	}
	var all []series
	for id, r := range m.w.groups.rings {
		if v, served := value(r); served {
			all = append(all, series{label(id), v})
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

func asNumber(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// recallISRs returns what was seen of the ISRs.
func (w *Watcher) recallISRs() cluster.ISRHistory {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.brokers.isrs
}
