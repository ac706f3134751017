package main

import (
	"archive/zip"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/internal/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

const (
	releasesDir  = "testdata/releases"
	firstRelease = "eed97f24"
)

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

// forEachOverlay is forEachFixture for slow tests of the releases' playbooks.
// Its sample is the first release, whose playbooks differ the most from today's.
func forEachOverlay(t *testing.T, test func(t *testing.T, file string)) {
	if sample.IsWhole() {
		forEachFixture(t, "playbooks.zip", test)
		return
	}

	test(t, filepath.Join(releasesDir, firstRelease, "playbooks.zip"))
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

func TestCompatSurface(t *testing.T) {
	t.Parallel()
	today := probeToday(t)
	forEachFixture(t, "surface.txt", func(t *testing.T, file string) {
		for _, promise := range readFixtureLines(t, file) {
			if !today[promise] {
				t.Errorf("no longer offered: %s", promise)
			}
		}
	})
}

func TestCompatConfig(t *testing.T) {
	t.Parallel()
	forEachFixture(t, "config.yaml", func(t *testing.T, file string) {
		if r := cli(t, nil, referenceEnv, "check", "config", file); r.code != 0 {
			t.Errorf("%+v", r)
		}
	})
}

// referenceEnv completes a reference configuration. It listens on loopback because of the
// exception for webhook.open.
var referenceEnv = []string{"SLACK_BOT_TOKEN=xoxb-1", "SLACK_APP_TOKEN=xapp-1", "KAFKA_ONCALL_LISTEN=127.0.0.1:0"}

func TestCompatOverlay(t *testing.T) {
	sample.SkipLong(t)
	t.Parallel()
	forEachOverlay(t, func(t *testing.T, file string) {
		archive, err := zip.OpenReader(file)
		noError(t, err)
		defer archive.Close()
		dir := t.TempDir()
		noError(t, os.CopyFS(dir, archive))
		if problems, _ := config.LintPlaybooks(dir); len(problems) > 0 {
			t.Errorf("the bot would not start: %v", problems)
		}
	})
}

// Users' playbooks may name facts that the release's own did not.
func TestCompatFacts(t *testing.T) {
	t.Parallel()
	forEachFixture(t, "facts.txt", func(t *testing.T, file string) {
		w := newWorld(t)
		for _, line := range readFixtureLines(t, file) {
			class, facts, _ := strings.Cut(line, " ")
			w.write(class+".yaml", fmt.Sprintf(
				`{class: %s, meaning: m, impact: i, steps: [{id: all, title: T, safety: look, verify: {read: r, shows: s, wait: 1m}, text: "{%s}"}]}`,
				class, strings.ReplaceAll(facts, " ", "} {")))
		}
		problems, _ := config.LintPlaybooks(w.dir)
		for _, p := range problems {
			t.Error(p)
		}
	})
}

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
			if !read[key] {
				t.Errorf("no longer read: %s", key)
			}
		}
	})
}

// The exceptions are those from before there was a guard, and users can read about each.
func TestCompatExceptionsNeverGrow(t *testing.T) {
	t.Parallel()
	const most = 26
	lines := readFixtureLines(t, releasesDir+"/eed97f24/api-exceptions.txt")

	// A Timer's JSON ended with its fields Key and At. These two tags would change the JSON of every later release.
	timerTags := []string{"bot/store.Timer.Kind tag json: removed", "bot/store.Timer.Seq tag json: removed"}
	lines = slices.DeleteFunc(lines, func(line string) bool { return slices.Contains(timerTags, line) })

	if len(lines) > most {
		t.Errorf("%d exceptions, want %d at most: keep the old name as a deprecated forwarder", len(lines), most)
	}
	page := string(readFixture(t, "../../docs/upgrade.md"))
	for _, line := range lines {
		name, _, _ := strings.Cut(line, ":")
		if name = filepath.Base(name); !strings.Contains(page, "`"+name+"`") {
			t.Errorf("docs/upgrade.md doesn't name %s", name)
		}
	}
}
