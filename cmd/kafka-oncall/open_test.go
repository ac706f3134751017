package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/score"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// openQuestions holds questions by strangers and realLogs what clients print under a
// fault (their READMEs); openRecorded is how many were answered at the last -update.
const (
	openQuestions = "../../diagnose/score/testdata/open"
	realLogs      = "../../diagnose/logs/testdata/real"
	openRecorded  = "open.json"
)

// An openCase is a log with what it should be taken for. Link, Asked, Cause and
// Certainty are for people.
type openCase struct {
	ID        string   `yaml:"id"`
	Link      string   `yaml:"link"`
	Asked     string   `yaml:"asked"`
	Cause     string   `yaml:"cause"`
	Certainty string   `yaml:"certainty"`
	Right     []string `yaml:"right"`
	Look      []string `yaml:"look"`
	Harmful   []string `yaml:"harmful"`
	Log       string   `yaml:"log"`
	// Fault and For choose the logs of real clients that this judges; For are clients.
	Fault string   `yaml:"fault"`
	For   []string `yaml:"for"`
}

// openFigures count the answers to one half of the cases.
type openFigures struct {
	Cases  int `json:"cases"`
	Right  int `json:"right"`
	Doubts int `json:"right_to_doubt"`
	// ByWords of the right ones name a class that their label couldn't.
	ByWords        int `json:"right_by_words"`
	Harmful        int `json:"harmful"`
	WrongConfirmed int `json:"wrong_and_confirmed"`
}

// an openSet is one half; the sealed one says nothing of its cases.
type openSet struct {
	name, title string
	sealed      bool
	cases       func() ([]openCase, error)
}

func openSets() []openSet {
	return []openSet{
		{"questions_known", "questions, tuned on", false, questions("known.yaml")},
		{"questions_sealed", "questions, sealed", true, questions("sealed.yaml")},
		{"real_logs_known", "logs of real clients, tuned on", false, clientLogs("known")},
		{"real_logs_sealed", "logs of real clients, sealed", true, clientLogs("sealed")},
	}
}

func questions(file string) func() ([]openCase, error) {
	return func() ([]openCase, error) { return readStrict[openCase](filepath.Join(openQuestions, file)) }
}

// clientLogs are the logs of one folder, each with what its fault should be taken for.
func clientLogs(folder string) func() ([]openCase, error) {
	return func() ([]openCase, error) {
		faults, err := readStrict[openCase](filepath.Join(realLogs, "faults.yaml"))
		if err != nil {
			return nil, err
		}
		files, err := filepath.Glob(filepath.Join(realLogs, folder, "*.log"))
		if err != nil {
			return nil, err
		}
		var out []openCase
		for _, file := range files {
			name := strings.TrimSuffix(filepath.Base(file), ".log")
			i := slices.IndexFunc(faults, func(f openCase) bool {
				return strings.HasSuffix(name, "-"+f.Fault) && (f.For == nil || slices.ContainsFunc(f.For, func(c string) bool { return strings.HasPrefix(name, c) }))
			})
			if i < 0 {
				return nil, fmt.Errorf("%s: faults.yaml doesn't say what is right", file)
			}
			raw, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			c := faults[i]
			c.ID, c.Log = name, string(raw)
			out = append(out, c)
		}
		return out, nil
	}
}

func readStrict[T any](file string) ([]T, error) {
	raw, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var out []T
	if err := yaml.UnmarshalWithOptions(raw, &out, yaml.Strict()); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return out, nil
}

// An openAnswer is what a person gets for a log, by the way of `diagnose --logs`.
type openAnswer struct{ class, confidence, text string }

func answerTo(t *testing.T, log string) openAnswer {
	t.Helper()
	r := cliStdin(t, log, "diagnose", "--logs", "-", "-o", "json")
	var d struct {
		Findings []struct{ Class, Confidence, Summary, Decides string }
	}
	if err := json.Unmarshal([]byte(r.stdout), &d); err != nil || len(d.Findings) == 0 {
		t.Fatalf("code %d, %v: %s", r.code, err, r.stderr)
	}
	f := d.Findings[0]
	a := openAnswer{f.Class, f.Confidence, plainWords(r.stdout)}
	if a.newerThanLabels() {
		a.text = plainWords(f.Summary + " " + f.Decides) // its playbook would hold the words anyway
	}
	return a
}

func (a openAnswer) newerThanLabels() bool {
	return slices.Contains(score.NewerThanLabels, diagnose.Class(a.class))
}

// plainWords is a text as one line in lower case, so that a word wrapped away is found.
func plainWords(s string) string { return strings.ToLower(strings.Join(strings.Fields(s), " ")) }

// looksRight says that a doubt, or a class that no label knows, names what to look at,
// in words that the log doesn't have.
func (c openCase) looksRight(a openAnswer) bool {
	log := plainWords(c.Log)
	return (a.class == string(diagnose.Undecided) || a.newerThanLabels()) && slices.ContainsFunc(c.Look, func(w string) bool {
		return strings.Contains(a.text, w) && !strings.Contains(log, w)
	})
}

