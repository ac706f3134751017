package rules

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
)

// addImpact completes each finding's impact with what was measured of its subject.
func addImpact(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	for _, c := range found {
		c.Impact.UrgentInSeconds = int(health.FindUrgentIn(f.SubjectGroup(c.Subject), f.HealthOf(c.Subject)).Seconds())
		for _, s := range f.HealthOf(c.Subject).Signs {
			switch s.Kind {
			case diagnose.SignStalled, diagnose.SignUnread, diagnose.SignBehind, diagnose.SignPaused:
				c.Impact.Lag = max(c.Impact.Lag, s.Records)
			case diagnose.SignExpiring:
				if left := int(s.Due.Sub(f.At()).Truncate(10 * time.Minute).Seconds()); left > 0 {
					c.Impact.UrgentInSeconds = min(left, cmp.Or(c.Impact.UrgentInSeconds, left))
				}
			case diagnose.SignRewound:
				c.Impact.Reprocessed = true
			default:
			}
		}
	}

	return found
}
