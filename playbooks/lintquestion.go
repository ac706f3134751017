package playbooks

import (
	"maps"
	"slices"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The limits of a question and of each answer, in characters.
const (
	maxQuestion = 45
	maxAnswer   = 100
)

// lintQuestions checks what the steps ask, and then makes the answers known to the other checks as facts.
func (l *linter) lintQuestions() {
	var asked []string

	for _, st := range l.playbook.steps {
		at := st.def.place

		// Branches aren't taken in the file's order, so another one may have asked.
		answered := slices.Concat(asked, l.playbook.listAnswersOfOtherBranches(st.def.branchID))
		l.lintAskedBefore(at+".when", st.def.When, answered)
		l.lintAskedBefore(at+".unless", st.def.Unless, answered)

		if st.def.Asks != nil {
			l.lintAnswerName(at+".asks.name", st.def.Asks.Name)
			l.lintQuestion(at+".asks", st.def.Asks)
			asked = append(asked, st.def.Asks.Name)
		}
	}

	for _, name := range asked {
		l.facts[name] = diagnose.FactSpec{Name: name, Unit: diagnose.UnitText}
	}
}

func (b *playbook) listAnswersOfOtherBranches(branchID string) []string {
	var names []string

	for _, def := range b.Steps {
		if def.Asks != nil && def.branchID != branchID {
			names = append(names, def.Asks.Name)
		}
	}

	return names
}

func (l *linter) lintAskedBefore(at, source string, asked []string) {
	for _, name := range l.playbook.listAnswersIn(source) {
		if !slices.Contains(asked, name) {
			l.add(at, "goes by the answer %s, which no earlier step asks for: move this step below the one that asks", name)
		}
	}
}

func (l *linter) lintAnswerName(at, name string) {
	_, isCondition := l.playbook.Conditions[name]
	_, isFact := l.facts[name]

	goesByIt := func(def StepDef) bool {
		leavesBranch := def.Asks != nil && def.Asks.Name == name && def.Asks.IfYes+def.Asks.IfNo != ""

		return leavesBranch ||
			slices.Contains(l.playbook.listAnswersIn(def.When), name) ||
			slices.Contains(l.playbook.listAnswersIn(def.Unless), name)
	}

	switch {
	case !isName(name):
		l.add(at, "the answer needs a name of small letters, digits and _, such as slow_database")
	case isCondition || functions[name]:
		l.add(at, "the name %s is taken by a condition or a function: choose another", name)
	case isFact:
		l.warn(at, "the name %s is taken by a fact, which it hides: choose another", name)
	case !slices.ContainsFunc(l.playbook.Steps, goesByIt):
		l.warn(at, `no step goes by the answer: give a later one when: %s == "yes", or remove asks`, name)
	}
}

func (l *linter) lintQuestion(at string, def *QuestionDef) {
	question := strings.TrimSpace(def.Question)
	l.length(at+".question", question, maxQuestion)

	if question != "" && !strings.HasSuffix(question, "?") {
		l.warn(at+".question", "must end in a question mark, and be answered by yes or no")
	}

	l.lintAnswerClause(at+".yes", def.Yes)
	l.lintAnswerClause(at+".no", def.No)

	// Conditions may go by answers, so an answer can go by facts only.
	l.expression(at+".yes_when", def.YesWhen, l.factTypes(), expr.AsBool())
	l.expression(at+".no_when", def.NoWhen, l.factTypes(), expr.AsBool())
}

func (l *linter) lintAnswerClause(at, clause string) {
	if strings.TrimSpace(clause) == "" {
		l.add(at, `is missing: say for the postmortem what this answer means, such as "the database is slow"`)
		return
	}

	l.length(at, clause, maxAnswer)
}

// lintComparedAnswers reports an answer or a typed fact that is compared with a word which it never is.
func (l *linter) lintComparedAnswers(at, source string) {
	tree, err := parser.Parse(source)
	if err != nil {
		return // reported with the expression
	}

	var found comparisons
	ast.Walk(&tree.Node, &found)

	words := slices.Collect(maps.Values(answerWords))
	for _, compared := range found {
		if slices.Contains(l.playbook.listAnswerNames(), compared.name) && !slices.Contains(words, compared.word) {
			l.add(at, `the answer %s is never %q: write "yes", "no" or "unknown"`, compared.name, compared.word)
		}

		typed, _ := findTypedFact(l.playbook.Class, compared.name)
		hasWords := len(typed.words) > 0 && !l.playbook.definesName(compared.name)

		if hasWords && !slices.Contains(typed.words, compared.word) {
			l.warn(at, "%s is never %q: it is one of %s", compared.name, compared.word, strings.Join(typed.words, ", "))
		}
	}
}

// comparisons collects the names that an expression compares with a text.
type comparisons []comparison

type comparison struct{ name, operator, word string }

// Visit looks at one node.
func (c *comparisons) Visit(node *ast.Node) {
	binary, isBinary := (*node).(*ast.BinaryNode)
	if !isBinary {
		return
	}

	name, isName := binary.Left.(*ast.IdentifierNode)
	word, isWord := binary.Right.(*ast.StringNode)

	if isName && isWord {
		*c = append(*c, comparison{name: name.Value, operator: binary.Operator, word: word.Value})
	}
}
