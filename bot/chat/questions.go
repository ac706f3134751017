package chat

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// takeThreadMessage answers the questions in a message in an incident's thread, and offers to keep the rest as a note.
// It returns the kind of the first question. named are subjects that the text is known to name.
func (b *batch) takeThreadMessage(
	ctx context.Context, cmd slack.Command, state incident.State, named ...incident.Subject,
) question.Kind {
	known := b.readBackground(ctx, state)
	thread := describeThread(b.chat.Cards.View(state), known, named)
	read := question.Read(cmd.Text, thread)

	kind := question.Kind("none")
	switch {
	case len(read.Sure) > 0:
		kind = read.Sure[0].Kind
		b.answerInThread(ctx, cmd, state, read.Sure)
	case len(read.Nearest) > 0:
		kind = question.Unknown
	default:
		b.offerToAcknowledge(cmd, state)
	}

	if current, open := b.Incident(state.ID); open { // an answer may have changed the incident
		state = current
	}

	if read.TellsMore {
		b.answerRemark(cmd, state, read)
	} else if len(read.Nearest) > 0 {
		b.answerUnclear(cmd, state, read)
	}

	return kind
}

// checkFreshFor is how long a check is recent enough to answer questions from.
const checkFreshFor = time.Minute

// answerInThread answers from the incident's card, after a new check unless the last one is current.
func (b *batch) answerInThread(ctx context.Context, cmd slack.Command, state incident.State, asked []question.Question) {
	has := func(kind question.Kind) bool {
		return slices.ContainsFunc(asked, func(q question.Question) bool { return q.Kind == kind })
	}

	if has(question.CheckAgain) && b.checkRefusal != "" {
		b.reply(cmd, card.Sentence(b.checkRefusal))
		return
	}

	canCheck := state.Phase != incident.Closed && !state.IsList() && state.Diagnosis() != nil
	wantsCheck := has(question.CheckAgain) || has(question.Did)
	isOutdated := b.Now.Sub(state.Check.Last) >= checkFreshFor && slices.ContainsFunc(asked, isAboutThePresent)

	if canCheck && (wantsCheck || isOutdated) {
		b.answerAfterCheck(cmd, state, asked)
	} else if message := b.answerQuestions(ctx, state, asked); message.Text != "" {
		b.reply(cmd, message)
	}

	if has(question.Before) {
		b.listHistory(ctx, typed{Command: cmd}, slack.Query{})
	}
	if wantsCheck && !canCheck {
		b.startDiagnosis(ctx, typed{Command: cmd}, slack.Query{})
	}
}

// isAboutThePresent is false for the questions whose answers no check can change.
func isAboutThePresent(q question.Question) bool {
	timeless := []question.Kind{
		question.Help, question.Unknown, question.Before, question.Happened, question.Owner, question.Meaning, question.DoIt,
	}
	return !slices.Contains(timeless, q.Kind)
}

// answerAfterCheck lets questions wait for the incident's next check, which it asks for.
func (b *batch) answerAfterCheck(cmd slack.Command, state incident.State, asked []question.Question) {
	ask := b.newAsk(typed{Command: cmd})
	ask.Target = state.Target()
	ask.Incident = state.ID

	for _, q := range asked {
		if q.Kind == question.CheckAgain {
			q.Kind = question.Status
		}
		ask.Questions = append(ask.Questions, q)
	}

	b.KeepAsk(ask)
	b.Step(state, incident.CheckAsked{By: nameOrID(cmd.UserName, cmd.UserID)})
}

func (b *batch) answerQuestions(ctx context.Context, state incident.State, asked []question.Question) richtext.Message {
	known := b.readBackground(ctx, state)
	if slices.ContainsFunc(asked, func(q question.Question) bool { return q.Kind == question.Changed }) {
		known.Changes = b.chat.ChangeLogs.RecallChanges(state, b.Now)
	}

	return playbooks.Replies(b.chat.Cards.View(state), known, asked)
}

// readBackground gathers what an incident holds beyond its card.
func (b *batch) readBackground(ctx context.Context, state incident.State) wording.Background {
	known := wording.Background{
		Timeline: b.readTimeline(ctx, state), Latest: state.Lead().Last.Sign, Others: map[string]wording.OpenIncident{},
		Mentions: len(b.chat.Config().ListCalled(state)) > 0, CanSilence: b.chat.Cards.CanSilence(state), Team: state.Owner.Team,
	}

	for _, subject := range state.ListSubjects() {
		known.Explained = append(known.Explained, subject.String())
	}

	for _, verdict := range state.Lead().Verdicts {
		known.Earlier = append(known.Earlier, verdict.Class)
	}

	shown := b.listShownIn(state.Owner.Channel)
	for _, open := range b.chat.ListOpenIncidents(ctx, shown, diagnose.Target{Cluster: state.Cluster}, nil) {
		if other, ok := b.Incident(open.ID); ok && open.ID != state.ID {
			for _, subject := range other.ListSubjects() {
				known.Others[subject.String()] = open
			}
		}
	}

	return known
}

// describeThread lists the names that a question in a thread may hold, the incident's own first.
func describeThread(view wording.View, known wording.Background, named []incident.Subject) question.Thread {
	names := slices.Clone(known.Explained)
	if diagnosis := view.Diagnosis; diagnosis != nil {
		finding := diagnosis.Primary()
		names = slices.Insert(names, 0, finding.Subject)
		for _, health := range diagnosis.Health {
			names = append(names, health.Subject)
		}

		for _, touched := range finding.Touched {
			names = append(names, touched.Subject)
		}

		for _, group := range diagnosis.Blast.Groups {
			names = append(names, "group "+group)
		}

		for _, topic := range diagnosis.Blast.Topics {
			names = append(names, "topic "+topic)
		}

		for _, name := range []string{"who", "client", "pod"} {
			if consumer, ok := finding.Fact(name); ok {
				names = append(names, "instance "+consumer.Text)
			}
		}
	}

	for subject := range known.Others {
		names = append(names, subject)
	}

	for _, x := range named {
		names = append(names, x.String())
	}

	var thread question.Thread
	for _, subject := range names {
		if parsed := diagnose.ParseSubject(subject); parsed.Kind != diagnose.SubjectCluster && parsed.Name != "" {
			thread.Names = append(thread.Names, parsed)
		}
	}

	if len(names) > 0 {
		thread.About = diagnose.ParseSubject(names[0])
	}

	return thread
}

// readTimeline returns an incident's timeline in lines, each with its time.
func (b *batch) readTimeline(ctx context.Context, state incident.State) []richtext.Rich {
	timeline, err := history.Timeline(ctx, b.chat.Store, state.ID)
	if err != nil {
		b.chat.Log.Error("what has happened could not be read", "incident_id", state.ID, "error", err)
	}

	var lines []richtext.Rich
	for _, entry := range (history.Record{Story: timeline}).Lines() {
		words := richtext.Clean(entry.Words, card.MaxLine)
		if entry.Who != "" {
			words = cleanName(entry.Who) + ": " + words
		}
		lines = append(lines, richtext.Rich{{Time: entry.At}, {Text: " " + words}})
	}

	return lines
}
