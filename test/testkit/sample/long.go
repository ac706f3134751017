//go:build long

package sample

import "testing"

const long = true

// NeedsAll skips, under -short, a long test that says nothing about a sample, or that is too slow for the
// race detector. It exists only with the build tag long, which such a test's file must have.
func NeedsAll(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs all of its inputs; run it without -short")
	}
}
