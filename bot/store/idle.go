package store

import (
	"context"
	"slices"
	"sync"
)

// idleCache answers the polls of the queues from memory between two write transactions. Only the
// owner of a file has one: nobody else writes there.
type idleCache struct {
	mu sync.Mutex
	// writing counts the open write transactions, written those that have ended.
	writing, written int64
	answers          map[idleKey]any
}

type idleKey struct {
	table string
	limit int
}

func (c *idleCache) beginWrite() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writing++
	clear(c.answers)
}

func (c *idleCache) endWrite() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writing--
	c.written++
}

// recall returns what read returned before, unless something may have been written since.
func recall[T any](ctx context.Context, c *idleCache, key idleKey, read func() ([]T, error)) ([]T, error) {
	if c == nil || ctx.Err() != nil {
		return read()
	}
	c.mu.Lock()
	rows, known := c.answers[key].([]T)
	before := c.written
	c.mu.Unlock()
	if known {
		return slices.Clone(rows), nil
	}
	rows, err := read()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && c.writing == 0 && c.written == before {
		c.answers[key] = slices.Clone(rows)
	}
	return rows, err
}

// isKnownEmpty reports whether a queue needn't be read. An error is left to that read.
func (s *Store) isKnownEmpty(ctx context.Context, table string) bool {
	if s.idle == nil {
		return false
	}
	rows, err := recall(ctx, s.idle, idleKey{table: table}, func() ([]string, error) {
		return all(ctx, s, "reading a queue", scanText, "SELECT '' FROM "+table+" LIMIT 1")
	})
	return err == nil && len(rows) == 0
}
