package store

import (
	"context"
	"time"
)

// scheduleGrace is how much longer than incidents a schedule is kept: a weekly job's must outlast
// any retention.
const scheduleGrace = 14 * 24 * time.Hour

// SaveSchedule inserts or replaces a group's schedule. body is JSON.
func (t *Tx) SaveSchedule(ctx context.Context, cluster, group string, at time.Time, body []byte) error {
	_, err := t.exec(ctx, `INSERT INTO habit (cluster, group_id, updated, body) VALUES (?, ?, ?, ?)
ON CONFLICT (cluster, group_id) DO UPDATE SET updated = excluded.updated, body = excluded.body`, cluster, group, at.UnixMilli(), body)
	return err
}

// Schedules returns the bodies of all schedules.
func (s *Store) Schedules(ctx context.Context) ([][]byte, error) {
	return all(ctx, s, "reading the groups' learned schedules", func(scan func(...any) error) (body []byte, err error) {
		err = scan(&body)
		return body, err
	}, "SELECT body FROM habit ORDER BY cluster, group_id")
}

func (t *Tx) forgetSchedules(ctx context.Context, before int64) error {
	_, err := t.exec(ctx, "DELETE FROM habit WHERE updated < ?", before-scheduleGrace.Milliseconds())
	return err
}
