package watch

import (
	"cmp"
	"context"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
)

const (
	// connectRounds is after how many of the watcher's rounds Connect is asked again.
	connectRounds = 3
	// connectorPatience is how long a connector may be stopped before it is reported. It outlasts an operator's
	// automatic restart, and a pause for a change of configuration.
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

// sourceStop is the time in which a source connector wrote nothing to its topics.
type sourceStop struct {
	topics []string
	from   time.Time
	to     time.Time
}

// connectorWatch is what Connect last said. The watcher's lock guards it.
type connectorWatch struct {
	// sinks has, by group, when its connector was first seen failed.
	sinks map[string]time.Time
	// stopped and sourceStops are by connector.
	stopped     map[string]StoppedConnector
	sourceStops map[string]sourceStop
	// fedTopics has one topic of each source that has been stopped. People ask for such a source by name, also once
	// it runs again.
	fedTopics map[string]string
	// answered is when Connect last answered, or else was first asked.
	answered time.Time
	// gap is why it hasn't answered since.
	gap diagnose.GapReason
}

// readConnectors asks Connect for its connectors. While Connect doesn't answer, what it last said stays: silence is
// no recovery.
func (w *Watcher) readConnectors(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("reading the connectors panicked", "panic", p, "stack", string(debug.Stack()))
			w.withConnectors(func(c *connectorWatch) { c.noteGap(diagnose.GapFailed, w.cfg.Now()) })
		}
	}()

	ctx, cancel := context.WithTimeout(ctx, connectRounds*w.cfg.Interval)
	defer cancel()

	answer := w.cfg.Connect.Read(ctx, "")
	now := w.cfg.Now()

	if !answer.OK() {
		w.log.Debug("connectors were not read", "error", answer.Error)
		w.withConnectors(func(c *connectorWatch) { c.noteGap(diagnose.GapReasonOf(answer.Status), now) })

		return
	}

	var newlyStopped []string

	w.withConnectors(func(c *connectorWatch) {
		if len(answer.Failed) > 0 {
			hasGroup := func(id string) bool { return w.groups.byID[id] != nil }
			connect.MatchSinks(&answer, w.groups.listSinkGroups(), hasGroup)
		}

		c.noteAnswer(answer, now)
		newlyStopped = c.extendSourceStops(connect.ListStoppedSources(answer), now)
	})

	for _, name := range newlyStopped {
		topics, err := w.cfg.Connect.ListTopics(ctx, name)
		if err == nil {
			w.withConnectors(func(c *connectorWatch) { c.addSourceStop(name, topics, now) })
		}
	}
}

// withConnectors calls a function under the watcher's lock.
func (w *Watcher) withConnectors(do func(*connectorWatch)) {
	w.mu.Lock()
	defer w.mu.Unlock()

	do(&w.connectors)
}

func (c *connectorWatch) noteGap(why diagnose.GapReason, now time.Time) {
	c.gap = why
	c.answered = cmp.Or(c.answered, now)
}

// noteAnswer replaces the failed sinks and the stopped connectors. Those that were known before keep their first time.
func (c *connectorWatch) noteAnswer(answer diagnose.Connect, now time.Time) {
	sinks := map[string]time.Time{}
	stopped := map[string]StoppedConnector{}

	addStopped := func(connector StoppedConnector) {
		connector.Since = cmp.Or(c.stopped[connector.Name].Since, now)
		connector.At = now
		stopped[connector.Name] = connector
	}

	for _, paused := range answer.Paused {
		if paused.Type == diagnose.SourceConnector { // a sink's lag shows whether its pause matters
			addStopped(StoppedConnector{Name: paused.Name, Paused: true})
		}
	}

	for _, failed := range answer.Failed {
		if failed.Group == "" {
			addStopped(StoppedConnector{Name: failed.Name, Urgent: failed.Stops()})
		} else {
			sinks[failed.Group] = cmp.Or(c.sinks[failed.Group], now)
		}
	}

	// An unsettled connector doesn't run yet, so it stays stopped if it was.
	for _, name := range answer.Unsettled {
		if connector, wasStopped := c.stopped[name]; wasStopped {
			stopped[name] = connector
		}
	}

	c.sinks = sinks
	c.stopped = stopped
	c.answered = now
	c.gap = ""
}

// addSourceStop remembers the topics of a source connector that has stopped.
func (c *connectorWatch) addSourceStop(name string, topics []string, now time.Time) {
	c.sourceStops[name] = sourceStop{topics: topics, from: c.stopped[name].Since, to: now}

	if c.fedTopics == nil || len(c.fedTopics) >= maxFedTopics {
		c.fedTopics = map[string]string{}
	}

	if len(topics) > 0 {
		c.fedTopics[name] = slices.Min(topics)
	}
}

// extendSourceStops extends the stops that go on, and forgets those that are over. It returns the stopped sources whose
// topics have yet to be listed. That is done once for each stop, as the topics don't change during one.
func (c *connectorWatch) extendSourceStops(sources []string, now time.Time) (newlyStopped []string) {
	if c.sourceStops == nil {
		c.sourceStops = map[string]sourceStop{}
	}

	for _, name := range sources {
		stop, known := c.sourceStops[name]
		if known && stop.from.Equal(c.stopped[name].Since) {
			stop.to = now
			c.sourceStops[name] = stop
		} else {
			newlyStopped = append(newlyStopped, name)
		}
	}

	for name, stop := range c.sourceStops {
		connector := c.stopped[name]
		isUnsettled := connector.Since.Equal(stop.from) && connector.At.Before(now) // unassigned or restarting

		switch {
		case isUnsettled:
			stop.to = now
			c.sourceStops[name] = stop
		case now.Sub(stop.to) > starvedMargin:
			delete(c.sourceStops, name)
		}
	}

	return newlyStopped
}

// StoppedConnectors returns the connectors that have been stopped for a while, by name.
func (w *Watcher) StoppedConnectors() (all []StoppedConnector) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(w.connectors.stopped)) {
		connector := w.connectors.stopped[name]
		if connector.At.Sub(connector.Since) >= connectorPatience {
			all = append(all, connector)
		}
	}

	return all
}

// IsStarved reports whether a stopped source connector explains that a topic has got nothing since a moment. One that
// stopped long before doesn't: something else has written there since.
func (w *Watcher) IsStarved(topic string, since time.Time) (starved bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, stop := range w.connectors.sourceStops {
		if since.Sub(stop.from) <= starvedMargin && slices.Contains(stop.topics, topic) {
			return true
		}
	}

	return false
}

// ListFedTopics returns one topic of each source connector that has been stopped, by the connector's name.
func (w *Watcher) ListFedTopics() map[string]string {
	w.mu.Lock()
	defer w.mu.Unlock()

	return maps.Clone(w.connectors.fedTopics)
}
