package watch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// Sample does one round. Run calls it at every tick, and the benches call it without pauses.
func (w *Watcher) Sample(ctx context.Context) {
	timeout := w.poller.roundTimeout()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer w.noteClusterTrouble()
	defer func() {
		if p := recover(); p != nil {
			w.metrics.sweeps.WithLabelValues("failed").Inc()
			w.log.Error("a sweep of the groups panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	wasInterrupted := w.readers.Client.BeginReading(timeout)
	w.poller.followClock(w.readers.Client.SumClockSteps())
	w.FollowClock()

	start := w.cfg.Now()
	swept, err := w.readGroups(ctx, start)

	if wasInterrupted() {
		w.poller.lastFull = time.Time{}
		w.poller.lastLag = time.Time{}
		w.log.Info("a round is dropped: the clock was stepped, or the bot was suspended")

		return
	}

	if ctx.Err() != nil && err != nil {
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}

	w.metrics.countSweep(swept, err, w.cfg.Now().Sub(start))

	// A gap in the watch has to be known before the sweep makes any group a suspect.
	w.followGap(ctx, swept)

	if err != nil {
		w.brokers.logins.logFailedRound(err)

		if !errors.Is(err, context.Canceled) {
			w.noteUnreachable(err)
			w.followOutages(nil, start)
			w.changeLog.noteFailure(err)
		}

		return
	}

	w.applySweep(swept)
	w.noteMemberOffsets(swept)
	w.followOutages(swept, swept.At)
	w.noteEnds(swept)
	w.changeLog.NoteSweep(swept, true)

	w.poller.planLagAfterGap(swept)
	w.sampleBasics(ctx, swept)
	w.dateUnread(ctx, swept)

	leaderMoved := w.follower.Follow(ctx, swept.Topology)
	if leaderMoved {
		w.poller.staleTopo = true
	}

	w.poller.rebalanced = w.follower.ListRebalanced(swept.Topology, start.Add(-2*w.cfg.Interval))
	w.noteRecordedLosses()
}

// readGroups chooses the groups of a round by what is remembered of them, and has them read.
func (w *Watcher) readGroups(ctx context.Context, now time.Time) (*sweep.Sweep, error) {
	round := w.poller.planRound(now)

	want := sweep.Want{Expected: w.listExpected(round.lag)}
	want.Describe = func(group sweep.Listing) bool {
		return round.full || w.poller.hasRebalanced(group.ID) || w.hasChanged(group)
	}

	if round.lag {
		want.Offsets = func(sweep.Listing) bool { return true }
	}

	// A dense round reads the commits between two samples of the lag, because the offsets topic can't be read.
	isDense := round.between && w.samplesDensely(w.poller.topo)
	if isDense {
		inUse := func(group sweep.Listing) bool { return group.State != diagnose.GroupEmpty || w.hasChanged(group) }
		want.Describe = inUse
		want.Offsets = inUse
	}

	brokersChanged := round.between && w.haveBrokersChanged(w.poller.topo)

	swept, err := w.poller.readGroups(ctx, round, want, brokersChanged)
	if err != nil {
		return nil, err
	}

	if isDense {
		w.takeDenseSample(swept)
	}
	if round.full {
		w.caches.countDemand(swept)
	}

	return swept, nil
}

// listExpected lists the groups that a round has to find. A group that is already known to be in no broker's list is
// asked for only by a round that reads the lag.
func (w *Watcher) listExpected(readsLag bool) []sweep.Listing {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.listExpected(readsLag)
}

// hasChanged reports whether a listed group has to be described.
func (w *Watcher) hasChanged(group sweep.Listing) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.hasChanged(group)
}

// haveBrokersChanged reports whether a broker has left or come back since the topology was read.
func (w *Watcher) haveBrokersChanged(topo *cluster.Topology) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.brokers.haveChanged(topo)
}

// samplesDensely reports whether the commits are read in every round. Only the goroutine of the rounds adds or removes
// groups, so counting them needs no lock.
func (w *Watcher) samplesDensely(topo *cluster.Topology) bool {
	return w.follower.IsClosed(topo) && len(w.groups.byID) <= maxDenseGroups
}

func (w *Watcher) takeDenseSample(swept *sweep.Sweep) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.groups.takeDenseSample(swept)
}

