package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Samples alone may call a group stopped only where the offsets topic could not excuse it: they have seen it commit
// steadily until it stopped, and have watched long enough to tell it from a job.

const (
	// steadySamples is how many samples of the lag in a row show that a group usually commits often.
	steadySamples = 3
	// idleLag is a lag that may rest for ever: it is what transaction markers leave.
	idleLag = 10
)

// steadiness is what the samples show of a group's commits before it stopped.
type steadiness struct {
	// streak counts the latest samples in a row before each of which the group committed wherever records waited.
	streak int32
	// stoppedAfterStreak says that the group's present stop came right after a streak of steadySamples. A sign is
	// dated only within the window, so this is decided once.
	stoppedAfterStreak bool
	// untilMS is the last sample of such a streak.
	untilMS int64
	// commits are those of the last sample, kept only while that shows the group stopped. A pointer keeps all other
	// groups small.
	commits *[]sweep.Commit
}

// noteSteadiness takes in a sample of the lag. The group's health must have been measured from that sample first.
func (g *watchedGroup) noteSteadiness(sample *sweep.Group, previous lagSample, interval time.Duration) {
	steady := &g.steady
	now := sample.Lag.At

	letsRecordsWait := func(commit sweep.Commit) bool {
		since, rests := g.rests.findStart(commit.TopicPartition, commit.Offset)
		return rests && since.Before(now) && commit.End-commit.Offset > idleLag
	}

	moved := g.hasMembers() && previous.atMS != 0 && sample.Lag.CommittedTotal > previous.committed

	switch {
	case !moved:
		steady.streak = 0
	case g.health != nil && slices.ContainsFunc(sample.Commits, letsRecordsWait):
		steady.streak = 0
	case steady.streak+1 < steadySamples:
		steady.streak++
	default:
		steady.untilMS = now.UnixMilli()
	}

	isUrgent := g.health != nil && g.health.Urgency == diagnose.ActNow
	if len(sample.Commits) == 0 || !isUrgent {
		steady.commits = nil
		steady.stoppedAfterStreak = false

		return
	}

	steady.commits = new(sample.Commits)

	if !steady.stoppedAfterStreak {
		steady.stoppedAfterStreak = steady.endedRightBefore(g.health.Signs[0].Since, interval)
	}
}

// endedRightBefore reports whether the group committed steadily until a stop. The last commit falls between the last
// steady sample and the next. A partition that had no lag then rests from the sample after that.
func (s steadiness) endedRightBefore(stop time.Time, interval time.Duration) bool {
	return stop.Sub(time.UnixMilli(s.untilMS)) <= interval*5/2
}

// showsStopped reports whether fresh samples prove that nobody reads a group's records.
func (gs *watchedGroups) showsStopped(group *watchedGroup, now time.Time) bool {
	// An override may have excused the group since its last sample.
	if !group.steady.stoppedAfterStreak || group.isExcused() || !gs.areSamplesCurrent(group, now) {
		return false
	}

	sign := group.health.Signs[0]
	if group.hasMembers() {
		return sign.Kind == diagnose.SignStalled && group.hasStoppedMember()
	}

	return sign.Kind == diagnose.SignUnread && group.wasService()
}

// wasService reports whether an empty group was seen at work for a whole window, with no pause that a job might take.
func (g *watchedGroup) wasService() bool {
	for i, snapshot := range g.snapshots {
		isEarlierPause := len(snapshot.Members) == 0 && i < len(g.snapshots)-1

		// How long the oldest snapshot had lasted before is unknown.
		mayBeLong := i == 0 || snapshot.Until.Sub(snapshot.At) >= timeline.MinStallTimeout

		if isEarlierPause && mayBeLong {
			return false
		}
	}

	return g.lastRead.Sub(g.snapshots[0].At) >= offsetstopic.DefaultWindow
}

// areSamplesCurrent reports whether nothing has changed since a group's lag was last read, and no outage of brokers
// could be the reason for that lag.
func (gs *watchedGroups) areSamplesCurrent(group *watchedGroup, now time.Time) bool {
	if gs.findGap(group) != "" || !group.lagReading.OK() {
		return false
	}

	sampledAt := group.lag.last.at()
	if now.Sub(sampledAt) >= 2*gs.cfg.lagSampleInterval() || group.last().At.After(sampledAt) {
		return false
	}

	basics := gs.brokers.basics
	if !basics.reachable || len(gs.brokers.failed) > 0 {
		return false
	}

	// An outage through which the group has committed steadily is not the reason.
	hasOutage := len(basics.absent)+basics.partitions.Leaderless != 0
	lastSteady := time.UnixMilli(group.steady.untilMS)

	return !hasOutage || gs.brokers.basicsChanged.Before(lastSteady.Add(-gs.cfg.LagInterval))
}

// hasStoppedMember reports whether a member has moved none of its offsets between two samples. One that moves some
// may be working off a backlog.
func (g *watchedGroup) hasStoppedMember() bool {
	owners := probe.FindOwners(*g.last())
	sampledAt := g.lag.last.at()

	stopped := map[string]bool{}
	for _, rest := range g.rests {
		owner := owners[rest.TopicPartition]
		restsLong := sampledAt.Sub(rest.since()) >= timeline.MinStallTimeout/2

		stoppedOnOthers, hasOthers := stopped[owner]
		stopped[owner] = restsLong && (stoppedOnOthers || !hasOthers)
	}

	return slices.ContainsFunc(g.last().Members, func(member diagnose.Member) bool { return stopped[member.ID] })
}

// showsReading reports whether fresh samples show that a group commits wherever records wait, and isn't falling behind.
func (gs *watchedGroups) showsReading(group *watchedGroup, now time.Time) bool {
	isHealthy := group.health == nil || group.health.Healthy()
	return group.steady.streak > 0 && isHealthy && gs.areSamplesCurrent(group, now)
}

// LastSample is the last sample of a group, as evidence.
type LastSample struct {
	Group diagnose.Group
	// Unread is what waits for the group, should it have no members.
	Unread diagnose.UnreadGroup
}

func (gs *watchedGroups) copyLastSamples(group *watchedGroup) groupSamples {
	var commits []sweep.Commit
	if group.steady.commits != nil {
		commits = *group.steady.commits
	}

	return gs.copySamples(group, commits, group.lag.last.at())
}
