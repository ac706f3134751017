package playbooks

import (
	"cmp"
	"slices"

	"github.com/expr-lang/expr/vm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// QuestionDef is what a check asks, as its file says it.
type QuestionDef struct {
	// Name is how later steps refer to the answer, which is "yes", "no" or "unknown". Steps that ask for the same thing
	// share a name, so that it is asked once.
	Name     string `yaml:"name" json:"name"`
	Question string `yaml:"question" json:"question"`
	// Yes and No are the answers as clauses that stand alone.
	Yes string `yaml:"yes" json:"yes"`
	No  string `yaml:"no" json:"no"`
	// When limits the question to the cases in which its answer matters. In the others, the step asks nothing.
	When string `yaml:"when" json:"when,omitempty"`
	// YesWhen and NoWhen say which facts answer the question, such as a line of a pasted log. The step is then left out,
	// and the facts outrank what a person has answered.
	YesWhen string `yaml:"yes_when" json:"yes_when,omitempty"`
	NoWhen  string `yaml:"no_when" json:"no_when,omitempty"`
	// IfYes and IfNo name the branch for which that answer leaves. Without one, the next step follows.
	IfYes string `yaml:"if_yes" json:"if_yes,omitempty"`
	IfNo  string `yaml:"if_no" json:"if_no,omitempty"`
}

// answerWords are the values that an answer has in an expression.
var answerWords = map[diagnose.Answer]string{diagnose.Yes: "yes", diagnose.No: "no", diagnose.Unknown: "unknown"}

// stepQuestion is a QuestionDef made ready to run. It is zero for a step that asks nothing.
type stepQuestion struct {
	text, yes, no         template
	when, yesWhen, noWhen *vm.Program
}

func compileQuestion(def *QuestionDef, report func(field string, err error)) stepQuestion {
	if def == nil {
		return stepQuestion{}
	}

	compileText := func(field, source string) template {
		text, err := parseTemplate(source)
		if err != nil {
			report(".asks"+field, err)
		}

		return text
	}

	compileCondition := func(field, source string) *vm.Program {
		condition, err := compileCondition(source)
		if err != nil {
			report(".asks"+field, err)
		}

		return condition
	}

	return stepQuestion{
		text:    compileText(".question", def.Question),
		yes:     compileText(".yes", def.Yes),
		no:      compileText(".no", def.No),
		when:    compileCondition(".when", def.When),
		yesWhen: compileCondition(".yes_when", def.YesWhen),
		noWhen:  compileCondition(".no_when", def.NoWhen),
	}
}

// fillQuestion returns nil where the step asks nothing.
func (st step) fillQuestion(v values) (question *richtext.Question, err error) {
	if st.def.Asks == nil || !holds(st.asks.when, v.env()) {
		return question, nil
	}

	text, err := st.asks.text.fill(v)
	if err != nil {
		return nil, err
	}

	yes, err := st.asks.yes.fill(v)
	if err != nil {
		return nil, err
	}

	no, err := st.asks.no.fill(v)
	if err != nil {
		return nil, err
	}

	return &richtext.Question{Text: text.String(), Yes: yes.String(), No: no.String()}, nil
}

const afterLastQuestionID = "bring-in-the-owner"

// addStepAfterLastQuestion keeps an answer from being a dead end, as "Can't tell" often would be.
func (b *playbook) addStepAfterLastQuestion(steps []richtext.Step, diagnosis diagnose.Diagnosis) []richtext.Step {
	endsWithQuestion := len(steps) > 0 && steps[len(steps)-1].Question != nil
	if !endsWithQuestion || !b.takesSharedStep(afterLastQuestionID) {
		return steps
	}

	last, _ := loadInsertedSteps().afterLastQuestion.fill(values{}, b, diagnosis.Connection) // it needs no fact

	return append(steps, last)
}

// settledAnswer is a Yes or a No.
type settledAnswer struct {
	answer diagnose.Answer
	// stepID is the step at which a person gave it. It is empty where the facts did, or the answer about the log.
	stepID string
}

// settledAnswers has them by the name of their question. "Can't tell" settles nothing.
type settledAnswers map[string]settledAnswer

// settleQuestions returns the answers of the facts, and else those of people. A person's answer still counts when its
// step no longer applies: a dependency stays slow after the drop in reads has left the window.
func (b *playbook) settleQuestions(facts values, given map[string]diagnose.Answer) settledAnswers {
	settled := settledAnswers{}

	for _, st := range b.steps {
		if st.def.Asks == nil {
			continue
		}

		name := st.def.Asks.Name
		_, isSettled := settled[name]
		answer := cmp.Or(readHangChoice(given, st.def.ID), richtext.FindAnswer(given, st.def.ID, b.listFormerIDs(st.def)))
		implied := facts.findImpliedAnswer(name)

		switch {
		case isMet(st.asks.yesWhen, facts):
			settled[name] = settledAnswer{answer: diagnose.Yes}
		case isMet(st.asks.noWhen, facts):
			settled[name] = settledAnswer{answer: diagnose.No}
		case implied != diagnose.Unknown:
			settled[name] = settledAnswer{answer: implied}
		case !isSettled && answer != diagnose.Unknown:
			settled[name] = settledAnswer{answer: answer, stepID: st.def.ID}
		}
	}

	return settled
}

// isMet reports whether there is a condition, and it is known to hold.
func isMet(condition *vm.Program, v values) bool {
	return condition != nil && holds(condition, v.env())
}

// makeNeedless reports whether the facts or another step have answered what a step asks.
func (settled settledAnswers) makeNeedless(def *StepDef) bool {
	if def.Asks == nil {
		return false
	}

	found, isSettled := settled[def.Asks.Name]

	return isSettled && found.stepID != def.ID
}

// addAnswers gives each question's name its value.
func (b *playbook) addAnswers(facts values, settled settledAnswers) {
	for _, name := range b.listAnswerNames() {
		facts[name] = literal(answerWords[settled[name].answer])
	}
}

func (b *playbook) listAnswerNames() []string {
	var names []string

	for _, def := range b.Steps {
		if def.Asks != nil && !slices.Contains(names, def.Asks.Name) {
			names = append(names, def.Asks.Name)
		}
	}

	return names
}

// listAnswersIn returns the names of the answers that an expression goes by, itself or through a condition.
func (b *playbook) listAnswersIn(source string) []string {
	names := identifiers(source)
	for _, name := range slices.Clone(names) {
		names = append(names, identifiers(b.Conditions[name])...)
	}

	return slices.DeleteFunc(b.listAnswerNames(), func(answer string) bool { return !slices.Contains(names, answer) })
}
