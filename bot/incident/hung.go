package incident

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A consumer that is evicted at its poll limit rejoins with its next poll. One that stays away still hangs, and as its
// process runs, nothing restarts it. That the others keep up doesn't end that trouble.

// countMembersBeforeHang returns the size of a group before it lost a consumer at its poll limit, 0 unless that one is
// still away.
func countMembersBeforeHang(d diagnose.Diagnosis, subject string) int {
	for _, finding := range d.Findings {
		_, isAway := finding.Fact("away_seconds")
		if isAway && finding.Subject == subject && finding.Class.Trigger() == diagnose.PollInterval {
			return countMembersBefore(finding)
		}
	}
	return 0
}

// followHungMember remembers the missing consumer for longer than a diagnosis does. It is no longer missed once the
// group has its former size, or was redeployed.
func (s *Standing) followHungMember(before Standing) {
	s.MembersBeforeHang = max(s.MembersBeforeHang, before.MembersBeforeHang)

	isComplete := s.Traits.Measured && s.Traits.Members >= s.MembersBeforeHang
	hasEnded := s.Retired || s.Sign.Kind == diagnose.SignBetweenRuns
	if isComplete || hasEnded || s.Mended.After(s.Evicted) {
		s.MembersBeforeHang = 0
	}
}

// LacksHungMember reports whether a consumer that was evicted at its poll limit is neither back nor replaced.
func (s Standing) LacksHungMember() bool { return s.MembersBeforeHang > 0 }
