package playbooks

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Runbook is a playbook as people read it: what to look at first, then each condition with its
// steps. Slack, the terminal and the class pages render the same value.
type Runbook struct {
	Class           diagnose.Class
	Title           string
	Meaning, Impact richtext.Rich
	Sections        []RunbookSection
	// Note says how to read its steps and commands.
	Note richtext.Rich
	// Shortened says that [RunbookOptions.Short] has left something out.
	Shortened bool
}

// RunbookSection is a branch, such as "If the group had a backlog", or a part of the frame.
type RunbookSection struct {
	Heading richtext.Rich
	Items   []RunbookItem
}

// RunbookItem is a step, or else a paragraph, which has only Text and perhaps a Command.
type RunbookItem struct {
	// ID is the step's. Number is 0 for one that stands alone in its section.
	ID     string
	Number int
	Title  richtext.Rich
	// Touches is empty for a step that only reads. State is "Next" or "Done" in an incident's runbook, or empty.
	Touches, State string
	Text           richtext.Rich
	Command        string
	// Diff is the change. Without an incident it has example values.
	Diff string
	// Question is what a check asks. In an incident's runbook, the answer follows it. Until there is one, Outcomes
	// say what to do after each.
	Question richtext.Rich
	Outcomes []richtext.Rich
	// Avoid is its Don't, with the reason.
	Avoid richtext.Rich
}

