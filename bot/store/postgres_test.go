//go:build postgres

package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/realpostgres"
)

var server *realpostgres.Server

func TestMain(m *testing.M) {
	var err error
	if server, err = realpostgres.Start(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	_ = server.Stop()
	os.Exit(code)
}

// place is a new database for a test.
func place(t *testing.T) Options {
	t.Helper()
	address, err := server.Database(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return Options{Path: address, Password: realpostgres.Password}
}

// Both take events in, one works. Whoever was overtaken changes nothing, and hears of it.
func TestOnlyOneLeads(t *testing.T) {
	ctx, o := t.Context(), place(t)
	a := open(t, o)
	b, err := Open(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if _, ok, err := b.Lead(ctx); ok || err != nil || b.Leads() {
		t.Fatalf("two lead at once: %v", err)
	}
	if err := b.Append(ctx, item("for a")); err != nil {
		t.Fatal(err)
	}
	select {
	case <-a.Arrived():
	case <-time.After(10 * time.Second):
		t.Fatal("who leads does not hear of what the other has taken in")
	}
	if a.Waiting() != 1 {
		t.Errorf("%d wait", a.Waiting())
	}
	timer := func(tx *Tx) error { return tx.SetTimer(ctx, Timer{Incident: "x", Kind: "look", Due: t0}) }
	if err := b.Update(ctx, "working", timer); !errors.Is(err, ErrStandby) {
		t.Errorf("who stands by may write: %v", err)
	}

	// The lease ends while a is paused.
	if err := a.Resign(ctx); err != nil {
		t.Fatal(err)
	}
	leading, ok, err := a.Lead(ctx)
	if !ok || err != nil {
		t.Fatal(err)
	}
	if _, err := b.lock.Exec("UPDATE lease SET expires = 0"); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := b.Lead(ctx); !ok || err != nil {
		t.Fatalf("nobody takes over: %v", err)
	}
	if err := a.Update(ctx, "working", timer); !errors.Is(err, ErrStandby) {
		t.Errorf("who was overtaken may write: %v", err)
	}
	if leading.Err() == nil {
		t.Error("who was overtaken goes on")
	}
	wantTimers(t, b)
	if err := b.Update(ctx, "working", timer); err != nil {
		t.Error(err)
	}
	if _, ok, err := a.Lead(ctx); ok || err != nil {
		t.Errorf("it takes the lease back: %v", err)
	}
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	if _, ok, err := a.Lead(ctx); !ok || err != nil {
		t.Errorf("nobody leads after a stop: %v", err)
	}
}

// Names come from outside, and PostgreSQL takes neither zero bytes nor broken text.
func TestAnyText(t *testing.T) {
	s := open(t, place(t))
	name := "or\x00ders\xff"
	update(t, s, func(tx *Tx) error {
		return tx.SaveIncident(t.Context(), Incident{ID: name, Cluster: name, Body: []byte(name)})
	})
	if i, ok, err := s.Incident(t.Context(), name); err != nil || !ok || string(i.Body) != name {
		t.Errorf("%+v %v %v", i, ok, err)
	}
}

func TestWrongPassword(t *testing.T) {
	o := place(t)
	o.Password = "wrong-one"
	_, err := Open(t.Context(), o)
	if err == nil || strings.Contains(err.Error(), o.Password) {
		t.Errorf("got %v", err)
	}
	t.Log(err)
	o.Path = strings.Replace(o.Path, server.Addr, "127.0.0.1:1", 1)
	if _, err = Open(t.Context(), o); !errors.Is(err, ErrAway) {
		t.Errorf("got %v, want ErrAway", err)
	}
	t.Log(err)
}

// PostgreSQL may restart: whoever works goes on.
func TestBrokenConnections(t *testing.T) {
	s := open(t, place(t))
	_, err := s.lock.Exec("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
	if err != nil {
		t.Fatal(err)
	}
	for range 3 { // one for each connection that is found out
		if err = s.Append(t.Context(), item("x")); err == nil {
			break
		}
	}
	if err != nil {
		t.Error(err)
	}
	update(t, s, func(tx *Tx) error { _, err := tx.Seen(t.Context(), "x", t0); return err })
	if _, err := s.Inbox(t.Context(), 1); err != nil || !s.Leads() {
		t.Errorf("leads %v, %v", s.Leads(), err)
	}
}

// PgBouncer refuses them as startup parameters, whose source is "client".
func TestSessionSettingsFollowTheLogin(t *testing.T) {
	o := place(t)
	s := open(t, o)
	reader, err := OpenToRead(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	for _, c := range []struct {
		db         *sql.DB
		name, want string
	}{
		{s.write, "idle_in_transaction_session_timeout", "5000"},
		{s.lock, "idle_in_transaction_session_timeout", "5000"},
		{reader.read, "default_transaction_read_only", "on"},
	} {
		var setting, source string
		err := c.db.QueryRowContext(t.Context(), "SELECT setting, source FROM pg_settings WHERE name = $1", c.name).Scan(&setting, &source)
		if err != nil || setting != c.want || source != "session" {
			t.Errorf("%s is %q from %q, want %q from the session: %v", c.name, setting, source, c.want, err)
		}
	}
}

func TestUpgradeWaitsForAnEarlierReleaseAndThenKeepsItOut(t *testing.T) {
	ctx := t.Context()
	s, _ := makeSchema11(t)
	run(t, s, "INSERT INTO lease (name, holder, expires) VALUES ('worker', 'old', "+databaseNow+" + 3600000)")

	if _, leads, err := s.Lead(ctx); leads || err != nil {
		t.Fatalf("it leads beside an earlier release, error %v", err)
	}
	if err := s.Append(ctx, item("for the leader")); err != nil {
		t.Errorf("the standby takes nothing in: %v", err)
	}

	wantConverted(t, s)
	if n := countOldIncidents(t, s); n != upgradeBatch+1 {
		t.Errorf("only %d incidents still have the leader's shape", n)
	}

	run(t, s, "UPDATE lease SET expires = 0 WHERE name = 'worker'")
	if _, leads, err := s.Lead(ctx); !leads || err != nil || countOldIncidents(t, s) > 0 {
		t.Fatalf("it hasn't upgraded the database and taken over, error %v", err)
	}
	if err := s.Resign(ctx); err != nil {
		t.Fatal(err)
	}

	const leadAsBefore = "UPDATE lease SET holder = $1 WHERE name = 'worker' AND expires <= " + databaseNow
	if leads, err := s.lease(ctx, leadAsBefore, "old"); leads || err != nil {
		t.Errorf("an earlier release leads after the upgrade, error %v", err)
	}
}
