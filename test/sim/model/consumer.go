package model

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// workStep is the most work between two events, unless one record takes longer.
const workStep = time.Second

// membership is a consumer's side of the group protocol.
type membership interface {
	// attend is the protocol's part of a poll: it joins, and gives up and takes partitions.
	attend()
	heartbeat()
	findHeartbeatInterval() time.Duration
	// leave is what a consumer that closes sends, and timeOut what one sends that has exceeded max.poll.interval.ms.
	leave()
	timeOut()
	mayCommit() bool
}

type stage int

const (
	running stage = iota
	closing
	closed
	dead
)

// consumer is one process. Its application thread polls and works, and in most libraries a second thread heartbeats.
type consumer struct {
	g                          *group
	clientID, instanceID, host string
	membership                 membership
	stage                      stage

	fetcher
	committer
	// batch is what is left of the last poll's records.
	batch    []chunk
	polledAt time.Duration
	// waits counts the polls that found no record, and isWaiting says that the last one hasn't returned.
	waits     int
	isWaiting bool
	// timedOut says that the batch in hand has exceeded max.poll.interval.ms.
	timedOut bool
	// owesHeartbeat says that the batch in hand holds one up.
	owesHeartbeat bool
	// assignsUntil is when it has worked out its last assignment as the leader.
	assignsUntil time.Duration

	frozenUntil, nextRecordTakes time.Duration
	skipsSync                    bool
}

// after plans something for one of the process's threads. They stand still while it is frozen, and, as a
// simplification of its blocked requests, while the coordinator moves.
func (c *consumer) after(d time.Duration, do func()) {
	c.g.After(d, func() {
		switch until := max(c.frozenUntil, c.g.coordinatorBack); {
		case c.stage >= closed:
		case c.g.Now < until:
			c.after(until-c.g.Now, do)
		default:
			do()
		}
	})
}

func (c *consumer) heartbeat() {
	c.owesHeartbeat = c.g.traits.WorkBlocksHeartbeats && len(c.batch) > 0
	if !c.timedOut && !c.owesHeartbeat {
		c.membership.heartbeat()
	}
	c.after(c.membership.findHeartbeatInterval(), c.heartbeat)

	if c.g.traits.HasPollTimer {
		c.watchPollTimer()
	}
}

// watchPollTimer plans the poll timeout, if that is due before the next heartbeat.
func (c *consumer) watchPollTimer() {
	if polledAt, left := c.polledAt, c.polledAt+draw.MaxPollInterval-c.g.Now; !c.timedOut && left < c.membership.findHeartbeatInterval() {
		c.after(left, func() {
			if c.polledAt == polledAt && !c.timedOut {
				c.timeOut()
			}
		})
	}
}

// timeOut loses the partitions. The application doesn't know, and finishes its batch.
func (c *consumer) timeOut() {
	c.timedOut = true
	c.g.noteLoss(c, truth.PollTimeout)
	c.membership.timeOut()
	c.assign(nil)
}

func (c *consumer) poll() {
	c.polledAt, c.timedOut, c.isWaiting = c.g.Now, false, false
	if c.stage == closing {
		if c.g.ClosesSilently {
			c.commit()
		} else {
			c.commitBeforeRevoking(c.listOwned())
		}
		c.after(roundTrip, c.leaveAndExit)
		return
	}
	c.commitInPoll()
	if c.owesHeartbeat {
		c.owesHeartbeat = false
		c.membership.heartbeat()
	}
	c.membership.attend()
	if c.stage >= closed {
		return
	}
	if c.batch = c.takeBatch(); len(c.batch) > 0 {
		c.noteWorkInHand()
		c.work()
		return
	}
	c.isWaiting = true
	c.pollAgain(time.Second - c.g.Now%time.Second + roundTrip) // when producers write next
}

func (c *consumer) pollAgain(d time.Duration) {
	c.waits++
	wait := c.waits
	c.after(d, func() {
		if c.waits == wait {
			c.poll()
		}
	})
}

// wake ends a poll that waits for records.
func (c *consumer) wake() {
	if c.isWaiting {
		c.pollAgain(roundTrip)
	}
}

// work does the next step of the batch.
func (c *consumer) work() {
	if len(c.batch) == 0 {
		c.commitAfterBatch()
		c.poll()
		return
	}
	next, now := c.batch[0], c.g.driver.Conditions
	if c.g.Now < now.DependencyBack {
		c.after(now.DependencyBack-c.g.Now, c.work)
		return
	}
	next.to = min(next.to, next.from+max(1, int64(workStep/now.Work)))
	if bad := now.Poison; bad != nil && next.has(bad) {
		if next.to = bad.Offset; next.from == next.to {
			c.crash(bad.Event)
			return
		}
	}
	takes := time.Duration(next.to-next.from) * now.Work
	if c.nextRecordTakes > 0 {
		next.to, takes, c.nextRecordTakes = next.from+1, c.nextRecordTakes, 0
	}
	c.after(takes, func() {
		c.finish(next)
		c.commitAfterRecord()
		c.work()
	})
}

func (c *consumer) finish(done chunk) {
	c.g.processed[done.partition] = max(c.g.processed[done.partition], done.to)
	if o := c.findOwned(done.partition); o != nil {
		o.done, o.hasWorked = done.to, true
	}
	if c.batch[0].from = done.to; done.to == c.batch[0].to {
		c.batch = c.batch[1:]
	}
}
