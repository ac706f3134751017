// Package classpages writes docs/classes from the rules, the playbooks and the corpus.
package classpages

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// families are the families as people on call speak of them.
var families = map[diagnose.Family]string{
	diagnose.FamilyBasics: "basics", diagnose.FamilyRestartBurst: "restart burst", diagnose.FamilySustainedThrash: "sustained thrashing",
	diagnose.FamilyEvictionTrigger: "eviction trigger", diagnose.FamilyStall: "stalled consumers", diagnose.FamilyOther: "other", diagnose.FamilyNone: "no cause",
}

// Generate returns the pages by their file names.
func Generate(examples []Example) (map[string]string, error) {
	set, err := playbooks.Default()
	if err != nil {
		return nil, err
	}
	pages := map[string]string{"README.md": writeIndex(set)}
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
	pages["rules.md"] = reference.String()
	return pages, errors.Join(problems...)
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

func (p *page) write() {
	r, _ := p.set.Runbook(p.rule.Class)
	p.printf("# %s\n", r.Title)
	p.writeParagraph(richtext.Markdown(r.Meaning))

	if len(p.book.Branches) > 0 {
		r = p.writeBranches(r)
		p.writeParagraph("## Is it this cause?")
	}

	p.writeSiblings()
	if r.Class != diagnose.Quiet {
		p.writeParagraph("**Impact:** " + richtext.Markdown(r.Impact))
	}
	writeSymptoms(&p.text, p.book.Symptoms, p.set)

	p.writeParagraph(richtext.Markdown(r.Note))
	for _, s := range r.Sections {
		p.writeRunbookSection(s, false)
		if s.Heading.String() == "To verify" {
			p.writeParagraph(gauges[r.Class])
		}
	}
	p.writeSection("By client library", libraryTables[r.Class].write())
	p.writeKnownErrors()
	p.writeSection("Background", backgrounds[r.Class])
	view := p.fillExample()
	p.writeParagraph("## An example")
	p.writeCard(view)
	p.writeLookAlikes()
	if detection[r.Class] == "" {
		p.failf("say in detection how the bot tells this cause")
	}
	p.writeSection("Detection", detection[r.Class])
	writeList(&p.text, "In the example, the bot saw:", listEvidence(view))
	p.printf("\n[The rule for `%[1]s`](rules.md#%[1]s) has the exact thresholds.\n", r.Class)
	writeList(&p.text, "## Limits", limits[r.Class])
	p.checkLegend()
}

// writeBranches puts the fixes on a page's first screen, and returns the rest of the runbook.
func (p *page) writeBranches(whole playbooks.Runbook) (rest playbooks.Runbook) {
	p.writeParagraph("## All steps")
	p.writeParagraph(richtext.Markdown(whole.Note) + " Further down: [is it this cause?](#is-it-this-cause)")

	rest.Class = whole.Class
	rest.Impact = whole.Impact

	for _, section := range whole.Sections {
		if section.Items[0].ID != "" || section.Heading.String() == "In any case" {
			p.writeRunbookSection(section, true)
		} else {
			rest.Sections = append(rest.Sections, section)
		}
	}

	return rest
}

func (p *page) writeRunbookSection(section playbooks.RunbookSection, isSubsection bool) {
	text := strings.ReplaceAll(playbooks.RunbookSectionMarkdown(section), "]("+docsURL, "](../")
	if isSubsection {
		text = strings.Replace(text, "## ", "### ", 1)
	}

	p.printf("%s", text)
}

// writeSiblings is for a cause that shares its name with others, since one alert links to it for all of them.
func (p *page) writeSiblings() {
	for _, cause := range intent.ListMainCauses(p.set) {
		var others []string
		for _, class := range cause.Classes {
			if r, _ := p.set.Runbook(class); class != p.rule.Class {
				others = append(others, fmt.Sprintf("[%s](%s.md)", r.Title, class))
			}
		}
		if len(others) > 0 && len(others) < len(cause.Classes) {
			p.writeParagraph(fmt.Sprintf("**This is one %s of several, and each needs its own fix.** An alert doesn't say which it is. `/kafka-diagnose` tells it from %s, "+
				"and so do the [look-alikes](#look-alikes) below.", cause.Term, say.List(others)))
		}
	}
}

// docsURL begins the links from a playbook to the manual, which a page has beside it.
const docsURL = "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/"

func (p *page) writeSection(heading, text string) {
	if text != "" {
		p.writeParagraph("## " + heading)
		p.writeParagraph(text)
	}
}

func (p *page) writeParagraph(text string) {
	if text = strings.TrimSpace(text); text != "" {
		p.printf("\n%s\n", text)
	}
}

// maxReasons bounds the lines of the first reply that a page quotes.
const maxReasons = 4

func (p *page) fillExample() wording.View {
	d := p.example.Diagnosis
	return p.set.Fill(wording.View{Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: d.At}, nil)
}

// writeCard quotes the card of the example.
func (p *page) writeCard(v wording.View) {
	card := wording.Card(v)

	parts := []string{inline(card.Title)}
	for _, line := range append(card.Summary.Lines(), card.Also, card.Before) {
		parts = append(parts, inline(line))
	}

	if len(card.Next) > 0 {
		parts = append(parts, "**Next:** "+inline(card.Next))
	}
	for _, snippet := range card.Snippets() {
		parts = append(parts, rename(playbooks.MarkdownSnippet(snippet)))
	}
	for _, outcome := range card.Outcomes {
		parts = append(parts, "- "+inline(outcome))
	}
	parts = append(parts, inline(card.Avoid))
	quote := "> " + strings.ReplaceAll(strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "\n\n"), "\n", "\n> ")
	p.writeParagraph(strings.ReplaceAll(quote, "> \n", ">\n"))

	origin := "a simulated incident"
	if p.example.Recorded {
		origin = "a recorded incident"
	}
	p.printf("\nThe bot wrote this card for [%s](../../diagnose/testdata/corpus/%s).%s\n", origin, p.example.Name, p.wordLegend(quote))
	if v.Step != nil && len(v.Step.View.Arithmetic) > 0 {
		p.writeParagraph("Its calculation: " + inline(v.Step.View.Arithmetic) + ".")
	}
}

