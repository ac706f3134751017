package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

// releasesDir has a folder for each release, with the databases and evidence files that it wrote.
const releasesDir = "testdata/releases"

// forEachFixture runs a subtest for each file of any release that matches.
func forEachFixture(t *testing.T, pattern string, test func(t *testing.T, file string)) {
	files, err := filepath.Glob(filepath.Join(releasesDir, "*", pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has %s: %v", pattern, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(filepath.Dir(file)), func(t *testing.T) {
			t.Parallel()
			test(t, file)
		})
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readFixture reads a file that may be compressed.
func readFixture(t *testing.T, file string) []byte {
	t.Helper()
	data, err := os.ReadFile(file)
	noError(t, err)
	data, err = evidencefile.Unpack(data)
	noError(t, err)
	return data
}

func readFixtureLines(t *testing.T, file string) []string {
	return strings.Split(strings.TrimSpace(string(readFixture(t, file))), "\n")
}

// storedText matches the keys with a log's own words, of which only the derived fields are written again.
var storedText = regexp.MustCompile(`\.logs\.findings\[\]\.(?:sample|detail) `)

// Evidence gets a verdict, whichever, and no key of it goes unread.
func TestCompatEvidence(t *testing.T) {
	t.Parallel()
	forEachFixture(t, "evidence*.json.gz", func(t *testing.T, file string) {
		if r := cli(t, nil, nil, "replay", file); !slices.Contains([]int{0, 10, 20}, r.code) {
			t.Fatalf("%+v", r)
		}
		e, err := loadEvidence(file)
		noError(t, err)
		again, err := diagnose.Encode(e)
		noError(t, err)
		written, read := surface{}, surface{}
		written.addJSON(t, "evidence", string(readFixture(t, file)))
		read.addJSON(t, "evidence", string(again))
		for key := range written {
			if !read[key] && !storedText.MatchString(key) {
				t.Errorf("no longer read: %s", key)
			}
		}
	})
}
