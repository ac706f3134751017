// Package sample narrows a test's inputs under go test -short, and leaves them whole otherwise.
// A sample is the same in every run.
package sample

import (
	"cmp"
	"hash/crc32"
	"maps"
	"slices"
	"testing"
)

// Size is short under -short, and full otherwise.
func Size[N ~int | ~int64 | ~uint64](full, short N) N {
	if testing.Short() {
		return min(full, short)
	}
	return full
}

// Has reports whether an input is tried: under -short about one in so many. The choice is by name,
// so that a new input pushes no other out.
func Has(name string, oneIn uint32) bool {
	return !testing.Short() || crc32.ChecksumIEEE([]byte(name))%oneIn == 0
}

// Cases is a table of cases, and under -short the n whose names sort last.
func Cases[K cmp.Ordered, V any](n int, all map[K]V) map[K]V {
	kept := map[K]V{}
	for _, name := range slices.Sorted(maps.Keys(all))[len(all)-Size(len(all), n):] {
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

// NeedsAll skips, under -short, a test that says nothing about a sample.
func NeedsAll(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs all of its inputs; run it without -short")
	}
}

// SkipLong skips, under -short, a story that is costly and can't be cut. The race detector still
// gets it, since CI runs that only with -short.
func SkipLong(t testing.TB) {
	t.Helper()
	if testing.Short() && !raced {
		t.Skip("a long story; run it without -short") // .ci/lib.sh accepts a skip by this ending
	}
}
