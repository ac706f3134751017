package playbooks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// repeatCard is a later reply: what the card says now, behind a word on why it is said again. Slack
// doesn't notify on edits, so a reply is what people see, and it has to stand alone.
func repeatCard(v View, why string) Message {
	card := buildCard(v)
	headline, urgency := splitTitle(card.Title)
	return Message{
		Title: urgency.putAfter(why + ": " + headline.String()), Subject: card.Subject, Summary: card.Summary,
		Next: card.Next, Command: card.Command, Avoid: card.Avoid,
	}
}

// ChangeReply is the reply in the thread when the verdict changed: what is true now, what to do,
// and which observations made the difference.
func ChangeReply(v View, was, now diagnose.Diagnosis) Message {
	a := was.Primary()
	b := now.Primary()
	if primary(v).Class != b.Class { // they are another verdict's
		v.Step = nil
		v.Urgency = ""
	}

	v.Diagnosis = &now
	m := repeatCard(v, describeVerdictChange(a, b))
	if !haveDifferentSubjects(a, b) {
		var out details
		out.addList("What is new", listNewCitations(a, b))
		m.Details = out
	}

	return finishReply(m, v)
}

func describeVerdictChange(was, now diagnose.Finding) string {
	if was.Class == now.Class && !haveDifferentSubjects(was, now) && was.Confidence != now.Confidence && was.Urgency == now.Urgency {
		return say.Upper(describeConfidence(now))
	}
	return "Update"
}

// CallReply is the mention of those who have to act now.
func CallReply(v View) Message {
	m := repeatCard(v, marks[diagnose.ActNow].words)
	m.Title, m.Footer = m.Title[:1], []Rich{T("Press Acknowledge on the card above if you are on it.")}
	return finishReply(m, v)
}

// OverrunReply is the mention for trouble that has outlasted its planned work.
func OverrunReply(v View) Message { return finishReply(repeatCard(v, "The planned work is over"), v) }

// LogReply says that somebody's log has changed or confirmed the cause.
func LogReply(v View, by string, was diagnose.Diagnosis) Message {
	does := "'s log confirms it"
	if was.Primary().Class != primary(v).Class {
		does = "'s log shows another cause"
	}
	return finishReply(repeatCard(v, Clean(by, maxLabel)+does), v)
}

// BackReply says that the trouble is back, and as what.
func BackReply(v View) Message { return finishReply(repeatCard(v, "It is back"), v) }

// Note is a short reply about an incident.
func Note(v View, title, sentence string) Message {
	return finishReply(Message{Title: bold(title), Subject: describeReplySubject(v), Summary: T(sentence)}, v)
}

// describeReplySubject is the small line of a reply whose title doesn't say what it is about.
func describeReplySubject(v View) Rich {
	return buildContextLine(v, diagnose.Finding{Subject: primary(v).Subject})
}

// Remark is one sentence in a thread, without a heading.
func Remark(v View, sentence string) Message {
	return Message{Text: Clean(sentence, maxOneLine), Summary: T(Clean(sentence, maxOneLine))}.withTimes(v.now())
}

// finishReply gives a reply its one line of text and its moments.
func finishReply(m Message, v View) Message {
	text := fmt.Sprintf("%s: %s. %s", openNotification(v, m.Title, m.Title.String()), withCommas(buildContextLine(View{Target: v.Target, Alerts: v.Alerts}, primary(v))), m.Summary)
	if len(m.Next) > 0 {
		text += " Next: " + m.Next.String()
	}
	m.Text = Clean(text, maxOneLine)
	return m.withTimes(v.now())
}

// haveDifferentSubjects says that two verdicts are about different subjects: the second does not
// replace the first.
func haveDifferentSubjects(a, b diagnose.Finding) bool {
	return a.Subject != b.Subject && a.Class.Decides() && b.Class.Decides()
}

// maxNewCitations bounds a reply that is meant to be short.
const maxNewCitations = 2

// listNewCitations lists the strongest observations that the verdict before didn't rest on.
func listNewCitations(was, now diagnose.Finding) []Rich {
	fresh := slices.DeleteFunc(slices.Clone(now.Citations), func(c diagnose.Citation) bool {
		return slices.ContainsFunc(was.Citations, func(old diagnose.Citation) bool { return old.Path == c.Path })
	})
	return citationLines(first(maxNewCitations, fresh))
}

// EndReply is the one short reply when an incident ends, or when nobody can
// tell whether it has.
func EndReply(v View) Message {
	if v.Phase == PhaseUnknown {
		return Note(v, "No news", "Alertmanager hasn't said anything about this alert for longer than usual. I can't tell whether it is over.")
	}

	if v.Course.Ailed {
		m := repeatCard(v, "Over")
		m.Title = m.Title[:1]
		return finishReply(m, v)
	}

	return Note(v, "Over", describeAlertEnd(v, primary(v)))
}

// StillReply says that a look after the end has found the cause again.
//
// Deprecated: an incident stays open while its trouble lasts.
func StillReply(v View) Message {
	words := "The alert has ended, and I still see it: " + headlineInSentence(primary(v)) + "."
	if s := shownStep(v); s != nil {
		words += " Next: " + asSentence(say.Lower(s.Title))
	}
	return Note(v, "Its cause is still there", words)
}

func describeAlertEnd(v View, f diagnose.Finding) string {
	var b strings.Builder
	b.WriteString("The alert has ended")
	if !v.Since.IsZero() && v.EndedAt.After(v.Since) {
		b.WriteString(" after " + seconds(v.EndedAt.Sub(v.Since).Seconds()))
	}

	b.WriteString(".")
	if f.Class == "" {
		return b.String() + " I never found out why it fired."
	}

	if !f.Class.Decides() {
		return b.String() + " What caused it isn't clear."
	}
	if Urgency(f) == diagnose.NothingToDo {
		b.WriteString(" Nothing to do.")
	}

	return b.String()
}