// Line is the item without its number, its command and its Don't.
func (it RunbookItem) Line() richtext.Rich {
	if len(it.Title) == 0 {
		return it.Text
	}

	line := slices.Clone(it.Title)
	if it.State != "" {
		line = slices.Concat(richtext.Rich{{Text: it.State + ":", Style: richtext.Bold}, {Text: " "}}, line)
	}

	if it.Touches != "" {
		line = append(line, richtext.Span{Text: " (" + it.Touches + ")"})
	}

	return richtext.JoinSentences(richtext.JoinSentences(richtext.WithPeriod(line), it.Text), it.Question)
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

// RunbookOptions choose how a runbook is written. The zero value gives all of it, in Java's words.
type RunbookOptions struct {
	// Short leaves out the special cases and the explanations of a playbook with branches.
	Short bool
	// Library is the client whose settings and steps are shown.
	Library diagnose.Library
}

// Runbook returns the whole runbook of a class as it holds without an incident.
func (s *Set) Runbook(c diagnose.Class) (Runbook, bool) { return s.RunbookWith(c, RunbookOptions{}) }

// RunbookWith is [Set.Runbook] with options.
func (s *Set) RunbookWith(c diagnose.Class, options RunbookOptions) (Runbook, bool) {
	book, ok := s.findForRunbook(c)
	if !ok {
		return Runbook{}, false
	}

	client := book.newExampleClient(options.Library)
	runbook := book.beginRunbook()
	runbook.Meaning = readProse(client.word(book.Meaning))

	if mismatch := client.describeMismatch(); len(mismatch) > 0 {
		runbook.Note = mismatch
		return runbook, true
	}

	if len(book.Branches) > 0 {
		newBranchWriter(client, options.Short).write(&runbook)
	} else {
		book.addFlatSteps(&runbook, client)
		book.addAftercare(&runbook, client)
	}

	runbook.Note = runbook.describeVariables()

	return runbook, true
}

// addFlatSteps adds the steps of a playbook without branches, each under its own condition.
func (b *playbook) addFlatSteps(runbook *Runbook, client exampleClient) {
	runbook.addSection(richtext.T(headingFirst), b.describeFirstLook(client))

	for _, st := range b.orderSteps() {
		def, fits := client.wordStep(st)
		if !fits {
			continue
		}

		branch := def.Branch()
		item := b.describeStep(def)

		switch {
		case len(runbook.Sections) == 0 && branch == "" && def.Safety == richtext.Look:
			runbook.addSection(richtext.T(headingFirst), []RunbookItem{item})
		case !runbook.repeats(branch, item):
			runbook.addStep(branch, item)
		}
	}

	runbook.numberSteps()
}

func (b *playbook) describeFirstLook(client exampleClient) []RunbookItem {
	first := readProse(generaliseText(client.word(b.Runbook.First)))
	if len(first) == 0 {
		return nil
	}

	return []RunbookItem{{Text: first, Command: generaliseCommand(b.Runbook.Command)}}
}

// addAftercare adds how to verify the fix, and how to prevent the trouble.
func (b *playbook) addAftercare(runbook *Runbook, client exampleClient) {
	if b.Class.Decides() {
		runbook.addParagraphs(headingVerify, b.describeOutcome())
	}

	var precautions []string
	for _, text := range b.Runbook.Prevent {
		precautions = append(precautions, client.word(text))
	}

	runbook.addParagraphs(wording.HeadingPrevent, readParagraphs(precautions)...)
	if client.facts.mayBeSpring() {
		runbook.addParagraphs(wording.HeadingSpring, readParagraphs(b.Runbook.Spring)...)
	}
}

func (r *Runbook) addSection(heading richtext.Rich, items []RunbookItem) {
	if len(items) > 0 {
		r.Sections = append(r.Sections, RunbookSection{Heading: heading, Items: items})
	}
}

// The headings of the sections that are no branches.
const (
	headingFirst   = "Look first"
	headingThen    = "Then"
	headingAnyCase = "In any case"
	headingVerify  = "To verify"
)

func (b *playbook) beginRunbook() Runbook {
	title := wording.NameClass(b.Class)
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
func (b *playbook) orderSteps() []step {
	place := func(st step) int {
		if i := slices.Index(b.Runbook.Order, st.def.ID); i >= 0 {
			return i
		}
		return len(b.Runbook.Order)
	}
	return slices.SortedStableFunc(slices.Values(b.steps), func(x, y step) int { return place(x) - place(y) })
}

// describeStep says a step from [exampleClient.wordStep]. A command that changes a setting or data is left
// to the card, which has the evidence for it.
func (b *playbook) describeStep(def StepDef) RunbookItem {
	item := RunbookItem{ID: def.ID, Touches: describeTouches(def.Safety), Diff: def.Diff, Avoid: def.AvoidInGeneral()}
	item.Title, item.Text = def.InGeneral()
	if def.Asks != nil {
		item.Question = richtext.InBold(generaliseTitle(def.Asks.Question))
	}

	h := findHazard(b.Class, def.Command)
	item.Text = richtext.JoinSentences(item.Text, readProse(cmp.Or(h.undoInGeneral, h.undo)))
	changes := h.command != nil || richtext.ChangingCommand.MatchString(def.Command)

	if command := generaliseCommand(def.Command); !changes && !richtext.Assignment.MatchString(command) && command != generaliseCommand(b.Runbook.Command) {
		item.Command = command
	}

	return item
}

func describeTouches(s richtext.Safety) string {
	if s == richtext.Look {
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

func headBranch(branch string) richtext.Rich { return readProse("If " + branch) }

func (s RunbookSection) warns(avoid richtext.Rich) bool {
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

	heading := richtext.T(headingAnyCase)
	if branch != "" {
		heading = headBranch(branch)
	} else if n == 1 && r.Sections[0].Heading.String() == headingFirst {
		heading = richtext.T(headingThen)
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

func (r *Runbook) addParagraphs(heading string, paragraphs ...richtext.Rich) {
	section := RunbookSection{Heading: richtext.T(heading)}
	for _, text := range paragraphs {
		if len(text) > 0 {
			section.Items = append(section.Items, RunbookItem{Text: text})
		}
	}

	if len(section.Items) > 0 {
		r.Sections = append(r.Sections, section)
	}
}

func readParagraphs(texts []string) (paragraphs []richtext.Rich) {
	for _, text := range texts {
		paragraphs = append(paragraphs, readProse(generaliseText(text)))
	}
	return paragraphs
}

// findCommonCheck says how one sees that the trouble has ended: by the check that most steps
// share. One that only looks has a check of its own more often, and counts less.
func (b *playbook) findCommonCheck() Check {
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

		if votes[c]++; def.Safety != richtext.Look {
			votes[c]++
		}
		if votes[c] > votes[best] {
			best = c
		}
	}

	return best
}

func (b *playbook) describeOutcome() richtext.Rich {
	best := b.findCommonCheck()
	if best.Read == "" {
		return nil
	}

	text := strings.TrimSuffix(best.Read, ".") + ": " + say.Lower(best.Shows)
	if best.Wait > 0 {
		text += " Give it " + richtext.Seconds(best.Wait.Seconds()) + "."
	}

	return readProse(text)
}

var shellVariable = regexp.MustCompile(`\$\{?([A-Z][A-Z_]+)`)

// describeVariables names what to set before pasting a command.
func (r *Runbook) describeVariables() richtext.Rich {
	var names []string
	hasDiff := false

	for _, s := range r.Sections {
		for _, item := range s.Items {
			hasDiff = hasDiff || item.Diff != ""

			for _, m := range shellVariable.FindAllStringSubmatch(item.Command, -1) {
				if name := "`" + m[1] + "`"; !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
	}

	text := "An incident's card has the step that fits, with its values and commands."
	if hasDiff {
		text = "The values are examples. An incident's card has the step that fits, with your own values."
	}
	if len(names) > 0 {
		text += " For the commands here, set " + say.List(names) + " in your shell."
	}

	return readProse(text)
}
