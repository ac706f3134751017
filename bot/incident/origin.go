package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Origin remembers when the card's trouble began, and how fast the group read before that. It is passed to later
// diagnoses, whose evidence no longer reaches back that far.
type Origin struct {
	// Subject is the subject of the card's cause. The origin is dropped when that subject changes.
	Subject string `json:"subject"`
	// Onset is when the trouble began, by the first verdict that named a cause. Later verdicts don't change it.
	Onset time.Time `json:"onset,omitzero"`
	// Rates are the group's read and write rates from before its lag began to grow.
	Rates *diagnose.EarlierRates `json:"rates,omitempty"`
}

// findOrigin returns when the card's trouble began, and the group's read and write rates from before its lag grew.
// Later checks need both, since their evidence no longer reaches back that far. The stored values are completed from
// the card's diagnosis. An incident that an earlier release stored has none, so there everything comes from the
// diagnosis.
func (s *State) findOrigin() Origin {
	cause := s.Diagnosis.Primary()

	origin := s.Origin
	if origin.Subject != cause.Subject {
		origin = Origin{Subject: cause.Subject}
	}

	if changes := s.Diagnosis.Changes; changes != nil && namesCause(cause) {
		origin.Onset = cmp.Or(origin.Onset, changes.Onset)
	}

	// The finding's rates win. They are the stored ones again, unless the group's rates have since changed in another
	// way.
	origin.Rates = cmp.Or(cause.EarlierRates(), origin.Rates)
	if cause.Class == diagnose.HotPartition { // the hot partition explains the lag better than the rates
		origin.Rates = nil
	}

	return origin
}
