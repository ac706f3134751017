// Package classpages writes docs/classes from the rules, the playbooks and the corpus.
package classpages

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/markdown"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const classIndexIntro = `# Classes

Every cause that kafka-oncall can name. Codes never change their meaning.

The pages are generated from the rules, the playbooks and the corpus (` + "`go test ./cmd/kafka-oncall -run ClassPages -update`" + `); edit those.
` + "`kafka-oncall playbooks show CLASS`" + ` prints a playbook with its exact conditions and formulas.

## Reading a page

- A page opens with a card that the bot wrote for an example. Its steps follow, and then those for other cases.
- Names and numbers are examples. Your card has your own, so copy commands from there.
- A step is offered only if its condition holds and its values are known. *Verify* says how you see that it worked.
- For another client library, or KIP-848, a step shows only what differs.
- A finding is *likely* if its conditions hold, and *confirmed* if what corroborates it does too. What the evidence can't exclude is named as an alternative.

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

// Generate returns the pages by their file names.
func Generate(examples []Example) (map[string]string, error) {
	set, err := playbooks.Default()
	if err != nil {
		return nil, err
	}
	unconditional, err := loadUnconditional(set)
	if err != nil {
		return nil, err
	}
	pages := map[string]string{"README.md": classIndex(), "clues.md": counterCluesPage()}
	var problems []error
	for _, r := range rules.Rules() {
		p := page{rule: r, set: set, unconditional: unconditional, examples: rankExamples(examples, r.Class)}
		p.write()
		pages[string(r.Class)+".md"] = p.text.String()
		problems = append(problems, p.problems...)
	}
	return pages, errors.Join(problems...)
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

// A page is that of one class, while it is written.
type page struct {
	rule               diagnose.Rule
	book               playbooks.Playbook
	set, unconditional *playbooks.Set
	// examples are those of the class. The first gives the card.
	examples []Example
	text     strings.Builder
	problems []error
}

func (p *page) printf(format string, args ...any) { fmt.Fprintf(&p.text, format, args...) }

func (p *page) failf(format string, args ...any) {
	p.problems = append(p.problems, fmt.Errorf("%s: %s", p.rule.Class, fmt.Sprintf(format, args...)))
}

// key names a step or a condition of this class in the tables.
func (p *page) key(name string) string { return string(p.rule.Class) + ": " + name }

func (p *page) write() {
	var ok bool
	if p.book, ok = p.set.Show(p.rule.Class); !ok || len(p.examples) == 0 {
		p.failf("it needs a playbook and a case in the corpus")
		return
	}
	e, _ := diagnose.Lookup(p.rule.Class)
	p.printf("# %s\n", e.Headline)
	p.writeCard(p.examples[0])
	p.printf("\n## What it means\n\n%s %s\n", oneLine(p.book.Meaning), oneLine(p.book.Impact))
	writeSymptoms(&p.text, p.book.Symptoms)
	p.writeSteps()
	p.writeLookAlikes()
	p.printf("\n## Detection\n\nIts code is `%s` (%s).", e.Class, families[e.Family])
	p.writeNeeds()
	writeItems(&p.text, "Conditions:", p.rule.Conditions)
	writeClues(&p.text, groups.Clues(p.rule.Class))
	writeItems(&p.text, "Confirmed if also:", p.rule.Corroboration)
	p.printf("\nSource: %s.\n", strings.Replace(p.rule.Source, "docs/adr/0002:", "[decision 2](../adr/0002-unknown-is-a-status.md):", 1))
}

// maxReasons bounds the lines of the first reply that stand below the card.
const maxReasons = 4

// writeCard quotes the card of an example, and the reasons from its thread.
func (p *page) writeCard(e Example) {
	d := e.Diagnosis
	v := p.set.Fill(playbooks.View{Target: d.Target, Phase: playbooks.PhaseFiring, Diagnosis: &d, LastLook: d.At}, nil)
	card := playbooks.Root(v)
	parts := []string{inline(card.Title), inline(card.Summary), inline(card.Also), inline(card.Before)}
	if len(card.Next) > 0 {
		parts = append(parts, "**Next:** "+inline(card.Next))
	}
	if card.Command != "" {
		parts = append(parts, markdown.CodeBlock(card.Command))
	}
	parts = append(parts, inline(card.Avoid))
	quote := "> " + strings.ReplaceAll(strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "\n\n"), "\n", "\n> ")
	p.writeParagraph(strings.ReplaceAll(quote, "> \n", ">\n"))

	origin := "a simulated incident"
	if e.Recorded {
		origin = "a recorded incident"
	}
	p.printf("\nThe bot wrote this card for [%s](../../diagnose/testdata/corpus/%s) ([legend](README.md#reading-a-page)).", origin, e.Name)
	var reasons []string
	for _, detail := range playbooks.Answer(v).Details {
		if detail.Title == playbooks.TitleWhy {
			for _, line := range detail.Lines[:min(len(detail.Lines), maxReasons)] {
				reasons = append(reasons, inline(line))
			}
		}
	}
	if len(reasons) > 0 {
		p.printf(" Its reasons:\n\n- %s", strings.Join(reasons, "\n- "))
	}
	p.printf("\n")
}

// escapes leaves underscores alone, so that a search finds an error's name.
var escapes = strings.NewReplacer("*", `\*`, "<", `\<`, "__", `\_\_`)

// inline writes a text as Markdown that also reads well unrendered.
func inline(r playbooks.Rich) string {
	var b strings.Builder
	for _, s := range r {
		switch s.Style {
		case playbooks.Code:
			b.WriteString("`" + s.Text + "`")
		case playbooks.Bold:
			b.WriteString("**" + escapes.Replace(s.Text) + "**")
		case playbooks.Plain:
			b.WriteString(escapes.Replace(s.Text))
		}
	}
	return oneLine(b.String())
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
	writeList(b, "You may also see:", lines)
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

func (p *page) writeNeeds() {
	var needs []string
	for _, n := range p.rule.Needs {
		if sources[n] == "" {
			p.failf("no words for the need %s", n)
		}
		needs = append(needs, sources[n])
	}
	if len(needs) > 0 {
		p.printf(" It needs %s.", strings.Join(needs, "; "))
	}
	p.printf("\n")
}

func (p *page) writeLookAlikes() {
	var lines []string
	for _, a := range diagnose.LookAlikes(p.rule.Class) {
		if _, known := diagnose.Lookup(a.Class); !known {
			p.failf("the look-alike %q is no class", a.Class)
		}
		lines = append(lines, fmt.Sprintf("[`%[1]s`](%[1]s.md): %[2]s", a.Class, a.Tell))
	}
	writeList(&p.text, "## Look-alikes", lines)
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
