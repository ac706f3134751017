package scriptedkafka

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

const (
	// LargeCommitInterval is how often a working member of a [Large] cluster commits.
	LargeCommitInterval = 5 * time.Second
	// LargePollLimit is its max.poll.interval.ms. That is short, so that an eviction takes little of a run.
	LargePollLimit = 2 * time.Minute

	topicPartitions   = 20
	offsetsPartitions = 50
	mirroredTopics    = 150
	// commitLag is how many records of each partition are in flight at a commit.
	commitLag = 3
)

var largeTopic = topic{partitions: topicPartitions, perSecond: 10}

// Size is that of a [Large] cluster. Each topic has 20 partitions on three replicas. A group reads one topic, and a mirror 150.
type Size struct {
	Brokers, Topics, Groups, Mirrors int
	// Uncompacted is how far back __consumer_offsets has every commit.
	Uncompacted time.Duration
}

// Large is a cluster of many brokers that measures what it is asked. It keeps one entry for each
// commit request and writes the records when they are fetched: half an hour of them are gigabytes.
// It is safe for concurrent use.
type Large struct {
	size    Size
	created time.Time
	brokers []kmsg.MetadataResponseBroker
	// topics are those with records, then __consumer_offsets.
	topics  []kmsg.MetadataResponseTopic
	topicAt map[string]int
	// roundTrip is a time.Duration.
	roundTrip atomic.Int64
	meter     meter

	mu     sync.RWMutex
	groups []*LargeGroup
	byID   map[string]*LargeGroup
	logs   [offsetsPartitions]largeLog
	serial int
}

// NewLarge returns a cluster whose broker n advertises 127.0.0.1 and ports[n-1]. Mirrors are its first groups.
func NewLarge(size Size, ports []int, roundTrip time.Duration) *Large {
	now := time.Now()
	c := &Large{size: size, created: now.Add(-topicAge), topicAt: map[string]int{}, byID: map[string]*LargeGroup{}}
	c.SetRoundTrip(roundTrip)
	for i, port := range ports {
		c.brokers = append(c.brokers, kmsg.MetadataResponseBroker{NodeID: int32(i + 1), Host: "127.0.0.1", Port: int32(port)})
	}
	for n := range size.Topics {
		c.addTopic(fmt.Sprintf("events-%05d", n), topicPartitions)
	}
	c.addTopic(offsetsTopic, offsetsPartitions)
	for n := range size.Groups {
		if n < size.Mirrors {
			c.addGroup(fmt.Sprintf("mirror-%02d", n), size.Topics-(n+1)*mirroredTopics, mirroredTopics, 10)
		} else {
			c.addGroup(fmt.Sprintf("service-%05d", n), n%size.Topics, 1, 2)
		}
	}
	for at := now.Add(-size.Uncompacted); at.Before(now); at = at.Add(time.Second) {
		c.commitGroups(at)
	}
	return c
}

func (c *Large) addTopic(name string, partitions int) {
	n := len(c.topics)
	t := kmsg.MetadataResponseTopic{Topic: &name, TopicID: [16]byte{1, byte(n >> 8), byte(n)}, IsInternal: name == offsetsTopic}
	for p := range partitions {
		var replicas []int32
		for r := range min(3, c.size.Brokers) {
			replicas = append(replicas, int32((n*topicPartitions+p+r)%c.size.Brokers+1))
		}
		t.Partitions = append(t.Partitions, kmsg.MetadataResponseTopicPartition{Partition: int32(p), Leader: replicas[0], Replicas: replicas, ISR: replicas})
	}
	c.topics, c.topicAt[name] = append(c.topics, t), n
}

// Run commits for the working members until ctx ends.
func (c *Large) Run(ctx context.Context) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			c.mu.Lock()
			c.commitGroups(time.Now())
			c.mu.Unlock()
		}
	}
}

// commitGroups commits for those whose turn it is in this second.
func (c *Large) commitGroups(at time.Time) {
	phases := int(LargeCommitInterval / time.Second)
	for n := int(at.Unix()) % phases; n < len(c.groups); n += phases {
		c.groups[n].commit(at)
	}
}

// Group returns the nth group.
func (c *Large) Group(n int) *LargeGroup { return c.groups[n] }

