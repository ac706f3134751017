package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// classDocs is the folder of the pages, one for each judged class.
const classDocs = "../../docs/classes"

const classIndexIntro = `# Classes

Every cause that kafka-oncall can name. Codes never change their meaning.

The pages are generated from the rules and the playbooks (` + "`go test ./cmd/kafka-oncall -run ClassPages -update`" + `); edit those.
In a terminal: ` + "`kafka-oncall playbooks show CLASS`" + `.

## Reading a page

- A finding is *likely* if its conditions hold, and *confirmed* if what corroborates it does too. What the evidence can't exclude is named as an alternative.
- Steps that apply are offered in their order. Values in braces are filled in from the evidence; a step that needs an unknown value is left out.
- *Verify* gives the time to wait, what to read, and what it should show. "As in 2" refers to step 2 of the page.
- A step's variant for a client library, or for KIP-848, shows only what differs.

## All classes
`

const counterCluesIntro = `# What speaks against a cause

One table weighs why a group lost a member. A [class's page](README.md) lists the clues for it; these exclude it or cast doubt on it.
"It" is the lost member. Generated from ` + "`diagnose/rules/groups/clues.go`" + `.
`

// families are the families as people on call speak of them.
var families = map[diagnose.Family]string{
	diagnose.FamilyBasics: "basics", diagnose.FamilyRestartBurst: "restart burst", diagnose.FamilySustainedThrash: "sustained thrashing",
	diagnose.FamilyEvictionTrigger: "eviction trigger", diagnose.FamilyStandstill: "standstill", diagnose.FamilyOther: "other", diagnose.FamilyNone: "no cause",
}

// sources are the needs of rules in words.
var sources = map[diagnose.Need]string{
	diagnose.NeedBrokerMetrics: "broker metrics",
	diagnose.NeedSlots:         "the broker's session slots (DescribeConfigs)",
	diagnose.NeedDemand:        "the number of clients that need a session (metadata and group members, or connections)",
	diagnose.NeedAdmin:         "group state from the admin API",
	diagnose.NeedOffsets:       "the group's records in `__consumer_offsets`",
	diagnose.NeedWatcher:       "the bot's own record of the last hour",
	diagnose.NeedClientMetrics: "the consumer's own metrics in Prometheus",
	diagnose.NeedLogs:          "the log of the client",
	diagnose.NeedConnect:       "the REST API of Kafka Connect (`connect.url`)",
	diagnose.NeedLag:           "committed and end offsets",
}

