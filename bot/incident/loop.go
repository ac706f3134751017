package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// isLooping reports whether the group's consumers are evicted again and again, so that another eviction is expected.
func (s Standing) isLooping() bool { return s.Period > 0 }

// outlastLoop returns how long a group must go without an eviction to show that a fix has worked: 1.25 times the time
// between its earlier evictions, and no less than atLeast.
func (c Course) outlastLoop(atLeast time.Duration) time.Duration { return max(atLeast, c.Period*5/4) }

// differsInEvictions reports whether two groups lose members for different reasons, and so need different fixes and
// separate cards. They do if different timeouts evict their members, if one has full batches while the other hangs in a
// blocked call, or if one's process died for good while the other's keeps coming back.
func (s Standing) differsInEvictions(other Standing) bool {
	course := s.Course
	otherTimeout := areKnownToDiffer(course.Trigger, other.Class.Trigger())
	otherBacklog := areKnownToDiffer(course.Backlog, other.Backlog)
	onlyOtherReturns := s.Class == diagnose.ProcessGone && course.Period == 0 && other.isLooping()
	return otherTimeout || otherBacklog || onlyOtherReturns
}

// areKnownToDiffer reports whether two values differ and both are known. The zero value stands for unknown, such as a
// setting that wasn't read, and so differs from nothing.
func areKnownToDiffer[T comparable](a, b T) bool {
	var unknown T
	return a != unknown && b != unknown && a != b
}

// backlogOf says whether a member had a backlog, by the size of its batches. Full batches mean that records were
// waiting.
var backlogOf = map[diagnose.Batches]diagnose.Answer{
	diagnose.BatchesFull:  diagnose.Yes,
	diagnose.BatchesSmall: diagnose.No,
}

// readLoop copies into a group's measurement (s) what the diagnosis says about repeated evictions: the time between two
// of them, whether the consumers work on full batches, and when the group was last redeployed. The incident needs these
// to tell whether another eviction is still to be expected.
func (s *Standing) readLoop(diagnosis diagnose.Diagnosis) {
	s.Repeats = s.Class.Is(diagnose.ProcessDied) && diagnosis.Primary().Dropout().Period > 0

	if !s.Traits.ScaledIn {
		s.Mended = timeline.Later(s.Mended, s.Evictions.Restart.At)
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
			s.Mended = timeline.Later(loss.At, s.Mended)
		}
	}
}

// minEvictionGrace is twice the default session timeout.
const minEvictionGrace = 90 * time.Second

// evictionGrace returns how long after a deploy an eviction may still be that of an old consumer, and so doesn't show
// that the fix has failed. An old consumer stays a member until its session times out or, if it hangs, until its poll
// limit.
func (c Course) evictionGrace() time.Duration {
	if c.Trigger == diagnose.PollInterval {
		return max(minEvictionGrace, c.Period)
	}
	return minEvictionGrace
}

// doneWithin is how long before pressing Done somebody may have carried a step out.
const doneWithin = 10 * time.Minute

// isEvictedDespite reports whether a group's consumers are still being evicted after somebody has carried out an
// advised step, such as raising a timeout. The step has then failed. If the consumers were seen to restart for the
// step, any eviction of the new consumers counts. Otherwise an eviction counts only after a grace period
// ([Course.evictionGrace]), because an earlier one may be of a batch that began before the step.
func (s Standing) isEvictedDespite(step Done) bool {
	if restart := s.Evictions.Restart; restart.At.After(step.At.Add(-doneWithin)) && step.StopsConsumers {
		return restart.Relapses > 0 && s.Evictions.Last.After(step.At)
	}

	changed := timeline.Later(s.Mended, step.At)

	return s.isLooping() && s.Evicted.After(changed.Add(s.Course.evictionGrace()))
}

// findLastRedeploy returns the time of the redeploy that ended the repeated evictions on this card. With several such
// groups, it is the latest of their redeploys. The result is zero if any group's evictions go on, or had stopped by
// themselves before its redeploy.
func (s *State) findLastRedeploy() (last time.Time) {
	for _, standing := range s.Standings {
		course := standing.Course
		if course.Period == 0 {
			continue
		}

		notBefore := timeline.Later(standing.Evicted.Add(-course.evictionGrace()), s.Since)
		wasRedeployed := standing.Mended.After(notBefore)
		isTooLate := !standing.Evicted.IsZero() && standing.Mended.Sub(standing.Evicted) > course.Period*3/2

		if standing.isLooping() || !wasRedeployed || isTooLate {
			return time.Time{}
		}

		last = timeline.Later(timeline.Later(standing.Evicted, standing.Mended), last)
	}

	return last
}