// LargeGroup is a classic group of a [Large] cluster. Its partitions are numbered through all its topics.
type LargeGroup struct {
	// ID is the group's id.
	ID string

	c           *Large
	number      int32
	topics      []kmsg.MetadataResponseTopic
	log         *largeLog
	coordinator int32
	generation  int32
	members     []largeMember // oldest first
	committed   []int64
	commitKeys  []string
}

type largeMember struct {
	member
	// It reads the partitions from first up to, but not including, last.
	first, last int32
}

func (c *Large) addGroup(id string, firstTopic, topics, members int) {
	partition := offsets.Partition(id, offsetsPartitions)
	g := &LargeGroup{
		ID: id, c: c, number: int32(len(c.groups)), topics: c.topics[firstTopic : firstTopic+topics], generation: 10,
		log: &c.logs[partition], coordinator: c.topics[c.size.Topics].Partitions[partition].Leader, committed: make([]int64, topics*topicPartitions),
	}
	for _, t := range g.topics {
		for _, p := range t.Partitions {
			g.commitKeys = append(g.commitKeys, string((&kmsg.OffsetCommitKey{Version: 1, Group: id, Topic: *t.Topic, Partition: p.Partition}).AppendTo(nil)))
		}
	}
	for range members {
		g.addMember()
	}
	g.rebalance(time.Now().Add(-c.size.Uncompacted - time.Hour))
	c.groups, c.byID[id] = append(c.groups, g), g
}

// Join adds a member.
func (g *LargeGroup) Join() {
	g.changeMembers(g.addMember)
}

// Leave removes the n oldest members. Those that don't hang commit first.
func (g *LargeGroup) Leave(n int) {
	g.changeMembers(func() { g.members = slices.Delete(g.members, 0, n) })
}

// Hang makes the n oldest members commit a last time, and all others work.
func (g *LargeGroup) Hang(n int) {
	g.c.mu.Lock()
	defer g.c.mu.Unlock()
	g.commit(time.Now())
	for i := range g.members {
		g.members[i].hangs = i < n
	}
}

func (g *LargeGroup) changeMembers(change func()) {
	g.c.mu.Lock()
	defer g.c.mu.Unlock()
	now := time.Now()
	g.commit(now)
	change()
	g.rebalance(now.Add(time.Millisecond)) // so that the commits fall into the old generation
}

func (g *LargeGroup) addMember() {
	g.c.serial++
	var subscription kmsg.ConsumerMemberMetadata
	for _, t := range g.topics {
		subscription.Topics = append(subscription.Topics, *t.Topic)
	}
	g.members = append(g.members, largeMember{member: newMember(g.ID, g.c.serial, subscription)})
}

// rebalance assigns ranges, and writes the new generation to the offsets topic.
func (g *LargeGroup) rebalance(at time.Time) {
	g.generation++
	v := kmsg.GroupMetadataValue{Version: 3, ProtocolType: "consumer", Generation: g.generation, CurrentStateTimestamp: at.UnixMilli()}
	for i := range g.members {
		m := &g.members[i]
		m.first, m.last = int32(len(g.committed)*i/len(g.members)), int32(len(g.committed)*(i+1)/len(g.members))
		var assigned kmsg.ConsumerMemberAssignment
		for p := m.first; p < m.last; p++ {
			if p == m.first || p%topicPartitions == 0 {
				assigned.Topics = append(assigned.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: *g.topics[p/topicPartitions].Topic})
			}
			t := &assigned.Topics[len(assigned.Topics)-1]
			t.Partitions = append(t.Partitions, p%topicPartitions)
		}
		m.assignment = assigned.AppendTo(nil)
		v.Protocol, v.Leader = new("range"), new(g.members[0].id)
		v.Members = append(v.Members, m.describeInRecord(LargePollLimit))
	}
	key := kmsg.GroupMetadataKey{Version: 2, Group: g.ID}
	g.log.appendMembership(string(key.AppendTo(nil)), v.AppendTo(nil), at)
}

func (g *LargeGroup) commit(at time.Time) {
	offset := largeTopic.endAfter(at.Sub(g.c.created)) - commitLag
	for _, m := range g.members {
		if !m.hangs {
			for p := m.first; p < m.last; p++ {
				g.committed[p] = offset
			}
			g.log.append(entry{group: g.number, first: m.first, last: m.last, value: offset}, at)
		}
	}
}

func (g *LargeGroup) state() string {
	if len(g.members) == 0 {
		return "Empty"
	}
	return "Stable"
}
