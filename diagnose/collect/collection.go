package collect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// collection is one Collect under way: what each source brought.
type collection struct {
	r   *Runner
	q   question
	now func() time.Time
	// extraTime is what a big group gets beyond the configured budget.
	extraTime time.Duration
	// sharingProber is nil unless the collection shares offsets with other diagnoses.
	sharingProber *probe.Prober

	topo *cluster.Topology
	// topoRead is how reading the topology went; topo may be an older one.
	topoRead diagnose.Reading
	// heard is the watcher's word that all brokers answer, and sample stands for asking each. Both are zero
	// where they have to be asked.
	heard  diagnose.Reading
	sample *brokerSample
	// silent are the brokers that aren't asked, with the failure of a new connection.
	silent map[int32]diagnose.Reading

	facts      probe.Facts
	sweep      sweepResult
	prom       prom.Result
	alert      diagnose.Alert
	clients    clientsResult
	exported   diagnose.ExportedGroups
	pods       podsResult
	watcher    diagnose.Watcher
	logs       loki.Result
	connect    diagnose.Connect
	scan       offsetstopic.Scan
	survey     diagnose.Survey
	groups     []diagnose.Group
	ends       *probe.LogEnds // nil = the groups' partitions were not read
	basics     basicsResult
	activity   diagnose.Activity
	unread     unreadResult
	history    *offsetstopic.Reader
	advances   sweep.Advances
	departures diagnose.Departures
	overview   *diagnose.Overview
	// exists says whether what was asked about does.
	exists diagnose.Reading
	// near are names that the target may have meant.
	near  []string
	ended time.Time
}

// sweepResult is a sweep, or why there is none.
type sweepResult struct {
	*sweep.Sweep
	failed diagnose.Reading
}

type podsResult struct {
	reading diagnose.Reading
	pods    []diagnose.Pod
}

type clientsResult struct {
	reading diagnose.Reading
	clients []diagnose.Client
}

// run reads everything. First the topology, which the other sources need; then
// metrics, settings, groups and the log of the target group beside each other;
// then what depends on the groups.
func (c *collection) run(outer context.Context) {
	// Sources read with ctx, which ends a little before outer, so that wait(outer) gets their own error.
	ctx, cancel := c.r.inner(outer)
	defer cancel()

	alert := c.beginAlert(ctx)
	if c.alertsOnRejections() {
		c.reachBackToOnset(ctx, alert)
	}

	c.watcher = c.memory()
	c.sweepOnSharedTopology(ctx)
	if c.topo == nil {
		c.readTopology(ctx)
	}

	if c.sweep.Sweep == nil {
		ctx = c.skipSilentBrokers(ctx)
	}

	c.history = c.newHistoryReader()

	// These need only the topology, and run beside each other.
	prom := c.beginPrometheus(ctx)
	losses := make(chan []loki.Loss, 1)
	logs := c.beginLogs(ctx, losses)
	facts := c.beginFacts(ctx)
	basics := c.beginBasics(ctx)
	groups := c.beginSweep(ctx)
	target := c.beginHistories(ctx, targetGroup(c.q))
	scan := c.beginScan(ctx)

	// These need the list of groups.
	c.sweep = groups.wait(outer)
	reread := c.beginRereading(ctx)
	unread := c.beginUnread(ctx)
	advances := c.beginAdvances(ctx)
	flows := c.beginFlows(ctx)
	overview := c.beginOverview(ctx)
	var chosen choice
	var ends section[*probe.LogEnds]

	if c.surveys() {
		all := c.listSurveyed()
		c.scan = scan.peek(ctx, c.r.cfg.Budget/10) // a slow scan must leave time to read the lag
		c.ends = c.beginProgress(ctx, c.withOffsets(slices.Clone(all))).wait(outer)
		c.scan = scan.wait(outer)
		chosen = c.chooseSuspects(all)
		ends = never(c.ends)
	} else {
		c.scan = scan.wait(outer)
		chosen = c.choose()
		ends = c.beginProgress(ctx, c.withOffsets(append(targetGroup(c.q), chosen.withHistory...)))
	}

	more := c.beginHistories(ctx, chosen.withHistory)
	histories := target.wait(outer)
	maps.Copy(histories, more.wait(outer))
	c.ends = ends.wait(outer)
	noGroups := func(f readkafka.Failure) []diagnose.Group { return c.brokenGroups(chosen, f) }
	building := begin(c.r, "chosen groups", noGroups, func() []diagnose.Group {
		if c.q.past {
			return c.buildPastGroups(ctx, chosen, histories)
		}

		built := c.buildGroups(ctx, chosen, histories)
		built = c.markCaughtUp(ctx, built)
		built = c.addArrivals(ctx, built)
		built = c.dateCommitGaps(ctx, built)
		return c.addRelatedTopics(ctx, built)
	})
	c.groups = c.awaitGroups(outer, building)

	// These need the chosen groups.
	c.keepWorst()
	departures := c.beginDepartures(ctx)
	clients := c.beginClients(ctx)
	exported := c.beginExported(ctx)
	locks := c.beginLocks(ctx)
	pods := c.beginPods(ctx)
	connectors := c.beginConnect(ctx)

	c.pods = pods.wait(outer)
	losses <- c.listLossesForLogs()

	c.connect = connectors.wait(outer)
	c.clients = clients.wait(outer)
	c.exported = exported.wait(outer)
	c.addLocks(locks.wait(outer))
	c.facts = facts.wait(outer)
	c.basics = basics.wait(outer)
	c.keepBrokerSample()
	c.unread = unread.wait(outer)
	c.advances = advances.wait(outer)
	c.exists = c.subject(ctx)
	c.prom = prom.wait(outer)
	c.activity = c.beginActivity(ctx).wait(outer)
	compared := flows.wait(outer)
	c.activity.FlowsReading = compared.reading
	c.activity.Flows = compared.flows
	c.alert = alert.wait(outer)
	c.logs = logs.wait(outer)
	c.departures = departures.wait(outer)
	c.overview = overview.wait(outer)
	reread.wait(outer)
	c.ended = c.now()
}

