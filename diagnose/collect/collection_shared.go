package collect

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// A question about one group costs what the group does, not what the cluster does. It reads anew the list of
// brokers, __consumer_offsets, the group and its topics. While those agree with what was read of the whole
// cluster lately, that stands for the rest. Any difference, and any broker's error, has the whole cluster read.
// Running out of time doesn't on a large cluster: that would ask for most when the bot or the brokers are slow.

// brokersShared is for how long settings, disks and controllers stand for the present while the watcher, which
// samples them itself, finds nothing amiss. A server reads them every five minutes.
const brokersShared = 6 * time.Minute

// brokerSample is what one collection read of all brokers, without a failure.
type brokerSample struct {
	at      time.Time
	brokers []cluster.Broker
	facts   probe.Facts
	disks   probe.Disks
}

// sweepOnSharedTopology sets the topology and the sweep, only the first, or neither.
func (c *collection) sweepOnSharedTopology(ctx context.Context) {
	w, k, start := c.r.watcher, c.r.cfg.Kafka, c.now()
	if w == nil || !c.asksOneGroup() || !c.watcher.OK() || !w.HasGroup(c.q.Target.Group) {
		return
	}

	shared := collection{r: c.r, q: c.q, now: c.now, topo: c.r.known(), watcher: c.watcher, heard: c.watcher.Reading}
	if shared.topo == nil || start.Sub(shared.topo.At) > 2*w.FullInterval() {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, c.r.cfg.Budget/4+c.extraTime/2) // a sweep that is cut off has to be done again
	defer cancel()

	var coordinators []string
	if shared.topo.Topics[cluster.OffsetsTopic] != nil {
		coordinators = append(coordinators, cluster.OffsetsTopic)
	}

	if !k.client.ConfirmTopics(ctx, shared.topo, coordinators) {
		return
	}

	confirmed := readkafka.WithDuration(readkafka.ReadingOK(cluster.SrcMetadata, shared.topo.At), start, c.now())
	s := shared.sweepAsked(ctx)
	g := s.Groups[c.q.Target.Group]

	if g == nil || !g.Reading.OK() || g.Lag.Hidden > 0 || len(s.SilentBrokers()) > 0 || !k.client.ConfirmTopics(ctx, shared.topo, g.ListNeededTopics()) {
		if ctx.Err() != nil && shared.topo.IsLarge() {
			c.topo = shared.topo
			c.topoRead = confirmed
		}
		return
	}

	c.topo, c.topoRead, c.sweep = shared.topo, readkafka.WithDuration(readkafka.ReadingOK(cluster.SrcMetadata, start), start, c.now()), sweepResult{Sweep: s}
	c.sample = c.r.findBrokerSample(c.topo, start)
	c.sharingProber = shared.sharingProber
}

// keepBrokerSample keeps what this collection has read of all brokers, unless one of them failed.
func (c *collection) keepBrokerSample() {
	if c.sample != nil || c.kafkaDown() || c.q.past {
		return
	}

	sample := &brokerSample{at: c.topo.At, brokers: c.topo.Brokers, facts: c.facts, disks: probe.Disks{Reading: c.basics.disks.Reading, List: slices.Clone(c.basics.disks.List)}}
	readings := []diagnose.Reading{c.facts.Quorum.Reading, sample.disks.Reading}
	for _, s := range c.facts.Settings {
		readings = append(readings, s.Slots.Reading)
	}

	if len(c.facts.Versions) < len(c.topo.Brokers) || slices.ContainsFunc(readings, mayPass) {
		sample = nil
	}

	c.r.mu.Lock()
	defer c.r.mu.Unlock()

	c.r.sample = sample
}

// mayPass reports whether another try could read more. What an ACL or a version denies stays so.
func mayPass(r diagnose.Reading) bool {
	return slices.Contains([]diagnose.Status{diagnose.StatusTimeout, diagnose.StatusUnreachable, diagnose.StatusFailed, diagnose.StatusPartial}, r.Status)
}

// findBrokerSample returns nil where the brokers have to be asked.
func (r *Runner) findBrokerSample(topo *cluster.Topology, now time.Time) *brokerSample {
	r.mu.Lock()
	s := r.sample
	r.mu.Unlock()
	if s == nil || now.Sub(s.at) > brokersShared || !cluster.AreSameBrokers(s.brokers, topo.Brokers) || !r.watcher.WasCalmSince(s.at, now) {
		return nil
	}
	return s
}
