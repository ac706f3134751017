package collect

import (
	"sort"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// evidence assembles what was read.
func (c *collection) evidence() diagnose.Evidence {
	if c.q.past {
		return c.pastEvidence()
	}

	// Nothing in the evidence is younger than its clock.
	return diagnose.Evidence{
		Schema: diagnose.SchemaVersion, At: c.ended, WindowSeconds: int(c.q.Window.Seconds()),
		Trigger: c.q.Trigger, Alert: c.alert, Target: c.q.Target, TargetReading: c.exists, Near: c.near,
		ErrorName:      c.q.ErrorName,
		FetchedFrom:    c.countFetchedPartitions(),
		Cluster:        c.clusterSection(),
		Basics:         c.basicsSection(),
		Metrics:        c.prom.Source,
		Brokers:        c.brokers(),
		GroupsReading:  c.groupsReading(),
		Groups:         c.groups,
		Survey:         c.survey,
		OtherLags:      c.listOtherLags(),
		Exported:       c.exported,
		Watcher:        c.watcher,
		Departures:     c.departures,
		ClientsReading: c.clients.reading,
		Clients:        c.clients.clients,
		Pods:           c.pods.reading,
		PodList:        c.pods.pods,
		Logs:           c.logs.Reading,
		LogText:        c.logs.Text,
		Connect:        c.connect,
		Overview:       c.overview,
	}
}

func (c *collection) clusterSection() diagnose.Cluster {
	kafka := c.r.cfg.Kafka

	out := kafka.prober.StatedCluster(c.topoRead)
	if c.topo != nil {
		out.ID = c.topo.ClusterID
	}

	if c.topo != nil && !c.kafkaDown() {
		out = kafka.prober.FillCluster(c.topo, c.facts, c.topoRead)
	}

	out.Secured = kafka.client.Config.TLS.Enabled || kafka.client.Config.SASL.Mechanism != ""
	out.CommandConfig = readkafka.FindToolConfig(kafka.client.Config)

	return out
}

// brokers joins metadata, settings, metrics and demand. A question about a
// group gets its coordinator and the brokers that denied a client, any other all
// brokers: peers matter.
func (c *collection) brokers() []diagnose.Broker {
	by := map[int32]*diagnose.Broker{}
	for i := range c.prom.Brokers {
		b := c.prom.Brokers[i]
		by[b.ID] = &b
	}

	if c.topo != nil {
		for _, info := range c.topo.Brokers {
			b := by[info.ID]
			if b == nil {
				r := c.prom.Source.Reading
				b = &diagnose.Broker{ID: info.ID, Identity: r, SoftwareReading: r, SoftwareGoneReading: r}
				by[info.ID] = b
			}

			b.Host = info.Host
			b.Rack = info.Rack
			if !c.kafkaDown() {
				b.Leading = info.Leading
				b.Awaited = info.Awaited
			}
		}
	}

	demands := c.demand()
	only := c.coordinatorOnly()
	out := make([]diagnose.Broker, 0, len(by))

	for id, b := range by {
		if only != nil && id != *only && !hasDeniedClients(b) {
			continue
		}

		b.Slots, b.Settings = c.settings(id)
		b.Demand = demands(id)
		out = append(out, cloneBrokerMetrics(*b))
	}

	sort.Slice(out, func(i, j int) bool { return out[i].ID < out[j].ID })
	return out
}

// coordinatorOnly is the coordinator of the target group, nil for all brokers.
func (c *collection) coordinatorOnly() *int32 {
	if c.q.ErrorName.IsAboutFetchSessions() {
		return nil // the rules about a cache compare it with its peers
	}

	if c.q.Target.Group == "" || c.q.Target.Broker != nil || len(c.groups) == 0 || c.groups[0].Coordinator < 0 {
		return nil
	}

	id := c.groups[0].Coordinator
	if c.topo == nil || !c.topo.HasBroker(id) {
		return nil
	}

	return &id
}

func (c *collection) settings(id int32) (diagnose.Setting, map[string]diagnose.Setting) {
	if s, read := c.facts.Settings[id]; read {
		return s.Slots, s.Others
	}

	r := c.topoRead
	if r.OK() {
		r = diagnose.Reading{Status: diagnose.StatusTimeout, AsOf: c.ended, Source: "kafka: DescribeConfigs", Error: errOverBudget.Error()}
	}

	return diagnose.Setting{Reading: r}, probe.UnreadSettings(r)
}

// demand returns the demand of a broker, or why it is not known.
func (c *collection) demand() func(int32) diagnose.Demand {
	unknown := func(r diagnose.Reading) func(int32) diagnose.Demand {
		return func(id int32) diagnose.Demand {
			d := diagnose.Demand{Reading: r, Connections: -1}
			if n, ok := c.prom.Connections[id]; ok {
				d.Connections = n
			}
			return d
		}
	}

	if c.sweep.Sweep == nil {
		return unknown(c.sweep.failed)
	}
	if c.asksOneGroup() {
		return unknown(readkafka.ReadingSkipped("not read for a question about a group"))
	}

	in := probe.DemandInput{
		Topology: c.topo, Groups: c.sweep.Groups, Fetchers: probe.FetcherCounts(c.facts.Settings),
		Software: map[int32][]diagnose.Software{}, Connections: c.prom.Connections,
	}

	for _, b := range c.prom.Brokers {
		if b.SoftwareReading.Usable() {
			in.Software[b.ID] = b.Software
		}
	}

	all := probe.CountDemand(in)
	lists := c.listsReading()
	for id, d := range all {
		if !lists.OK() {
			d.Status = lists.Status
			d.Error = lists.Error
			d.Hint = lists.Hint
		}

		all[id] = d
	}

	return func(id int32) diagnose.Demand {
		if d, ok := all[id]; ok {
			return d
		}
		return unknown(diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: c.ended, Source: cluster.SrcMetadata, Error: "the broker is not in the cluster's metadata"})(id)
	}
}

