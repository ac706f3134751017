package store

import (
	"database/sql"
	"errors"
	"fmt"
	"net"

	"github.com/jackc/pgx/v5/pgconn"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// Errors that a caller can tell apart.
var (
	// ErrFull: the disk or the file's size limit is reached.
	ErrFull = errors.New("the storage is full")
	// ErrIO: the operating system has failed a read or a write, as it does for a broken disk, an exceeded quota or an
	// immutable file. SQLite doesn't say which.
	ErrIO = errors.New("the system failed to read or write the database")
	// ErrCorrupt: the file is damaged or not a database.
	ErrCorrupt = errors.New("the database is damaged")
	// ErrReadOnly: the file or its folder cannot be written; PostgreSQL gives no right
	// to, or is a copy of another server.
	ErrReadOnly = errors.New("the database cannot be written")
	// ErrAway: PostgreSQL cannot be reached.
	ErrAway = errors.New("the database cannot be reached")
	// ErrQueueFull: too much is waiting to be stored or worked.
	ErrQueueFull = errors.New("the inbox is full")
	// ErrInUse: another process owns the file.
	ErrInUse = errors.New("the database file is used by another process")
	// ErrStandby: another process holds the lease, see [Store.Lead].
	ErrStandby = errors.New("another replica has taken over")
	// ErrClosed: the store was closed.
	ErrClosed = errors.New("the store is closed")
)

// typed wraps a driver error in one of the errors above and says what was
// being done.
func typed(doing string, err error) error {
	if err == nil {
		return nil
	}
	if kind := kindOf(err); kind != nil {
		return fmt.Errorf("%s: %w: %w", doing, kind, err)
	}
	return fmt.Errorf("%s: %w", doing, err)
}

func kindOf(err error) error {
	if errors.Is(err, sql.ErrConnDone) {
		return ErrClosed
	}

	var e *sqlite.Error
	if !errors.As(err, &e) {
		return kindOfPostgres(err)
	}

	return kindOfSQLite(e.Code())
}

// kindOfSQLite goes by the primary result code, which is the lowest byte of an extended one.
func kindOfSQLite(code int) error {
	switch code & 0xff {
	case sqlite3.SQLITE_FULL:
		return ErrFull
	case sqlite3.SQLITE_IOERR:
		return ErrIO
	case sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB:
		return ErrCorrupt
	case sqlite3.SQLITE_READONLY, sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_PERM:
		return ErrReadOnly
	}

	return nil
}

// kindOfPostgres goes by the classes of SQLSTATE, in the appendix of PostgreSQL's manual.
func kindOfPostgres(err error) error {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		var connecting *pgconn.ConnectError
		var broken net.Error
		if errors.As(err, &connecting) || errors.As(err, &broken) {
			return ErrAway
		}

		return nil
	}

	switch e.Code {
	case "53100": // disk_full
		return ErrFull
	case "58030": // io_error
		return ErrIO
	case "25006", "42501": // read_only_sql_transaction, insufficient_privilege
		return ErrReadOnly
	case "57P01", "57P02", "57P03": // it is stopping, or starting
		return ErrAway
	}

	if len(e.Code) == 5 && e.Code[:2] == "XX" && e.Code != "XX000" {
		return ErrCorrupt
	}

	return nil
}
