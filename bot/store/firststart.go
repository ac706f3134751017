package store

import (
	"context"
	"database/sql"
	"time"
)

// markIfNew gives a database without a schema its row in first_start. It runs before the first migration: after
// that, a start that was cut short would look like an earlier release.
func (s *Store) markIfNew(ctx context.Context, tx *sql.Tx) error {
	var migrated int
	if err := tx.QueryRowContext(ctx, "SELECT count(*) FROM schema_version").Scan(&migrated); err != nil || migrated > 0 {
		return err
	}
	_, err := tx.ExecContext(ctx, s.script(`CREATE TABLE IF NOT EXISTS first_start (id INTEGER PRIMARY KEY, at INTEGER NOT NULL);
INSERT INTO first_start (id, at) VALUES (1, 0) ON CONFLICT (id) DO NOTHING`))
	return err
}

// RecordStart returns when the bot first ran with this database: now, if this is the first time. It is zero for a
// database that an earlier release made.
func (s *Store) RecordStart(ctx context.Context, now time.Time) (time.Time, error) {
	var at int64
	err := s.update(ctx, "recording the first start", func(t *Tx) error {
		if _, err := t.exec(ctx, "UPDATE first_start SET at = ? WHERE at = 0", now.UnixMilli()); err != nil {
			return err
		}
		return t.row(ctx, "SELECT coalesce(max(at), 0) FROM first_start").Scan(&at)
	})

	return fromMilli(at), err
}
