//go:build long

package mixed

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

func fullSpec(seed uint64) Spec {
	return Spec{Seed: seed, Groups: 230, Sick: 70, WarmUp: 4 * time.Minute, Length: 13 * time.Minute}
}

func TestPlanKeepsItsBounds(t *testing.T) {
	for seed := range uint64(20) {
		p, err := NewPlan(fullSpec(seed))
		if err != nil {
			t.Fatal(err)
		}
		if again, _ := NewPlan(fullSpec(seed)); !reflect.DeepEqual(p, again) {
			t.Errorf("seed %d gives two plans", seed)
		}
		names, forms, sick := map[string]bool{}, map[string]bool{}, 0
		for _, g := range p.Groups {
			names[logName(g.Name)], forms[g.Form] = true, true
			scored := slices.DeleteFunc(slices.Clone(g.AskAt), func(at stage.Seconds) bool { return !g.isScoredAt(at) })
			if len(slices.Compact(scored)) < 2 || slices.Min(g.AskAt) < p.WarmUp || slices.Max(g.AskAt) > p.Length {
				t.Errorf("seed %d: bad questions in %+v", seed, g)
			}
			if g.Sick {
				sick++
				if g.FaultAt < p.WarmUp || g.ScoredFrom-g.FaultAt > 7*60 || len(g.Accepted) == 0 {
					t.Errorf("seed %d: bad fault in %+v", seed, g)
				}
			}
		}
		if len(names) != 230 || sick != 70 || len(forms) != len(FormNames())-len(wideForms()) {
			t.Errorf("seed %d: %d names, %d sick, %d forms", seed, len(names), sick, len(forms))
		}
	}
}

func TestPlanRejectsBadSpecs(t *testing.T) {
	for want, change := range map[string]func(*Spec){
		"groups 0":                func(s *Spec) { s.Groups = 0 },
		"sick 231":                func(s *Spec) { s.Sick = 231 },
		"warm-up 1s":              func(s *Spec) { s.WarmUp = time.Second },
		`form "stuk"`:             func(s *Spec) { s.Forms = []string{"stuk"} },
		"no form for 70 sick":     func(s *Spec) { s.Length = 5 * time.Minute },
		"no form for 160 healthy": func(s *Spec) { s.Forms = []string{"stuck"} },
	} {
		spec := fullSpec(1)
		change(&spec)
		if _, err := NewPlan(spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestTriggersAreDrawnEvenly(t *testing.T) {
	spec, _ := DefaultSpec(Triggers)
	for spec.Seed = range uint64(20) {
		p, err := NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		counts := map[stage.Trigger]int{}
		for _, g := range p.Groups {
			if g.Sick && g.Period == 0 {
				counts[g.Trigger]++
			}
			if slices.Max(g.AskAt) > p.Length || g.KIP848 && g.Trigger == stage.JoinSync || g.Trigger == stage.PollInterval && g.Lasts <= g.PollLimit {
				t.Errorf("seed %d: %+v", spec.Seed, g)
			}
		}
		if want := (map[stage.Trigger]int{stage.SessionTimeout: 20, stage.PollInterval: 20, stage.JoinSync: 20}); !reflect.DeepEqual(counts, want) {
			t.Errorf("seed %d: %v", spec.Seed, counts)
		}
	}
}

func TestReportSetsArePlayedApart(t *testing.T) {
	for first, names := range map[string][]string{"session-limit": nil, "long-batch": {secondSet}} {
		p, err := NewPlan(Spec{Scenario: Reports, Groups: 12, WarmUp: 2 * time.Minute, Length: 11 * time.Minute, Forms: names})
		if err != nil {
			t.Fatal(err)
		}
		if p.Groups[0].Form != first || !p.Groups[11].Sick {
			t.Errorf("forms %v give %+v", names, p.Groups)
		}
	}
}
