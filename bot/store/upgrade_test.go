package store

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

const (
	oldIncident = `{"id": %q, "cluster": "prod", "kind": "lag", "phase": %q, "occurrence": 1, "looking": true,
"opened": "2027-01-01T00:00:00Z",
"alerts": [{"name": "Lag", "firing": true, "subject": {"kind": "group", "name": "a"}}]}`
	oldEntry = `{"what": "silenced", "silence": {"by": "anna", "until": "2027-01-01T01:00:00Z"}}`
	oldAsk   = `{"id": "ask", "order": {"command": {"id": "typed", "user_id": "U1"}, "order": {"kind": "resolve"}}}`
)

// makeSchema11 returns a database as an earlier release has left it, with more incidents than one batch holds. Its
// store doesn't lead.
func makeSchema11(t *testing.T) (*Store, Options) {
	t.Helper()
	o := place(t)

	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })

	run(t, s, "DELETE FROM schema_version WHERE version >= ?", casesSchema)
	addOldIncident(t, s, "open", "firing", fmt.Sprintf(oldIncident, "open", "firing"))
	for i := range upgradeBatch {
		id := fmt.Sprint("closed", i)
		addOldIncident(t, s, id, "closed", fmt.Sprintf(oldIncident, id, "closed"))
	}

	run(t, s, "INSERT INTO thread (id, lane, channel) VALUES ('open', '#kafka', 'C1')")
	run(t, s, "INSERT INTO timer (incident, kind, seq, due) VALUES ('open', 'look', 1, 5), ('open', 'news', 2, 6)")
	run(t, s, "INSERT INTO happened (incident, at, body) VALUES ('open', 1, ?)", []byte(oldEntry))
	run(t, s, `INSERT INTO ask (id, "key", created, body) VALUES ('ask', 'k', 1, ?)`, []byte(oldAsk))
	run(t, s, "INSERT INTO inbox (kind, body, received) VALUES ('alerts', ?, 1)", []byte("{}"))

	for _, purpose := range []string{"first", "again", "silence"} {
		job := fmt.Appendf(nil, `{"incident": "open", "purpose": %q}`, purpose)
		run(t, s, "INSERT INTO look (id, priority, due, body) VALUES (?, 0, 0, ?)", purpose, job)
	}
	return s, o
}

func addOldIncident(t *testing.T, s *Store, id, phase, body string) {
	t.Helper()
	const insert = "INSERT INTO incident (id, cluster, phase, opened, changed, body) VALUES (?, 'prod', ?, 1, 2, ?)"
	run(t, s, insert, id, phase, []byte(body))
}

func run(t *testing.T, s *Store, statement string, args ...any) {
	t.Helper()
	statement, args = s.bind(statement, args...)
	if _, err := s.write.ExecContext(t.Context(), statement, args...); err != nil {
		t.Fatal(err)
	}
}

// countOldIncidents counts the rows that still have the old shape.
func countOldIncidents(t *testing.T, s *Store) (n int) {
	t.Helper()
	query := "SELECT count(*) FROM incident WHERE " + s.holds("body")
	if err := s.row(t.Context(), query, []byte(`"looking"`)).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}

// wantConverted checks that the open incident and its log are read in today's shape, and returns the incident.
func wantConverted(t *testing.T, s *Store) (state incident.State) {
	t.Helper()

	row, _, err := s.Incident(t.Context(), "open")
	if err == nil {
		err = json.Unmarshal(row.Body, &state)
	}
	if err != nil || state.Format != incident.Format || len(state.ListAlerts()) != 1 {
		t.Errorf("the incident is %s, error %v", row.Body, err)
	}

	entries, err := s.HappenedTo(t.Context(), "open")
	if err != nil || len(entries) != 1 || !strings.Contains(string(entries[0].Body), `"reason":"silenced"`) {
		t.Errorf("its log is %s, error %v", entries, err)
	}
	return state
}

func TestUpgradeConvertsAllThatIsStored(t *testing.T) {
	old, o := makeSchema11(t)
	addOldIncident(t, old, "damaged", "closed", "{")
	_ = old.Close()

	s := open(t, o)
	if n := countOldIncidents(t, s); n > 0 {
		t.Errorf("%d incidents have the old shape", n)
	}

	state := wantConverted(t, s)
	if state.Owner.Channel != "#kafka" {
		t.Errorf("the owner is %+v, want the thread's channel", state.Owner)
	}
	if state.Check.IsRunning || state.Check.Wanted.IsZero() {
		t.Errorf("the check that was running isn't wanted again: %+v", state.Check)
	}

	timers, err := s.Timers(t.Context(), 10)
	if want := []Timer{{Incident: "open", Kind: "wake", Due: fromMilli(2)}}; err != nil || !slices.Equal(timers, want) {
		t.Errorf("the timers are %v, want %v, error %v", timers, want, err)
	}

	jobs, err := s.Jobs(t.Context(), 10)
	if err != nil || len(jobs) != 1 || jobs[0].ID != "silence" {
		t.Errorf("the jobs are %v, want only the silence, error %v", jobs, err)
	}

	const command = `{"id":"ask","orders":[{"kind":"resolve"}],"user_id":"U1"}`
	inbox, err := s.Inbox(t.Context(), 10)
	if err != nil || len(inbox) != 2 || inbox[0].Kind != "alerts" || string(inbox[1].Body) != command {
		t.Errorf("the inbox has %v, want the alerts and the command, error %v", inbox, err)
	}
	if _, isLeft, err := s.AskByID(t.Context(), "ask"); isLeft || err != nil {
		t.Errorf("the command's ask is left, error %v", err)
	}
}

func TestUpgradeThatFailsChangesNothing(t *testing.T) {
	old, o := makeSchema11(t)
	addOldIncident(t, old, "unreadable", "firing", "{") // it is converted last
	_ = old.Close()

	s, err := Open(t.Context(), o)
	if err == nil {
		_, _, err = s.Lead(t.Context())
		_ = s.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "incident unreadable") {
		t.Fatalf("got %v, want an error that names the incident", err)
	}

	wantOnlyRead(t, o)
}

func TestOldDatabaseIsReadWithoutChangingIt(t *testing.T) {
	old, o := makeSchema11(t)
	_ = old.Close()
	wantOnlyRead(t, o)
}

// wantOnlyRead checks that a database still has schema 11 after it was read.
func wantOnlyRead(t *testing.T, o Options) {
	t.Helper()

	s, err := OpenToRead(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	wantConverted(t, s)
	version, err := s.readSchemaVersion(t.Context())
	if n := countOldIncidents(t, s); err != nil || version != casesSchema-1 || n != upgradeBatch+1 {
		t.Errorf("the database has schema %d and %d old incidents, error %v", version, n, err)
	}
}
