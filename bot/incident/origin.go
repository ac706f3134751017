package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Origin is how the trouble of a card's cause began. Later checks read it, because their evidence no longer reaches
// back that far.
type Origin struct {
	// Subject is that of the cause.
	Subject string `json:"subject"`
	// Onset is fixed by the first verdict that names a cause.
	Onset time.Time `json:"onset,omitzero"`
	// Rates are a group's before its lag began to grow.
	Rates *diagnose.EarlierRates `json:"rates,omitempty"`
}

// findOrigin returns the stored origin, with what the card's diagnosis adds to it. An incident of an earlier release
// has only that diagnosis.
func (s *State) findOrigin() Origin {
	cause := s.Diagnosis.Primary()

	origin := s.Origin
	if origin.Subject != cause.Subject {
		origin = Origin{Subject: cause.Subject}
	}

	if changes := s.Diagnosis.Changes; changes != nil && namesCause(cause) {
		origin.Onset = cmp.Or(origin.Onset, changes.Onset)
	}

	// A finding repeats the stored rates, unless they have changed in another way since.
	origin.Rates = cmp.Or(cause.EarlierRates(), origin.Rates)
	if cause.Class == diagnose.HotPartition { // the skew came with the writes, and is the better answer
		origin.Rates = nil
	}

	return origin
}
