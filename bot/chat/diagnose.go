package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// answerTyped hands each part of a message to its handler, and admits what it didn't understand. It returns the first
// part's result, for the metric.
func (b *batch) answerTyped(ctx context.Context, cmd typed) (result string) {
	reading := *cmd.Intent
	lacksSubject := reading.Unknown != "" && !reading.AsksOfPast()

	if reading.Refused == "" && (reading.Doubted || lacksSubject) {
		b.admitUnread(ctx, cmd)
		return string(question.Unknown)
	}

	for _, part := range reading.Split() {
		answered := findVerb(part.Verb).answer(b, ctx, cmd.asking(part))
		result = cmp.Or(result, answered)
	}

	if len(reading.Nearest) > 0 || (reading.TellsMore && reading.Thread != nil) {
		b.admitUnread(ctx, cmd)
	}

	return result
}

// questionHandler answers a typed question.
type questionHandler = func(*batch, context.Context, typed) string

// onSubject calls a handler only if the words fit exactly one subject.
func onSubject(handle questionHandler) questionHandler {
	return func(b *batch, ctx context.Context, cmd typed) string {
		if len(cmd.Intent.Fits) != 1 && cmd.Intent.Refused == "" {
			return b.answerAtOnce(cmd)
		}
		return handle(b, ctx, cmd)
	}
}

// orPeriod calls a handler unless the words name a past span of time. Then it tells what happened in that span.
func orPeriod(handle questionHandler) questionHandler {
	return func(b *batch, ctx context.Context, cmd typed) string {
		if cmd.Intent.Past != nil {
			return b.showPeriod(ctx, cmd)
		}
		return handle(b, ctx, cmd)
	}
}

// answerThanks offers Acknowledge to somebody who says in a thread that they are looking into it.
func (b *batch) answerThanks(ctx context.Context, cmd typed) string {
	if state, inThread := b.findThreadIncident(ctx, cmd.Command); inThread {
		b.offerToAcknowledge(cmd.Command, state)
	}
	return "ok"
}

// resolveTarget fills in a target's cluster. If there is none that the command may ask about, it replies with why.
func (b *batch) resolveTarget(cmd slack.Command, target diagnose.Target) (_ diagnose.Target, ok bool) {
	var problem string
	target.Cluster, problem = b.chat.clusterFor(target.Cluster, cmd.ChannelID)
	problem = cmp.Or(problem, b.refuseTarget(target, cmd.ChannelID))

	if problem != "" {
		b.reply(cmd, card.Sentence(problem))
	}

	return target, problem == ""
}

// startDiagnosis has a subject diagnosed. A bare mention in an open thread waits for that incident's diagnosis.
func (b *batch) startDiagnosis(ctx context.Context, asked typed) string {
	asked = b.assumeWorstIncident(asked)
	cmd := asked.Command
	window := asked.Intent.Window()
	here, inThread := b.findAskedIncident(ctx, asked)

	target := asked.target()
	if inThread {
		target.Cluster = here.Cluster
	}

	target, ok := b.resolveTarget(cmd, target)
	if !ok {
		return "cluster"
	}

	ask := b.newAsk(asked)
	ask.Since = window
	ask.Target = target
	if inThread {
		ask.Target = here.Target()
	}

	// The key recognises a repeated question.
	ask.Key = strings.Join([]string{
		cmd.UserID, cmd.ChannelID, cmd.ThreadTS, target.Cluster, incident.SubjectOf(ask.Target).String(), window.String(),
	}, "|")
	if wordsShapeAnswer(*ask) {
		ask.Key += "|" + cmd.ID
	}

	if earlier, ok := b.FindRecentAsk(ctx, ask.Key); ok {
		b.answerRepeatedAsk(cmd, *earlier)
		return "joined"
	}

	b.KeepAsk(ask)
	b.enqueueProgressNote(*ask)

	state, hasIncident := b.findOpenIncident(ask.Target)
	hasIncident = hasIncident && b.chat.Config().IsSpokenOf(state, cmd.ChannelID)
	inOpenThread := inThread && !here.HasEnded()
	if inOpenThread {
		state = here
		hasIncident = true
	}

	if hasIncident {
		ask.Incident = state.ID
		if asksOfIncident(asked.Intent.Sure) && window == 0 && findErrorName(*ask) == "" {
			ask.Questions = asked.Intent.Sure
		}
		if window == 0 { // so that the card doesn't lag behind the answer
			b.Step(state, incident.CheckAsked{By: nameOrID(cmd.UserName, cmd.UserID)})
		}
	}

	// An incident's diagnosis is made for its alert. So it stands in only for "check again" in its thread, and for a
	// question about the one group whose trouble it measures, where answer and card must agree.
	if window == 0 && findErrorName(*ask) == "" {
		if inOpenThread {
			if here.Diagnosis() != nil && isBareQuestion(*ask) { // the thread has the card, so the status is enough
				ask.Questions = []question.Question{{Kind: question.Status}}
			}
			return "joined_incident"
		}

		if hasIncident && ask.Logged == nil && measuresOnly(state, ask.Target) {
			return "joined_incident"
		}
	}

	request := diagnose.NewRequest(ask.Target, window)
	request.ErrorName = findErrorName(*ask)

	ask.Job = "ask " + ask.ID
	job := check.Job{ID: ask.Job, Purpose: check.PurposeCommand, Request: request, Log: b.offerLog(*ask, request)}
	job.Earlier = &diagnose.Earlier{}

	if hasIncident && window == 0 && state.Lead().Subject == incident.SubjectOf(ask.Target) { // both go by the same beginning and logs
		job.Earlier = b.RecallEarlier(state)
		job.Lines = state.ListGivenLines()
	}

	job.Earlier.Groups = b.RecallGroups(ask.Target, cmd.ChannelID)
	b.AddJob(job)

	return "ok"
}

