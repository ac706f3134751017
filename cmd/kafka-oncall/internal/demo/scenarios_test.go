package demo

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/demo/playback"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

func TestEachScenarioHasItsRecording(t *testing.T) {
	for _, p := range Scenarios() {
		r, err := playback.Load(p.Name)
		if err != nil {
			t.Fatal(err)
		}
		if got := rules.Classify(r.Snapshots[0], diagnose.DefaultLimits()).Primary().Class; got != p.expect {
			t.Errorf("%s is judged %s", p.Name, got)
		}
	}
}
