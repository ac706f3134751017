package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// Trouble may last for days, so checks and edits slow down while nothing changes. A change shows as soon as ever.

const (
	// Figures on a card are renewed within these bounds. Those of a flap are much like the last one's.
	soonestFigures, latestFigures = time.Minute, 30 * time.Minute
	soonestFlapFigures            = 5 * time.Minute
	// longestRest is the most time between two checks of trouble that the watcher sees unchanged.
	longestRest = 15 * time.Minute
)

// findSlack returns a tenth of the time for which only figures have changed on the card.
func (s *State) findSlack(now time.Time) time.Duration {
	return now.Sub(moment.Later(s.Reworded, s.Since)) / 10
}

// areFiguresDue reports whether new figures alone are worth an edit.
func (s *State) areFiguresDue(now time.Time) bool {
	wait := min(max(s.findSlack(now), soonestFigures), latestFigures)

	switch {
	case s.Edited.IsZero(): // somebody has asked
		return true
	case s.IsBetweenFlaps(): // the card has none
		return false
	case s.Flapping:
		wait = max(wait, soonestFlapFigures)
	}

	return now.Sub(s.Edited) >= wait
}

// SamplesUnchanged is [TimerDue] for a check, where the watcher's samples of the leading group have shown the same
// State since the last one.
type SamplesUnchanged struct {
	Seq   int64
	State diagnose.HealthState
}

func (e SamplesUnchanged) apply(m *move) {
	state := &m.state

	agrees := e.Seq == state.Timers.Look && e.State == state.LeadStanding().State
	if !agrees || !state.mayPutOffCheck(m.now) {
		TimerDue{Timer: TimerLook, Seq: e.Seq}.apply(m)
		return
	}

	state.Timers.Look = 0
	state.NextLook = time.Time{}
	state.PutOff = m.now
}

// mayPutOffCheck reports whether a check could only find again what the last one did, as long as the samples are the
// same: that the card's one group is well between two flaps, or stands still.
func (s *State) mayPutOffCheck(now time.Time) bool {
	lead := s.LeadStanding()
	rested := now.Sub(s.LastLook)

	isAboutOneGroup := s.IsAiling() && s.Lead.isGroup() && len(s.Standings) == 1 && isOfGroup(s.cause())
	if !isAboutOneGroup || s.awaitsCheck(now) {
		return false
	}

	if s.IsBetweenFlaps() {
		return rested < longestRest && lead.HasRecovered() && !lead.hasBeenWellFor(relapseWithin, now)
	}

	standsStill := lead.HasStopped() && !lead.isChangingExtent() && !lead.mayBeRecovering()
	return standsStill && rested < min(s.findSlack(now), longestRest)
}

// awaitsCheck reports whether more than the group's health depends on the next check.
func (s *State) awaitsCheck(now time.Time) bool {
	isDue := func(at time.Time) bool { return at.After(s.LastLook) && !at.After(now) }

	isWanted := s.Again || s.Trouble != "" || s.Rival != (Cause{})
	judgesChange := !s.CheckBy().IsZero() || s.Fix.isPending()
	mayEndMute := s.Silence != nil || s.Plan != nil || len(s.listDecidingChecks()) > 0

	return isWanted || judgesChange || mayEndMute || isDue(s.Mention.At)
}
