package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// What tells a class is one table: explain prints its column, replay -v the rows that
// were seen.
func TestExplain(t *testing.T) {
	r := cli(t, nil, nil, "explain", "session-timeout")
	if r.code != exitQuiet {
		t.Fatalf("exit code %d: %s", r.code, r.stderr)
	}
	golden(t, "explain.golden", r.stdout)
	if r := cli(t, nil, nil, "explain", "sesion-timeout"); r.code != exitUsage || !strings.Contains(r.stderr, "session-timeout") {
		t.Errorf("exit code %d: %s", r.code, r.stderr)
	}

	file := filepath.Join(corpus, "session-timeout", "second-run-4.4.0")
	r = cli(t, nil, nil, "replay", "-v", file)
	_, seen, ok := strings.Cut(r.stdout, "What was seen of ")
	if !ok {
		t.Fatalf("replay -v doesn't say what was seen:\n%s", r.stdout)
	}
	golden(t, "weighed.golden", seen)
	if r := cli(t, nil, nil, "replay", file); strings.Contains(r.stdout, "What was seen of ") {
		t.Error("replay shows the clues without -v")
	}
}

func TestExplainBeginsWithThatASettingDoesNotExist(t *testing.T) {
	for _, typed := range []string{"min.incremental.fetch.session.eviction.ms", "MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS"} {
		got := cli(t, nil, nil, "explain", typed).stdout

		before, _, found := strings.Cut(got, "There is no such setting.")
		if !found || strings.Count(before, "\n") > 2 || strings.Count(got, "\n") > 15 {
			t.Errorf("%s:\n%s", typed, got)
		}
	}
}
