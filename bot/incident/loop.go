package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// isLooping reports whether the group is in a loop of evictions, so that another one is expected.
func (s Standing) isLooping() bool { return s.Period > 0 }

// outlastLoop returns how long a group must keep its members to show that a fix worked: a quarter
// more than the period of its loop, and at least the given time.
func (c Course) outlastLoop(atLeast time.Duration) time.Duration { return max(atLeast, c.Period*5/4) }

// differsInEvictions reports whether another group's evictions need another first step than this one's:
// another timer, full batches against a blocked call, or a process that returns against one that died.
func (s Standing) differsInEvictions(o Standing) bool {
	c := s.Course
	otherTimeout := areKnownToDiffer(c.Trigger, o.Class.Trigger())
	otherBacklog := areKnownToDiffer(c.Backlog, o.Backlog)
	onlyOtherReturns := s.Class == diagnose.ProcessGone && c.Period == 0 && o.isLooping()
	return otherTimeout || otherBacklog || onlyOtherReturns
}

// areKnownToDiffer takes zero for unknown.
func areKnownToDiffer[T comparable](a, b T) bool { return cmp.Or(a, b) != cmp.Or(b, a) }

var backlogOf = map[diagnose.Batches]diagnose.Answer{diagnose.BatchesFull: diagnose.Yes, diagnose.BatchesSmall: diagnose.No}

// readLoop takes from the group's findings the period of its evictions, whether its batches are full, and when it was
// last redeployed.
func (s *Standing) readLoop(d diagnose.Diagnosis) {
	s.Repeats = s.Class.Is(diagnose.ProcessDied) && d.Primary().Dropout().Period > 0
	for _, f := range d.Findings {
		if f.Subject != s.Subject.String() {
			continue
		}

		loss := f.Dropout()
		if s.Backlog = cmp.Or(backlogOf[loss.Batches], s.Backlog); !s.Evicted.IsZero() {
			s.Period = max(s.Period, loss.Period)
		}

		if !s.Traits.ScaledIn && (f.Class == diagnose.RollingDeploy || (f.Class == diagnose.ProcessReplaced && !s.Repeats)) {
			s.Mended = later(s.Mended, loss.At)
		}
	}
}

// evictionGrace is how long after a deploy the old consumers may be evicted: at the end of their session, or of their batch.
func (c Course) evictionGrace() time.Duration {
	const session = 90 * time.Second
	if c.Trigger == diagnose.PollInterval {
		return max(session, c.Period)
	}
	return session
}

// loopsDespite reports whether the loop has evicted a consumer that a change, and any deploy after it, had reached.
func (s Standing) loopsDespite(changed time.Time) bool {
	return s.isLooping() && s.Evicted.After(later(changed, s.Mended).Add(s.Course.evictionGrace()))
}

// findLastRedeploy returns when the last of the groups in a loop of evictions was redeployed.
// It is zero while one of them wasn't, or only after its next eviction had failed to come.
func (s *State) findLastRedeploy() (at time.Time) {
	for _, x := range s.Standings {
		if x.Course.Period == 0 {
			continue
		}

		isLate := !x.Evicted.IsZero() && x.Mended.Sub(x.Evicted) > x.Course.Period*3/2
		if x.isLooping() || !x.Mended.After(later(s.Since, x.Evicted.Add(-x.Course.evictionGrace()))) || isLate {
			return time.Time{}
		}

		at = later(at, later(x.Mended, x.Evicted))
	}

	return at
}
