package chat

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// takeGivenCommands handles the commands of a message, once.
func (b *batch) takeGivenCommands(ctx context.Context, cmd givenCommands) {
	if !b.Once(ctx, "command "+cmd.ID) {
		return
	}

	b.checkRefusal = cmd.CheckRefusal

	for _, given := range cmd.Given {
		kind := string(given.Kind)

		// An edited message arrives again, and must not acknowledge or release a second time.
		if cmd.MessageTS != "" && !given.Kind.Mutes() {
			isFirstTime := b.Once(ctx, "order "+cmd.ChannelID+" "+cmd.MessageTS+" "+kind)
			if !isFirstTime {
				continue
			}
		}

		to := addressee{id: cmd.ID + " " + kind, envelope: envelopeFor(cmd.Command)}
		result := b.takeGivenCommand(ctx, cmd.Command, given, to)
		b.countCommand(cmd.ID, kind, result)
	}

	// A message in a thread may hold a question besides its commands.
	isOnlyProposed := func(given givenCommand) bool { return given.Asked || given.Kind.Mutes() }
	asksBesides := cmd.Question && !slices.ContainsFunc(cmd.Given, isOnlyProposed)

	if _, inThread := b.findThreadIncident(ctx, cmd.Command); inThread && asksBesides {
		reading := intent.Read(cmd.Plain(), b.chat.describePlace(ctx, cmd.Command))
		b.answerTyped(ctx, typed{Command: cmd.Command, Intent: &reading})
	}
}

// offerToAcknowledge answers a remark that asks nothing while mentions repeat. Its author may think that the remark
// has stopped them.
func (b *batch) offerToAcknowledge(cmd slack.Command, state incident.State) {
	if state.Mentions.Reason == incident.MentionRepeat {
		to := addressee{id: cmd.ID, envelope: envelopeFor(cmd)}
		b.propose(to, proposal{Command: intent.Command{Kind: intent.Acknowledge}, Incident: state.ID})
	}
}

func (b *batch) takeGivenCommand(ctx context.Context, cmd slack.Command, given givenCommand, to addressee) string {
	if given.Refusal != "" {
		b.send(to, card.Sentence(given.Refusal))
		return "not_allowed"
	}
	return findCommandAction(given.Kind).takeGivenCommand(b, ctx, cmd, given, to)
}

// takeUndoCommand shows the list, whose buttons say what each would undo.
func (b *batch) takeUndoCommand(_ context.Context, cmd slack.Command, _ givenCommand, to addressee) string {
	message := b.listMessage(cmd.ChannelID)
	summary := "I undid nothing yet. What I have muted is listed below, with its Undo. " + message.Summary.String()
	message.Summary = richtext.T(strings.TrimSpace(summary))
	b.send(to, message)
	return "ok"
}

// takeGroupCommand proposes an override for a group or a topic.
func (b *batch) takeGroupCommand(ctx context.Context, cmd slack.Command, given givenCommand, to addressee) string {
	incidents := b.listAddressedIncidents(ctx, cmd, given.Command)
	return b.offerChoices(to, given.Command, b.chat.listChoices(given, incidents, cmd.ChannelID))
}

// takeIncidentCommand acknowledges or releases at once where no doubt is left, and proposes all else.
func (b *batch) takeIncidentCommand(ctx context.Context, cmd slack.Command, given givenCommand, to addressee) string {
	b.splitFromOverflow(cmd.ChannelID, given)

	incidents := b.listAddressedIncidents(ctx, cmd, given.Command)
	incidents = findNamed(incidents, given.Command, func(state incident.State) (string, []string) {
		return b.chat.Config().RefIn(state, "").Cluster, listNames(state)
	})

	if len(incidents) == 0 && given.Name == "" && b.chat.Config().IsTeamChannel(cmd.ChannelID) {
		b.send(to, card.Sentence("There is no open incident here, so I did nothing. To act on another team's, name its group."))
		return "no_fit"
	}

	if len(incidents) == 1 && !b.needsConfirmation(given.Command, incidents[0], cmd.ChannelID) {
		message, result := b.setOwner(incidents[0], given.Kind, person{cmd.UserName, cmd.UserID})
		b.send(to, message)
		return result
	}

	return b.offerChoices(to, given.Command, b.chat.listChoices(given, incidents, cmd.ChannelID))
}

// needsConfirmation reports whether a command that fits one incident must still be confirmed with a button.
func (b *batch) needsConfirmation(given intent.Command, state incident.State, channel string) bool {
	if b.chat.Config().IsForeign(state, channel) {
		return true
	}
	if given.Kind.Mutes() || given.Asked {
		return true
	}

	return !isMeantExactly(given, state)
}

// isMeantExactly reports whether a command names nothing, or one of an incident's subjects by its whole name.
func isMeantExactly(given intent.Command, state incident.State) bool {
	return given.Name == "" || slices.Contains(listNames(state), given.Name)
}