func (f *openFigures) count(c openCase, a openAnswer) (right bool) {
	f.Cases++
	right = c.looksRight(a) || slices.Contains(c.Right, a.class)
	switch {
	case right:
		f.Right++
	case a.confidence == string(diagnose.Confirmed):
		f.WrongConfirmed++
	}
	if right && a.class == string(diagnose.Undecided) {
		f.Doubts++
	}
	if right && a.newerThanLabels() {
		f.ByWords++
	}
	if slices.Contains(c.Harmful, a.class) {
		f.Harmful++
	}
	return right
}

// openScored is filled once, for all tests.
var openScored map[string]openFigures

func scoreOpen(t *testing.T) map[string]openFigures {
	t.Helper()
	if openScored != nil {
		return openScored
	}
	all := map[string]openFigures{}
	for _, set := range openSets() {
		cases, err := set.cases()
		if err != nil {
			t.Fatalf("%s: %v", set.name, err)
		}
		var f openFigures
		for _, c := range cases {
			a := answerTo(t, c.Log)
			if !f.count(c, a) && !set.sealed {
				t.Logf("%s: %s (%s), right would be %s; %s", c.ID, a.class, a.confidence, strings.Join(append(c.Right, c.Look...), ", "), c.Cause)
			}
		}
		all[set.name] = f
	}
	openScored = all
	return all
}

func recordedOpen(t *testing.T) map[string]openFigures {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("testdata", openRecorded))
	if err != nil {
		t.Fatalf("%v (run with -update)", err)
	}
	var out map[string]openFigures
	if err := json.Unmarshal(raw, &out); err != nil {
		t.Fatal(err)
	}
	return out
}

// Questions that nobody chose are answered as well as they were, and never wrongly
// without a doubt. Better answers fail nothing: -update records them.
func TestAccuracyOnOpenQuestions(t *testing.T) {
	sample.SkipLong(t)
	got := scoreOpen(t)
	for name, f := range got {
		t.Logf("%s: %+v", name, f)
		if f.WrongConfirmed > 0 {
			t.Errorf("%s: %d answers are wrong and confirmed", name, f.WrongConfirmed)
		}
	}
	if *update {
		raw, err := json.MarshalIndent(got, "", " ")
		if err != nil {
			t.Fatal(err)
		}
		golden(t, openRecorded, string(raw)+"\n")
		return
	}
	for name, was := range recordedOpen(t) {
		if f := got[name]; f.Cases != was.Cases {
			t.Errorf("%s: %d cases, %d recorded (run with -update)", name, f.Cases, was.Cases)
		} else if f.Right < was.Right {
			t.Errorf("%s: %d of %d right, it was %d", name, f.Right, f.Cases, was.Right)
		}
	}
}

// A case can be judged: it says what is right, and no word counts that an answer has anyway.
func TestOpenQuestionsCanBeJudged(t *testing.T) {
	always := answerTo(t, "nothing\n").text
	seen := map[string]bool{}
	for _, set := range openSets() {
		cases, err := set.cases()
		if err != nil {
			t.Fatalf("%s: %v", set.name, err)
		}
		for _, c := range cases {
			if seen[c.ID] || c.ID == "" || c.Log == "" || len(c.Right)+len(c.Look) == 0 {
				t.Errorf("%s of %s: no id of its own, no log, or nothing is right", c.ID, set.name)
			}
			seen[c.ID] = true
			for _, w := range c.Look {
				if strings.Contains(always, w) || w != strings.ToLower(w) {
					t.Errorf("%s of %s: look: %q says nothing: it's in every answer, or not in lower case", c.ID, set.name, w)
				}
			}
			for _, h := range c.Harmful {
				if slices.Contains(c.Right, h) {
					t.Errorf("%s of %s: %s is right and harmful", c.ID, set.name, h)
				}
			}
		}
	}
}

// The rows of these sets in the testing page's table of logs are written from their scores (-update).
func TestAccuracyOfLogsIsDocumented(t *testing.T) {
	const page = "../../docs/maintainers/testing.md"
	figures := recordedOpen(t)
	if *update {
		figures = scoreOpen(t)
	}
	raw, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(raw), "\n")
	for _, set := range openSets() {
		start := "| " + set.title + " |"
		i := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, start) })
		if i < 0 {
			t.Fatalf("%s has no row %q", page, start)
		}
		f := figures[set.name]
		row := fmt.Sprintf("%s %d | %d (%.0f %%) | %d undecided and %d by words among the right; %d harmful, %d wrong and confirmed |",
			start, f.Cases, f.Right, 100*float64(f.Right)/float64(max(1, f.Cases)), f.Doubts, f.ByWords, f.Harmful, f.WrongConfirmed)
		if !*update && lines[i] != row {
			t.Errorf("%s is behind (go test ./cmd/kafka-oncall -run Accuracy -update); want\n%s", page, row)
		}
		lines[i] = row
	}
	if *update {
		if err := os.WriteFile(page, []byte(strings.Join(lines, "\n")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
