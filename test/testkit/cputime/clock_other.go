//go:build !unix

package cputime

import "time"

var start = time.Now()

// readClock falls back on elapsed time: Windows counts processor time in steps of 16 ms.
func readClock() time.Duration { return time.Since(start) }
