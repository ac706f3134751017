package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A long batch explains why one busy group stops committing, but not why several do at the same moment. Only groups
// that have paused together before, as under a nightly load, keep that excuse.

const (
	// commonStopSize is how many groups make a stop a common one. Two may stop together by chance.
	commonStopSize = 3
	// commonPauseKept outlasts the time between two weekly loads.
	commonPauseKept = 8 * 24 * time.Hour
)

// commonStop is a group's part in a stop of several. It lasts until that group commits again, whatever the others do.
type commonStop struct {
	// since is the last sample at which the group was still committing steadily.
	since  time.Time
	others int
}

// noteCommonStops finds the groups of a round that have stopped together, and those that have gone on since.
func (gs *watchedGroups) noteCommonStops(judgements []judgement) {
	interval := gs.cfg.lagSampleInterval()
	var stopped []*watchedGroup
	var stopsMS []int64

	for _, judged := range judgements {
		group := judged.group

		switch {
		case group.hasMembers() && group.stalledAfterStreak(interval):
			stopped = append(stopped, group)
			stopsMS = append(stopsMS, group.steady.untilMS)
		case group.steady.streak > 0:
			gs.endCommonStop(group, judged.sample.Lag.At)
		}
	}

	slices.Sort(stopsMS)

	// One moment can fall before a sample for some groups, and after it for others.
	withinMS := (interval * 3 / 2).Milliseconds()

	for _, group := range stopped {
		first, _ := slices.BinarySearch(stopsMS, group.steady.untilMS-withinMS)
		end, _ := slices.BinarySearch(stopsMS, group.steady.untilMS+withinMS)

		if together := end - first; together >= commonStopSize {
			others := max(together-1, gs.commonStops[group.id].others)
			gs.commonStops[group.id] = commonStop{since: time.UnixMilli(group.steady.untilMS), others: others}
		}
	}
}

// stalledAfterStreak reports whether offsets rest that had moved steadily until then.
func (g *watchedGroup) stalledAfterStreak(interval time.Duration) bool {
	if g.health == nil || g.steady.streak > 0 {
		return false
	}

	stall, rests := g.health.Sign(diagnose.SignStalled)

	return rests && g.steady.endedRightBefore(stall.Since, interval)
}

// endCommonStop learns that a group pauses with others, if its members went on in the time that a batch may take.
// A stop that ends with a restart, or with a broker's return, teaches nothing.
func (gs *watchedGroups) endCommonStop(group *watchedGroup, now time.Time) {
	stop, hadStopped := gs.commonStops[group.id]
	if !hadStopped {
		return
	}

	delete(gs.commonStops, group.id)

	hasOtherCause := !group.disruptedAt.Before(stop.since) || gs.brokers.basicsChanged.After(stop.since)
	wasPause := now.Sub(stop.since) <= timeline.LongestPollLimit && !hasOtherCause

	if learner := gs.schedules[group.id]; learner != nil && wasPause {
		learner.PausedWithOthers = now
		learner.changed = true
	}
}

// countStoppedWith returns [diagnose.Group.StoppedWith] for a moment.
func (gs *watchedGroups) countStoppedWith(id string, at time.Time) int {
	stop := gs.commonStops[id]
	learner := gs.schedules[id]

	isScheduled := learner != nil && at.Sub(learner.PausedWithOthers) < commonPauseKept
	if isScheduled || at.Before(stop.since) {
		return 0
	}

	return stop.others
}
