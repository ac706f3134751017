package timeline

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyAGrowingLagBecomesUrgent(t *testing.T) {
	// 600 records take 5 minutes to read, so 120 are read a minute.
	behind := func(state diagnose.HealthState, growth float64) diagnose.Sign {
		return diagnose.Sign{Kind: diagnose.SignBehind, State: state, Records: 600, BehindSeconds: 300, PerMinute: growth}
	}
	for name, c := range map[string]struct {
		sign diagnose.Sign
		want time.Duration
	}{
		"twice as much is written": {behind(diagnose.Unhealthy, 120), 110 * time.Minute},
		"level":                    {behind(diagnose.Unhealthy, 0), 0},
		"shrinking":                {behind(diagnose.Recovering, -60), 0},
		"no rates":                 {behind(diagnose.HealthUnknown, 0), 0},
		"stopped":                  {diagnose.Sign{Kind: diagnose.SignStalled, State: diagnose.Unhealthy, BehindSeconds: 300}, 0},
	} {
		if got := FindUrgentIn(c.sign); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
