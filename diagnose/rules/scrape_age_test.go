package rules

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestBrokersLookNormalOnlyByFreshMetrics(t *testing.T) {
	for name, tc := range map[string]struct {
		queriedAfterScrape time.Duration
		status             diagnose.Status
		wantClass          diagnose.Class
		wantWords          string
	}{
		"the other sources were slow": {0, diagnose.StatusOK, diagnose.Quiet, "Brokers, partitions and disks look normal"},
		"the scrapes have stopped":    {90 * time.Second, diagnose.StatusOK, diagnose.Undecided, "Partitions and disks look normal"},
		"Prometheus didn't answer":    {0, diagnose.StatusTimeout, diagnose.Undecided, "Partitions and disks look normal"},
	} {
		t.Run(name, func(t *testing.T) {
			evidence := synthetic.World(synthetic.Stable(1), synthetic.Stable(2), synthetic.Stable(3)).Evidence()
			evidence.Metrics.Status = tc.status
			evidence.Metrics.AsOf = synthetic.T0.Add(tc.queriedAfterScrape)
			evidence.At = synthetic.T0.Add(90 * time.Second)

			finding := Classify(evidence, diagnose.DefaultLimits()).Primary()

			said := finding.Headline + ". " + finding.Summary
			if finding.Class != tc.wantClass || !strings.Contains(said, tc.wantWords) {
				t.Errorf("%s: %s", finding.Class, said)
			}
		})
	}
}
