package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// triggerOf returns the class that stands for the timeout that evicted a member: the poll interval, the session or
// the join. It is empty for a class that names no eviction.
func triggerOf(c diagnose.Class) diagnose.Class {
	switch {
	case c == diagnose.PollInterval, c == diagnose.PollIntervalStatic:
		return diagnose.PollInterval
	case c == diagnose.SessionTimeout, c == diagnose.ClientUnreachable, c == diagnose.ProcessGone:
		return diagnose.SessionTimeout
	case c == diagnose.JoinSyncRace, c == diagnose.SickLeader:
		return diagnose.JoinSyncRace
	}
	return ""
}

// isLooping reports whether the group is in a loop of evictions, so that another one is expected.
func (s Standing) isLooping() bool { return s.Period > 0 }

// outlastLoop returns how long a group must keep its members to show that a fix worked: a quarter
// more than the period of its loop, and at least the given time.
func (c Course) outlastLoop(atLeast time.Duration) time.Duration { return max(atLeast, c.Period*5/4) }

// differsInEvictions reports whether another group's evictions need another first step than this one's:
// another timer, full batches against a blocked call, or a process that returns against one that died.
func (s Standing) differsInEvictions(o Standing) bool {
	c := s.Course
	otherTimeout := c.Trigger != "" && triggerOf(o.Class) != "" && c.Trigger != triggerOf(o.Class)
	otherBacklog := c.Backlog != diagnose.Unknown && o.Backlog != diagnose.Unknown && c.Backlog != o.Backlog
	onlyOtherReturns := s.Class == diagnose.ProcessGone && c.Period == 0 && o.isLooping()
	return otherTimeout || otherBacklog || onlyOtherReturns
}

// readDroppedAt is zero for a finding that is about no lost member.
func readDroppedAt(f diagnose.Finding) time.Time {
	dropped, _ := f.Fact("dropped_at")
	at, _ := time.Parse(time.RFC3339, dropped.Text)
	return at
}

// readLoop takes from the group's findings the period of its evictions, whether its batches are full, and when it was
// last redeployed or began to finish its batches.
func (s *Standing) readLoop(d diagnose.Diagnosis) {
	for _, f := range d.Findings {
		if f.Subject != s.Subject.String() {
			continue
		}
		if period, loops := f.Fact("loop_seconds"); loops && !s.Evicted.IsZero() {
			s.Period = max(s.Period, time.Duration(period.Number)*time.Second)
		}
		switch batches, _ := f.Fact("batches"); {
		case f.Class == diagnose.RollingDeploy, f.Class == diagnose.ProcessReplaced, batches.Text == "finishing":
			s.Mended = later(s.Mended, readDroppedAt(f))
		case batches.Text == "full":
			s.Backlog = diagnose.Yes
		case batches.Text == "small":
			s.Backlog = diagnose.No
		}
	}
}

// findMending returns when the last of the groups in a loop of evictions was redeployed or began to finish its
// batches. It is zero while one of them has done neither.
func (s State) findMending() (at time.Time) {
	for _, x := range s.Standings {
		if x.Course.Period == 0 {
			continue
		}
		// The old consumers may be evicted after the deploy: at the end of their session, or of their batch.
		lingering := 90 * time.Second
		if x.Course.Trigger == diagnose.PollInterval {
			lingering = max(lingering, x.Course.Period)
		}
		if x.isLooping() || !x.Mended.After(later(s.Since, x.Evicted.Add(-lingering))) {
			return time.Time{}
		}
		at = later(at, later(x.Mended, x.Evicted))
	}
	return at
}

// hasKeptMembers reports whether every group that was unwell has recovered and, since a moment, has gone without an
// eviction for longer than its loop took.
func (s State) hasKeptMembers(since, now time.Time) bool {
	return !slices.ContainsFunc(s.Standings, func(x Standing) bool {
		return x.Course.Ailed && (!x.HasRecovered() || now.Sub(later(since, x.Evicted)) < x.Course.outlastLoop(evictionPeriod))
	})
}