func (c *collection) memory() diagnose.Watcher {
	if c.r.watcher == nil {
		return diagnose.Watcher{Reading: readkafka.ReadingSkipped("no watcher runs beside this command")}
	}

	if g := c.q.Target.Group; g != "" && c.r.watcher.IsLeftOut(g) {
		// That it saw nobody leave would read as health.
		return diagnose.Watcher{Reading: readkafka.ReadingSkipped(fmt.Sprintf("the cluster has more groups than the %d that the watcher keeps, and this one is not among them", c.r.watcher.MaxGroups()))}
	}

	return c.r.watcher.Memory(c.q.Window, c.q.At, c.q.Target.Group)
}

// readTopology may take a third of the budget. If Kafka does not answer, the
// last known topology still tells the metrics which brokers there are.
func (c *collection) readTopology(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, c.budget()/3)
	defer cancel()

	start := c.now()
	type result struct {
		topo *cluster.Topology
		f    *readkafka.Failure
	}

	read := begin(c.r, "topology", func(f readkafka.Failure) result { return result{f: &f} }, func() result {
		topo, err := c.r.readTopologyOnce(ctx, start)
		if err != nil {
			c.r.log.Warn("topology was not read", "error", err)
			f := readkafka.NewFailure(err, "Describe on the Cluster")
			return result{f: &f}
		}

		return result{topo: topo}
	}).wait(ctx)

	if read.f == nil {
		c.topo, c.topoRead = read.topo, readkafka.WithDuration(readkafka.ReadingOK(cluster.SrcMetadata, start), start, c.now())
		c.r.remember(read.topo)
		return
	}

	c.topoRead = readkafka.WithDuration(read.f.Reading(cluster.SrcMetadata, start), start, c.now())
	c.topo = c.r.known()
}

// kafkaDown reports that the admin API is not worth asking.
func (c *collection) kafkaDown() bool { return !c.topoRead.OK() }

