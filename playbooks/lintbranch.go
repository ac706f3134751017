package playbooks

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// exit is a way out of a branch, with its place in the file.
type exit struct{ place, target string }

// listExits returns where a branch's answers and its `then` lead.
func (b *playbook) listExits(branchID string) []exit {
	var exits []exit

	for _, st := range b.listBranchSteps(branchID) {
		if asks := st.def.Asks; asks != nil {
			exits = append(exits, exit{st.def.place + ".asks.if_yes", asks.IfYes}, exit{st.def.place + ".asks.if_no", asks.IfNo})
		}
	}

	for i, branch := range b.Branches {
		if branch.ID == branchID {
			exits = append(exits, exit{fmt.Sprintf(".branches[%d].then", i), branch.Then})
		}
	}

	return slices.DeleteFunc(exits, func(e exit) bool { return e.target == "" })
}

// listReachable returns some branches and all that they lead to.
func (b *playbook) listReachable(from ...string) []string {
	reached := slices.Clone(from)

	for i := 0; i < len(reached); i++ {
		for _, way := range b.listExits(reached[i]) {
			if !slices.Contains(reached, way.target) {
				reached = append(reached, way.target)
			}
		}
	}

	return reached
}

// lintBranches checks that every path leads through branches that exist, and ends.
func (l *linter) lintBranches() {
	var ids []string

	for i, branch := range l.playbook.Branches {
		at := fmt.Sprintf(".branches[%d]", i)
		if !stepID.MatchString(branch.ID) {
			l.add(at+".id", "an id is 2 to 40 small letters, digits and dashes")
		}
		if slices.Contains(ids, branch.ID) {
			l.add(at+".id", "the branch %q appears twice", branch.ID)
		}
		if strings.TrimSpace(branch.If) == "" {
			l.add(at+".if", `is missing: say when the branch applies, such as "a call blocks"`)
		}

		l.lintGeneral(at+".if", branch.If)
		ids = append(ids, branch.ID)
	}

	for _, id := range append([]string{""}, ids...) {
		for _, way := range l.playbook.listExits(id) {
			switch {
			case !slices.Contains(ids, way.target):
				l.add(way.place, "there is no branch %q%s", way.target, say.DidYouMean(way.target, ids))
			case slices.Contains(l.playbook.listReachable(way.target), id):
				l.add(way.place, "the branch %q leads back to %q: remove one link of that cycle", way.target, id)
			}
		}
	}

	l.lintDecideBy(ids)
}

func (l *linter) lintDecideBy(branchIDs []string) {
	name := l.playbook.DecideBy
	fact, exists := l.facts[name]

	switch {
	case name == "":
	case len(branchIDs) == 0:
		l.add(".decide_by", "there are no branches to choose from: add them, or remove decide_by")
	case !exists:
		l.add(".decide_by", "the class %s has no fact %s", l.playbook.Class, name)
	case !unit(fact.Unit).IsText():
		l.add(".decide_by", "%s is a number: name a fact whose values are the ids of branches", name)
	default:
		typed, _ := findTypedFact(l.playbook.Class, name)
		for _, word := range typed.words {
			if !slices.Contains(branchIDs, word) {
				l.warn(".decide_by", "%s can be %q, and no branch has that id, so the card takes the first branch", name, word)
			}
		}
	}
}

// lintFormerIDs checks a step's `was`.
func (l *linter) lintFormerIDs(def *StepDef) {
	for i, id := range def.Was {
		if !l.playbook.lacksStep(id) {
			l.warn(fmt.Sprintf("%s.was[%d]", def.place, i), "a step still has the id %q, so this has no effect", id)
		}
	}
}

// durationsInCode are the settings that some libraries don't write as name=value.
var durationsInCode = []string{"session.timeout.ms", "heartbeat.interval.ms", ownRebalanceTimeout}

// lintDiff checks the settings of a diff. Its other lines are code, in which a name with dots is no setting.
func (l *linter) lintDiff(at, source string) {
	if len(source) > maxCommand {
		l.add(at, "is longer than %d characters", maxCommand)
	}

	lines, _ := parseDiff(source) // loading has reported its mistakes
	for _, line := range lines {
		name, given, _ := strings.Cut(line.code.skeleton(), "=")

		switch {
		case !line.isSetting || !strings.Contains(name, "."):
		case name == inventedSetting:
			l.add(at, "%s does not exist: it is a constant of 120 s inside the broker", name)
		case !richtext.IsKnownSetting(name):
			l.warn(at, "%s is not a Kafka setting that is known here", name)
		case slices.Contains(durationsInCode, name) && given != hole:
			l.warn(at, "the value of %s must be a fact or computed, or it can't be written in each library's syntax", name)
		}
	}
}

// lintExample checks that the example's values are facts, or values that a step computes.
func (l *linter) lintExample() {
	example := l.playbook.exampleFacts()

	for _, name := range slices.Sorted(maps.Keys(example)) {
		at := ".runbook.example." + name
		fact, isFact := l.facts[name]

		switch {
		case !isFact && !l.playbook.definesName(name):
			l.warn(at, "the class %s has no fact %s", l.playbook.Class, name)
		case isFact && !unit(fact.Unit).IsText() && example[name].Unit.IsText():
			l.warn(at, "must be a number, without a unit")
		}
	}
}

// addTypedFacts makes the typed facts known. A user's file may be older than one of them, and keeps its own use of
// that name.
func (l *linter) addTypedFacts() {
	for _, fact := range listTypedFacts(l.playbook.Class) {
		if !l.playbook.overlay || !l.playbook.definesName(fact.name) {
			l.facts[fact.name] = fact.spec()
		}
	}
}

// definesName reports whether a name is that of a condition, an answer or a computed value.
func (b *playbook) definesName(name string) bool {
	_, isCondition := b.Conditions[name]
	computesIt := func(def StepDef) bool {
		return slices.ContainsFunc(def.Compute, func(c Compute) bool { return c.Name == name })
	}

	return isCondition || slices.Contains(b.listAnswerNames(), name) || slices.ContainsFunc(b.Steps, computesIt)
}
