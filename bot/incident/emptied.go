package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// An eviction explains an empty group only if it took the last consumer. If that one went later, the group needs its
// consumers started, and the steps against the eviction don't help.

// wasEmptiedAfter reports whether a group has no consumers, and still had one well after an eviction.
func (s Standing) wasEmptiedAfter(eviction diagnose.Finding) bool {
	evicted := eviction.Dropout().At
	isDatedEviction := eviction.Family == diagnose.FamilyEvictionTrigger && !evicted.IsZero()
	if !isDatedEviction || eviction.Class.Is(diagnose.ProcessDied) { // its steps start the consumers anyway
		return false
	}

	isEmpty := s.HasStopped() && s.Traits.Measured && s.Traits.Members == 0
	emptied := moment.Later(s.Evicted, s.Sign.Since)

	return isEmpty && emptied.Sub(evicted) > restartAfter
}

// leadWithLastDeath returns a diagnosis in which the death that emptied a group leads, in place of an earlier eviction.
func leadWithLastDeath(diagnosis diagnose.Diagnosis, standing Standing) diagnose.Diagnosis {
	lead := diagnosis.Primary()
	if !standing.wasEmptiedAfter(lead) {
		return diagnosis
	}

	isLaterDeath := func(f diagnose.Finding) bool {
		return f.Class == diagnose.ProcessGone && f.Subject == lead.Subject && f.Dropout().At.After(lead.Dropout().At)
	}

	return withLead(diagnosis, slices.IndexFunc(diagnosis.Findings, isLaterDeath))
}
