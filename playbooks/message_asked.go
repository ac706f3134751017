package playbooks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// The answers to what people ask in an incident's thread. Each is short, as they have read
// the card, and begins with the direct answer.

// Bounds of an answer.
const (
	maxAnswered = 5
	maxHappened = 8
)

// Background is what an incident holds beyond its card.
type Background struct {
	// Explained are the subjects that it is about or took in, such as "group orders".
	Explained []string
	// Timeline is what has happened, oldest first. Earlier are the classes of its verdicts so far.
	Timeline []Rich
	Earlier  []diagnose.Class
	// Changes are newer than the diagnosis's, or nil.
	Changes *diagnose.ChangeReport
	// Latest is the worst sign of the last check, which may be newer than the diagnosis.
	Latest diagnose.Sign
	// Others are the other open incidents of its cluster, by subject.
	Others map[string]OpenIncident
	// Mentions says that people are mentioned when it becomes urgent, CanSilence that More offers a silence.
	Mentions, CanSilence bool
}

// reply answers one question.
type reply struct {
	// lead is the direct answer.
	lead Rich
	more details
	// withNext adds the card's step, and avoid is a Don't to go with it.
	withNext bool
	avoid    Rich
}

func saying(sentences ...string) reply {
	return reply{lead: markTerms(Clean(strings.Join(sentences, " "), maxSummary))}
}

func (r reply) andNext() reply { r.withNext = true; return r }

func (r reply) and(title string, lines []Rich) reply {
	r.more.list(title, lines)
	return r
}

// asking is one question about one incident.
type asking struct {
	question.Question
	Background
	v     View
	f     diagnose.Finding
	card  OpenIncident
	stage stage
	// hasStep is false where the card asks for nothing.
	hasStep bool
}

// answerers has, for each kind, what its answer is labelled with among several, and whether it
// can be given without a diagnosis.
var answerers = map[question.Kind]struct {
	label  string
	answer func(asking) reply
	blind  bool
}{
	question.Sleep:    {"Urgency", asking.answerSleep, true},
	question.Fixed:    {"State", asking.answerFixed, true},
	question.Since:    {"Since", asking.answerSince, true},
	question.Happened: {"So far", asking.answerHappened, true},
	question.Changed:  {"Changes", asking.answerChanged, true},
	question.Status:   {"Status", asking.answerStatus, true},
	question.Subject:  {"Others", asking.answerSubject, true},
	question.Else:     {"Others", asking.answerElse, true},
	question.Silence:  {"Silence", asking.answerSilence, true},
	question.Owner:    {"Who", asking.answerOwner, true},
	question.Notify:   {"Watching", asking.answerNotify, true},
	question.Did:      {"Done", asking.answerDid, true},
	question.Help:     {"Help", func(asking) reply { return saying("Ask me about this incident:", examples, orderExamples) }, true},
	question.Unknown:  {"", func(asking) reply { return saying("I don't know how to answer that. Try:", examples) }, true},
	question.Lost:     {"Data loss", asking.answerLost, false},
	question.Twice:    {"Processed twice", asking.answerTwice, false},
	question.Impact:   {"Impact", asking.answerImpact, false},
	question.Lag:      {"Lag", asking.answerLag, false},
	question.Until:    {"How long", asking.answerUntil, false},
	question.Recurs:   {"Recurrence", asking.answerRecurs, false},
	question.Why:      {"Cause", asking.answerWhy, false},
	question.Sure:     {"How sure", asking.answerSure, false},
	question.Side:     {"Whose side", asking.answerSide, false},
	question.Brokers:  {"Brokers", asking.answerBrokers, false},
	question.Suspect:  {"That cause", asking.answerSuspect, false},
	question.Where:    {"Where", asking.answerWhere, false},
	question.Meaning:  {"Meaning", asking.answerMeaning, false},
	question.Value:    {"Setting", asking.answerValue, false},
	question.Next:     {"To do", asking.answerNext, false},
	question.Steps:    {"Steps", asking.answerSteps, false},
	question.Avoid:    {"Avoid", asking.answerAvoid, false},
	question.Verify:   {"Check", asking.answerVerify, false},
	question.Rights:   {"Access", asking.answerRights, false},
	question.Risk:     {"Risk", asking.answerRisk, false},
	question.DoIt: {"Doing it", func(asking) reply {
		return saying("I can't: I only read, and never change or restart anything.").andNext()
	}, true},
	question.Should: {"Your idea", asking.answerShould, false},
}

const (
	examples      = "can I sleep? · is data lost? · who else? · since when? · why? · what now? · should I restart it? · is it fixed?"
	orderExamples = "Or tell me: ack · silence 1h · ignore · resolve · postmortem."
)

