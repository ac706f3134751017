package offsetstopic

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// partitionsAtOnce bounds the partitions that one question reads at the same time.
const partitionsAtOnce = 3

var errByteLimit = errors.New("the byte limit was reached")

// Tails are the tails of the offsets topic by partition. A server's questions share them.
type Tails struct {
	mu sync.Mutex
	of map[int32]*tail
}

func (ts *Tails) get(partition int32) *tail {
	ts.mu.Lock()
	defer ts.mu.Unlock()

	if ts.of == nil {
		ts.of = map[int32]*tail{}
	}
	if ts.of[partition] == nil {
		ts.of[partition] = newTail()
	}

	return ts.of[partition]
}

// Reader reads the offsets topic for one question, within one limit of bytes.
type Reader struct {
	topic *Topic
	topo  *cluster.Topology
	tails *Tails
	// recallSighting is the watcher's; nil where the tails are not its own.
	recallSighting func(group string, since time.Time) Sighting
	sp             Span
	past           bool
	now            func() time.Time
	// commitsOf are the groups whose commits are decoded; nil = all.
	commitsOf []string

	maxBytes int64
	bytes    atomic.Int64
	progress func(bytes int64)  // may be nil
	counter  prometheus.Counter // may be nil
	// synced has the time at which each decoder was brought up to the end of the window.
	synced sync.Map
}

// ReaderConfig is what one question asks of the offsets topic.
type ReaderConfig struct {
	Topology *cluster.Topology
	// Window is the span that is judged.
	Window Span
	// Past says that it ended a while ago, so that the log's end isn't its end.
	Past bool
	// CommitsOf are the groups whose commits are decoded; nil = all.
	CommitsOf []string
	// MaxBytes bounds all fetches together.
	MaxBytes int64
	// Progress may be nil. It is told the bytes fetched so far, from several goroutines.
	Progress func(bytes int64)
	Now      func() time.Time
}

// NewReader returns a reader that starts with nothing in memory.
func (t *Topic) NewReader(cfg ReaderConfig) *Reader {
	return &Reader{
		topic:     t,
		topo:      cfg.Topology,
		tails:     &Tails{},
		sp:        cfg.Window,
		past:      cfg.Past,
		now:       cfg.Now,
		commitsOf: cfg.CommitsOf,
		maxBytes:  cfg.MaxBytes,
		progress:  cfg.Progress,
	}
}

func (r *Reader) topicID() [16]byte { return r.topo.Topics[cluster.OffsetsTopic].ID }

func (r *Reader) bytesLeft() int64 { return r.maxBytes - r.bytes.Load() }

func (r *Reader) countBytes(n int) {
	total := r.bytes.Add(int64(n))
	if r.progress != nil {
		r.progress(total)
	}
	if r.counter != nil {
		r.counter.Add(float64(n))
	}
}

func (r *Reader) newCursor(partition int32) *cursor {
	return &cursor{tail: r.tails.get(partition), r: r, partition: partition, leader: r.topo.Topics[cluster.OffsetsTopic].Partitions[partition].Leader}
}

// read has each partition read by readWindow, and then further back while needed. groups names the
// partitions, each with the groups that matter there (nil = all). use gets one partition at a
// time, with the error that ended its reading.
func (r *Reader) read(ctx context.Context, groups map[int32][]string, readWindow func(context.Context, *cursor) error, needed func(*cursor) bool, use func(*cursor, error)) {
	if deadline, ok := ctx.Deadline(); ok { // the rest is for sources that depend on the history
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)*2/3)
		defer cancel()
	}

	var mu sync.Mutex
	var later []int32

	// A search for an old record must not use up the limits before every partition has its window.
	visit := func(p int32, searches bool) {
		c := r.newCursor(p)
		err := c.open(ctx)
		defer c.tail.release()

		extend := func() {
			if err == nil {
				err = readWindow(ctx, c)
			}
			if err == nil && searches {
				err = c.readBackWhile(ctx, func() bool { return needed(c) })
			}
		}

		if extend(); err == nil && c.d.Stats().Dropped > 0 && groups[p] != nil { // too many groups for one decoder
			c.tail = newTail()
			c.only = groups[p]
			searches = true
			err = c.open(ctx)
			extend()
		}

		mu.Lock()
		defer mu.Unlock()

		if err == nil && !searches && !c.atStart && needed(c) {
			later = append(later, p)
			return
		}

		use(c, err)
	}

	forEachPartition(slices.Sorted(maps.Keys(groups)), func(p int32) { visit(p, false) })
	forEachPartition(later, func(p int32) { visit(p, true) })
}

// windowFrom reads back to a moment.
func windowFrom(from time.Time) func(context.Context, *cursor) error {
	return func(ctx context.Context, c *cursor) error { return c.readBackTo(ctx, from) }
}

// open locks the tail and brings it up to date. After an error the cursor holds an empty tail:
// one that lacks its newest records would show every group as silent.
func (c *cursor) open(ctx context.Context) error {
	c.askedMS.Store(c.r.now().UnixMilli())
	err := c.acquire(ctx)
	if err == nil {
		err = c.syncOrRelease(ctx)
	}

	if err != nil {
		c.tail = newTail()
		c.tryAcquire()
		c.reset(0)
	}

	c.d.NameTopics(c.r.topo.TopicNames)
	return err
}

func (c *cursor) syncOrRelease(ctx context.Context) error {
	_, synced := c.r.synced.Load(c.d)
	if synced {
		return nil
	}
	defer func() {
		if !synced { // also after a panic
			c.release()
		}
	}()

	err := c.sync(ctx)
	if synced = err == nil; synced {
		c.r.synced.Store(c.d, c.r.now())
	}

	return err
}

func forEachPartition(partitions []int32, do func(int32)) {
	var wg source.Group
	slots := make(chan struct{}, partitionsAtOnce)
	for _, p := range partitions {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			do(p)
		})
	}

	wg.Wait()
}
