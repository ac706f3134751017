package channelsim

import (
	"flag"
	"maps"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

var (
	histories = flag.Int("histories", 0, "how many histories TestPromises plays; 0 = its default")
	firstSeed = flag.Uint64("first-seed", 1, "the seed of the first history")
)

// Run plays histories, by default n, and under -short a hundredth of them. For each broken promise it prints the shortest of a few transcripts.
func Run(t *testing.T, n int, start func(*World) Bot) {
	const shrunkPerPromise = 3
	if n = sample.Size(n, 1+n/100); *histories > 0 {
		n = *histories
	}
	broken, shortest := map[Promise]int{}, map[Promise]*Breach{}
	for seed := *firstSeed; seed < *firstSeed+uint64(n); seed++ {
		h, b := playSeed(seed, start)
		if b == nil {
			continue
		}
		t.Logf("seed %d: %s", seed, b.What)
		if broken[b.Promise]++; broken[b.Promise] <= shrunkPerPromise {
			if b = shorten(h, b.Promise, start); shortest[b.Promise] == nil || len(b.Transcript) < len(shortest[b.Promise].Transcript) {
				shortest[b.Promise] = b
			}
		}
	}
	for _, p := range slices.Sorted(maps.Keys(broken)) {
		t.Errorf("%d of %d histories break %v", broken[p], n, shortest[p])
	}
}

// Replay plays the histories of some seeds.
func Replay(t *testing.T, start func(*World) Bot, seeds ...uint64) {
	for _, seed := range seeds {
		if h, b := playSeed(seed, start); b != nil {
			t.Errorf("seed %d breaks %v", seed, shorten(h, b.Promise, start))
		}
	}
}

// playSeed plays a seed's history, and again with crashes in place of its first loop. It stops at a breach.
func playSeed(seed uint64, start func(*World) Bot) (History, *Breach) {
	h := Draw(seed)
	loop := slices.IndexFunc(h.Acts, func(a Act) bool { return a.Kind == Loop })
	if b := Play(h, false, start); b != nil || loop < 0 {
		return h, b
	}
	h.Acts[loop].Kind = CrashLoop
	return h, Play(h, false, start)
}

// shorten leaves out acts for as long as the history breaks the same promise, and returns that breach.
func shorten(h History, promise Promise, start func(*World) Bot) *Breach {
	for i := len(h.Acts) - 1; i >= 0; i-- {
		shorter := History{h.Seed, h.Setup, slices.Delete(slices.Clone(h.Acts), i, i+1)}
		if b := Play(shorter, false, start); b != nil && b.Promise == promise {
			h, i = shorter, len(shorter.Acts)
		}
	}
	return Play(h, true, start)
}
