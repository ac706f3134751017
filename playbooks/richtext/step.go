package richtext

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Step is one step of a playbook with its values filled in. Its JSON form is
// the `next_step` of the public contract.
type Step struct {
	Playbook diagnose.Class `json:"playbook"`
	ID       string         `json:"step"`
	Title    string         `json:"title"`
	Safety   Safety         `json:"safety"`
	// Text is the plain text of View.Text.
	Text string   `json:"text"`
	View StepView `json:"-"`
	// Wait is how long it takes to show that it worked.
	Wait time.Duration `json:"-"`
	// Question is set where the next step depends on what this one finds.
	Question *Question `json:"-"`
	// Choices answer the question in place of Yes and No, where it has any.
	Choices []Choice `json:"-"`

	traits Traits
}

// Traits are what a playbook says of a step beyond its public fields.
type Traits struct {
	// Was are the ids that the step had in earlier releases, and those of its choices.
	Was []string
	// Does are the remedies that the step has people do, and WarnsOf those that its Don't is about.
	Does, WarnsOf []diagnose.Remedy
	// Outcomes say what to do after each answer to the step's question.
	Outcomes Outcomes
	// Expected is what shows that the step has worked.
	Expected Rich
	// Branch is the step's condition in words; empty without one.
	Branch string
	// HasOwnCommand says that a user's playbook gave it a command, which outranks a configured one.
	HasOwnCommand bool
}

// TraitsOf returns a step's traits, to read or to set. A field or a method would be public through Step.
func TraitsOf(step *Step) *Traits { return &step.traits }

// StepView is a playbook step ready to be shown.
type StepView struct {
	Number int    `json:"number"`
	Of     int    `json:"of"`
	Title  string `json:"title"`
	Safety Safety `json:"safety"`
	// Do is the title with its code marked.
	Do Rich `json:"do,omitempty"`
	// Tells is the beginning of Text that the card needs: what the step's result tells, in a few words.
	Tells Rich `json:"tells,omitempty"`
	Text  Rich `json:"text"`
	// Arithmetic shows how a computed value came about, empty if none.
	Arithmetic Rich `json:"arithmetic,omitempty"`
	// Command is something to copy, empty if none.
	Command string `json:"command,omitempty"`
	// Diff is the change in the client's own words, in lines that begin with "- " or "+ ". It is empty if there is none.
	Diff string `json:"diff,omitempty"`
	// Note is the end of Text that the card needs: how to undo the command, or why it is withheld.
	Note Rich `json:"note,omitempty"`
	// Avoid says what not to do, Why the reason.
	Avoid Rich `json:"avoid,omitempty"`
	Why   Rich `json:"why,omitempty"`
	// Verify says how one sees that the step worked.
	Verify Rich `json:"verify,omitempty"`

	// tellsAll says that the rest of Text is on the card elsewhere.
	tellsAll bool
}

// Safety says what a step touches.
type Safety string

// The safety levels, from harmless to disturbing.
const (
	Look         Safety = "look"
	ChangeClient Safety = "change-client"
	ChangeBroker Safety = "change-broker"
	Restart      Safety = "restart"
)

// Question is what a check asks in place of Done.
type Question struct {
	// Text can be answered with yes or no, unless the step has choices: "Is the database or service slow?"
	Text string
	// Yes and No are the answers as clauses that stand alone: "the database or service is slow".
	Yes, No string
}

// Choice is one of several answers to a step's question.
type Choice struct {
	// ID is the step's id, [ChoiceMark] and a name. To choose it, give Yes as the answer for this id.
	ID string
	// Label is for its button, and Found is the answer as a clause that stands alone.
	Label, Found string
}

// ChoiceMark parts a step's id from the name of one of its choices.
const ChoiceMark = "/"

// Words says what a safety level means, for people.
func (s Safety) Words() string {
	switch s {
	case Look:
		return "read-only"
	case ChangeClient:
		return "changes the client"
	case ChangeBroker:
		return "changes brokers"
	case Restart:
		return "restarts processes"
	default:
		return string(s)
	}
}

// MayFix reports whether a step changes something. One that begins with a look does if it goes on to a restart.
func (s Step) MayFix() bool {
	return s.Safety != Look || slices.ContainsFunc(s.traits.Does, diagnose.Remedy{Action: diagnose.RemedyRestartConsumer}.Resembles)
}

// IsDone reports whether done has the step's id, or one that the step had earlier.
func (s Step) IsDone(done []string) bool {
	return slices.ContainsFunc(done, func(id string) bool { return id == s.ID || slices.Contains(s.traits.Was, id) })
}

// FindAnswer returns what a person answered at a step, under its id or an earlier one.
func FindAnswer(given map[string]diagnose.Answer, id string, was []string) diagnose.Answer {
	for _, candidate := range append([]string{id}, was...) {
		if given[candidate] != diagnose.Unknown {
			return given[candidate]
		}
	}

	return diagnose.Unknown
}

// Outcomes say what to do after each answer to an open question, in a line each.
type Outcomes struct {
	Lines []Rich
	// LiftWarning says that an answer leads to what the step's Don't postpones. The lines then take its place.
	LiftWarning bool
}

// CloneTitle returns a copy of the title with its code and times marked, which the caller may change.
func CloneTitle(s StepView) Rich {
	if len(s.Do) == 0 {
		return T(s.Title)
	}
	return slices.Clone(s.Do)
}

// HasPreconditions reports whether the card shows a command that changes Kafka. The card then needs the step's whole
// text, which says what must be done or checked first.
func HasPreconditions(s StepView) bool {
	return ChangingCommand.MatchString(s.Command) && len(s.Command) <= MaxCopied && !s.tellsAll
}

// SetTellsAll notes that the card has the rest of a step's Text elsewhere, so that Tells is enough.
func SetTellsAll(s *StepView) { s.tellsAll = true }
