// Package scriptedkafka is a cluster whose consumer groups do what a test tells them. It has
// no clients and stores no topic's records, so a week of hundreds of groups is cheap, where
// kfake would need a consumer for each member. Only __consumer_offsets is a real log.
//
// Its first broker coordinates all groups, and a rebalance takes no time. [Replay] has neither limit:
// it serves the groups that the simulator's model has played. [Large] has many groups, and [BigGroup] many members.
package scriptedkafka

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

const (
	// CommitInterval is how often a working member commits.
	CommitInterval = 30 * time.Second
	// SessionTimeout is how long a script should wait between [Group.Hang] and [Group.Leave] for a crash.
	SessionTimeout = 45 * time.Second
	// defaultPollLimit is Kafka's default of max.poll.interval.ms.
	defaultPollLimit = 5 * time.Minute
	// commitPhases spreads the groups' commits over the interval.
	commitPhases = 6
	// compactAfter is how often the offsets topic is compacted, and the least age of what is removed.
	compactAfter = 20 * time.Minute
	// topicAge is how long before the cluster's start the topics were created.
	topicAge = 60 * 24 * time.Hour
)

// Cluster is safe for concurrent use.
type Cluster struct {
	host    string
	port    int32
	created time.Time

	mu     sync.Mutex
	topics map[string]topic
	groups map[string]*Group
	logs   []offsetsLog
	// serial numbers the members.
	serial int
	// lookups is what [Cluster.CountLookups] returns.
	lookups int
	// brokers are those besides the first.
	brokers                 []*Broker
	unreachable, hidesEmpty bool
	hidesHosts              bool
	// deniesRead hides __consumer_offsets.
	deniesRead bool
}

// topic gets perSecond records in each partition, and deletes none.
type topic struct {
	partitions int
	perSecond  int64
	// replicas is nil for a topic on the first broker alone.
	replicas, lagging []int32
	// spread turns the replicas by one for each partition.
	spread bool
	// spells are in order.
	spells []spell
	// refusal is the error code with which ListOffsets answers.
	refusal int16
}

// New returns a cluster whose broker advertises host and port.
func New(host string, port, offsetsPartitions int) *Cluster {
	return &Cluster{
		host: host, port: int32(port), created: time.Now().Add(-topicAge),
		topics: map[string]topic{}, groups: map[string]*Group{}, logs: make([]offsetsLog, offsetsPartitions),
	}
}

// CreateTopic adds a topic that gets perSecond records in each partition.
func (c *Cluster) CreateTopic(name string, partitions int, perSecond int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.topics[name] = topic{partitions: partitions, perSecond: perSecond}
}

func (t topic) endAfter(age time.Duration) int64 {
	return max(0, t.sumWriting(age).Milliseconds()*t.perSecond/1000)
}

func (c *Cluster) endAt(t topic, at time.Time) int64 { return t.endAfter(at.Sub(c.created)) }

// Run commits for the working members and compacts the offsets topic, until ctx ends.
func (c *Cluster) Run(ctx context.Context) {
	commit, compact := time.NewTicker(CommitInterval/commitPhases), time.NewTicker(compactAfter)
	defer commit.Stop()
	defer compact.Stop()
	for phase := 0; ; {
		select {
		case <-ctx.Done():
			return
		case now := <-commit.C:
			phase = (phase + 1) % commitPhases
			c.commitGroups(phase, now)
		case now := <-compact.C:
			c.compactLogs(now.Add(-compactAfter))
		}
	}
}

func (c *Cluster) commitGroups(phase int, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, g := range c.groups {
		if g.isUnloaded() {
			continue
		}
		if g.phase == phase && len(g.members) > 0 {
			g.commit(now)
		}
		if g.phase == phase && g.neverJoins && !g.isScripted {
			g.commitUpTo(c.endAt(c.topics[g.topic], now)-g.behind, now)
		}
	}
}

func (c *Cluster) compactLogs(before time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for p := range c.logs {
		c.logs[p].compact(before)
	}
}

