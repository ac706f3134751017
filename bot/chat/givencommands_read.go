package chat

import (
	"context"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Commands are read, and their names resolved, as their message arrives. givencommands.go handles them in the worker.

// givenCommands is a message that holds commands such as "ack", as it waits in the inbox.
type givenCommands struct {
	slack.Command
	Given []givenCommand `json:"orders"`
	// CheckRefusal is why the author may not have an incident checked; see [batch].
	CheckRefusal string `json:"check_refusal,omitempty"`
}

// givenCommand is a command together with what Slack and Kafka had to be asked for it, because the worker asks neither.
type givenCommand struct {
	intent.Command
	// Refusal is why this person may not give it.
	Refusal string `json:"refusal,omitempty"`
	// Groups are the groups in Kafka that the command's name fits, or else the topics that it fits.
	Groups []routing.Ref `json:"groups,omitempty"`
	// More has one group or topic for each of the command's further names.
	More []routing.Ref `json:"more,omitempty"`
}

// readGivenCommands finds the commands in a message; ok is false for a question.
func (ch *Chat) readGivenCommands(ctx context.Context, cmd slack.Command) (event givenCommands, ok bool) {
	commands := intent.ReadCommands(cmd.Plain())
	if len(commands) == 0 {
		return event, false
	}

	var groups, topics []routing.Ref
	for _, cluster := range ch.listNames(ctx, cmd.ChannelID).Clusters {
		for _, id := range cluster.Groups {
			groups = append(groups, routing.Ref{Cluster: cluster.Name, Group: id})
		}
		for name := range cluster.Topics {
			topics = append(topics, routing.Ref{Cluster: cluster.Name, Topic: name})
		}
	}

	event.Command = ch.addUserName(ctx, cmd)
	event.CheckRefusal = ch.refuseCheckInThread(ctx, cmd)

	for _, given := range commands {
		// "Can you ack?" may be a request, to the bot or to a colleague.
		isInQuestion := cmd.Question && !slices.Contains(intent.ReadCommands(cmd.Plain()+"?"), given)
		given.Asked = given.Asked || cmd.ToOthers || isInQuestion

		fits := findFits(given, groups, topics)
		resolved := givenCommand{
			Command: given,
			Refusal: ch.refuseCommand(ctx, cmd, findCommandAction(given.Kind).right),
			Groups:  fits[:min(len(fits), maxOffered+1)],
		}
		resolved.resolveMoreNames(groups, topics)
		event.Given = append(event.Given, resolved)
	}

	// A group may be called "ack" or "ignore". Then "ack" and "ignore lag" are questions about that group, unless the
	// command has something else to act on.
	words := strings.Fields(cmd.Plain())
	isFirstWord := func(ref routing.Ref) bool { return ref.Group == words[0] }
	mayBeQuestion := len(words) <= 2 && slices.ContainsFunc(groups, isFirstWord)
	if !mayBeQuestion {
		return event, true
	}

	first := event.Given[0]
	if first.Name == "" {
		return event, ch.readThreadIncident(ctx, cmd).ID != ""
	}
	return event, len(first.Groups) > 0
}

// findFits returns the groups that a command's name fits. Only "ignore" may mean topics instead.
func findFits(given intent.Command, groups, topics []routing.Ref) []routing.Ref {
	fits := findNamed(groups, given, routing.Ref.Describe)
	if given.Kind == intent.Ignore && (given.OfTopic || len(fits) == 0) {
		return findNamed(topics, given, routing.Ref.Describe)
	}
	return fits
}

// resolveMoreNames refuses a command with several names unless each fits one group or topic: no part of it may get lost.
func (t *givenCommand) resolveMoreNames(groups, topics []routing.Ref) {
	if t.MoreNames == "" || t.Refusal != "" {
		return
	}

	names := append([]string{t.Name}, strings.Split(t.MoreNames, "\n")...)
	for i, name := range names {
		one := t.Command
		one.Name = name
		fits := findFits(one, groups, topics)

		switch {
		case len(fits) == 0:
			t.Refusal = explainNoFit(one)
		case len(fits) > 1:
			t.Refusal = "Several names fit “" + cleanName(name) + "”, so I did nothing. " +
				"Give the whole name, and the cluster if there are several."
		case i > 0:
			t.More = append(t.More, fits[0])
		}
	}
}

// findNamed returns the candidates that have the command's name, or else those that have it as a part of theirs. Without
// a name, everything in the order's cluster fits.
func findNamed[T any](candidates []T, given intent.Command, describe func(T) (cluster string, names []string)) []T {
	wanted := strings.ToLower(given.Name)
	containsWanted := func(name string) bool { return strings.Contains(strings.ToLower(name), wanted) }

	var exact, partial []T
	for _, candidate := range candidates {
		cluster, names := describe(candidate)
		if given.Cluster != "" && !strings.EqualFold(given.Cluster, cluster) {
			continue
		}

		switch {
		case given.Name == "" || slices.Contains(names, given.Name):
			exact = append(exact, candidate)
		case slices.ContainsFunc(names, containsWanted):
			partial = append(partial, candidate)
		}
	}

	if len(exact) > 0 {
		return exact
	}
	return partial
}
