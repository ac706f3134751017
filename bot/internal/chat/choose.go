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
func listChoices(a worker.Ask) (all []diagnose.Target) {
	for _, name := range a.Near {
		t := diagnose.Target{Cluster: a.Target.Cluster, Topic: name}
		if a.Target.Group != "" {
			t.Group = name
			t.Topic = ""
		}

		all = append(all, t)
	}

	switch in := a.Intent; {
	case in == nil:
		return all
	case len(in.Fits) > 1 && (in.Named() || len(in.Others) == 0):
		return in.Fits
	default:
		return append(all, slices.DeleteFunc(slices.Clone(in.Others), func(t diagnose.Target) bool { return slices.Contains(all, t) })...)
	}
}

// addChoices adds a button for each of them.
func addChoices(a worker.Ask, m playbooks.Message) playbooks.Message {
	all := listChoices(a)
	if len(all) > maxChoices {
		m.Next = playbooks.T(fmt.Sprintf("type more of the name: over %d fit.", maxChoices))
		return m
	}

	if (len(a.Near) > 0 && !logLeads(a)) || (a.Intent != nil && len(a.Intent.Fits) > 1) {
		m.Next = playbooks.T("choose the one that you meant.")
		m.Command = ""
		m.Avoid = nil
		m.Buttons = nil
	}

	severalClusters := slices.ContainsFunc(all, func(t diagnose.Target) bool { return t.Cluster != all[0].Cluster })
	for i, t := range all {
		label := intent.Label(t)
		if i < len(a.Near) {
			label = a.Near[i]
		} else if severalClusters && !t.IsCluster() {
			label = t.Cluster + ": " + label // Slack may cut its end
		}

		m.Buttons = append(m.Buttons, playbooks.Button{Action: playbooks.ActionChoose, Label: label, Value: a.ID + "." + strconv.Itoa(i), Describe: "Look into " + label})
	}

	return m
}

// answerAtOnce answers what needs no look at a cluster: log lines that name nothing in it, and
// words that fit several names.
func (b *batch) answerAtOnce(c typed) string {
	a := b.newAsk(c)
	in := c.Intent
	a.Done = true
	b.KeepAsk(a)

	if in.Pasted {
		b.reply(c.Command, b.answerMessage(*a))
		return "logs"
	}

	b.reply(c.Command, addChoices(*a, in.Choice(b.chat.Config().Playbooks)))
	return "choice"
}

const notKept = "That is not kept any more. Please ask again."

// repeatBy is a command by whoever pressed a button, which is answered where the ask was.
func repeatBy(a worker.Ask, c slack.Click) slack.Command {
	again := slack.Command{ID: c.ID, ChannelID: a.Channel, ThreadTS: a.Thread, UserID: c.UserID, UserName: c.UserName}
	if a.URL != "" {
		again.ResponseURL = c.ResponseURL
	}
	return again
}

// choose asks again about a name that stood to choose.
func (b *batch) choose(ctx context.Context, c pressed) string {
	id, number, _ := strings.Cut(c.Value, ".")
	if number, ok := strings.CutPrefix(number, offerMark); ok {
		return b.takeOffer(ctx, c.Click, id, number)
	}

	a, ok := b.findAskIn(ctx, id, c.ChannelID)
	i, err := strconv.Atoi(number)
	if !ok || err != nil || i < 0 || i >= len(listChoices(*a)) {
		b.tell(c.ID, c.ResponseURL, notKept)
		return "unknown"
	}

	again := typed{
		Command: repeatBy(*a, c.Click),
		Intent:  &intent.Intent{Verb: intent.Diagnose, Fits: listChoices(*a)[i : i+1], Since: a.Since}, Logged: a.Logged,
	}

	if in := a.Intent; in != nil {
		again.Intent.Verb = in.Verb
		again.Intent.Since = in.Since
		again.Intent.Term = in.Term
		again.Intent.Pasted = in.Pasted
		again.Intent.Past = in.Past
		again.Intent.ErrorName = in.ErrorName
		again.Intent.AsksMeaning = in.AsksMeaning
	}

	q, _ := again.query() // an intent has no error
	return b.obey(ctx, again, q)
}
