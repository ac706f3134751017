// Package sample keeps go test ./... quick. It narrows generated inputs, such as seeds and the cases
// of the corpus, unless the build tag long is set. A sample is the same in every run.
//
// Tables that are written out in a test stay whole. Only -short narrows those too, which the race
// detector needs.
package sample

import (
	"cmp"
	"hash/crc32"
	"maps"
	"slices"
	"testing"
)

// IsWhole reports whether this run tries all generated inputs.
func IsWhole() bool {
	return long && !testing.Short()
}

// Size is full in a whole run, and small otherwise.
func Size[N ~int | ~int64 | ~uint64](full, small N) N {
	if IsWhole() {
		return full
	}
	return min(full, small)
}

// Has reports whether an input is tried: each in a whole run, and otherwise about one in so many.
// The choice is by name, so that a new input pushes no other out.
func Has(name string, oneIn uint32) bool {
	return IsWhole() || crc32.ChecksumIEEE([]byte(name))%oneIn == 0
}

// Cases is a table of cases, and under -short the n whose names sort last.
func Cases[K cmp.Ordered, V any](n int, all map[K]V) map[K]V {
	if !testing.Short() {
		return all
	}

	names := slices.Sorted(maps.Keys(all))
	kept := map[K]V{}
	for _, name := range names[max(0, len(names)-n):] {
		kept[name] = all[name]
	}
	return kept
}

// Every is a list of inputs, and under -short every nth of them, from the first on.
func Every[T any](nth int, all []T) []T {
	if !testing.Short() {
		return all
	}
	var kept []T
	for some := range slices.Chunk(all, nth) {
		kept = append(kept, some[0])
	}
	return kept
}

// SkipLong skips, under -short, a story that is costly and can't be cut. The race detector still
// gets it, since CI runs that only with -short.
func SkipLong(t testing.TB) {
	t.Helper()
	if testing.Short() && !raced {
		t.Skip("a long story; run it without -short") // .ci/lib.sh accepts a skip by this ending
	}
}
