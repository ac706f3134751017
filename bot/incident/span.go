package incident

import (
	"cmp"
	"slices"
	"time"
)

// Span is when the alerts of this occurrence began and ended, by their sender's clock; to
// is zero while one fires. The bot hears of both later: rules have a `for`, and the sender
// waits to group. Trouble that was measured has its own beginning and end.
func (s State) Span() (from, to time.Time) {
	from = earliest(s.Since, s.findOutageStart())
	for _, a := range s.Alerts {
		if a.Occurrence != s.Occurrence || a.Joined {
			continue
		}
		if from = earliest(from, a.StartsAt); !a.EndsAt.After(s.Ended) {
			to = later(to, a.EndsAt)
		}
	}

	for _, x := range s.Standings {
		from = earliest(from, x.Course.Stopped, x.Course.Onset, s.CarriedBy(x.Subject).Stopped)
	}

	switch {
	case s.Ended.IsZero():
		return from, time.Time{}
	case !s.recoveredAt().IsZero():
		return from, s.Gone
	case to.Before(from):
		return from, s.Ended
	}

	return from, to
}

// PeakLag is the highest lag that a check of this occurrence found in a group of the card, be that on another card.
func (s State) PeakLag() int64 {
	lead := s.LeadStanding()
	peak := max(lead.Course.PeakLag, s.CarriedBy(lead.Subject).PeakLag)
	for _, x := range s.Common() {
		peak = max(peak, x.Course.PeakLag)
	}
	return peak
}

// FindLastRecovery returns when an incident's group last recovered on another card, before this one found trouble.
// Evidence reaches back further, and would date the new trouble by the old one.
func (b *Index) FindLastRecovery(of State) (last time.Time) {
	if of.Ailed() || !of.Lead.isGroup() {
		return last
	}

	for _, id := range b.bySubject[subjectKey{of.Cluster, of.Lead}] {
		s := b.byID[id]
		if x := s.standingOf("", of.Lead); id != of.ID && x.Course.Ailed && x.HasRecovered() {
			last = later(last, x.Course.WellSince)
		}
	}

	return last
}

// About says that the incident is about a subject, or has taken in alerts on it.
func (s State) About(sub Subject) bool { return slices.Contains(s.allSubjects(), sub) }

// Carried is a group's outage as another card saw it, before the group got its own.
type Carried struct {
	Subject Subject `json:"subject"`
	// From is the id of that incident.
	From    string    `json:"from"`
	Stopped time.Time `json:"stopped"`
	PeakLag int64     `json:"peak_lag,omitempty"`
}

// CarriedBy is zero for a group that had not stopped on another card.
func (s State) CarriedBy(sub Subject) Carried {
	return append(slices.DeleteFunc(slices.Clone(s.Carried), func(c Carried) bool { return c.Subject != sub }), Carried{})[0]
}

// listCarried lists what groups take along that leave the card. They may have brought it from yet another.
func (s *State) listCarried(leaving []Subject) (all []Carried) {
	for _, sub := range leaving {
		c, brought := s.standingOf("", sub).Course, s.CarriedBy(sub)
		if !earliest(c.Stopped, brought.Stopped).IsZero() {
			all = append(all, Carried{sub, cmp.Or(brought.From, s.ID), earliest(cmp.Or(c.Began, c.Stopped), brought.Stopped), max(c.PeakLag, brought.PeakLag)})
		}
	}
	return all
}
