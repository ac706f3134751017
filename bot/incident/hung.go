package incident

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A consumer that is evicted at max.poll.interval.ms rejoins its group with its next poll. If it stays away, it is
// still hanging, and no supervisor restarts it because its process is alive. So the card stays open for that consumer,
// even if the other consumers keep up with the records.

// countMembersBeforeHang returns how many members a group had before one was evicted at max.poll.interval.ms. It is 0
// unless that consumer is still away.
func countMembersBeforeHang(d diagnose.Diagnosis, subject string) int {
	for _, finding := range d.Findings {
		_, isAway := finding.Fact("away_seconds")
		if isAway && finding.Subject == subject && finding.Class.Trigger() == diagnose.PollInterval {
			return countMembersBefore(finding)
		}
	}
	return 0
}

// followHungMember remembers that a consumer which was evicted at max.poll.interval.ms hasn't come back, even after the
// eviction has dropped out of the evidence. The consumer no longer counts as missing once the group has its former
// size, or was redeployed.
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
