package classpages

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/logcause"
	"github.com/kafka-oncall/kafka-oncall/internal/markdown"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A step is a playbook's step in the words that the page's incident gets.
type step struct {
	def  playbooks.StepDef
	view playbooks.StepView
}

// dataCommand matches the commands that delete, skip or replay records.
var dataCommand = regexp.MustCompile(`--reset-offsets|--delete-offsets|--delete-(all-)?internal-topic|\sabort\s`)

func touchesData(def playbooks.StepDef) bool {
	return dataCommand.MatchString(def.Command) || strings.Contains(def.Remedy, "reset-")
}

// findOwnSteps returns the steps of the playbook that the page's incident gets.
func (p *page) findOwnSteps() []step {
	var own []step
	for _, s := range p.set.Steps(p.example.Diagnosis) {
		i := slices.IndexFunc(p.book.Steps, func(def playbooks.StepDef) bool { return def.ID == s.ID })
		if i >= 0 && s.Playbook == p.rule.Class {
			own = append(own, step{def: p.book.Steps[i], view: s.View})
		}
	}
	return own
}

func (p *page) wordCondition(def playbooks.StepDef) string {
	when := oneLine(def.When)
	words := cmp.Or(conditions[p.key(def.ID)], conditions[p.key(when)], conditions[when])
	if words == "" && when != "" {
		p.failf("the condition %q of step %s has no words: add them to conditions", when, def.ID)
	}
	return words
}

func (p *page) writeSteps(own []step) {
	p.printf("\n## Steps\n\n")
	if len(own) == 0 {
		p.writeKnownErrors()
		return
	}
	p.printf("%s", strings.TrimSpace(plans[p.rule.Class]+"\n\nThese are the steps for the incident above. Take your own names and numbers from your card."))
	if slices.ContainsFunc(p.book.Steps, func(def playbooks.StepDef) bool { return len(def.Variants()) > 0 }) {
		p.printf(" The card words each step for your client library and group protocol.")
	}
	p.printf("\n")
	lastCheck := ""
	for i, s := range own {
		p.printf("\n### %d. %s\n", i+1, inline(s.view.Do))
		p.writeStep(s)
		if check := inline(s.view.Verify); check != lastCheck && check != "" {
			p.writeParagraph(wordCheck(check))
			lastCheck = check
		}
		if len(s.view.Arithmetic) == 0 {
			p.writeReason(s.def)
		}
	}
}

// writeKnownErrors stands for the steps of a class in which each logged error has its own.
func (p *page) writeKnownErrors() {
	p.printf("The step depends on the error. Find your card's headline here.\n\n| headline | error code | what to check |\n|---|---|---|\n")
	unnamed := strings.NewReplacer("{topic}", "a topic", "{broker}", "a broker")
	for _, c := range logcause.All() {
		if c.Class != p.rule.Class || c.Headline == "" || c.Check == "" {
			continue
		}
		codes := ""
		if len(c.Codes) > 0 {
			codes = "`" + c.Codes[0] + "`"
		}
		p.printf("| %s | %s | %s |\n", say.Upper(unnamed.Replace(c.Headline)), codes, escapes.Replace(c.Check))
	}
}

// writeCalculations comes after all that somebody needs in order to act.
func (p *page) writeCalculations(own []step) {
	heading := "## Where the numbers come from"
	for i, s := range own {
		if sums := inline(s.view.Arithmetic); sums != "" && !touchesData(s.def) {
			p.writeParagraph(heading)
			heading = ""
			p.writeReason(s.def)
			writeItems(&p.text, fmt.Sprintf("For step %d:", i+1), splitSums(sums))
		}
	}
}

// writeReason says where the numbers of a step come from.
func (p *page) writeReason(def playbooks.StepDef) {
	p.writeParagraph(cmp.Or(reasons[p.key(def.ID)], reasons[def.Uses]))
}

// wordCheck turns a card's "what to read: what it shows. Give it 5 min." into one sentence for each part.
func wordCheck(check string) string {
	check, wait, hasWait := strings.Cut(check, " Give it ")
	read, shows, _ := strings.Cut(check, ": ")
	if first, _, _ := strings.Cut(read, " "); first[1:] == strings.ToLower(first[1:]) { // a metric keeps its capital
		read = say.Lower(read)
	}
	text := "**To verify,** look at " + read + ". Expected result: " + shows
	if hasWait {
		text += " Allow " + strings.TrimSuffix(wait, ".") + " for this."
	}
	return text
}

// wordSafety labels a step that changes something.
func (p *page) wordSafety(s step) string {
	if s.view.Safety == playbooks.Look {
		return ""
	}
	return "*This step " + cmp.Or(effects[p.key(s.def.ID)], s.view.Safety.Words()) + ".* "
}

func (p *page) writeStep(s step) {
	v := s.view
	lead := p.wordSafety(s)
	if condition := p.wordCondition(s.def); condition != "" && p.book.Undo(s.def) != "" {
		lead += "Offered only if " + condition + ". "
	}
	if purpose := purposes[p.key(s.def.ID)]; purpose != "" {
		lead += purpose + " "
	}
	if touchesData(s.def) { // each warning gets a line, and the way back stands by the command
		note := inline(v.Note)
		p.writeParagraph(lead)
		p.writeParagraph("- " + strings.Join(newSentences(inline(v.Text), note), "\n- "))
		p.writeCommand(v.Command)
		p.writeParagraph(note)
	} else {
		p.writeParagraph(lead + strings.Join(newSentences(inline(v.Text), inline(v.Do)), " "))
		if !strings.Contains(inline(v.Do), "`"+v.Command+"`") {
			p.writeCommand(v.Command)
		}
	}
	if warning := "**" + inline(v.Avoid) + "**"; len(v.Avoid) > 0 && (touchesData(s.def) || !strings.Contains(p.text.String(), warning)) {
		p.writeParagraph(warning + " " + inline(v.Why))
	}
}

// splitSums splits a calculation at the semicolons outside parentheses.
func splitSums(calculation string) []string {
	var sums []string
	for part := range strings.SplitSeq(strings.TrimSuffix(calculation, "."), "; ") {
		if last := len(sums) - 1; last >= 0 && strings.Count(sums[last], "(") > strings.Count(sums[last], ")") {
			sums[last] += "; " + part
		} else {
			sums = append(sums, part)
		}
	}
	return sums
}

// newSentences returns the sentences of a text that don't stand in said.
func newSentences(text, said string) []string {
	known := map[string]bool{}
	for _, s := range splitSentences(said) {
		known[endSentence(s)] = true
	}
	return slices.DeleteFunc(splitSentences(text), func(s string) bool { return known[endSentence(s)] })
}

func splitSentences(text string) []string {
	var out []string
	for s := range strings.SplitAfterSeq(oneLine(text), ". ") {
		if s = strings.TrimSpace(s); s != "" {
			out = append(out, s)
		}
	}
	return out
}

func endSentence(s string) string { return strings.TrimSuffix(strings.TrimSpace(s), ".") + "." }

func (p *page) writeParagraph(text string) {
	if text = strings.TrimSpace(text); text != "" {
		p.printf("\n%s\n", text)
	}
}

func (p *page) writeCommand(command string) {
	if command = strings.TrimSpace(command); command != "" {
		p.writeParagraph(markdown.CodeBlock(command))
	}
}
