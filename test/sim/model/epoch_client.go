package model

import (
	"encoding/base64"
	"encoding/binary"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
)

// epochClient is a consumer's side of KIP-848.
type epochClient struct {
	*consumer
	coordinator *epochCoordinator
	// id lasts as long as the process.
	id string
	// member is who it takes itself for, and nil outside the group.
	member *epochMember
	// granted is the assignment in the last heartbeat's answer.
	granted []int32
}

func (co *epochCoordinator) connect(c *consumer) membership {
	uuid := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, co.g.random.Uint64()), co.g.random.Uint64())
	return &epochClient{consumer: c, coordinator: co, id: base64.RawURLEncoding.EncodeToString(uuid)}
}

func (c *epochClient) findHeartbeatInterval() time.Duration { return 5 * time.Second }

func (c *epochClient) attend() {
	if c.member == nil {
		if c.member = c.coordinator.join(c); c.member == nil { // UNRELEASED_INSTANCE_ID is fatal
			c.exit(dead, 0)
			return
		}
		c.heartbeat()
	}
	if owned := c.listOwned(); !slices.Equal(owned, c.granted) {
		if revoked := subtract(owned, c.granted); len(revoked) > 0 {
			c.commitBeforeRevoking(revoked)
		}
		c.assign(c.granted)
		c.after(roundTrip, c.heartbeat) // acknowledges it
	}
}

func (c *epochClient) heartbeat() {
	switch {
	case c.member == nil:
		return
	case c.coordinator.has(c.member):
		c.granted = c.coordinator.heartbeat(c.member, c.listOwned())
	default: // fenced
		c.member, c.granted = nil, nil
		c.assign(nil)
	}
	if c.member == nil || !slices.Equal(c.listOwned(), c.granted) {
		c.wake()
	}
}

func (c *epochClient) leave() {
	if c.coordinator.has(c.member) {
		c.coordinator.leave(c.member)
	}
	c.member, c.granted = nil, nil
}

// timeOut falls silent in librdkafka, although its log says that it leaves.
func (c *epochClient) timeOut() {
	if c.g.Client == draw.Java {
		c.leave()
	}
	c.member, c.granted = nil, nil
}

func (c *epochClient) mayCommit() bool {
	return c.coordinator.has(c.member) && c.member.Epoch != trace.AwayEpoch
}