// Group is a consumer group that reads one topic.
type Group struct {
	// ID is the group's id.
	ID string

	c          *Cluster
	protocol   Protocol
	topic      string
	log        *offsetsLog
	phase      int
	generation int32
	members    []member // oldest first
	committed  []int64
	// speed is how many times faster than they arrive it can read records.
	speed       int64
	readAt      time.Time
	metadataKey string
	commitKeys  []string
	// pollLimit is its members' max.poll.interval.ms, 0 for the default.
	pollLimit time.Duration
	// refusal is the error code with which requests about it are answered.
	refusal int16
	// One that never joins commits up to behind records before the end.
	neverJoins bool
	behind     int64
	// isScripted says that it commits only when [Group.Commit] is called.
	isScripted bool
}

type member struct {
	id, clientID, host       string
	hangs                    bool
	partitions               []int32
	subscription, assignment []byte
}

// AddGroup adds a group whose members joined at a moment, and read the topic to its end.
// Groups that begin in the past must be added in order of time, as a log's timestamps rise.
func (c *Cluster) AddGroup(id, topic string, members int, speed int64, at time.Time) *Group {
	return c.addGroup(&Group{ID: id, protocol: Classic, topic: topic, speed: speed}, members, at)
}

func (c *Cluster) addGroup(g *Group, members int, at time.Time) *Group {
	c.mu.Lock()
	defer c.mu.Unlock()
	id, topic := g.ID, g.topic
	g.c, g.phase, g.readAt = c, len(c.groups)%commitPhases, at
	g.log = &c.logs[offsets.Partition(id, int32(len(c.logs)))]
	g.metadataKey = string((&kmsg.GroupMetadataKey{Version: 2, Group: id}).AppendTo(nil))
	c.groups[id] = g
	for range members {
		g.addMember()
	}
	if members == 0 {
		g.generation = 10 // not a trial run
	}
	g.rebalance(at)
	for p := range int32(c.topics[topic].partitions) {
		g.commitKeys = append(g.commitKeys, string((&kmsg.OffsetCommitKey{Version: 1, Group: id, Topic: topic, Partition: p}).AppendTo(nil)))
		g.committed = append(g.committed, 0)
		g.commitOffset(p, c.endAt(c.topics[topic], at), at)
	}
	return g
}

// Join adds n members.
func (g *Group) Join(n int) {
	g.commitBeforeRebalance()
	g.change(func(now time.Time) {
		for range n {
			g.addMember()
		}
		g.rebalance(now)
	})
}

// Leave removes the n oldest members. Those that don't hang commit first.
func (g *Group) Leave(n int) {
	g.commitBeforeRebalance()
	g.change(func(now time.Time) {
		g.members = slices.Delete(g.members, 0, n)
		g.rebalance(now)
	})
}

// commitBeforeRebalance takes a round trip, so that the commits' timestamps fall into the old generation.
func (g *Group) commitBeforeRebalance() {
	g.change(g.commit)
	time.Sleep(5 * time.Millisecond)
}

// Hang makes the n oldest members commit a last time, and all others work.
func (g *Group) Hang(n int) {
	g.change(func(now time.Time) {
		g.commit(now)
		for i := range g.members {
			g.members[i].hangs = i < n
		}
	})
}

// CommitByScript ends the group's own commits. From then on only [Group.Commit] moves its offsets.
func (g *Group) CommitByScript() *Group {
	g.change(func(time.Time) { g.isScripted = true })
	return g
}

// Commit moves the offsets of some partitions, or else of all, past the records that were written by a moment.
func (g *Group) Commit(writtenBy time.Time, partitions ...int32) {
	g.change(func(now time.Time) {
		g.commitUpTo(g.c.endAt(g.c.topics[g.topic], writtenBy), now, partitions...)
	})
}

// commitUpTo moves the offsets of some partitions, or else of all, forward to next.
func (g *Group) commitUpTo(next int64, now time.Time, partitions ...int32) {
	for p := range int32(len(g.committed)) { //nolint:gosec // a few partitions
		if next > g.committed[p] && (len(partitions) == 0 || slices.Contains(partitions, p)) {
			g.commitOffset(p, next, now)
		}
	}
}

// Lag returns the number of records that wait in the group's first partition.
func (g *Group) Lag() (records int64) {
	g.change(func(now time.Time) { records = g.c.endAt(g.c.topics[g.topic], now) - g.committed[0] })
	return records
}

