package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A diagnosis sees a lost member only while the loss is within its window of evidence. The incident remembers the
// consumer for as long as it stays away, whichever cause the card shows.

// Missing is a consumer that was lost, and is neither back nor replaced.
type Missing struct {
	// Consumer and Host name the consumer that was lost last, as far as they are known. At is when it was lost.
	Consumer string    `json:"consumer,omitempty"`
	Host     string    `json:"host,omitempty"`
	At       time.Time `json:"at"`
	// ClientID is the lost consumer's client id. A new member with this id on the same Host is that consumer coming
	// back.
	ClientID string `json:"client_id,omitempty"`
	// MembersBefore is the size that the group had.
	MembersBefore int `json:"members_before"`
}

// findMissing returns the consumer that the group named subject has lost and that hasn't come back, according to a
// diagnosis. It returns the zero Missing if there is none, or if the loss may be a deploy or a scale-down.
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
		clientID, _ := finding.Fact("client_id")

		return Missing{
			Consumer:      consumer.Text,
			Host:          diagnose.MemberAddress(host.Text),
			ClientID:      clientID.Text,
			At:            finding.Dropout().At,
			MembersBefore: countMembersBefore(finding),
		}
	}

	return Missing{}
}

// Join is when a consumer got a new member id.
type Join struct {
	ClientID string    `json:"client_id,omitempty"`
	Host     string    `json:"host,omitempty"`
	At       time.Time `json:"at"`
}

// listLatestJoins returns when each consumer, by client id and host, last joined the group. It leaves out the members
// of the oldest member list in the evidence, which may have joined at any time before.
func listLatestJoins(group *diagnose.Group) (joins []Join) {
	stays := diagnose.ListStays(group)
	isListed := map[Join]bool{}

	for _, stay := range slices.Backward(stays) {
		join := Join{ClientID: stay.ClientID, Host: diagnose.MemberAddress(stay.Host)}
		if isListed[join] || !stay.First.After(stays[0].First) {
			continue
		}

		isListed[join] = true
		join.At = stay.First
		joins = append(joins, join)
	}

	return joins
}

func (m Missing) isEndedBy(join Join) bool {
	return join.ClientID == m.ClientID && join.Host == m.Host && join.At.After(m.At)
}

// followMissing remembers from check to check that a group still lacks a consumer that it lost, until that consumer has
// rejoined or the group has its former size. The size alone isn't enough: if evictions repeat, every check may find
// some other consumer away. before is the previous check's measurement.
func (s *Standing) followMissing(before Standing) {
	if s.Traits.LostAddedMember {
		s.Missing = Missing{}
	}

	if s.Missing.At.IsZero() {
		s.Missing = before.Missing
		if slices.ContainsFunc(s.Traits.Joins, s.Missing.isEndedBy) {
			s.Missing = Missing{}
		}
	}

	s.Missing.MembersBefore = max(s.Missing.MembersBefore, before.Missing.MembersBefore)

	hasEnded := s.Retired || s.Sign.Kind == diagnose.SignBetweenRuns
	isComplete := s.Traits.Measured && s.Traits.Members >= s.Missing.MembersBefore
	if hasEnded || isComplete {
		s.Missing = Missing{}
	}
}

// noteMissingAtEnd is for the moment when the card's groups have recovered. It records how many of its lost consumers
// each group still lacks, so that the card can say so. Consumers that a group loses later are no part of this incident.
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

// missesMemberOf reports whether a finding is about a lost consumer that has stayed away for longer than a restart
// takes, while the group still has other members.
func (s Standing) missesMemberOf(finding diagnose.Finding) bool {
	isAboutMissing := !s.Missing.At.IsZero() && finding.Dropout().At.Equal(s.Missing.At)
	isOverdue := s.At.Sub(s.Missing.At) >= restartAfter

	return isAboutMissing && isOverdue && s.Traits.Members > 0
}

// FindFurtherLoss returns when the card's main group last had a consumer evicted, if that is news beyond the card's
// cause: the eviction came after the card named that cause, or is one of a series. The result is zero otherwise, and
// also if the eviction is more than ten minutes old.
func (s State) FindFurtherLoss() time.Time {
	const recent = 10 * time.Minute

	standing := s.LeadStanding()
	isFurther := standing.Evicted.After(s.findNamedAt()) || standing.isLooping()
	if !isFurther || standing.ByBroker || standing.At.Sub(standing.Evicted) >= recent {
		return time.Time{}
	}

	return standing.Evicted
}

// countMembersBefore returns how many members a group had before the losses in a finding. The finding's fact
// "baseline_members" may date from before a scale-down, so it is capped at the present members plus the lost ones.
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
