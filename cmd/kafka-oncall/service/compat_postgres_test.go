//go:build postgres

package service

import (
	"context"
	"database/sql"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

func TestCompatPostgresOutages(t *testing.T) {
	continueOutages(t, "postgres", ".sql.gz", allReleases, func(t *testing.T, dump []byte) database {
		store, url := startPostgres(t)
		db, err := sql.Open("pgx", url)
		check(t, err)
		defer db.Close()
		_, err = db.ExecContext(t.Context(), string(dump))
		check(t, err)
		_, err = db.ExecContext(t.Context(), fakeClock)
		check(t, err)
		store.keepTime = func(t *testing.T) { windClock(t, url) }
		return store
	})
}

// fakeClock hides PostgreSQL's own clock from new sessions: the bot sets its timers by it.
const fakeClock = `
CREATE SCHEMA fake;
CREATE UNLOGGED TABLE fake.clock AS SELECT now() AS shows;
CREATE FUNCTION fake.clock_timestamp() RETURNS timestamptz LANGUAGE sql AS 'SELECT shows FROM fake.clock';
ALTER DATABASE postgres SET search_path = public, fake, pg_catalog;`

// windClock sets fakeClock every second, which is within what the store tolerates.
func windClock(t *testing.T, url string) {
	db, err := sql.Open("pgx", url)
	check(t, err)
	set := func() {
		if _, err := db.ExecContext(context.WithoutCancel(t.Context()), "UPDATE fake.clock SET shows = $1", time.Now()); err != nil {
			t.Error(err)
		}
	}
	set()
	var winding sync.WaitGroup
	winding.Go(func() {
		for tick := time.Tick(time.Second); t.Context().Err() == nil; <-tick {
			set()
		}
	})
	t.Cleanup(func() {
		winding.Wait()
		check(t, db.Close())
	})
}

// startPostgres returns an empty database, and its URL with the password.
func startPostgres(t *testing.T) (store database, url string) {
	server, err := realpostgres.Start(context.WithoutCancel(t.Context())) // it outlives the bot
	check(t, err)
	t.Cleanup(func() { check(t, server.Stop()) })
	return database{address: server.URL("postgres", ""), password: realpostgres.Password}, server.URL("postgres", realpostgres.Password)
}
