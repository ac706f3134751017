package store

import (
	"context"
	"crypto/rand"
	"encoding/hex"
)

// roomBytes is about what a diagnosis stores with its evidence and its messages.
const roomBytes = 256 << 10

// CheckRoom proves that the database can grow, which [Store.Ping] doesn't need. It leaves no row behind.
func (s *Store) CheckRoom(ctx context.Context) error {
	// The filler is random, because PostgreSQL would compress anything else.
	random := make([]byte, roomBytes/2)
	_, _ = rand.Read(random) // it never fails
	filler := hex.EncodeToString(random)
	name := "room " + s.name

	return s.update(ctx, "checking for room", func(t *Tx) error {
		if _, err := t.exec(ctx, "INSERT INTO lease (name, holder, expires) VALUES (?, ?, 0)", name, filler); err != nil {
			return err
		}

		_, err := t.exec(ctx, "DELETE FROM lease WHERE name = ?", name)
		return err
	})
}
