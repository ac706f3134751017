package playbooks

import "github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"

// The public names of internal/richtext, which documents the fields and methods of these types.

// Style is how a span is set.
type Style = richtext.Style

// The styles. Code spans hold names of settings, commands and values that a
// person copies.
const (
	Plain = richtext.Plain
	Bold  = richtext.Bold
	Code  = richtext.Code
)

// Span is a run of text in one style. Text may come from outside (group names,
// alert labels): a renderer escapes every span, so nothing in it is markup.
type Span = richtext.Span

// Rich is a line or paragraph of spans.
type Rich = richtext.Rich

// Message is what is to be said, independent of where: Slack and the terminal
// render the same value.
type Message = richtext.Message

// Detail is a titled list of lines, or one line that begins with its title.
type Detail = richtext.Detail

// Table is a list in columns. The first column names the row.
type Table = richtext.Table

// Cell is a text, or a number with the text to show for it. A column of numbers is sorted
// by them.
type Cell = richtext.Cell

// Action names what a button does.
type Action = richtext.Action

// The actions.
const (
	ActionDone        = richtext.ActionDone
	ActionLookAgain   = richtext.ActionLookAgain
	ActionAcknowledge = richtext.ActionAcknowledge
	ActionRelease     = richtext.ActionRelease
	// ActionMore tells one person more, and on request everything that is known.
	ActionMore = richtext.ActionMore
	// ActionShare posts a private answer into the channel.
	ActionShare = richtext.ActionShare
	// ActionChoose asks again about one of several names. It may stand there several times.
	ActionChoose = richtext.ActionChoose
	// ActionFiles puts the full lists and the evidence into the thread. It is behind More.
	ActionFiles = richtext.ActionFiles
	// ActionSilence and ActionWrongVerdict open a form. They are behind More, and Silence on a card with room.
	ActionSilence      = richtext.ActionSilence
	ActionWrongVerdict = richtext.ActionWrongVerdict
	// ActionPostmortem puts the postmortem into the thread. It is behind More.
	ActionPostmortem = richtext.ActionPostmortem
	// ActionJob asks how often the card's group runs. It is behind More, and on the card of a group that may be a job.
	ActionJob = richtext.ActionJob
	// ActionCommand proposes, confirms or undoes a typed command. It may stand there several times.
	ActionCommand = richtext.ActionCommand
	// ActionYes and ActionNo answer the question of the card's step, to which ActionDone says "can't tell".
	// ActionWithdraw takes the last answer back.
	ActionYes      = richtext.ActionYes
	ActionNo       = richtext.ActionNo
	ActionWithdraw = richtext.ActionWithdraw
	// ActionChoice answers it with one of the step's choices. It may stand there several times.
	ActionChoice = richtext.ActionChoice
	// ActionSkip passes over the card's step.
	ActionSkip = richtext.ActionSkip
	// ActionPasteLog opens a form for log lines, and ActionExpected one for planned work, a job, a retired group or a
	// false alarm.
	ActionPasteLog = richtext.ActionPasteLog
	ActionExpected = richtext.ActionExpected
)

// Button is one button. Value is an opaque id; state stays on the server.
type Button = richtext.Button

// StepView is a playbook step ready to be shown.
type StepView = richtext.StepView

// Safety says what a step touches.
type Safety = richtext.Safety

// The safety levels, from harmless to disturbing.
const (
	Look         = richtext.Look
	ChangeClient = richtext.ChangeClient
	ChangeBroker = richtext.ChangeBroker
	Restart      = richtext.Restart
)

// Step is one step of a playbook with its values filled in. Its JSON form is
// the `next_step` of the public contract.
type Step = richtext.Step

// Question is what a check asks in place of Done.
type Question = richtext.Question

// Choice is one of several answers to a step's question.
type Choice = richtext.Choice

// Clean makes a text from outside fit for one line: control and direction
// characters become spaces, runs of spaces one, and what is longer than n
// characters is cut with a mark.
func Clean(s string, n int) string { return richtext.Clean(s, n) }

// Somebody names a person.
func Somebody(name, id string) Span { return richtext.Somebody(name, id) }

// T is a shorthand for a line of plain text.
func T(text string) Rich { return richtext.T(text) }

// AddParagraph puts a further text behind a summary: on a line of its own if either has the labelled lines of a card
// about a group, and else as the next sentence.
func AddParagraph(summary, further Rich) Rich { return richtext.AddParagraph(summary, further) }

// Parted splits a text at the times in it, and writes them to the minute. It is for texts that other packages build:
// the messages of this one have their times split already.
func Parted(text string) Rich { return richtext.Parted(text) }

// Count writes "1 group" or "1,310 groups".
func Count(n int, noun string) string { return richtext.Count(n, noun) }
