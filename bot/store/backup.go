package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// BackUpFile writes a consistent copy of a database file to w, also while the bot uses it. The copy is
// an SQLite file with the same schema, whichever release wrote it.
func BackUpFile(ctx context.Context, file string, w io.Writer) (err error) {
	s := &Store{}
	before, err := os.Stat(file)
	if err != nil {
		return err
	}

	_, walErr := os.Stat(file + "-wal")
	if err := s.openFileToRead(Options{Path: file}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.closeFiles()) }()

	if err := s.checkIntegrity(ctx); err != nil {
		return err
	}
	if err := s.copyPages(ctx, w); err != nil {
		return err
	}

	// A file that nobody had open is read without locks.
	after, err := os.Stat(file)
	if err == nil && errors.Is(walErr, fs.ErrNotExist) && !after.ModTime().Equal(before.ModTime()) {
		return errors.New("the bot started during the backup: run it again")
	}

	return err
}

// copyPages reads one snapshot. Unlike VACUUM INTO it needs no room on the bot's volume.
func (s *Store) copyPages(ctx context.Context, w io.Writer) error {
	const doing = "reading the database"
	rows, err := s.read.QueryContext(ctx, "SELECT data FROM sqlite_dbpage ORDER BY pgno")
	if err != nil {
		return typed(doing, err)
	}
	defer rows.Close()

	for rows.Next() {
		var page sql.RawBytes
		if err := rows.Scan(&page); err != nil {
			return typed(doing, err)
		}

		if _, err := w.Write(page); err != nil {
			return fmt.Errorf("writing the backup: %w", err)
		}
	}

	return typed(doing, rows.Err())
}

// checkIntegrity refuses a file that is damaged, or isn't the bot's.
func (s *Store) checkIntegrity(ctx context.Context) error {
	version, err := s.readSchemaVersion(ctx)
	if err != nil {
		return err
	}

	if version == 0 {
		return errors.New("it has none of kafka-oncall's tables")
	}

	var result string
	if err := s.read.QueryRowContext(ctx, "PRAGMA integrity_check(1)").Scan(&result); err != nil {
		return typed("checking the database", err)
	}

	if result != "ok" {
		return fmt.Errorf("%w: %s", ErrCorrupt, result)
	}

	return nil
}
