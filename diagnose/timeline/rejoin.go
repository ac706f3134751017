package timeline

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// MayHaveRejoined reports whether a member may be a process that was evicted and came back under a new member id. That
// is so if the last member to leave with its host and client id had committed, and then fell silent until a timeout.
// A consumer that a deploy closes commits until it leaves.
func (t *Timeline) MayHaveRejoined(id string) bool {
	membership := t.Membership

	joinRecord := membership.findFirstRecord(id)
	member := membership.ListingOf(joinRecord).Member(id)

	for record := joinRecord; record > 0; record-- {
		step, _ := membership.StepTo(record)

		for gone := range step.walkGone() {
			if gone.Host == member.Host && gone.ClientID == member.ClientID {
				return t.wasSilentUntilTimeout(gone, step.After.At())
			}
		}
	}

	return false
}

// wasSilentUntilTimeout reports whether a member's last commit came at least its shorter timeout before it left.
func (t *Timeline) wasSilentUntilTimeout(member *diagnose.RecordMember, left time.Time) bool {
	commits := t.Commits()
	lastCommit := findLast(commits.ListRequestTimes(member.ID, left))
	timeout := time.Duration(min(member.SessionTimeoutMS, member.RebalanceTimeoutMS)) * time.Millisecond

	return !lastCommit.IsZero() && timeout > 0 && left.Sub(lastCommit) >= timeout
}
