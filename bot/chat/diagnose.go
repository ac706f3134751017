package chat

import (
	"cmp"
	"context"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// answerQuery hands a typed question to its handler, and returns the result for the metric.
func (b *batch) answerQuery(ctx context.Context, cmd typed, query slack.Query) string {
	if reading := cmd.Intent; reading != nil && reading.Doubted && reading.Refused == "" {
		return b.offerVerbs(cmd)
	}
	return findVerb(query.Verb).answer(b, ctx, cmd, query)
}

// questionHandler answers a typed question.
type questionHandler = func(*batch, context.Context, typed, slack.Query) string

// onSubject calls a handler only if the words fit exactly one subject.
func onSubject(handle questionHandler) questionHandler {
	return func(b *batch, ctx context.Context, cmd typed, query slack.Query) string {
		if reading := cmd.Intent; reading != nil && len(reading.Fits) != 1 && reading.Refused == "" {
			return b.answerAtOnce(cmd)
		}
		return handle(b, ctx, cmd, query)
	}
}

// orPeriod calls a handler unless the words name a past span of time. Then it tells what happened in that span.
func orPeriod(handle questionHandler) questionHandler {
	return func(b *batch, ctx context.Context, cmd typed, query slack.Query) string {
		if cmd.Intent != nil && cmd.Intent.Past != nil {
			return b.showPeriod(ctx, cmd, query)
		}
		return handle(b, ctx, cmd, query)
	}
}

func (b *batch) answerNothing(context.Context, typed, slack.Query) string { return "ok" }

func targetOf(query slack.Query) diagnose.Target {
	return diagnose.Target{Cluster: query.Cluster, Group: query.Group, Topic: query.Topic, Broker: toBrokerID(query.Broker)}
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
func (b *batch) startDiagnosis(ctx context.Context, asked typed, query slack.Query) string {
	cmd := asked.Command
	here, inThread := b.findThreadIncident(ctx, cmd, query)

	target := targetOf(query)
	if inThread {
		target.Cluster = here.Cluster
	}

	target, ok := b.resolveTarget(cmd, target)
	if !ok {
		return "cluster"
	}

	ask := b.newAsk(asked)
	ask.Since = query.Since
	ask.Target = target
	if inThread {
		ask.Target = here.Target()
	}

	// The key recognises a repeated question.
	ask.Key = strings.Join([]string{
		cmd.UserID, cmd.ChannelID, cmd.ThreadTS, target.Cluster, incident.SubjectOf(ask.Target).String(), query.Since.String(),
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
		if query.Since == 0 { // so that the card doesn't lag behind the answer
			b.Step(state, incident.CheckAsked{By: nameOrID(cmd.UserName, cmd.UserID)})
		}
	}

	// An incident's diagnosis is made for its alert. So it stands in only for "check again" in its thread, and for a
	// question about the one group whose trouble it measures, where answer and card must agree.
	if query.Since == 0 && findErrorName(*ask) == "" {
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

	request := diagnose.NewRequest(ask.Target, query.Since)
	request.ErrorName = findErrorName(*ask)

	ask.Job = "ask " + ask.ID
	job := check.Job{ID: ask.Job, Purpose: check.PurposeCommand, Request: request, Log: b.offerLog(*ask, request)}
	job.Earlier = &diagnose.Earlier{}

	if hasIncident && query.Since == 0 && state.Lead().Subject == incident.SubjectOf(ask.Target) { // both go by the same beginning and logs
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
	if reading == nil {
		return false
	}

	hasOtherWords := reading.Term != "" || reading.Unknown != ""
	return reading.Pasted || reading.Restart || hasOtherWords
}
