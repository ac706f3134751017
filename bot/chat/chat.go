// Package chat answers people: typed commands, mentions, buttons and forms. actions.go has a row for each button,
// form and command. Free words in a thread, and logs, are sorted out before that, in commands.go.
//
// Each passes two stages. [Chat] takes it as it arrives: it asks the gate, asks Slack and Kafka what is needed, and
// puts an event into the inbox. The worker later hands that event back, and a method of batch carries it out in the
// worker's transaction.
package chat

import (
	"context"
	"errors"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Chat takes what people send, as it arrives. It has no state: what must last is in the database, or the worker's.
type Chat struct {
	env.Env
	Gate       *routing.Gate
	Pages      *paging.Service
	Cards      *card.Writer
	Workspace  *outbox.Workspace
	Outbox     *outbox.Sender
	Watcher    *watcher.Reader
	Episodes   *memory.Episodes
	ChangeLogs *memory.ChangeLogs
	Overrides  *memory.Overrides

	// These mean what they do in bot.Deps.
	Collector env.Collector
	Classify  func(diagnose.Evidence, diagnose.Limits) diagnose.Diagnosis
	Limits    diagnose.Limits
	Silencer  check.Silencer
	Forms     Forms
	People    routing.People
	Connected func() bool
	// Uploader is nil where Slack takes no files.
	Uploader Uploader
}

// batch is the worker's batch while it works an event of a person. Its methods may change incidents, and must not
// wait for Slack or Kafka.
type batch struct {
	*worker.Batch
	chat *Chat
	// checkRefusal is why the event's author may not have an incident checked, "" if they may. It is looked up in
	// advance, because only the worker finds out whether free words or a log ask for a check.
	checkRefusal string
}

// AnswerVerdict answers the person whose log a diagnosis has weighed, or else those who waited for the diagnosis.
func (ch *Chat) AnswerVerdict(ctx context.Context, current *worker.Batch, verdict check.Verdict) {
	b := &batch{Batch: current, chat: ch}

	if verdict.Job.Purpose == check.PurposeLog {
		b.takeWeighedLog(verdict)
		return
	}
	b.answerAsks(ctx, verdict)
}

// TakeEvent handles an event that a person has caused.
func (ch *Chat) TakeEvent(ctx context.Context, current *worker.Batch, item store.Item) error {
	b := &batch{Batch: current, chat: ch}

	switch item.Kind {
	case env.EventCommand:
		return env.DecodeEvent(item.Body, func(cmd typed) { b.takeCommand(ctx, cmd) })
	case env.EventGivenCommands:
		return env.DecodeEvent(item.Body, func(cmd givenCommands) { b.takeGivenCommands(ctx, cmd) })
	case env.EventExpected:
		return env.DecodeEvent(item.Body, func(expected expectation) { b.takeExpectation(ctx, expected) })
	case env.EventClick:
		return env.DecodeEvent(item.Body, func(click pressed) { b.takeClick(ctx, click) })
	case env.EventForm:
		var formErr error
		decodeErr := env.DecodeEvent(item.Body, func(submission slack.Submission) { formErr = b.takeForm(ctx, submission) })
		return errors.Join(decodeErr, formErr)
	case env.EventShortcut:
		return env.DecodeEvent(item.Body, func(shortcut shared) { b.takeShortcut(ctx, shortcut) })
	case env.EventSilenced:
		return env.DecodeEvent(item.Body, b.takeSilenceResult)
	case env.EventExpired:
		return env.DecodeEvent(item.Body, b.takeExpiry)
	}

	return fmt.Errorf("nobody knows events of kind %q", item.Kind)
}
