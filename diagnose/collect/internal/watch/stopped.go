package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// Samples alone may call a group stopped only where the offsets topic could not excuse it: they have seen it commit
// steadily until it stopped, and have watched long enough to tell it from a job.

const (
	// steadySamples is how many samples of the lag in a row show a habit of committing often.
	steadySamples = 3
	// idleLag may rest for ever: it is what transaction markers leave.
	idleLag = 10
)

// noteSteadiness follows measureHealth.
func (r *watchedGroup) noteSteadiness(g *sweep.Group, before lagSample, interval time.Duration) {
	s := &r.steady
	now := g.Lag.At
	waits := func(c sweep.Commit) bool {
		since, rests := r.restsSince(c.TopicPartition, c.Offset)
		return rests && since.Before(now) && c.End-c.Offset > idleLag
	}

	moved := r.hasMembers() && before.atMS != 0 && g.Lag.CommittedTotal > before.committed
	switch {
	case !moved || (r.health != nil && slices.ContainsFunc(g.Commits, waits)):
		s.run = 0
	case s.run+1 < steadySamples:
		s.run++
	default:
		s.untilMS = now.UnixMilli()
	}

	if len(g.Commits) == 0 || r.health == nil || r.health.Urgency != diagnose.ActNow {
		s.commits = nil
		s.broke = false
		return
	}

	// Its last commit falls between the last steady sample and the next. A partition that had no lag rests from the one after.
	s.commits = new(g.Commits)
	s.broke = s.broke || r.health.Signs[0].Since.Sub(time.UnixMilli(s.untilMS)) <= interval*5/2
}

// showsStopped reports whether fresh samples prove that nobody reads a group's records.
func (gs *watchedGroups) showsStopped(r *watchedGroup, now time.Time) bool {
	if !r.steady.broke || r.isExcused() || !gs.areSamplesCurrent(r, now) { // a lesson excuses it between two samples
		return false
	}

	sign := r.health.Signs[0]
	if r.hasMembers() {
		return sign.Kind == diagnose.SignStalled && r.hasStoppedMember()
	}

	return sign.Kind == diagnose.SignUnread && r.wasService()
}

// wasService reports whether an empty group was seen at work for a whole window, with no pause that a job might take.
func (r *watchedGroup) wasService() bool {
	for i, s := range r.snapshots {
		if len(s.Members) == 0 && i < len(r.snapshots)-1 && (i == 0 || s.Until.Sub(s.At) >= timeline.MinPatience) {
			return false
		}
	}
	return r.lastRead.Sub(r.snapshots[0].At) >= history.DefaultWindow
}

// areSamplesCurrent reports whether nothing has changed since the lag was last read, and no outage of brokers could be the reason.
// One through which the group has committed steadily is none.
func (gs *watchedGroups) areSamplesCurrent(r *watchedGroup, now time.Time) bool {
	b, read := gs.brokers.basics, r.lag.last.at()
	isSpared := len(b.absent)+b.partitions.Leaderless == 0 || gs.brokers.basicsChanged.Before(time.UnixMilli(r.steady.untilMS).Add(-gs.cfg.LagInterval))
	return gs.findGap(r) == "" && r.lagReading.OK() && now.Sub(read) < 2*max(gs.cfg.LagInterval, gs.cfg.Interval) && !r.last().At.After(read) &&
		b.reachable && len(gs.brokers.failed) == 0 && isSpared
}

// hasStoppedMember reports whether a member has moved none of its offsets between two samples. One that moves some
// may be working off a backlog.
func (r *watchedGroup) hasStoppedMember() bool {
	owners := probe.FindOwners(*r.last())
	read := r.lag.last.at()
	stopped := map[string]bool{}

	for _, x := range r.rests {
		owner := owners[x.TopicPartition]
		was, known := stopped[owner]
		stopped[owner] = (was || !known) && read.Sub(x.since()) >= timeline.MinPatience/2
	}

	return slices.ContainsFunc(r.last().Members, func(m diagnose.Member) bool { return stopped[m.ID] })
}

// showsReading reports whether fresh samples show that a group commits wherever records wait, and isn't falling behind.
func (gs *watchedGroups) showsReading(r *watchedGroup, now time.Time) bool {
	return r.steady.run > 0 && (r.health == nil || r.health.Healthy()) && gs.areSamplesCurrent(r, now)
}

// LastSample is the last sample of a group, as evidence.
type LastSample struct {
	Group diagnose.Group
	// Unread is what waits for it, should it have no members.
	Unread diagnose.UnreadGroup
}

func (gs *watchedGroups) recallLastSample(r *watchedGroup) LastSample {
	var commits []sweep.Commit
	if r.steady.commits != nil {
		commits = *r.steady.commits
	}

	return LastSample{
		Group:  gs.assembleGroup(r, commits, r.lag.last.at()),
		Unread: diagnose.UnreadGroup{Group: r.id, Coordinator: r.coordinator, Waiting: r.lag.last.total(), LastCommit: r.lastRead},
	}
}
