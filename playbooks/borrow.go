package playbooks

import (
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"slices"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"
)

// A user's playbook may be a copy from before steps had words for the runbook. It borrows those for whatever it has left
// unchanged. They come from a frozen file, because the built-in steps have changed since.

//go:embed shared/frozen-words.yaml
var frozenFile []byte

// frozenPlaybook has the runbook's words of one class, as they were before playbooks had branches.
type frozenPlaybook struct {
	Class diagnose.Class `yaml:"class"`
	Order []string       `yaml:"order"`
	Steps []frozenStep   `yaml:"steps"`
}

type frozenStep struct {
	ID string `yaml:"id"`
	// Condition is the fingerprint of what If describes, and Words that of what General does.
	Condition string  `yaml:"condition"`
	If        string  `yaml:"if"`
	Words     string  `yaml:"words"`
	General   General `yaml:"general"`
	// Optional marks a step that a copy from before checks had answers lacks.
	Optional bool `yaml:"optional"`
}

var readFrozenPlaybooks = sync.OnceValue(func() []frozenPlaybook {
	var file struct {
		Playbooks []frozenPlaybook `yaml:"playbooks"`
	}

	if _, problems := strictyaml.Decode("shared/frozen-words.yaml", frozenFile, &file); len(problems) > 0 {
		panic(Problems(problems)) // the file is embedded, and never changes
	}

	return file.Playbooks
})

// fingerprint identifies texts, however their lines are wrapped.
func fingerprint(texts ...string) string {
	words := strings.Fields(strings.Join(texts, " | "))
	sum := sha256.Sum256([]byte(strings.Join(words, " ")))

	return hex.EncodeToString(sum[:4])
}

// borrowWords gives a user's playbook the symptoms and the runbook's words that it lacks.
func (b *playbook) borrowWords(builtIn *playbook) {
	isFlat := len(b.Branches) == 0
	b.predatesIf = isFlat && !slices.ContainsFunc(b.Steps, func(def StepDef) bool { return def.If != "" })

	if builtIn == nil {
		return
	}

	if own := b.Symptoms; len(own.Errors)+len(own.Logs)+len(own.Alerts)+len(own.Names) == 0 {
		b.Symptoms = builtIn.Symptoms
	} else if len(own.Names) == 0 {
		b.Symptoms.Names = builtIn.Symptoms.Names
	}

	if !isFlat {
		return
	}

	for _, frozen := range readFrozenPlaybooks() {
		if frozen.Class == b.Class {
			b.borrowFrozenWords(frozen)
		}
	}
}

func (b *playbook) borrowFrozenWords(frozen frozenPlaybook) {
	for _, theirs := range frozen.Steps {
		index := slices.IndexFunc(b.Steps, func(def StepDef) bool { return def.ID == theirs.ID })
		if index < 0 {
			continue
		}

		own := &b.Steps[index]
		if own.If == "" && fingerprint(own.When, b.Conditions[own.When]) == theirs.Condition {
			own.If = theirs.If
		}
		if own.General == (General{}) && fingerprint(own.Title, own.Words()) == theirs.Words {
			own.General = theirs.General
		}
	}

	if b.Runbook.Order == nil && b.hasStepsOf(frozen) {
		b.Runbook.Order = richtext.Without(frozen.Order, b.lacksStep)
	}
}

// hasStepsOf reports whether a user's playbook has the frozen one's steps, in their order.
func (b *playbook) hasStepsOf(frozen frozenPlaybook) bool {
	expected := richtext.Without(frozen.Steps, func(theirs frozenStep) bool { return theirs.Optional && b.lacksStep(theirs.ID) })

	return slices.EqualFunc(b.Steps, expected, func(own StepDef, theirs frozenStep) bool { return own.ID == theirs.ID })
}

func (b *playbook) lacksStep(id string) bool {
	return !slices.ContainsFunc(b.Steps, func(def StepDef) bool { return def.ID == id })
}
