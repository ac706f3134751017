package synthetic

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// injected is what was done to a cluster in a case whose verdict must be
// another class, or a doubt: the score compares with this.
type injected struct {
	class diagnose.Class
	// partial: the source that would decide is missing on purpose.
	partial bool
}

// InjectedIn holds the truth of those synthetic cases whose `primary` is not
// it. Near misses that lie below a threshold have no other truth than `primary`.
var InjectedIn = map[string]injected{
	"cache-thrash/near-evictions-absent":          {diagnose.CacheThrash, true},
	"client-unreachable/near-no-client-metrics":   {diagnose.ClientUnreachable, true},
	"coordinator-trouble/near-one-group":          {diagnose.CoordinatorTrouble, false},
	"duplicate-static-id/near-beats-not-visible":  {diagnose.DuplicateStaticID, true},
	"duplicate-static-id/near-fenced-not-visible": {diagnose.DuplicateStaticID, true},
	"poll-interval/near-idle":                     {diagnose.RollingDeploy, false},
	"poll-interval/near-two-sick-groups":          {diagnose.SessionTimeout, false},
	"process-gone/near-88s":                       {diagnose.ProcessGone, false},
	"rebalance-timeout/near-counters-missing":     {diagnose.RebalanceTimeout, true},
	"removed-by-admin/near-no-broker-metrics":     {diagnose.RemovedByAdmin, true},
	"undecided/no-baseline":                       {diagnose.SessionTimeout, true},
}

// Describe adds the truth to case.json.
func (i injected) Describe(words map[string]any) {
	if i.class != "" {
		words["class"] = i.class
	}
	if i.partial {
		words["telemetry"] = "partial"
	}
}
