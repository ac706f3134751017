package main

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// weeks writes what two groups did before now: payments loses the same consumer each
// night, and a deploy replaces all of orders' at noon.
func weeks(t *testing.T, db string) {
	t.Helper()
	s, err := store.Open(t.Context(), store.Options{Path: db})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	lost := func(group string, at time.Time, rebalances int, class diagnose.Class, hosts ...string) ledger.Episode {
		var all []diagnose.Loss
		for _, h := range hosts {
			all = append(all, diagnose.Loss{Host: "/" + h, ClientID: group + "-" + h[len(h)-1:], By: at})
		}
		e := ledger.Of(all, nil)
		e.Rebalances, e.Class = rebalances, class
		return ledger.Episode{Cluster: "shop", Group: group, Broker: 3, From: at, To: at.Add(time.Duration(rebalances) * 3 * time.Minute), Events: e}
	}
	midnight := now.Truncate(24 * time.Hour)
	err = s.Update(t.Context(), "filling", func(tx *store.Tx) error {
		for d := range 5 {
			day := midnight.AddDate(0, 0, -d)
			for _, x := range []ledger.Episode{
				lost("payments", day.Add(2*time.Hour+time.Duration(d)*10*time.Minute), 14-d, diagnose.PollInterval, "10.2.7.31"),
				lost("orders", day.Add(-12*time.Hour), 3, "", "10.2.8.1", "10.2.8.2", "10.2.8.3", "10.2.8.4", "10.2.8.5"),
			} {
				row, err := history.Pack(x)
				if err == nil {
					err = tx.SaveEpisode(t.Context(), row)
				}
				if err != nil {
					return err
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestHistory(t *testing.T) {
	db := filepath.Join(t.TempDir(), "bot.db")
	weeks(t, db)
	run := func(args ...string) result {
		return cli(t, nil, nil, append([]string{"history", "--db", db}, args...)...)
	}
	text := ""
	for _, args := range [][]string{{"--group", "payments"}, {"--since", "2d"}, {"--group", "orders", "--since", "2d"}, {"--group", "nobody"}} {
		r := run(args...)
		if r.code != 0 {
			t.Errorf("%v: %+v", args, r)
		}
		text += "$ kafka-oncall history " + strings.Join(args, " ") + "\n" + r.stdout + "\n"
	}
	golden(t, "history.txt", text)

	var h historyOutput
	r := run("--group", "payments", "-o", "json")
	if err := json.Unmarshal([]byte(r.stdout), &h); err != nil || len(h.Unsettled) != 5 || h.Unsettled[0].Lost[0].Host != "10.2.7.31" || h.RepeatedLoss == "" {
		t.Errorf("%v: %+v", err, r)
	}
	if r := run("--group", "a", "--broker", "3"); r.code != exitUsage {
		t.Errorf("a group and a broker: %+v", r)
	}
}

// What no alert was about reaches an assistant as well.
func TestAssistantsGetWhatUnsettledGroups(t *testing.T) {
	dir := t.TempDir()
	weeks(t, filepath.Join(dir, "bot.db"))
	file := filepath.Join(dir, "c.yaml")
	if err := os.WriteFile(file, []byte(fine+"store: bot.db\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := (&app{now: func() time.Time { return now }}).newAssistant(diagnoseFlags{config: file})
	if err != nil {
		t.Fatal(err)
	}
	got, err := s.incidents(t.Context(), diagnose.Question{Group: "payments"})
	if err != nil {
		t.Fatal(err)
	}
	if text := got.fit(); !strings.Contains(text, `"incidents":"none"`) || strings.Count(text, "only 10.2.7.31 (payments-1) left the group") != 5 || len(text) > mostSaid {
		t.Errorf("%s", text)
	}
}

// The new program judges what the old one has kept, and leaves the file as it is.
func TestALongHistoryIsWholeOrSaysThatItIsCut(t *testing.T) {
	const losses = 1500

	dir := t.TempDir()
	db, file := filepath.Join(dir, "bot.db"), filepath.Join(dir, "c.yaml")
	noError(t, os.WriteFile(file, []byte(fine+"store: bot.db\n"), 0o600))

	s, err := store.Open(t.Context(), store.Options{Path: db})
	noError(t, err)
	noError(t, s.Update(t.Context(), "filling", func(tx *store.Tx) error {
		for i := range losses {
			at := now.Add(-time.Duration(i) * time.Second)
			events := ledger.Of([]diagnose.Loss{{Host: "/10.0.0.1", By: at}}, nil)

			row, err := history.Pack(ledger.Episode{Cluster: "kafka-prod", Group: fmt.Sprint("group-", i), From: at, To: at, Events: events})
			noError(t, err)
			noError(t, tx.SaveEpisode(t.Context(), row))
		}
		return nil
	}))
	noError(t, s.Close())

	if text := cli(t, nil, nil, "history", "--db", db).stdout; !strings.HasPrefix(text, "Cluster: 1,500 consumers that left") {
		t.Errorf("history says %.100s", text)
	}

	var printed historyOutput
	noError(t, json.Unmarshal([]byte(cli(t, nil, nil, "history", "--db", db, "-o", "json").stdout), &printed))
	if len(printed.Unsettled) != losses {
		t.Errorf("its JSON has %d episodes, want %d", len(printed.Unsettled), losses)
	}

	assistant, err := (&app{now: func() time.Time { return now }}).newAssistant(diagnoseFlags{config: file})
	noError(t, err)
	got, err := assistant.incidents(t.Context(), diagnose.Question{})
	noError(t, err)

	if text := got.fit(); !strings.Contains(text, `"truncated":"Older entries`) {
		t.Errorf("an assistant gets %s", text)
	}
}

func TestReplayStored(t *testing.T) {
	db := filepath.Join(t.TempDir(), "bot.db")
	synctest.Test(t, func(t *testing.T) { night(t, db, func() {}) })
	run := func(args ...string) result {
		return cli(t, nil, nil, append([]string{"replay", "--stored", "--db", db}, args...)...)
	}
	if r := run(); r.code != 0 || !strings.Contains(r.stdout, " of 2 incidents replayed: none changes.\n") {
		t.Errorf("the same program: %+v", r)
	}

	old, err := sql.Open("sqlite", db)
	if err != nil {
		t.Fatal(err)
	}
	for _, q := range []string{
		`UPDATE evidence SET diagnosis = CAST(replace(CAST(diagnosis AS TEXT), '"class":"poll-interval"', '"class":"session-timeout"') AS BLOB)`,
		"DELETE FROM schema_version WHERE version > 4", "DROP TABLE spell",
	} {
		if _, err := old.Exec(q); err != nil {
			t.Fatal(err)
		}
	}
	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
	before, err := os.ReadFile(db)
	if err != nil {
		t.Fatal(err)
	}
	r := run()
	if r.code != exitFound || !strings.Contains(r.stdout, "(session-timeout, ") || !strings.Contains(r.stdout, "(poll-interval, ") {
		t.Errorf("after an older program: %+v", r)
	}
	var x verdictChange
	first, _, _ := strings.Cut(run("-o", "json").stdout, "\n")
	if err := json.Unmarshal([]byte(first), &x); err != nil || x.Incident != "k3m2q5f35z" || x.Was.Class != diagnose.SessionTimeout || x.Now.Class != diagnose.PollInterval {
		t.Errorf("%v: %s", err, first)
	}
	if after, err := os.ReadFile(db); err != nil || !bytes.Equal(before, after) {
		t.Errorf("the database has changed, %v", err)
	}
}
