package eviction

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnEvictionIsOverOnceItsMemberIsBackForGood(t *testing.T) {
	droppedAt := time.Date(2026, 3, 4, 7, 2, 0, 0, time.UTC)
	dropped := diagnose.FactTime("dropped_at", droppedAt)
	back := diagnose.FactCount("return_seconds", 60)

	for name, c := range map[string]struct {
		facts []diagnose.Fact
		want  bool
	}{
		"away":      {[]diagnose.Fact{dropped}, false},
		"back":      {[]diagnose.Fact{dropped, back}, true},
		"in a loop": {[]diagnose.Fact{dropped, back, diagnose.FactCount("loop_seconds", 300)}, false},
	} {
		finding := diagnose.Finding{Family: diagnose.FamilyEvictionTrigger, Facts: c.facts}

		if got := IsOver(finding); got != c.want {
			t.Errorf("%s: over is %t", name, got)
		}
		if at, _ := FindReturn(finding); c.want && at.Sub(droppedAt) != time.Minute {
			t.Errorf("%s: it returned at %s", name, at)
		}
	}
}
