package chat

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// answerFollowUp answers questions about the incident in whose thread they stand, and returns the kind of the first.
func (b *batch) answerFollowUp(ctx context.Context, cmd typed) string {
	state, ok := b.findThreadIncident(ctx, cmd.Command)
	if !ok {
		b.reply(cmd.Command, card.Sentence(notKept))
		return "unknown"
	}

	// What a named broker's restart would break is looked up. The incident adds to that only if a step speaks of it.
	asked := richtext.Without(cmd.Intent.Sure, func(q question.Question) bool {
		isLookedUp := q.RestartsKafka() && (cmd.Intent.Named() || q.Remedy.Action == diagnose.RemedyRestartController)
		return isLookedUp && !wording.HasAdviceOn(b.chat.Cards.View(state), q.Remedy)
	})
	if len(asked) > 0 {
		b.answerInThread(ctx, cmd.Command, state, asked)
	}

	return string(cmd.Intent.Sure[0].Kind)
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

	if wantsCheck && !canCheck {
		b.startDiagnosis(ctx, typed{Command: cmd, Intent: &intent.Intent{Verb: intent.Diagnose, IsOfThread: true}})
	}
}

// isAboutThePresent is false for the questions whose answers no check can change.
func isAboutThePresent(q question.Question) bool {
	timeless := []question.Kind{
		question.Help, question.Happened, question.Owner, question.Meaning, question.DoIt,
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
