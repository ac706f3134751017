package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// What tells a class is one table: explain prints its column, replay -v the rows that
// were seen.
func TestExplain(t *testing.T) {
	r := cli(t, nil, nil, "explain", "session-timeout", "-v")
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

func TestExplainBeginsAnErrorWithItsMainCauses(t *testing.T) {
	triggers := []string{"session-timeout", "poll-interval", "join-sync-race"}
	cacheCauses := []string{"restart-burst", "cache-thrash"}

	for typed, causes := range map[string][]string{
		"UNKNOWN_MEMBER_ID":          triggers,
		"eviction trigger":           triggers,
		"FETCH_SESSION_ID_NOT_FOUND": cacheCauses,
		"error 70":                   cacheCauses,
		"70":                         cacheCauses,
	} {
		got := cli(t, nil, nil, "explain", typed).stdout
		paragraphs := strings.Split(got, "\n\n")[1:]
		if len(paragraphs) < len(causes) {
			t.Fatalf("%s:\n%s", typed, got)
		}

		for i, cause := range causes {
			if !strings.Contains(paragraphs[i], "("+cause+")\n  • Sign: ") || !strings.Contains(paragraphs[i], "• Fix: ") {
				t.Errorf("%s lacks the sign and the fix of %s:\n%s", typed, cause, got)
			}
		}
	}
}

func TestRunbooksWithBranchesFitAScreen(t *testing.T) {
	const maxLines = 51

	for _, book := range builtInPlaybooks(t).List() {
		if len(book.Branches) == 0 {
			continue
		}

		got := cli(t, nil, nil, "explain", string(book.Class)).stdout
		if lines := strings.Count(got, "\n"); lines > maxLines || !strings.Contains(got, "\nA. If ") {
			t.Errorf("%s has %d lines:\n%s", book.Class, lines, got)
		}
	}
}

func TestExplainSpeaksALibrarysWords(t *testing.T) {
	for _, test := range []struct{ cause, library, want string }{
		{"session-timeout", "sarama", "+ Consumer.Group.Session.Timeout = "},
		{"poll-interval", "kafka-python", "+ max_poll_records="},
		{"poll-interval", "franz-go", "franz-go has no poll timeout"},
		{"poll-interval", "spring", "wants one of java, "},
	} {
		result := cli(t, nil, nil, "explain", test.cause, "--library", test.library)
		if got := result.stdout + result.stderr; !strings.Contains(got, test.want) {
			t.Errorf("%s for %s:\n%s", test.cause, test.library, got)
		}
	}
}
