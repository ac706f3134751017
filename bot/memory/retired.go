package memory

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
)

// RetirementGrace is how long a group may still read after somebody has called it retired: they may be shutting it down.
const RetirementGrace = 15 * time.Minute

// WatchRetired tells the worker of each retired group that reads again.
func (m *Overrides) WatchRetired(ctx context.Context) {
	watcher, ok := m.Collector.(env.ReaderWatcher)
	if !ok {
		return
	}

	for {
		m.Loops.Sleep(ctx, time.Minute, nil)
		if m.Loops.Stopping(ctx) {
			return
		}

		m.reportResumed(ctx, watcher)
	}
}

// reportResumed appends an event for each retired group that has read since its grace ended.
func (m *Overrides) reportResumed(ctx context.Context, watcher env.ReaderWatcher) {
	holding, _, _ := m.ReadOverrides(ctx) // Apply logs an error
	for _, override := range holding {
		if !override.Retired {
			continue
		}

		graceEnd := override.At.Add(RetirementGrace)
		if !watcher.LastRead(override.Cluster, override.Group).After(graceEnd) {
			continue
		}

		if err := m.Inbox.Append(ctx, env.EventResumed, override.Ref()); err != nil {
			m.Log.Warn("a retired group reads again, and that was not kept; trying again in a minute", "error", err)
		}
	}
}
