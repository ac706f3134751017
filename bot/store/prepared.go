package store

import (
	"context"
	"database/sql"
	"sync"
)

// maxPrepared bounds the cache, since some queries are put together from their filters.
const maxPrepared = 64

// statementCache holds prepared reads by their text. The queues are polled every second,
// and SQLite takes longer to parse such a query than to run it. Closing the database
// closes the statements.
//
// SQLite parses a statement with a bare "LIMIT ?" anew on each use; a CAST prevents that.
type statementCache struct {
	mu     sync.Mutex
	byText map[string]*sql.Stmt
}

// prepareRead returns nil where the query is to be sent as text: without a cache, or
// after an error, which the query then reports.
func (s *Store) prepareRead(ctx context.Context, query string) *sql.Stmt {
	c := s.prepared
	if c == nil {
		return nil
	}
	c.mu.Lock()
	stmt, full := c.byText[query], len(c.byText) >= maxPrepared
	c.mu.Unlock()
	if stmt != nil || full {
		return stmt
	}
	// Not under the lock: it may wait for a connection.
	stmt, err := s.read.PrepareContext(ctx, query)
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
