package store

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store/legacy"
)

// Schema 12 changes the shape of stored incidents, so a program that knows only an earlier schema must never work with
// it. The upgrade therefore waits until no such program leads, and keeps all of them from leading ever again. Until
// then, and in a database that is only read, incidents and their logs are converted as they are read.

const (
	// casesSchema is the first schema in which an incident has cases.
	casesSchema = 12
	// upgradeBatch is how many rows the upgrade holds in memory. An incident may have megabytes.
	upgradeBatch = 64
)

// errOlderLeader says that a replica of an earlier release leads.
var errOlderLeader = errors.New("a replica of an earlier release leads")

// upgrade applies the migrations from casesSchema on, unless an earlier release leads. It reports whether the schema is
// up to date.
func (s *Store) upgrade(ctx context.Context) (isDone bool, err error) {
	if !s.mayBeOld.Load() {
		return true, nil
	}

	err = s.applyMigrations(ctx, casesSchema, math.MaxInt)
	if errors.Is(err, errOlderLeader) {
		return false, nil
	}

	s.mayBeOld.Store(err != nil)
	return err == nil, err
}

// upgradeFile ignores the limits on the time to open a file and on its size. An upgrade that exceeded either would do
// so at each start.
func (s *Store) upgradeFile(ctx context.Context, maxPages int64) error {
	ctx = context.WithoutCancel(ctx)
	setLimit := func(pages int64) error {
		if maxPages == 0 {
			return nil
		}

		_, err := s.write.ExecContext(ctx, fmt.Sprintf("PRAGMA max_page_count = %d", pages))
		return typed("limiting the database's size", err)
	}

	if err := setLimit(math.MaxInt32); err != nil {
		return err
	}

	_, err := s.upgrade(ctx)
	return errors.Join(err, setLimit(maxPages))
}

// convertToCases converts all that has another shape in casesSchema.
func (t *Tx) convertToCases(ctx context.Context) error {
	steps := []func(context.Context) error{
		t.retireOldLease, t.convertIncidents, t.convertLogs, t.dropOldChecks, t.dropNotices, t.resumeWaitingCommands,
	}

	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// retireOldLease takes the lease that earlier releases lead by, and makes it last for ever. Such a replica then stands
// by, and only fills the inbox. If the transaction fails, the lease is free again.
func (t *Tx) retireOldLease(ctx context.Context) error {
	if !t.s.postgres {
		return nil
	}

	taken, err := t.exec(ctx, `INSERT INTO lease (name, holder, expires) VALUES ('worker', 'schema 12', ?)
ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, expires = excluded.expires
WHERE lease.holder = excluded.holder OR lease.expires <= `+databaseNow, int64(math.MaxInt64))

	if err == nil && taken == 0 {
		return errOlderLeader
	}
	return err
}

// convertIncidents leaves a closed incident that can't be read as it is, because that never kept the bot from starting.
func (t *Tx) convertIncidents(ctx context.Context) error {
	converted := 0
	err := eachRow(ctx, t, "incident", "id", "", func(id string, body []byte) error {
		var phase, channel string
		const query = `SELECT phase, coalesce(thread.lane, '') FROM incident LEFT JOIN thread ON thread.id = incident.id
WHERE incident.id = ?`
		if err := t.row(ctx, query, id).Scan(&phase, &channel); err != nil {
			return err
		}

		next, err := legacy.ConvertIncident(body, channel)
		switch {
		case err != nil && phase == string(incident.Closed):
			t.s.log.Warn("a closed incident can't be read, and isn't converted", "incident_id", id, "error", err)
			return nil
		case err != nil:
			return fmt.Errorf("incident %s: %w", id, err)
		}

		converted++
		_, err = t.exec(ctx, "UPDATE incident SET body = ? WHERE id = ?", next, id)
		return err
	})

	if err == nil && converted > 0 {
		t.s.log.Info("incidents converted", "incidents", converted, "schema", casesSchema)
	}
	return err
}

func (t *Tx) convertLogs(ctx context.Context) error {
	return eachRow(ctx, t, "happened", "seq", 0, func(seq int64, body []byte) error {
		next, err := legacy.ConvertEntry(body)
		if err != nil {
			t.s.log.Warn("a timeline's entry can't be read, and isn't converted", "seq", seq, "error", err)
			return nil
		}

		if !bytes.Equal(next, body) {
			_, err = t.exec(ctx, "UPDATE happened SET body = ? WHERE seq = ?", next, seq)
		}
		return err
	})
}

func (t *Tx) dropOldChecks(ctx context.Context) error {
	return eachRow(ctx, t, "look", "id", "", func(id string, body []byte) error {
		if !legacy.IsCheck(body) {
			return nil
		}

		_, err := t.DropJob(ctx, id)
		return err
	})
}

// dropNotices drops the watcher's queued reports and the queued silences on pages. Both are read anew.
func (t *Tx) dropNotices(ctx context.Context) error {
	_, err := t.exec(ctx, "DELETE FROM inbox WHERE kind IN ('notice', 'page_silence')")
	return err
}

// resumeWaitingCommands moves the commands that wait in asks to the inbox.
func (t *Tx) resumeWaitingCommands(ctx context.Context) error {
	return eachRow(ctx, t, "ask", "id", "", func(id string, body []byte) error {
		event, found := legacy.FindWaitingCommand(body)
		if !found {
			return nil
		}

		var created int64
		if err := t.row(ctx, "DELETE FROM ask WHERE id = ? RETURNING created", id).Scan(&created); err != nil {
			return err
		}
		return t.Put(ctx, Item{Kind: legacy.CommandEvent, Body: event, Received: fromMilli(created)})
	})
}

// keyedBody is a row's primary key with its column "body".
type keyedBody[K string | int64] struct {
	key  K
	body []byte
}

// eachRow calls do for each row of a table whose key is above a value. No query is open meanwhile, so do may write.
func eachRow[K string | int64](ctx context.Context, t *Tx, table, key string, above K, do func(K, []byte) error) error {
	const nextBatch = "SELECT %[2]s, body FROM %[1]s WHERE %[2]s > ? ORDER BY %[2]s LIMIT %[3]d"
	query := fmt.Sprintf(nextBatch, table, key, upgradeBatch)

	for {
		batch, err := readBatch(ctx, t, query, above)
		if err != nil || len(batch) == 0 {
			return err
		}

		for _, row := range batch {
			if err := do(row.key, row.body); err != nil {
				return err
			}
			above = row.key
		}
	}
}

func readBatch[K string | int64](ctx context.Context, t *Tx, query string, above K) (batch []keyedBody[K], _ error) {
	query, args := t.s.bind(query, above)
	rows, err := t.tx.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	for rows.Next() {
		var row keyedBody[K]
		if err := rows.Scan(&row.key, &row.body); err != nil {
			return nil, err
		}
		batch = append(batch, row)
	}
	return batch, rows.Err()
}

// chooseMigrator returns the connection for a migration. A replica that upgrades PostgreSQL takes in alerts meanwhile,
// so it leaves the writing connection free.
func (s *Store) chooseMigrator(version int) *sql.DB {
	if s.postgres && version >= casesSchema {
		return s.lock
	}
	return s.write
}
