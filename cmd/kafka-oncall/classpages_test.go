package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/classpages"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// classDocs is the folder of the pages, one for each judged class.
const classDocs = "../../docs/classes"

// The pages say what the rules and the playbooks say.
func TestClassPages(t *testing.T) {
	sample.NeedsAll(t)
	examples, err := classpages.LoadExamples(os.DirFS(corpus))
	if err != nil {
		t.Fatal(err)
	}
	pages, err := classpages.Generate(examples)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range pages {
		samePage(t, name, want)
	}
	files, err := filepath.Glob(filepath.Join(classDocs, "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if _, ok := pages[filepath.Base(f)]; !ok {
			t.Errorf("docs/classes/%s belongs to no judged class", filepath.Base(f))
		}
	}
}

func samePage(t *testing.T, name, want string) {
	t.Helper()
	path := filepath.Join(classDocs, name)
	if *update {
		if err := os.MkdirAll(classDocs, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (run with -update)", err)
	}
	if string(got) != want {
		t.Errorf("docs/classes/%s is behind: run with -update and read the diff", name)
	}
}

// templateSyntax is what belongs in a playbook and not on a page. PromQL's braces hold matchers.
var templateSyntax = regexp.MustCompile(`\{[a-z][a-z0-9_]*(\.exact)?\}|\b(has|holds|ruled_out|can_tell|fit_records|slots_wanted|pause_needed)\(|\w (==|!=|>=|<=) \S|, if ` + "`")

func readClassPage(t *testing.T, class diagnose.Class) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(classDocs, string(class)+".md"))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestClassPagesArePlain(t *testing.T) {
	for _, class := range rules.JudgedClasses() {
		page := readClassPage(t, class)
		if found := templateSyntax.FindAllString(page, -1); found != nil {
			t.Errorf("%s has placeholders or expressions: %q", class, found)
		}
		if _, rest, _ := strings.Cut(page, "\n\n"); !strings.HasPrefix(rest, "> ") {
			t.Errorf("%s doesn't open with a card", class)
		}
		seen := map[string]bool{}
		for _, step := range strings.Split(page, "\n### ")[1:] {
			title, text, _ := strings.Cut(strings.TrimLeft(step, "0123456789. "), "\n")
			if seen[title] || strings.Contains(text, "\n"+title+".") {
				t.Errorf("%s repeats %q", class, title)
			}
			seen[title] = true
		}
	}
}

// A command that deletes, skips or replays records stands below the condition under which it is safe.
func TestClassPagesGuardData(t *testing.T) {
	touchesData := regexp.MustCompile(`(?m)^kafka-.* (--reset-offsets|--delete-offsets|abort)\b`)
	guarded := 0
	for _, class := range rules.JudgedClasses() {
		for _, step := range strings.Split(readClassPage(t, class), "\n### ")[1:] {
			if !touchesData.MatchString(step) {
				continue
			}
			guarded++
			if title, _, _ := strings.Cut(step, "\n"); !strings.Contains(step, "It applies only if ") || !strings.Contains(step, "**Don't ") {
				t.Errorf("%s: %q has no condition or no warning", class, title)
			}
		}
	}
	if guarded == 0 {
		t.Error("no such step found")
	}
}

// Other cases have no command to copy, and those that touch data keep their warnings.
func TestClassPagesWarnInOtherCases(t *testing.T) {
	warnings := map[diagnose.Class]string{
		diagnose.CrashLoop:        "The group never gets that one record",
		diagnose.OffsetOutOfRange: "Older records are skipped",
		diagnose.OpenTransaction:  "An abort can't be undone",
		diagnose.UnownedPartition: "The committed offsets are lost",
	}
	for _, class := range rules.JudgedClasses() {
		page := readClassPage(t, class)
		if !strings.Contains(page, warnings[class]) {
			t.Errorf("%s doesn't say %q", class, warnings[class])
		}
		if _, others, _ := strings.Cut(page, "\n## In other cases\n"); strings.Contains(others, "```") {
			t.Errorf("%s has a command of another incident", class)
		}
	}
}

func TestEveryClassHasARule(t *testing.T) {
	judged := rules.JudgedClasses()
	for _, e := range diagnose.Catalogue() {
		if !slices.Contains(judged, e.Class) {
			t.Errorf("%s has no rule", e.Class)
		}
	}
}
