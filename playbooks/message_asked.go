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
	lead    Rich
	details details
	// withNext adds the card's step, and avoid is a Don't to go with it.
	withNext bool
	avoid    Rich
}

func replyWith(sentences ...string) reply {
	return reply{lead: markTerms(Clean(strings.Join(sentences, " "), maxSummary))}
}

func (r reply) andNext() reply { r.withNext = true; return r }

func (r reply) andList(title string, lines []Rich) reply {
	r.details.addList(title, lines)
	return r
}

// answerer is one question about one incident.
type answerer struct {
	question.Question
	Background
	view    View
	finding diagnose.Finding
	card    OpenIncident
	stage   stage
	// hasStep is false where the card asks for nothing.
	hasStep bool
}

// answersByKind has, for each kind, what its answer is labelled with among several, and whether it
// can be given without a diagnosis.
var answersByKind = map[question.Kind]struct {
	label  string
	answer func(answerer) reply
	blind  bool
}{
	question.Sleep:    {"Urgency", answerer.answerSleep, true},
	question.Fixed:    {"State", answerer.answerFixed, true},
	question.Since:    {"Since", answerer.answerSince, true},
	question.Happened: {"So far", answerer.answerHappened, true},
	question.Changed:  {"Changes", answerer.answerChanged, true},
	question.Status:   {"Status", answerer.answerStatus, true},
	question.Subject:  {"Others", answerer.answerSubject, true},
	question.Else:     {"Others", answerer.answerElse, true},
	question.Silence:  {"Silence", answerer.answerSilence, true},
	question.Owner:    {"Who", answerer.answerOwner, true},
	question.Notify:   {"Watching", answerer.answerNotify, true},
	question.Did:      {"Done", answerer.answerDid, true},
	question.Help:     {"Help", func(answerer) reply { return replyWith("Ask me about this incident:", questionExamples, orderExamples) }, true},
	question.Unknown:  {"", func(answerer) reply { return replyWith("I don't know how to answer that. Try:", questionExamples) }, true},
	question.Lost:     {"Data loss", answerer.answerLost, false},
	question.Twice:    {"Processed twice", answerer.answerTwice, false},
	question.Impact:   {"Impact", answerer.answerImpact, false},
	question.Lag:      {"Lag", answerer.answerLag, false},
	question.Until:    {"How long", answerer.answerUntil, false},
	question.Recurs:   {"Recurrence", answerer.answerRecurs, false},
	question.Why:      {"Cause", answerer.answerWhy, false},
	question.Sure:     {"How sure", answerer.answerSure, false},
	question.Side:     {"Whose side", answerer.answerSide, false},
	question.Brokers:  {"Brokers", answerer.answerBrokers, false},
	question.Suspect:  {"That cause", answerer.answerSuspect, false},
	question.Where:    {"Where", answerer.answerWhere, false},
	question.Meaning:  {"Meaning", answerer.answerMeaning, false},
	question.Value:    {"Setting", answerer.answerValue, false},
	question.Next:     {"To do", answerer.answerNext, false},
	question.Steps:    {"Steps", answerer.answerSteps, false},
	question.Avoid:    {"Avoid", answerer.answerAvoid, false},
	question.Verify:   {"Check", answerer.answerVerify, false},
	question.Rights:   {"Access", answerer.answerRights, false},
	question.Risk:     {"Risk", answerer.answerRisk, false},
	question.DoIt: {"Doing it", func(answerer) reply {
		return replyWith("I can't: I only read, and never change or restart anything.").andNext()
	}, true},
	question.Should: {"Your idea", answerer.answerShould, false},
}

const (
	questionExamples = "can I sleep? · is data lost? · who else? · since when? · why? · what now? · should I restart it? · is it fixed?"
	orderExamples    = "Or tell me: ack · silence 1h · ignore · resolve · postmortem."
)

// Replies answers the questions of one message in a thread, each in a line of its own.
func Replies(v View, b Background, questions []question.Question) Message {
	a := answerer{Background: b, view: v, finding: primary(v), card: NewOpenIncident(v)}
	card := buildCard(v)
	a.stage = a.findStage()
	a.hasStep = len(card.Next) > 0
	var m Message
	var leads details

	for _, a.Question = range questions {
		label, r := a.answer()
		if !slices.ContainsFunc(leads, func(d Detail) bool { return d.Text.String() == r.lead.String() }) {
			leads.addLine(label+":", r.lead)
			m.Details = append(m.Details, r.details...)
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
		leads.addLine("Next:", m.Next)
		if m.Command != "" {
			leads.addLine("Command:", Rich{{Text: m.Command, Style: Code}})
		}

		leads.addLine("Careful:", m.Avoid)
		m = Message{Text: m.Text, Details: append(leads, m.Details...)}
	}

	return m.withTimes(v.now())
}

func (a answerer) answer() (label string, r reply) {
	// What is known of this incident doesn't hold for another group or topic.
	if a.About.Kind != subjects.Broker && a.About.Name != "" && !a.isOwn(a.About) && a.Kind != question.Subject {
		switch r = a.answerSubject(); a.Kind {
		case question.Should: // its status would read as advice
			r = askByName(a.About)
		case question.Next, question.Steps:
			if slices.Contains(a.view.Course.listGroupNames(), Clean(a.About.Name, maxLine)) {
				r.lead = slices.Concat(r.lead, T(" The card's steps are for "+Clean(a.subject(), maxName)+", so "), referToCommand([]string{Clean(a.About.Name, maxLine)}))
			}
		default:
		}

		if !slices.Contains(a.view.Course.listGroupNames(), Clean(a.About.Name, maxLine)) {
			r.lead = slices.Concat(T("This thread is about "+Clean(a.subject(), maxName)+", not "+Clean(a.About.Name, maxName)+". "), r.lead)
		}

		return Clean(a.About.Name, maxName), r
	}

	how, known := answersByKind[a.Kind]
	if label = how.label; a.Kind == question.Should {
		label = cmp.Or(say.Upper(a.Remedy.Words()), label)
	}

	switch {
	case !known:
		return label, reply{}
	case a.finding.Class == "" && !how.blind:
		return label, a.answerWithoutDiagnosis()
	}

	return label, how.answer(a)
}

func (a answerer) answerWithoutDiagnosis() reply {
	switch {
	case a.view.Trouble != "":
		return replyWith("I don't know: I couldn't look into it.", a.view.Trouble)
	case a.view.Phase == PhaseResolved:
		return replyWith("I don't know: the alert ended before I found out why it fired.")
	}
	return replyWith("I don't know yet: I'm still checking.")
}

// confirm opens a sentence with yes or no, where the question was put so. holds answers its direct form.
func (a answerer) confirm(holds bool, sentence string) string {
	switch {
	case a.Form == question.Open:
		return say.Upper(sentence)
	case holds == (a.Form == question.Direct):
		return "Yes, " + sentence
	}
	return "No, " + sentence
}

// chooseWording gives the words with a yes or no where the question was put so, else those without.
func (a answerer) chooseWording(direct, open string) string {
	if a.Form == question.Direct {
		return direct
	}
	return open
}

// step is the card's step, if it has one.
func (a answerer) step() *StepView {
	if !a.hasStep {
		return nil
	}
	return shownStep(a.view)
}

func (a answerer) subject() string {
	return cmp.Or(findSubject(a.view, a.finding), "cluster "+a.view.Target.Cluster)
}

// headline is the card's, as a sentence.
func (a answerer) headline() string { return asSentence(a.card.Headline) }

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
	m.Text = buildNotification(v, m)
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
