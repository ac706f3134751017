package offsetstopic

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

const (
	// DefaultFollowRate is 17 GB a day at most.
	DefaultFollowRate = 200_000
	// followBurst is for how long an unused rate is saved up.
	followBurst = time.Minute
	// forgetEvery is how often old commits are dropped.
	forgetEvery = 2 * time.Minute
	// maxTailMemory bounds all tails of a cluster.
	maxTailMemory = 96 << 20
	// deniedPause spaces fetches that an ACL denies: each is a line in the broker's log.
	deniedPause = time.Hour
)

// Follower keeps the tails of the offsets topic up to date within a rate of bytes, so that
// history is there before compaction removes it. What it leaves out, a question reads itself.
type Follower struct {
	topic *Topic
	log   *slog.Logger
	now   func() time.Time
	rate  int64
	burst time.Duration
	// Tails hold what it and the questions have read. Replace them only while neither reads.
	Tails *Tails
	// MaxMemory bounds them together.
	MaxMemory int
	// window is the longest default window of the runners that read the tails.
	window atomic.Int64

	bytes              *prometheus.CounterVec
	unfollowed, memory prometheus.Gauge

	// These belong to the watcher's goroutine.
	allowance          int64
	filledAt, deniedAt time.Time
	// isCrowded says that the tails fill half of their memory. Of the margin before the window they then keep
	// only each partition's last commits.
	isCrowded bool
	// loggedAhead is the difference of the clocks that the log has last.
	loggedAhead time.Duration
}

// NewFollower prepares a follower that is called once in an interval. rate is in bytes a second; with a negative one
// it reads nothing, and only keeps what questions have read.
func NewFollower(topic *Topic, clusterName string, rate int64, interval time.Duration, now func() time.Time, log *slog.Logger) *Follower {
	opts := func(name, help string) prometheus.Opts {
		return prometheus.Opts{Name: "kafka_oncall_history_" + name, Help: help, ConstLabels: prometheus.Labels{"cluster": clusterName}}
	}

	return &Follower{
		topic: topic, log: log.With("component", "history"), now: now, rate: rate, burst: max(followBurst, interval), Tails: &Tails{}, MaxMemory: maxTailMemory,
		bytes: prometheus.NewCounterVec(prometheus.CounterOpts(opts("fetched_bytes_total",
			"Bytes fetched from __consumer_offsets, by reason: follow or diagnosis.")), []string{"reason"}),
		unfollowed: prometheus.NewGauge(prometheus.GaugeOpts(opts("unfollowed_partitions",
			"Partitions of __consumer_offsets that are read only for a diagnosis: over the rate cap, switched off or failing."))),
		memory: prometheus.NewGauge(prometheus.GaugeOpts(opts("memory_bytes", "Estimated memory of the groups' decoded history."))),
	}
}

// Register adds its metrics to a registry.
func (f *Follower) Register(r prometheus.Registerer) error {
	return errors.Join(r.Register(f.bytes), r.Register(f.unfollowed), r.Register(f.memory))
}

// KeepWindow makes it keep enough for questions about a window of this length.
func (f *Follower) KeepWindow(w time.Duration) { f.window.Store(max(f.window.Load(), int64(w))) }

// Share counts a reader's bytes in the metrics. If the tails reach back far enough, the reader uses them too, and
// takes from recall what the watcher has seen of a group. Call it before the reader's first read.
func (f *Follower) Share(r *Reader, recall func(group string, since time.Time) Sighting) {
	r.counter = f.bytes.WithLabelValues("diagnosis")

	window := r.sp.To.Sub(r.sp.From)
	if r.past || window+Margin >= f.Retention() {
		return
	}

	r.tails = f.Tails
	r.recallSighting = recall
	r.commitsOf = nil
}

// Window is the longest that a diagnosis judges by default.
func (f *Follower) Window() time.Duration { return max(DefaultWindow, time.Duration(f.window.Load())) }

// Retention is for how long commits are kept.
func (f *Follower) Retention() time.Duration {
	return f.Window() + Margin + 2*PastAfter
}

// IsClosed says that the offsets topic is hidden, or that an ACL denies reading it.
func (f *Follower) IsClosed(topo *cluster.Topology) bool {
	return topo.Topics[cluster.OffsetsTopic] == nil || f.now().Sub(f.deniedAt) < deniedPause
}

// Follow does one round. It reports whether a partition has another leader than the topology says.
func (f *Follower) Follow(ctx context.Context, topo *cluster.Topology) (moved bool) {
	now := f.now()
	r := &Reader{topic: f.topic, topo: topo, tails: f.Tails, sp: Span{To: now}, now: f.now, counter: f.bytes.WithLabelValues("follow")}
	info := topo.Topics[cluster.OffsetsTopic]

	if info == nil {
		return false
	}

	f.trim(len(info.Partitions), now)
	unfollowed := len(info.Partitions)
	defer func() { f.unfollowed.Set(float64(unfollowed)) }()

	if f.rate < 0 || f.IsClosed(topo) {
		return false
	}

	earned := func(d time.Duration) int64 { return int64(float64(f.rate) * min(d, f.burst).Seconds()) }
	r.maxBytes = min(earned(f.burst), f.allowance+earned(now.Sub(f.filledAt)))
	f.filledAt = now
	backlogs, moved := f.listBacklogs(ctx, r)

	for _, b := range backlogs {
		if b.bytes > max(0, r.bytesLeft()) {
			break
		}

		err := b.fetchAll(ctx)
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			f.deniedAt = now
			f.log.Info("an ACL denies reading __consumer_offsets: it is not followed")
			break
		}

		if err == nil {
			unfollowed--
		}
	}

	f.allowance = r.bytesLeft()
	if ahead := f.topic.client.Ahead(); ahead != f.loggedAhead {
		f.loggedAhead = ahead
		f.log.Warn("the difference between this machine's clock and the brokers' has changed: ages are corrected by it", "brokers_ahead", ahead.Round(time.Second).String())
	}

	return moved
}

