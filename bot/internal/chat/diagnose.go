package chat

import (
	"cmp"
	"context"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
)

// obey does what a command asks for, and returns the result for the metric.
func (b *batch) obey(ctx context.Context, c typed, q slack.Query) string {
	if in := c.Intent; in != nil && in.Doubted && in.Refused == "" {
		return b.offerVerbs(c)
	}
	return findVerb(q.Verb).answer(b, ctx, c, q)
}

// questionHandler answers a typed question.
type questionHandler = func(*batch, context.Context, typed, slack.Query) string

// onSubject calls a handler only if the words fit exactly one subject.
func onSubject(handle questionHandler) questionHandler {
	return func(b *batch, ctx context.Context, c typed, q slack.Query) string {
		if in := c.Intent; in != nil && len(in.Fits) != 1 && in.Refused == "" {
			return b.answerAtOnce(c)
		}
		return handle(b, ctx, c, q)
	}
}

// orPeriod tells what happened instead, if the words name a past span of time.
func orPeriod(handle questionHandler) questionHandler {
	return func(b *batch, ctx context.Context, c typed, q slack.Query) string {
		if c.Intent != nil && c.Intent.Past != nil {
			return b.tellPeriod(ctx, c, q)
		}
		return handle(b, ctx, c, q)
	}
}

func (b *batch) answerNothing(context.Context, typed, slack.Query) string { return "ok" }

func targetOf(q slack.Query) diagnose.Target {
	return diagnose.Target{Cluster: q.Cluster, Group: q.Group, Topic: q.Topic, Broker: broker32(q.Broker)}
}

// resolveTarget gives a target the cluster that a command may ask about. Where there is none, it answers why.
func (b *batch) resolveTarget(c slack.Command, t diagnose.Target) (_ diagnose.Target, ok bool) {
	var problem string
	t.Cluster, problem = b.chat.clusterFor(t.Cluster, c.ChannelID)
	problem = cmp.Or(problem, b.refuseTarget(t, c.ChannelID))

	if problem != "" {
		b.reply(c, card.Sentence(problem))
	}

	return t, problem == ""
}

// startDiagnosis has a subject looked into. A bare mention in an open thread waits for that incident's diagnosis.
func (b *batch) startDiagnosis(ctx context.Context, asked typed, q slack.Query) string {
	c := asked.Command
	here, inThread := b.threadOf(ctx, c, q)
	t := targetOf(q)

	if inThread {
		t.Cluster = here.Cluster
	}

	t, ok := b.resolveTarget(c, t)
	if !ok {
		return "cluster"
	}

	a := b.newAsk(asked)
	a.Since = q.Since
	a.Target = t

	if inThread {
		a.Target, _ = here.Target()
	}

	a.Key = strings.Join([]string{c.UserID, c.ChannelID, c.ThreadTS, t.Cluster, inspect.NameTarget(a.Target), q.Since.String()}, "|")
	if in := a.Intent; in != nil && (in.Pasted || in.Restart || in.Term != "" || in.Unknown != "") { // their answers differ for one target
		a.Key += "|" + c.ID
	}

	if old, ok := b.FindRecentAsk(ctx, a.Key); ok {
		b.rejoin(c, *old)
		return "joined"
	}

	b.KeepAsk(a)
	b.lookingInto(*a)
	st, open := b.about(a.Target)
	open = open && b.chat.Config().IsSpokenOf(st, c.ChannelID)
	inOpenThread := inThread && !inspect.HasEnded(here)

	if inOpenThread {
		st = here
		open = true
	}

	if open {
		a.Incident = st.ID
	}
	if open && q.Since == 0 { // so that the card doesn't lag behind the answer
		b.Step(st, incident.LookAsked{By: who(c.UserName, c.UserID)})
	}

	// An incident's diagnosis answers its alert, so it only stands in for "look again", and for a question
	// about the one group whose trouble it measures: answer and card must agree.
	asksTheSame := q.Since == 0 && findErrorName(*a) == ""
	if asksTheSame && inOpenThread && here.Diagnosis != nil && isBareQuestion(*a) { // its readers have the card
		a.Questions = []question.Question{{Kind: question.Status}}
	}

	if asksTheSame && (inOpenThread || (open && a.Logged == nil && measuresOnly(st, a.Target))) {
		return "joined_incident"
	}

	request := diagnose.NewRequest(a.Target, q.Since)
	request.ErrorName = findErrorName(*a)

	a.Look = "ask " + a.ID
	b.AddJob(check.Job{ID: a.Look, Purpose: check.PurposeCommand, Request: request})

	return "ok"
}

// rejoin: somebody typed the same command again within seconds.
func (b *batch) rejoin(c slack.Command, old worker.Ask) {
	if old.Done {
		b.reply(c, b.answerMessage(old))
		return
	}
	b.reply(c, card.Sentence("I am already checking that; the answer comes in a moment."))
}

// isBareQuestion reports whether an ask wants to know how its subject is doing, and nothing besides.
func isBareQuestion(a worker.Ask) bool {
	in := a.Intent
	return a.Logged == nil && (in == nil || (!in.Pasted && !in.Restart && in.Term == "" && in.Unknown == ""))
}
