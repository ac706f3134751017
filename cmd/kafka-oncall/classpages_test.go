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
	"github.com/kafka-oncall/kafka-oncall/tools/classpages"
)

// classDocs is the folder of the pages, one for each judged class.
const classDocs = "../../docs/classes"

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
		if found := templateSyntax.FindAllString(readClassPage(t, class), -1); found != nil {
			t.Errorf("%s has placeholders or expressions: %q", class, found)
		}
	}
}

// A runbook has no command that touches data, and its steps that do keep their warnings.
func TestClassPagesGuardData(t *testing.T) {
	touchesData := regexp.MustCompile(`kafka-.* (--reset-offsets|--delete-offsets|--alter|--create|abort)\b`)
	warnings := map[diagnose.Class][]string{
		diagnose.CrashLoop:        {"The group never gets that one record", "To go back, reset the partition"},
		diagnose.OffsetOutOfRange: {"A reset skips all older records", "That can't be undone"},
		diagnose.OpenTransaction:  {"An abort can't be undone"},
		diagnose.UnownedPartition: {"Don't delete its offsets on a guess"},
		diagnose.StreamsNotReady:  {"That deletes its internal topics for good"},
	}
	for _, class := range rules.JudgedClasses() {
		runbook, _, _ := strings.Cut(readClassPage(t, class), "\n## An example\n")
		for _, warning := range warnings[class] {
			if !strings.Contains(runbook, warning) {
				t.Errorf("%s doesn't say %q", class, warning)
			}
		}
		if command := touchesData.FindString(runbook); command != "" {
			t.Errorf("%s has a command without its evidence: %s", class, command)
		}
	}
}

func TestTheTriggersPageComparesTheLibraries(t *testing.T) {
	const path = "../../docs/burst-thrashing-or-eviction.md"

	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	if table := classpages.CompareLibraries(); !strings.Contains(string(page), table) {
		t.Errorf("%s is behind; its table of libraries should be:\n%s", path, table)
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