// answerRepeatedAsk answers somebody who typed the same command again within seconds.
func (b *batch) answerRepeatedAsk(cmd slack.Command, old worker.Ask) {
	if old.Done {
		b.reply(cmd, b.answerMessage(old))
		return
	}
	b.reply(cmd, card.Sentence("I am already checking that; the answer comes in a moment."))
}

// isBareQuestion reports whether an ask wants to know how its subject is doing, and nothing besides.
func isBareQuestion(ask worker.Ask) bool {
	return ask.Logged == nil && !wordsShapeAnswer(ask)
}

// wordsShapeAnswer reports whether an ask's answer depends on more of its words than the target's name.
func wordsShapeAnswer(ask worker.Ask) bool {
	reading := ask.Intent
	namesCause := slices.ContainsFunc(reading.Sure, func(q question.Question) bool { return len(q.Classes) > 0 })
	picksFinding := namesCause && ask.Target.Group == ""
	quotesKafka := reading.Pasted || reading.Term != ""

	return quotesKafka || picksFinding || playbooks.NeedsReplies(reading.Sure)
}

// asksOfIncident reports whether a subject's open incident answers questions better than a new diagnosis. Its checks
// don't measure a topic's writes.
func asksOfIncident(questions []question.Question) bool {
	return playbooks.NeedsReplies(questions) && questions[0].Kind != question.Writes
}

// assumeWorstIncident takes "can I sleep?" without a name for a question about the most urgent open incident.
func (b *batch) assumeWorstIncident(cmd typed) typed {
	reading := *cmd.Intent
	isOfCluster := slices.ContainsFunc(reading.Sure, func(q question.Question) bool {
		return len(q.Classes) > 0 || slices.Contains([]question.Kind{question.Unseen, question.Brokers, question.Else, question.Writes}, q.Kind)
	})
	if reading.Named() || reading.IsOfThread || isOfCluster || !playbooks.NeedsReplies(reading.Sure) {
		return cmd
	}

	open := slices.DeleteFunc(b.listByUrgency(cmd.ChannelID), func(state incident.State) bool {
		return state.IsList() || state.Cluster != cmd.target().Cluster
	})
	if len(open) == 0 {
		return cmd
	}

	// One incident can say that it is urgent. That nothing is, only the whole cluster can say.
	asksUrgency := slices.ContainsFunc(reading.Sure, func(q question.Question) bool { return q.Kind == question.Sleep })
	if asksUrgency && b.chat.Cards.ReadUrgency(open[0]) != diagnose.ActNow {
		return cmd
	}

	reading.Fits = []diagnose.Target{open[0].Target()}
	reading.Notes = append(reading.Notes, "That is the most urgent open incident; name a group to ask about another.")

	return cmd.asking(reading)
}
