package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Span returns when the present spell of trouble began and ended. to is zero until the incident has ended.
//
// Alerts reach the bot late, because rules have a `for` and Alertmanager waits to group them. So Span uses the start
// and end times inside the alerts. If checks have measured the trouble, it uses the measured beginning where that is
// earlier, and the measured recovery.
func (s State) Span() (from, to time.Time) {
	from = timeline.EarliestKnown(s.Since, s.findOutageStart())
	_, _, isRolling := s.RollingRestart() // the alerts of its later restarts have joined it

	for _, alert := range s.Alerts {
		if alert.Occurrence != s.Occurrence || (alert.Joined && !isRolling) {
			continue
		}

		firesSinceEarlierFlap := s.Occurrence > 1 && alert.Watcher && alert.StartsAt.Before(s.EndedBefore)
		if !firesSinceEarlierFlap {
			from = timeline.EarliestKnown(from, alert.StartsAt)
		}
		if !alert.EndsAt.After(s.Ended) {
			to = timeline.Later(alert.EndsAt, to)
		}
	}

	if well := s.findWellBefore(); well.Sub(from) >= alertLeadsBy {
		from = well
	}

	for _, x := range s.Standings {
		from = timeline.EarliestKnown(from, x.Course.Stopped, x.Course.Onset, s.CarriedBy(x.Subject).Stopped)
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

// alertLeadsBy is how much sooner than a check an alert may notice the same trouble.
const alertLeadsBy = 2 * time.Minute

// findWellBefore returns when a check last found the card's only group still healthy, before its trouble began, or
// zero. An alert may have been firing long before then for another reason, and its start then isn't the start of the
// trouble.
func (s *State) findWellBefore() time.Time {
	lead := s.LeadStanding()
	showsTrouble := s.Ailed() || (lead.Pending && isOfGroup(s.cause()) && namesCause(s.cause()))
	if len(s.Standings) != 1 || !showsTrouble {
		return time.Time{}
	}

	return lead.Course.WellBefore
}

// PeakLag returns the highest lag that a check during the present trouble has found in any group of the card. If the
// card's main group was moved here from another card, its lag on that card counts too.
func (s State) PeakLag() int64 {
	lead := s.LeadStanding()
	peak := max(lead.Course.PeakLag, s.CarriedBy(lead.Subject).PeakLag)
	for _, x := range s.Common() {
		peak = max(peak, x.Course.PeakLag)
	}
	return peak
}

// FindLastRecovery returns when the incident's group last recovered from earlier trouble on another card. A diagnosis's
// evidence may still include that earlier trouble, and would date the new trouble by it. The result is zero once this
// incident has measured trouble itself.
func (b *Index) FindLastRecovery(of State) (last time.Time) {
	if of.Ailed() || !of.Lead.isGroup() {
		return last
	}

	for _, id := range b.bySubject[subjectKey{of.Cluster, of.Lead}] {
		s := b.byID[id]
		if x := s.standingOf("", of.Lead); id != of.ID && x.Course.Ailed && x.HasRecovered() {
			last = timeline.Later(x.Course.WellSince, last)
		}
	}

	return last
}

// About reports whether the incident concerns the given consumer group, broker or topic: the card is about it, or has
// taken in alerts on it.
func (s State) About(sub Subject) bool { return slices.Contains(s.allSubjects(), sub) }

// Carried is the history that a stopped group takes along when it moves from one card to another: when it stopped, its
// peak lag and its first cause.
type Carried struct {
	Subject Subject `json:"subject"`
	// From is the id of the incident that the group came from.
	From    string    `json:"from"`
	Stopped time.Time `json:"stopped"`
	PeakLag int64     `json:"peak_lag,omitempty"`
	// FirstCause is the first cause that the group had on the other card. It is zero if none was known.
	FirstCause Verdict `json:"first_cause,omitzero"`
}

// CarriedBy returns the history that a group brought along when it moved here from another card. It is zero if the
// group didn't move here, or hadn't stopped consuming before the move.
func (s State) CarriedBy(sub Subject) Carried {
	for _, carried := range s.Carried {
		if carried.Subject == sub {
			return carried
		}
	}
	return Carried{}
}

// listCarried returns the history that groups take along when they leave the card: when each stopped, its peak lag and
// its first cause. That includes what a group had brought here from yet another card.
func (s *State) listCarried(leaving []Subject) (all []Carried) {
	for _, subject := range leaving {
		course := s.standingOf("", subject).Course
		brought := s.CarriedBy(subject)
		if course.Stopped.IsZero() && brought.Stopped.IsZero() {
			continue
		}

		all = append(all, Carried{
			Subject:    subject,
			From:       cmp.Or(brought.From, s.ID),
			Stopped:    timeline.EarliestKnown(cmp.Or(course.Began, course.Stopped), brought.Stopped),
			PeakLag:    max(course.PeakLag, brought.PeakLag),
			FirstCause: cmp.Or(brought.FirstCause, s.findFirstCause(subject)),
		})
	}

	return all
}

// findFirstCause returns the first cause that was diagnosed for a group since the incident opened, or last reopened.
// The result is zero if there was none. Headlines are stored only for a group that has been the card's main group. For
// any other group on the card, the result has the kind of cause but no headline.
func (s *State) findFirstCause(group Subject) Verdict {
	for _, entry := range s.History {
		if entry.Subject == group.String() && entry.Class.Decides() && !entry.At.Before(s.Since) {
			return entry
		}
	}

	course := s.standingOf("", group).Course
	if course.BeganWith == "" || !course.BeganWith.Decides() {
		return Verdict{}
	}

	return Verdict{Class: course.BeganWith, Subject: group.String(), At: course.Stopped}
}
