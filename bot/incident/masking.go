package incident

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// maskPeoplesText masks secrets in the notes, corrections and plans of a stored incident. Earlier releases stored
// that text as it was typed, or masked fewer secrets.
func (s *State) maskPeoplesText() {
	for i, note := range s.Notes {
		s.Notes[i].Text = secret.Mask(note.Text)
	}

	for i, correction := range s.Corrections {
		s.Corrections[i].Words = secret.Mask(correction.Words)
	}

	for i, plan := range s.Plans {
		s.Plans[i].Words = secret.Mask(plan.Words)
	}

	for _, plan := range []*ledger.Plan{s.Plan, s.Overrun} {
		if plan != nil {
			plan.Words = secret.Mask(plan.Words)
		}
	}
}
