package playbooks

import (
	"slices"
	"strings"
	"time"

	"github.com/expr-lang/expr/vm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Playbook is what to know and to do about one class, as its file says it.
type Playbook struct {
	Class diagnose.Class `yaml:"class" json:"class"`
	// Meaning is one sentence: what the class is.
	Meaning string `yaml:"meaning" json:"meaning"`
	// Impact is one sentence: what it costs the people who use the cluster.
	Impact string `yaml:"impact" json:"impact"`
	// Symptoms open the class's page, for people who search.
	Symptoms Symptoms `yaml:"symptoms" json:"symptoms,omitzero"`
	// Runbook is what a [Runbook] says beside the steps.
	Runbook RunbookDef `yaml:"runbook" json:"-"`
	// Conditions are what steps ask for that takes more than one comparison, by the name
	// of what it means.
	Conditions map[string]string `yaml:"conditions" json:"conditions,omitempty"`
	// Avoid and Verify are those of every step that has none of its own.
	Avoid  *Avoid `yaml:"avoid" json:"-"`
	Verify *Check `yaml:"verify" json:"-"`
	// Steps has all steps: those that a file puts before its branches, and then each branch's.
	Steps []StepDef `yaml:"steps" json:"steps"`
	// DecideBy names the fact whose value is the id of the branch to begin with. Without one, that is the first.
	DecideBy string      `yaml:"decide_by" json:"decide_by,omitempty"`
	Branches []BranchDef `yaml:"branches" json:"branches,omitempty"`
}

// Symptoms are the exact strings by which a class shows up.
type Symptoms struct {
	// Errors are error codes and exceptions, Logs parts of log lines, Alerts names of alerts and metrics.
	Errors []string `yaml:"errors" json:"errors,omitempty"`
	Logs   []string `yaml:"logs" json:"logs,omitempty"`
	Alerts []string `yaml:"alerts" json:"alerts,omitempty"`
	// Names are what people call it, such as "restart burst". Several playbooks may share one.
	Names []string `yaml:"names" json:"-"`
}

// RunbookDef is the frame of a runbook, as its file says it. All of it is optional.
type RunbookDef struct {
	// First says what to look at before choosing a branch, and Command how. Without it, a first
	// step that only reads and has no condition takes its place.
	First   string `yaml:"first"`
	Command string `yaml:"command"`
	// Order has the ids of the steps that lead the runbook. The others follow as in the file,
	// whose order is that in which the bot offers them.
	Order []string `yaml:"order"`
	// SameAs names, for a step that repeats a fix, the step that gives it. Only playbooks with branches use it.
	SameAs map[string]string `yaml:"same_as"`
	// Prevent says how to keep the trouble away, and Spring what that takes with Spring Boot.
	Prevent []string `yaml:"prevent"`
	Spring  []string `yaml:"spring"`
	// Sign says how to tell this cause from others with the same error, and Fix what cures it, in a sentence or two each.
	Sign string `yaml:"sign"`
	Fix  string `yaml:"fix"`
	// Libraries replace the sign and the fix for clients in which the cause goes another way.
	Libraries []SummaryVariant `yaml:"libraries"`
	// Example has values of facts, which fill the diffs without an incident.
	Example map[string]string `yaml:"example"`
}

// SummaryVariant is a runbook's sign and fix for some libraries. What it leaves out is the runbook's own.
type SummaryVariant struct {
	For  []diagnose.Library `yaml:"for"`
	Sign string             `yaml:"sign"`
	Fix  string             `yaml:"fix"`
}

// General is a step in words that hold without an incident. What it leaves out is the step's own.
type General struct {
	Title string `yaml:"title"`
	// Text stands for both tells and text.
	Text string `yaml:"text"`
}

// StepDef is a step as its file says it, before values are filled in.
type StepDef struct {
	ID     string          `yaml:"id" json:"id"`
	Title  string          `yaml:"title" json:"title"`
	Safety richtext.Safety `yaml:"safety" json:"safety"`
	// Was has the ids that the step had in earlier releases, under which incidents may have stored it.
	Was []string `yaml:"was" json:"was,omitempty"`
	// Remedy names what the step has people do, for those who ask "should I …?" in a thread:
	// "restart-consumer, raise session.timeout.ms".
	Remedy string `yaml:"remedy" json:"-"`
	// When is one comparison or the name of a condition, over the facts and the values
	// of Compute; empty means always.
	When string `yaml:"when" json:"when,omitempty"`
	// Unless is written like When, and leaves the step out where it is known to hold.
	Unless string `yaml:"unless" json:"unless,omitempty"`
	// Asks is set where later steps depend on what this one finds.
	Asks *QuestionDef `yaml:"asks" json:"asks,omitempty"`
	// If is the step's condition in words, for people: "the group had a backlog". It is "always"
	// where When only chooses between wordings. Only When and Unless decide what a card offers.
	If string `yaml:"if" json:"-"`
	// General is needed where the step's words make no sense without their values.
	General General `yaml:"general" json:"-"`
	// Uses names a calculation that several playbooks share, instead of Compute, where
	// loading puts its values. Or it names a shared step, which gives this one the keys that it lacks.
	Uses    string    `yaml:"uses" json:"uses,omitempty"`
	Compute []Compute `yaml:"compute" json:"compute,omitempty"`
	// Tells is what the reader learns from a look, or does next, where the title leaves that
	// open: "If it's there, a batch took too long." It stands on the card.
	Tells   string `yaml:"tells" json:"tells,omitempty"`
	Text    string `yaml:"text" json:"text"`
	Command string `yaml:"command" json:"command,omitempty"`
	Avoid   *Avoid `yaml:"avoid" json:"avoid,omitempty"`
	Verify  *Check `yaml:"verify" json:"verify"`
	// Diff is the change, in lines that begin with "- " or "+ ". Without a Command, its added settings are the command.
	Diff string `yaml:"diff" json:"diff,omitempty"`
	// Libraries are the texts for clients of a library in which the step goes
	// another way; names of settings alone are said in its words anyway.
	Libraries []Variant `yaml:"libraries" json:"libraries,omitempty"`
	// KIP848 are the texts for a group of that protocol (fact protocol is "consumer"),
	// where the step goes another way there. They stand before those of a library; what
	// they leave out is the library's, but the command.
	KIP848 *Variant `yaml:"kip848" json:"kip848,omitempty"`

	// branchID is empty for a step before the branches. place is its path in the file, such as ".steps[2]".
	branchID, place string
}

// Variant is what a step says where the client is known to be of one of the named
// libraries, or its group to be one of KIP-848, which names none. What it leaves out is the step's own, but the command: a variant has its
// own or none.
type Variant struct {
	For     []diagnose.Library `yaml:"for" json:"for,omitempty"`
	Title   string             `yaml:"title" json:"title,omitempty"`
	Tells   string             `yaml:"tells" json:"tells,omitempty"`
	Text    string             `yaml:"text" json:"text,omitempty"`
	Command string             `yaml:"command" json:"command,omitempty"`
	Avoid   *Avoid             `yaml:"avoid" json:"avoid,omitempty"`
	// Diff replaces the step's, and "none" removes it. The texts for KIP-848 have their own or none.
	Diff string `yaml:"diff" json:"diff,omitempty"`
	// Safety is what it touches where that is something else than with the step.
	Safety richtext.Safety `yaml:"safety" json:"safety,omitempty"`
}

// Words are what the step says below its title.
func (s StepDef) Words() string { return strings.TrimSpace(s.Tells + " " + s.Text) }

// Variants are the texts for libraries, then those for KIP-848 groups.
func (s StepDef) Variants() []Variant {
	if s.KIP848 == nil {
		return s.Libraries
	}
	return append(slices.Clone(s.Libraries), *s.KIP848)
}

// Words are the texts of the variant in one paragraph, as its file says them.
func (v Variant) Words() string {
	var parts []string
	for _, s := range []string{v.Title, v.Tells, v.Text} {
		if s = strings.TrimSpace(s); s != "" {
			parts = append(parts, strings.TrimSuffix(s, ".")+".")
		}
	}

	if v.Avoid != nil {
		parts = append(parts, "Not: "+v.Avoid.Text+" "+v.Avoid.Why)
	}

	return strings.Join(parts, " ")
}

// Compute is a value worked out from facts and earlier computed values.
type Compute struct {
	Name string        `yaml:"name" json:"name"`
	Expr string        `yaml:"expr" json:"expr"`
	Unit diagnose.Unit `yaml:"unit" json:"unit"`
	// Round is "up 8", "down 10", "nearest 1": direction and multiple.
	Round string `yaml:"round" json:"round,omitempty"`
	// When is a condition over the facts; where it does not hold, there is no such
	// value, has() says so, and Otherwise is shown in its place.
	When      string `yaml:"when" json:"when,omitempty"`
	Otherwise string `yaml:"otherwise" json:"otherwise,omitempty"`
	// Show is the arithmetic as text; {name.exact} is the value before rounding.
	Show string `yaml:"show" json:"show,omitempty"`
}

// Avoid is the popular wrong fix.
type Avoid struct {
	Text string `yaml:"text" json:"text"`
	Why  string `yaml:"why" json:"why"`
	// Happened says that the reason tells what happened. It holds if the cause does, and
	// is said so while others are open.
	Happened bool `yaml:"happened" json:"happened,omitempty"`
	// Remedy names what it warns of, like that of a step.
	Remedy string `yaml:"remedy" json:"-"`
}

// Check says how one sees that a step worked. It is shown to people now; the
// condition is what the bot evaluates over a fresh diagnosis (see [Set.Worked]).
type Check struct {
	// Read names what is read again, for example "evictions of this broker".
	Read string `yaml:"read" json:"read"`
	// Shows says in words what that must show.
	Shows string `yaml:"shows" json:"shows"`
	// Condition says when a step has worked although its class isn't ruled out: a question
	// like When, or holds("class"), ruled_out("class"), can_tell("class").
	Condition string `yaml:"condition" json:"condition"`
	// Wait is how long after the step it can be seen.
	Wait time.Duration `yaml:"wait" json:"wait"`
}

// playbook is a playbook made ready to run.
type playbook struct {
	Playbook
	doc *strictyaml.Document
	// values has the document's values, which must not be changed, and source has them as one file. Both are made on
	// first use.
	values  func() (*strictyaml.Node, []strictyaml.Problem)
	source  func() []byte
	overlay bool // a user's file
	// replaces says that a user's whole file has taken the built-in one's place.
	replaces bool
	// omitsIf says that it is a user's file in which no step has its condition in words.
	omitsIf    bool
	conditions map[string]*vm.Program
	steps      []step
}

// step is a step with its expressions compiled and its texts parsed.
type step struct {
	def                                                  *StepDef
	safety                                               richtext.Safety
	asks                                                 stepQuestion
	when, unless, verify                                 *vm.Program
	compute                                              []computed
	title, tells, text, command, avoid, why, read, shows template
	diff                                                 diff
	happened                                             bool // see [Avoid]
	does, warnsOf                                        []diagnose.Remedy
	variants                                             []variant
	kip848                                               *variant

	authorship
}

// variant is a Variant with its texts parsed and what it leaves out filled in.
type variant struct {
	def                                     *Variant
	title, tells, text, command, avoid, why template
	diff                                    diff
	happened                                bool
	warnsOf                                 []diagnose.Remedy
}

// computed is a Compute made ready to run.
type computed struct {
	def             *Compute
	when, program   *vm.Program
	round           rounding
	show, otherwise template
}