func (c *collection) beginPrometheus(ctx context.Context) section[prom.Result] {
	p := c.r.metrics
	if p == nil {
		return never(prom.Result{Source: diagnose.MetricsSource{Reading: readkafka.ReadingSkipped("no Prometheus is configured")}})
	}

	var known []prom.BrokerInfo
	if c.topo != nil {
		for _, b := range c.topo.Brokers {
			if c.q.past { // today's counts would match another broker's series
				b.Leading = nil
				b.Replicas = nil
			}
			known = append(known, prom.BrokerInfo(b))
		}
	}

	fail := func(f readkafka.Failure) prom.Result {
		return prom.Result{Source: diagnose.MetricsSource{Reading: f.Reading("prometheus", c.now())}}
	}

	return begin(c.r, "prometheus", fail, func() prom.Result {
		// No other collection has a use for a past moment or an unusually long window.
		if c.q.past || c.q.Window > max(c.r.cfg.Window, maxAlertWindow) {
			return p.Brokers(ctx, c.q.At, c.q.metricsRange, known)
		}

		request := metricsRequest{at: c.q.At, reach: c.q.metricsRange, brokers: known, isRoutine: c.q.Routine}
		return c.r.brokerMetrics.read(ctx, p, request)
	})
}

// beginAlert asks what the alert measures. One that has ended measures nothing any
// more, and of a past moment the rules know nothing.
func (c *collection) beginAlert(ctx context.Context) section[diagnose.Alert] {
	p := c.r.metrics
	t := c.q.Trigger
	switch {
	case t == nil:
		return never(diagnose.Alert{Reading: readkafka.ReadingSkipped("no alert asks")})
	case !t.EndsAt.IsZero():
		return never(diagnose.Alert{Reading: readkafka.ReadingSkipped("the alert has ended")})
	case p == nil:
		return never(diagnose.Alert{Reading: readkafka.ReadingSkipped("no Prometheus is configured")})
	case c.q.past:
		return never(diagnose.Alert{Reading: readkafka.ReadingSkipped("Prometheus' rules show the present, not the moment asked for")})
	}

	fail := func(f readkafka.Failure) diagnose.Alert {
		return diagnose.Alert{Reading: f.Reading("prometheus: rules", c.now())}
	}

	asked := c.q // a copy, since the window may be widened meanwhile

	return begin(c.r, "alert", fail, func() diagnose.Alert { return p.Alert(ctx, asked.At, asked.metricsRange, *t) })
}

// beginConnect needs the groups, to tell whose they are. Connect knows only the present.
func (c *collection) beginConnect(ctx context.Context) section[diagnose.Connect] {
	if c.r.cfg.Connect == nil || c.q.past || !concernsConnect(c.q.Target, c.groups) {
		return never(diagnose.Connect{Reading: readkafka.ReadingSkipped("connect.url is not set, or the question is not about Connect now")})
	}

	groups, swept, start := slices.Clone(c.groups), c.sweep.Sweep, c.now()
	listed := func(id string) (found bool) {
		if swept != nil {
			_, found = swept.Groups[id]
		}
		return found
	}

	fail := func(f readkafka.Failure) diagnose.Connect {
		return diagnose.Connect{Reading: f.Reading(connect.Source, start)}
	}

	return begin(c.r, "connect", fail, func() diagnose.Connect {
		ctx, cancel := context.WithTimeout(ctx, c.r.cfg.Budget/3)
		defer cancel()

		out := readConnect(ctx, c.r.cfg.Connect, c.q.Target.Topic, groups, listed)
		if asked := c.q.Connectors; asked != nil {
			out.Outputs = listOutputs(ctx, c.r.cfg.Connect, out, asked.Names, c.r.watcher.ListReaders)
		}

		out.Source = connect.Source
		out.AsOf = start
		out.Reading = readkafka.WithDuration(out.Reading, start, c.now())

		return out
	})
}

func (c *collection) beginFacts(ctx context.Context) section[probe.Facts] {
	none := func(f readkafka.Failure) probe.Facts {
		return probe.Facts{Quorum: probe.NoQuorum(f.Reading(probe.SrcQuorum, c.now()))}
	}

	if c.kafkaDown() {
		return never(probe.Facts{Quorum: probe.NoQuorum(c.topoRead)})
	}
	if c.sample != nil {
		return never(c.sample.facts)
	}

	return begin(c.r, "facts", none, func() probe.Facts { return c.r.cfg.Kafka.prober.ReadFacts(ctx, c.topo, c.silent, c.now) })
}

