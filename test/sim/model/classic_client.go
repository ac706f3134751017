package model

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

// classicClient is a consumer's side of the classic protocol.
type classicClient struct {
	*consumer
	coordinator *classicCoordinator
	// member is who it takes itself for, and nil outside the group.
	member     *classicMember
	generation int32
	// mustJoin asks the next poll for a JoinGroup, and isJoining says that one is unanswered.
	mustJoin, isJoining bool
	// granted is the answer to its SyncGroup, which the next poll takes up if hasGrant.
	granted  []int32
	hasGrant bool
}

func (c *classicClient) findHeartbeatInterval() time.Duration { return 3 * time.Second }

func (c *classicClient) attend() {
	if c.hasGrant {
		if revoked := subtract(c.listOwned(), c.granted); len(revoked) > 0 { // a second rebalance hands these on
			c.commitBeforeRevoking(revoked)
			c.mustJoin = true
		}
		c.assign(c.granted)
		c.hasGrant = false
	}
	if !c.mustJoin || c.isJoining {
		return
	}
	if c.g.Protocol == draw.Eager {
		c.commitBeforeRevoking(c.listOwned())
		c.assign(nil)
	}
	c.mustJoin, c.isJoining = false, true
	c.after(roundTrip, func() { c.coordinator.join(c) })
}

func (c *classicClient) receiveJoin(generation int32) {
	member := c.member

	// The assignor runs where the heartbeats would, or holds their lock.
	if takes := c.g.driver.Assigning; takes > 0 && member == c.coordinator.leader {
		c.Freeze(takes)
		c.assignsUntil = c.frozenUntil
	}

	c.after(roundTrip, func() {
		if c.member != member {
			return
		}
		if c.generation, c.isJoining = generation, false; !c.skipsSync {
			c.coordinator.sync(member, generation)
		}
	})
}

func (c *classicClient) receiveSync(partitions []int32) {
	c.granted, c.hasGrant = partitions, true
	c.wake()
}

func (c *classicClient) heartbeat() {
	switch {
	case c.member == nil:
	case !c.coordinator.has(c.member): // UNKNOWN_MEMBER_ID
		c.startOver()
	case c.hasGivenUp():
		// The commit that has waited gets through to the new coordinator, and starts the old id's session anew.
		c.commit()
		c.member.heardAt, c.member.isAbandoned = c.g.Now, true
		c.startOver()
	case c.isJoining:
	default:
		c.member.heardAt = c.g.Now
		if c.coordinator.state == trace.PreparingRebalance || c.generation != c.coordinator.generation {
			c.mustJoin = true
			c.wake()
		}
	}
}

// hasGivenUp reports whether librdkafka has heard nothing for a session timeout. It then joins under a new id.
func (c *classicClient) hasGivenUp() bool {
	return c.g.Client == draw.Librdkafka && c.member.heardAt <= c.g.unanswered.From
}

func (c *classicClient) startOver() {
	c.reset()
	c.assign(nil)
	c.wake()
}

func (c *classicClient) reset() {
	c.member, c.mustJoin, c.isJoining, c.hasGrant = nil, true, false, false
}

// leave sends nothing for a static member, whose session runs out instead.
func (c *classicClient) leave() {
	if c.instanceID == "" && c.coordinator.has(c.member) {
		c.coordinator.remove(c.member)
	}
	c.reset()
}

func (c *classicClient) timeOut() { c.leave() }

func (c *classicClient) mayCommit() bool {
	return c.coordinator.has(c.member) && c.generation == c.coordinator.generation && c.coordinator.state != trace.CompletingRebalance
}
