package wording

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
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
	// Explained are the subjects that the incident is about or has taken in, such as "group orders".
	Explained []string
	// Timeline is what has happened, oldest first. Earlier are the classes of the incident's verdicts so far.
	Timeline []richtext.Rich
	Earlier  []diagnose.Class
	// Changes are newer than the diagnosis's, or nil.
	Changes *diagnose.ChangeReport
	// Latest is the worst sign of the last check, which may be newer than the diagnosis.
	Latest diagnose.Sign
	// Others are the other open incidents of the cluster, by subject.
	Others map[string]OpenIncident
	// Team is the configured team that owns the incident. It is empty without one.
	Team string
	// Mentions says that people are mentioned when the incident becomes urgent, CanSilence that More offers a silence.
	Mentions, CanSilence bool
}

// FactReader returns the facts of a diagnosis by name, as its playbook sees them.
type FactReader func(diagnose.Diagnosis) map[string]richtext.Value

// reply is the answer to one question.
type reply struct {
	// lead is the direct answer, and details are the lines and lists below it.
	lead    richtext.Rich
	details details
	// withNext adds the card's step, and avoid is a Don't to go with it.
	withNext bool
	avoid    richtext.Rich
}

// replyWith joins its parts with spaces into a reply. Empty parts leave no gap.
func replyWith(parts ...string) reply {
	text := richtext.Clean(strings.Join(parts, " "), maxSummary)
	return reply{lead: richtext.MarkTerms(text)}
}

// andNext returns the reply with the card's step below it.
func (r reply) andNext() reply {
	r.withNext = true
	return r
}

// andList returns the reply with a titled list below it, unless that is empty.
func (r reply) andList(title string, lines []richtext.Rich) reply {
	r.details.addList(title, lines)
	return r
}

// answerer answers one question about one incident.
type answerer struct {
	question.Question
	Background

	view View
	// finding names the incident's cause. Its class is empty without a diagnosis.
	finding diagnose.Finding
	// card has the headline and the urgency that people see.
	card   OpenIncident
	status status
	// hasStep is false where the card asks for nothing.
	hasStep bool

	readFacts FactReader
}

// answerMethod says how one kind of question is answered.
type answerMethod struct {
	// label stands before the answer where a message has several.
	label          string
	answer         func(answerer) reply
	needsDiagnosis bool
}

var answersByKind = map[question.Kind]answerMethod{
	question.Sleep:    {label: "Urgency", answer: answerer.answerSleep},
	question.Fixed:    {label: "State", answer: answerer.answerFixed},
	question.Since:    {label: "Since", answer: answerer.answerSince},
	question.Happened: {label: "So far", answer: answerer.answerHappened},
	question.Changed:  {label: "Changes", answer: answerer.answerChanged},
	question.Status:   {label: "Status", answer: answerer.answerStatus},
	question.Subject:  {label: "Others", answer: answerer.answerSubject},
	question.Else:     {label: "Others", answer: answerer.answerElse},
	question.Silence:  {label: "Silence", answer: answerer.answerSilence},
	question.Owner:    {label: "Who", answer: answerer.answerOwner},
	question.Notify:   {label: "Watching", answer: answerer.answerNotify},
	question.Did:      {label: "Done", answer: answerer.answerDid},
	question.DoIt:     {label: "Doing it", answer: answerer.answerDoIt},
	question.Help:     {label: "Help", answer: answerer.answerHelp},

	question.Lost:    {label: "Data loss", answer: answerer.answerLost, needsDiagnosis: true},
	question.Twice:   {label: "Processed twice", answer: answerer.answerTwice, needsDiagnosis: true},
	question.Impact:  {label: "Impact", answer: answerer.answerImpact, needsDiagnosis: true},
	question.Lag:     {label: "Lag", answer: answerer.answerLag, needsDiagnosis: true},
	question.Until:   {label: "How long", answer: answerer.answerUntil, needsDiagnosis: true},
	question.Recurs:  {label: "Recurrence", answer: answerer.answerRecurs, needsDiagnosis: true},
	question.Why:     {label: "Cause", answer: answerer.answerWhy, needsDiagnosis: true},
	question.Sure:    {label: "How sure", answer: answerer.answerSure, needsDiagnosis: true},
	question.Side:    {label: "Whose side", answer: answerer.answerSide, needsDiagnosis: true},
	question.Brokers: {label: "Brokers", answer: answerer.answerBrokers, needsDiagnosis: true},
	question.Suspect: {label: "That cause", answer: answerer.answerSuspect, needsDiagnosis: true},
	question.Where:   {label: "Where", answer: answerer.answerWhere, needsDiagnosis: true},
	question.Meaning: {label: "Meaning", answer: answerer.answerMeaning, needsDiagnosis: true},
	question.Writes:  {label: "Writes", answer: answerer.answerWrites, needsDiagnosis: true},
	question.Unseen:  {label: "Not seen", answer: answerer.answerUnseen, needsDiagnosis: true},
	question.Next:    {label: "To do", answer: answerer.answerNext, needsDiagnosis: true},
	question.Steps:   {label: "Steps", answer: answerer.answerSteps, needsDiagnosis: true},
	question.Avoid:   {label: "Avoid", answer: answerer.answerAvoid, needsDiagnosis: true},
	question.Verify:  {label: "Check", answer: answerer.answerVerify, needsDiagnosis: true},
	question.Rights:  {label: "Access", answer: answerer.answerRights, needsDiagnosis: true},
	question.Risk:    {label: "Risk", answer: answerer.answerRisk, needsDiagnosis: true},
	question.Should:  {label: "Your idea", answer: answerer.answerShould, needsDiagnosis: true},
}