// listsReading says whether every broker listed its groups.
func (c *collection) listsReading() diagnose.Reading {
	if c.sweep.Sweep == nil {
		return c.sweep.failed
	}

	r := readkafka.ReadingOK("kafka: ListGroups, DescribeGroups, ConsumerGroupDescribe, OffsetFetch", c.sweep.At)
	failed := map[int32]readkafka.Failure{}
	hint := ""

	for _, b := range c.sweep.Brokers {
		r.DurationMS = max(r.DurationMS, b.List.DurationMS)
		if !b.List.OK() {
			failed[b.ID] = readkafka.Failure{Status: b.List.Status, Text: b.List.Error}
			hint = b.List.Hint
		}
	}

	if len(failed) == 0 {
		return r
	}

	r.Status, r.Error, r.Hint = diagnose.StatusPartial, "groups of some brokers are not known: "+readkafka.DescribeFailures(failed), hint
	if len(failed) == len(c.sweep.Brokers) {
		for _, b := range c.sweep.Brokers {
			r.Status = b.List.Status
			break
		}
	}

	return r
}

// groupsReading covers the section: the lists, the groups that could not be
// described, and a scan that could not look.
func (c *collection) groupsReading() diagnose.Reading {
	r := c.listsReading()
	if c.sweep.Sweep == nil {
		return r
	}

	if n, hint := c.undescribed(); n > 0 && r.OK() {
		r.Status, r.Error, r.Hint = diagnose.StatusPartial, say.Plural(n, "group", "groups")+" could not be described", hint
	}

	if c.q.Scan && !c.scan.Reading.OK() && len(c.sweep.Groups) > 0 {
		r.Status = diagnose.StatusPartial
		r.Error = "the scan for groups that lost members did not see all: " + c.scan.Reading.Error
		r.Hint = c.scan.Reading.Hint
	}

	if len(c.sweep.Groups) == 0 && r.OK() {
		r.Status = diagnose.StatusEmpty
		r.Error = "the brokers list no group"
		r.Hint = "if there should be some: the bot " + readkafka.AdviseACL("Describe on the groups")
	}

	if c.q.past && r.Usable() {
		r.Status = diagnose.StatusPartial
		r.Error = presentOnly
	}

	return r
}

// undescribed counts groups that are refused or failed, with the right that is
// missing for the first of them.
func (c *collection) undescribed() (int, string) {
	var ids []string
	for id, g := range c.sweep.Groups {
		if g.Reading.Usable() || g.Reading.Status == diagnose.StatusUnsupported {
			continue
		}
		ids = append(ids, id)
	}

	if len(ids) == 0 {
		return 0, ""
	}

	sort.Strings(ids)
	return len(ids), c.sweep.Groups[ids[0]].Reading.Hint
}
