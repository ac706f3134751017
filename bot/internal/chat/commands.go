package chat

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// OnCommand stores a command with what it was understood as. When it cannot, the person is told at once.
func (ch *Chat) OnCommand(ctx context.Context, cmd slack.Command) {
	cmd = ch.maskCommand(ctx, cmd)

	var err error
	var understood typed
	if announcement, ok := order.ReadMaintenance(cmd.Plain()); ok && !cmd.Question {
		err = findOrder(order.Maintenance).announce(ch, ctx, cmd, announcement)
	} else if orders, ok := ch.readOrders(ctx, cmd); ok {
		err = ch.Inbox.Append(ctx, inbox.Orders, orders)
	} else {
		understood = ch.interpretCommand(ctx, ch.addUserName(ctx, cmd))
		understood.CheckRefusal = ch.refuseCheckInThread(ctx, cmd)
		err = ch.Inbox.Append(ctx, inbox.Command, understood)
	}

	if err == nil && cmd.Attached != nil {
		err = ch.takeAttached(ctx, cmd, understood.hasPastedLines())
	}

	if err != nil {
		ch.Log.Error("command not kept", "command_id", cmd.ID, "error", err)
		ch.Metrics.Commands.WithLabelValues("unknown", "not_kept").Inc()
		ch.Outbox.AnswerNow(ctx, cmd.ID, outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, card.Sentence(notStored)))
	}
}

// takeCommand works a slash command or a mention, once.
func (b *batch) takeCommand(ctx context.Context, cmd typed) {
	if !b.Once(ctx, "command "+cmd.ID) {
		return
	}

	b.checkRefusal = cmd.CheckRefusal

	query, err := cmd.query()
	here, inThread := b.findThreadIncident(ctx, cmd.Command, slack.Query{})
	verb := string(query.Verb)
	result := "usage"

	switch {
	case cmd.onlyIntroducesFiles():
		verb = string(slack.VerbDiagnose)
		result = "logs"
		if inThread && cmd.isRemark() && !cmd.hasPastedLines() {
			b.keepNote(here, person{cmd.UserName, cmd.UserID}, cmd.Plain())
		}
	case inThread && cmd.LogText.Recognised > 0 && takesLogs(here, cmd.LogText):
		result = b.takeLog(here, cmd.LogText, person{cmd.UserName, cmd.UserID}, addressee{cmd.ID, outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, playbooks.Message{})})
		if cmd.Intent.ErrorName.IsAboutFetchSessions() { // a group's incident reads no cache
			b.diagnoseErrorInThread(ctx, cmd, here)
		}
	case inThread && cmd.asksCauseOfError():
		if cmd.saysMoreThanTheError() {
			b.takeThreadMessage(ctx, cmd.Command, here, cmd.listNamed()...)
		}
		result = b.diagnoseErrorInThread(ctx, cmd, here)
	case inThread && cmd.isFollowUp(here):
		verb = "question"
		result = string(b.takeThreadMessage(ctx, cmd.Command, here, cmd.listNamed()...))
	case err != nil:
		verb = "unknown"
		b.reply(cmd.Command, card.Sentence(err.Error()))
	case !inThread && strings.TrimSpace(cmd.Text) == "" && len(b.listOwnIncidents(cmd.ChannelID)) > 0:
		result = b.answerAboutOwnIncidents(ctx, cmd.Command)
	default:
		result = b.answerQuery(ctx, cmd, query)
	}

	b.countCommand(cmd.ID, verb, result)
}

func (b *batch) countCommand(id, verb, result string) {
	b.AfterCommit(func() {
		b.chat.Metrics.Commands.WithLabelValues(verb, result).Inc()
		b.chat.Log.Info("command taken", "command_id", id, "verb", verb, "result", result)
	})
}

// findThreadIncident finds the incident in whose thread somebody asks without saying about
// what.
func (b *batch) findThreadIncident(ctx context.Context, cmd slack.Command, query slack.Query) (incident.State, bool) {
	if cmd.ThreadTS == "" || query.Group+query.Topic+query.Cluster != "" || query.Broker != nil {
		return incident.State{}, false
	}

	id, ok, err := b.chat.Store.ThreadAt(ctx, cmd.ChannelID, cmd.ThreadTS)
	if err != nil {
		b.chat.Log.Error("it could not be seen which thread a mention is in", "command_id", cmd.ID, "error", err)
	}

	if !ok {
		return incident.State{}, false
	}

	state, there := b.Incident(id)
	if !there { // it is closed
		state, there = b.ReadClosed(ctx, id)
	}

	return state, there && !state.Gathers()
}

func toBrokerID(n *int) *int32 {
	if n == nil {
		return nil
	}
	id := int32(*n)
	return &id
}

// clusterFor finds the cluster that a command is about. A channel may stand for
// a cluster, and a cluster may be spoken about in its channels only.
func (ch *Chat) clusterFor(named, channel string) (cluster, problem string) {
	if len(ch.Config().Clusters) == 0 {
		if named == "" {
			named = ch.Config().Labels.DefaultCluster
		}
		return named, ""
	}

	var names, here []string
	for _, c := range ch.Config().Clusters {
		if ch.Config().SpokenOf(c.Name, channel) {
			names = append(names, c.Name)
		}
		if slices.Contains(c.Channels, channel) {
			here = append(here, c.Name)
		}
	}

	switch {
	case named == "" && len(here) == 1:
		return here[0], ""
	case named == "" && len(names) == 1:
		return names[0], ""
	case slices.Contains(names, named):
		return named, ""
	case !ch.Config().SpokenOf(named, channel):
		return "", fmt.Sprintf("Questions about cluster “%s” are answered in its own channel only.", named)
	case len(names) == 0:
		return "", "Questions about a cluster are answered in its own channel only."
	case named == "":
		return "", "Which cluster? Add: cluster " + strings.Join(names, " | ")
	}

	return "", fmt.Sprintf("I do not know cluster “%s”. I know: %s.", playbooks.Clean(named, card.MaxName), strings.Join(names, ", "))
}
