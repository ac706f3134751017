//go:build long

package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// act is an action on the thread of these tests, at a time after the fault.
func act(after time.Duration, kind draw.ActKind, lasts time.Duration) truth.Action {
	return truth.Action{Act: draw.Act{Kind: kind, At: faultAt + after, Lasts: lasts}, Group: "orders01", By: "ben", Thread: "1"}
}

func TestAnAnsweredOutageNeedsNoMention(t *testing.T) {
	red, orange := post(2*minute, "🔴 Group orders01", "slow batch"), post(2*minute, "🟠 Group orders01", "slow batch")
	closed := []Message{red, mention(2 * minute), edit(4*minute, "⚫ Group orders01", "slow batch")}
	for name, c := range map[string]struct {
		transcript []Message
		action     truth.Action
		bar        Bar
		fails      bool
	}{
		"a red card is acknowledged":     {[]Message{red}, act(3*minute, draw.Acknowledge, 0), Outages, false},
		"a red card is silenced":         {[]Message{red}, act(3*minute, draw.Silence, time.Hour), Outages, false},
		"an orange card is acknowledged": {[]Message{orange}, act(3*minute, draw.Acknowledge, 0), Outages, true},
		"Done stops no mention":          {[]Message{red}, act(3*minute, draw.PressDone, 0), Outages, true},
		"the group is ignored":           {nil, act(-minute, draw.Ignore, time.Hour), Outages, false},
		"it was ignored earlier":         {nil, act(-20*minute, draw.Ignore, 5*minute), Outages, true},
		"a command closes the card":      {closed, act(4*minute, draw.Resolve, 0), CalmInOutage, false},
		"it closes without a command":    {closed, act(4*minute, draw.Acknowledge, 0), CalmInOutage, true},
	} {
		run := truth.Run{Groups: []truth.Group{newGroup("orders01", draw.OneHung, stopped)}, Actions: []truth.Action{c.action}}
		if failed := listFailedBars(Judge(run, c.transcript)); slices.Contains(failed, c.bar) != c.fails {
			t.Errorf("%s: it fails %v; want %t for %q", name, failed, c.fails, c.bar)
		}
	}
}
