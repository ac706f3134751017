//go:build long

package service

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// No broker's metrics show here whether anybody was fenced.
func TestAStaticMembersRestartIsNothingToDo(t *testing.T) {
	sample.NeedsAll(t)

	for name, c := range map[string]struct {
		protocol draw.Protocol
		away     time.Duration
		// doubted is how long after the deploy's start a duplicate instance id may still fit.
		doubted time.Duration
	}{
		"it skips commits":      {draw.Eager, 20 * time.Second, 0},
		"it is back at once":    {draw.Eager, 3 * time.Second, 3 * minute},
		"KIP-848 fences nobody": {draw.KIP848, 3 * time.Second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			scenario := newTroubledGroup(draw.Event{Kind: draw.RollingDeploy, Lasts: minute, Pause: c.away})
			group := &scenario.Groups[0]
			group.Static, group.Protocol, group.Client = true, c.protocol, draw.Java

			var start time.Time
			isNamed := false

			diagnoseAllAlong(t, scenario, func(_ diagnose.Evidence, d diagnose.Diagnosis) {
				if start.IsZero() {
					start = d.At.Add(-draw.LeadIn)
				}

				finding := d.Primary()
				isNamed = isNamed || finding.Class == diagnose.RollingDeploy

				isDoubt := finding.Urgency == diagnose.CanWait && d.At.Sub(start) < troubleAt+c.doubted
				if finding.Urgency != diagnose.NothingToDo && !isDoubt {
					t.Errorf("%s is %s: %s", d.At.Format(time.TimeOnly), finding.Urgency, finding.Headline)
				}
			})

			if !isNamed {
				t.Error("no answer names the restart")
			}
		})
	}
}

func TestAnInstanceIDThatKeepsChangingHandsIsNoPlainRestart(t *testing.T) {
	var takeovers []draw.Event
	for n := range 3 {
		takeovers = append(takeovers, draw.Event{Kind: draw.OneDead, Member: 1, At: time.Duration(n) * minute, Lasts: time.Second})
	}

	scenario := newTroubledGroup(takeovers...)
	scenario.Groups[0].Static = true

	diagnoseAllAlong(t, scenario, func(_ diagnose.Evidence, d diagnose.Diagnosis) {
		sinceFirst := d.At.Sub(d.At.Truncate(24*time.Hour)) - troubleAt
		if sinceFirst > 90*time.Second && sinceFirst < 10*minute && d.Primary().Urgency != diagnose.Today {
			t.Errorf("after %s it is %s: %s", sinceFirst, d.Primary().Urgency, d.Primary().Headline)
		}
	})
}
