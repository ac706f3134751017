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

// hasOtherTrigger reports whether another group's members are evicted by another timer than this one's.
func (s Standing) hasOtherTrigger(o Standing) bool {
	return s.Course.Trigger != "" && triggerOf(o.Class) != "" && s.Course.Trigger != triggerOf(o.Class)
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
		_, loops := f.Fact("loop_evictions")
		s.Loops = s.Loops || loops && !s.Evicted.IsZero()
		if batches, _ := f.Fact("batches"); f.Class == diagnose.RollingDeploy || batches.Text == "finishing" {
			s.Mended = later(s.Mended, readDroppedAt(f))
		}
	}
}

// findMending is when the last of the groups that looped was mended, zero while one wasn't.
// A consumer that is stuck in its batch may be evicted for one more period after that.
func (s State) findMending() (at time.Time) {
	for _, x := range s.Standings {
		if !x.Course.Looped {
			continue
		}
		if x.Loops || !x.Mended.After(later(s.Since, x.Evicted.Add(-evictionPeriod))) {
			return time.Time{}
		}
		at = later(at, later(x.Mended, x.Evicted))
	}
	return at
}

// hasKeptMembers reports whether all that ailed has recovered, and lost nobody for a whole period since a moment.
func (s State) hasKeptMembers(since, now time.Time) bool {
	return !slices.ContainsFunc(s.Standings, func(x Standing) bool {
		return x.Course.Ailed && (!x.HasRecovered() || now.Sub(later(since, x.Evicted)) < evictionPeriod)
	})
}
