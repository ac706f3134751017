package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// The fixture's incidents quote a pasted log, a line from Loki and the error of a Connect task.
func TestCompatQuotesAreNeverShownAgain(t *testing.T) {
	t.Parallel()
	forEachFixture(t, "quoted.sqlite.db.gz", func(t *testing.T, file string) {
		dir := t.TempDir()
		path := filepath.Join(dir, "bot.db")
		stored := readFixture(t, file)
		noError(t, os.WriteFile(path, stored, 0o600))

		if !strings.Contains(string(stored), "Anna Zqx") {
			t.Fatal("the fixture has no quote")
		}

		db, err := store.OpenToRead(t.Context(), store.Options{Path: path})
		noError(t, err)
		defer db.Close()

		summaries, err := history.List(t.Context(), db, history.Query{}, now)
		noError(t, err)

		var classes []diagnose.Class
		for _, summary := range summaries {
			record, _, err := history.Read(t.Context(), db, summary.ID, now)
			noError(t, err)

			classes = append(classes, record.Incident.Cause().Class)
			wantNoQuote(t, "the incident", encodeJSON(t, []any{summary, record.Incident, record.Story}))

			for _, check := range record.Checks {
				wantSameDiagnosisWithoutQuotes(t, check)
			}

			wantNoQuoteInExport(t, path, summary.ID)
		}

		slices.Sort(classes)
		if want := []diagnose.Class{diagnose.ApplicationError, diagnose.ConnectTaskFailed, diagnose.StuckPartition}; !slices.Equal(classes, want) {
			t.Errorf("the causes are %v, want %v", classes, want)
		}
	})
}

func encodeJSON(t *testing.T, value any) string {
	t.Helper()
	encoded, err := json.Marshal(value)
	noError(t, err)
	return string(encoded)
}

func wantNoQuote(t *testing.T, what, text string) {
	t.Helper()
	if i := strings.Index(strings.ToLower(text), "zqx"); i >= 0 {
		t.Errorf("%s has %.120q", what, text[max(0, i-80):])
	}
}

func wantSameDiagnosisWithoutQuotes(t *testing.T, check history.Check) {
	t.Helper()

	evidence, err := evidencefile.Decode(check.Evidence)
	noError(t, err)

	again := rules.Classify(evidence, diagnose.DefaultLimits())
	wantNoQuote(t, "a check", encodeJSON(t, []any{check.Diagnosis, evidence, again}))

	if was, is := check.Diagnosis.Primary(), again.Primary(); was.Class != is.Class || was.Urgency != is.Urgency {
		t.Errorf("the check of %s was %s (%s), and is %s (%s)", check.At.Format(time.TimeOnly), was.Class, was.Urgency, is.Class, is.Urgency)
	}

	assistant, err := talk(&recorded{evidence: evidence}, oneCluster)
	noError(t, err)
	defer assistant.Close()

	answer, err := tell(assistant, "diagnose", map[string]string{})
	noError(t, err)
	wantNoQuote(t, "an assistant's answer", answer)
}

func wantNoQuoteInExport(t *testing.T, db, id string) {
	t.Helper()

	folder := filepath.Join(t.TempDir(), "export")
	for _, args := range [][]string{{"show", id}, {"export", id, folder}} {
		r := cli(t, nil, nil, slices.Concat([]string{"incident", "--db", db}, args)...)
		if r.code != 0 {
			t.Fatalf("%v: %+v", args, r)
		}

		wantNoQuote(t, strings.Join(args, " "), r.stdout)
	}

	files, err := filepath.Glob(filepath.Join(folder, "*.*"))
	noError(t, err)

	for _, file := range files {
		wantNoQuote(t, filepath.Base(file), string(readFixture(t, file)))
	}
}
