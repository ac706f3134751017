// Package testgc trades memory for time in tests that go through the corpus. They make
// gigabytes of short-lived garbage, and by default spend a fifth of their time collecting it.
package testgc

import (
	"os"
	"runtime/debug"
)

// Relax collects garbage less often, unless GOGC is set. Call it from TestMain.
func Relax() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(800)
		debug.SetMemoryLimit(1 << 30)
	}
}
