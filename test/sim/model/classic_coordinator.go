package model

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// initialDelay is the default of group.initial.rebalance.delay.ms.
const initialDelay = 3 * time.Second

// classicCoordinator is the broker's side of the classic protocol.
type classicCoordinator struct {
	g          *group
	state      trace.State
	generation int32
	// members has the oldest first.
	members []*classicMember
	leader  *classicMember
	// rebalances counts those begun, so that a timer knows whether its own is over.
	rebalances int
	// The join phase ends no sooner than openUntil, and last ended at joinedAt.
	openUntil, joinedAt time.Duration
}

type classicMember struct {
	trace.Member
	client  *classicClient
	heardAt time.Duration
	// owned is what it said in its JoinGroup that it holds.
	owned                []int32
	hasJoined, hasSynced bool
	// isAbandoned says that its client has given up on a coordinator, and goes on under a new id.
	isAbandoned bool
}

func newClassicCoordinator(g *group) *classicCoordinator {
	return &classicCoordinator{g: g, state: trace.Empty}
}

func (co *classicCoordinator) connect(c *consumer) membership {
	return &classicClient{consumer: c, coordinator: co, mustJoin: true}
}

func (co *classicCoordinator) has(m *classicMember) bool { return slices.Contains(co.members, m) }

func (co *classicCoordinator) join(c *classicClient) {
	if co.rebalances == 0 {
		co.joinedAt = co.g.Now
		co.writeMetadata() // of generation 0
	}
	if !co.has(c.member) {
		c.assign(nil)
		if replaced := co.admit(c); replaced && co.state == trace.Stable {
			co.writeMetadata()
			c.receiveJoin(co.generation)
			return
		}
	}
	co.prepareRebalance()
	c.member.hasJoined, c.member.owned = true, c.listOwned()
	co.completeJoinIfAllCame()
}

// admit gives a client a new member id. A static one takes the place and the partitions of its predecessor.
func (co *classicCoordinator) admit(c *classicClient) (replaced bool) {
	r := co.g.random
	id := fmt.Sprintf("%s-%08x-%04x-4%03x-8%03x-%012x", cmp.Or(c.instanceID, c.clientID), r.Uint32(), r.IntN(1<<16), r.IntN(1<<12), r.IntN(1<<12), r.Int64N(1<<48))
	m := &classicMember{Member: trace.Member{ID: id, InstanceID: c.instanceID, ClientID: c.clientID, Host: c.host}, client: c, heardAt: co.g.Now}
	c.member = m
	i := slices.IndexFunc(co.members, func(old *classicMember) bool { return c.instanceID != "" && old.InstanceID == c.instanceID })
	if i < 0 {
		co.members = append(co.members, m)
	} else {
		if co.leader == co.members[i] {
			co.leader = m
		}
		m.Partitions, co.members[i] = co.members[i].Partitions, m
	}
	co.g.watchSession(func() (time.Duration, bool) { return co.findHeardAt(m), co.has(m) }, func() {
		if m.isAbandoned {
			co.g.noteLoss(c.consumer, truth.LostCoordinator)
		} else {
			co.g.noteExpiry(c.consumer)
		}
		co.remove(m)
	})
	return i >= 0
}

// findHeardAt spares a member that waits for the coordinator's answer.
func (co *classicCoordinator) findHeardAt(m *classicMember) time.Duration {
	if co.state == trace.PreparingRebalance && m.hasJoined || co.state == trace.CompletingRebalance && m.hasSynced {
		m.heardAt = co.g.Now
	}
	return m.heardAt
}

func (co *classicCoordinator) remove(gone ...*classicMember) {
	co.members = slices.DeleteFunc(co.members, func(m *classicMember) bool { return slices.Contains(gone, m) })
	co.prepareRebalance()
	co.completeJoinIfAllCame()
}

func (co *classicCoordinator) prepareRebalance() {
	if co.state == trace.PreparingRebalance {
		return
	}
	if co.state == trace.Empty {
		co.openUntil = co.g.Now + initialDelay
		co.g.At(co.openUntil, co.completeJoinIfAllCame)
	}
	co.state = trace.PreparingRebalance
	co.rebalances++
	for _, m := range co.members {
		m.hasJoined, m.hasSynced = false, false
	}
	co.afterRebalanceTimeout(func() {
		if co.state == trace.PreparingRebalance {
			co.dropLatecomers()
		}
	})
}