// listEvidence returns the reasons from the example's first reply.
func listEvidence(v wording.View) []string {
	var lines []string
	for _, detail := range wording.Answer(v).Details {
		if detail.Title == wording.TitleWhy {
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

// inline writes a text of the example as Markdown that also reads well unrendered.
func inline(r richtext.Rich) string {
	var b strings.Builder
	for _, s := range r {
		switch s.Style {
		case richtext.Code:
			b.WriteString("`" + s.Text + "`")
		case richtext.Bold:
			b.WriteString("**" + escapes.Replace(s.Text) + "**")
		case richtext.Plain:
			b.WriteString(escapes.Replace(s.Text))
		}
	}
	return rename(oneLine(b.String()))
}

// writeSymptoms links each symptom that other causes have too to the index, since an alert's runbook_url leads to only one.
func writeSymptoms(b *strings.Builder, s playbooks.Symptoms, set *playbooks.Set) {
	var lines, shared []string
	add := func(label string, names []string) {
		if len(names) > 0 {
			lines = append(lines, label+": `"+strings.Join(names, "`, `")+"`")
		}
	}
	for _, term := range slices.Concat(s.Errors, s.Alerts) {
		if len(intent.FindPlaybooks(term, set).Classes) > 1 {
			shared = append(shared, "`"+term+"`")
		}
	}
	add("Errors", s.Errors)
	add("Logs", s.Logs)
	add("Alerts and metrics", s.Alerts)
	writeList(b, "You may see:", lines)
	if len(shared) > 0 {
		fmt.Fprintf(b, "\nOther causes show %s too. [The index](README.md#by-error) lists them, and `/kafka-diagnose` tells them apart.\n", say.List(shared))
	}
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
