package playbooks

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Runbook is a playbook as people read it: what to look at first, then each condition with its
// steps. Slack, the terminal and the class pages render the same value.
type Runbook struct {
	Class           diagnose.Class
	Title           string
	Meaning, Impact Rich
	Sections        []RunbookSection
	// Note says how to read its steps and commands.
	Note Rich
}

// RunbookSection is a branch, such as "If the group had a backlog", or a part of the frame.
type RunbookSection struct {
	Heading Rich
	Items   []RunbookItem
}

// RunbookItem is a step, or else a paragraph, which has only Text and perhaps a Command.
type RunbookItem struct {
	// ID is the step's. Number is 0 for one that stands alone in its section.
	ID     string
	Number int
	Title  Rich
	// Touches is empty for a step that only reads. State is "Next" or "Done" in an incident's runbook, or empty.
	Touches, State string
	Text           Rich
	Command        string
	// Diff is the change. Without an incident it has example values.
	Diff string
	// Question is what a check asks. In an incident's runbook, the answer follows it. Until there is one, Outcomes
	// say what to do after each.
	Question Rich
	Outcomes []Rich
	// Avoid is its Don't, with the reason.
	Avoid Rich
}

// Line is the item without its number, its command and its Don't.
func (it RunbookItem) Line() Rich {
	if len(it.Title) == 0 {
		return it.Text
	}

	line := slices.Clone(it.Title)
	if it.State != "" {
		line = slices.Concat(Rich{{Text: it.State + ":", Style: Bold}, {Text: " "}}, line)
	}

	if it.Touches != "" {
		line = append(line, Span{Text: " (" + it.Touches + ")"})
	}

	return joinSentences(joinSentences(withPeriod(line), it.Text), it.Question)
}

const (
	// always is the `if` of a step whose `when` only chooses between wordings.
	always = "always"
	// unworded stands for the condition of a user's step that has none in words.
	unworded = "your card offers it"
)

// Branch is the step's condition in words, to follow "if". It is empty for a step without one.
func (s StepDef) Branch() string {
	switch words := strings.TrimRight(strings.Join(strings.Fields(s.If), " "), ".:,"); {
	case words == always:
		return ""
	case words == "" && strings.TrimSpace(s.When) != "":
		return unworded
	default:
		return generaliseTitle(strings.TrimPrefix(strings.TrimPrefix(words, "If "), "if "))
	}
}

// Runbook returns the runbook of a class as it holds without an incident.
func (s *Set) Runbook(c diagnose.Class) (Runbook, bool) {
	b, ok := s.byClass[c]
	if !ok {
		return Runbook{}, false
	}

	r := b.beginRunbook()
	if first := readProse(generaliseText(b.Runbook.First)); len(first) > 0 {
		r.Sections = []RunbookSection{{Heading: T(headingFirst), Items: []RunbookItem{{Text: first, Command: generaliseCommand(b.Runbook.Command)}}}}
	}

	for i, def := range b.orderSteps() {
		branch := def.Branch()
		item := b.describeStep(def)
		switch {
		case i == 0 && len(r.Sections) == 0 && branch == "" && def.Safety == Look:
			r.Sections = []RunbookSection{{Heading: T(headingFirst), Items: []RunbookItem{item}}}
		case !r.repeats(branch, item):
			r.addStep(branch, item)
		}
	}

	r.numberSteps()
	if c.Decides() {
		r.addParagraphs(headingVerify, b.describeOutcome())
	}

	r.addParagraphs(headingPrevent, readParagraphs(b.Runbook.Prevent)...)
	r.addParagraphs(headingSpring, readParagraphs(b.Runbook.Spring)...)
	r.Note = r.describeVariables()

	return r, true
}

// The headings of the sections that are no branches.
const (
	headingFirst   = "Look first"
	headingThen    = "Then"
	headingAnyCase = "In any case"
	headingVerify  = "To verify"
	headingPrevent = "To prevent it"
	headingSpring  = "With Spring Boot"
)

func (b *playbook) beginRunbook() Runbook {
	title := headline(b.Class)
	if own := b.findOwnName(); own != "" && !strings.EqualFold(own, title) {
		title += " (" + own + ")"
	}
	return Runbook{Class: b.Class, Title: title, Meaning: readProse(b.Meaning), Impact: readProse(b.Impact)}
}

// findOwnName is the first of its names, unless that is the name of a whole family of causes.
func (b *playbook) findOwnName() string {
	family := strings.ReplaceAll(string(diagnose.FamilyEvictionTrigger), "-", " ")
	if i := slices.IndexFunc(b.Symptoms.Names, func(name string) bool { return name != family }); i >= 0 {
		return b.Symptoms.Names[i]
	}
	return ""
}

// orderSteps puts the steps in the order for reading.
func (b *playbook) orderSteps() []StepDef {
	place := func(def StepDef) int {
		if i := slices.Index(b.Runbook.Order, def.ID); i >= 0 {
			return i
		}
		return len(b.Runbook.Order)
	}
	return slices.SortedStableFunc(slices.Values(b.Steps), func(x, y StepDef) int { return place(x) - place(y) })
}

// assignment is a command that is a line for a configuration file.
var assignment = regexp.MustCompile(`^([a-z][\w.]*)=(\S+)$`)