func (c *collection) beginSweep(ctx context.Context) section[sweepResult] {
	if c.kafkaDown() {
		return never(sweepResult{failed: c.topoRead})
	}
	if c.sweep.Sweep != nil {
		return never(c.sweep)
	}

	fail := func(f readkafka.Failure) sweepResult {
		return sweepResult{failed: f.Reading("kafka: ListGroups", c.now())}
	}

	return begin(c.r, "groups", fail, func() sweepResult { return sweepResult{Sweep: c.sweepAsked(ctx)} })
}

func (c *collection) sweepAsked(ctx context.Context) *sweep.Sweep {
	if s := c.sweepTarget(ctx); s != nil {
		return s
	}

	want := sweep.Everything()
	if id := c.q.Target.Group; id != "" { // nobody asks how late the others are
		want.Offsets = func(g sweep.Listing) bool { return g.ID == id }
		want.Subject = id
		want.Expected = []sweep.Listing{c.r.watcher.RecallListing(id)}
	}

	return c.r.cfg.Kafka.sweeper.SweepGroups(ctx, c.topo, want, c.now)
}

func targetGroup(q question) []string {
	if q.Target.Group == "" {
		return nil
	}
	return []string{q.Target.Group}
}

// beginHistories reads the logs of groups.
func (c *collection) beginHistories(ctx context.Context, ids []string) section[map[string]offsetstopic.Log] {
	if len(ids) == 0 || c.kafkaDown() {
		return never(map[string]offsetstopic.Log{})
	}

	fail := func(f readkafka.Failure) map[string]offsetstopic.Log {
		out := map[string]offsetstopic.Log{}
		for _, id := range ids {
			out[id] = offsetstopic.Log{GroupHistory: diagnose.GroupHistory{Reading: f.Reading(offsetstopic.SrcOffsets, c.now()), OffsetsPartition: -1}}
		}
		return out
	}

	return begin(c.r, "offsets topic", fail, func() map[string]offsetstopic.Log {
		return c.history.ReadGroups(ctx, ids)
	})
}

// beginScan looks for the groups that lost members: in the watcher's memory,
// and in the offsets topic where the memory does not cover the window.
func (c *collection) beginScan(ctx context.Context) section[offsetstopic.Scan] {
	if !c.q.Scan {
		return never(offsetstopic.Scan{Reading: readkafka.ReadingSkipped("not asked for")})
	}

	var seen []offsetstopic.Suspect
	covered := false
	if w := c.r.watcher; w != nil {
		seen, covered = w.RankByLosses(c.q.Target.Broker, c.q.sp)
	}

	if covered || (len(seen) >= maxScanGroups && c.q.Trigger != nil) || c.kafkaDown() {
		return never(offsetstopic.Scan{Reading: c.watcher.Reading, Suspects: seen})
	}

	fail := func(f readkafka.Failure) offsetstopic.Scan {
		return offsetstopic.Scan{Reading: f.Reading(offsetstopic.SrcOffsets, c.now()), Suspects: seen}
	}
	var brokers []int32

	if b := c.q.Target.Broker; b != nil {
		brokers = append(brokers, *b)
	}

	return begin(c.r, "scan", fail, func() offsetstopic.Scan {
		out := c.history.Scan(ctx, c.q.sp.From, brokers...)
		out.Suspects = mergeSuspects(seen, out.Suspects)
		return out
	})
}

// mergeSuspects joins two lists; a group in both keeps the larger count.
func mergeSuspects(a, b []offsetstopic.Suspect) []offsetstopic.Suspect {
	by := map[string]offsetstopic.Suspect{}
	for _, s := range slices.Concat(a, b) {
		if was, ok := by[s.Group]; !ok || s.Lost > was.Lost {
			by[s.Group] = s
		}
	}

	out := make([]offsetstopic.Suspect, 0, len(by))
	for _, s := range by {
		out = append(out, s)
	}

	offsetstopic.Rank(out)
	return out
}

