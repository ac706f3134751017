// Package question tells what a message asks, by one table of phrases. It gets the words with their names and times
// found already, and knows nothing of the answers.
//
// A question is answered only if its phrases account for each of its words. Otherwise the nearest ones are offered.
package question

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Kind is what somebody wants to know. Its value is stored with buttons, and is a label of the commands' metric.
type Kind string

// The questions about a group's or a broker's trouble. Where one is put as a yes-or-no question, the comment has its
// direct form.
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
	Unseen     Kind = "unseen"
	Writes     Kind = "writes"
	Side       Kind = "side"    // is it Kafka or the application?
	Suspect    Kind = "suspect" // is it the network?
	Where      Kind = "where"
	Meaning    Kind = "meaning"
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
	Unknown    Kind = "unknown"
)

// The questions about the bot.
const (
	Help      Kind = "help"
	Incidents Kind = "incidents"
	BotStatus Kind = "bot_status"
)

// The lookups, which need no diagnosis.
const (
	Holder      Kind = "holder"
	Offsets     Kind = "offsets"
	LastCommit  Kind = "last_commit"
	Members     Kind = "members"
	Timeouts    Kind = "timeouts"
	Library     Kind = "library"
	Protocol    Kind = "protocol"
	State       Kind = "state"
	Coordinator Kind = "coordinator"
	Value       Kind = "value"
	Groups      Kind = "groups"
	Topics      Kind = "topics"
	Leaders     Kind = "leaders"
	Replication Kind = "replication"
	BrokerList  Kind = "broker_list"
	Controller  Kind = "controller"
	Version     Kind = "version"
	Started     Kind = "started" // did the broker restart?
	Disks       Kind = "disks"
	SafeRestart Kind = "safe_restart"
)

// labels put each kind as a question, for a button. Typed, it is read as that kind.
var labels = map[Kind]string{
	Sleep: "How urgent is it?", Lost: "Is data lost?", Twice: "Any duplicates?", Fixed: "Is it fixed?", Recurs: "Will it come back?",
	Impact: "What is the impact?", Else: "Who else is affected?", Subject: "Is it affected?", Brokers: "Are the brokers healthy?",
	Since: "Since when?", Until: "When will it end?", Lag: "How far behind?", Changed: "What changed?", Happened: "What happened?",
	Before: "Has it happened before?", Why: "What is the cause?", Sure: "How sure are you?", Unseen: "What can't you see?",
	Side: "Is it Kafka or us?", Suspect: `Is "CAUSE" the cause?`, Where: "Where is it?", Meaning: "What does it mean?",
	Status: "What is wrong?", Next: "What now?", Steps: "What are the steps?", Avoid: "What should I avoid?",
	Verify: "How do I know it worked?", Rights: "Do I need admin rights?", Risk: "Is the step safe?", DoIt: "Can you do it for me?",
	Should: "What about REMEDY?", Silence: "Should I silence it?", Owner: "Who owns it?", Notify: "Will you tell me?",
	Writes: "What is the write rate?", Did: "I did something: check", CheckAgain: "Check again",

	Help: "What can I ask?", Incidents: "Which incidents are open?", BotStatus: "Are you up?",

	Holder: "Who has the partitions?", Offsets: "Lag by partition?", LastCommit: "When was the last commit?", Members: "Who are the members?",
	Timeouts: "What are the timeouts?", Library: "Which client library?", Protocol: "Which protocol?", State: "Is it rebalancing now?",
	Coordinator: "Who is the coordinator?", Value: "What is SETTING set to?", Groups: "Which groups are there?",
	Topics: "Which topics?", Leaders: "Who leads the partitions?", Replication: "Anything under-replicated?",
	BrokerList: "Which brokers are up?", Controller: "Who is the controller?", Version: "Which Kafka version?",
	Started: "Did a broker restart?", Disks: "How full are the disks?", SafeRestart: "Can I restart the broker?",
}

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
	// About is the subject that it names, where that is one of several on a card.
	About diagnose.Subject
	// Remedy is what Should asks about, zero for one without a name; Value has its setting.
	Remedy diagnose.Remedy
	// Classes are the causes that the question names, and Cause is the word for them.
	Classes []diagnose.Class
	Cause   string
	// Topic and Partition narrow a lookup, and From is the start of the time that it asks about.
	Topic     string    `json:",omitempty"`
	Partition *int32    `json:",omitempty"`
	From      time.Time `json:",omitzero"`
	// Together are the brokers that a restart would stop at the same time, and AllAtOnce says that all are meant.
	Together  []int32 `json:",omitempty"`
	AllAtOnce bool    `json:",omitempty"`
}

