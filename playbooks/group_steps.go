package playbooks

import (
	_ "embed"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

//go:embed shared/group_steps.yaml
var groupStepsFile []byte

// readGroupSteps returns the steps that several playbooks about groups share.
var readGroupSteps = sync.OnceValue(func() []StepDef {
	var file struct {
		Steps []StepDef `yaml:"steps"`
	}

	if _, problems := strictyaml.Decode("shared/group_steps.yaml", groupStepsFile, &file); len(problems) > 0 {
		panic(Problems(problems)) // the file is part of the program
	}

	return file.Steps
})

// readBuiltInSteps returns the steps of a built-in playbook, without the keys that place them in that playbook. It
// returns none for an unknown class.
func readBuiltInSteps(class string) []StepDef {
	name := "data/" + class + ".yaml"

	file, err := embedded.ReadFile(name)
	if err != nil {
		return nil
	}

	var book Playbook
	if _, problems := strictyaml.Decode(name, file, &book); len(problems) > 0 {
		return nil // it extends another playbook
	}

	steps := book.Steps
	for _, branch := range book.Branches {
		steps = append(steps, branch.Steps...)
	}

	for i := range steps {
		step := &steps[i]
		step.Was = nil
		step.When = ""
		step.Unless = ""
		step.If = ""
		step.General.Text = "" // it would hide the text of the step that uses this one
	}

	return steps
}

// withGroupStep gives a step the keys that it lacks from the step that it names in `uses`: a shared one, or one of a
// built-in playbook, as in poll-interval/more-time.
func (s StepDef) withGroupStep() StepDef {
	shared := readGroupSteps()
	id := s.Uses

	if class, stepID, isOfPlaybook := strings.Cut(s.Uses, "/"); isOfPlaybook {
		shared = readBuiltInSteps(class)
		id = stepID
	}

	index := slices.IndexFunc(shared, func(def StepDef) bool { return def.ID == id })
	if index < 0 {
		return s
	}

	own := reflect.ValueOf(&s).Elem()
	inherited := reflect.ValueOf(shared[index])

	for i := range own.NumField() {
		if field := own.Field(i); field.CanSet() && field.IsZero() {
			field.Set(inherited.Field(i))
		}
	}

	s.Uses = "" // what is left in it names a calculation

	return s
}
