package store

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// Tx is one write transaction. While it is open nobody else can write: work out
// what to write first.
type Tx struct {
	s     *Store
	tx    *sql.Tx
	taken int64
	put   int64
}

// Update runs do in one transaction. doing words the error. Only who leads may: see
// [Store.Lead].
func (s *Store) Update(ctx context.Context, doing string, do func(*Tx) error) error {
	return s.update(ctx, doing, func(t *Tx) error {
		if err := do(t); err != nil {
			return err
		}
		return s.fence(ctx, t.tx)
	})
}

// update is for everybody: whoever takes an event in may not lead.
func (s *Store) update(ctx context.Context, doing string, do func(*Tx) error) error {
	s.prepareWrites(ctx)
	t := &Tx{s: s}
	err := s.inTx(ctx, doing, func(tx *sql.Tx) error {
		t.tx = tx
		return do(t)
	})

	if err != nil {
		return err
	}

	s.waiting.Add(t.put - t.taken)
	if t.put > 0 {
		s.signal()
	}

	return nil
}

func (s *Store) inTx(ctx context.Context, doing string, do func(*sql.Tx) error) error {
	return s.inTxOf(ctx, s.write, doing, do)
}

func (s *Store) inTxOf(ctx context.Context, db *sql.DB, doing string, do func(*sql.Tx) error) error {
	if s.idle != nil {
		s.idle.beginWrite()
		defer s.idle.endWrite()
	}

	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return typed(doing, err)
	}

	if err := do(tx); err != nil {
		return errors.Join(typed(doing, err), ignoreDone(tx.Rollback()))
	}

	return typed(doing, tx.Commit())
}

func ignoreDone(err error) error {
	if errors.Is(err, sql.ErrTxDone) {
		return nil
	}
	return err
}

func (t *Tx) exec(ctx context.Context, query string, args ...any) (int64, error) {
	query, args = t.s.bind(query, args...)
	r, err := t.execBound(ctx, query, args...)
	if err != nil {
		return 0, err
	}
	return r.RowsAffected()
}

// row reads inside the transaction.
func (t *Tx) row(ctx context.Context, query string, args ...any) *sql.Row {
	query, args = t.s.bind(query, args...)
	if stmt := t.findPrepared(ctx, query); stmt != nil {
		return stmt.QueryRowContext(ctx, args...)
	}
	return t.tx.QueryRowContext(ctx, query, args...)
}

func (s *Store) row(ctx context.Context, query string, args ...any) *sql.Row {
	query, args = s.bind(query, args...)
	return s.queryRow(ctx, query, args...)
}

// scanner makes a value of one row's columns.
type scanner[T any] func(scan func(...any) error) (T, error)

// all reads every row that a query finds. doing words the error.
func all[T any](ctx context.Context, s *Store, doing string, one scanner[T], query string, args ...any) ([]T, error) {
	query, args = s.bind(query, args...)
	rows, err := s.queryRows(ctx, query, args...)
	if err != nil {
		return nil, typed(doing, err)
	}
	defer rows.Close()

	var out []T
	for rows.Next() {
		v, err := one(rows.Scan)
		if err != nil {
			return nil, typed(doing, err)
		}
		out = append(out, v)
	}

	return out, typed(doing, rows.Err())
}

// first reads the first row that a query finds; ok is false when there is none.
func first[T any](ctx context.Context, s *Store, doing string, one scanner[T], query string, args ...any) (v T, ok bool, err error) {
	v, err = one(s.row(ctx, query, args...).Scan)
	if errors.Is(err, sql.ErrNoRows) {
		return v, false, nil
	}
	return v, err == nil, typed(doing, err)
}

func scanText(scan func(...any) error) (string, error) {
	var s string
	err := scan(&s)
	return s, err
}

func fromMilli(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}

func toMilli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

func toInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
