package offsetstopic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// fetchBytes is the size of one fetch: 1 MB costs round trips, 10 MB costs
	// 75–120 MB of memory (measured).
	fetchBytes = 2 << 20
	// firstGuess is the assumed size of a record until one was read: commits
	// take 93 B when packed and 140 B when not (measured).
	firstGuess = 120
	// Margin is how far before the window commits matter: an eviction by
	// max.poll.interval.ms (5 min by default) is dated by the last commit before
	// it.
	Margin = 6 * time.Minute
	// PastAfter is the age from which a requested moment is the past, which the
	// admin API does not know.
	PastAfter = 30 * time.Second
)

// tail is the decoded end of one partition of the offsets topic. It grows at both ends and
// never has a hole, so no record is fetched twice.
type tail struct {
	// lock is held by sending to it, so that a question can give up waiting.
	lock chan struct{}
	// askedMS is when a question last read it, in Unix time.
	askedMS atomic.Int64
	tailState
}

type tailState struct {
	d       *offsets.Decoder // nil = nothing was read
	topicID [16]byte
	// ahead is the difference of the clocks that was taken off its records' times.
	ahead time.Duration
	// unwrittenAt is a moment at which no record from hi on was there yet. Unlike syncedAt it
	// follows a clock that is set back.
	unwrittenAt time.Time
	// The offsets in [lo, hi) were read. They hold what was written from since until syncedAt.
	lo, hi          int64
	since, syncedAt time.Time
	atStart         bool // lo is the start of the log
	// perOffset and perNewOffset are the bytes per offset around lo and around hi.
	perOffset, perNewOffset float64
	// Compaction had removed records up to compacted. Commits before forgotten were dropped here.
	compacted, forgotten time.Time
	// grewBack says that a search for an old record has added commits since, which nobody needs.
	grewBack bool
	// missed are the spans between two reads in which compaction came first, oldest first.
	missed       []Span
	transactions transactions
	epochs       epochSpans
}

// missedUntil is the end of the last missed span; zero without one.
func (t *tail) missedUntil() time.Time {
	if len(t.missed) == 0 {
		return time.Time{}
	}
	return t.missed[len(t.missed)-1].To
}

func newTail() *tail { return &tail{lock: make(chan struct{}, 1)} }