func (co *classicCoordinator) afterRebalanceTimeout(do func()) {
	rebalance := co.rebalances
	co.g.After(co.g.traits.RebalanceTimeout, func() {
		if co.rebalances == rebalance {
			do()
		}
	})
}

// dropLatecomers keeps static members, and waits on while nobody else has joined.
func (co *classicCoordinator) dropLatecomers() {
	co.members = slices.DeleteFunc(co.members, func(m *classicMember) bool {
		late := !m.hasJoined && m.InstanceID == ""
		if late {
			co.g.noteLoss(m.client.consumer, truth.RebalanceTimeout)
		}
		return late
	})
	if len(co.members) == 0 || slices.ContainsFunc(co.members, func(m *classicMember) bool { return m.hasJoined }) {
		co.completeJoin()
	}
}

func (co *classicCoordinator) completeJoinIfAllCame() {
	if co.state != trace.PreparingRebalance {
		return
	}
	if co.g.Now >= co.openUntil && !slices.ContainsFunc(co.members, func(m *classicMember) bool { return !m.hasJoined }) {
		co.completeJoin()
	} else {
		co.g.show(co.describe())
	}
}

func (co *classicCoordinator) completeJoin() {
	co.generation++
	co.joinedAt = co.g.Now
	if len(co.members) == 0 {
		co.state, co.leader = trace.Empty, nil
		co.writeMetadata()
		return
	}
	if !co.has(co.leader) || !co.leader.hasJoined {
		co.leader = co.members[slices.IndexFunc(co.members, func(m *classicMember) bool { return m.hasJoined })]
	}
	co.state = trace.CompletingRebalance
	for _, m := range co.members {
		if m.hasJoined {
			m.heardAt = co.g.Now
			m.client.receiveJoin(co.generation)
		}
	}
	co.g.show(co.describe())
	co.afterRebalanceTimeout(co.dropUnsynced)
}

func (co *classicCoordinator) dropUnsynced() {
	late := slices.DeleteFunc(slices.Clone(co.members), func(m *classicMember) bool { return m.hasSynced })
	for _, m := range late {
		co.g.noteLoss(m.client.consumer, truth.MissingSync)
	}
	if len(late) > 0 {
		co.remove(late...)
	}
}

// sync answers at once in a stable group, and otherwise when the leader's assignment has come.
func (co *classicCoordinator) sync(m *classicMember, generation int32) {
	if !co.has(m) || generation != co.generation || co.state == trace.PreparingRebalance {
		return // its next heartbeat tells it
	}
	m.hasSynced, m.heardAt = true, co.g.Now
	switch {
	case co.state == trace.Stable:
		m.client.receiveSync(m.Partitions)
	case m == co.leader:
		co.assign()
		co.state = trace.Stable
		co.writeMetadata()
		for _, m := range co.members {
			if m.hasSynced {
				m.heardAt = co.g.Now
				m.client.receiveSync(m.Partitions)
			}
		}
	}
}

// assign is the leader's work. A cooperative one gives nobody a partition that another member still holds.
func (co *classicCoordinator) assign() {
	members := slices.SortedFunc(slices.Values(co.members), func(a, b *classicMember) int { return cmp.Compare(a.ID, b.ID) })
	held := make([][]int32, len(members))
	for i, m := range members {
		held[i] = m.owned
	}
	targets := assignRanges(len(co.g.Shares), len(members))
	if co.g.Protocol == draw.Cooperative {
		targets = assignSticky(len(co.g.Shares), held)
	}
	for i, m := range members {
		m.Partitions = subtract(targets[i], subtract(slices.Concat(held...), m.owned))
	}
}

func (co *classicCoordinator) describe() trace.View {
	v := trace.View{State: co.state, Epoch: co.generation, JoinedAt: co.joinedAt}
	if co.leader != nil {
		v.Leader = co.leader.ID
	}
	for _, m := range co.members {
		v.Members = append(v.Members, m.Member)
	}
	return v
}

func (co *classicCoordinator) writeMetadata() {
	v := co.describe()
	co.g.write(trace.Record{Kind: trace.GroupMetadata, View: &v})
	co.g.show(v)
}
