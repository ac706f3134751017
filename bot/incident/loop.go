package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Trigger is the timer that evicts a member.
type Trigger string

// The triggers.
const (
	TriggerPoll    Trigger = "poll"
	TriggerSession Trigger = "session"
	TriggerJoin    Trigger = "join"
)

// triggerOf is empty for a class that names none.
func triggerOf(c diagnose.Class) Trigger {
	switch {
	case c == diagnose.PollInterval, c == diagnose.PollIntervalStatic:
		return TriggerPoll
	case c == diagnose.SessionTimeout, c == diagnose.ClientUnreachable, c == diagnose.ProcessGone:
		return TriggerSession
	case c == diagnose.JoinSyncRace, c == diagnose.SickLeader:
		return TriggerJoin
	}
	return ""
}

func (s Standing) loops() bool { return s.Period > 0 }

// differsInEvictions reports whether another group's evictions need another first step than this one's:
// another timer, full batches against a blocked call, or a process that returns against one that died.
func (s Standing) differsInEvictions(o Standing) bool {
	c := s.Course
	return c.Trigger != "" && triggerOf(o.Class) != "" && c.Trigger != triggerOf(o.Class) ||
		c.Backlog != diagnose.Unknown && o.Backlog != diagnose.Unknown && c.Backlog != o.Backlog ||
		s.Class == diagnose.ProcessGone && c.Period == 0 && o.loops()
}

// readDroppedAt is zero for a finding that is about no lost member.
func readDroppedAt(f diagnose.Finding) time.Time {
	dropped, _ := f.Fact("dropped_at")
	at, _ := time.Parse(time.RFC3339, dropped.Text)
	return at
}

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

// findMending is when the last of the groups that looped was mended, zero while one wasn't.
func (s State) findMending() (at time.Time) {
	for _, x := range s.Standings {
		if x.Course.Period == 0 {
			continue
		}
		// The old consumers may be evicted after the deploy: at the end of their session, or of their batch.
		lingering := 90 * time.Second
		if x.Course.Trigger == TriggerPoll {
			lingering = max(lingering, x.Course.Period)
		}
		if x.loops() || !x.Mended.After(later(s.Since, x.Evicted.Add(-lingering))) {
			return time.Time{}
		}
		at = later(at, later(x.Mended, x.Evicted))
	}
	return at
}

// hasKeptMembers reports whether all that ailed has recovered, and lost nobody since a moment for longer than its loop took.
func (s State) hasKeptMembers(since, now time.Time) bool {
	return !slices.ContainsFunc(s.Standings, func(x Standing) bool {
		return x.Course.Ailed && (!x.HasRecovered() || now.Sub(later(since, x.Evicted)) < max(evictionPeriod, x.Course.Period*5/4))
	})
}
