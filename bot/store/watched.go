package store

import (
	"context"
	"slices"
	"time"
)

// watchedCluster is a row of watched_cluster.
type watchedCluster struct {
	name  string
	since int64
}

// RecordWatched notes the clusters whose trouble the watcher reports now, and forgets all others. It returns since when
// each has been one of them.
func (s *Store) RecordWatched(ctx context.Context, clusters []string, now time.Time) (map[string]time.Time, error) {
	known, err := all(ctx, s, "reading the watched clusters", func(scan func(...any) error) (watchedCluster, error) {
		var row watchedCluster
		err := scan(&row.name, &row.since)
		return row, err
	}, "SELECT cluster, since FROM watched_cluster")

	if err != nil {
		return nil, err
	}

	since := map[string]time.Time{}
	for _, row := range known {
		since[row.name] = fromMilli(row.since)
	}

	isNew := func(cluster string) bool { return since[cluster].IsZero() }
	if len(known) == len(clusters) && !slices.ContainsFunc(clusters, isNew) {
		return since, nil
	}

	return since, s.update(ctx, "recording the watched clusters", func(t *Tx) error {
		if _, err := t.exec(ctx, "DELETE FROM watched_cluster"); err != nil {
			return err
		}

		for _, cluster := range clusters {
			if isNew(cluster) {
				since[cluster] = now
			}

			_, err := t.exec(ctx, "INSERT INTO watched_cluster (cluster, since) VALUES (?, ?)", cluster, since[cluster].UnixMilli())
			if err != nil {
				return err
			}
		}

		return nil
	})
}
