package playbooks

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// The answers to what people ask in an incident's thread. Each is short: they have read
// the card.

// Bounds of an answer.
const (
	maxAnswered = 5
	maxHappened = 8
)

// Reasons answers "why?": what carries the verdict, and what speaks against the others.
func Reasons(v View) Message {
	f := primary(v)
	if f.Class == "" {
		return unknownYet(v)
	}
	var out details
	out.list(TitleWhy, first(maxAnswered, evidence(f.Citations)))
	out.list(alternativesLabel(f), first(maxAnswered, alternativeLines(f)))
	out.list(titleWhyNot, plainLines(first(maxAnswered, against(*v.Diagnosis, f))))
	out.line(titleUnseen, unseen(*v.Diagnosis, f))
	return answered(v, TitleWhy+", "+inSentence(f)+".", out)
}

// Affected answers "who else?". explained are subjects that the incident took in besides,
// such as "group orders".
func Affected(v View, explained []string) Message {
	f := primary(v)
	if f.Class == "" && len(explained) == 0 {
		return unknownYet(v)
	}
	others := map[subjects.Kind][]string{}
	add := func(kind subjects.Kind, names ...string) {
		for _, name := range names {
			if name != "" && string(kind)+" "+name != about(v, f) && !slices.Contains(others[kind], name) {
				others[kind] = append(others[kind], name)
			}
		}
	}
	for _, t := range f.Touched {
		explained = append(explained, t.Subject)
	}
	for _, subject := range explained {
		s := subjects.Parse(subject)
		add(s.Kind, s.Name)
	}
	var lag diagnose.Blast
	if v.Diagnosis != nil {
		lag = v.Diagnosis.Blast
		add(subjects.Group, lag.Groups...)
		add(subjects.Topic, lag.Topics...)
	}
	var lines []Rich
	for _, kind := range []subjects.Kind{subjects.Broker, subjects.Group, subjects.Topic, subjects.Instance} {
		switch all := others[kind]; len(all) {
		case 0:
		case 1:
			lines = append(lines, T(string(kind)+" "+names(all)))
		default:
			lines = append(lines, T(Count(len(all), string(kind))+": "+names(all)))
		}
	}
	lag.Groups, lag.Topics = nil, nil
	lines = append(lines, blast(lag)...)
	if len(lines) == 0 {
		return Remark(v, "Nobody else, as far as I can see.")
	}
	return answered(v, "Also affected: "+lines[0].String(), details{{Title: "Also affected", Lines: lines}})
}

// Now answers "what now?": the next step with what to copy for it.
func Now(v View) Message {
	s := shownStep(v)
	switch {
	case primary(v).Class == "":
		return unknownYet(v)
	case s == nil && len(v.StepsDone) > 0:
		return Remark(v, "Nothing more to do: all steps are done.")
	case s == nil:
		return Remark(v, "Nothing to do.")
	}
	m := Message{Avoid: avoid(v, primary(v))}
	m.Next, m.Command = next(*s)
	m.Text = Clean("Next: "+sentence(m.Next.String()), maxOneLine)
	var out details
	out.line("Then see whether it worked:", s.Verify)
	m.Details = out
	return m.at(v.now())
}

// Standing answers "status": the card without its step.
func Standing(v View) Message {
	m := Root(v)
	m.Next, m.Command, m.Avoid, m.Buttons = nil, "", nil, nil
	m.Text = oneLine(v, m)
	return m
}

// Happened answers "what changed?": the newest lines of what has happened, oldest first.
func Happened(v View, lines []Rich) Message {
	if len(lines) == 0 {
		return Remark(v, "Nothing since it began.")
	}
	title := "Since it began"
	if more := len(lines) - maxHappened; more > 0 {
		lines, title = lines[more:], fmt.Sprintf("The last %d things that happened", maxHappened)
	}
	return answered(v, title+": "+lines[len(lines)-1].String(), details{{Title: title, Lines: lines}})
}

func answered(v View, text string, ds details) Message {
	return Message{Text: Clean(text, maxOneLine), Details: ds}.at(v.now())
}

func unknownYet(v View) Message {
	if v.Trouble != "" {
		return Remark(v, "I don't know: "+v.Trouble)
	}
	return Remark(v, "I don't know yet. I'm still looking.")
}

func plainLines(in []string) []Rich {
	var out []Rich
	for _, s := range in {
		out = append(out, T(say.Upper(s)))
	}
	return out
}
