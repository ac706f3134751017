package playbooks

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// headingExceptions is for the conditional steps before the branches. They are printed last, so that the main fix leads.
const headingExceptions = "Exceptions that come before all of these"

// maxShortDiffLines keeps longer code out of the short runbook, which must fit a screen.
const maxShortDiffLines = 8

// branchWriter writes the runbook of a playbook with branches.
type branchWriter struct {
	book   *playbook
	client exampleClient
	short  bool
	// branches are those to print, in the order of their letters.
	branches []BranchDef
	// warned has the Don'ts that needn't be said again.
	warned []string
}

func newBranchWriter(client exampleClient, short bool) *branchWriter {
	writer := &branchWriter{book: client.book, client: client, short: short}
	all := client.book.Branches

	// The main branches come first, so that they have the same letters in the short and the whole runbook.
	writer.branches = richtext.Without(all, func(branch BranchDef) bool { return !writer.isMain(branch) })
	if !short {
		writer.branches = append(writer.branches, richtext.Without(all, writer.isMain)...)
	}

	return writer
}

func (w *branchWriter) write(runbook *Runbook) {
	runbook.Shortened = w.short

	commonDont := w.client.wordAvoid(w.book.Avoid)
	if commonDont != nil {
		w.warned = []string{commonDont.Text}
	}

	opening := w.listSteps("")
	runbook.addSection(richtext.T(headingFirst), w.describeSteps(richtext.Without(opening, isSpecialCase)))

	for _, branch := range w.branches {
		heading := w.findLetter(branch.ID) + ". If " + w.client.word(StepDef{If: branch.If}.Branch())
		runbook.addSection(readProse(heading), w.describeBranch(branch))
	}

	if !w.short {
		runbook.addSection(richtext.T(headingExceptions), w.describeSteps(richtext.Without(opening, isMainStep)))
	}

	runbook.numberSteps()
	w.addFrame(runbook, StepDef{Avoid: commonDont}.AvoidInGeneral())
}

// addFrame adds what holds for all branches.
func (w *branchWriter) addFrame(runbook *Runbook, commonDont richtext.Rich) {
	runbook.addParagraphs(headingAnyCase, commonDont)

	if !w.short {
		runbook.addSection(richtext.T("To tell the cases apart"), w.book.describeFirstLook(w.client))
		w.book.addAftercare(runbook, w.client)

		return
	}

	if check := w.book.findCommonCheck(); check.Shows != "" {
		outcome := readProse(check.Shows + " Give it " + richtext.Seconds(check.Wait.Seconds()) + ".")
		runbook.addParagraphs(headingVerify, outcome)
	}
}

func isMainStep(def StepDef) bool    { return def.Branch() == "" }
func isSpecialCase(def StepDef) bool { return !isMainStep(def) }

// listSteps returns the steps of a branch that fit the client, in its words. It leaves out a step that only
// words another one of the branch for other facts.
func (w *branchWriter) listSteps(branchID string) []StepDef {
	var steps []StepDef

	for _, st := range w.book.listBranchSteps(branchID) {
		def, fits := w.client.wordStep(st)
		readsTheSame := func(earlier StepDef) bool {
			return earlier.Branch() == def.Branch() && earlier.titleInGeneral() == def.titleInGeneral()
		}

		if fits && !slices.ContainsFunc(steps, readsTheSame) {
			steps = append(steps, def)
		}
	}

	for _, def := range slices.Clone(steps) {
		if original := slices.IndexFunc(steps, w.givesFixOf(def)); original >= 0 {
			steps[original].Avoid = cmp.Or(steps[original].Avoid, def.Avoid) // the warning must outlive its step
			steps = slices.DeleteFunc(steps, func(other StepDef) bool { return other.ID == def.ID })
		}
	}

	return steps
}