// beginExported asks the group exporters about the groups in the evidence, or
// about the target where Kafka does not know it.
func (c *collection) beginExported(ctx context.Context) section[diagnose.ExportedGroups] {
	p := c.r.metrics
	ids := targetGroup(c.q)
	for _, g := range c.groups {
		ids = append(ids, g.ID)
	}

	none := func(why string) section[diagnose.ExportedGroups] {
		return never(diagnose.ExportedGroups{Reading: readkafka.ReadingSkipped(why)})
	}

	switch {
	case p == nil:
		return none("no Prometheus is configured")
	case len(ids) == 0 || (c.q.Target.Group == "" && !c.q.Scan && c.q.Target.Topic == ""):
		return none("only read for a question about groups")
	}

	fail := func(f readkafka.Failure) diagnose.ExportedGroups {
		return diagnose.ExportedGroups{Reading: f.Reading("prometheus", c.now())}
	}

	return begin(c.r, "group exporters", fail, func() diagnose.ExportedGroups {
		return p.Groups(ctx, c.q.At, c.q.metricsRange, ids)
	})
}

// shareGroup is the group that was asked about, if it is a share group; else nil.
func (c *collection) shareGroup() *diagnose.Group {
	i := slices.IndexFunc(c.groups, func(g diagnose.Group) bool { return g.ID == c.q.Target.Group && g.Protocol == sweep.ProtocolShare })
	if i < 0 {
		return nil
	}
	return &c.groups[i]
}

func (c *collection) beginLocks(ctx context.Context) section[diagnose.ShareLocks] {
	p, g := c.r.metrics, c.shareGroup()
	switch {
	case g == nil:
		return never(diagnose.ShareLocks{})
	case p == nil:
		return never(diagnose.ShareLocks{Reading: readkafka.ReadingSkipped("no Prometheus is configured")})
	}

	fail := func(f readkafka.Failure) diagnose.ShareLocks {
		return diagnose.ShareLocks{Reading: f.Reading("prometheus", c.now())}
	}

	return begin(c.r, "share groups' locks", fail, func() diagnose.ShareLocks {
		return p.ShareLocks(ctx, c.q.At, c.q.metricsRange, g.ID)
	})
}

func (c *collection) addLocks(l diagnose.ShareLocks) {
	if g := c.shareGroup(); g != nil {
		g.Locks = &l
	}
}

func (c *collection) beginClients(ctx context.Context) section[clientsResult] {
	p := c.r.metrics
	ids := c.pickClientIDs()
	switch {
	case p == nil:
		return never(clientsResult{reading: readkafka.ReadingSkipped("no Prometheus is configured")})
	case len(c.groups) == 0 || (c.q.Target.Group == "" && !c.q.Scan):
		return never(clientsResult{reading: readkafka.ReadingSkipped("only read for a question about groups")})
	case ids.all == 0:
		return never(clientsResult{reading: diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: c.now(), Source: "prometheus",
			Error: "no member of the group is known, so there is no client id to look for"}})
	}

	fail := func(f readkafka.Failure) clientsResult {
		return clientsResult{reading: f.Reading("prometheus", c.now())}
	}
	return begin(c.r, "client metrics", fail, func() clientsResult {
		r, clients := p.Clients(ctx, c.q.At, c.q.metricsRange, ids.picked)
		return clientsResult{ids.noteCut(r, "client ids"), clients}
	})
}

// beginPods looks for the pods behind the members' addresses and names.
func (c *collection) beginPods(ctx context.Context) section[podsResult] {
	p := c.r.metrics
	hosts := c.pickNames(func(m diagnose.RecordMember) string { return m.Host })
	instances := c.pickNames(func(m diagnose.RecordMember) string { return m.InstanceID })
	names := diagnose.PodNames(append(instances.picked, c.pickClientIDs().picked...)...)

	switch {
	case p == nil:
		return never(podsResult{reading: readkafka.ReadingSkipped("no Prometheus is configured")})
	case len(c.groups) == 0 || (c.q.Target.Group == "" && !c.q.Scan && c.q.Listing == ""):
		return never(podsResult{reading: readkafka.ReadingSkipped("only read for a question about groups")})
	case hosts.all == 0:
		return never(podsResult{reading: diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: c.now(), Source: "prometheus",
			Error: "no member of the group is known, so there is no address to look for"}})
	}

	fail := func(f readkafka.Failure) podsResult { return podsResult{reading: f.Reading("prometheus", c.now())} }
	return begin(c.r, "pods", fail, func() podsResult {
		r, pods := p.Pods(ctx, c.q.At, c.q.metricsRange, hosts.picked, names)
		return podsResult{hosts.noteCut(r, "addresses"), pods}
	})
}
