// Package cacheslots says which findings call for a larger fetch session cache, so that an incident and a single
// diagnosis count the same brokers.
package cacheslots

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// AreTooFew reports whether a finding is a cache that its clients outgrow. More slots don't help against a leak, and
// one wave of evictions proves nothing unless the clients were counted.
func AreTooFew(finding diagnose.Finding) bool {
	goesOn := !finding.IsOver() && !finding.IsEnding()
	if !finding.Class.Is(diagnose.FullCache) || !goesOn || finding.Aside {
		return false
	}

	_, isCounted := finding.Fact("too_small")
	overflows := finding.Class == diagnose.CacheThrash || finding.Class == diagnose.CacheSaturated
	isInDoubt := finding.Confidence == diagnose.Provisional || finding.Confidence == diagnose.Open

	return isCounted || (overflows && !isInDoubt)
}
