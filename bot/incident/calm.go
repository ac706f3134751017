package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// shortestColour is how long a card keeps a colour at least, unless the trouble gets worse.
const shortestColour = 50 * time.Second

// rankColour orders the colours that standings give the card of a trouble.
func rankColour(x Standing) int {
	switch {
	case x.State == diagnose.Well:
		return 0
	case x.IsUrgent():
		return 2
	}
	return 1
}

// findColourWait returns how long a measurement should wait for the next, so that no colour lasts only seconds: the
// one before it has only just come, or its own would give way at once, to red or as a restart ends.
func (s *State) findColourWait(x Standing, now time.Time) time.Duration {
	before := s.LeadStanding()
	x = x.continueCourse(before, now)
	switch was, is := rankColour(before), rankColour(x); {
	case !before.Course.Ailed || !s.Lead.isGroup():
	case is < was:
		return before.Course.ColouredAt.Add(shortestColour).Sub(now)
	case was == 0 && is == 1 && x.Pending && (x.Sign.Due.Sub(now) < shortestColour || (x.Sign.Kind == diagnose.SignUnread && now.Sub(before.At) < restartAfter+confirmWithin)):
		return min(x.Sign.Due.Sub(now), shortestColour)
	}

	return 0
}

// awaitNextCheck leaves the card as the last check left it.
func (m *move) awaitNextCheck(within time.Duration) {
	m.checkWithin(within)
	m.shown = !m.lastCheck.kept
	m.state.Present = m.lastCheck.present
	m.awaitsCheck = true
}
