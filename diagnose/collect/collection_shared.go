package collect

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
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
	brokers []BrokerInfo
	facts   clusterFacts
	disks   disks
}

// sweepOnSharedTopology sets the topology and the sweep, only the first, or neither.
func (c *collection) sweepOnSharedTopology(ctx context.Context) {
	w, k, start := c.r.cfg.Watcher, c.r.cfg.Kafka, c.now()
	if w == nil || !c.asksOneGroup() || !c.watcher.OK() || !w.knows(c.q.Target.Group) {
		return
	}
	shared := collection{r: c.r, q: c.q, now: c.now, topo: c.r.known(), watcher: c.watcher, heard: c.watcher.Reading}
	if shared.topo == nil || start.Sub(shared.topo.at) > 2*w.cfg.FullInterval {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, c.r.cfg.Budget/4)
	defer cancel()
	var coordinators []string
	if shared.topo.topics[offsetsTopic] != nil {
		coordinators = append(coordinators, offsetsTopic)
	}
	if !k.client.confirmTopics(ctx, shared.topo, coordinators) {
		return
	}
	confirmed := took(ok(srcMetadata, shared.topo.at), start, c.now())
	s := shared.sweepAsked(ctx)
	g := s.groups[c.q.Target.Group]
	if g == nil || !g.reading.OK() || g.lag.Hidden > 0 || len(s.silentBrokers()) > 0 || !k.client.confirmTopics(ctx, shared.topo, g.listNeededTopics()) {
		if ctx.Err() != nil && shared.topo.isLarge() {
			c.topo, c.topoRead = shared.topo, confirmed
		}
		return
	}
	c.topo, c.topoRead, c.sweep = shared.topo, took(ok(srcMetadata, start), start, c.now()), sweepResult{sweep: s}
	c.sample = c.r.findBrokerSample(c.topo, start)
}

// confirmTopics reports whether the brokers, and some of its topics, are still as a topology has them.
func (c *client) confirmTopics(ctx context.Context, known *topology, topics []string) bool {
	if slices.ContainsFunc(topics, func(name string) bool { return known.topics[name] == nil }) {
		return false // asking for one that an ACL hides would be a line in the broker's log
	}
	resp, err := c.Metadata(ctx, append([]string{}, topics...)) // nil would ask for all
	if err != nil {
		return false
	}
	fresh := newTopology(resp, known.at)
	differs := func(name string) bool { return !reflect.DeepEqual(fresh.topics[name], known.topics[name]) }
	return areSameBrokers(fresh.brokers, known.brokers) && !slices.ContainsFunc(topics, differs) &&
		reflect.DeepEqual(fresh.mapFaults(topics), known.mapFaults(topics))
}

func areSameBrokers(a, b []BrokerInfo) bool {
	return slices.EqualFunc(a, b, func(a, b BrokerInfo) bool { return a.ID == b.ID && a.Host == b.Host && a.Port == b.Port })
}

func (t *topology) mapFaults(topics []string) map[diagnose.TopicPartition]diagnose.FaultyPartition {
	faults := map[diagnose.TopicPartition]diagnose.FaultyPartition{}
	for _, p := range t.faults {
		if slices.Contains(topics, p.Topic) {
			faults[p.TopicPartition] = p
		}
	}
	return faults
}

// keepBrokerSample keeps what this collection has read of all brokers, unless one of them failed.
func (c *collection) keepBrokerSample() {
	if c.sample != nil || c.kafkaDown() {
		return
	}
	sample := &brokerSample{at: c.topo.at, brokers: c.topo.brokers, facts: c.facts, disks: disks{c.basics.disks.reading, slices.Clone(c.basics.disks.list)}}
	readings := []diagnose.Reading{c.facts.quorum.Reading, sample.disks.reading}
	for _, s := range c.facts.settings {
		readings = append(readings, s.slots.Reading)
	}
	if len(c.facts.versions) < len(c.topo.brokers) || slices.ContainsFunc(readings, mayPass) {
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
func (r *Runner) findBrokerSample(topo *topology, now time.Time) *brokerSample {
	r.mu.Lock()
	s := r.sample
	r.mu.Unlock()
	if s == nil || now.Sub(s.at) > brokersShared || !areSameBrokers(s.brokers, topo.brokers) || !r.cfg.Watcher.wasCalmSince(s.at, now) {
		return nil
	}
	return s
}
