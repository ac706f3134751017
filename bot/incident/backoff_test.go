package incident

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// A call failed after 20 s. Spring's error handler committed, and backed off for 290 s under a limit of 300 s. So the
// consumer left sooner after its last commit than that limit.
func TestAPollTimeoutInABackOffReplacesItsSlowBatch(t *testing.T) {
	for name, change := range map[string]func(*diagnose.Diagnosis){
		"the next back-off has begun": func(*diagnose.Diagnosis) {},
		"the group has caught up": func(d *diagnose.Diagnosis) {
			lost, _ := d.Health[0].Sign(diagnose.SignMembersLost)
			d.Health[0].Signs = []diagnose.Sign{lost}
		},
	} {
		t.Run(name, func(t *testing.T) {
			backOff := readRecording(t, "commit-before-backoff")
			loss := rules.Classify(backOff, diagnose.DefaultLimits()).Primary().Dropout()
			w := newWorldBefore(t, backOff, loss.At.Add(-282*s))

			w.checkWith(backOff, change)
			w.wantEviction(diagnose.PollInterval)
		})
	}
}
