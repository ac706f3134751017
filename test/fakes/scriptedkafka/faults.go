package scriptedkafka

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// BrokerSession is the default of broker.session.timeout.ms.
const BrokerSession = 9 * time.Second

// Broker is a further broker. It holds replicas, and coordinates no group.
type Broker struct {
	c       *Cluster
	id      int32
	stopped bool
	muted   bool
	// fenced is when the cluster takes it for gone.
	fenced time.Time
}

// AddBroker adds a broker with the next id and the next port.
func (c *Cluster) AddBroker() *Broker {
	b := &Broker{c: c}
	c.change(func() {
		b.id = brokerID + 1 + int32(len(c.brokers))
		c.brokers = append(c.brokers, b)
	})
	return b
}

// Stop takes the broker out of the cluster and of every ISR.
func (b *Broker) Stop() { b.c.change(func() { b.stopped, b.fenced = true, time.Time{} }) }

// Kill stops the broker unannounced: it stays listed until its session has ended.
func (b *Broker) Kill() {
	b.c.change(func() { b.stopped, b.fenced = true, time.Now().Add(BrokerSession) })
}

// Start brings the broker back, in sync at once.
func (b *Broker) Start() { b.c.change(func() { b.stopped = false }) }

// Mute makes the broker take requests and answer none. It stays listed and in sync, and groups go on as they are scripted.
func (b *Broker) Mute(muted bool) { b.c.change(func() { b.muted = muted }) }

// Assign places all partitions of a topic on brokers. The first one in sync leads.
func (c *Cluster) Assign(topic string, replicas ...int32) {
	c.change(func() {
		t := c.topics[topic]
		t.replicas, t.spread = replicas, false
		c.topics[topic] = t
	})
}

// Spread is Assign with each partition led by the next of the brokers.
func (c *Cluster) Spread(topic string, replicas ...int32) {
	c.change(func() {
		t := c.topics[topic]
		t.replicas, t.spread = replicas, true
		c.topics[topic] = t
	})
}

// Lag keeps the replicas of a topic on these brokers out of the ISR, and no others.
func (c *Cluster) Lag(topic string, brokers ...int32) {
	c.change(func() {
		t := c.topics[topic]
		t.lagging = brokers
		c.topics[topic] = t
	})
}

// SetReachable cuts or mends the way to all brokers. Groups go on working.
func (c *Cluster) SetReachable(reachable bool) { c.change(func() { c.unreachable = !reachable }) }

// HideEmptyGroups makes groups without members unlisted and dead while they keep their offsets, as on Azure Event Hubs.
func (c *Cluster) HideEmptyGroups() { c.change(func() { c.hidesEmpty = true }) }

// HideHosts gives the members that join from now on the host 0.0.0.0, as Azure Event Hubs does.
func (c *Cluster) HideHosts() { c.change(func() { c.hidesHosts = true }) }

// Refuse answers requests about the group with an error, and with nil no longer. A group that may not be described
// isn't listed either. Nor is one that gets NOT_COORDINATOR, as from a Kafka 4 broker that failed to load its partition.
func (g *Group) Refuse(with *kerr.Error) {
	g.c.change(func() {
		if g.refusal = 0; with != nil {
			g.refusal = with.Code
		}
	})
}

// RefuseOffsets answers ListOffsets for a topic with an error, and with nil no longer.
func (c *Cluster) RefuseOffsets(topic string, with *kerr.Error) {
	c.change(func() {
		t := c.topics[topic]
		if t.refusal = 0; with != nil {
			t.refusal = with.Code
		}
		c.topics[topic] = t
	})
}

func (g *Group) isDenied() bool { return g.refusal == kerr.GroupAuthorizationFailed.Code }

func (g *Group) isUnloaded() bool { return g.refusal == kerr.NotCoordinator.Code }

func (g *Group) isHidden() bool { return g.c.hidesEmpty && len(g.members) == 0 }

func (c *Cluster) change(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *Cluster) isStopped(id int32) bool {
	return slices.ContainsFunc(c.brokers, func(b *Broker) bool { return b.id == id && b.stopped })
}

func (c *Cluster) answers(id int32) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.unreachable && !c.isStopped(id)
}

func (c *Cluster) isMuted(id int32) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.brokers, func(b *Broker) bool { return b.id == id && b.muted })
}

func (c *Cluster) listBrokers() []kmsg.MetadataResponseBroker {
	out := []kmsg.MetadataResponseBroker{{NodeID: brokerID, Host: c.host, Port: c.port}}
	for _, b := range c.brokers {
		if !b.stopped || time.Now().Before(b.fenced) {
			out = append(out, kmsg.MetadataResponseBroker{NodeID: b.id, Host: c.host, Port: c.port + b.id - brokerID})
		}
	}
	return out
}

// placePartition returns the leader, replicas and ISR of a partition.
func (c *Cluster) placePartition(t topic, partition int) kmsg.MetadataResponseTopicPartition {
	p := kmsg.MetadataResponseTopicPartition{Partition: int32(partition), Leader: -1, Replicas: t.replicas}
	if p.Replicas == nil {
		p.Replicas = []int32{brokerID}
	}
	if first := partition % len(p.Replicas); t.spread {
		p.Replicas = slices.Concat(p.Replicas[first:], p.Replicas[:first])
	}
	p.ISR = slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return c.isStopped(id) || slices.Contains(t.lagging, id) })
	if len(p.ISR) > 0 {
		p.Leader = p.ISR[0]
	}
	return p
}

// answerAsOther answers the requests about groups for a broker that coordinates none; nil for other requests.
func answerAsOther(req kmsg.Request) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.ListGroupsRequest:
		return req.ResponseKind()
	case *kmsg.DescribeGroupsRequest:
		resp := kmsg.NewPtrDescribeGroupsResponse()
		for _, id := range req.Groups {
			resp.Groups = append(resp.Groups, kmsg.DescribeGroupsResponseGroup{Group: id, ErrorCode: kerr.NotCoordinator.Code})
		}
		return resp
	case *kmsg.ConsumerGroupDescribeRequest:
		resp := kmsg.NewPtrConsumerGroupDescribeResponse()
		for _, id := range req.Groups {
			resp.Groups = append(resp.Groups, kmsg.ConsumerGroupDescribeResponseGroup{Group: id, ErrorCode: kerr.NotCoordinator.Code})
		}
		return resp
	case *kmsg.OffsetFetchRequest:
		resp := kmsg.NewPtrOffsetFetchResponse()
		for _, g := range req.Groups {
			resp.Groups = append(resp.Groups, kmsg.OffsetFetchResponseGroup{Group: g.Group, ErrorCode: kerr.NotCoordinator.Code})
		}
		return resp
	}
	return nil
}
