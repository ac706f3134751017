package store

import (
	"context"
	"database/sql"
	"slices"
	"sync"
)

// maxPrepared bounds the cache, since some queries are put together from their filters.
const maxPrepared = 64

// statementCache holds prepared statements by their text. The queues are polled every second,
// and SQLite takes longer to parse such a query than to run it. Closing the database
// closes the statements.
//
// SQLite parses a statement with a bare "LIMIT ?" anew on each use; a CAST prevents that.
type statementCache struct {
	mu     sync.Mutex
	byText map[string]*sql.Stmt
	// missed are the writes to prepare before the next transaction.
	missed []string
}

// prepareRead returns nil where the query is to be sent as text: without a cache, or
// after an error, which the query then reports.
func (s *Store) prepareRead(ctx context.Context, query string) *sql.Stmt {
	return s.prepared.prepare(ctx, s.read, query)
}

func (c *statementCache) prepare(ctx context.Context, db *sql.DB, query string) *sql.Stmt {
	if c == nil {
		return nil
	}

	c.mu.Lock()
	stmt := c.byText[query]
	full := len(c.byText) >= maxPrepared
	c.mu.Unlock()

	if stmt != nil || full {
		return stmt
	}

	// Not under the lock: it may wait for a connection.
	stmt, err := db.PrepareContext(ctx, query)
	if err != nil {
		return nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if first := c.byText[query]; first != nil {
		_ = stmt.Close() // never used
		return first
	}

	c.byText[query] = stmt
	return stmt
}

func (s *Store) queryRows(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if stmt := s.prepareRead(ctx, query); stmt != nil {
		return stmt.QueryContext(ctx, args...)
	}
	return s.read.QueryContext(ctx, query, args...)
}

func (s *Store) queryRow(ctx context.Context, query string, args ...any) *sql.Row {
	if stmt := s.prepareRead(ctx, query); stmt != nil {
		return stmt.QueryRowContext(ctx, args...)
	}
	return s.read.QueryRowContext(ctx, query, args...)
}

// findPrepared returns nil for a statement that is new. It can't be prepared for good now,
// since the transaction holds the only connection that writes.
func (t *Tx) findPrepared(ctx context.Context, query string) *sql.Stmt {
	c := t.s.preparedWrites
	if c == nil {
		return nil
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if stmt := c.byText[query]; stmt != nil {
		return t.tx.StmtContext(ctx, stmt)
	}
	if len(c.byText)+len(c.missed) < maxPrepared && !slices.Contains(c.missed, query) {
		c.missed = append(c.missed, query)
	}

	return nil
}

func (s *Store) prepareWrites(ctx context.Context) {
	c := s.preparedWrites
	if c == nil {
		return
	}

	c.mu.Lock()
	missed := c.missed
	c.missed = nil
	c.mu.Unlock()

	for _, query := range missed {
		c.prepare(ctx, s.write, query)
	}
}

func (t *Tx) execBound(ctx context.Context, query string, args ...any) (sql.Result, error) {
	if stmt := t.findPrepared(ctx, query); stmt != nil {
		return stmt.ExecContext(ctx, args...)
	}
	return t.tx.ExecContext(ctx, query, args...)
}
