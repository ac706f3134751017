// Package sample narrows a test's inputs under go test -short, and leaves them whole otherwise.
// A sample is the same in every run.
package sample

import (
	"hash/crc32"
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

// NeedsAll skips, under -short, a test that says nothing about a sample.
func NeedsAll(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs all of its inputs; run it without -short")
	}
}
