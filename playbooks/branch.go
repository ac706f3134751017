package playbooks

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// BranchDef is one case of a playbook with its steps, as its file says it.
type BranchDef struct {
	ID string `yaml:"id" json:"id"`
	// If is the case in words, for the runbook: "a call blocks".
	If string `yaml:"if" json:"if"`
	// Then is the id of the branch that follows the last step, if any does.
	Then  string    `yaml:"then" json:"then,omitempty"`
	Steps []StepDef `yaml:"steps" json:"steps"`
}

// flatten appends the branches' steps to Steps, and gives each step the file's defaults.
func (p *Playbook) flatten() {
	var flat []StepDef
	add := func(steps []StepDef, branchID, place string) {
		for i, def := range steps {
			def.branchID = branchID
			def.place = fmt.Sprintf("%s.steps[%d]", place, i)
			flat = append(flat, p.addDefaults(def.withGroupStep()))
		}
	}

	add(p.Steps, "", "")
	for i, branch := range p.Branches {
		add(branch.Steps, branch.ID, fmt.Sprintf(".branches[%d]", i))
	}

	p.Steps = flat
}

func (p Playbook) addDefaults(def StepDef) StepDef {
	if def.Verify == nil {
		def.Verify = p.Verify
	}

	switch {
	case p.Avoid == nil:
	case def.Avoid == nil && !p.Avoid.forbids(def):
		def.Avoid = p.Avoid
	case def.Avoid != nil && *def.Avoid == Avoid{}:
		def.Avoid = nil
	}

	return def
}

// forbids reports whether a step does what the warning is about.
func (a Avoid) forbids(def StepDef) bool {
	// compileStep reports the mistakes in both.
	forbidden, _ := parseRemedies(a.Remedy)
	advised, _ := parseRemedies(def.Remedy)

	return slices.ContainsFunc(advised, func(r diagnose.Remedy) bool { return slices.Contains(forbidden, r) })
}

func (p Playbook) findBranch(id string) (BranchDef, bool) {
	for _, branch := range p.Branches {
		if branch.ID == id {
			return branch, true
		}
	}

	return BranchDef{}, false
}

// listBranchSteps returns the steps of a branch. The empty id stands for those before any branch.
func (b *playbook) listBranchSteps(id string) []step {
	return richtext.Without(b.steps, func(st step) bool { return st.def.branchID != id })
}

// followPath returns the steps that the facts and answers lead through, in that order. Not all of them need apply.
func (b *playbook) followPath(facts values, settled settledAnswers) []step {
	var path []step

	// A set can be used without lint, so a cycle has to end here too.
	visited := map[string]bool{}
	branch := BranchDef{Then: b.chooseFirstBranch(facts)}

	for exists := true; exists && !visited[branch.ID]; {
		visited[branch.ID] = true
		next := branch.Then

		for _, st := range b.listBranchSteps(branch.ID) {
			path = append(path, st)

			if target := st.findExit(facts, settled); target != "" {
				next = target
				break
			}
		}

		branch, exists = b.findBranch(next)
	}

	return path
}

// chooseFirstBranch returns the branch that the deciding fact names, or else the first of the file.
func (b *playbook) chooseFirstBranch(facts values) string {
	if len(b.Branches) == 0 {
		return ""
	}

	if branch, exists := b.findBranch(facts[b.DecideBy].Text); exists {
		return branch.ID
	}

	return b.Branches[0].ID
}

// findExit returns the branch for which the answer to a step's question leaves, if there is one. What a person
// answered at this step counts even after the step has ceased to apply.
func (st step) findExit(facts values, settled settledAnswers) string {
	asks := st.def.Asks
	if asks == nil {
		return ""
	}

	found, isSettled := settled[asks.Name]
	if !isSettled || (found.stepID != st.def.ID && !st.wouldAsk(facts)) {
		return ""
	}

	if found.answer == diagnose.Yes {
		return asks.IfYes
	}

	return asks.IfNo
}

func (st step) wouldAsk(facts values) bool {
	env := facts.env()

	return holds(st.when, env) && holds(st.asks.when, env) && !isMet(st.unless, facts)
}

// describeCondition returns a step's condition in words, or else that of its branch.
func (p Playbook) describeCondition(def StepDef) string {
	branch, _ := p.findBranch(def.branchID)

	return cmp.Or(def.Branch(), StepDef{If: branch.If}.Branch())
}
