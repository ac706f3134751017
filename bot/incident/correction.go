package incident

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Correction is what somebody says the cause really was. It stays in the incident's
// state, beside the evidence, for whoever wants to know how good the verdicts are.
type Correction struct {
	By string    `json:"by"`
	At time.Time `json:"at"`
	// Shown is the verdict that was wrong.
	Shown diagnose.Class `json:"shown"`
	// Really is the true cause. It is empty if no class describes that.
	Really diagnose.Class `json:"really,omitempty"`
	Words  string         `json:"words,omitempty"`
}

const maxCorrections = 20

func (e Corrected) apply(m *move) {
	if len(m.state.Corrections) >= maxCorrections {
		return
	}

	correction := e.Correction
	correction.At = m.now

	m.state.Corrections = append(m.state.Corrections, correction)
	m.addEffect(Say{Line: LineCorrected, Correction: &correction})
}
