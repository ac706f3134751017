//go:build long

package service

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// A later diagnosis says how often a cause has come, and counts what a release had judged.
func TestCompatJudgedLossesStillCount(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(releasesDir, "*", "paged.sqlite.db.gz"))
	check(t, err)

	compared := 0
	for _, file := range files {
		db := openFixture(t, file)
		query := store.EpisodeQuery{Group: "checkout"}

		rows, err := db.Episodes(t.Context(), query)
		check(t, err)
		episodes, err := history.Episodes(t.Context(), db, query)
		check(t, err)

		counted := map[diagnose.Class]int{}
		for _, loss := range ledger.ListJudged(episodes) {
			counted[loss.Class] += loss.Times
		}

		for class, stored := range countStoredLosses(t, rows) {
			compared++
			if counted[class] != stored {
				t.Errorf("%s: %d losses count as %s, and the release had stored %d", file, counted[class], class, stored)
			}
		}
	}

	if compared == 0 {
		t.Error("no release has stored a judged loss")
	}
}

func openFixture(t *testing.T, file string) *store.Store {
	t.Helper()

	path := filepath.Join(t.TempDir(), "bot.db")
	check(t, os.WriteFile(path, readFixture(t, file), 0o600))

	db, err := store.Open(t.Context(), store.Options{Path: path})
	check(t, err)
	t.Cleanup(func() { check(t, db.Close()) })

	return db
}

// countStoredLosses reads the rows by their released keys, and not with today's types.
func countStoredLosses(t *testing.T, rows []store.Episode) map[diagnose.Class]int {
	t.Helper()
	times := map[diagnose.Class]int{}

	for _, row := range rows {
		var body struct {
			Judged []struct {
				Class diagnose.Class `json:"class"`
				Times int            `json:"times"`
			} `json:"judged"`
		}
		check(t, json.Unmarshal(row.Body, &body))

		for _, loss := range body.Judged {
			times[loss.Class] += loss.Times
		}
	}

	return times
}
