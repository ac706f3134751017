// Package store keeps what must survive a crash: in one SQLite file, or in a
// PostgreSQL database.
//
// The inbox takes deliveries, commands, clicks and verdicts through one
// group-commit writer ([Store.Append] returns after the commit). Everything that
// follows from them changes in one transaction ([Store.Update]): incident states,
// the outbox, diagnoses to make and timers. A row stays until the transaction that
// has its result, so whatever a crash cuts off is done again.
//
// Connections: one for writing and a few for reading. SQLite allows one writer at a
// time; with one connection the wait for it is a queue in database/sql and not a
// poll on a lock. Nobody may ask the store for
// anything else while holding a [Tx]: that would wait for itself.
//
// One process owns a file. A second one that opens it gets [ErrInUse]; the lock
// is SQLite's own on FILE.lock, so it goes away with the process. Several processes may
// open a PostgreSQL database: all may call [Store.Append], and [Store.Update] is for the
// one that holds the lease ([Store.Lead]); the others get [ErrStandby].
//
// Statements are written once, for both databases, with ? for each value and no stored
// times; they go through exec, row, first and all, which bind them. Booleans are 0 and 1,
// and a column of ON CONFLICT DO UPDATE that is read needs its table's name. file.go and
// postgres.go hold what is each one's own.
//
// A migration is written in SQLite's types (INTEGER, TEXT, BLOB, and INTEGER PRIMARY KEY
// AUTOINCREMENT), which are translated word for word. What only changes old SQLite files
// stands at its end, below a line "-- SQLite only.". Up to schema 11 it only adds, so
// that with two replicas the version before still runs on the new schema. Schema 12 changes
// the shape of incidents, and waits until that version no longer leads: see upgrade.go.
//
// go test -tags postgres ./bot/store runs the same tests on a real PostgreSQL.
//
// Errors: [ErrFull], [ErrIO], [ErrCorrupt], [ErrReadOnly], [ErrAway], [ErrQueueFull],
// [ErrInUse], [ErrStandby] and [ErrClosed]; all others are unexpected.
package store