// ListAnsweredKinds returns the kinds of question that [Replies] has an answer to, in no order.
func ListAnsweredKinds() []question.Kind { return slices.Collect(maps.Keys(answersByKind)) }

// Replies answers the questions of one message in a thread, each in a line of its own.
func Replies(v View, b Background, questions []question.Question, readFacts FactReader) richtext.Message {
	v.isAskedForStep = slices.ContainsFunc(questions, asksForStep)
	v.lacksButtons = true

	card := BuildCard(v)
	asked := answerer{Background: b, view: v, finding: primary(v), card: NewOpenIncident(v), hasStep: len(card.Next) > 0}
	asked.readFacts = readFacts
	asked.status = asked.findStatus()

	var message richtext.Message
	var leads details

	for _, q := range mergeSuspects(questions, asked.finding.Class) {
		asked.Question = q
		label, answer := asked.answer()

		isRepeat := slices.ContainsFunc(leads, func(d richtext.Detail) bool { return d.Text.String() == answer.lead.String() })
		if !isRepeat {
			leads.addLine(label+":", answer.lead)
			message.Details = appendNewDetails(message.Details, answer.details)
		}

		if answer.withNext && asked.hasStep {
			message.Outcomes = card.Outcomes
			message.Next = card.Next
			message.Command = card.Command
			message.Diff = card.Diff
		}
		if len(answer.avoid) > 0 {
			message.Avoid = answer.avoid
		}
	}

	return richtext.WithTimes(addLeads(message, leads), v.now())
}

// appendNewDetails leaves out what an earlier answer in the same message has said under the same title.
func appendNewDetails(told, added []richtext.Detail) []richtext.Detail {
	for _, detail := range added {
		i := slices.IndexFunc(told, func(d richtext.Detail) bool {
			return d.Title == detail.Title && d.Text.String() == detail.Text.String()
		})
		if i < 0 {
			told = append(told, detail)
			continue
		}

		fresh := richtext.Without(detail.Lines, func(line richtext.Rich) bool { return containsLine(told[i].Lines, line) })
		told[i].Lines = slices.Concat(told[i].Lines, fresh)
	}

	return told
}

