package incident

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// An eviction explains an empty group only if it took the last consumer. If that one went later, the group needs its
// consumers started, and the steps against the eviction don't help.

// wasEmptiedAfter reports whether a group has no consumers now, and still had one well after the given eviction. That
// eviction then isn't why the group is empty.
func (s Standing) wasEmptiedAfter(eviction diagnose.Finding) bool {
	evicted := eviction.Dropout().At
	isDatedEviction := eviction.Family == diagnose.FamilyEvictionTrigger && !evicted.IsZero()
	if !isDatedEviction || eviction.Class.Is(diagnose.ProcessDied) { // those steps restart the consumers anyway
		return false
	}

	isEmpty := s.HasStopped() && s.Traits.Measured && s.Traits.Members == 0
	emptied := moment.Later(s.Evicted, s.Sign.Since)

	return isEmpty && emptied.Sub(evicted) > restartAfter
}
