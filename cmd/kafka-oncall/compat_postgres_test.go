//go:build postgres

package main

import (
	"context"
	"database/sql"
	"path/filepath"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

func TestCompatPostgres(t *testing.T) {
	forEachFixture(t, "postgres.sql.gz", func(t *testing.T, file string) {
		site := restoreThread(t, filepath.Join(filepath.Dir(file), "postgres.thread.json"))
		db, err := sql.Open("pgx", site.configurePostgres())
		noError(t, err)
		defer db.Close()
		_, err = db.ExecContext(t.Context(), string(readFixture(t, file)))
		noError(t, err)
		site.continueIncident()
	})
}

// configurePostgres makes an empty PostgreSQL the store, and returns its URL with the password.
func (s *compatSite) configurePostgres() string {
	server, err := realpostgres.Start(context.WithoutCancel(s.t.Context())) // it outlives the bot
	noError(s.t, err)
	s.t.Cleanup(func() { noError(s.t, server.Stop()) })
	s.configure(server.URL("postgres", ""), "store_password_file: "+s.write("password", realpostgres.Password), socketEnv)
	return server.URL("postgres", realpostgres.Password)
}