// listAddressedIncidents lists the incidents that a command may be meant for. In a thread that is the thread's, unless
// the command names something else.
func (b *batch) listAddressedIncidents(ctx context.Context, cmd slack.Command, given intent.Command) []incident.State {
	id, inThread, err := b.chat.Store.ThreadAt(ctx, cmd.ChannelID, cmd.ThreadTS)
	if err != nil {
		b.chat.Log.Error("it could not be seen which thread a command is in", "command_id", cmd.ID, "error", err)
		return nil
	}

	if inThread && cmd.ThreadTS != "" {
		here, ok := b.Incident(id)
		if !ok {
			here, ok = b.ReadClosed(ctx, id)
		}

		if !ok && given.Name == "" && len(b.chat.Config().Teams) > 0 {
			return nil // the thread's incident has moved to another channel
		}
		if ok && isMeantExactly(given, here) {
			return []incident.State{here}
		}
	}

	return slices.DeleteFunc(b.ListOpen(), func(state incident.State) bool {
		cfg := b.chat.Config()
		needsItsName := given.Name == "" && cfg.IsTeamChannel(cmd.ChannelID) && cfg.IsForeign(state, cmd.ChannelID)
		takesCommands := state.IsOpen() && !state.Hidden && !state.IsList()

		return needsItsName || !takesCommands || !cfg.IsSpokenOf(state, cmd.ChannelID)
	})
}

// listChoices returns a proposal for each incident that a command may be meant for, or if it is an override, for each
// group or topic. from is the channel in which the command was typed.
func (ch *Chat) listChoices(given givenCommand, incidents []incident.State, from string) (choices []proposal) {
	if !given.Kind.IsOverride() {
		for _, state := range incidents {
			choices = append(choices, proposal{Command: given.Command, Incident: state.ID, From: from})
		}
		return choices
	}

	var candidates []routing.Ref
	for _, state := range incidents {
		if !given.OfTopic {
			candidates = append(candidates, ch.Config().ListGroups(state)...)
		}
		if given.Kind == intent.Ignore {
			candidates = append(candidates, ch.Config().ListTopics(state)...)
		}
	}

	if given.Name != "" {
		candidates = append(candidates, given.Groups...)
	}

	for _, ref := range findNamed(candidates, given.Command, routing.Ref.Describe) {
		isListed := slices.ContainsFunc(choices, func(choice proposal) bool { return choice.Group == ref })
		if !isListed {
			choices = append(choices, proposal{Command: given.Command, Group: ref, More: given.More, From: from})
		}
	}

	return choices
}

// listNames lists the names by which a command may address an incident.
func listNames(state incident.State) (names []string) {
	for _, subject := range state.ListSubjects() {
		names = append(names, nameInCommands(subject))
	}
	return names
}

// nameInCommands is "orders" for a group, and "broker 3" for a broker.
func nameInCommands(subject incident.Subject) string {
	if subject.Kind == incident.SubjectBroker {
		return subject.String()
	}
	return subject.Name
}

// explainNoFit says why a command has nothing to act on.
func explainNoFit(given intent.Command) string {
	what := "open incident"
	if given.OfTopic {
		what = "topic"
	} else if given.Kind.IsOverride() {
		what = "consumer group"
	}

	switch {
	case given.Name != "":
		named := cleanName(given.Name)
		if given.Cluster != "" {
			named += "” in “" + cleanName(given.Cluster)
		}
		return fmt.Sprintf("I know no %s that fits “%s”, so I did nothing. /kafka-diagnose list shows what is open.", what, named)
	case given.OfTopic:
		return "Which topic? Name it, for example: ignore topic payments for 2 days."
	case given.Kind.IsOverride():
		return "Which group? Name it, for example: ignore orders for 2 days, or: orders is a nightly job."
	}

	return "There is no open incident, so I did nothing."
}

// setOwner acknowledges or releases an incident, and returns the answer with the result for the metric.
func (b *batch) setOwner(state incident.State, kind intent.CommandKind, by person) (richtext.Message, string) {
	ack := state.FindMute(incident.MuteAck)

	switch {
	case state.Phase == incident.Closed:
		return card.Sentence("That incident is closed."), "closed"
	case kind != intent.Release && state.HasEnded():
		return card.Sentence("That incident is over, so there is nothing to acknowledge."), "closed"
	case kind == intent.Release && ack == nil:
		return card.Sentence("Nobody was on it any more."), "repeated"
	case kind == intent.Release:
		b.Step(state, incident.Released{By: by.String()})
		return by.announce("released " + b.chat.Cards.NameIncident(state) + "."), "ok"
	case ack != nil:
		message := card.Sentence("Already acknowledged by " + ack.By + ".")
		message.Summary = richtext.Rich{
			{Text: "Already acknowledged by "},
			richtext.Somebody(ack.By, ack.ByID),
			{Text: "."},
		}
		return message, "repeated"
	}

	b.Step(state, incident.Muted{Mute: incident.Mute{Kind: incident.MuteAck, By: by.String(), ByID: by.id}})
	return by.announce("acknowledged " + b.chat.Cards.NameIncident(state) + "."), "ok"
}
