package main

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// tuneCollector spends time to save memory, as a server mostly waits. A small heap gets more
// room to grow: it would be collected all the time otherwise.
func tuneCollector(ctx context.Context) {
	const largeHeap, smallGrowth, largeGrowth = 64 << 20, 50, 15
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for {
		if metrics.Read(live); live[0].Value.Uint64() < largeHeap {
			debug.SetGCPercent(smallGrowth)
		} else {
			debug.SetGCPercent(largeGrowth)
		}

		select {
		case <-ctx.Done():
			return
		case <-time.After(5 * time.Second):
		}
	}
}
