package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/playbooks/lookup"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The questions that need no diagnosis.

// startLookup has Kafka read for plain questions.
func (b *batch) startLookup(_ context.Context, cmd typed) string {
	target, ok := b.resolveTarget(cmd.Command, cmd.target())
	if !ok {
		return "cluster"
	}

	ask := b.newAsk(cmd)
	ask.Key = ask.ID // a lookup is never joined to an earlier one
	ask.Target = target
	ask.Job = "ask " + ask.ID

	b.KeepAsk(ask)
	b.enqueueProgressNote(*ask)
	b.AddJob(check.Job{
		ID: ask.Job, Purpose: check.PurposeCommand, Request: lookup.NewRequest(target, cmd.Intent.Sure),
		Lookups: cmd.Intent.Sure, Channel: cmd.ChannelID,
	})

	return "ok"
}

// lookupMessage is the answer to a lookup. It links the subject's open incident, which the answer may not show.
func (b *batch) lookupMessage(ask worker.Ask) richtext.Message {
	if ask.Answer == nil {
		return card.Sentence("I couldn't look that up. " + ask.Trouble)
	}

	message := ask.Intent.Frame(*ask.Answer, b.chat.Config().Playbooks)
	message.Buttons = []richtext.Button{{Action: richtext.ActionShare, Label: "Share", Value: ask.ID, Describe: "Post this answer into the channel"}}

	if state, ok := b.findOpenIncident(ask.Target); ok && !ask.Intent.IsOfThread && b.chat.Config().IsSpokenOf(state, ask.Channel) {
		line := b.describeOpenIncident(b.chat.Loops.Context(), state)
		message.Details = append(slices.Clip(message.Details), richtext.Detail{Title: "Open incident:", Text: line})
	}

	return message
}

// showOwner says which team has a subject, and who is on its incident. Without a name, the list says that of all.
func (b *batch) showOwner(ctx context.Context, cmd typed) string {
	if !cmd.Intent.Named() {
		return b.showList(ctx, cmd)
	}

	target, ok := b.resolveTarget(cmd.Command, cmd.target())
	if !ok {
		return "cluster"
	}

	owner := b.chat.Config().FindOwner(target.Cluster, incident.SubjectOf(target))

	ask := b.newAsk(cmd)
	ask.Target = target
	ask.Answer = new(lookup.DescribeOwner(target, lookup.Team{Name: owner.Team, Channel: owner.Channel}))
	ask.Done = true

	b.KeepAsk(ask)
	b.reply(cmd.Command, b.lookupMessage(*ask))

	return "ok"
}

// explainTerm says what an error, an alert or a setting means, and offers the playbooks that have it.
func (b *batch) explainTerm(_ context.Context, cmd typed) string {
	set := b.chat.Config().Playbooks
	message := intent.Explain(cmd.Intent.Term, set)

	if !cmd.Intent.IsOfThread {
		message = b.offerPlaybooks(message, cmd.Command, intent.FindPlaybooks(cmd.Intent.Term, set).Classes)
	}

	b.reply(cmd.Command, message)
	return "ok"
}
