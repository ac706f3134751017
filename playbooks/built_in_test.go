package playbooks

import (
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A mistake in a built-in file panics when the file is first used.
func TestEveryBuiltInFileCompiles(t *testing.T) {
	set := defaultSet(t)
	for class := range set.byClass {
		if book := set.byClass.get(class); len(book.steps) == 0 {
			t.Errorf("%s has no steps", class)
		}
	}

	if len(loadInsertedSteps().byReader) == 0 || len(readGroupSteps()) == 0 {
		t.Error("the shared steps are missing")
	}
}

func TestOnlyNeededPlaybooksAreCompiled(t *testing.T) {
	compiled := map[diagnose.Class]bool{}
	set := &Set{byClass: playbooksByClass{}}

	for class, compile := range defaultSet(t).byClass {
		set.byClass[class] = func() *playbook {
			compiled[class] = true
			return compile()
		}
	}

	overlay := fstest.MapFS{"ours.yaml": {Data: []byte("extends: quiet\nimpact: None.")}}
	if problems := set.addOverlay(overlay); len(problems) > 0 {
		t.Fatal(problems)
	}

	set.Next(diagnose.Diagnosis{Findings: []diagnose.Finding{{Class: diagnose.CacheThrash}}}, nil)

	want := []diagnose.Class{diagnose.CacheThrash, diagnose.Quiet}
	if got := slices.Sorted(maps.Keys(compiled)); !slices.Equal(got, want) {
		t.Errorf("compiled %v, want %v", got, want)
	}
}
