package watch

import (
	"cmp"
	"context"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/connect"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

const (
	// connectRounds is after how many of the watcher's rounds Connect is asked again.
	connectRounds = 3
	// connectorPatience outlasts an operator's automatic restart, and a pause for a change of configuration.
	connectorPatience = 2 * time.Minute
	// starvedMargin is how far the samples of a topic may lag behind the state of its source.
	starvedMargin = 3 * time.Minute
	// maxFedTopics bounds the sources whose names are remembered.
	maxFedTopics = 1000
)

// StoppedConnector is a failed or paused connector that has no group, so that no lag would show it.
type StoppedConnector struct {
	Name string
	// Paused says that it hasn't failed, Urgent that its failure leaves records where they are.
	Paused, Urgent bool
	// Since is when Connect first said so, At when it last did.
	Since, At time.Time
}

// sourceStop is the time in which a source wrote nothing to its topics.
type sourceStop struct {
	topics   []string
	from, to time.Time
}

// connectorWatch is what Connect last said. The watcher's lock guards it.
type connectorWatch struct {
	// sinks has, by group, when its connector was first seen failed.
	sinks map[string]time.Time
	// stopped and starved are by connector.
	stopped     map[string]StoppedConnector
	sourceStops map[string]sourceStop
	// fedTopics has a topic of each source that has stood. People ask for it by name, also once it runs again.
	fedTopics map[string]string
	// answered is when Connect last did, or else was first asked. gap is why it hasn't since.
	answered time.Time
	gap      coverage.Reason
}

// readConnectors keeps what it knew while Connect doesn't answer: that is no recovery.
func (w *Watcher) readConnectors(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("reading the connectors panicked", "panic", p, "stack", string(debug.Stack()))
			w.withConnectors(func(c *connectorWatch) { c.noteGap(coverage.Failed, w.cfg.Now()) })
		}
	}()

	ctx, cancel := context.WithTimeout(ctx, connectRounds*w.cfg.Interval)
	defer cancel()

	read := w.cfg.Connect.Read(ctx, "")
	now := w.cfg.Now()
	if !read.OK() {
		w.log.Debug("connectors were not read", "error", read.Error)
		w.withConnectors(func(c *connectorWatch) { c.noteGap(coverage.ReasonOf(read.Status), now) })
		return
	}

	var unlisted []string
	w.withConnectors(func(c *connectorWatch) {
		if len(read.Failed) > 0 {
			connect.MatchSinks(&read, w.groups.listSinkGroups(), func(group string) bool { return w.groups.byID[group] != nil })
		}
		c.note(read, now)
		unlisted = c.noteStarved(connect.ListStoppedSources(read), now)
	})

	for _, name := range unlisted {
		if topics, err := w.cfg.Connect.ListTopics(ctx, name); err == nil {
			w.withConnectors(func(c *connectorWatch) { c.noteTopics(name, topics, now) })
		}
	}
}

func (w *Watcher) withConnectors(do func(*connectorWatch)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do(&w.connectors)
}

func (c *connectorWatch) noteGap(why coverage.Reason, now time.Time) {
	c.gap = why
	c.answered = cmp.Or(c.answered, now)
}

func (c *connectorWatch) note(read diagnose.Connect, now time.Time) {
	sinks := map[string]time.Time{}
	stopped := map[string]StoppedConnector{}
	stop := func(x StoppedConnector) {
		x.Since = cmp.Or(c.stopped[x.Name].Since, now)
		x.At = now
		stopped[x.Name] = x
	}

	for _, x := range read.Paused {
		if x.Type == diagnose.SourceConnector { // a sink's lag shows whether its pause matters
			stop(StoppedConnector{Name: x.Name, Paused: true})
		}
	}

	for _, x := range read.Failed {
		if x.Group == "" {
			stop(StoppedConnector{Name: x.Name, Urgent: x.Stops()})
		} else {
			sinks[x.Group] = cmp.Or(c.sinks[x.Group], now)
		}
	}

	for _, name := range read.Unsettled { // it doesn't run yet
		if x, stood := c.stopped[name]; stood {
			stopped[name] = x
		}
	}

	c.sinks = sinks
	c.stopped = stopped
	c.answered = now
	c.gap = ""
}

func (c *connectorWatch) noteTopics(source string, topics []string, now time.Time) {
	c.sourceStops[source] = sourceStop{topics, c.stopped[source].Since, now}
	if c.fedTopics == nil || len(c.fedTopics) >= maxFedTopics {
		c.fedTopics = map[string]string{}
	}
	if len(topics) > 0 {
		c.fedTopics[source] = slices.Min(topics)
	}
}

// noteStarved returns the sources whose topics have yet to be listed. Those don't change while a source stands.
func (c *connectorWatch) noteStarved(sources []string, now time.Time) (unlisted []string) {
	if c.sourceStops == nil {
		c.sourceStops = map[string]sourceStop{}
	}

	for _, name := range sources {
		if s, listed := c.sourceStops[name]; listed && s.from.Equal(c.stopped[name].Since) {
			c.sourceStops[name] = sourceStop{s.topics, s.from, now}
		} else {
			unlisted = append(unlisted, name)
		}
	}

	for name, s := range c.sourceStops {
		if x := c.stopped[name]; x.Since.Equal(s.from) && x.At.Before(now) { // it is unassigned or restarting
			c.sourceStops[name] = sourceStop{s.topics, s.from, now}
		} else if now.Sub(s.to) > starvedMargin {
			delete(c.sourceStops, name)
		}
	}

	return unlisted
}

// StoppedConnectors returns those that have stood for a while, by name.
func (w *Watcher) StoppedConnectors() (all []StoppedConnector) {
	w.withConnectors(func(c *connectorWatch) {
		for _, name := range slices.Sorted(maps.Keys(c.stopped)) {
			if x := c.stopped[name]; x.At.Sub(x.Since) >= connectorPatience {
				all = append(all, x)
			}
		}
	})

	return all
}

// IsStarved reports whether a stopped source connector explains that a topic has got nothing since a moment. One that
// stopped long before doesn't: something else has written there since.
func (w *Watcher) IsStarved(topic string, since time.Time) (starved bool) {
	w.withConnectors(func(c *connectorWatch) {
		for _, s := range c.sourceStops {
			starved = starved || (since.Sub(s.from) <= starvedMargin && slices.Contains(s.topics, topic))
		}
	})
	return starved
}

// ListFedTopics has a topic of each source connector that has stood, by the connector's name.
func (w *Watcher) ListFedTopics() map[string]string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.connectors.fedTopics)
}
