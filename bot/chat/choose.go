package chat

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// maxChoices is how many names a person is asked to choose from.
const maxChoices = diagnose.MaxNear - 1

// listChoices lists what else a question may have meant.
func listChoices(ask worker.Ask) (choices []diagnose.Target) {
	for _, name := range ask.Near {
		if ask.Target.Group != "" {
			choices = append(choices, diagnose.Target{Cluster: ask.Target.Cluster, Group: name})
		} else {
			choices = append(choices, diagnose.Target{Cluster: ask.Target.Cluster, Topic: name})
		}
	}

	reading := ask.Intent
	if reading == nil {
		return choices
	}
	if len(reading.Fits) > 1 && (reading.Named() || len(reading.Others) == 0) {
		return reading.Fits
	}

	isListed := func(target diagnose.Target) bool { return slices.Contains(choices, target) }
	others := slices.DeleteFunc(slices.Clone(reading.Others), isListed)
	return append(choices, others...)
}

// addChoices adds a button for each target that a question may have meant.
func addChoices(ask worker.Ask, message richtext.Message) richtext.Message {
	choices := listChoices(ask)
	if len(choices) > maxChoices {
		message.Next = richtext.T(fmt.Sprintf("type more of the name: over %d fit.", maxChoices))
		return message
	}

	hasNearNames := len(ask.Near) > 0 && !logHasHeadline(ask)
	isAmbiguous := ask.Intent != nil && len(ask.Intent.Fits) > 1
	if hasNearNames || isAmbiguous {
		message.Next = richtext.T("choose the one that you meant.")
		message.Command = ""
		message.Diff = ""
		message.Avoid = nil
		message.Buttons = nil
	}

	severalClusters := slices.ContainsFunc(choices, func(target diagnose.Target) bool {
		return target.Cluster != choices[0].Cluster
	})

	for i, target := range choices {
		label := intent.Label(target)
		if i < len(ask.Near) {
			label = ask.Near[i]
		} else if severalClusters && !target.IsCluster() {
			label = target.Cluster + ": " + label // the cluster comes first, as Slack may cut a label's end
		}

		message.Buttons = append(message.Buttons, richtext.Button{
			Action:   richtext.ActionChoose,
			Label:    label,
			Value:    ask.ID + "." + strconv.Itoa(i),
			Describe: "Look into " + label,
		})
	}

	return message
}

// answerAtOnce answers what needs no reading of a cluster: log lines that name nothing in it, and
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

	b.reply(cmd.Command, addChoices(*ask, reading.Choice()))
	return "choice"
}

const notKept = "That is not kept any more. Please ask again."

// newRepeatedCommand returns a command by whoever pressed a button. It is answered where the original ask was.
func newRepeatedCommand(ask worker.Ask, click slack.Click) slack.Command {
	again := slack.Command{
		ID:        click.ID,
		ChannelID: ask.Channel,
		ThreadTS:  ask.Thread,
		UserID:    click.UserID,
		UserName:  click.UserName,
	}
	if ask.URL != "" {
		again.ResponseURL = click.ResponseURL
	}
	return again
}

// choose repeats a question for the target whose button was pressed. The button's value is ASK.NUMBER.
func (b *batch) choose(ctx context.Context, click pressed) string {
	id, number, _ := strings.Cut(click.Value, ".")
	if offerNumber, isOffer := strings.CutPrefix(number, offerMark); isOffer {
		return b.takeOffer(ctx, click.Click, id, offerNumber)
	}

	var choices []diagnose.Target
	ask, found := b.findAskIn(ctx, id, click.ChannelID)
	if found {
		choices = listChoices(*ask)
	}

	i, ok := parseIndex(number, len(choices))
	if !ok {
		b.tell(click.ID, click.ResponseURL, notKept)
		return "unknown"
	}

	reading := intent.Intent{Verb: intent.Diagnose, Since: ask.Since}
	if ask.Intent != nil {
		reading = *ask.Intent
	}

	reading.Fits = choices[i : i+1]
	reading.Others, reading.Typed, reading.Unknown, reading.Notes = nil, "", "", nil
	reading.Nearest, reading.TellsMore, reading.IsOfThread = nil, false, false

	return b.answerTyped(ctx, typed{Command: newRepeatedCommand(*ask, click.Click), Intent: &reading, Logged: ask.Logged, LogText: ask.LogText})
}

// parseIndex reads the number in a button's value as an index into a list of the given length.
func parseIndex(number string, length int) (index int, ok bool) {
	index, err := strconv.Atoi(number)
	return index, err == nil && index >= 0 && index < length
}
