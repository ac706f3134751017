// Package clusterlog adds its cluster to each log line about an incident.
package clusterlog

import (
	"context"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"sync"
)

// Clusters knows the cluster of each incident that may still be logged.
type Clusters struct {
	mu   sync.Mutex
	byID map[string]incidentCluster
}

type incidentCluster struct {
	name   string
	closed bool
}

// New returns a log that names the clusters which it is told of.
func New(log *slog.Logger) (*slog.Logger, *Clusters) {
	clusters := &Clusters{byID: map[string]incidentCluster{}}
	return slog.New(handler{log.Handler(), clusters}), clusters
}

// Put notes the cluster of an incident.
func (c *Clusters) Put(id, cluster string, closed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byID[id] = incidentCluster{name: cluster, closed: closed}
}

func (c *Clusters) get(id string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byID[id].name
}

// ForgetClosed keeps the memory from growing.
func (c *Clusters) ForgetClosed() {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.byID, func(_ string, k incidentCluster) bool { return k.closed })
}

// handler adds the cluster to each log line about an incident. The outbox knows an incident only by its id.
type handler struct {
	slog.Handler
	clusters *Clusters
}

// findCluster returns the attribute that a line lacks, if any.
func (l handler) findCluster(attrs iter.Seq[slog.Attr]) (lacking []slog.Attr) {
	for a := range attrs {
		switch a.Key {
		case "cluster":
			return nil
		case "incident_id":
			if name := l.clusters.get(a.Value.String()); name != "" {
				lacking = []slog.Attr{slog.String("cluster", name)}
			}
		}
	}

	return lacking
}

// Handle implements slog.Handler.
func (l handler) Handle(ctx context.Context, r slog.Record) error {
	r = r.Clone()
	r.AddAttrs(l.findCluster(r.Attrs)...)
	return l.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (l handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{l.Handler.WithAttrs(slices.Concat(attrs, l.findCluster(slices.Values(attrs)))), l.clusters}
}
