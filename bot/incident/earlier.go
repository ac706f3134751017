package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Earlier returns what the next diagnosis needs to know of the incident's past: when the trouble began, which causes
// were named, and when the group last recovered. recovered is when the group's trouble on another card was over: see
// [Index.FindLastRecovery].
func (s State) Earlier(recovered time.Time) *diagnose.Earlier {
	earlier := &diagnose.Earlier{Recovered: timeline.Later(recovered, s.EndedBefore)}

	if s.hasRecovered() || s.IsBetweenFlaps() { // trouble that is found now is a relapse, with a beginning of its own
		earlier.Recovered = timeline.Later(cmp.Or(s.Gone, s.Ended, s.LeadStanding().Course.WellSince), earlier.Recovered)
		return earlier
	}

	earlier.Began, _ = s.Span()

	cause := s.cause()
	if s.Diagnosis == nil || s.Lead.isOtherGroupThan(cause) {
		return earlier
	}

	origin := s.findOrigin()
	earlier.Began = timeline.EarliestKnown(earlier.Began, origin.Onset)
	earlier.Rates = origin.Rates

	for _, entry := range s.History {
		isOwn := entry.Subject == cause.Subject && !entry.At.Before(s.Since)
		if isOwn && namesCause(diagnose.Finding{Class: entry.Class}) {
			earlier.Causes = append(earlier.Causes, diagnose.EarlierCause{Class: entry.Class, At: entry.At})
		}
	}

	return earlier
}
