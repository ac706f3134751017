package store

import (
	"context"
	"time"
)

// Override is what somebody has said of a group. Body is JSON.
type Override struct {
	Cluster, Group string
	Expires        time.Time
	Body           []byte
}

// SaveOverride inserts or replaces a group's override.
func (t *Tx) SaveOverride(ctx context.Context, o Override) error {
	_, err := t.exec(ctx, `INSERT INTO lesson (cluster, group_id, expires, body) VALUES (?, ?, ?, ?)
ON CONFLICT (cluster, group_id) DO UPDATE SET expires = excluded.expires, body = excluded.body`, o.Cluster, o.Group, o.Expires.UnixMilli(), o.Body)
	return err
}

// RenewOverride sets when an override expires, unless it was replaced since it was read.
func (t *Tx) RenewOverride(ctx context.Context, o Override, expires time.Time) error {
	_, err := t.exec(ctx, "UPDATE lesson SET expires = ? WHERE cluster = ? AND group_id = ? AND body = ?", expires.UnixMilli(), o.Cluster, o.Group, o.Body)
	return err
}

// DropOverride removes an override, unless it was replaced since it was read.
func (t *Tx) DropOverride(ctx context.Context, o Override) error {
	_, err := t.exec(ctx, "DELETE FROM lesson WHERE cluster = ? AND group_id = ? AND body = ?", o.Cluster, o.Group, o.Body)
	return err
}

// Overrides returns all overrides, expired ones too, by cluster and group.
func (s *Store) Overrides(ctx context.Context) ([]Override, error) {
	return all(ctx, s, "reading the overrides for groups", func(scan func(...any) error) (o Override, err error) {
		var expires int64
		err = scan(&o.Cluster, &o.Group, &expires, &o.Body)
		o.Expires = fromMilli(expires)
		return o, err
	}, "SELECT cluster, group_id, expires, body FROM lesson ORDER BY cluster, group_id")
}
