package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// isLooping reports whether the group is in a loop of evictions, so that another one is expected.
func (s Standing) isLooping() bool { return s.Period > 0 }

// outlastLoop returns how long a group must keep its members to show that a fix worked: a quarter
// more than the period of its loop, and at least the given time.
func (c Course) outlastLoop(atLeast time.Duration) time.Duration { return max(atLeast, c.Period*5/4) }

// differsInEvictions reports whether another group's evictions need another first step than this one's:
// another timer, full batches against a blocked call, or a process that returns against one that died.
func (s Standing) differsInEvictions(other Standing) bool {
	course := s.Course
	otherTimeout := areKnownToDiffer(course.Trigger, other.Class.Trigger())
	otherBacklog := areKnownToDiffer(course.Backlog, other.Backlog)
	onlyOtherReturns := s.Class == diagnose.ProcessGone && course.Period == 0 && other.isLooping()
	return otherTimeout || otherBacklog || onlyOtherReturns
}

// areKnownToDiffer reports whether two values differ, and neither is zero.
func areKnownToDiffer[T comparable](a, b T) bool { return cmp.Or(a, b) != cmp.Or(b, a) }

// backlogOf says whether a member had a backlog, by the size of its batches.
var backlogOf = map[diagnose.Batches]diagnose.Answer{
	diagnose.BatchesFull:  diagnose.Yes,
	diagnose.BatchesSmall: diagnose.No,
}

// readLoop takes from the group's findings the period of its evictions, whether its batches are full, and when it was
// last redeployed.
func (s *Standing) readLoop(diagnosis diagnose.Diagnosis) {
	s.Repeats = s.Class.Is(diagnose.ProcessDied) && diagnosis.Primary().Dropout().Period > 0

	if !s.Traits.ScaledIn {
		s.Mended = moment.Later(s.Mended, s.Evictions.Restart.At)
	}

	for _, finding := range diagnosis.Findings {
		if finding.Subject != s.Subject.String() {
			continue
		}

		loss := finding.Dropout()
		s.Backlog = cmp.Or(backlogOf[loss.Batches], s.Backlog)
		if !s.Evicted.IsZero() {
			s.Period = max(s.Period, loss.Period)
		}

		isReplacedOnce := finding.Class == diagnose.ProcessReplaced && !s.Repeats
		isRedeploy := finding.Class == diagnose.RollingDeploy || isReplacedOnce
		if isRedeploy && !s.Traits.ScaledIn {
			s.Mended = moment.Later(loss.At, s.Mended)
		}
	}
}

// minEvictionGrace is twice the default session timeout.
const minEvictionGrace = 90 * time.Second

// evictionGrace is how long after a deploy the old consumers may still be evicted: at the end of their session, or of
// their batch.
func (c Course) evictionGrace() time.Duration {
	if c.Trigger == diagnose.PollInterval {
		return max(minEvictionGrace, c.Period)
	}
	return minEvictionGrace
}

// doneWithin is how long before pressing Done somebody may have carried a step out.
const doneWithin = 10 * time.Minute

// isEvictedDespite reports whether a consumer that had a step's change was evicted. Where no restart was seen, the loop
// must have gone on for longer than the batches take that were under way at the step.
func (s Standing) isEvictedDespite(step Done) bool {
	if restart := s.Evictions.Restart; restart.At.After(step.At.Add(-doneWithin)) && step.StopsConsumers {
		return restart.Relapses > 0 && s.Evictions.Last.After(step.At)
	}

	changed := moment.Later(s.Mended, step.At)

	return s.isLooping() && s.Evicted.After(changed.Add(s.Course.evictionGrace()))
}

// findLastRedeploy returns when the last of the groups in a loop of evictions was redeployed. It is zero if one of them
// wasn't, or was only after its next eviction had already failed to come.
func (s *State) findLastRedeploy() (last time.Time) {
	for _, standing := range s.Standings {
		course := standing.Course
		if course.Period == 0 {
			continue
		}

		notBefore := moment.Later(standing.Evicted.Add(-course.evictionGrace()), s.Since)
		wasRedeployed := standing.Mended.After(notBefore)
		isTooLate := !standing.Evicted.IsZero() && standing.Mended.Sub(standing.Evicted) > course.Period*3/2

		if standing.isLooping() || !wasRedeployed || isTooLate {
			return time.Time{}
		}

		last = moment.Later(moment.Later(standing.Evicted, standing.Mended), last)
	}

	return last
}