// Replies answers the questions of one message in a thread, each in a line of its own.
func Replies(v View, b Background, questions []question.Question) Message {
	a := asking{Background: b, v: v, f: primary(v), card: NewOpenIncident(v)}
	card := root(v)
	a.stage = a.findStage()
	a.hasStep = len(card.Next) > 0
	var m Message
	var leads details

	for _, a.Question = range questions {
		label, r := a.answer()
		if !slices.ContainsFunc(leads, func(d Detail) bool { return d.Text.String() == r.lead.String() }) {
			leads.line(label+":", r.lead)
			m.Details = append(m.Details, r.more...)
		}

		if r.withNext && a.hasStep {
			m.Next = card.Next
			m.Command = card.Command
		}

		if len(r.avoid) > 0 {
			m.Avoid = r.avoid
		}
	}

	for _, d := range leads {
		m.Text += d.Text.String() + " "
	}

	if len(m.Next) > 0 {
		m.Text += "Next: " + m.Next.String()
	}

	m.Text = Clean(m.Text, maxOneLine)
	switch len(leads) {
	case 0:
	case 1:
		m.Summary = leads[0].Text
	default: // a step is shown above all details, and belongs below the answers
		leads.line("Next:", m.Next)
		if m.Command != "" {
			leads.line("Command:", Rich{{Text: m.Command, Style: Code}})
		}

		leads.line("Careful:", m.Avoid)
		m = Message{Text: m.Text, Details: append(leads, m.Details...)}
	}

	return m.at(v.now())
}

func (a asking) answer() (label string, r reply) {
	// What is known of this incident doesn't hold for another group or topic.
	if a.About.Kind != subjects.Broker && a.About.Name != "" && !a.isOwn(a.About) && a.Kind != question.Subject {
		switch r = a.answerSubject(); a.Kind {
		case question.Should: // its status would read as advice
			r = askByName(a.About)
		case question.Next, question.Steps:
			if slices.Contains(a.v.Course.listGroupNames(), Clean(a.About.Name, maxLine)) {
				r.lead = slices.Concat(r.lead, T(" The card's steps are for "+Clean(a.subject(), maxName)+", so "), referToCommand([]string{Clean(a.About.Name, maxLine)}))
			}
		default:
		}

		if !slices.Contains(a.v.Course.listGroupNames(), Clean(a.About.Name, maxLine)) {
			r.lead = slices.Concat(T("This thread is about "+Clean(a.subject(), maxName)+", not "+Clean(a.About.Name, maxName)+". "), r.lead)
		}

		return Clean(a.About.Name, maxName), r
	}

	how, known := answerers[a.Kind]
	if label = how.label; a.Kind == question.Should {
		label = cmp.Or(say.Upper(a.Remedy.Words()), label)
	}

	switch {
	case !known:
		return label, reply{}
	case a.f.Class == "" && !how.blind:
		return label, a.answerWithoutDiagnosis()
	}

	return label, how.answer(a)
}

func (a asking) answerWithoutDiagnosis() reply {
	switch {
	case a.v.Trouble != "":
		return saying("I don't know: I couldn't look into it.", a.v.Trouble)
	case a.v.Phase == PhaseResolved:
		return saying("I don't know: the alert ended before I found out why it fired.")
	}
	return saying("I don't know yet: I'm still checking.")
}

// confirm opens a sentence with yes or no, where the question was put so. holds answers its direct form.
func (a asking) confirm(holds bool, sentence string) string {
	switch {
	case a.Form == question.Open:
		return say.Upper(sentence)
	case holds == (a.Form == question.Direct):
		return "Yes, " + sentence
	}
	return "No, " + sentence
}

// choose gives the words with a yes or no where the question was put so, else those without.
func (a asking) choose(direct, open string) string {
	if a.Form == question.Direct {
		return direct
	}
	return open
}

// step is the card's step, if it has one.
func (a asking) step() *StepView {
	if !a.hasStep {
		return nil
	}
	return shownStep(a.v)
}

func (a asking) subject() string { return cmp.Or(about(a.v, a.f), "cluster "+a.v.Target.Cluster) }

// headline is the card's, as a sentence.
func (a asking) headline() string { return sentence(a.card.Headline) }

// Reasons answers "why?": what carries the verdict, and what speaks against the others.
func Reasons(v View) Message {
	return Replies(v, Background{}, []question.Question{{Kind: question.Why}})
}

// Affected answers "who else?". explained are subjects that the incident took in besides,
// such as "group orders".
func Affected(v View, explained []string) Message {
	return Replies(v, Background{Explained: explained}, []question.Question{{Kind: question.Else}})
}

// Now answers "what now?": the next step with what to copy for it.
func Now(v View) Message { return Replies(v, Background{}, []question.Question{{Kind: question.Next}}) }

// Standing answers "status": the card without its step.
func Standing(v View) Message {
	m := Root(v)
	m.Next = nil
	m.Command = ""
	m.Avoid = nil
	m.Buttons = nil
	m.Text = oneLine(v, m)
	return m
}

// Happened answers "what happened?": the newest lines of what has happened, oldest first.
func Happened(v View, lines []Rich) Message {
	return Replies(v, Background{Timeline: lines}, []question.Question{{Kind: question.Happened}})
}

func plainLines(in []string) []Rich {
	var out []Rich
	for _, s := range in {
		out = append(out, T(say.Upper(s)))
	}
	return out
}