// noteMemberOffsets follows each member's offsets, where they stand in for a closed offsets topic.
func (w *Watcher) noteMemberOffsets(swept *sweep.Sweep) {
	if !w.samplesDensely(swept.Topology) {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.groups.noteMemberOffsets(swept, swept.At.Add(-w.follower.Retention()))
}

// followGap updates the last gap in the watch after a round. swept is nil if the round got no metadata.
func (w *Watcher) followGap(ctx context.Context, swept *sweep.Sweep) {
	gap, wasSound := w.poller.trackGap(ctx, swept)
	if wasSound {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.brokers.gap = gap
}

// noteUnreachable notes that no broker answered a round.
func (w *Watcher) noteUnreachable(err error) {
	w.poller.basicsBrokers = nil

	w.mu.Lock()
	defer w.mu.Unlock()

	w.brokers.setBasics(watchedBasics{asked: true})

	failure := readkafka.NewFailure(err, "")
	w.brokers.roundFailed = cmp.Or(readkafka.FindLoginGap(err), diagnose.GapReasonOf(failure.Status))
}

// applySweep takes a sweep into the memory, and judges the groups by it.
func (w *Watcher) applySweep(swept *sweep.Sweep) {
	due := w.noteSweep(swept)
	for i := range due {
		due[i].health = w.measureHealth(due[i])
	}

	w.noteJudgements(due)
}

// noteSweep takes a sweep into the memory, and returns the samples that are still to be judged.
func (w *Watcher) noteSweep(swept *sweep.Sweep) []judgement {
	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	complete := w.brokers.noteSweep(swept, now)
	w.poller.staleTopo = len(w.brokers.failed)+w.brokers.refused > 0

	due, missesGroup := w.groups.noteSweep(swept, complete, now)
	if missesGroup {
		w.poller.staleTopo = true // the group may have moved to a broker that has just come back
	}

	return due
}

// followOutages begins and ends the groups' outages after a round. swept is nil if the round got no metadata.
func (w *Watcher) followOutages(swept *sweep.Sweep, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.brokers.followOutages(swept, w.groups.byID, at)
}

// noteEnds hands a sweep's end offsets to the watch of topics. Only a sweep that has read the lag has any.
func (w *Watcher) noteEnds(swept *sweep.Sweep) {
	if swept.Ends == nil {
		return
	}

	w.noteCommittedTopics(swept)
	w.topics.observe(swept.EndsAt, swept.EndsAsked, swept.Ends)

	if w.cfg.WatchTopics {
		notify(w.topics.sampled)
	}
}

func (w *Watcher) noteCommittedTopics(swept *sweep.Sweep) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.groups.noteCommittedTopics(swept)
}

// sampleBasics samples brokers, partitions, controllers and disks when that is due.
func (w *Watcher) sampleBasics(ctx context.Context, swept *sweep.Sweep) {
	if !w.poller.areBasicsDue(swept) {
		return
	}

	basics, disks := w.poller.readBasics(ctx, swept)

	w.mu.Lock()
	defer w.mu.Unlock()

	w.brokers.setBasics(basics)
	w.brokers.rememberDisks(disks)
}

// dateUnread finds out, once, how long records have waited for each group that had no reader when the watch began.
// Without that, each restart of the bot would bring retired groups back.
func (w *Watcher) dateUnread(ctx context.Context, swept *sweep.Sweep) {
	var undated []*sweep.Group
	// firstPauses are the groups whose pause under way will teach its length, which needs more than a rough date.
	var firstPauses []string

	w.mu.Lock()
	for _, unread := range swept.ListUnread() {
		group := w.groups.byID[unread.ID]
		if group == nil || !group.lastRead.IsZero() || unread.Assigns() {
			continue
		}

		undated = append(undated, unread)
		if learner := w.groups.schedules[unread.ID]; learner != nil && learner.IdleSince.IsZero() {
			firstPauses = append(firstPauses, unread.ID)
		}
	}
	w.mu.Unlock()

	if len(undated) == 0 {
		return
	}

	now := w.cfg.Now()
	waiting := w.readers.Prober.DateWaiting(ctx, swept.Topology, undated, now)

	var toNarrow []*probe.WaitingRecord
	for _, id := range firstPauses {
		toNarrow = append(toNarrow, waiting[id]...)
	}
	w.readers.Prober.CloseIn(ctx, swept.Topology, toNarrow, now)

	w.mu.Lock()
	defer w.mu.Unlock()

	for _, unread := range undated {
		group := w.groups.byID[unread.ID]
		if group != nil && group.lastRead.IsZero() {
			group.lastRead = probe.FindOldest(waiting[unread.ID], now)
		}
	}
}

// noteRecordedLosses makes suspects of the groups that lost a member by the offsets topic. No sample may have listed
// that member: a join that fails leaves one for only a single session timeout.
func (w *Watcher) noteRecordedLosses() {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.groups.noteRecordedLosses(w.poller.rebalanced)
}

// noteClusterTrouble remembers the time if a round ends with something amiss in the cluster itself.
func (w *Watcher) noteClusterTrouble() {
	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	if w.brokers.suspectsCluster(now) {
		w.brokers.lastTrouble = now
	}
}
