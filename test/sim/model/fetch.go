package model

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/driver"
)

const (
	// fetchRecords is how many records fit into max.partition.fetch.bytes, at 500 bytes each.
	fetchRecords = 2000
	// writtenRecords is how many of a burst are written at once. A client that always has a fetch waiting gets them so,
	// in turn with those of other partitions.
	writtenRecords = 500
	// queuedRecords is the default of librdkafka's queued.min.messages.
	queuedRecords = 100_000
)

// fetcher is what a consumer knows of its partitions.
type fetcher struct {
	owned []*ownedPartition
	// fetched are the records that no poll has returned yet.
	fetched []chunk
	// turn is the partition with which the next batch begins.
	turn int
	// assignedAt is when its partitions last changed, which empties librdkafka's queue.
	assignedAt time.Duration
}

// ownedPartition has the offsets up to which a consumer has fetched, processed and committed.
type ownedPartition struct {
	number                   int32
	fetched, done, committed int64
	// hasWorked says that it has processed a record since it got the partition.
	hasWorked bool
}

// chunk is the records of a partition from an offset up to, and without, another.
type chunk struct {
	partition int32
	from, to  int64
}

func (ch chunk) has(r *driver.BadRecord) bool {
	return int(ch.partition) == r.Partition && ch.from <= r.Offset && r.Offset < ch.to
}

func (f *fetcher) findOwned(partition int32) *ownedPartition {
	for _, o := range f.owned {
		if o.number == partition {
			return o
		}
	}
	return nil
}

func (f *fetcher) listOwned() (partitions []int32) {
	for _, o := range f.owned {
		partitions = append(partitions, o.number)
	}
	return partitions
}

// assign keeps its place in the partitions that stay, and begins the new ones at their committed offsets.
func (c *consumer) assign(partitions []int32) {
	var owned []*ownedPartition
	for _, p := range partitions {
		o := c.findOwned(p)
		if at := c.g.committed[p]; o == nil {
			o = &ownedPartition{number: p, fetched: at, done: at, committed: at}
		}
		owned = append(owned, o)
	}
	c.owned, c.assignedAt = owned, c.g.Now
	c.fetched = slices.DeleteFunc(c.fetched, func(ch chunk) bool { return !slices.Contains(partitions, ch.partition) })
}

// countFetchable is 0 for a partition whose leader is away.
func (c *consumer) countFetchable(o *ownedPartition) int64 {
	g := c.g
	end := g.truth.Partitions[o.number].Written.At(g.Now)
	if bad := g.driver.Blocked; bad != nil && bad.Partition == int(o.number) {
		end = min(end, bad.Offset)
	}
	if end <= o.fetched {
		return 0
	}
	if leader := g.cluster.FindLeader(g.trace.Partitions[o.number].Replicas, g.Now); leader < 0 || !g.cluster.Answers(leader, g.Now) {
		return 0
	}
	return end - o.fetched
}

// findQueueHead returns when the first record of librdkafka's queue was fetched. It fetches ahead into one queue for
// all partitions, so it hands out records in the order of their arrival, until the queue is full.
func (c *consumer) findQueueHead() time.Duration {
	head, waiting := c.g.Now, int64(0)
	for _, o := range c.owned {
		if n := c.countFetchable(o); n > 0 {
			head, waiting = min(head, c.g.Now-c.g.truth.Partitions[o.number].MeasureAge(o.fetched, c.g.Now)), waiting+n
		}
	}
	if waiting > queuedRecords {
		return c.g.Now
	}
	return max(head, c.assignedAt)
}

// fetch takes up to most records of each partition that had some at a moment, until it has total.
func (c *consumer) fetch(most, total int64, asOf time.Duration) {
	first := c.turn
	for i := range c.owned {
		at := (first + i) % len(c.owned)
		o := c.owned[at]
		if n := min(c.countFetchable(o), c.g.truth.Partitions[o.number].Written.At(asOf)-o.fetched, most, total); n > 0 {
			c.fetched = append(c.fetched, chunk{o.number, o.fetched, o.fetched + n})
			o.fetched, total, c.turn = o.fetched+n, total-n, at+1
		}
	}
}

// takeBatch returns the records of one poll.
func (c *consumer) takeBatch() (batch []chunk) {
	room := int64(c.g.driver.Batch)
	for room > 0 && len(c.owned) > 0 {
		switch {
		case len(c.fetched) > 0:
		case c.g.Order == draw.InTurn:
			c.fetch(int64(max(1, c.g.driver.Batch/len(c.owned))), room, c.g.Now)
		case c.g.Client == draw.Librdkafka:
			c.fetch(writtenRecords, writtenRecords*int64(len(c.owned)), c.findQueueHead())
		default:
			c.fetch(fetchRecords, fetchRecords*int64(len(c.owned)), c.g.Now)
		}
		if len(c.fetched) == 0 {
			break
		}
		next := c.fetched[0]
		next.to = min(next.to, next.from+room)
		if c.fetched[0].from = next.to; next.to == c.fetched[0].to {
			c.fetched = c.fetched[1:]
		}
		batch, room = append(batch, next), room-(next.to-next.from)
	}
	return batch
}
