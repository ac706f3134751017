package chat

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
)

// In a storm, subjects beyond the bounds on threads share one card. A command for one of them must not reach the others,
// so that subject gets its own card, and the command waits for its first check.

// waitingCommand is a command that waits for its subject's first check. It is stored in an ask.
type waitingCommand struct {
	Command slack.Command `json:"command"`
	Given   givenCommand  `json:"order"`
	ReplyID string        `json:"reply_id"`
}

// splitFromOverflow gives the subject that a command names its own card, if it is on the shared one. It reports whether
// the command now waits for that card.
func (b *batch) splitFromOverflow(cmd slack.Command, given givenCommand, to addressee) bool {
	overflow, alert, found := b.findOnOverflow(cmd.ChannelID, given)
	if !found {
		return false
	}

	body, err := json.Marshal(waitingCommand{Command: cmd, Given: given, ReplyID: to.id})
	if err != nil {
		b.chat.Log.Error("an order could not be kept", "command_id", cmd.ID, "error", err)
		return false
	}

	b.Step(overflow, incident.GivenThread{Cluster: alert.Cluster, Subject: alert.Subject})
	own, opened := b.FindAbout(alert.Cluster, alert.Subject)
	if opened {
		b.KeepAsk(&worker.Ask{
			ID:             b.chat.NewID(),
			Key:            to.id,
			Channel:        cmd.ChannelID,
			Created:        b.Now,
			Incident:       own.ID,
			WaitingCommand: body,
		})
	}

	return opened
}

// findOnOverflow returns the card that gathers what a command names, and its alert there.
func (b *batch) findOnOverflow(channel string, given givenCommand) (_ incident.State, _ incident.Alert, found bool) {
	cfg := b.chat.Config()

	isNamed := func(alert incident.Alert) bool {
		cluster := cfg.NameCluster(alert.Cluster)
		isInCluster := given.Cluster == "" || strings.EqualFold(given.Cluster, cluster)
		hasName := given.Name != "" && given.Name == nameInCommands(alert.Subject)
		if !alert.Firing || !hasName {
			return false
		}

		return isInCluster && cfg.SpokenOf(cluster, channel)
	}

	for _, state := range b.listShownIn(channel) {
		if i := slices.IndexFunc(state.Alerts, isNamed); i >= 0 && state.Kind == incident.KindRest {
			return state, state.Alerts[i], true
		}
	}

	return incident.State{}, incident.Alert{}, false
}

// resumeCommand handles a command that has waited for its subject's card.
func (b *batch) resumeCommand(ctx context.Context, ask worker.Ask) {
	var waiting waitingCommand
	if err := json.Unmarshal(ask.WaitingCommand, &waiting); err != nil {
		b.chat.Log.Error("a waiting order could not be read", "incident_id", ask.Incident, "error", err)
		return
	}

	cmd := waiting.Command
	to := addressee{id: waiting.ReplyID, envelope: envelopeFor(cmd)}
	b.takeCommandForCard(ctx, cmd, waiting.Given, to)
}
