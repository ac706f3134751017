package incident

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// face is what decides a card's cause and colour.
type face struct {
	cause        Cause
	urgency      diagnose.Urgency
	looksBetter  bool
	hasRecovered bool
}

func (s *State) readFace() face {
	f := s.cause()
	if s.hasRecovered() {
		return face{cause: causeOf(f), hasRecovered: true}
	}

	if s.Kept && s.LeadStanding().State == diagnose.Well {
		return face{cause: causeOf(f), looksBetter: true}
	}

	return face{cause: causeOf(f), urgency: f.Urgency}
}

// noteTurn remembers the evidence of a check that has changed the card's cause or colour, so that the store keeps it.
func (m *move) noteTurn(before face, evidenceID string) {
	if evidenceID != "" && m.s.readFace() != before {
		m.s.Turns = keepLast(m.s.Turns, evidenceID, maxHistory)
	}
}
