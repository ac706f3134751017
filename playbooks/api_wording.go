package playbooks

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/ask/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/internal/wording"
)

// The public names of internal/wording, which documents the fields and methods of these types.

// Background is what an incident holds beyond its card.
type Background = wording.Background

// ClosedAs is how somebody closed a card.
type ClosedAs = wording.ClosedAs

// Closure is the command that closed a card; zero for a card that nobody has closed.
type Closure = wording.Closure

// Losses are what was measured of a group's members, whichever cause leads its card.
type Losses = wording.Losses

// AwayConsumer is a lost consumer that its group is still short of.
type AwayConsumer = wording.AwayConsumer

// Course is what a card knows of an incident over time, which no single diagnosis tells.
type Course = wording.Course

// Figures are what one check has measured of a group.
type Figures = wording.Figures

// StoppedGroup is one group of a common outage.
type StoppedGroup = wording.StoppedGroup

// Shared is what all groups of a common outage have in common; "" where they don't.
type Shared = wording.Shared

// Fix is an advised setting that was read to have changed, or the end of a loop of evictions.
type Fix = wording.Fix

// Harm is what a cause did to records, each in a sentence that holds when all is over, ""
// where its finding says nothing of it. Late are also those that nobody could read or write
// for a while.
type Harm = wording.Harm

// OpenIncident is an incident as its card shows it.
type OpenIncident = wording.OpenIncident

// Situation is what an incident knows beyond the diagnosis whose steps its card shows. It is zero for a diagnosis that
// stands alone.
type Situation = wording.Situation

// Present is what the latest check measured.
type Present = wording.Present

// StepResult is what was seen after a step that somebody did.
type StepResult = wording.StepResult

// TitleWhy heads the reasons in the first reply.
const TitleWhy = wording.TitleWhy

// Phase is where an incident stands, as a card shows it.
type Phase = wording.Phase

// The phases.
const (
	PhaseLooking  = wording.PhaseLooking
	PhaseFiring   = wording.PhaseFiring
	PhasePartly   = wording.PhasePartly
	PhaseResolved = wording.PhaseResolved
	PhaseUnknown  = wording.PhaseUnknown
)

// AlertLine is one alert of an incident, as it came (bounded by the receiver).
type AlertLine = wording.AlertLine

// View is everything a card shows about one incident or one question.
type View = wording.View

// Answer is the private answer to /kafka-diagnose and a mention, and what the
// terminal prints: the card's content and the thread's in one message.
func Answer(v View) Message { return wording.Answer(v) }

// Replies answers the questions of one message in a thread, each in a line of its own.
func Replies(v View, b Background, questions []question.Question) Message {
	return wording.Replies(v, b, questions, readFacts)
}

// Root builds the card of an incident for somebody who was just woken up: what is
// true, whether to get up, what it means, and the one thing to do. The reasons are in the
// thread. Without a diagnosis it says that the bot is looking, or why it can't.
func Root(v View) Message { return wording.Root(v) }

// JustBefore lists the changes that belong to a diagnosis's trouble. began is when its incident did, or zero.
func JustBefore(d diagnose.Diagnosis, began time.Time) []diagnose.Change {
	return wording.JustBefore(d, began)
}

// ChangeLine is an answer's line on changes: those just before its trouble or, without trouble, those of the last hour.
func ChangeLine(d diagnose.Diagnosis) Rich { return wording.ChangeLine(d) }

// ClosedReply says who closed the card, or took one group off it, and what would open it again.
func ClosedReply(v View, c Closure) Message { return wording.ClosedReply(v, c) }

// TellChange words a change with its time, for the middle of a sentence.
func TellChange(c diagnose.Change) Rich { return wording.TellChange(c) }

// ChangesAnswer answers "what changed?" about a subject, such as "group orders", over a span.
func ChangesAnswer(subject string, r diagnose.ChangeReport, now time.Time) Message {
	return wording.ChangesAnswer(subject, r, now)
}

