// Package testgc trades memory for time in tests that go through the corpus. They make
// gigabytes of short-lived garbage, and by default spend a fifth of their time collecting it.
package testgc

import (
	"flag"
	"os"
	"runtime/debug"
)

// Relax collects garbage less often, unless GOGC is set. Call it from TestMain.
// Benchmarks keep Go's default, since collecting is part of what they measure.
func Relax() {
	flag.Parse()
	runsBenchmarks := flag.Lookup("test.bench").Value.String() != ""

	if os.Getenv("GOGC") == "" && !runsBenchmarks {
		debug.SetGCPercent(800)
		debug.SetMemoryLimit(1 << 30)
	}
}
