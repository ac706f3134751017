//go:build long

package mixed

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

func TestScoreLoops(t *testing.T) {
	card := func(at stage.Seconds, lines ...string) stage.Version {
		return stage.Version{At: at, TS: "1", Edit: at > 320, Lines: lines}
	}
	froze, fixed := card(200, "🟠 mail-001 froze"), card(700, "🟢 Fixed: mail-001")
	for name, c := range map[string]struct {
		versions []stage.Version
		missed   []string
	}{
		"right":          {[]stage.Version{froze, fixed}, nil},
		"late":           {[]stage.Version{card(271, "🟠 mail-001 froze"), fixed}, []string{"the true trigger"}},
		"loses its lead": {[]stage.Version{froze, card(400, "🟠 mail-001 lags", "Also: it froze"), fixed}, []string{"the true trigger"}},
		"green between":  {[]stage.Version{froze, card(330, "🟢 mail-001 froze"), card(340, "🟠 mail-001 froze"), fixed}, []string{"seconds of a loop"}},
		"confirmed":      {[]stage.Version{card(180, "🟠 mail-001 lags", stage.SmallPrint+"confirmed"), froze, fixed}, []string{"no other cause"}},
		"only over":      {[]stage.Version{froze, card(700, "🟢 mail-001")}, []string{"after the change"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := oneOutage()
			r.Until, r.Groups[0].Trigger, r.Groups[0].ScoredFrom = 1200, stage.SessionTimeout, 101
			r.Losses = map[string][]stage.Seconds{"mail-001": {150, 260, 370}}
			var missed []string
			for _, b := range (reading{ChannelRun: r, threads: stage.SplitThreads(c.versions), faults: r.Groups[:1]}).scoreLoops() {
				if !b.Met() || b.Cases != 1 {
					missed = append(missed, b.Demand)
				}
			}
			if !slices.EqualFunc(missed, c.missed, strings.HasPrefix) {
				t.Errorf("missed %q, want %q", missed, c.missed)
			}
		})
	}
}

func TestLoopsCoverEveryLibrary(t *testing.T) {
	spec, _ := DefaultSpec(ChannelLoops)
	for spec.Seed = range uint64(20) {
		p, err := NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		loops, libraries := 0, map[stage.Library]bool{}
		for _, g := range p.Groups {
			if g.Trigger != "" {
				loops, libraries[g.Library] = loops+1, true
			}
			if g.Sick && (g.FaultAt < p.WarmUp || g.mendedAt()+fixBar > p.Length) {
				t.Errorf("seed %d: %s lasts from %d to %d s", spec.Seed, g.label(), g.FaultAt, g.mendedAt())
			}
		}
		if loops != 32 || len(libraries) != 9 {
			t.Errorf("seed %d: %d loops over %v", spec.Seed, loops, libraries)
		}
	}
}
