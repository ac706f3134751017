package collect

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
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
func (r *groupRing) noteSteadiness(g *sweptGroup, before ringLag, interval time.Duration) {
	s, now := &r.steady, g.lag.At
	waits := func(c committed) bool {
		since, rests := r.restsSince(c.TopicPartition, c.offset)
		return rests && since.Before(now) && c.end-c.offset > idleLag
	}
	moved := r.hasMembers() && before.atMS != 0 && g.lag.CommittedTotal > before.committed
	switch {
	case !moved || r.health != nil && slices.ContainsFunc(g.commits, waits):
		s.run = 0
	case s.run+1 < steadySamples:
		s.run++
	default:
		s.untilMS = now.UnixMilli()
	}
	if len(g.commits) == 0 || r.health == nil || r.health.Urgency != diagnose.ActNow {
		s.commits, s.broke = nil, false
		return
	}
	// Its last commit falls between the last steady sample and the next. A partition that had no lag rests from the one after.
	s.commits, s.broke = new(g.commits), s.broke || r.health.Signs[0].Since.Sub(time.UnixMilli(s.untilMS)) <= interval*5/2
}

// showsStopped reports whether fresh samples prove that nobody reads a group's records. The watcher is locked.
func (w *Watcher) showsStopped(r *groupRing, now time.Time) bool {
	if !r.steady.broke || r.excused() || !w.areSamplesCurrent(r, now) { // a lesson excuses it between two samples
		return false
	}
	sign := r.health.Signs[0]
	if r.hasMembers() {
		return sign.Kind == diagnose.SignStalled && r.hasStoppedMember()
	}
	return sign.Kind == diagnose.SignUnread && r.wasService()
}

// wasService reports whether an empty group was seen at work for a whole window, with no pause that a job might take.
func (r *groupRing) wasService() bool {
	for i, s := range r.snaps {
		if len(s.Members) == 0 && i < len(r.snaps)-1 && (i == 0 || s.Until.Sub(s.At) >= timeline.MinPatience) {
			return false
		}
	}
	return r.read.Sub(r.snaps[0].At) >= defaultWindow
}

// areSamplesCurrent reports whether nothing has changed since the lag was last read, and no outage of brokers could be the reason.
// One through which the group has committed steadily is none.
func (w *Watcher) areSamplesCurrent(r *groupRing, now time.Time) bool {
	b, read := w.basics, r.lag.last.at()
	isSpared := len(b.absent)+b.partitions.Leaderless == 0 || w.basicsChanged.Before(time.UnixMilli(r.steady.untilMS).Add(-w.cfg.LagInterval))
	return w.findGap(r) == "" && r.lagRead.OK() && now.Sub(read) < 2*max(w.cfg.LagInterval, w.cfg.Interval) && !r.last().At.After(read) &&
		b.reachable && len(w.failed) == 0 && isSpared
}

// hasStoppedMember reports whether a member has moved none of its offsets between two samples. One that moves some
// may be working off a backlog.
func (r *groupRing) hasStoppedMember() bool {
	owners, read := findOwners(*r.last()), r.lag.last.at()
	stopped := map[string]bool{}
	for _, x := range r.rests {
		owner := owners[x.TopicPartition]
		was, known := stopped[owner]
		stopped[owner] = (was || !known) && read.Sub(x.since()) >= timeline.MinPatience/2
	}
	return slices.ContainsFunc(r.last().Members, func(m diagnose.Member) bool { return stopped[m.ID] })
}

// showsReading reports whether fresh samples show that a group commits wherever records wait, and isn't falling behind.
// The watcher is locked.
func (w *Watcher) showsReading(r *groupRing, now time.Time) bool {
	return r.steady.run > 0 && (r.health == nil || r.health.Healthy()) && w.areSamplesCurrent(r, now)
}

// recallGroup returns the last sample of a group, if the samples show what is asked for.
func (w *Watcher) recallGroup(id string, shows func(*Watcher, *groupRing, time.Time) bool) (g diagnose.Group, unread diagnose.UnreadGroup, shown bool) {
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.groups[id]
	if r == nil || !shows(w, r, now) || w.isIgnored(id, now) {
		return g, unread, false
	}
	var commits []committed
	if r.steady.commits != nil {
		commits = *r.steady.commits
	}
	unread = diagnose.UnreadGroup{Group: id, Coordinator: r.coordinator, Waiting: r.lag.last.total(), LastCommit: r.read}
	return w.assembleGroup(r, commits, r.lag.last.at()), unread, true
}
