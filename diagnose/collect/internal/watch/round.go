package watch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// Look does one round. Run calls it; the benches do without its pauses.
func (w *Watcher) Look(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, w.poller.limitRound())
	defer cancel()
	defer w.noteStir()
	defer func() {
		if p := recover(); p != nil {
			w.metrics.sweeps.WithLabelValues("failed").Inc()
			w.log.Error("a sweep of the groups panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	start := w.cfg.Now()
	s, err := w.readGroups(ctx, start)
	if ctx.Err() != nil && err != nil {
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}

	w.metrics.swept(s, err, w.cfg.Now().Sub(start))
	w.followGap(ctx, s) // before the sweep makes suspects

	if err != nil {
		w.brokers.logins.logFailedRound(err)
		if !errors.Is(err, context.Canceled) {
			w.noKafka(err)
			w.followOutages(nil, start)
			w.journal.noteFailure(err)
		}

		return
	}

	w.applySweep(s)
	w.followOutages(s, s.At)
	w.noteEnds(s)
	w.journal.NoteSweep(s, true)

	w.poller.planLagAfterGap(s)
	w.lookAtBasics(ctx, s)
	w.dateUnread(ctx, s)

	if w.follower.Follow(ctx, s.Topology) {
		w.poller.staleTopo = true
	}

	w.poller.rebalanced = w.follower.ListRebalanced(s.Topology, start.Add(-2*w.cfg.Interval))
	w.noteDrops()
}

// readGroups chooses the groups of a round by what is remembered of them, and has them read.
func (w *Watcher) readGroups(ctx context.Context, now time.Time) (*sweep.Sweep, error) {
	round := w.poller.planRound(now)

	want := sweep.Want{Expected: w.listExpected(round.lag)}
	want.Describe = func(g sweep.Listing) bool {
		return round.full || w.poller.hasRebalanced(g.ID) || w.hasChanged(g)
	}

	if round.lag {
		want.Offsets = func(sweep.Listing) bool { return true }
	}

	// Only this goroutine adds or removes groups, so counting them needs no lock.
	isDense := round.between && w.follower.IsClosed(w.poller.topo) && len(w.groups.byID) <= maxDenseGroups
	if isDense {
		inUse := func(g sweep.Listing) bool { return g.State != groupstate.Empty || w.hasChanged(g) }
		want.Describe = inUse
		want.Offsets = inUse
	}

	brokersChanged := round.between && w.haveBrokersChanged(w.poller.topo)
	s, err := w.poller.readGroups(ctx, round, want, brokersChanged)
	if err != nil {
		return nil, err
	}

	if isDense {
		w.keepDensePoints(s)
	}

	return s, nil
}

// listExpected lists the groups that a round has to find. Those that are already known not to be listed wait for one
// that reads the lag.
func (w *Watcher) listExpected(readsLag bool) []sweep.Listing {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.groups.listExpected(readsLag)
}

// hasChanged says whether a listed group has to be described.
func (w *Watcher) hasChanged(g sweep.Listing) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.groups.hasChanged(g)
}

// haveBrokersChanged reports whether a broker has left or come back since the topology was read.
func (w *Watcher) haveBrokersChanged(topo *cluster.Topology) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.brokers.haveChanged(topo)
}

// keepDensePoints takes the commits out of a sweep between two of the lag. Those stand in for a closed
// offsets topic, and only time a stall and a lost member's silence.
func (w *Watcher) keepDensePoints(s *sweep.Sweep) {
	s.Ends = nil

	w.mu.Lock()
	defer w.mu.Unlock()
	w.groups.addDense(s, s.At.Add(-w.follower.Retention()))
}

// followGap takes in a round, whose sweep is nil if it got no metadata.
func (w *Watcher) followGap(ctx context.Context, s *sweep.Sweep) {
	gap, wasSound := w.poller.trackGap(ctx, s)
	if wasSound {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.brokers.gap = gap
}

// noKafka notes that nobody answered.
func (w *Watcher) noKafka(err error) {
	w.poller.basicsOf = nil
	w.mu.Lock()
	defer w.mu.Unlock()
	w.brokers.setBasics(watchedBasics{asked: true})
	w.brokers.roundFailed = cmp.Or(outcome.FindLoginGap(err), coverage.ReasonOf(outcome.KafkaFailure(err, "").Status))
}

// applySweep takes a sweep into the memory.
func (w *Watcher) applySweep(s *sweep.Sweep) {
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()

	complete := w.brokers.noteSweep(s, now)
	w.poller.staleTopo = len(w.brokers.failed) > 0

	if missesGroup := w.groups.noteSweep(s, complete, now); missesGroup {
		w.poller.staleTopo = true // it may have moved to a broker that has just come back
	}
}

// followOutages takes in a round, whose sweep is nil if it got no metadata.
func (w *Watcher) followOutages(s *sweep.Sweep, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.brokers.followOutages(s, w.groups.byID, at)
}

// noteEnds takes in a sweep that has read the lag.
func (w *Watcher) noteEnds(s *sweep.Sweep) {
	if s.Ends == nil {
		return
	}

	w.noteCommittedTopics(s)
	if w.topics.observe(s.EndsAt, s.EndsAsked, s.Ends); !w.cfg.WatchTopics {
		return
	}

	select {
	case w.topics.sampled <- struct{}{}:
	default:
	}
}

func (w *Watcher) noteCommittedTopics(s *sweep.Sweep) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.groups.noteCommittedTopics(s)
}

// lookAtBasics samples brokers, partitions, controllers and disks when that is due.
func (w *Watcher) lookAtBasics(ctx context.Context, s *sweep.Sweep) {
	if !w.poller.areBasicsDue(s) {
		return
	}

	basics, disks := w.poller.readBasics(ctx, s)

	w.mu.Lock()
	defer w.mu.Unlock()

	w.brokers.setBasics(basics)
	w.brokers.rememberDisks(disks)
}

// dateUnread finds out once how long a group has been waiting that was without a
// reader when the watch began: else each restart of the bot would bring retired
// groups back.
func (w *Watcher) dateUnread(ctx context.Context, s *sweep.Sweep) {
	var unknown []*sweep.Group
	w.mu.Lock()
	for _, g := range s.ListUnread() {
		if r := w.groups.byID[g.ID]; r != nil && r.lastRead.IsZero() && !g.Assigns() {
			unknown = append(unknown, g)
		}
	}

	w.mu.Unlock()
	if len(unknown) == 0 {
		return
	}

	now := w.cfg.Now()
	found := w.readers.Prober.DateWaiting(ctx, s.Topology, unknown, now)
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, g := range unknown {
		if r := w.groups.byID[g.ID]; r != nil && r.lastRead.IsZero() {
			r.lastRead = probe.FindOldest(found[g.ID], now)
		}
	}
}

// noteDrops makes suspects of groups that lost a member which no sample has listed: a join
// that fails leaves one for a single session timeout.
func (w *Watcher) noteDrops() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.groups.noteDrops(w.poller.rebalanced)
}

// noteStir ends a round.
func (w *Watcher) noteStir() {
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.brokers.suspectsCluster(now) {
		w.brokers.lastTrouble = now
	}
}