// addLeads puts the direct answers into a message that has their step and their details. A single one is the summary;
// several are labelled lines.
func addLeads(message richtext.Message, leads details) richtext.Message {
	text := ""
	for _, lead := range leads {
		text += lead.Text.String() + " "
	}
	if len(message.Next) > 0 {
		text += "Next: " + message.Next.String()
	}
	message.Text = richtext.Clean(text, richtext.MaxOneLine)

	switch len(leads) {
	case 0:
		return message
	case 1:
		message.Summary = leads[0].Text
		return message
	}

	// Renderers show a step above all details. It belongs below the answers, so it becomes a detail too.
	leads.addLine("Next:", message.Next)
	if message.Diff != "" {
		leads.addList("The change", message.Snippets())
	} else if message.Command != "" {
		leads.addLine("Command:", richtext.Rich{{Text: message.Command, Style: richtext.Code}})
	}
	leads.addList("Then", message.Outcomes)
	leads.addLine("Careful:", message.Avoid)

	return richtext.Message{Text: message.Text, Details: append(leads, message.Details...)}
}

// answer returns the reply to the question, and its label among several.
func (a answerer) answer() (string, reply) {
	if a.isAboutOtherGroup() {
		return richtext.Clean(a.About.Name, richtext.MaxName), a.answerForOtherGroup()
	}

	method, isKnown := answersByKind[a.Kind]
	label := method.label
	if a.Kind == question.Should {
		label = cmp.Or(say.Upper(a.Remedy.Words()), label)
	}

	switch {
	case !isKnown:
		return label, reply{}
	case method.needsDiagnosis && !a.hasDiagnosis():
		return label, a.answerWithoutDiagnosis()
	}

	return label, method.answer(a)
}

// isAboutOtherGroup reports whether the question names another group of a shared card. What holds for one group doesn't
// for another, even in a common outage.
func (a answerer) isAboutOtherGroup() bool {
	return a.About.Kind == diagnose.SubjectGroup && isGroupSubject(a.subject()) && nameSubject(a.About) != a.subject()
}

// answerForOtherGroup says what is known of the group that the question names, whatever it asks.
func (a answerer) answerForOtherGroup() reply {
	advice := richtext.T("The card's steps are for " + richtext.Clean(a.subject(), richtext.MaxName) + ", so ")
	advice = append(advice, referToCommand([]string{richtext.Clean(a.About.Name, richtext.MaxLine)})...)

	switch a.Kind {
	case question.Should: // the group's status would read as advice
		return reply{lead: advice}
	case question.Next, question.Steps:
		return reply{lead: richtext.JoinSentences(a.answerSubject().lead, advice)}
	default:
		return a.answerSubject()
	}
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

const (
	questionExamples = "can I sleep? · is data lost? · who else? · since when? · why? · what now? · should I restart it? · is it fixed? · who has partition 3?"
	commandExamples  = "Or tell me: ack · silence 1h · ignore · resolve · postmortem."
)

func (answerer) answerHelp() reply {
	return replyWith("Ask me about this incident:", questionExamples, commandExamples)
}

// confirm opens a sentence with yes or no, unless the question is an open one. holds is the answer to the question's
// direct form; an inverse question gets the opposite.
func (a answerer) confirm(holds bool, sentence string) string {
	isDirect := a.Form == question.Direct

	switch {
	case a.Form == question.Open:
		return say.Upper(sentence)
	case holds == isDirect:
		return "Yes, " + sentence
	}

	return "No, " + sentence
}

// chooseWording returns direct for a direct yes-or-no question, and open for any other.
func (a answerer) chooseWording(direct, open string) string {
	if a.Form == question.Direct {
		return direct
	}
	return open
}

// asOpenQuestion makes the question one that gets no yes or no. That is for borrowing the answer to another kind of
// question, whose yes or no wouldn't fit.
func (a answerer) asOpenQuestion() answerer {
	a.Form = question.Open
	return a
}

func (a answerer) hasDiagnosis() bool { return a.finding.Class != "" }

// step returns the playbook's step on the card, nil if the card has none.
func (a answerer) step() *richtext.StepView {
	if !a.hasStep || a.view.withholdsStep() {
		return nil
	}
	return shownStep(a.view)
}

// subject returns what the incident is about, such as "group orders".
func (a answerer) subject() string {
	return cmp.Or(findSubject(a.view, a.finding), "cluster "+a.view.Target.Cluster)
}

// headline returns the card's headline as a sentence.
func (a answerer) headline() string { return richtext.AsSentence(a.card.Headline) }
