package watch

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Suspects returns what stands out in the latest samples.
func (w *Watcher) Suspects() Suspicion {
	w.FollowClock()
	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	return Suspicion{
		Since:          w.groups.began,
		Groups:         w.groups.listSuspects(w.connectors.sinks, w.diversions.groups, w.follower.Window(), now),
		Cluster:        w.brokers.suspectsCluster(now),
		ClusterChanged: w.brokers.basicsChanged,
	}
}

// Coverage accounts for every group and broker that the watcher knows of, by its samples.
func (w *Watcher) Coverage() diagnose.Coverage {
	w.FollowClock()
	now := w.cfg.Now()

	w.mu.Lock()
	defer w.mu.Unlock()

	report := diagnose.Coverage{
		At:      now,
		Connect: diagnose.CoverageGap{Reason: w.connectors.gap, Since: w.connectors.answered},
	}
	w.groups.addCoverage(&report)
	w.brokers.addCoverage(&report)

	return report
}

// TakeEpisodes hands over the groups' episodes since the last call: their losses, rebalances and stalls.
func (w *Watcher) TakeEpisodes() []ledger.Episode {
	w.mu.Lock()
	defer w.mu.Unlock()

	taken := w.groups.episodes.sorted()
	clear(w.groups.episodes)

	return taken
}

// TakeSchedules hands over the schedules that changed since the last call, to be stored.
func (w *Watcher) TakeSchedules() (changed []ledger.Schedule) {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.takeSchedules()
}

// RestoreSchedules takes back the stored schedules of its cluster.
func (w *Watcher) RestoreSchedules(schedules []ledger.Schedule) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.groups.restoreSchedules(schedules)

	// A coordinator may have failed before this start, and then no list has its groups.
	if sweeper := w.poller.sweeper; sweeper != nil {
		sweeper.CheckCoordinators(slices.Collect(maps.Keys(w.groups.schedules)))
	}
}

// NoteLostMember takes what a diagnosis has found: a member was evicted, or only fell silent before it was dropped.
func (w *Watcher) NoteLostMember(group string, at time.Time, wasEvicted bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.groups.noteLostMember(group, at, wasEvicted)
}

// NoteOutage takes that a diagnosis has found a group in an outage, with no cause beyond its own wait.
func (w *Watcher) NoteOutage(group string, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if learner := w.groups.schedules[group]; learner != nil {
		learner.outageAt = at
	}
}

// NoteAttended takes that somebody has acknowledged a group's trouble, which began at a moment, or done a step against it.
func (w *Watcher) NoteAttended(group string, since time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if learner := w.groups.schedules[group]; learner != nil {
		learner.noteAttended(since, w.cfg.Now())
	}
}

// ListGuesses returns the groups whose waits mention nobody because of a guess.
func (w *Watcher) ListGuesses() []ledger.Guess {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.groups.listGuesses(w.cfg.Now())
}

// LastRead returns when a group was last seen with a member, or to commit. It is zero for one that never was.
func (w *Watcher) LastRead(group string) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()

	if known := w.groups.byID[group]; known != nil {
		return known.lastRead
	}

	return time.Time{}
}
