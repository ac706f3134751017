package classpages

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/markdown"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A step is a playbook's step in the words that somebody gets.
type step struct {
	def  playbooks.StepDef
	view playbooks.StepView
	// from is the diagnosis that gave the values.
	from diagnose.Diagnosis
	// condition says in words when it is offered; empty for always.
	condition string
	// early says that no step of the page's card comes before it.
	early bool
	// twins are later steps with the same title. They stand under its heading.
	twins []step
}

// collectSteps returns the steps that the page's card gets, and all others.
func (p *page) collectSteps() (own, others []step) {
	for _, def := range p.book.Steps {
		s := step{def: def, condition: p.wordCondition(def), early: len(own) == 0}
		var ok bool
		if s.view, s.from, ok = p.fillStep(def); !ok {
			p.failf("no example has the values of step %s: add them to madeUp", def.ID)
			continue
		}
		if _, reached := findStep(p.set, p.examples[0].Diagnosis, def.ID); reached {
			own = append(own, s)
		} else {
			others = append(others, s)
		}
	}
	var single []step
	for _, s := range others {
		isTwin := func(x step) bool { return x.view.Title == s.view.Title || x.def.Title == s.def.Title }
		if i := slices.IndexFunc(own, isTwin); i >= 0 {
			own[i].twins = append(own[i].twins, s)
		} else if i := slices.IndexFunc(single, isTwin); i >= 0 {
			single[i].twins = append(single[i].twins, s)
		} else {
			single = append(single, s)
		}
	}
	return own, single
}

func (p *page) wordCondition(def playbooks.StepDef) string {
	when := oneLine(def.When)
	words := cmp.Or(conditions[p.key(def.ID)], conditions[p.key(when)], conditions[when])
	if words == "" && when != "" {
		p.failf("the condition %q of step %s has no words: add them to conditions", when, def.ID)
	}
	return words
}

func (p *page) writeSteps() {
	own, others := p.collectSteps()
	p.printf("\n## Steps\n")
	if len(own) == 0 {
		p.writeParagraph("A [known error](../logs.md#what-is-recognised) brings its own step, as on the card above.")
	}
	for i, s := range own {
		p.printf("\n### %d. %s\n\n*%s.*", i+1, inline(s.view.Do), wordSafety(s.view))
		switch {
		case s.isAlwaysOffered():
			p.writeStep(s, "")
		case p.book.Undo(s.def) != "": // the condition guards data or a setting, so it comes first
			p.printf(" Offered only if %s.", s.condition)
			p.writeStep(s, "")
		default:
			p.writeStep(s, "Offered if "+s.condition+".")
		}
	}
	if len(others) == 0 {
		return
	}
	p.printf("\n## Steps in other cases\n\nThe card above doesn't get these. Their names and numbers are examples too.\n")
	for _, s := range others {
		if s.isAlwaysOffered() {
			s.condition = "the bot knows what it names"
		}
		if len(own) == 0 && s.def.When == "" {
			s.condition = "the error brings no step of its own"
		}
		p.printf("\n### %s\n\n*%s.* Offered if %s.", inline(s.view.Do), wordSafety(s.view), s.condition)
		if s.early && len(own) > 0 {
			p.printf(" It comes before the numbered steps.")
		}
		p.writeStep(s, "")
	}
}

// isAlwaysOffered says that the step has no condition, or that a twin has the opposite one.
func (s step) isAlwaysOffered() bool {
	return s.condition == "" || slices.ContainsFunc(s.twins, func(twin step) bool {
		return twin.def.When == "not "+s.def.When || s.def.When == "not "+twin.def.When
	})
}

func wordSafety(v playbooks.StepView) string {
	words := v.Safety.Words()
	return strings.ToUpper(words[:1]) + words[1:]
}

// writeStep writes a step's body, with a note after what everybody needs.
func (p *page) writeStep(s step, note string) {
	p.printf("\n")
	v := s.view
	p.writeParagraph(strings.Join(newSentences(inline(v.Text), inline(v.Do)), " "))
	p.writeCommand(v.Command)
	if len(v.Arithmetic) > 0 {
		p.writeParagraph("Worked out: " + endSentence(inline(v.Arithmetic)))
	}
	p.writeParagraph(p.wordAvoid(v))
	if len(v.Verify) > 0 {
		p.writeParagraph("**Verify:** " + say.Lower(inline(v.Verify)))
	}
	p.writeParagraph(note)
	p.writeVariants(s)
	for _, twin := range s.twins {
		p.writeTwin(s, twin)
	}
}

// writeTwin writes when else a step is offered, and what it then says differently.
func (p *page) writeTwin(s, twin step) {
	if view, ok := findStep(p.unconditional, s.from, twin.def.ID); ok { // the same values show only what differs
		twin.view, twin.from = view, s.from
	}
	condition := cmp.Or(twin.condition, "the bot knows what it names")
	switch {
	case p.writeDifference("If "+condition+", the step says:", s.view, twin.view):
		p.writeVariants(twin)
	case !s.isAlwaysOffered():
		p.writeParagraph("Also offered if " + condition + ".")
	}
}

// wordAvoid keeps the warning with every step, and gives its reason once.
func (p *page) wordAvoid(v playbooks.StepView) string {
	if len(v.Avoid) == 0 {
		return ""
	}
	warning := "**" + inline(v.Avoid) + "**"
	if whole := warning + " " + inline(v.Why); !strings.Contains(p.text.String(), whole) {
		return whole
	}
	return warning
}

// writeVariants writes how a step differs for other libraries and protocols.
func (p *page) writeVariants(s step) {
	write := func(label string, library diagnose.Library, protocol string) {
		view, ok := p.forceStep(withFacts(s.from, diagnose.FactText("library", string(library)), diagnose.FactText("protocol", protocol)), s.def.ID)
		if ok {
			p.writeDifference("**"+label+":**", s.view, view)
		}
	}
	hasJava := slices.ContainsFunc(s.def.Libraries, func(v playbooks.Variant) bool { return slices.Contains(v.For, diagnose.LibraryJava) })
	if !hasJava && (len(s.def.Libraries) > 0 && !speaksJava(s.from) || s.def.KIP848 != nil && isKIP848(s.from)) {
		write("With Java, in a classic group", diagnose.LibraryJava, "classic")
	}
	for _, v := range s.def.Libraries {
		write(strings.Replace(say.Upper(v.Place()), "java", "Java", 1), v.For[0], "classic")
	}
	if s.def.KIP848 != nil {
		write("In a KIP-848 group", diagnose.LibraryJava, "consumer")
	}
}

// writeDifference writes what a step says that base doesn't, and reports whether there is any such thing.
func (p *page) writeDifference(label string, base, other playbooks.StepView) bool {
	said := endSentence(inline(base.Do)) + " " + inline(base.Text)
	title := endSentence(inline(other.Do))
	parts := append(newSentences(title, said), newSentences(inline(other.Text), title+" "+said)...)
	if asJava(other.Avoid) != asJava(base.Avoid) && len(other.Avoid) > 0 {
		parts = append(parts, p.wordAvoid(other))
	}
	if other.Safety != base.Safety {
		parts = append(parts, "*"+wordSafety(other)+".*")
	}
	words := strings.Join(parts, " ")
	command := other.Command
	if command == base.Command || strings.Contains(words, "`"+command+"`") {
		command = ""
	}
	if words == "" && command == "" {
		return false
	}
	p.writeParagraph(label + " " + words)
	p.writeCommand(command)
	return true
}

// asJava spells the settings of the Python libraries as Java does.
func asJava(r playbooks.Rich) string { return strings.ReplaceAll(r.String(), "_", ".") }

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
