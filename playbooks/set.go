package playbooks

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sort"
	"strings"
	"sync"

	"github.com/expr-lang/expr/vm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

// Set is a collection of playbooks, at most one a class. It does not change
// after loading and may be used from several goroutines.
type Set struct {
	byClass playbooksByClass
	// byTeam has the teams that some file names.
	byTeam map[string]teamPlaybooks
	// site is nil without a configuration.
	site *Site

	// common is set where these are the playbooks of one team, and is the set that they were chosen from.
	common *Set
	team   string
}

// teamPlaybooks are all playbooks as one team gets them.
type teamPlaybooks struct {
	byClass playbooksByClass
	// namedAt is where a file first names the team.
	namedAt *strictyaml.Node
}

// Problems is an error that holds every mistake found while loading.
type Problems []strictyaml.Problem

// Error writes one problem a line.
func (p Problems) Error() string {
	lines := make([]string, len(p))
	for i, x := range p {
		lines[i] = x.String()
	}
	return strings.Join(lines, "\n")
}

// Default returns the playbooks that are built in.
func Default() (*Set, error) {
	books, err := listBuiltIn()
	if err != nil {
		return nil, err
	}

	return &Set{byClass: maps.Clone(books)}, nil // Load writes an overlay into the copy
}

// Load returns the built-in playbooks with the files of overlay put over them. A file
// with `extends` changes a playbook, and any other replaces that of its class.
// A nil overlay gives [Default]. The error is [Problems] when files are faulty.
func Load(overlay fs.FS) (*Set, error) {
	s, err := Default()
	if err != nil || overlay == nil {
		return s, err
	}

	if ps := s.addOverlay(overlay); len(ps) > 0 {
		return nil, ps
	}

	return s, nil
}

// readPlaybook compiles a whole playbook.
func readPlaybook(doc *strictyaml.Document, source func() []byte) (*playbook, Problems) {
	b := &playbook{doc: doc, values: sync.OnceValues(doc.Tree), source: sync.OnceValue(source)}
	if problems := doc.Decode(&b.Playbook); len(problems) > 0 {
		return nil, problems
	}

	var problems Problems
	if _, known := diagnose.Lookup(b.Class); !known {
		problems = append(problems, doc.At("$.class", fmt.Sprintf("%q is not a class%s; `playbooks list` shows them", b.Class, nearClass(b.Class))))
	}

	b.conditions = map[string]*vm.Program{}
	for name, src := range b.Conditions {
		c, err := compileCondition(src)
		if err == nil && c == nil {
			err = errors.New("says nothing")
		}

		if err != nil {
			problems = append(problems, doc.At("$.conditions."+name, err.Error()))
		}

		b.conditions[name] = c
	}

	b.flatten()
	for i := range b.Steps {
		if err := b.Steps[i].share(); err != nil {
			problems = append(problems, doc.At("$"+b.Steps[i].place+".uses", err.Error()))
		}

		b.steps = append(b.steps, compileStep(&b.Steps[i], func(field string, err error) {
			problems = append(problems, doc.At("$"+b.Steps[i].place+field, err.Error()))
		}))
	}

	return b, problems
}

// Show returns the playbook of a class as its file says it. Its steps and conditions
// belong to the set: copy them to change them.
func (s *Set) Show(c diagnose.Class) (Playbook, bool) {
	b := s.byClass.get(c)
	if b == nil {
		return Playbook{}, false
	}
	return b.Playbook, true
}

// Source returns a class's playbook as one whole file, with its extensions merged.
func (s *Set) Source(c diagnose.Class) []byte {
	if b := s.byClass.get(c); b != nil {
		return slices.Clone(b.source())
	}
	return nil
}

// List returns all playbooks in the order of the catalogue.
func (s *Set) List() []Playbook {
	rank := map[diagnose.Class]int{}
	for i, e := range diagnose.Catalogue() {
		rank[e.Class] = i
	}

	out := make([]Playbook, 0, len(s.byClass))
	for class := range s.byClass {
		out = append(out, s.byClass.get(class).Playbook)
	}

	sort.Slice(out, func(i, j int) bool { return rank[out[i].Class] < rank[out[j].Class] })
	return out
}

// nearClass names the class that a mistyped one was probably meant to be.
func nearClass(c diagnose.Class) string {
	var names []string
	for _, e := range diagnose.Catalogue() {
		names = append(names, string(e.Class))
	}
	return say.DidYouMean(string(c), names)
}
