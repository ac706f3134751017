package model

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// autoCommitInterval is the default of auto.commit.interval.ms.
	autoCommitInterval = 5 * time.Second
	// batchCommitGap thins the commits of a consumer that finishes many batches a second, which would be millions.
	batchCommitGap = 900 * time.Millisecond
)

// committer is what a consumer knows of its commits.
type committer struct {
	// triedAt is when it last tried to commit.
	triedAt time.Duration
	// producerID is set for one that commits in transactions.
	producerID int64
	// silentSince is when it took work in hand that it hasn't committed, and 0 without any.
	silentSince time.Duration
}

func (c *consumer) startCommitting() {
	c.triedAt = c.g.Now
	if c.g.Commits == draw.InTransactions {
		c.producerID = 1 + c.g.random.Int64N(1<<40)
	}
	if c.commitsInBackground() {
		c.after(autoCommitInterval, c.commitInBackground)
	}
}

// commitInBackground is librdkafka's timer. It goes on during a batch, whose records the application stores one by one.
func (c *consumer) commitInBackground() {
	c.commit()
	c.after(autoCommitInterval, c.commitInBackground)
}

func (c *consumer) commitInPoll() {
	switch since := c.g.Now - c.triedAt; c.g.Commits {
	case draw.AutoCommit:
		if !c.commitsInBackground() && since >= autoCommitInterval {
			c.commit()
		}
	case draw.EveryMinute:
		if since >= time.Minute {
			c.commit()
		}
	case draw.AfterEachBatch, draw.AfterEachRecord, draw.InTransactions:
	}
}

func (c *consumer) commitAfterBatch() {
	if c.g.Commits == draw.AfterEachBatch || c.g.Commits == draw.InTransactions {
		c.commitUnlessJustDone()
	}
}

// commitAfterRecord fails after a poll timeout, and its exception ends the batch.
func (c *consumer) commitAfterRecord() {
	switch {
	case c.g.Commits != draw.AfterEachRecord:
	case c.timedOut:
		c.batch = nil
	default:
		c.commitUnlessJustDone()
	}
}

func (c *consumer) commitUnlessJustDone() {
	if c.g.Now-c.triedAt >= batchCommitGap || !c.hasMoreToRead() {
		c.commit()
	}
}

func (c *consumer) hasMoreToRead() bool {
	for _, o := range c.owned {
		if c.countFetchable(o) > 0 {
			return true
		}
	}
	return len(c.fetched) > 0
}

func (c *consumer) commitsInBackground() bool {
	return c.g.Commits == draw.AutoCommit && c.g.Client == draw.Librdkafka
}

// commitBeforeRevoking is the one time that librdkafka repeats an offset: its automatic commit names each partition
// that it gives up and has worked on.
func (c *consumer) commitBeforeRevoking(partitions []int32) {
	c.commitRepeating(func(o *ownedPartition) bool {
		return c.commitsInBackground() && o.hasWorked && slices.Contains(partitions, o.number)
	})
}

func (c *consumer) commit() { c.commitRepeating(func(*ownedPartition) bool { return false }) }

// commitRepeating sends what has been processed. A transaction names only the partitions that it has read, in any client,
// and so does a record's own commit.
func (c *consumer) commitRepeating(isRepeated func(*ownedPartition) bool) {
	g, wrote := c.g, false
	if c.triedAt = g.Now; !c.membership.mayCommit() {
		return
	}
	repeats := g.Client == draw.Java && c.producerID == 0 && g.Commits != draw.AfterEachRecord
	for _, o := range c.owned {
		if o.done == o.committed && !repeats && !isRepeated(o) {
			continue
		}
		if p := &g.trace.Partitions[o.number]; len(p.Commits) == 0 || o.done != g.committed[o.number] {
			p.Commits = append(p.Commits, trace.Commit{At: g.Now, Offset: o.done})
		}
		g.write(trace.Record{Kind: trace.OffsetCommit, Partition: o.number, Offset: o.done, Producer: c.producerID})
		o.committed, g.committed[o.number], wrote = o.done, o.done, true
	}
	if !wrote {
		return
	}
	if c.producerID != 0 {
		g.write(trace.Record{Kind: trace.CommitMarker, Producer: c.producerID})
	}
	g.truth.CommitTimes = append(g.truth.CommitTimes, g.Now)
	if c.endSilence(); len(c.batch) > 0 {
		c.noteWorkInHand()
	}
}

func (c *consumer) noteWorkInHand() {
	if c.silentSince == 0 {
		c.silentSince = c.g.Now
	}
}

func (c *consumer) endSilence() {
	if c.silentSince > 0 && c.g.Now-c.silentSince > time.Minute {
		c.g.truth.Silences = append(c.g.truth.Silences, truth.Span{From: c.silentSince, To: c.g.Now})
	}
	c.silentSince = 0
}
