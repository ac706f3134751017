package model

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/driver"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has how a consumer's process begins and ends, and what the driver does to it.

func (g *group) launch(spec driver.Spec) driver.Process {
	c := &consumer{g: g, host: "/10." + spec.Host, clientID: cmp.Or(g.ClientID, g.traits.ClientID), instanceID: spec.InstanceID, skipsSync: spec.SkipsSync}
	if c.clientID == "" {
		c.clientID = "consumer-" + g.Name + "-" + cmp.Or(c.instanceID, "1")
	}
	c.membership, c.polledAt = g.connect(c), g.Now
	g.processes++
	c.startCommitting()
	c.after(g.drawDelay(500*time.Millisecond), func() {
		c.poll()
		c.after(c.membership.findHeartbeatInterval(), c.heartbeat)
	})
	return c
}

func (c *consumer) Close() {
	if c.stage == running {
		c.stage = closing
		c.wake()
		c.g.After(driver.GracePeriod, c.Kill)
	}
}

func (c *consumer) Kill() {
	if c.stage < closed {
		c.g.noteLoss(c, truth.Died)
		c.exit(dead, 0)
	}
}

func (c *consumer) Freeze(lasts time.Duration) { c.frozenUntil = c.g.Now + lasts }

func (c *consumer) Stall(takes time.Duration) { c.nextRecordTakes = takes }

func (c *consumer) KillIfStalled() {
	if c.nextRecordTakes == 0 {
		c.Kill()
	}
	c.nextRecordTakes = 0
}

func (c *consumer) leaveAndExit() {
	if !c.g.ClosesSilently {
		c.membership.leave()
	}
	c.exit(closed, 0)
}

// crash commits nothing more, unless librdkafka does as it closes.
func (c *consumer) crash(e draw.Event) {
	reason := truth.Died
	if e.Clean && !c.g.ClosesSilently {
		if c.commitsInBackground() {
			c.commitBeforeRevoking(c.listOwned())
		}
		if c.membership.leave(); !c.g.Static {
			reason = truth.CrashedAndLeft
		}
	}
	c.g.noteLoss(c, reason)
	c.exit(dead, e.Pause)
}

func (c *consumer) exit(as stage, pause time.Duration) {
	c.stage = as
	c.g.processes--
	c.endSilence()
	c.g.driver.NoteExit(c, pause)
}
