package chat

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// OnCommand stores a command with what it was understood as. When it cannot, the person is told at once.
func (ch *Chat) OnCommand(ctx context.Context, cmd slack.Command) {
	cmd = ch.maskCommand(ctx, cmd)

	understood, err := ch.storeCommand(ctx, cmd)
	if err == nil && cmd.Attached != nil {
		err = ch.takeAttached(ctx, cmd, understood.LogText)
	}

	if err != nil {
		ch.Log.Error("command not kept", "command_id", cmd.ID, "error", err)
		ch.Metrics.Commands.WithLabelValues("unknown", "not_kept").Inc()

		reply := outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, card.Sentence(notStored))
		ch.Outbox.AnswerNow(ctx, cmd.ID, reply)
	}
}

// storeCommand puts what was typed into the inbox as planned work, as commands, or as a question. Only for a question does it
// return how that was understood.
func (ch *Chat) storeCommand(ctx context.Context, cmd slack.Command) (typed, error) {
	if announcement, ok := intent.ReadMaintenance(cmd.Plain()); ok && !cmd.Question {
		return typed{}, findCommandAction(intent.Maintenance).announce(ch, ctx, cmd, announcement)
	}

	if commands, ok := ch.readGivenCommands(ctx, cmd); ok {
		return typed{}, ch.Inbox.Append(ctx, env.EventGivenCommands, commands)
	}

	understood := ch.interpretCommand(ctx, ch.addUserName(ctx, cmd))
	understood.CheckRefusal = ch.refuseCheckInThread(ctx, cmd)
	return understood, ch.Inbox.Append(ctx, env.EventCommand, understood)
}

// takeCommand handles a slash command or a mention, once.
func (b *batch) takeCommand(ctx context.Context, cmd typed) {
	if !b.Once(ctx, "command "+cmd.ID) {
		return
	}

	b.checkRefusal = cmd.CheckRefusal

	if cmd.Intent == nil {
		cmd.Intent = new(intent.Read(cmd.Plain(), b.chat.describePlace(ctx, cmd.Command)))
	}

	here, inThread := b.findThreadIncident(ctx, cmd.Command)
	author := person{cmd.UserName, cmd.UserID}

	// These two label the command in the metrics.
	verb := string(cmd.Intent.Verb)

	var result string

	switch {
	case cmd.onlyIntroducesAttached(inThread): // files and forwards are answered as an event of their own
		verb = string(intent.Diagnose)
		result = "logs"
		if inThread && cmd.isRemark() && !cmd.hasPastedLines() {
			b.keepNote(here, author, cmd.Plain())
		}

	case inThread && mayBearOnCause(cmd.LogText) && takesLogs(here, cmd.LogText):
		result = b.takeLog(here, cmd.LogText, author, addressee{cmd.ID, envelopeFor(cmd.Command)})
		if cmd.Intent.ErrorName.IsAboutFetchSessions() { // a group's check doesn't read the fetch session cache
			b.diagnoseErrorInThread(ctx, cmd, here)
		}

	case inThread && cmd.asksCauseOfError():
		if rest, saysMore := cmd.findRestBesideError(); saysMore {
			b.answerTyped(ctx, rest)
		}
		result = b.diagnoseErrorInThread(ctx, cmd, here)

	case !inThread && cmd.isEmpty() && len(b.listOwnIncidents(cmd.ChannelID)) > 0:
		result = b.answerAboutOwnIncidents(ctx, cmd.Command)

	default:
		result = b.answerTyped(ctx, cmd)
	}

	b.countCommand(cmd.ID, verb, result)
}

func (c typed) isEmpty() bool {
	return !c.Intent.Pasted && c.Intent.Refused == "" && strings.TrimSpace(c.Text) == ""
}

func (b *batch) countCommand(id, verb, result string) {
	b.AfterCommit(func() {
		b.chat.Metrics.Commands.WithLabelValues(verb, result).Inc()
		b.chat.Log.Info("command taken", "command_id", id, "verb", verb, "result", result)
	})
}

// findThreadIncident returns the incident in whose thread a command was typed, whatever the command says.
func (b *batch) findThreadIncident(ctx context.Context, cmd slack.Command) (incident.State, bool) {
	if cmd.ThreadTS == "" {
		return incident.State{}, false
	}

	id, ok, err := b.chat.Store.ThreadAt(ctx, cmd.ChannelID, cmd.ThreadTS)
	if err != nil {
		b.chat.Log.Error("it could not be seen which thread a mention is in", "command_id", cmd.ID, "error", err)
	}
	if !ok {
		return incident.State{}, false
	}

	state, found := b.Incident(id)
	if !found {
		state, found = b.ReadClosed(ctx, id)
	}

	return state, found && !state.IsList()
}

// findAskedIncident returns the incident in whose thread a command was typed, unless the command names a subject.
func (b *batch) findAskedIncident(ctx context.Context, cmd typed) (incident.State, bool) {
	if !cmd.Intent.IsOfThread || cmd.Intent.Named() {
		return incident.State{}, false
	}
	return b.findThreadIncident(ctx, cmd.Command)
}

// clusterFor returns the cluster that a command is about, or else why there is none. A channel may imply a cluster,
// and a cluster that has channels may be asked about only there.
func (ch *Chat) clusterFor(named, channel string) (cluster, problem string) {
	if len(ch.Config().Clusters) == 0 {
		if named == "" {
			named = ch.Config().Labels.DefaultCluster
		}
		return named, ""
	}

	var allowed, ofChannel []string
	for _, candidate := range ch.Config().Clusters {
		if ch.Config().SpokenOf(candidate.Name, channel) {
			allowed = append(allowed, candidate.Name)
		}
		if slices.Contains(candidate.Channels, channel) {
			ofChannel = append(ofChannel, candidate.Name)
		}
	}

	switch {
	case named == "" && len(ofChannel) == 1:
		return ofChannel[0], ""
	case named == "" && len(allowed) == 1:
		return allowed[0], ""
	case slices.Contains(allowed, named):
		return named, ""
	case !ch.Config().SpokenOf(named, channel):
		return "", fmt.Sprintf("Questions about cluster “%s” are answered in its own channel only.", named)
	case len(allowed) == 0:
		return "", "Questions about a cluster are answered in its own channel only."
	case named == "":
		return "", "Which cluster? Add: cluster " + strings.Join(allowed, " | ")
	}

	return "", fmt.Sprintf("I do not know cluster “%s”. I know: %s.", cleanName(named), strings.Join(allowed, ", "))
}
