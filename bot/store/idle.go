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
	// firstRows is by table, timers by how many were asked for.
	firstRows map[string][]string
	timers    map[int][]Timer
}

func newIdleCache() *idleCache {
	return &idleCache{firstRows: map[string][]string{}, timers: map[int][]Timer{}}
}

func (c *idleCache) beginWrite() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writing++
	clear(c.firstRows)
	clear(c.timers)
}

func (c *idleCache) endWrite() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writing--
	c.written++
}

// recall returns what read returned before, unless something may have been written since.
func recall[K comparable, T string | Timer](ctx context.Context, c *idleCache, answers map[K][]T, key K, read func() ([]T, error)) ([]T, error) {
	if ctx.Err() != nil {
		return read()
	}

	c.mu.Lock()
	rows, known := answers[key]
	before := c.written
	c.mu.Unlock()

	if known {
		return slices.Clone(rows), nil
	}

	rows, err := read()
	c.mu.Lock()
	defer c.mu.Unlock()

	if err == nil && c.writing == 0 && c.written == before {
		answers[key] = slices.Clone(rows)
	}

	return rows, err
}

// isKnownEmpty reports whether a queue needn't be read. An error is left to that read.
func (s *Store) isKnownEmpty(ctx context.Context, table string) bool {
	if s.idle == nil {
		return false
	}
	rows, err := recall(ctx, s.idle, s.idle.firstRows, table, func() ([]string, error) {
		return all(ctx, s, "reading a queue", scanText, "SELECT '' FROM "+table+" LIMIT 1")
	})
	return err == nil && len(rows) == 0
}
