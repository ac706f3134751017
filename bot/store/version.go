package store

import (
	"context"
	"fmt"
)

// SchemaError says that a database's schema isn't the one that this program reads.
type SchemaError struct {
	// Has is 0 for a database that the bot has never used.
	Has, Knows int
}

func (e *SchemaError) Error() string {
	fix := "start the bot once with this version, which brings it up to date"
	if e.Has > e.Knows {
		fix = "use the version that the bot has"
	}
	return fmt.Sprintf("the database has schema %d and this program knows %d: %s", e.Has, e.Knows, fix)
}

// readSchemaVersion returns 0 for a database without the bot's tables.
func (s *Store) readSchemaVersion(ctx context.Context) (int, error) {
	query := "SELECT count(*) > 0 FROM sqlite_master WHERE name = 'schema_version'"
	if s.postgres {
		query = "SELECT to_regclass('schema_version') IS NOT NULL"
	}

	var exists bool
	var version int
	err := s.read.QueryRowContext(ctx, query).Scan(&exists)

	if err == nil && exists {
		err = s.read.QueryRowContext(ctx, "SELECT coalesce(max(version), 0) FROM schema_version").Scan(&version)
	}

	return version, typed("reading the schema version", err)
}
