// Package classpages writes docs/classes from the rules, the playbooks and the corpus.
package classpages

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/markdown"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const classIndexIntro = `# Classes

Every cause that kafka-oncall can name. Codes never change their meaning.

## Reading a page

- A page tells one incident: the card that the bot wrote, what it means, and its steps. Copy commands from your own card, which has your names and numbers.
- Where a step says "I", the bot is speaking. A step says so if it changes or restarts something. *To verify* follows the steps, and says how to tell that the fix worked.
- *In other cases* lists what else the bot may advise. ` + "`kafka-oncall playbooks show CLASS`" + ` prints every step in full, for each client library.
- [The rules](rules.md) has the exact thresholds and their sources.

The pages are generated from the rules, the playbooks and the corpus (` + "`go test ./cmd/kafka-oncall -run ClassPages -update`" + `); edit those.

## All classes
`

// families are the families as people on call speak of them.
var families = map[diagnose.Family]string{
	diagnose.FamilyBasics: "basics", diagnose.FamilyRestartBurst: "restart burst", diagnose.FamilySustainedThrash: "sustained thrashing",
	diagnose.FamilyEvictionTrigger: "eviction trigger", diagnose.FamilyStandstill: "standstill", diagnose.FamilyOther: "other", diagnose.FamilyNone: "no cause",
}

// Generate returns the pages by their file names.
func Generate(examples []Example) (map[string]string, error) {
	set, err := playbooks.Default()
	if err != nil {
		return nil, err
	}
	pages := map[string]string{"README.md": classIndex()}
	var reference strings.Builder
	reference.WriteString(referenceIntro)
	var problems []error
	for _, r := range rules.Rules() {
		book, hasBook := set.Show(r.Class)
		example, hasExample := pickExample(examples, r.Class)
		if !hasBook || !hasExample {
			problems = append(problems, fmt.Errorf("%s: it needs a playbook and a case in the corpus", r.Class))
			continue
		}
		p := page{rule: r, book: book, set: set, example: example}
		p.write()
		p.writeReference(&reference)
		pages[string(r.Class)+".md"] = p.text.String()
		problems = append(problems, p.problems...)
	}
	writeCounterClues(&reference)
	pages["rules.md"] = reference.String()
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

// A page is that of one class, while it is written.
type page struct {
	rule diagnose.Rule
	book playbooks.Playbook
	set  *playbooks.Set
	// example is the incident that the page tells.
	example  Example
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
	e, _ := diagnose.Lookup(p.rule.Class)
	title := e.Headline
	if alias := aliases[e.Class]; alias != "" {
		title += " (" + alias + ")"
	}
	p.printf("# %s\n", title)
	view := p.fillExample()
	p.writeCard(view)
	p.printf("\n## What it means\n")
	p.writeParagraph(markCode(oneLine(p.book.Meaning)))
	if e.Class != diagnose.Quiet {
		p.writeParagraph("**Impact:** " + markCode(oneLine(p.book.Impact)))
	}
	if background := backgrounds[e.Class]; background != "" {
		p.writeParagraph("**Background:** " + background)
	}
	writeSymptoms(&p.text, p.book.Symptoms)
	own := p.findOwnSteps()
	p.writeSteps(own)
	p.writeChecks(own)
	p.writeOtherCases(own)
	p.writeLookAlikes()
	if detection[e.Class] == "" {
		p.failf("say in detection how the bot tells this cause")
	}
	p.printf("\n## Detection\n\n%s\n", detection[e.Class])
	writeList(&p.text, "In the example, the bot saw:", listEvidence(view))
	p.printf("\n[The rule for `%[1]s`](rules.md#%[1]s) has the exact thresholds, and says when each step applies.\n", e.Class)
	p.writeCalculations(own)
	p.checkLegend()
}

// maxReasons bounds the lines of the first reply that a page quotes.
const maxReasons = 4

func (p *page) fillExample() playbooks.View {
	d := p.example.Diagnosis
	return p.set.Fill(playbooks.View{Target: d.Target, Phase: playbooks.PhaseFiring, Diagnosis: &d, LastLook: d.At}, nil)
}

// writeCard quotes the card of the example.
func (p *page) writeCard(v playbooks.View) {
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
	if p.example.Recorded {
		origin = "a recorded incident"
	}
	p.printf("\nThe bot wrote this card for [%s](../../diagnose/testdata/corpus/%s).%s\n", origin, p.example.Name, p.wordLegend(quote))
}

// listEvidence returns the reasons from the example's first reply.
func listEvidence(v playbooks.View) []string {
	var lines []string
	for _, detail := range playbooks.Answer(v).Details {
		if detail.Title == playbooks.TitleWhy {
			for _, line := range detail.Lines[:min(len(detail.Lines), maxReasons)] {
				reason := strings.TrimSuffix(inline(line), " ▸") // in Slack, that mark is a link
				lines = append(lines, splitChain(reason)...)
			}
		}
	}
	return lines
}

// splitChain gives each event of a chain a line. A single arrow is a change of a value.
func splitChain(reason string) []string {
	if events := strings.Split(reason, " → "); len(events) > 2 {
		return events
	}
	return []string{reason}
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

// classMention matches the end of a text that points to another class by its code.
var classMention = regexp.MustCompile(`: see ([a-z]+(?:-[a-z]+)+)\.$`)

func (p *page) writeLookAlikes() {
	var lines []string
	for _, a := range diagnose.LookAlikes(p.rule.Class) {
		e, known := diagnose.Lookup(a.Class)
		if !known {
			p.failf("the look-alike %q is no class", a.Class)
		}
		lines = append(lines, fmt.Sprintf("[%s](%s.md): %s", e.Headline, a.Class, classMention.ReplaceAllString(markCode(a.Tell), ": see [`$1`]($1.md).")))
	}
	writeList(&p.text, "## Look-alikes\n\nEach line says what you would see with that cause instead.", lines)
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
