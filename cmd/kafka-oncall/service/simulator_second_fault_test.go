//go:build long

package service

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// A seed's second fault begins after its first has ended, so those that overlap are written out.
func TestSimulatorTellsASecondFaultBesideTheFirst(t *testing.T) {
	sample.NeedsAll(t)

	const firstLasts, secondAfter, secondLasts = 40 * time.Minute, 15 * time.Minute, 15 * time.Minute
	first := map[string]draw.Event{
		"too slow":          {Kind: draw.TooSlow, Work: 300 * time.Millisecond},
		"writes rise":       {Kind: draw.WritesRise, Rate: 400},
		"partition blocked": {Kind: draw.PartitionBlocked},
	}
	second := map[string]draw.Event{
		"a pod dies":         {Kind: draw.OneDead, Member: 1},
		"all pods die":       {Kind: draw.AllDead},
		"a consumer hangs":   {Kind: draw.OneHung, Member: 1},
		"a consumer freezes": {Kind: draw.Freezes, Member: 1, Count: 4, Pause: 80 * time.Second},
	}

	for firstName, a := range first {
		for secondName, b := range second {
			t.Run(firstName+", then "+secondName, func(t *testing.T) {
				a.At, a.Lasts = troubleAt, firstLasts
				b.At, b.Lasts = troubleAt+secondAfter, secondLasts
				scenario := newPlainGroups(1)
				scenario.Groups[0].Events = []draw.Event{a, b}

				run, messages := simulate(t, scenario, byWatcher)
				if *transcript {
					fmt.Println(judge.Tell(run, messages, scenario.Groups[0].Name), messages)
				}

				verdict := judge.Judge(run, messages)
				if judge.Sum([]judge.Verdict{verdict}).Cases[judge.MissingFaults] == 0 {
					t.Error("the judge found no card on which to look for the second fault")
				}

				bars := []judge.Bar{judge.MissingFaults, judge.RedWithoutStep, judge.MisleadingStatements, judge.Outages}
				for _, failure := range verdict.ListFailures() {
					if slices.Contains(bars, failure.Bar) {
						t.Error(failure)
					}
				}
			})
		}
	}
}