func (t *tail) acquire(ctx context.Context) error {
	if t.tryAcquire() { // what is in memory needs no time
		return nil
	}

	select {
	case t.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t *tail) tryAcquire() bool {
	select {
	case t.lock <- struct{}{}:
		return true
	default:
		return false
	}
}

func (t *tail) release() { <-t.lock }

// cursor is a tail that one reader holds.
type cursor struct {
	*tail
	r                 *Reader
	partition, leader int32
	// only are the groups to decode; nil = all.
	only []string
}

// reset starts anew at the end of the log.
func (c *cursor) reset(end int64) {
	d := offsets.NewDecoder(c.only...)
	d.FollowCommits()
	if c.r.commitsOf != nil && c.only == nil {
		d.KeepCommitsOf(c.r.commitsOf...)
	}

	c.tailState = tailState{
		d: d, topicID: c.r.topicID(), ahead: c.r.topic.client.Ahead(), lo: end, hi: end,
		since: c.r.sp.To, syncedAt: c.r.sp.To, unwrittenAt: c.r.sp.To, perOffset: firstGuess, epochs: epochSpans{},
	}
}

// continuesTo says whether the log is still the one that was read: not truncated, not created anew,
// and dated by the same clock.
func (c *cursor) continuesTo(end int64) bool {
	return c.d != nil && c.hi <= end && c.topicID == c.r.topicID() && c.ahead == c.r.topic.client.Ahead()
}

// sync brings the tail up to the end of the window.
func (c *cursor) sync(ctx context.Context) (err error) {
	end := int64(-1)
	if c.r.past {
		if end, err = c.offsetAt(ctx, c.r.sp.To.UnixMilli()); err != nil {
			return err
		}
	}

	if end < 0 { // nothing is as young as that
		if end, err = c.offsetAt(ctx, readkafka.AtEnd); err != nil {
			return err
		}
	}

	if c.continuesTo(end) {
		// The other half is for reading backwards, should the backlog be too long.
		half, cancel := source.HalfOf(ctx)
		defer cancel()

		if c.backlog(end) <= c.r.bytesLeft() {
			if err = c.catchUp(half, end); err == nil || half.Err() == nil || ctx.Err() != nil {
				return err
			}
			if c.isWorthKeeping(end) {
				return c.catchUp(ctx, end)
			}
		}
	}

	c.reset(end)
	return nil
}

// isWorthKeeping reports whether a tail that is slow to catch up holds more than it lacks. If time runs out, the next
// question then goes on from there. One that has been behind for minutes may never catch up.
func (c *cursor) isWorthKeeping(end int64) bool {
	const longestBehind = 3 * time.Minute
	return end-c.hi < c.hi-c.lo && c.r.sp.To.Sub(c.syncedAt) < longestBehind
}

// backlog estimates the bytes between the tail and an offset.
func (t *tail) backlog(end int64) int64 {
	return int64(float64(end-t.hi) * cmp.Or(t.perNewOffset, firstGuess))
}

func (c *cursor) catchUp(ctx context.Context, end int64) error {
	for c.hi < end {
		f, err := c.fetch(ctx, c.hi, fetchBytes)
		if errors.Is(err, kerr.OffsetOutOfRange) {
			c.reset(end)
			return nil
		}

		if err != nil {
			return err
		}
		if f.Next <= c.hi {
			break
		}

		p, err := c.decode([]readkafka.Fetched{f}, c.hi, f.Next, c.r.sp.To)
		if err != nil {
			return err
		}

		if !c.r.past && !p.newest.IsZero() {
			c.r.topic.client.CompareClocks(readkafka.FreshCommits{Broker: c.leader, First: p.oldest.Add(c.ahead), Last: p.newest.Add(c.ahead), After: c.unwrittenAt, By: c.r.now()})
		}

		c.transactions = joinTransactions(c.d, c.transactions, p.transactions)
		c.perNewOffset = float64(f.Bytes) / float64(f.Next-c.hi)
		if c.hi = f.Next; !p.compacted.IsZero() {
			c.missed = append(c.missed, Span{c.syncedAt, timeline.Later(c.missedUntil(), p.compacted)})
		}
	}

	c.syncedAt = timeline.Later(c.syncedAt, c.r.sp.To)
	c.unwrittenAt = c.r.sp.To

	return nil
}

// isBusy reports whether what was read took more than one fetch.
func (t *tail) isBusy() bool { return float64(t.hi-t.lo)*t.perOffset > fetchBytes }

func (c *cursor) covers(from time.Time) bool { return c.atStart || !c.since.After(from) }

// readBackTo reads the newest piece first, so that a limit costs the past and not the present.
func (c *cursor) readBackTo(ctx context.Context, from time.Time) error {
	if c.covers(from) {
		return nil
	}

	start, err := c.offsetAt(ctx, from.UnixMilli())

	// The answer skips what compaction removed. Only the offset before it shows whether it did.
	for err == nil && start >= 0 && c.lo >= start && !c.atStart {
		err = c.readPiece(ctx, max(0, start-1))
	}

	if err == nil {
		c.since = timeline.Earlier(c.since, from)
	}

	return err
}

// readBackWhile reads older pieces while they are needed.
func (c *cursor) readBackWhile(ctx context.Context, needed func() bool) error {
	for !c.atStart && needed() {
		c.grewBack = true
		if err := c.readPiece(ctx, 0); err != nil {
			return err
		}
	}
	return nil
}

// readPiece adds the piece before lo, whole or not at all. It begins at floor or later.
func (c *cursor) readPiece(ctx context.Context, floor int64) error {
	const least, most = 16 << 10, 4 * fetchBytes

	// A little less than a fetch, as the size of a record is an estimate.
	size := 0.9 * float64(min(fetchBytes, max(least, c.r.bytesLeft())))
	lo := max(floor, c.lo-max(1, int64(min(float64(c.lo), size/c.perOffset))))
	var piece []readkafka.Fetched
	var logStart int64
	pos := lo
	bytes := 0

	for pos < c.lo {
		if bytes >= most { // denser than expected: the next call takes a smaller step
			return nil
		}
		if len(piece) == 0 && c.r.bytesLeft() <= 0 {
			return errByteLimit
		}

		f, err := c.fetch(ctx, pos, int32(min(fetchBytes, least+1.02*c.perOffset*float64(c.lo-pos))))
		if logStart = f.Start; errors.Is(err, kerr.OffsetOutOfRange) { // that answer doesn't name the log's start
			if first, failed := c.offsetAt(ctx, readkafka.AtStart); failed == nil && pos < first {
				logStart = first
				lo = min(first, c.lo)
				pos = first
				piece = nil
				continue
			}
		}

		if err != nil {
			return err
		}
		if f.Next <= pos {
			break
		}

		piece = append(piece, f)
		pos = f.Next
		bytes += f.Bytes

		// Where compaction left little, the steps grow.
		c.perOffset = max(c.perOffset/4, float64(bytes)/float64(pos-lo))
	}

	p, err := c.decode(piece, lo, c.lo, c.since)
	if err != nil {
		return err
	}

	if bytes == 0 {
		c.perOffset /= 4
	}

	c.transactions = joinTransactions(c.d, p.transactions, c.transactions)
	c.lo, c.since, c.atStart = lo, timeline.Earlier(c.since, p.oldest), lo <= logStart
	if c.atStart && logStart > 0 { // what came before was deleted
		c.compacted = timeline.Later(c.compacted, p.oldest)
	}

	return nil
}

// decodedPiece is what a piece shows besides its groups.
type decodedPiece struct {
	oldest, newest, compacted time.Time
	transactions              transactions
}

// decode adds the offsets [lo, hi), which end at the moment until.
func (c *cursor) decode(piece []readkafka.Fetched, lo, hi int64, until time.Time) (decodedPiece, error) {
	p := decodedPiece{oldest: until, transactions: transactions{}}
	next := lo
	for _, f := range piece {
		err := f.Visit(next, hi, func(r *readkafka.Record) {
			if p.newest = r.At.Add(-c.ahead).UTC(); next == lo {
				p.oldest = p.newest
			}
			if r.Offset > next {
				p.compacted = p.newest
			}

			next = r.Offset + 1
			c.epochs.add(r.LeaderEpoch, Span{p.newest, p.newest})
			if r.Transactional {
				corrected := *r
				corrected.At = p.newest
				p.transactions.add(c.d, &corrected)
			}

			if !r.Control {
				c.d.Add(offsets.Record{Offset: r.Offset, At: r.At, Key: r.Key, Value: r.Value, Ahead: c.ahead})
			}
		})

		if err != nil {
			c.reset(c.hi) // half a piece would be a hole
			return p, err
		}
	}

	if !p.newest.IsZero() {
		c.r.topic.client.NoteCommit(p.newest.Add(c.ahead), c.r.now())
	}

	if next < hi {
		p.compacted = until
	}

	c.compacted = timeline.Later(c.compacted, p.compacted)
	return p, nil
}

func (c *cursor) fetch(ctx context.Context, offset int64, size int32) (readkafka.Fetched, error) {
	if err := c.r.topic.checkOffsetsAccess(ctx, c.leader); err != nil {
		return readkafka.Fetched{}, err
	}

	got, err := c.r.topic.client.Fetch(ctx, readkafka.FetchSpec{
		Broker: c.leader, Topic: cluster.OffsetsTopic, TopicID: c.topicID, Offsets: map[int32]int64{c.partition: offset}, MaxBytes: size,
	})
	if err != nil {
		return readkafka.Fetched{}, err
	}

	if len(got) == 0 {
		return readkafka.Fetched{}, errors.New("the answer of Fetch lacks the partition")
	}
	if errors.Is(got[0].Err, kerr.TopicAuthorizationFailed) {
		c.r.topic.mayRead.Store(false)
	}

	c.r.countBytes(got[0].Bytes)
	return got[0], got[0].Err
}

func (c *cursor) offsetAt(ctx context.Context, at int64) (int64, error) {
	resp, err := c.r.topic.client.ListOffsets(ctx, c.leader, map[string][]int32{cluster.OffsetsTopic: {c.partition}}, at)
	if err != nil {
		return 0, err
	}

	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return 0, errors.New("the answer of ListOffsets lacks the partition")
	}

	p := resp.Topics[0].Partitions[0]
	if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
		return 0, fmt.Errorf("ListOffsets: %w", err)
	}

	return p.Offset, nil
}
