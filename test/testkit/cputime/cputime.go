// Package cputime measures work in processor time, which a busy machine doesn't stretch.
package cputime

import "time"

// Measure returns what the whole process used during a call, so the test must not be parallel.
func Measure(call func()) time.Duration {
	before := readClock()
	call()
	return readClock() - before
}
