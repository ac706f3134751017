package richtext

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Style is how a span is set.
type Style string

// The styles. Code spans hold names of settings, commands and values that a
// person copies.
const (
	Plain Style = ""
	Bold  Style = "bold"
	Code  Style = "code"
)

// Span is a run of text in one style. Text may come from outside (group names,
// alert labels): a renderer escapes every span, so nothing in it is markup.
type Span struct {
	Text  string `json:"text"`
	Style Style  `json:"style,omitempty"`
	// URL makes the span a link; only http and https pass a renderer.
	URL string `json:"url,omitempty"`
	// Time makes the span a moment that a renderer may show in the reader's
	// own time zone; Text is the fall-back in UTC.
	Time time.Time `json:"time,omitzero"`
	// Person makes the span somebody's name in Slack, by their id; Text is the name
	// everywhere else. Never set it from what an alert says: it can notify.
	Person string `json:"person,omitempty"`
}

// Somebody names a person.
func Somebody(name, id string) Span { return Span{Text: Clean(name, MaxName), Person: id} }

// Rich is a line or paragraph of spans.
type Rich []Span

// String returns the text without styles.
func (r Rich) String() string {
	var b strings.Builder
	for _, s := range r {
		b.WriteString(s.Text)
	}
	return b.String()
}

// T is a shorthand for a line of plain text.
func T(text string) Rich { return Rich{{Text: text}} }

// Message is what is to be said, independent of where: Slack and the terminal
// render the same value.
type Message struct {
	// Text is the whole message in one line, verdict first. It is what
	// notifications and screen readers get.
	Text string `json:"text"`

	// Title is the headline with its urgency. Subject is the small line under it:
	// cluster, alert and since when.
	Title   Rich `json:"title,omitempty"`
	Subject Rich `json:"subject,omitempty"`
	// Summary is what it means for the reader. About a group it has up to three [Rich.Lines], which begin with Why, Now
	// and So far. Also names what else was found.
	Summary Rich `json:"summary,omitempty"`
	Also    Rich `json:"also,omitempty"`
	// Unexplained names the firing alerts that nothing on a card explains. It stays below a user's own layout.
	Unexplained Rich `json:"unexplained,omitempty"`
	// Before names what changed just before the trouble.
	Before Rich `json:"before,omitempty"`
	// Calls are people and user groups that the message is to reach, by Slack's ids.
	Calls []string `json:"calls,omitempty"`

	// Next is the one thing to do, in a sentence. Command is what to copy for it
	// where the sentence can't hold it.
	Next    Rich   `json:"next,omitempty"`
	Command string `json:"command,omitempty"`
	// Step is the playbook's step that Next tells. It is nil where Next says something else, such as to wait.
	Step *Step `json:"-"`
	// Diff is the change that Next asks for. Command repeats its added settings, so show [Message.Snippets].
	Diff string `json:"diff,omitempty"`
	// Avoid is the popular wrong fix.
	Avoid Rich `json:"avoid,omitempty"`
	// Outcomes say what to do after each answer to the question in Next, where no buttons take the answer.
	Outcomes []Rich `json:"outcomes,omitempty"`

	// Own are the lines of a user's own layout. They replace all of the above but Command and Diff;
	// a renderer that can't show them shows the usual card.
	Own []Rich `json:"own,omitempty"`
	// Details are titled lists for the thread and the terminal.
	Details []Detail `json:"details,omitempty"`
	// Footer is small print: the class, and who is on it.
	Footer []Rich `json:"footer,omitempty"`

	// Buttons follow the incident's state.
	Buttons []Button `json:"buttons,omitempty"`
	// ButtonsFirst puts them under the title, where the details are long.
	ButtonsFirst bool `json:"buttons_first,omitempty"`
}

// Detail is a titled list of lines, or one line that begins with its title.
type Detail struct {
	Title string `json:"title"`
	Text  Rich   `json:"text,omitempty"`
	Lines []Rich `json:"lines"`
	// Table and Chart say the same as Lines or Text, for whoever can show them.
	Table *Table          `json:"table,omitempty"`
	Chart *diagnose.Chart `json:"chart,omitempty"`
}

// Table is a list in columns. The first column names the row.
type Table struct {
	Columns []string `json:"columns"`
	Rows    [][]Cell `json:"rows"`
}

// Cell is a text, or a number with the text to show for it. A column of numbers is sorted
// by them.
type Cell struct {
	Text   string   `json:"text"`
	Number *float64 `json:"number,omitempty"`
}

// Action names what a button does.
type Action string

// The actions.
const (
	ActionDone        Action = "step_done"
	ActionCheckAgain  Action = "look_again"
	ActionAcknowledge Action = "acknowledge"
	ActionRelease     Action = "release"
	// ActionMore tells one person more, and on request everything that is known.
	ActionMore Action = "more"
	// ActionShare posts a private answer into the channel.
	ActionShare Action = "share"
	// ActionChoose asks again about one of several names. It may stand there several times.
	ActionChoose Action = "choose"
	// ActionFiles puts the full lists and the evidence into the thread. It is behind More.
	ActionFiles Action = "files"
	// ActionSilence and ActionWrongVerdict open a form. They are behind More, and Silence on a card with room.
	ActionSilence      Action = "silence"
	ActionWrongVerdict Action = "wrong_verdict"
	// ActionPostmortem puts the postmortem into the thread. It is behind More.
	ActionPostmortem Action = "postmortem"
	// ActionJob asks how often the card's group runs. It is behind More, and on the card of a group that may be a job.
	ActionJob Action = "job"
	// ActionCommand proposes, confirms or undoes a typed command. It may stand there several times.
	ActionCommand Action = "order"
	// ActionYes and ActionNo answer the question of the card's step, to which ActionDone says "can't tell".
	// ActionWithdraw takes the last answer back.
	ActionYes      Action = "step_yes"
	ActionNo       Action = "step_no"
	ActionWithdraw Action = "answer_withdrawn"
	// ActionChoice answers it with one of the step's choices. It may stand there several times.
	ActionChoice Action = "step_choice"
	// ActionSkip passes over the card's step.
	ActionSkip Action = "step_skipped"
	// ActionPasteLog opens a form for log lines, and ActionExpected one for planned work, a job, a retired group or a
	// false alarm.
	ActionPasteLog Action = "paste_log"
	ActionExpected Action = "expected"
	// ActionWait says whether a group's wait is expected.
	ActionWait Action = "wait"
)

// Button is one button. Value is an opaque id; state stays on the server.
type Button struct {
	Action  Action `json:"action"`
	Label   string `json:"label"`
	Value   string `json:"value"`
	Primary bool   `json:"primary,omitempty"`
	// Describe is a longer label for screen readers.
	Describe string `json:"describe,omitempty"`
	// NewRow puts it first in a row of its own.
	NewRow bool `json:"new_row,omitempty"`
}
