package calls

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestPaceFallsWhileSlowAndRisesAfterwards(t *testing.T) {
	const slow = 5 * time.Second
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		most, now := 1+r.IntN(8), time.Unix(1e9, 0)
		p := NewPace(most, slow)
		run := func(took time.Duration) {
			before := p.Limit()
			p.Observe(now, now.Add(took))
			now = now.Add(took)
			limit, isSlow := p.Limit(), took >= slow
			rests := isSlow && before == 1
			switch {
			case limit < 1 || limit > most || p.Allows(limit, now.Add(time.Hour)):
				t.Fatalf("seed %d: %d of %d may run", seed, limit, most)
			case p.IsSlow() != isSlow, isSlow && before > 1 && limit > before/2, !isSlow && limit < before:
				t.Fatalf("seed %d: from %d to %d after %s", seed, before, limit, took)
			case p.Allows(0, now) == rests, !p.Allows(0, now.Add(min(took, longest)/2)):
				t.Fatalf("seed %d: the wrong rest after %s at %d", seed, took, before)
			}
		}
		for range r.IntN(30) {
			run([]time.Duration{0, slow - 1, slow, 2 * slow, time.Hour}[r.IntN(5)])
		}
		for range most {
			run(time.Second)
		}
		if !p.Allows(most-1, now) {
			t.Fatalf("seed %d: %d of %d may run after as many quick ones", seed, p.Limit(), most)
		}
	}
}