// givesFixOf returns a test for the step whose fix def repeats. The short runbook has no such repeats, and a step that a
// user has reworded may no longer be one.
func (w *branchWriter) givesFixOf(def StepDef) func(StepDef) bool {
	written, _ := w.book.findStep(def.ID)

	return func(other StepDef) bool {
		return !w.short && !written.isOwn && other.ID == w.book.Runbook.SameAs[def.ID]
	}
}

// findOriginal says where another branch gives the fix of a step, as in "C, step 2". It is empty if none does.
func (w *branchWriter) findOriginal(def StepDef) string {
	if w.book.Runbook.SameAs[def.ID] == "" {
		return ""
	}

	for _, branch := range w.branches {
		steps := w.listSteps(branch.ID)

		switch index := slices.IndexFunc(steps, w.givesFixOf(def)); {
		case index >= 0 && len(steps) == 1:
			return w.findLetter(branch.ID)
		case index >= 0:
			return w.findLetter(branch.ID) + ", step " + strconv.Itoa(index+1)
		}
	}

	return ""
}

// isMain reports whether the short runbook has a branch. It leaves out those that only a special case leads to.
func (w *branchWriter) isMain(branch BranchDef) bool {
	var followsMainStep, followsSpecialCase bool

	for _, def := range w.book.Steps {
		if def.Asks != nil && (def.Asks.IfYes == branch.ID || def.Asks.IfNo == branch.ID) {
			followsMainStep = followsMainStep || isMainStep(def)
			followsSpecialCase = followsSpecialCase || isSpecialCase(def)
		}
	}

	if followsMainStep || branch.ID == w.book.Branches[0].ID {
		return true
	}

	isForSpecialCase := followsSpecialCase && !w.book.isReachedWithoutAnswer(branch.ID)

	return !isForSpecialCase && slices.ContainsFunc(w.listSteps(branch.ID), isMainStep)
}

func (b *playbook) isReachedWithoutAnswer(branchID string) bool {
	deciding, _ := findTypedFact(b.Class, b.DecideBy)
	leadsThere := func(other BranchDef) bool { return other.Then == branchID }

	return slices.Contains(deciding.words, branchID) || slices.ContainsFunc(b.Branches, leadsThere)
}

// findLetter returns how the runbook refers to a branch. It is empty for one that isn't printed.
func (w *branchWriter) findLetter(branchID string) string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

	switch index := slices.IndexFunc(w.branches, func(branch BranchDef) bool { return branch.ID == branchID }); {
	case index < 0:
		return ""
	case index < len(letters):
		return letters[index : index+1]
	default:
		return strconv.Itoa(index + 1)
	}
}

func (w *branchWriter) describeBranch(branch BranchDef) []RunbookItem {
	steps := w.listSteps(branch.ID)
	if w.short && slices.ContainsFunc(steps, isMainStep) {
		steps = keepMainSteps(steps)
	}

	items := w.describeSteps(steps)
	following := w.findLetter(branch.Then)

	switch {
	case len(items) == 0 && following != "":
		return []RunbookItem{{Text: richtext.T("Go to " + following + ".")}}
	case len(items) == 0:
		return []RunbookItem{{Text: richtext.T("No step of this case fits the library.")}}
	case following == "":
		return items
	}

	last := &items[len(items)-1]
	lastStep := steps[len(steps)-1]
	onward := richtext.T("If the trouble goes on: " + following + ".")

	switch asks := lastStep.Asks; {
	case isSpecialCase(lastStep) && len(steps) > 1: // most readers skip that step
		items = append(items, RunbookItem{Text: onward})
	case asks == nil:
		last.Text = richtext.JoinSentences(last.Text, onward)
	case asks.IfYes != "" && asks.IfNo != "":
		last.Question = richtext.JoinSentences(last.Question, richtext.T("Can't tell: "+following+"."))
	default:
		last.Question = richtext.JoinSentences(last.Question, richtext.T("Otherwise: "+following+"."))
	}

	return items
}

