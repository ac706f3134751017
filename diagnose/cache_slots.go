package diagnose

// NeedsMoreCacheSlots reports whether a finding is a cache that its clients outgrow. More slots don't help against a leak, and
// one wave of evictions proves nothing unless the clients were counted. Incidents and single diagnoses both ask it, so
// that they count the same brokers.
func NeedsMoreCacheSlots(finding Finding) bool {
	goesOn := !finding.IsOver() && !finding.IsEnding()
	if !finding.Class.Is(FullCache) || !goesOn || finding.Aside {
		return false
	}

	_, isCounted := finding.Fact("too_small")
	overflows := finding.Class == CacheThrash || finding.Class == CacheSaturated
	isInDoubt := finding.Confidence == Provisional || finding.Confidence == Open

	return isCounted || (overflows && !isInDoubt)
}