// SetPollLimit has the members join again with another max.poll.interval.ms. Only a script evicts them.
func (g *Group) SetPollLimit(limit time.Duration) {
	g.change(func(now time.Time) {
		g.pollLimit = limit
		g.rebalance(now)
	})
}

// Delete removes the group, as the expiry of its offsets does.
func (g *Group) Delete() {
	g.change(func(now time.Time) {
		delete(g.c.groups, g.ID)
		for _, key := range append(g.commitKeys, g.metadataKey) {
			g.record(key, nil, now)
		}
	})
}

func (g *Group) change(do func(now time.Time)) {
	g.c.mu.Lock()
	defer g.c.mu.Unlock()
	do(time.Now())
}

func (g *Group) addMember() {
	g.c.serial++
	m := newMember(g.ID, g.c.serial, kmsg.ConsumerMemberMetadata{Topics: []string{g.topic}})
	if g.c.hidesHosts {
		m.host = "0.0.0.0"
	}
	g.members = append(g.members, m)
}

func newMember(group string, n int, subscription kmsg.ConsumerMemberMetadata) member {
	clientID := "consumer-" + group + "-1"
	return member{
		id: fmt.Sprintf("%s-%08x-0000-4000-8000-000000000000", clientID, n), clientID: clientID,
		host:         fmt.Sprintf("/10.%d.%d.%d", n>>16&255, n>>8&255, n&255),
		subscription: subscription.AppendTo(nil),
	}
}

func (m member) describe() kmsg.DescribeGroupsResponseGroupMember {
	return kmsg.DescribeGroupsResponseGroupMember{
		MemberID: m.id, ClientID: m.clientID, ClientHost: m.host, ProtocolMetadata: m.subscription, MemberAssignment: m.assignment,
	}
}

func (m member) describeInRecord(pollLimit time.Duration) kmsg.GroupMetadataValueMember {
	return kmsg.GroupMetadataValueMember{
		MemberID: m.id, ClientID: m.clientID, ClientHost: m.host, Subscription: m.subscription, Assignment: m.assignment,
		RebalanceTimeoutMillis: int32(pollLimit.Milliseconds()), SessionTimeoutMillis: int32(SessionTimeout.Milliseconds()),
	}
}

// rebalance assigns ranges, and writes the new generation to the offsets topic.
func (g *Group) rebalance(at time.Time) {
	g.generation++
	v := kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", Generation: g.generation, CurrentStateTimestamp: at.UnixMilli()}
	total := g.c.topics[g.topic].partitions
	for i := range g.members {
		m := &g.members[i]
		m.partitions = nil
		for p := total * i / len(g.members); p < total*(i+1)/len(g.members); p++ {
			m.partitions = append(m.partitions, int32(p))
		}
		m.assignment = (&kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: g.topic, Partitions: m.partitions}}}).AppendTo(nil)
		v.Protocol, v.Leader = new("range"), new(g.members[0].id)
		v.Members = append(v.Members, m.describeInRecord(cmp.Or(g.pollLimit, defaultPollLimit)))
	}
	g.record(g.metadataKey, v.AppendTo(nil), at)
}

// commit moves the partitions of working members on by what they could read since the last call.
func (g *Group) commit(now time.Time) {
	if g.isScripted {
		return
	}
	t := g.c.topics[g.topic]
	read := now.Sub(g.readAt).Milliseconds() * t.perSecond * g.speed / 1000
	g.readAt = now
	for _, m := range g.members {
		for _, p := range m.partitions {
			if next := min(g.committed[p]+read, g.c.endAt(t, now)); !m.hangs && next > g.committed[p] {
				g.commitOffset(p, next, now)
			}
		}
	}
}

func (g *Group) commitOffset(partition int32, offset int64, at time.Time) {
	g.committed[partition] = offset
	v := kmsg.OffsetCommitValue{Version: 3, Offset: offset, LeaderEpoch: -1, CommitTimestamp: at.UnixMilli()}
	g.record(g.commitKeys[partition], v.AppendTo(make([]byte, 0, 24)), at)
}

func (g *Group) state() string {
	if len(g.members) == 0 {
		return "Empty"
	}
	return "Stable"
}
