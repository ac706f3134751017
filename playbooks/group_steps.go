package playbooks

import (
	_ "embed"
	"reflect"
	"slices"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/internal/text/strictyaml"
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

// withGroupStep gives a step the keys that it lacks from the shared step that it names in `uses`.
func (s StepDef) withGroupStep() StepDef {
	shared := readGroupSteps()
	index := slices.IndexFunc(shared, func(def StepDef) bool { return def.ID == s.Uses })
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
