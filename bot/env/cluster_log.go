package env

import (
	"context"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"sync"
)

// ClusterLog knows the cluster of each incident that may still be logged.
type ClusterLog struct {
	mu   sync.Mutex
	byID map[string]incidentCluster
}

type incidentCluster struct {
	name   string
	closed bool
}

// NewClusterLog wraps a log, and returns with it the ClusterLog from which it learns each incident's cluster.
func NewClusterLog(log *slog.Logger) (*slog.Logger, *ClusterLog) {
	clusters := &ClusterLog{byID: map[string]incidentCluster{}}
	return slog.New(handler{log.Handler(), clusters}), clusters
}

// Put notes the cluster of an incident.
func (c *ClusterLog) Put(id, cluster string, closed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byID[id] = incidentCluster{name: cluster, closed: closed}
}

func (c *ClusterLog) get(id string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byID[id].name
}

// ForgetClosed forgets the closed incidents, so that the map doesn't grow for ever.
func (c *ClusterLog) ForgetClosed() {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.byID, func(_ string, entry incidentCluster) bool { return entry.closed })
}

// handler adds the cluster to each log line about an incident. The outbox knows an incident only by its id.
type handler struct {
	slog.Handler
	clusters *ClusterLog
}

// findCluster returns the cluster attribute for a line that names a known incident but no cluster, and otherwise nil.
func (h handler) findCluster(attrs iter.Seq[slog.Attr]) (lacking []slog.Attr) {
	for attr := range attrs {
		switch attr.Key {
		case "cluster":
			return nil
		case "incident_id":
			if name := h.clusters.get(attr.Value.String()); name != "" {
				lacking = []slog.Attr{slog.String("cluster", name)}
			}
		}
	}

	return lacking
}

// Handle implements slog.Handler.
func (h handler) Handle(ctx context.Context, record slog.Record) error {
	record = record.Clone()
	record.AddAttrs(h.findCluster(record.Attrs)...)
	return h.Handler.Handle(ctx, record)
}

// WithAttrs implements slog.Handler.
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	lacking := h.findCluster(slices.Values(attrs))
	return handler{Handler: h.Handler.WithAttrs(slices.Concat(attrs, lacking)), clusters: h.clusters}
}
