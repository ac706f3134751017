package rules

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// addImpact completes each finding's impact with what was measured of its subject.
func addImpact(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	for _, c := range found {
		for _, s := range f.HealthOf(c.Subject).Signs {
			switch s.Kind {
			case diagnose.SignStalled, diagnose.SignUnread, diagnose.SignBehind:
				c.Impact.Lag = max(c.Impact.Lag, s.Records)
			case diagnose.SignRewound:
				c.Impact.Reprocessed = true
			default:
			}
		}
	}
	return found
}
