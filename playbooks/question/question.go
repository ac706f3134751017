// Package question reads what people ask in an incident's thread. It matches phrases, says
// where it isn't sure, and knows nothing of the answers.
package question

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// Kind is what somebody wants to know. Its value is a label of the commands' metric.
type Kind string

// The kinds. Where one is put as a yes-or-no question, the comment has its direct form.
const (
	Sleep      Kind = "sleep"  // can it wait?
	Lost       Kind = "lost"   // are records lost?
	Twice      Kind = "twice"  // are records processed twice?
	Fixed      Kind = "fixed"  // is it over?
	Recurs     Kind = "recurs" // will it come back?
	Impact     Kind = "impact"
	Else       Kind = "else"
	Subject    Kind = "subject" // is payments affected?
	Brokers    Kind = "brokers" // are the brokers healthy?
	Since      Kind = "since"
	Until      Kind = "until"
	Lag        Kind = "lag"
	Changed    Kind = "changed"
	Happened   Kind = "happened"
	Before     Kind = "before"
	Why        Kind = "why"
	Sure       Kind = "sure"
	Side       Kind = "side"    // is it Kafka or the application?
	Suspect    Kind = "suspect" // is it the network?
	Where      Kind = "where"
	Meaning    Kind = "meaning"
	Value      Kind = "value"
	Status     Kind = "status"
	Next       Kind = "next"
	Steps      Kind = "steps"
	Avoid      Kind = "avoid"
	Verify     Kind = "verify"
	Rights     Kind = "rights"
	Risk       Kind = "risk"  // is the step safe?
	DoIt       Kind = "do_it" // can you do it for me?
	Should     Kind = "should"
	Silence    Kind = "silence"
	Owner      Kind = "owner"
	Notify     Kind = "notify"
	Did        Kind = "did" // no question: somebody has done something
	CheckAgain Kind = "look_again"
	Help       Kind = "help"
	Unknown    Kind = "unknown"
)

// Form says what "yes" would mean: "can it wait?" and "is it urgent?" ask the same. It is Open
// where that isn't certain.
type Form int

// The forms.
const (
	Open Form = iota
	Direct
	Inverse
)

// Question is one thing that is asked.
type Question struct {
	Kind Kind
	Form Form
	// About is the subject that it names. Its kind is empty where the name is only guessed.
	About diagnose.Subject
	// Remedy is what Should asks about, zero for one without a name; Value has its setting.
	Remedy diagnose.Remedy
	// Classes are the causes that Suspect asks about, and Cause is the word for them.
	Classes []diagnose.Class
	Cause   string
}

// Reading is what a message asks.
type Reading struct {
	// Sure are the questions that account for all its words, in their order.
	Sure []Question
	// Nearest are what the rest may mean. They are offered, never answered.
	Nearest []Question
	// TellsMore says that some of it is no question that is known, or tells what somebody did.
	TellsMore bool
}

// Thread is what is known of the place where a question stands.
type Thread struct {
	// About is the incident's subject, Names all subjects that a text may name.
	About diagnose.Subject
	Names []diagnose.Subject
}
