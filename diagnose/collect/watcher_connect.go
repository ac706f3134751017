package collect

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// connectRounds is after how many of the watcher's rounds Connect is asked again.
const connectRounds = 3

// connectorWatch is what Connect last said of failed connectors. The watcher's lock guards it.
type connectorWatch struct {
	// sinks has, by group, when its connector was first seen failed.
	sinks map[string]time.Time
	// lacksGroup says that a source has failed, or a sink whose group isn't known. No lag would show that.
	lacksGroup bool
	// names are those connectors, and changed is when they last changed.
	names   []string
	changed time.Time
}

// followConnect runs beside the rounds, so that a worker that hangs delays none.
func (w *Watcher) followConnect(ctx context.Context) {
	tick := time.NewTicker(connectRounds * w.cfg.Tick)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			w.readConnectors(ctx)
		}
	}
}

// readConnectors keeps what it knew while Connect doesn't answer: that is no recovery.
func (w *Watcher) readConnectors(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, connectRounds*w.cfg.Interval)
	defer cancel()
	read := w.cfg.Connect.read(ctx, "", nil, func(group string) bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.groups[group] != nil
	})
	if !read.OK() {
		w.log.Debug("connectors were not read", "error", read.Error)
		return
	}
	now := w.cfg.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.connectors.note(read.Failed, now)
}

func (c *connectorWatch) note(failed []diagnose.FailedConnector, now time.Time) {
	sinks, names := map[string]time.Time{}, []string(nil)
	for _, x := range failed {
		switch since, known := c.sinks[x.Group]; {
		case x.Group == "":
			names = append(names, x.Name)
		case known:
			sinks[x.Group] = since
		default:
			sinks[x.Group] = now
		}
	}
	if !slices.Equal(names, c.names) {
		c.changed = now
	}
	c.sinks, c.names, c.lacksGroup = sinks, names, len(names) > 0
}