// backlog is what one tail lacks.
type backlog struct {
	*cursor
	end, bytes int64
}

func (b backlog) fetchAll(ctx context.Context) error {
	if !b.tryAcquire() { // a question is reading it
		return nil
	}
	defer b.release()

	if !b.continuesTo(b.end) { // or a question has read past that end meanwhile
		return b.sync(ctx)
	}

	return b.catchUp(ctx, b.end)
}

// listBacklogs sorts the smallest first: one busy group must not cost all others their history.
func (f *Follower) listBacklogs(ctx context.Context, r *Reader) (out []backlog, moved bool) {
	byLeader := map[int32][]int32{}
	for p, part := range r.topo.Topics[cluster.OffsetsTopic].Partitions {
		if part.Leader >= 0 {
			byLeader[part.Leader] = append(byLeader[part.Leader], int32(p))
		}
	}

	ctx, cancel := source.HalfOf(ctx) // a silent broker leaves time for the others
	defer cancel()

	var mu sync.Mutex
	var wg source.Group
	for leader, partitions := range byLeader {
		wg.Go(func() {
			resp, err := f.topic.client.ListOffsets(ctx, leader, map[string][]int32{cluster.OffsetsTopic: partitions}, readkafka.AtEnd)
			if err != nil || len(resp.Topics) == 0 {
				return // counted as unfollowed
			}

			mu.Lock()
			defer mu.Unlock()

			for _, p := range resp.Topics[0].Partitions {
				if moved = moved || p.ErrorCode == kerr.NotLeaderForPartition.Code; p.ErrorCode == 0 {
					out = append(out, measureBacklog(r.newCursor(p.Partition), p.Offset))
				}
			}
		})
	}

	wg.Wait()
	slices.SortFunc(out, func(a, b backlog) int { return cmp.Compare(a.bytes, b.bytes) })

	return out, moved
}

func measureBacklog(c *cursor, end int64) backlog {
	b := backlog{cursor: c, end: end}
	if c.tryAcquire() {
		defer c.release()
		if c.d == nil {
			c.reset(end)
		}
		b.bytes = c.backlog(end)
	}

	return b
}

// trim drops old commits, tails that nobody has read for long, and while there is too much those that
// questions have needed least lately. The next question reads a dropped tail anew.
func (f *Follower) trim(partitions int, now time.Time) {
	type sized struct {
		*tail
		partition, bytes int
		askedMS          int64
	}

	all, total, keepFrom := make([]sized, partitions), 0, now.Add(-f.Retention())
	if f.isCrowded {
		keepFrom = keepFrom.Add(Margin - paceMargin)
	}

	for p := range all {
		t := f.Tails.get(int32(p))
		all[p] = sized{t, p, t.trim(keepFrom), t.askedMS.Load()}
		total += all[p].bytes
	}

	f.isCrowded = total > f.MaxMemory/2
	slices.SortFunc(all, func(a, b sized) int { return cmp.Or(cmp.Compare(a.askedMS, b.askedMS), b.bytes-a.bytes) })
	for _, t := range all {
		if total > f.MaxMemory && t.bytes > 0 && t.tryAcquire() {
			f.log.Warn("the groups' history exceeds its memory: one partition is dropped, and read again when needed", "partition", t.partition, "bytes", t.bytes)
			t.tailState = tailState{}
			total -= t.bytes
			t.release()
		}
	}

	f.memory.Set(float64(total))
}

// trim drops what is older than a moment, and returns the size of the rest.
func (t *tail) trim(before time.Time) int {
	if !t.tryAcquire() {
		return 0
	}
	defer t.release()

	if t.d == nil || t.syncedAt.Before(before) || t.d.Stats().Dropped > 0 {
		t.tailState = tailState{}
		return 0
	}

	if before.Sub(t.forgotten) >= forgetEvery || t.grewBack {
		t.d.Forget(before)
		t.forgotten = before
		t.grewBack = false
		t.missed = slices.DeleteFunc(t.missed, func(s Span) bool { return s.To.Before(before) })
		maps.DeleteFunc(t.transactions, func(_ int64, p *producerEnds) bool { return len(p.open) == 0 && p.first.at.Before(before) })
	}

	return t.d.Size()
}

// ListRebalanced finds the groups with a membership record after a moment, each with the last one
// that dropped a member or only repeated those before it, if any did. What is over between two lists of the groups shows only here.
func (f *Follower) ListRebalanced(topo *cluster.Topology, since time.Time) map[string]time.Time {
	out := map[string]time.Time{}
	if info := topo.Topics[cluster.OffsetsTopic]; info != nil {
		for p := range info.Partitions {
			t := f.Tails.get(int32(p))
			if !t.tryAcquire() { // a question is reading it; the next round looks back far enough
				continue
			}

			if t.d != nil {
				for _, id := range t.d.Changed(since) {
					out[id] = findLastDisruption(t.d, id, since)
				}
			}

			t.release()
		}
	}

	return out
}