// The pages say what the rules and the playbooks say.
func TestClassPages(t *testing.T) {
	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}
	pages := map[string]string{"README.md": classIndex(), "clues.md": counterCluesPage()}
	for _, r := range rules.Rules() {
		pages[string(r.Class)+".md"] = classPage(t, r, set)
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

func classIndex() string {
	var b strings.Builder
	b.WriteString(classIndexIntro)
	var order []diagnose.Family
	lines := map[diagnose.Family][]string{}
	for _, e := range diagnose.Catalogue() {
		if lines[e.Family] == nil {
			order = append(order, e.Family)
		}
		lines[e.Family] = append(lines[e.Family], fmt.Sprintf("[`%s`](%s.md): %s", e.Class, e.Class, e.Headline))
	}
	for _, f := range order {
		writeList(&b, "### "+say.Upper(families[f]), lines[f])
	}
	return b.String()
}

// counterClues words the kinds of clue that speak against a class. Most hold for many classes, so they share a page.
var counterClues = map[string]string{"against": "excludes", "doubt about": "casts doubt on"}

func counterCluesPage() string {
	var order []groups.Clue
	classes := map[groups.Clue][]string{}
	for _, r := range rules.Rules() {
		for _, c := range groups.Clues(r.Class) {
			if counterClues[c.Means] == "" {
				continue
			}
			if classes[c] == nil {
				order = append(order, c)
			}
			if !slices.Contains(classes[c], string(r.Class)) {
				classes[c] = append(classes[c], string(r.Class))
			}
		}
	}
	var b strings.Builder
	b.WriteString(counterCluesIntro)
	for _, means := range slices.Sorted(maps.Keys(counterClues)) {
		var lines []string
		for _, c := range order {
			if c.Means == means {
				lines = append(lines, c.Says+": `"+strings.Join(classes[c], "`, `")+"`")
			}
		}
		writeList(&b, "## What "+counterClues[means]+" a cause", lines)
	}
	return b.String()
}

// classPage is the page of one judged class.
func classPage(t *testing.T, r diagnose.Rule, set *playbooks.Set) string {
	t.Helper()
	e, _ := diagnose.Lookup(r.Class)
	book, ok := set.Show(r.Class)
	if !ok {
		t.Fatalf("%s has no playbook", r.Class)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\n`%s` · %s · [Legend](README.md#reading-a-page)\n", e.Headline, e.Class, families[e.Family])
	fmt.Fprintf(&b, "\n%s\n\n%s\n", oneLine(book.Meaning), oneLine(book.Impact))
	writeSymptoms(&b, book.Symptoms)
	b.WriteString("\n## Detection\n")
	writeNeeds(t, &b, r)
	writeItems(&b, "Conditions:", r.Conditions)
	writeClues(&b, groups.Clues(r.Class))
	writeItems(&b, "Confirmed if also:", r.Corroboration)
	fmt.Fprintf(&b, "\nSource: %s.\n", strings.Replace(r.Source, "docs/adr/0002:", "[decision 2](../adr/0002-unknown-is-a-status.md):", 1))
	writeLookAlikes(t, &b, r.Class)
	b.WriteString("\n## Steps\n")
	steps := stepWriter{b: &b, conditions: book.Conditions, firstIn: map[string]int{}}
	for _, s := range book.Steps {
		s.Text += " " + book.Undo(s)
		steps.writeStep(s)
	}
	var conditions []string
	for _, name := range slices.Sorted(maps.Keys(book.Conditions)) {
		conditions = append(conditions, fmt.Sprintf("`%s`: `%s`", name, oneLine(book.Conditions[name])))
	}
	writeList(&b, "## Named conditions", conditions)
	return b.String()
}

func writeSymptoms(b *strings.Builder, s playbooks.Symptoms) {
	var lines []string
	add := func(label string, names []string) {
		if len(names) > 0 {
			lines = append(lines, label+": `"+strings.Join(names, "`, `")+"`")
		}
	}
	add("Errors", s.Errors)
	add("Logs", s.Logs)
	add("Alerts and metrics", s.Alerts)
	writeList(b, "Symptoms:", lines)
}

// writeClues writes what speaks for a class in the table that weighs lost members, and links the rest.
func writeClues(b *strings.Builder, clues []groups.Clue) {
	countered := false
	for len(clues) > 0 {
		n := slices.IndexFunc(clues, func(c groups.Clue) bool { return c.Means != clues[0].Means })
		if n < 0 {
			n = len(clues)
		}
		var says []string
		for _, c := range clues[:n] {
			says = append(says, c.Says)
		}
		if counterClues[clues[0].Means] != "" {
			countered = true
		} else {
			writeItems(b, say.Upper(clues[0].Means)+" it:", says)
		}
		clues = clues[n:]
	}
	if countered {
		b.WriteString("\n[What speaks against it](clues.md).\n")
	}
}

func writeNeeds(t *testing.T, b *strings.Builder, r diagnose.Rule) {
	t.Helper()
	var needs []string
	for _, n := range r.Needs {
		if sources[n] == "" {
			t.Errorf("%s: no words for the need %s", r.Class, n)
		}
		needs = append(needs, sources[n])
	}
	if len(needs) > 0 {
		fmt.Fprintf(b, "\nNeeds %s.\n", strings.Join(needs, "; "))
	}
}

func writeLookAlikes(t *testing.T, b *strings.Builder, c diagnose.Class) {
	t.Helper()
	var lines []string
	for _, a := range diagnose.LookAlikes(c) {
		if _, known := diagnose.Lookup(a.Class); !known {
			t.Errorf("%s: the look-alike %q is no class", c, a.Class)
		}
		lines = append(lines, fmt.Sprintf("[`%[1]s`](%[1]s.md): %[2]s", a.Class, a.Tell))
	}
	writeList(b, "## Look-alikes", lines)
}

// A stepWriter writes the steps of one page, with values in braces as in the playbook. What steps
// share stands with the first of them.
type stepWriter struct {
	b          *strings.Builder
	conditions map[string]string
	// number is that of the current step, firstIn that of the first one with a text.
	number  int
	firstIn map[string]int
}

// findEarlier returns the earlier step that has a text, or 0.
func (w *stepWriter) findEarlier(text string) int {
	if w.firstIn[text] == 0 {
		w.firstIn[text] = w.number
	}
	if w.firstIn[text] == w.number {
		return 0
	}
	return w.firstIn[text]
}

func (w *stepWriter) writeStep(s playbooks.StepDef) {
	w.number++
	fmt.Fprintf(w.b, "\n### %d. %s\n\n*%s*", w.number, s.Title, s.Safety.Words())
	if s.When != "" {
		fmt.Fprintf(w.b, ", if `%s`", oneLine(s.When))
	}
	words := oneLine(s.Words())
	if s.Safety == playbooks.Look { // a step that changes something always has its warnings and its way back
		words = w.cutRepeatedEnd("", words)
	}
	fmt.Fprintf(w.b, "\n\n%s\n", words)
	w.writeValues(s)
	w.writeCommand(s.Command)
	// The warning itself stays with every step; only its reason is given once.
	if s.Avoid != nil && w.findEarlier(s.Avoid.Text+s.Avoid.Why) > 0 {
		fmt.Fprintf(w.b, "\n**%s**\n", oneLine(s.Avoid.Text))
	} else if s.Avoid != nil {
		fmt.Fprintf(w.b, "\n**%s** %s\n", oneLine(s.Avoid.Text), oneLine(s.Avoid.Why))
	}
	for _, v := range s.Variants() {
		w.writeVariant(s, v)
	}
	if s.Verify == nil {
		return
	}
	check := fmt.Sprintf("(%d min): %s %s", int(s.Verify.Wait.Minutes()), oneLine(s.Verify.Read), oneLine(s.Verify.Shows))
	if n := w.findEarlier(check); n > 0 {
		check = fmt.Sprintf("as in %d.", n)
	}
	fmt.Fprintf(w.b, "\n**Verify** %s\n", check)
}

// writeValues writes the formulas behind the values that a step shows or depends on.
func (w *stepWriter) writeValues(s playbooks.StepDef) {
	used := s.Title + s.Words() + s.Command
	if s.Avoid != nil {
		used += s.Avoid.Text + s.Avoid.Why
	}
	for _, v := range s.Variants() {
		used += v.Words() + v.Command
	}
	formulas := s.When + " " + w.conditions[s.When] + " "
	var lines []string
	for _, c := range slices.Backward(s.Compute) {
		if !strings.Contains(used, "{"+c.Name) && !regexp.MustCompile(`\b`+c.Name+`\b`).MatchString(formulas) {
			continue
		}
		formulas += c.Expr + " " + c.When + " "
		line := oneLine(fmt.Sprintf("`%s` = `%s` %s", c.Name, c.Expr, only(c.When)+round(c.Round)))
		if n := w.findEarlier(line); n > 0 && len(strings.Fields(line)) > 4 {
			line = fmt.Sprintf("`%s` as in %d", c.Name, n)
		}
		lines = slices.Insert(lines, 0, line)
	}
	if len(lines) > 0 {
		fmt.Fprintf(w.b, "\n- %s\n", strings.Join(lines, "\n- "))
	}
}

// minRepeated is the number of words from which a reference is better than reading them again.
const minRepeated = 12

// cutRepeatedEnd replaces the sentences that ended an earlier step's text for the same place by a reference.
func (w *stepWriter) cutRepeatedEnd(place, text string) string {
	sentences := strings.SplitAfter(text, ". ")
	for i := range sentences {
		end := strings.Join(sentences[i:], "")
		switch n := w.findEarlier(place + end); {
		case n == 0 || len(strings.Fields(end)) < minRepeated:
		case i == 0:
			return fmt.Sprintf("As in %d.", n)
		default:
			return fmt.Sprintf("%sThen as in %d.", strings.Join(sentences[:i], ""), n)
		}
	}
	return text
}

func (w *stepWriter) writeCommand(command string) {
	if command = strings.TrimSpace(command); command != "" {
		fmt.Fprintf(w.b, "\n```\n%s\n```\n", command)
	}
}

// writeVariant writes the sentences and the command in which a variant differs from its step.
func (w *stepWriter) writeVariant(s playbooks.StepDef, v playbooks.Variant) {
	shared := s.Title + ". " + oneLine(s.Words())
	var own []string
	for sentence := range strings.SplitAfterSeq(oneLine(v.Words()), ". ") {
		if !strings.Contains(". "+shared, ". "+strings.TrimSpace(sentence)) {
			own = append(own, sentence)
		}
	}
	words := oneLine(strings.Join(own, ""))
	if words == "" && v.Command == s.Command {
		return
	}
	fmt.Fprintf(w.b, "\n%s\n", strings.TrimSpace(fmt.Sprintf("**%s.** %s", say.Upper(v.Place()), w.cutRepeatedEnd(v.Place(), words))))
	if v.Command != s.Command && !strings.Contains(words, "`"+strings.TrimSpace(v.Command)+"`") {
		w.writeCommand(v.Command)
	}
}

// writeItems writes a list, or one line for a single item.
func writeItems(b *strings.Builder, title string, items []string) {
	if len(items) == 1 {
		fmt.Fprintf(b, "\n%s %s.\n", title, strings.TrimSuffix(items[0], "."))
		return
	}
	writeList(b, title, items)
}

func writeList(b *strings.Builder, title string, items []string) {
	if len(items) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s\n\n", title)
	for _, x := range items {
		fmt.Fprintf(b, "- %s\n", x)
	}
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

func TestEveryClassHasARule(t *testing.T) {
	judged := rules.JudgedClasses()
	for _, e := range diagnose.Catalogue() {
		if !slices.Contains(judged, e.Class) {
			t.Errorf("%s has no rule", e.Class)
		}
	}
}
