package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A diagnosis forgets a lost member after its window. The incident remembers it for as long as it stays away, whichever
// cause leads the card.

// Missing is a consumer that was lost, and is neither back nor replaced.
type Missing struct {
	// Consumer and Host name the last one to go, as far as they are known. At is when it went.
	Consumer string    `json:"consumer,omitempty"`
	Host     string    `json:"host,omitempty"`
	At       time.Time `json:"at"`
	// MembersBefore is the size that the group had.
	MembersBefore int `json:"members_before"`
}

// findMissing returns a group's lost consumer that is still away by a diagnosis, or the zero Missing.
func findMissing(d diagnose.Diagnosis, subject string) Missing {
	for _, finding := range d.Findings {
		_, isAway := finding.Fact("away_seconds")
		if !isAway || finding.Subject != subject || finding.Class == diagnose.RollingDeploy {
			continue
		}

		mayBeScaleDown := finding.Urgency == diagnose.CanWait && mayBe(finding, diagnose.RollingDeploy)
		if mayBeScaleDown { // it did no harm, and may have closed normally
			continue
		}

		consumer, _ := finding.Fact("who")
		host, _ := finding.Fact("host")

		return Missing{
			Consumer:      consumer.Text,
			Host:          diagnose.MemberAddress(host.Text),
			At:            finding.Dropout().At,
			MembersBefore: countMembersBefore(finding),
		}
	}

	return Missing{}
}

// followMissing remembers the missing consumer. It is no longer missed once the group has its former size.
func (s *Standing) followMissing(before Standing) {
	if s.Traits.LostAddedMember {
		s.Missing = Missing{}
	}

	if s.Missing.At.IsZero() {
		s.Missing = before.Missing
	}

	s.Missing.MembersBefore = max(s.Missing.MembersBefore, before.Missing.MembersBefore)

	hasEnded := s.Retired || s.Sign.Kind == diagnose.SignBetweenRuns
	isComplete := s.Traits.Measured && s.Traits.Members >= s.Missing.MembersBefore
	if hasEnded || isComplete {
		s.Missing = Missing{}
	}
}

// noteMissingAtEnd records how many consumers each group lacks at the recovery. What it loses later isn't for this card.
func (s *State) noteMissingAtEnd() {
	for i, standing := range s.Standings {
		course := &s.Standings[i].Course
		course.MissingAtEnd = 0

		if members := standing.Traits.Members; members > 0 && members >= course.HungWith {
			course.HungWith = 0
			course.MissingAtEnd = max(0, standing.Missing.MembersBefore-members)
		}
	}
}

// missesMemberOf reports whether a finding is about the missing consumer, and a restart would have brought that back by
// now.
func (s Standing) missesMemberOf(finding diagnose.Finding) bool {
	isAboutMissing := !s.Missing.At.IsZero() && finding.Dropout().At.Equal(s.Missing.At)
	isOverdue := s.At.Sub(s.Missing.At) >= restartAfter

	return isAboutMissing && isOverdue && s.Traits.Members > 0
}

// FindFurtherLoss returns when the leading group last lost a consumer, if that is recent and isn't how its cause began.
// Otherwise it is zero.
func (s State) FindFurtherLoss() time.Time {
	const recent = 10 * time.Minute

	standing := s.LeadStanding()
	isFurther := standing.Evicted.After(s.findNamedAt()) || standing.isLooping()
	if !isFurther || standing.ByBroker || standing.At.Sub(standing.Evicted) >= recent {
		return time.Time{}
	}

	return standing.Evicted
}

// countMembersBefore returns the size of a group before a finding's losses. The finding's own count may date from
// before a scale-down.
func countMembersBefore(finding diagnose.Finding) int {
	before, _ := finding.Fact("baseline_members")
	members, hasMembers := finding.Fact("members")

	lost, isCounted := finding.Fact("lost_consumers")
	if !isCounted {
		lost, isCounted = finding.Fact("lost_members")
	}

	if !hasMembers || !isCounted {
		return int(before.Number)
	}

	return int(min(before.Number, members.Number+lost.Number))
}