// DescribeComparisons says what a report has compared since when, and what it hasn't.
func DescribeComparisons(r diagnose.ChangeReport) (compared, unread Rich) {
	return wording.DescribeComparisons(r)
}

// ReadingWords names the section of a blind spot for people.
func ReadingWords(b diagnose.BlindSpot) string { return wording.ReadingWords(b) }

// BlindWords says how its reading ended. One that was read is a blind spot because
// it does not tell.
func BlindWords(b diagnose.BlindSpot) string { return wording.BlindWords(b) }

// HarmOf words a finding's impact.
func HarmOf(f diagnose.Finding) Harm { return wording.HarmOf(f) }

// More is what the button of that name shows: the buttons, the next step in full, the later ones by
// their titles, and the causes that were ruled out nearest to the verdict. [Full] has the rest.
func More(v View) Message { return wording.More(v) }

// Full is everything that is known of an incident or an answer, for whoever asks for
// more: all that was read and ruled out, and all steps with their sums.
func Full(v View) Message { return wording.Full(v) }

// NewOpenIncident reads an incident off its card, so that the two can't disagree.
func NewOpenIncident(v View) OpenIncident { return wording.NewOpenIncident(v) }

// PartitionLines says how far a group is in each partition, as in
// "pay-0: lag 2,832 (24 min), +118/min · stuck since 11:02 · consumer pay-1".
func PartitionLines(ls []diagnose.PartitionLine) []Rich { return wording.PartitionLines(ls) }

// ChangeReply is the reply in the thread when the verdict changed: what is true now, what to do,
// and which observations made the difference.
func ChangeReply(v View, was, now diagnose.Diagnosis) Message {
	return wording.ChangeReply(v, was, now)
}

// CallReply is the mention of those who have to act now.
func CallReply(v View) Message { return wording.CallReply(v) }

// OverrunReply is the mention for trouble that has outlasted its planned work.
func OverrunReply(v View) Message { return wording.OverrunReply(v) }

// LogReply says what somebody's log has done to the cause. It gets no credit for a cause that doesn't rest on it.
func LogReply(v View, by string, was diagnose.Diagnosis) Message {
	return wording.LogReply(v, by, was)
}

// BackReply says that the trouble is back, and as what.
func BackReply(v View) Message { return wording.BackReply(v) }

// FixedReply says that the advised change was made, and that the trouble has stayed away since.
func FixedReply(v View) Message { return wording.FixedReply(v) }

// EndReply is the one short reply when an incident ends, or when nobody can
// tell whether it has.
func EndReply(v View) Message { return wording.EndReply(v) }

// Note is a short reply about an incident.
func Note(v View, title, sentence string) Message { return wording.Note(v, title, sentence) }

// Remark is one sentence in a thread, without a heading.
func Remark(v View, sentence string) Message { return wording.Remark(v, sentence) }

// StepReply reports a step and what was measured after it, and what is next if the trouble goes on. It never says that
// the step caused the result: something else may have.
func StepReply(v View, r StepResult) Message { return wording.StepReply(v, r) }

// Thread builds the first reply under a card: why the verdict is what it is, why it
// isn't what looks most like it, and what couldn't be seen. [Full] has the rest.
// Where that would only repeat the card, it returns the zero Message, which is not to be sent.
func Thread(v View) Message { return wording.Thread(v) }

// Marked is a headline with its urgency.
func Marked(u diagnose.Urgency, headline string) Rich { return wording.Marked(u, headline) }

// Urgency is what the finding asks of the reader. Diagnoses that were stored by an
// older version have only that of their class.
func Urgency(f diagnose.Finding) diagnose.Urgency { return wording.Urgency(f) }

// readFacts is the [wording.FactReader] of all answers.
func readFacts(d diagnose.Diagnosis) map[string]value { return factsOf(d) }
