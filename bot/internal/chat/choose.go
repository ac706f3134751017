package chat

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// maxChoices is how many names a person is asked to choose from.
const maxChoices = diagnose.MaxNear - 1

// listChoices lists what else a question may have meant.
func listChoices(ask worker.Ask) (all []diagnose.Target) {
	for _, name := range ask.Near {
		target := diagnose.Target{Cluster: ask.Target.Cluster, Topic: name}
		if ask.Target.Group != "" {
			target.Group = name
			target.Topic = ""
		}

		all = append(all, target)
	}

	switch reading := ask.Intent; {
	case reading == nil:
		return all
	case len(reading.Fits) > 1 && (reading.Named() || len(reading.Others) == 0):
		return reading.Fits
	default:
		return append(all, slices.DeleteFunc(slices.Clone(reading.Others), func(target diagnose.Target) bool { return slices.Contains(all, target) })...)
	}
}

// addChoices adds a button for each of them.
func addChoices(ask worker.Ask, message playbooks.Message) playbooks.Message {
	all := listChoices(ask)
	if len(all) > maxChoices {
		message.Next = playbooks.T(fmt.Sprintf("type more of the name: over %d fit.", maxChoices))
		return message
	}

	if (len(ask.Near) > 0 && !logHasHeadline(ask)) || (ask.Intent != nil && len(ask.Intent.Fits) > 1) {
		message.Next = playbooks.T("choose the one that you meant.")
		message.Command = ""
		message.Avoid = nil
		message.Buttons = nil
	}

	severalClusters := slices.ContainsFunc(all, func(target diagnose.Target) bool { return target.Cluster != all[0].Cluster })
	for i, target := range all {
		label := intent.Label(target)
		if i < len(ask.Near) {
			label = ask.Near[i]
		} else if severalClusters && !target.IsCluster() {
			label = target.Cluster + ": " + label // Slack may cut its end
		}

		message.Buttons = append(message.Buttons, playbooks.Button{Action: playbooks.ActionChoose, Label: label, Value: ask.ID + "." + strconv.Itoa(i), Describe: "Look into " + label})
	}

	return message
}

// answerAtOnce answers what needs no look at a cluster: log lines that name nothing in it, and
// words that fit several names.
func (b *batch) answerAtOnce(cmd typed) string {
	ask := b.newAsk(cmd)
	reading := cmd.Intent
	ask.Done = true
	b.KeepAsk(ask)

	if reading.Pasted {
		b.reply(cmd.Command, b.answerMessage(*ask))
		return "logs"
	}

	b.reply(cmd.Command, addChoices(*ask, reading.Choice(b.chat.Config().Playbooks)))
	return "choice"
}

const notKept = "That is not kept any more. Please ask again."

// newRepeatedCommand is a command by whoever pressed a button, which is answered where the ask was.
func newRepeatedCommand(ask worker.Ask, click slack.Click) slack.Command {
	again := slack.Command{ID: click.ID, ChannelID: ask.Channel, ThreadTS: ask.Thread, UserID: click.UserID, UserName: click.UserName}
	if ask.URL != "" {
		again.ResponseURL = click.ResponseURL
	}
	return again
}

// choose asks again about a name that stood to choose.
func (b *batch) choose(ctx context.Context, click pressed) string {
	id, number, _ := strings.Cut(click.Value, ".")
	if number, ok := strings.CutPrefix(number, offerMark); ok {
		return b.takeOffer(ctx, click.Click, id, number)
	}

	ask, ok := b.findAskIn(ctx, id, click.ChannelID)
	i, err := strconv.Atoi(number)
	if !ok || err != nil || i < 0 || i >= len(listChoices(*ask)) {
		b.tell(click.ID, click.ResponseURL, notKept)
		return "unknown"
	}

	again := typed{
		Command: newRepeatedCommand(*ask, click.Click),
		Intent:  &intent.Intent{Verb: intent.Diagnose, Fits: listChoices(*ask)[i : i+1], Since: ask.Since}, Logged: ask.Logged,
	}

	if reading := ask.Intent; reading != nil {
		again.Intent.Verb = reading.Verb
		again.Intent.Since = reading.Since
		again.Intent.Term = reading.Term
		again.Intent.Pasted = reading.Pasted
		again.Intent.Past = reading.Past
		again.Intent.ErrorName = reading.ErrorName
		again.Intent.AsksMeaning = reading.AsksMeaning
	}

	query, _ := again.query() // an intent has no error
	return b.answerQuery(ctx, again, query)
}
