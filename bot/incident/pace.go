package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Trouble may last for days, so checks and edits become rarer while nothing changes. A real change still shows on the
// card without delay.

const (
	// A card is edited for new figures alone, such as the lag, at intervals between soonestFigures and latestFigures. A
	// flapping card waits for at least soonestFlapFigures, because each flap has much the same figures.
	soonestFigures, latestFigures = time.Minute, 30 * time.Minute
	soonestFlapFigures            = 5 * time.Minute
	// longestRest is the longest time for which checks may be skipped while the watcher's samples show no change in the
	// group.
	longestRest = 15 * time.Minute
)

// findSlack returns how long an edit or a check may be put off: a tenth of the time since the card's words last
// changed. After an hour without a change, that is six minutes.
func (s *State) findSlack(now time.Time) time.Duration {
	return now.Sub(timeline.Later(s.Reworded, s.Since)) / 10
}

// areFiguresDue reports whether enough time has passed to edit the card in Slack when only its numbers, such as the
// lag, have changed. The wait since the last edit is between 1 and 30 minutes, and grows the longer the card's words
// have stayed the same.
func (s *State) areFiguresDue(now time.Time) bool {
	wait := min(max(s.findSlack(now), soonestFigures), latestFigures)

	switch {
	case s.Edited.IsZero(): // somebody has asked
		return true
	case s.IsBetweenFlaps(): // between flaps the card shows no figures
		return false
	case s.Flapping:
		wait = max(wait, soonestFlapFigures)
	}

	return now.Sub(s.Edited) >= wait
}

// SamplesUnchanged is sent instead of [TimerDue] when a check is due, but the watcher's samples of the card's main
// group have shown the same health ever since the last check. State is that health. The incident may then skip the
// check, which saves requests to Kafka.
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

// mayPutOffCheck reports whether a check that is due may be skipped, given that the watcher's samples show no change.
// That is allowed only on a card of one group, which is either still stopped or is healthy between two spells of
// flapping, and only if the last check isn't too old.
func (s *State) mayPutOffCheck(now time.Time) bool {
	lead := s.LeadStanding()
	rested := now.Sub(s.LastLook)

	isAboutOneGroup := s.IsAiling() && s.Lead.isGroup() && len(s.Standings) == 1 && isOfGroup(s.cause())
	if !isAboutOneGroup || s.needsNextCheck(now) {
		return false
	}

	if s.IsBetweenFlaps() {
		return rested < longestRest && lead.HasRecovered() && !lead.hasBeenWellFor(relapseWithin, now)
	}

	standsStill := lead.HasStopped() && !lead.isChangingExtent() && !lead.mayBeRecovering()
	return standsStill && rested < min(s.findSlack(now), longestRest)
}

// needsNextCheck reports whether the next check has more to do than measuring health, and so can't be put off. It may
// have to retry a failed check, confirm a new cause, judge a step or a fix, or decide on a mention or a page.
func (s *State) needsNextCheck(now time.Time) bool {
	isDue := func(at time.Time) bool { return at.After(s.LastLook) && !at.After(now) }

	isWanted := s.Again || s.Trouble != "" || s.Rival != (Cause{})
	judgesChange := !s.CheckBy().IsZero() || s.Fix.isPending()
	mayEndMute := s.Silence != nil || s.Plan != nil || len(s.listDecidingChecks()) > 0

	return isWanted || judgesChange || mayEndMute || isDue(s.Mention.At)
}
