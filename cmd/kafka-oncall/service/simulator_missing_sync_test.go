//go:build long

package service

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
)

// Both groups get few records, so nothing but its next eviction shows that the consumer still sends no SyncGroup.
func TestACardStaysOpenBetweenTwoMissingSyncGroups(t *testing.T) {
	for _, name := range []string{"billing00", "pricing30"} {
		t.Run(name, func(t *testing.T) {
			scenario := draw.New(9971).WithResponders().Keep(name)
			thread := findOnlyThread(t, playThreads(t, scenario, byWatcher), "Group "+name)

			for _, event := range scenario.Groups[0].Events {
				if event.Kind != draw.MissingSync {
					continue
				}

				mended := event.End() - troubleAt
				for _, message := range thread.messages {
					if message.IsCard && message.At < mended && strings.Contains(message.Lines[0], "🟢") {
						t.Errorf("before the fault is mended: %s", message)
					}
				}

				thread.wantCard(mended+20*minute, mended+20*minute, "🟢") // the loop must have missed its turn twice
			}
		})
	}
}
