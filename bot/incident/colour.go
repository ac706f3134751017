package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// shortestColour is the least time for which a card keeps a colour, unless the trouble gets worse.
const shortestColour = 50 * time.Second

// rankColour returns how alarming the card's colour is for a subject's measured health: 0 for a subject that is well
// (green), 2 for Act now (red), and 1 for anything in between.
func rankColour(standing Standing) int {
	switch {
	case standing.State == diagnose.Healthy:
		return 0
	case standing.IsUrgent():
		return 2
	}
	return 1
}

// findColourWait keeps a group's card from changing its colour twice within seconds. It returns how long to wait for
// another check instead of showing the new measurement, or zero or less to show it at once. For example, a card that
// turned red ten seconds ago doesn't turn green yet. A change to red never waits.
func (s *State) findColourWait(standing Standing, now time.Time) time.Duration {
	before := s.LeadStanding()
	if !before.Course.Ailed || !s.Lead.isGroup() {
		return 0
	}

	standing = standing.continueCourse(before, now)
	oldColour := rankColour(before)
	newColour := rankColour(standing)

	if newColour < oldColour { // the old colour may have only just come
		return before.Course.ColouredAt.Add(shortestColour).Sub(now)
	}

	becomesUncertain := oldColour == 0 && newColour == 1 && standing.Pending
	if !becomesUncertain {
		return 0
	}

	// The card would turn from green to "can't tell yet", and change again within seconds: to red when the pause
	// becomes a stall, or back to green when the consumers' restart ends.
	untilVerdict := standing.Sign.Due.Sub(now)
	mayBeRestarting := standing.Sign.Kind == diagnose.SignUnread && now.Sub(before.At) < restartAfter+confirmWithin
	if untilVerdict < shortestColour || mayBeRestarting {
		return min(untilVerdict, shortestColour)
	}

	return 0
}

// awaitNextCheck holds back this check's result, so that the card in Slack stays as the previous check left it. It asks
// for another check within the given time.
func (m *move) awaitNextCheck(within time.Duration) {
	m.checkWithin(within)
	m.shown = !m.lastCheck.kept
	m.state.Present = m.lastCheck.present
	m.awaitsCheck = true
}
