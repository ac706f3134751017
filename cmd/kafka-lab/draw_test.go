package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/corpus/score"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// drawn is a plan and the runs that it stands for.
func drawn(t *testing.T, n int, seed uint64) ([]string, []lab.Item) {
	t.Helper()
	lines, err := draw(n, seed)
	if err != nil {
		t.Fatal(err)
	}
	items, err := readPlan(strings.NewReader(strings.Join(lines, "\n")), lab.Params{})
	if err != nil || len(items) != n {
		t.Fatalf("%d runs, %v", len(items), err)
	}
	if err := (lab.Soak{Items: items}).Check(); err != nil {
		t.Fatal(err)
	}
	return lines, items
}

func TestADrawIsTheSameForTheSameSeed(t *testing.T) {
	a, _ := drawn(t, 40, 7)
	b, _ := drawn(t, 40, 7)
	c, _ := drawn(t, 40, 8)
	if !slices.Equal(a, b) || slices.Equal(a, c) {
		t.Error("seed 7 gave two plans, or 8 the same one")
	}
}

// However short a batch is cut, no class has two runs more than another.
func TestADrawIsSpreadEvenlyOverTheClasses(t *testing.T) {
	_, items := drawn(t, 170, 3)
	runs, versions, clients := map[string]int{}, map[string]int{}, map[string]int{}
	for _, i := range items {
		for _, s := range lab.Scenarios() {
			if s.Name == i.Scenario {
				runs[s.ClassOf(i.Play.How)]++
			}
		}
		versions[i.Version]++
		clients[i.Play.Client]++
		if len(runs) > 0 && expected(i) < 40*time.Second {
			t.Errorf("%s: no idea how long it takes", i.Scenario)
		}
	}
	for _, s := range lab.Scenarios() {
		if n := runs[s.Class]; n < 4 || n > 6 {
			t.Errorf("%s: %d of 170 runs", s.Class, n)
		}
	}
	if len(versions) != 2 || len(clients) != 3 {
		t.Errorf("versions %v, clients %v", versions, clients)
	}
}

// A fault that waits for a poll limit of 5 min is played, but rarely.
func TestLongWaitsAreRare(t *testing.T) {
	sample.SkipLong(t)
	_, items := drawn(t, 340, 5)
	long, waiting := 0, 0
	for _, i := range items {
		if groupSpans[i.Scenario].polls > 0 {
			waiting++
			if i.Play.MaxPoll >= 5*time.Minute {
				long++
			}
		}
	}
	if long == 0 || 4*long > waiting {
		t.Errorf("%d of %d runs wait for 5 min", long, waiting)
	}
}

func TestTheListOfADrawIsAPlan(t *testing.T) {
	var out bytes.Buffer
	lines, _ := drawn(t, 5, 1)
	if err := listDrawn(&out, lines, 2); err != nil {
		t.Fatal(err)
	}
	items, err := readPlan(&out, lab.Params{})
	if err != nil || len(items) != 5 {
		t.Errorf("%d runs, %v", len(items), err)
	}
}

func TestADrawIsRefusedBeforeHoursAreSpent(t *testing.T) {
	for _, args := range [][]string{{"--draw", "3"}, {"--draw", "3", "--look"}, {"--draw", "3", "--look", "--record", "x", "--plan", "y"}} {
		cmd := root()
		cmd.SetArgs(append([]string{"soak"}, args...))
		if err := cmd.Execute(); exitCode(err) != exitUsage {
			t.Errorf("%v: %v", args, err)
		}
	}
}

// The total of a batch comes from its recordings, and failed runs are counted apart.
func TestTotalOfABatch(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(batchFile, `{"seed":7,"drawn":2,"began":"2026-12-01T10:00:00Z"}`)
	write(batchResult, `{"run":"a"}`+"\n"+`{"run":"b","error":"nobody lost membership"}`+"\n")
	run := filepath.Join(dir, "undecided", "quiet-1")
	if err := os.MkdirAll(filepath.Join(run, "after"), 0o755); err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(kept(t, func(*diagnose.Evidence) {}))
	if err != nil {
		t.Fatal(err)
	}
	write("undecided/quiet-1/after/evidence.json.gz", string(raw))
	truth := lab.Truth{Class: "undecided", Version: "4.4.0", Looks: []lab.Look{{Moment: lab.LookDuring, Error: "no broker"}, {Moment: lab.LookAfter, Evidence: "after/evidence.json.gz"}}}
	if err := (filing{set: score.HeldOut, soak: "draw 7"}).inPlace(run, truth); err != nil {
		t.Fatal(err)
	}
	total, err := totalOf(dir)
	if err != nil || total.Seed != 7 || total.Began != "2026-12-01" || total.Runs != 1 || total.Failed != 1 || total.MacroF1 != 1 || total.Opened {
		t.Errorf("%+v, %v", total, err)
	}
	if b, err := json.Marshal(total); err != nil || !strings.Contains(string(b), `"macro_f1":1`) {
		t.Errorf("%s, %v", b, err)
	}
	if _, err := totalOf(t.TempDir()); err == nil || !strings.Contains(err.Error(), "no drawn batch") {
		t.Errorf("another folder: %v", err)
	}
}
