package incident

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A group may be empty because its last consumer was evicted. But if another consumer went on working after the
// eviction and left later, the eviction isn't the reason. The card must then advise starting the consumers, and not the
// steps against the eviction.

// wasEmptiedAfter reports whether a group has no consumers now, and still had one well after the given eviction. That
// eviction then isn't why the group is empty.
func (s Standing) wasEmptiedAfter(eviction diagnose.Finding) bool {
	evicted := eviction.Dropout().At
	isDatedEviction := eviction.Family == diagnose.FamilyEvictionTrigger && !evicted.IsZero()
	if !isDatedEviction || eviction.Class.Is(diagnose.ProcessDied) { // those steps restart the consumers anyway
		return false
	}

	isEmpty := s.HasStopped() && s.Traits.Measured && s.Traits.Members == 0
	emptied := timeline.Later(s.Evicted, s.Sign.Since)

	return isEmpty && emptied.Sub(evicted) > restartAfter
}
