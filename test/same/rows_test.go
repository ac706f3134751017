//go:build same

package same

import (
	"bytes"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

// keepPassingRows copies what goes through the inbox and the outbox, which are empty when a story ends.
// It leaves out their numbers, which goroutines draw in any order.
const keepPassingRows = `
CREATE TABLE passed (at, queue, kind, thread, body);
CREATE TRIGGER passed_inbox AFTER INSERT ON inbox BEGIN
	INSERT INTO passed VALUES (new.received, 'inbox', new.kind, '', new.body);
END;
CREATE TRIGGER passed_outbox AFTER INSERT ON outbox BEGIN
	INSERT INTO passed VALUES (new.created, 'outbox', new.kind, new.thread, new.body);
END;`

func prepareDatabase(t *testing.T, path string) {
	migrated, err := store.Open(t.Context(), store.Options{Path: path})
	check(t, err)
	check(t, migrated.Close())

	db, err := sql.Open("sqlite", path)
	check(t, err)
	defer db.Close()

	_, err = db.Exec(keepPassingRows)
	check(t, err)
}

// formatDatabase returns all rows of all tables, sorted.
func formatDatabase(t *testing.T, path string) string {
	db, err := sql.Open("sqlite", path)
	check(t, err)
	defer db.Close()

	var tables string
	check(t, db.QueryRow(`SELECT group_concat(name, ' ') FROM sqlite_schema WHERE type = 'table'`).Scan(&tables))

	var rows []string
	for table := range strings.FieldsSeq(tables) {
		rows = append(rows, formatRows(t, db, table)...)
	}

	slices.Sort(rows)
	return strings.Join(rows, "\n") + "\n"
}

func formatRows(t *testing.T, db *sql.DB, table string) (lines []string) {
	rows, err := db.Query("SELECT * FROM " + table)
	check(t, err)
	defer rows.Close()

	columns, err := rows.Columns()
	check(t, err)

	cells := make([]any, len(columns))
	for i := range cells {
		cells[i] = new([]byte)
	}

	for rows.Next() {
		check(t, rows.Scan(cells...))

		line := "@ " + table
		for i, column := range columns {
			// The change log's checkpoint says which topic was read last, and a map decides that.
			if table == "journal" && column == "body" {
				continue
			}

			line += fmt.Sprintf(" %s=%s", column, formatCell(t, *cells[i].(*[]byte)))
		}
		lines = append(lines, line)
	}

	check(t, rows.Err())
	return lines
}

func formatCell(t *testing.T, cell []byte) []byte {
	const gzipMagic = "\x1f\x8b"
	if !bytes.HasPrefix(cell, []byte(gzipMagic)) {
		return cell
	}

	plain, err := evidencefile.Unzip(cell)
	check(t, err)
	return plain
}
