package preflight

import (
	"context"
	"slices"
)

// CheckSources checks all that a diagnosis reads: Kafka, its metrics, Loki and Connect. It writes nothing.
func (s Setup) CheckSources(ctx context.Context) []Result {
	results := s.CheckClusters(ctx)
	for _, site := range s.Sites {
		results = slices.Concat(results, site.checkLogs(ctx), site.checkConnect(ctx))
	}
	return results
}
