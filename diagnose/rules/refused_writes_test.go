package rules

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// A cluster that refuses what producers send looks normal from every other side.
func TestRefusedWritesAreNeverQuiet(t *testing.T) {
	refuses := synthetic.Stable(1)
	refuses.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalWritesRefused: {{At: synthetic.Ago(2 * time.Minute), N: 40}}}
	for _, c := range []struct {
		name   string
		broker synthetic.BrokerSpec
		want   diagnose.Class
	}{
		{"refuses", refuses, diagnose.WritesRejected},
		{"healthy", synthetic.Stable(1), diagnose.Quiet},
	} {
		f := Classify(synthetic.World(synthetic.Stable(2), c.broker).Evidence(), diagnose.DefaultLimits()).Primary()
		if f.Class != c.want {
			t.Errorf("%s: %s (%s), want %s", c.name, f.Class, f.Headline, c.want)
		}
		if c.want == diagnose.WritesRejected && (!strings.HasPrefix(f.Headline, "Broker 1 rejected Produce requests") || f.Urgency != diagnose.Today) {
			t.Errorf("%s: %q, %s", c.name, f.Headline, f.Urgency)
		}
	}
}
