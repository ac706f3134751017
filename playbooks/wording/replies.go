package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The replies that the bot posts into an incident's thread when something has changed.

// repeatCard starts a reply with what the card says now, behind a few words on why it is said again. Slack
// doesn't notify on edits, so a reply is what people see, and it has to stand alone.
func repeatCard(view View, occasion string) richtext.Message {
	card := BuildCard(view)
	headline, urgency := splitTitle(card.Title)

	return richtext.Message{
		Title:   urgency.putAfter(occasion + ": " + headline.String()),
		Subject: card.Subject,
		Summary: card.Summary,
		Next:    card.Next,
		Command: card.Command,
		Diff:    card.Diff,
		Avoid:   card.Avoid,
	}
}

// finishReply gives a reply its notification, and formats its times.
func finishReply(message richtext.Message, view View) richtext.Message {
	opening := openNotification(view, message.Title, message.Title.String())
	text := fmt.Sprintf("%s: %s. %s", opening, describeContext(view), pickForNotification(message.Summary))
	if len(message.Next) > 0 {
		text += " Next: " + message.Next.String()
	}

	message.Text = richtext.Clean(text, richtext.MaxOneLine)
	return richtext.WithTimes(message, view.now())
}

// ChangeReply is the reply in the thread when the verdict changed: what is true now, what to do,
// and which observations made the difference.
func ChangeReply(v View, was, now diagnose.Diagnosis) richtext.Message {
	previous := was.Primary()
	current := now.Primary()

	if primary(v).Class != current.Class { // the view's step and urgency belong to another verdict
		v.Step = nil
		v.Urgency = ""
	}
	v.Diagnosis = &now

	message := repeatCard(v, describeVerdictChange(previous, current))
	if !haveDifferentSubjects(previous, current) {
		var sections details
		sections.addList("What is new", listNewCitations(previous, current))
		message.Details = sections
	}

	return finishReply(message, v)
}

// describeVerdictChange returns the new confidence if only that has changed, and else "Update".
func describeVerdictChange(previous, current diagnose.Finding) string {
	isSameVerdict := previous.Class == current.Class && !haveDifferentSubjects(previous, current)
	if isSameVerdict && previous.Urgency == current.Urgency && previous.Confidence != current.Confidence {
		return say.Upper(describeConfidence(current))
	}

	return "Update"
}

// haveDifferentSubjects reports whether two verdicts name causes for different subjects, so that the second doesn't
// replace the first.
func haveDifferentSubjects(a, b diagnose.Finding) bool {
	return a.Subject != b.Subject && a.Class.Decides() && b.Class.Decides()
}

// maxNewCitations keeps the reply about a changed verdict short.
const maxNewCitations = 2

// listNewCitations lists the strongest observations that the previous verdict didn't rest on.
func listNewCitations(previous, current diagnose.Finding) []richtext.Rich {
	wasCited := func(citation diagnose.Citation) bool {
		return slices.ContainsFunc(previous.Citations, func(old diagnose.Citation) bool { return old.Path == citation.Path })
	}

	fresh := richtext.Without(current.Citations, wasCited)
	return citationLines(richtext.First(maxNewCitations, fresh))
}

// CallReply is the mention of those who have to act now.
func CallReply(v View) richtext.Message {
	v.isMention = true
	message := repeatCard(v, marks[diagnose.ActNow].words)
	message.Title = message.Title[:1] // it begins with the urgency, which needn't follow as well
	message.Footer = []richtext.Rich{richtext.T("Press Acknowledge on the card above if you are on it.")}

	return finishReply(message, v)
}

// OverrunReply is the mention for trouble that has outlasted its planned work.
func OverrunReply(v View) richtext.Message {
	v.isMention = true
	return finishReply(repeatCard(v, "The planned work is over"), v)
}

// LogReply says what somebody's log has done to the cause. It gets no credit for a cause that doesn't rest on it.
func LogReply(v View, by string, was diagnose.Diagnosis) richtext.Message {
	finding := primary(v)
	citesLog := slices.ContainsFunc(finding.Citations, func(c diagnose.Citation) bool { return strings.HasPrefix(c.Path, "logs.") })
	hasChanged := was.Primary().Class != finding.Class
	isOpen := len(finding.Alternatives) > 0

	var effect string

	switch {
	case !citesLog:
		effect = "'s log doesn't decide it"
	case hasChanged && isOpen:
		effect = "'s log suggests another cause, but doesn't decide it"
	case hasChanged:
		effect = "'s log shows another cause"
	case isOpen:
		effect = "'s log fits, but doesn't decide it"
	default:
		effect = "'s log confirms it"
	}

	occasion := richtext.Clean(by, maxLabel) + effect
	return finishReply(repeatCard(v, occasion), v)
}

// BackReply says that the trouble is back, and as what.
func BackReply(v View) richtext.Message { return finishReply(repeatCard(v, "It is back"), v) }

// FixedReply says that the advised change was made, and that the trouble has stayed away since.
func FixedReply(v View) richtext.Message {
	message := richtext.Message{
		Title:   richtext.InBold("Fixed: " + describeFixed(v.History, primary(v))),
		Summary: describeFix(v.History.Fix),
	}
	return finishReply(message, v)
}

// EndReply is the one short reply when an incident ends, or when nobody can
// tell whether it has.
func EndReply(v View) richtext.Message {
	if v.Phase == PhaseUnknown {
		return Note(v, "No news",
			"Alertmanager hasn't said anything about this alert for longer than usual. I can't tell whether it is over.")
	}

	if v.History.Stage.isMeasured() {
		message := repeatCard(v, "Over")
		message.Title = message.Title[:1] // without the urgency's words
		return finishReply(message, v)
	}

	return Note(v, "Over", describeAlertEnd(v, primary(v)))
}

// describeAlertEnd is the last word on an alert under which no trouble was measured.
func describeAlertEnd(view View, finding diagnose.Finding) string {
	ended := "The alert has ended"
	if !view.Since.IsZero() && view.EndedAt.After(view.Since) {
		ended += " after " + richtext.Seconds(view.EndedAt.Sub(view.Since).Seconds())
	}
	ended += "."

	switch {
	case finding.Class == "":
		return ended + " I never found out why it fired."
	case !finding.Class.Decides():
		return ended + " What caused it isn't clear."
	case Urgency(finding) == diagnose.NothingToDo:
		return ended + " Nothing to do."
	}

	return ended
}

// Note is a short reply about an incident.
func Note(v View, title, sentence string) richtext.Message {
	return finishReply(richtext.Message{Title: richtext.InBold(title), Subject: describeReplySubject(v), Summary: richtext.T(sentence)}, v)
}

// describeReplySubject is the small line of a reply whose title doesn't say what it is about.
func describeReplySubject(view View) richtext.Rich {
	return buildContextLine(view, diagnose.Finding{Subject: primary(view).Subject})
}

// Remark is one sentence in a thread, without a heading.
func Remark(v View, sentence string) richtext.Message {
	text := richtext.Clean(sentence, richtext.MaxOneLine)
	return richtext.WithTimes(richtext.Message{Text: text, Summary: richtext.T(text)}, v.now())
}
