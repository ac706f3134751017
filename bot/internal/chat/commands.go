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
func (ch *Chat) OnCommand(ctx context.Context, c slack.Command) {
	c = ch.maskCommand(ctx, c)

	var err error
	var understood typed
	if a, ok := order.ReadMaintenance(c.Plain()); ok && !c.Question {
		err = findOrder(order.Maintenance).announce(ch, ctx, c, a)
	} else if orders, ok := ch.readOrders(ctx, c); ok {
		err = ch.Inbox.Append(ctx, inbox.Orders, orders)
	} else {
		understood = ch.understand(ctx, ch.addUserName(ctx, c))
		understood.CheckRefusal = ch.refuseCheckInThread(ctx, c)
		err = ch.Inbox.Append(ctx, inbox.Command, understood)
	}

	if err == nil && c.Attached != nil {
		err = ch.takeAttached(ctx, c, understood.hasPastedLines())
	}

	if err != nil {
		ch.Log.Error("command not kept", "command_id", c.ID, "error", err)
		ch.Metrics.Commands.WithLabelValues("unknown", "not_kept").Inc()
		ch.Outbox.AnswerNow(ctx, c.ID, outbox.ReplyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, card.Sentence(notStored)))
	}
}

// command works a slash command or a mention, once.
func (b *batch) command(ctx context.Context, c typed) {
	if !b.Once(ctx, "command "+c.ID) {
		return
	}

	b.checkRefusal = c.CheckRefusal

	q, err := c.query()
	here, inThread := b.threadOf(ctx, c.Command, slack.Query{})
	verb := string(q.Verb)
	result := "usage"

	switch {
	case c.onlyIntroducesFiles():
		verb = string(slack.VerbDiagnose)
		result = "logs"
		if inThread && c.isRemark() && !c.hasPastedLines() {
			b.keepNote(here, person{c.UserName, c.UserID}, c.Plain())
		}
	case inThread && c.LogText.Recognised > 0 && takesLogs(here, c.LogText):
		result = b.takeLog(here, c.LogText, person{c.UserName, c.UserID}, addressee{c.ID, outbox.ReplyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, playbooks.Message{})})
		if c.Intent.ErrorName.IsAboutFetchSessions() { // a group's incident reads no cache
			b.diagnoseErrorInThread(ctx, c, here)
		}
	case inThread && c.asksCauseOfError():
		if c.saysMoreThanTheError() {
			b.inThread(ctx, c.Command, here, c.listNamed()...)
		}
		result = b.diagnoseErrorInThread(ctx, c, here)
	case inThread && c.followsUp(here):
		verb = "question"
		result = string(b.inThread(ctx, c.Command, here, c.listNamed()...))
	case err != nil:
		verb = "unknown"
		b.reply(c.Command, card.Sentence(err.Error()))
	case !inThread && strings.TrimSpace(c.Text) == "" && len(b.listOwnIncidents(c.ChannelID)) > 0:
		result = b.answerAboutOwnIncidents(ctx, c.Command)
	default:
		result = b.obey(ctx, c, q)
	}

	b.countCommand(c.ID, verb, result)
}

func (b *batch) countCommand(id, verb, result string) {
	b.AfterCommit(func() {
		b.chat.Metrics.Commands.WithLabelValues(verb, result).Inc()
		b.chat.Log.Info("command taken", "command_id", id, "verb", verb, "result", result)
	})
}

// threadOf finds the incident in whose thread somebody asks without saying about
// what.
func (b *batch) threadOf(ctx context.Context, c slack.Command, q slack.Query) (incident.State, bool) {
	if c.ThreadTS == "" || q.Group+q.Topic+q.Cluster != "" || q.Broker != nil {
		return incident.State{}, false
	}

	id, ok, err := b.chat.Store.ThreadAt(ctx, c.ChannelID, c.ThreadTS)
	if err != nil {
		b.chat.Log.Error("it could not be seen which thread a mention is in", "command_id", c.ID, "error", err)
	}

	if !ok {
		return incident.State{}, false
	}

	st, there := b.Incident(id)
	if !there { // it is closed
		st, there = b.ReadClosed(ctx, id)
	}

	return st, there && !st.Gathers()
}

func broker32(n *int) *int32 {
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
