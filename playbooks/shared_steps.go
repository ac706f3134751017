package playbooks

import (
	_ "embed"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

//go:embed shared/steps.yaml
var insertedStepsFile []byte

// insertedSteps are those that [Set.listSteps] puts among a playbook's own.
type insertedSteps struct {
	logQuestion, withoutLog, loggedError, afterLastQuestion step

	logHints map[logSign]template
	byReader map[diagnose.ReaderKind]step
	byChange map[string]step
}

var loadInsertedSteps = sync.OnceValue(func() insertedSteps {
	var file struct {
		LogQuestion       StepDef                         `yaml:"log_question"`
		LogHints          map[logSign]string              `yaml:"log_hints"`
		WithoutLog        StepDef                         `yaml:"without_log"`
		LoggedError       StepDef                         `yaml:"logged_error"`
		AfterLastQuestion StepDef                         `yaml:"after_last_question"`
		Readers           map[diagnose.ReaderKind]StepDef `yaml:"readers"`
		Changes           map[string]StepDef              `yaml:"changes"`
	}

	doc, problems := strictyaml.Decode("shared/steps.yaml", insertedStepsFile, &file)
	compile := func(path string, def StepDef) step {
		return compileStep(&def, func(field string, err error) {
			problems = append(problems, doc.At("$."+path+field, err.Error()))
		})
	}

	steps := insertedSteps{
		logQuestion:       compile("log_question", file.LogQuestion),
		withoutLog:        compile("without_log", file.WithoutLog),
		loggedError:       compile("logged_error", file.LoggedError),
		afterLastQuestion: compile("after_last_question", file.AfterLastQuestion),
		logHints:          map[logSign]template{},
		byReader:          map[diagnose.ReaderKind]step{},
		byChange:          map[string]step{},
	}

	for sign, hint := range file.LogHints {
		steps.logHints[sign] = compile("log_hints."+string(sign), StepDef{Tells: hint}).tells
	}

	for kind, def := range file.Readers {
		steps.byReader[kind] = compile("readers."+string(kind), def)
	}

	for name, def := range file.Changes {
		steps.byChange[name] = compile("changes."+name, def)
	}

	if len(problems) > 0 {
		panic(Problems(problems)) // the file is part of the program
	}

	return steps
})

// insert replaces placeholders with phrases, which unlike a fact can have styles of their own.
func (t template) insert(phrases map[string]richtext.Rich) (result template) {
	for _, part := range t {
		phrase, isPhrase := phrases[part.name]
		if !isPhrase {
			result = append(result, part)
		}

		for _, span := range phrase {
			result = append(result, segment{text: span.Text, style: span.Style})
		}
	}

	return result
}

// fillPhrases words a text that has no other placeholders.
func (t template) fillPhrases(phrases map[string]richtext.Rich) richtext.Rich {
	text, _ := t.insert(phrases).fill(nil)
	return text
}
