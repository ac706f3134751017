package playbooks

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// ChangeReply is the reply in the thread when the verdict changed: what is true now,
// and which observations made the difference. Slack does not notify on edits, so
// this is what people see.
func ChangeReply(v View, was, now diagnose.Diagnosis) Message {
	a, b := was.Primary(), now.Primary()
	v.Diagnosis = &now
	m := Message{Title: bold(changeWords(a, b)), Subject: context(v, b), Summary: summary(b)}
	if lines := difference(a, b); len(lines) > 0 && !apart(a, b) {
		m.Details = []Detail{{Title: "What changed in the evidence", Lines: lines}}
	}
	return replied(m, v)
}

func changeWords(was, now diagnose.Finding) string {
	switch _, measured := now.Fact("sign"); {
	case now.Class == diagnose.Undecided && !measured:
		return "Unclear again"
	case was.Class == now.Class && !apart(was, now) && was.Confidence != now.Confidence:
		return say.Upper(sure(now)) + ": " + inSentence(now)
	case !now.Class.Decides():
		return Clean(now.Headline, maxHeadline)
	default:
		return "Now: " + inSentence(now)
	}
}

// Note is a short reply about an incident.
func Note(v View, title, sentence string) Message {
	return replied(Message{Title: bold(title), Subject: context(v, primary(v)), Summary: T(sentence)}, v)
}

// Remark is one sentence in a thread, without a heading.
func Remark(v View, sentence string) Message {
	return Message{Text: Clean(sentence, maxOneLine), Summary: T(Clean(sentence, maxOneLine))}.at(v.now())
}

// replied gives a reply its one line of text and its moments.
func replied(m Message, v View) Message {
	m.Text = Clean(fmt.Sprintf("%s: %s. %s", m.Title, commas(context(View{Target: v.Target, Alerts: v.Alerts}, primary(v))), m.Summary), maxOneLine)
	return m.at(v.now())
}

// apart says that two verdicts are about different subjects: the second does not
// replace the first.
func apart(a, b diagnose.Finding) bool {
	return a.Subject != b.Subject && a.Class.Decides() && b.Class.Decides()
}

// changesShown bounds a reply that is meant to be short.
const changesShown = 4

// difference lists observations that are new or read differently now, and what
// is no longer seen.
func difference(a, b diagnose.Finding) []Rich {
	before := map[string]string{}
	for _, c := range a.Citations {
		before[c.Path] = c.Value
	}
	var out []Rich
	now := map[string]bool{}
	for _, c := range b.Citations {
		now[c.Path] = true
		old, seen := before[c.Path]
		if seen && old == c.Value {
			continue
		}
		line := citation(c)
		if seen {
			line = append(line, Span{Text: " (was: " + Clean(old, maxLine) + ")"})
		}
		out = append(out, line)
	}
	for _, c := range a.Citations {
		if a.Class != b.Class && !now[c.Path] {
			out = append(out, T("before: "+Clean(c.Value, maxLine)))
		}
	}
	if len(out) > changesShown {
		out = append(out[:changesShown:changesShown], T(fmt.Sprintf("+%d more", len(out)-changesShown)))
	}
	return out
}

// EndReply is the one short reply when an incident ends, or when nobody can
// tell whether it has.
func EndReply(v View) Message {
	if v.Phase == PhaseUnknown {
		return Note(v, "No news", "Alertmanager hasn't said anything about this alert for longer than usual. I can't tell whether it is over.")
	}
	if v.Course.Ailed {
		card := root(v)
		return replied(Message{Title: append(bold("Over: "), card.Title[1])}, v)
	}
	return Note(v, "Over", endSentence(v, primary(v)))
}

// StillReply says that a look after the end has found the cause again.
//
// Deprecated: an incident stays open while its trouble lasts.
func StillReply(v View) Message {
	words := "The alert has ended, and I still see it: " + inSentence(primary(v)) + "."
	if s := shownStep(v); s != nil {
		words += " Next: " + sentence(say.Lower(s.Title))
	}
	return Note(v, "Its cause is still there", words)
}

func endSentence(v View, f diagnose.Finding) string {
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

// VerifiedReply says whether a step that somebody did was seen to work. before and now are
// observations; now is empty when nothing is left of the trouble.
func VerifiedReply(v View, title string, worked bool, before, now string) Message {
	words := sentence(title)
	switch {
	case worked && now == "":
		words += " I don't see the problem any more."
	case before != "" && now != "":
		words += " Before: " + sentence(before) + " Now: " + sentence(now)
	}
	if worked {
		return Note(v, "Fixed", words)
	}
	return Note(v, "No change so far", words)
}