// describeStep says a step without an incident. A command that changes a setting or data is left
// to the card, which has the evidence for it.
func (b *playbook) describeStep(def StepDef) RunbookItem {
	item := RunbookItem{ID: def.ID, Touches: describeTouches(def.Safety), Avoid: def.AvoidInGeneral()}
	item.Title, item.Text = def.InGeneral()
	if def.Asks != nil {
		item.Question = bold(generaliseTitle(def.Asks.Question))
	}

	h := findHazard(b.Class, def.Command)
	item.Text = joinSentences(item.Text, readProse(cmp.Or(h.undoInGeneral, h.undo)))
	changes := h.command != nil || changingCommand.MatchString(def.Command)

	if command := generaliseCommand(def.Command); !changes && !assignment.MatchString(command) && command != generaliseCommand(b.Runbook.Command) {
		item.Command = command
	}

	return item
}

func describeTouches(s Safety) string {
	if s == Look {
		return ""
	}
	return s.Words()
}

// repeats reports whether the last section has a step already, in another wording for other facts.
func (r *Runbook) repeats(branch string, item RunbookItem) bool {
	if len(r.Sections) == 0 {
		return false
	}
	last := r.Sections[len(r.Sections)-1]
	return last.isBranch(branch) && slices.ContainsFunc(last.Items, func(it RunbookItem) bool {
		return it.Title.String() == item.Title.String() && (len(item.Avoid) == 0 || last.warns(item.Avoid))
	})
}

// isBranch reports whether a section is that of a condition; without one, whether it holds in any case.
func (s RunbookSection) isBranch(branch string) bool {
	if branch == "" {
		return slices.Contains([]string{headingFirst, headingThen, headingAnyCase}, s.Heading.String())
	}
	return s.Heading.String() == headBranch(branch).String()
}

func headBranch(branch string) Rich { return readProse("If " + branch) }

func (s RunbookSection) warns(avoid Rich) bool {
	return slices.ContainsFunc(s.Items, func(it RunbookItem) bool { return it.Avoid.String() == avoid.String() })
}

// addStep adds a step to the last section if that has its condition, and else begins a section. A section has each Don't once.
func (r *Runbook) addStep(branch string, item RunbookItem) {
	n := len(r.Sections)

	// Steps whose conditions have no words may exclude each other.
	if n > 0 && branch != unworded && r.Sections[n-1].isBranch(branch) && r.Sections[n-1].Heading.String() != headingFirst {
		if r.Sections[n-1].warns(item.Avoid) {
			item.Avoid = nil
		}
		r.Sections[n-1].Items = append(r.Sections[n-1].Items, item)
		return
	}

	heading := T(headingAnyCase)
	if branch != "" {
		heading = headBranch(branch)
	} else if n == 1 && r.Sections[0].Heading.String() == headingFirst {
		heading = T(headingThen)
	}

	r.Sections = append(r.Sections, RunbookSection{Heading: heading, Items: []RunbookItem{item}})
}

// numberSteps counts within each branch, since branches are no procedure.
func (r *Runbook) numberSteps() {
	for _, s := range r.Sections {
		for i := range s.Items {
			if len(s.Items) > 1 {
				s.Items[i].Number = i + 1
			}
		}
	}
}

func (r *Runbook) addParagraphs(heading string, paragraphs ...Rich) {
	section := RunbookSection{Heading: T(heading)}
	for _, text := range paragraphs {
		if len(text) > 0 {
			section.Items = append(section.Items, RunbookItem{Text: text})
		}
	}

	if len(section.Items) > 0 {
		r.Sections = append(r.Sections, section)
	}
}

func readParagraphs(texts []string) (paragraphs []Rich) {
	for _, text := range texts {
		paragraphs = append(paragraphs, readProse(generaliseText(text)))
	}
	return paragraphs
}

// describeOutcome says how one sees that the trouble has ended: by the check that most steps
// share. One that only looks has a check of its own more often, and counts less.
func (b *playbook) describeOutcome() Rich {
	votes := map[Check]int{}
	best := Check{}
	for _, def := range b.Steps {
		if def.Verify == nil {
			continue
		}

		c := Check{Read: generaliseText(def.Verify.Read), Shows: generaliseText(def.Verify.Shows), Wait: def.Verify.Wait}
		if c.Read == "" || c.Shows == "" {
			continue
		}

		if votes[c]++; def.Safety != Look {
			votes[c]++
		}
		if votes[c] > votes[best] {
			best = c
		}
	}

	if best.Read == "" {
		return nil
	}

	text := strings.TrimSuffix(best.Read, ".") + ": " + say.Lower(best.Shows)
	if best.Wait > 0 {
		text += " Give it " + seconds(best.Wait.Seconds()) + "."
	}

	return readProse(text)
}

var shellVariable = regexp.MustCompile(`\$\{?([A-Z][A-Z_]+)`)

// describeVariables names what to set before pasting a command.
func (r *Runbook) describeVariables() Rich {
	var names []string
	for _, s := range r.Sections {
		for _, item := range s.Items {
			for _, m := range shellVariable.FindAllStringSubmatch(item.Command, -1) {
				if name := "`" + m[1] + "`"; !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
	}

	text := "An incident's card has the step that fits, with its values and commands."
	if len(names) > 0 {
		text += " For the commands here, set " + say.List(names) + " in your shell."
	}

	return readProse(text)
}
