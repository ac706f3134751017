//go:build !postgres

package store

import (
	"bytes"
	"strings"
	"testing"
)

func TestABackupHoldsNoDeletedBytes(t *testing.T) {
	const deleted = "a deleted text "

	options := place(t)
	s := open(t, options)

	// The short row shares its page with others, and the long one has pages of its own.
	if err := s.Append(t.Context(), item(deleted), item(strings.Repeat(deleted, 2000)), item("a kept text")); err != nil {
		t.Fatal(err)
	}
	rows, err := s.Inbox(t.Context(), 2)
	if err != nil {
		t.Fatal(err)
	}
	err = s.Update(t.Context(), "deleting", func(tx *Tx) error { return tx.Take(t.Context(), rows[0].ID, rows[1].ID) })
	if err != nil {
		t.Fatal(err)
	}

	var backup bytes.Buffer
	if err := BackUpFile(t.Context(), options.Path, &backup); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(backup.String(), deleted) || !strings.Contains(backup.String(), "a kept text") {
		t.Error("the backup has the deleted rows, or lacks the kept one")
	}
}