// keepMainSteps keeps the steps without a condition, and those that their answers lead to.
func keepMainSteps(steps []StepDef) []StepDef {
	var kept []StepDef
	asked := map[string]bool{}

	for _, def := range steps {
		followsAnswer := slices.ContainsFunc(identifiers(def.When), func(name string) bool { return asked[name] })
		if !isMainStep(def) && !followsAnswer {
			continue
		}

		kept = append(kept, def)
		if def.Asks != nil {
			asked[def.Asks.Name] = true
		}
	}

	return kept
}

// describeSteps says each Don't once in a section.
func (w *branchWriter) describeSteps(steps []StepDef) []RunbookItem {
	var items []RunbookItem
	warned := slices.Clone(w.warned)

	for i, def := range steps {
		if def.Avoid != nil && slices.Contains(warned, def.Avoid.Text) {
			def.Avoid = nil
		}

		item := w.describeStep(def)
		if len(item.Question) > 0 {
			item.Question = richtext.JoinSentences(item.Question, w.describeExits(steps, i))
		}
		if def.Avoid != nil {
			warned = append(warned, def.Avoid.Text)
		}

		items = append(items, item)
	}

	return items
}

func (w *branchWriter) describeStep(def StepDef) RunbookItem {
	if w.short {
		def.Text = ""
		def.General.Text = ""
	}

	item := w.book.describeStep(def)
	if place := w.findOriginal(def); place != "" {
		text := readProse(def.General.Text + " See " + place + ".")
		item = RunbookItem{ID: item.ID, Title: item.Title, Touches: item.Touches, Text: text, Avoid: item.Avoid}
	}

	if w.short && def.Safety == richtext.ChangeClient {
		item.Touches = ""
	}
	if w.short && strings.Count(item.Diff, "\n") >= maxShortDiffLines {
		item.Diff = ""
	}

	if isSpecialCase(def) && len(item.Title) > 0 {
		item.Title[0].Text = say.Lower(item.Title[0].Text)
		item.Title = slices.Concat(headBranch(def.Branch()), richtext.T(", "), item.Title)
	}

	return item
}

// describeExits says where each answer to the question of steps[asking] leads. It is empty where both lead to the
// same step: a later one then has the answer in its condition.
func (w *branchWriter) describeExits(steps []StepDef, asking int) richtext.Rich {
	asks := steps[asking].Asks
	afterYes := cmp.Or(w.findLetter(asks.IfYes), nameStepAfter(steps, asking, diagnose.Yes))
	afterNo := cmp.Or(w.findLetter(asks.IfNo), nameStepAfter(steps, asking, diagnose.No))

	// Work that doesn't hang needn't be slow, and more time would harm an application that has stopped polling.
	notPolling := w.findLetter(string(delayNotPolling))
	if afterNo != "" && notPolling != "" && slices.Contains(eviction.ListHangSteps(), steps[asking].ID) {
		afterNo += ", or " + notPolling + " if it isn't calling poll()"
	}

	switch {
	case afterYes == afterNo:
		return nil
	case afterYes == "":
		return richtext.T("No: " + afterNo + ".")
	case afterNo == "":
		return richtext.T("Yes: " + afterYes + ".")
	default:
		return richtext.T("Yes: " + afterYes + ". No: " + afterNo + ".")
	}
}

// nameStepAfter names the first later step that an answer alone doesn't rule out. It is empty if there is none.
func nameStepAfter(steps []StepDef, asking int, answer diagnose.Answer) string {
	name := steps[asking].Asks.Name
	facts := values{name: literal(answerWords[answer])}

	isDecidedAs := func(source string, result bool) bool {
		condition, err := program(source)

		return err == nil && slices.Equal(identifiers(source), []string{name}) && isMet(condition, facts) == result
	}

	for i := asking + 1; i < len(steps); i++ {
		if !isDecidedAs(steps[i].When, false) && !isDecidedAs(steps[i].Unless, true) {
			return "step " + strconv.Itoa(i+1)
		}
	}

	return ""
}