// Label puts the question in a few words.
func (q Question) Label() string {
	return strings.NewReplacer("CAUSE", q.Cause, "SETTING", q.Remedy.Setting, "REMEDY", q.Remedy.Words()).Replace(labels[q.Kind])
}

// RestartsKafka reports whether the question proposes to restart a broker or a controller.
func (q Question) RestartsKafka() bool {
	restarts := []diagnose.RemedyAction{diagnose.RemedyRestartBroker, diagnose.RemedyRestartOtherBrokers, diagnose.RemedyRestartController}
	return q.Kind == Should && slices.Contains(restarts, q.Remedy.Action)
}

// IsLookup reports whether a question of this kind is answered from what Kafka shows, without a diagnosis.
func (k Kind) IsLookup() bool {
	_, found := lookupSubjects[k]
	return found
}

// Subjects lists what a lookup can be about, the likeliest first. Without one of them it is about the cluster.
func (k Kind) Subjects() []diagnose.SubjectKind { return lookupSubjects[k] }

const (
	group  = diagnose.SubjectGroup
	topic  = diagnose.SubjectTopic
	broker = diagnose.SubjectBroker
)

var lookupSubjects = map[Kind][]diagnose.SubjectKind{
	Holder: {group, topic}, Offsets: {group, topic}, LastCommit: {group}, Members: {group, topic}, Timeouts: {group}, Library: {group},
	Protocol: {group, topic}, State: {group, topic}, Coordinator: {group, broker}, Value: {group, topic, broker},
	Groups: {topic, broker}, Topics: {topic, group}, Leaders: {topic, group}, Replication: {topic, broker, group},
	BrokerList: nil, Controller: nil, Version: nil, Started: {broker}, Disks: {broker}, SafeRestart: {broker},
}

// Word is one word of a message, in lower case and without apostrophes. A name is one word, which [Named] makes.
type Word struct {
	Text string
	// Ends says that punctuation follows, and Asks that it is a question mark.
	Ends, Asks bool
	// IsPlaced says that it is known to be part of a time or of one of Kafka's terms, so that no phrase has to have it.
	IsPlaced bool
}

// Named returns the word that stands for a name, so that a group called restart-job asks nothing.
func Named(kind diagnose.SubjectKind) string { return "named_" + string(kind) }

// Place is where a message stands.
type Place struct {
	// InThread says that it is in an incident's thread, where a single word may be a question.
	InThread bool
	// About is the kind of the subject that the message names, or else of the incident's.
	About diagnose.SubjectKind
}

// Reading is what a message asks. It is zero for "thanks".
type Reading struct {
	// Sure are the questions that account for all words of their clauses, in their order.
	Sure []Question `json:"sure,omitempty"`
	// Nearest are three that the rest may mean. They are offered, never answered. Unread is its first word that no phrase has.
	Nearest []Question `json:"nearest,omitempty"`
	Unread  string     `json:"unread,omitempty"`
	// TellsMore says that some of it is no question that is known, or tells what somebody did.
	TellsMore bool `json:"tells_more,omitempty"`
	// IsAsked says that it has the form of a question or a request.
	IsAsked bool `json:"is_asked,omitempty"`
}
