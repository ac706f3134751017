package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A diagnosis forgets a lost member after its window. The incident misses it for as long as it stays away, whichever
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

// findMissing returns the zero Missing unless a diagnosis has a lost consumer of a group that is still away.
func findMissing(d diagnose.Diagnosis, subject string) Missing {
	for _, finding := range d.Findings {
		_, isAway := finding.Fact("away_seconds")
		if !isAway || finding.Subject != subject || finding.Class == diagnose.RollingDeploy {
			continue
		}

		consumer, _ := finding.Fact("who")
		host, _ := finding.Fact("host")
		before, _ := finding.Fact("baseline_members")
		return Missing{
			Consumer:      consumer.Text,
			Host:          diagnose.MemberAddress(host.Text),
			At:            finding.Dropout().At,
			MembersBefore: int(before.Number),
		}
	}
	return Missing{}
}

// followMissing remembers the missing consumer. It is no longer missed once the group has its former size.
func (s *Standing) followMissing(before Standing) {
	if s.Traits.ScaledIn {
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

// missesMemberOf reports whether a finding is about the missing consumer, and a restart would have brought that back by now.
func (s Standing) missesMemberOf(f diagnose.Finding) bool {
	isOverdue := s.At.Sub(s.Missing.At) >= restartAfter
	return !s.Missing.At.IsZero() && f.Dropout().At.Equal(s.Missing.At) && isOverdue && s.Traits.Members > 0
}
