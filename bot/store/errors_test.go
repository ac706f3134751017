package store

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	sqlite3 "modernc.org/sqlite/lib"
)

func TestOnlyAFullDiskIsCalledFull(t *testing.T) {
	for name, c := range map[string]struct{ got, want error }{
		"no space":               {kindOfSQLite(sqlite3.SQLITE_FULL), ErrFull},
		"an immutable file":      {kindOfSQLite(sqlite3.SQLITE_IOERR_WRITE), ErrIO},
		"a failed read":          {kindOfSQLite(sqlite3.SQLITE_IOERR_READ), ErrIO},
		"PostgreSQL's disk_full": {kindOf(&pgconn.PgError{Code: "53100"}), ErrFull},
		"PostgreSQL's io_error":  {kindOf(&pgconn.PgError{Code: "58030"}), ErrIO},
	} {
		if !errors.Is(c.got, c.want) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}
