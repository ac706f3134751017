//go:build postgres && record

package main

import (
	"database/sql"
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// Two replicas of the release share a database. Today's code joins them, the leader stops, and the other stays.
func TestUpgradeBesideRelease(t *testing.T) {
	site := newCompatSite(t, time.Now().UTC())
	db, err := sql.Open("pgx", site.configurePostgres())
	noError(t, err)
	defer db.Close()

	count := func(query string) (n int) {
		noError(t, db.QueryRowContext(t.Context(), query).Scan(&n))
		return n
	}
	readSchema := func() int { return count("SELECT max(version) FROM schema_version") }
	isInboxEmpty := func() bool { return count("SELECT count(*) FROM inbox") == 0 }

	stopLeader := site.serveRelease()
	oldSchema := readSchema()

	oldStandby, oldAddr := site.startReleaseStandby()
	noError(t, oldStandby.Process.Signal(syscall.SIGSTOP)) // so that today's code is the one to take over

	site.env = slices.DeleteFunc(site.env, func(v string) bool { return strings.HasPrefix(v, "KAFKA_ONCALL_LISTEN=") })
	site.serveToday(time.Now)
	todaysAddr := site.addr
	site.sendAlert(time.Time{})
	site.await("the release to work what today's code took in", isInboxEmpty)

	if schema := readSchema(); schema != oldSchema {
		t.Fatalf("the schema went from %d to %d while the release led", oldSchema, schema)
	}

	stopLeader()
	site.awaitMetric("kafka_oncall_leads 1")
	noError(t, oldStandby.Process.Signal(syscall.SIGCONT))

	card := site.thread()[0]
	site.await("the old card to name who acknowledged", func() bool {
		_, _ = site.double.Click(slackdouble.DefaultUser, card.Channel, card.TS, "acknowledge") // until a socket is up
		blocks, err := json.Marshal(site.thread()[0].Blocks)
		return err == nil && strings.Contains(string(blocks), slackdouble.DefaultUser)
	})

	site.addr = oldAddr
	site.sendAlert(time.Now())

	site.addr = todaysAddr
	site.awaitMetric(`kafka_oncall_incidents{phase="resolved"} 1`)
	site.awaitMetric("kafka_oncall_outbox_rows 0")

	// Today's code leads by another lease, so the release's would be free unless the upgrade had retired it.
	site.addr = oldAddr
	site.awaitMetric("kafka_oncall_leads 0")

	for _, m := range site.double.Messages(card.Channel) {
		if m.TS != card.TS && m.ThreadTS != card.TS {
			t.Errorf("a second thread: %s", m.Text)
		}
	}
}

// startReleaseStandby starts a further replica of the release, which runs until the test ends.
func (s *compatSite) startReleaseStandby() (_ *exec.Cmd, addr string) {
	addr = "127.0.0.1:" + freePort(s.t)
	c := exec.CommandContext(s.t.Context(), inRelease("kafka-oncall"), "serve", "--config", s.config)
	c.Env, c.Stderr = append(slices.Clone(s.env), "KAFKA_ONCALL_LISTEN="+addr), s.t.Output()

	noError(s.t, c.Start())
	s.t.Cleanup(func() { _ = c.Wait() }) // the test's context has killed it

	s.useServer(addr)
	s.awaitMetric("kafka_oncall_leads 0")
	return c, addr
}
