package incident

import (
	"slices"
	"time"
)

// Span is when the alerts of this occurrence began and ended, by their sender's clock; to
// is zero while one fires. The bot hears of both later: rules have a `for`, and the sender
// waits to group. Trouble that was measured has its own beginning and end.
func (s State) Span() (from, to time.Time) {
	from = s.Since
	for _, a := range s.Alerts {
		if a.Occurrence != s.Occurrence || a.Joined {
			continue
		}
		if !a.StartsAt.IsZero() && a.StartsAt.Before(from) {
			from = a.StartsAt
		}
		if a.EndsAt.After(to) && !a.EndsAt.After(s.Ended) {
			to = a.EndsAt
		}
	}
	for _, x := range s.Standings {
		if stopped := x.Course.Stopped; !stopped.IsZero() && stopped.Before(from) {
			from = stopped
		}
	}
	if s.Ended.IsZero() {
		return from, time.Time{}
	}
	if to.Before(from) {
		to = s.Ended
	}
	if s.Ailed() && !s.Gone.IsZero() {
		to = s.Gone
	}
	return from, to
}

// About says that the incident is about a subject, or has taken in alerts on it.
func (s State) About(sub Subject) bool { return slices.Contains(s.allSubjects(), sub) }
