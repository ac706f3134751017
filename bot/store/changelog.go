package store

import (
	"context"
	"math"
	"slices"
	"time"
)

// maxChangeLogBytes bounds the pages of changes of all clusters. The newest are kept.
const maxChangeLogBytes = 50 << 20

// SaveChangeLog replaces a cluster's last readings, and adds the changes that led to them, if there are any. Both are JSON.
func (s *Store) SaveChangeLog(ctx context.Context, cluster string, at time.Time, readings, changes []byte) error {
	packedReadings, err := compress(readings) // before the transaction, which alerts wait for
	if err != nil {
		return err
	}

	page, err := compress(changes)
	if err != nil {
		return err
	}

	return s.Update(ctx, "saving the change log", func(t *Tx) error {
		_, err := t.exec(ctx, `INSERT INTO journal (cluster, saved, body) VALUES (?, ?, ?)
ON CONFLICT (cluster) DO UPDATE SET saved = excluded.saved, body = excluded.body`, cluster, at.UnixMilli(), packedReadings)
		if err == nil && len(changes) > 0 {
			_, err = t.exec(ctx, "INSERT INTO journal_page (cluster, saved, body) VALUES (?, ?, ?)", cluster, at.UnixMilli(), page)
		}

		return err
	})
}

// hasChangeLog is false for a database that is only read, and that an earlier release wrote.
func (s *Store) hasChangeLog(ctx context.Context) (bool, error) {
	const since = 9
	has, err := s.readSchemaVersion(ctx)
	return has >= since, err
}

// ChangeLogReadings returns a cluster's last readings, nil if there are none. What can't be unpacked comes as it is stored, and is no JSON.
func (s *Store) ChangeLogReadings(ctx context.Context, cluster string) ([]byte, error) {
	if has, err := s.hasChangeLog(ctx); !has {
		return nil, err
	}

	readings, _, err := first(ctx, s, "reading the change log", func(scan func(...any) error) (body []byte, err error) {
		err = scan(&body)
		return unpackIfPossible(body), err
	}, "SELECT body FROM journal WHERE cluster = ?", cluster)

	return readings, err
}

func unpackIfPossible(body []byte) []byte {
	if unpacked, err := unpack(body); err == nil {
		return unpacked
	}
	return body
}

type changeLogPage struct {
	id   int64
	body []byte
}

// WalkChangeLog visits the pages of changes that were saved since a moment, newest first, and holds few at a time.
func (s *Store) WalkChangeLog(ctx context.Context, cluster string, since time.Time, visit func(page []byte) error) error {
	if has, err := s.hasChangeLog(ctx); !has {
		return err
	}

	const atOnce = 100
	for below, isMore := int64(math.MaxInt64), true; isMore; {
		pages, err := all(ctx, s, "reading the change log", func(scan func(...any) error) (p changeLogPage, err error) {
			err = scan(&p.id, &p.body)
			return p, err
		}, "SELECT id, body FROM journal_page WHERE cluster = ? AND saved >= ? AND id < ? ORDER BY id DESC LIMIT ?", cluster, toMilli(since), below, atOnce)

		if err != nil {
			return err
		}

		for _, p := range pages {
			if err := visit(unpackIfPossible(p.body)); err != nil {
				return err
			}
			below = p.id
		}

		isMore = len(pages) == atOnce
	}

	return nil
}

// ChangeLogKeptSince returns the moment before which the bound on their size may have removed pages, zero if it hasn't.
func (s *Store) ChangeLogKeptSince(ctx context.Context) (kept time.Time, err error) {
	if has, err := s.hasChangeLog(ctx); !has {
		return kept, err
	}

	var oldest, size int64
	if err := s.row(ctx, "SELECT coalesce(min(saved), 0), coalesce(sum(length(body)), 0) FROM journal_page").Scan(&oldest, &size); err != nil {
		return kept, typed("measuring the change log", err)
	}

	if size > maxChangeLogBytes*9/10 {
		kept = fromMilli(oldest)
	}

	return kept, nil
}

// ChangeLog returns a cluster's last readings, and the pages of changes that were saved since a moment, oldest first.
func (s *Store) ChangeLog(ctx context.Context, cluster string, since time.Time) (readings []byte, pages [][]byte, err error) {
	if readings, err = s.ChangeLogReadings(ctx, cluster); err != nil {
		return nil, nil, err
	}

	err = s.WalkChangeLog(ctx, cluster, since, func(page []byte) error {
		pages = append(pages, page)
		return nil
	})

	slices.Reverse(pages)
	return readings, pages, err
}

// forgetChangeLogs removes what was saved before a moment, and the oldest pages beyond a size.
func (t *Tx) forgetChangeLogs(ctx context.Context, before, maxBytes int64) error {
	if _, err := t.exec(ctx, "DELETE FROM journal WHERE saved < ?", before); err != nil {
		return err
	}
	_, err := t.exec(ctx, `DELETE FROM journal_page WHERE saved < ? OR id IN (
SELECT id FROM (SELECT id, sum(length(body)) OVER (ORDER BY id DESC) AS newer FROM journal_page) AS pages WHERE newer > ?)`, before, maxBytes)
	return err
}
