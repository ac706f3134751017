package classpages

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/markdown"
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
	p.printf("%s", strings.TrimSpace(plans[p.rule.Class]+"\n\nThe names and numbers below are examples. Use those on your card"))
	if slices.ContainsFunc(p.book.Steps, func(def playbooks.StepDef) bool { return len(def.Variants()) > 0 }) {
		p.printf(", which fit your client library and group protocol")
	}
	p.printf(".")
	for _, v := range [][2]string{{"$BOOTSTRAP", "a broker's `host:port`"}, {"$CONNECT", "a Connect worker's URL"}} {
		if strings.Contains(gauges[p.rule.Class], v[0]) || slices.ContainsFunc(own, func(s step) bool { return strings.Contains(s.view.Command+methods[p.key(s.def.ID)], v[0]) }) {
			p.printf(" In [commands](../commands.md), `%s` is %s.", v[0], v[1])
		}
	}
	p.printf("\n")
	for i, s := range own {
		p.printf("\n### %d. %s\n", i+1, inline(s.view.Do))
		p.writeStep(s)
	}
}

// wordSafety labels a step that changes something.
func (p *page) wordSafety(s step) string {
	if s.view.Safety == playbooks.Look && effects[p.key(s.def.ID)] == "" {
		return ""
	}
	return "*This step " + cmp.Or(effects[p.key(s.def.ID)], s.view.Safety.Words()) + ".* "
}

func (p *page) writeStep(s step) {
	v := s.view
	lead := p.wordSafety(s)
	if condition := p.wordCondition(s.def); condition != "" && p.book.Undo(s.def) != "" {
		lead += "It applies only if " + condition + ". "
	}
	p.writeParagraph(lead)
	if touchesData(s.def) { // each warning gets a line, and the way back stands by the command
		note := inline(v.Note)
		p.writeParagraph("- " + strings.Join(newSentences(p.wordText(s), note), "\n- "))
		p.writeCommand(v.Command)
		p.writeParagraph(note)
	} else {
		for paragraph := range strings.SplitSeq(p.wordText(s), "\n\n") {
			p.writeParagraph(markCode(strings.Join(newSentences(paragraph, inline(v.Do)), " ")))
		}
		p.writeParagraph(methods[p.key(s.def.ID)])
		if !strings.Contains(inline(v.Do), "`"+v.Command+"`") {
			p.writeCommand(v.Command)
		}
	}
	if warning := "**" + inline(v.Avoid) + "**"; len(v.Avoid) > 0 && (touchesData(s.def) || !strings.Contains(p.text.String(), warning)) {
		p.writeParagraph(warning + " " + markCode(inline(v.Why)))
	}
	p.writeParagraph(sequels[p.key(s.def.ID)])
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
