package incident

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// appearance holds the values that decide which cause and which colour the card shows in Slack. It is compared before
// and after a check, to see whether the check has changed either.
type appearance struct {
	cause        Cause
	urgency      diagnose.Urgency
	looksBetter  bool
	hasRecovered bool
}

func (s *State) readAppearance() appearance {
	finding := s.cause()
	if s.hasRecovered() {
		return appearance{cause: causeOf(finding), hasRecovered: true}
	}

	if s.Kept && s.LeadStanding().State == diagnose.Healthy {
		return appearance{cause: causeOf(finding), looksBetter: true}
	}

	return appearance{cause: causeOf(finding), urgency: finding.Urgency}
}

// noteTurn protects the raw evidence of a check from deletion, if the check has changed the card's cause or colour. The
// database keeps evidence for only a limited number of an incident's checks, and spares the ids noted here. before is
// how the card looked before the check.
func (m *move) noteTurn(before appearance, evidenceID string) {
	if evidenceID != "" && m.state.readAppearance() != before {
		m.state.Turns = keepLast(m.state.Turns, evidenceID, maxHistory)
	}
}
