package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"strconv"
)

// PageBytes is SQLite's page size.
const PageBytes = 4096

// openFile opens an SQLite file that no other process has.
func (s *Store) openFile(ctx context.Context, o Options) error {
	if err := s.takeLock(ctx, o.Path); err != nil {
		return err
	}
	if err := private(o.Path); err != nil {
		return err
	}

	s.keepPrivate(o.Path)
	var err error
	if s.write, err = sql.Open("sqlite", dsn(o.Path, o.MaxPages, false)); err != nil {
		return typed("opening the database", err)
	}

	s.write.SetMaxOpenConns(1)
	if s.read, err = sql.Open("sqlite", dsn(o.Path, 0, true)); err != nil {
		return typed("opening the database for reading", err)
	}

	s.read.SetMaxOpenConns(2)
	s.prepared = &statementCache{byText: map[string]*sql.Stmt{}}
	s.preparedWrites = &statementCache{byText: map[string]*sql.Stmt{}}
	s.idle = newIdleCache()

	return nil
}

// private makes the file before SQLite does: it holds names of groups and hosts,
// and SQLite would let everybody read it.
func private(path string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("opening the database: %w", err)
	}
	return f.Close()
}

// keepPrivate closes others out of a file that they could read until now. Where the file
// belongs to somebody else, it stays as it is.
func (s *Store) keepPrivate(path string) {
	for _, file := range []string{path, path + "-wal", path + "-shm"} {
		info, err := os.Stat(file)
		if err != nil || info.Mode().Perm()&0o077 == 0 {
			continue
		}

		if err := os.Chmod(file, 0o600); err != nil {
			s.log.Warn("others can read the database; change its file permissions", "error", err)
		}
	}
}

// takeLock holds an exclusive transaction on a file beside the database for as
// long as the process lives.
func (s *Store) takeLock(ctx context.Context, file string) error {
	if err := private(file + ".lock"); err != nil {
		s.log.Debug("the lock file was not made beforehand; SQLite says why", "error", err)
	}

	var err error
	s.lock, err = sql.Open("sqlite", "file:"+escaped(file)+".lock?_pragma=busy_timeout(0)")
	if err != nil {
		return typed("locking the database", err)
	}

	s.lock.SetMaxOpenConns(1)
	if _, err := s.lock.ExecContext(ctx, "BEGIN EXCLUSIVE"); err != nil {
		if kindOf(err) == nil {
			return fmt.Errorf("locking the database: %w", ErrInUse)
		}
		return typed("locking the database", err)
	}

	return nil
}

func dsn(file string, maxPages int64, readOnly bool) string {
	v := url.Values{"_pragma": {
		"journal_mode(WAL)", "synchronous(FULL)", "busy_timeout(5000)", "foreign_keys(1)",
	}}

	if maxPages > 0 {
		v.Add("_pragma", "max_page_count("+strconv.FormatInt(maxPages, 10)+")")
	}

	if readOnly {
		v.Add("_pragma", "query_only(1)")
	} else {
		v.Set("_txlock", "immediate")
		// A backup copies whole pages, with whatever deleted rows have left in them.
		v.Add("_pragma", "secure_delete(1)")
	}

	return "file:" + escaped(file) + "?" + v.Encode()
}

func escaped(file string) string { return (&url.URL{Path: file}).EscapedPath() }

// openFileToRead leaves nothing behind beside the file.
func (s *Store) openFileToRead(o Options) error {
	v := url.Values{"mode": {"ro"}, "_pragma": {"busy_timeout(5000)", "query_only(1)"}}
	if _, err := os.Stat(o.Path + "-wal"); errors.Is(err, fs.ErrNotExist) {
		// Nobody has it open. SQLite would make files beside it, and leave them there.
		v.Set("immutable", "1")
	}

	var err error
	if s.read, err = sql.Open("sqlite", "file:"+escaped(o.Path)+"?"+v.Encode()); err != nil {
		return typed("opening the database", err)
	}

	s.read.SetMaxOpenConns(2)

	// Only where SQLite fails: closing the file drops this process's POSIX locks on it, and a server reads its own database for MCP.
	if s.read.PingContext(context.Background()) != nil {
		if err := readable(o.Path); err != nil {
			return errors.Join(fmt.Errorf("opening the database: %w", err), s.read.Close())
		}
	}

	return nil
}

// readable says why a file can't be read: SQLite's own words don't.
func readable(path string) error {
	f, err := os.Open(path)
	var e *fs.PathError
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w: run this as the bot's own user", fs.ErrPermission)
	case errors.As(err, &e):
		return e.Err // the caller knows the path
	}
	defer f.Close()

	if info, err := f.Stat(); err == nil && info.IsDir() {
		return errors.New("it is a folder")
	}

	return nil
}

// InUse says whether a process works with the file.
func InUse(ctx context.Context, file string) bool {
	if _, err := os.Stat(file + ".lock"); err != nil {
		return false // and none is made for the question
	}

	s := &Store{log: slog.New(slog.DiscardHandler)}
	err := s.takeLock(ctx, file)
	if s.lock != nil {
		_ = s.lock.Close()
	}

	return errors.Is(err, ErrInUse)
}
