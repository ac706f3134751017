package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// A group that can't grow is never fine: whoever was refused shows in its own log only.
func TestAFullGroupIsNotQuiet(t *testing.T) {
	for limit, full := range map[string]bool{"3": true, "4": false, "2147483647": false, "": false} {
		e := evidencetest.LightClone(evidencetest.CaseNamed(t, "quiet/group"))
		for i := range e.Brokers {
			e.Brokers[i].Settings = map[string]diagnose.Setting{"group.max.size": {Reading: e.Groups[0].Reading, Value: limit}}
		}
		f := Classify(e, diagnose.DefaultLimits()).Primary()
		if got := strings.Contains(f.Headline, "is full"); got != full || !full && f.Class != diagnose.Quiet {
			t.Errorf("3 consumers, group.max.size=%s: %s", limit, f.Headline)
		}
	}
}
