package store

import (
	"errors"
	"os"
	"testing"
)

// check runs before the bot's first start, and must not take that for a broken database.
func TestUnusedDatabaseHasSchemaZero(t *testing.T) {
	o := place(t)
	if !IsPostgres(o.Path) {
		if err := os.WriteFile(o.Path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, err := OpenToRead(t.Context(), o)
	var schema *SchemaError
	if !errors.As(err, &schema) || schema.Has != 0 || schema.Knows == 0 {
		t.Errorf("got %v", err)
	}
}
