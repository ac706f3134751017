package model

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// epochCoordinator is the broker's side of KIP-848.
type epochCoordinator struct {
	g                  *group
	epoch, targetEpoch int32
	members            []*epochMember
}

type epochMember struct {
	trace.Member
	client  *epochClient
	heardAt time.Duration
	// changes counts its assignments, so that a timer knows whether its revocation is over.
	changes int
}

// newEpochCoordinator begins at epoch 1, so that the first member brings epoch 2, as on Kafka 4.4.
func newEpochCoordinator(g *group) *epochCoordinator {
	return &epochCoordinator{g: g, epoch: 1, targetEpoch: 1}
}

func (co *epochCoordinator) has(m *epochMember) bool { return slices.Contains(co.members, m) }

// join returns nil if another process still has the client's group.instance.id.
func (co *epochCoordinator) join(c *epochClient) *epochMember {
	m := &epochMember{Member: trace.Member{ID: c.id, InstanceID: c.instanceID, ClientID: c.clientID, Host: c.host}, client: c, heardAt: co.g.Now}
	i := slices.IndexFunc(co.members, func(old *epochMember) bool {
		return old.ID == c.id || c.instanceID != "" && old.InstanceID == c.instanceID
	})
	switch {
	case i < 0:
		co.members = append(co.members, m)
		co.writeMember(trace.MemberMetadata, m)
		co.bumpEpoch()
	case co.members[i].Epoch == trace.AwayEpoch: // it takes over, and the group's epoch stays
		old := co.members[i]
		m.Partitions, m.Target, co.members[i] = old.Partitions, old.Target, m
		co.writeMember(trace.MemberTombstones, old)
		co.writeMember(trace.MemberMetadata, m)
		co.writeMember(trace.MemberTarget, m)
	case co.members[i].ID == c.id: // it is back before its session has expired
		return co.members[i]
	default:
		return nil
	}
	co.g.watchSession(func() (time.Duration, bool) { return m.heardAt, co.has(m) }, func() {
		co.g.noteExpiry(c.consumer)
		co.remove(m)
	})
	return m
}

// leave keeps a static member's partitions for its successor, until its session expires.
func (co *epochCoordinator) leave(m *epochMember) {
	if m.InstanceID == "" {
		co.remove(m)
		return
	}
	m.Epoch, m.Revoking, m.heardAt = trace.AwayEpoch, nil, co.g.Now
	co.writeAssignment(m)
}

func (co *epochCoordinator) remove(m *epochMember) {
	co.members = slices.DeleteFunc(co.members, func(other *epochMember) bool { return other == m })
	co.writeMember(trace.MemberTombstones, m)
	co.bumpEpoch()
}

func (co *epochCoordinator) bumpEpoch() {
	co.epoch++
	co.g.write(trace.Record{Kind: trace.GroupEpoch, Epoch: co.epoch})
	co.show()
}

// heartbeat returns what the member may hold.
func (co *epochCoordinator) heartbeat(m *epochMember, owned []int32) []int32 {
	m.heardAt = co.g.Now
	if co.targetEpoch < co.epoch {
		co.assignTargets()
	}
	if isRevoking := len(subtract(m.Revoking, owned)) < len(m.Revoking); !isRevoking {
		co.reconcile(m)
	}
	return m.Partitions
}

func (co *epochCoordinator) assignTargets() {
	held := make([][]int32, len(co.members))
	for i, m := range co.members {
		held[i] = m.Target
	}
	for i, target := range assignSticky(len(co.g.Shares), held) {
		if m := co.members[i]; !slices.Equal(m.Target, target) || m.Epoch == 0 {
			m.Target = target
			co.writeMember(trace.MemberTarget, m)
		}
	}
	co.targetEpoch = co.epoch
	co.g.write(trace.Record{Kind: trace.TargetEpoch, Epoch: co.epoch})
	co.show()
}

// reconcile takes a member one step towards its target: first it gives up partitions, then it gets those that are free.
func (co *epochCoordinator) reconcile(m *epochMember) {
	if revoking := subtract(m.Partitions, m.Target); len(revoking) > 0 {
		m.State, m.PreviousEpoch, m.Partitions, m.Revoking = trace.Unrevoked, m.Epoch, subtract(m.Partitions, revoking), revoking
		co.writeAssignment(m)
		co.fenceUnlessRevoked(m)
		return
	}
	state, free := trace.Reconciled, m.Target
	for _, other := range co.members {
		if other != m {
			free = subtract(free, slices.Concat(other.Partitions, other.Revoking))
		}
	}
	if len(free) < len(m.Target) {
		state = trace.Unreleased
	}
	if m.Epoch != co.targetEpoch || m.State != state || !slices.Equal(m.Partitions, free) {
		m.State, m.PreviousEpoch, m.Epoch, m.Partitions, m.Revoking = state, m.Epoch, co.targetEpoch, free, nil
		co.writeAssignment(m)
	}
}

func (co *epochCoordinator) fenceUnlessRevoked(m *epochMember) {
	changes := m.changes
	co.g.After(draw.MaxPollInterval, func() {
		if co.has(m) && m.changes == changes {
			co.g.noteLoss(m.client.consumer, truth.RebalanceTimeout)
			co.remove(m)
		}
	})
}

func (co *epochCoordinator) writeAssignment(m *epochMember) {
	m.changes++
	co.writeMember(trace.MemberAssignment, m)
	co.show()
}

func (co *epochCoordinator) writeMember(kind trace.RecordKind, m *epochMember) {
	co.g.write(trace.Record{Kind: kind, Member: new(m.Member)})
}

func (co *epochCoordinator) show() {
	v := trace.View{State: trace.Stable, Epoch: co.epoch, TargetEpoch: co.targetEpoch}
	for _, m := range co.members {
		if v.Members = append(v.Members, m.Member); m.State != trace.Reconciled || m.Epoch != co.targetEpoch {
			v.State = trace.Reconciling
		}
	}
	switch {
	case len(co.members) == 0:
		v.State = trace.Empty
	case co.targetEpoch < co.epoch:
		v.State = trace.Assigning
	}
	co.g.show(v)
}
