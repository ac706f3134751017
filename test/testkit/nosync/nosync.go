// Package nosync keeps SQLite from waiting for the disk in tests that commit thousands of times.
// A commit still survives its process; only a power cut would show the difference.
package nosync

import (
	"context"
	"strings"

	"modernc.org/sqlite"
)

// Install applies to every store that is opened afterwards. Call it from TestMain.
func Install() {
	sqlite.RegisterConnectionHook(func(conn sqlite.ExecQuerierContext, dsn string) error {
		if !strings.Contains(dsn, "_txlock=") { // not the connection that writes
			return nil
		}
		_, err := conn.ExecContext(context.Background(), "PRAGMA synchronous = OFF", nil)
		return err
	})
}
