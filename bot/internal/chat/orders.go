package chat

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// ordered is a command that holds orders, as it waits in the inbox.
type ordered struct {
	slack.Command
	Orders []typedOrder `json:"orders"`
	// CheckRefusal is that of [batch].
	CheckRefusal string `json:"check_refusal,omitempty"`
}

// typedOrder is an order with what Slack and Kafka had to be asked for it: the worker asks neither.
type typedOrder struct {
	order.Order
	// Refusal is why this person may not give it.
	Refusal string `json:"refusal,omitempty"`
	// Groups are those in Kafka that its name fits, or else such topics.
	Groups []routing.Ref `json:"groups,omitempty"`
	// More are those of its further names.
	More []routing.Ref `json:"more,omitempty"`
}

func (ch *Chat) addUserName(ctx context.Context, cmd slack.Command) slack.Command {
	if people, can := ch.People.(userNamer); can && cmd.UserName == "" {
		cmd.UserName = people.UserName(ctx, cmd.UserID)
	}
	return cmd
}

// readOrders finds the orders in a command; ok is false for a question.
func (ch *Chat) readOrders(ctx context.Context, cmd slack.Command) (out ordered, ok bool) {
	orders := order.Read(cmd.Plain())
	if len(orders) == 0 {
		return out, false
	}

	var groups, topics []routing.Ref
	for _, k := range ch.listKnown(ctx, cmd.ChannelID).Clusters {
		for _, id := range k.Groups {
			groups = append(groups, routing.Ref{Cluster: k.Name, Group: id})
		}

		for name := range k.Topics {
			topics = append(topics, routing.Ref{Cluster: k.Name, Topic: name})
		}
	}

	out.Command = ch.addUserName(ctx, cmd)
	out.CheckRefusal = ch.refuseCheckInThread(ctx, cmd)
	for _, given := range orders {
		// "Can you ack?" may be a request, to the bot or to a colleague.
		given.Asked = given.Asked || cmd.ToOthers || (cmd.Question && !slices.Contains(order.Read(cmd.Plain()+"?"), given))
		fits := findFits(given, groups, topics)
		typed := typedOrder{Order: given, Refusal: ch.refuseCommand(ctx, cmd, findOrder(given.Kind).right), Groups: fits[:min(len(fits), maxOffered+1)]}
		typed.resolveMoreNames(groups, topics)
		out.Orders = append(out.Orders, typed)
	}

	// "ack" and "ignore lag" ask about a group of that name, unless they have something else to act on.
	words := strings.Fields(cmd.Plain())
	first := out.Orders[0]
	if len(words) <= 2 && slices.ContainsFunc(groups, func(ref routing.Ref) bool { return ref.Group == words[0] }) {
		return out, (first.Name == "" && ch.threadCluster(ctx, cmd) != "") || (first.Name != "" && len(first.Groups) > 0)
	}

	return out, true
}

func findFits(given order.Order, groups, topics []routing.Ref) []routing.Ref {
	fits := findNamed(groups, given, routing.Ref.Describe)
	if given.Kind == order.Ignore && (given.OfTopic || len(fits) == 0) {
		return findNamed(topics, given, routing.Ref.Describe)
	}
	return fits
}

// resolveMoreNames refuses an order with several names unless each fits one group or topic: no part of it may get lost.
func (t *typedOrder) resolveMoreNames(groups, topics []routing.Ref) {
	if t.MoreNames == "" || t.Refusal != "" {
		return
	}

	for i, name := range append([]string{t.Name}, strings.Split(t.MoreNames, "\n")...) {
		one := t.Order
		one.Name = name
		switch fits := findFits(one, groups, topics); {
		case len(fits) == 0:
			t.Refusal = explainNoFit(one)
		case len(fits) > 1:
			t.Refusal = "Several names fit “" + playbooks.Clean(name, card.MaxName) + "”, so I did nothing. Give the whole name, and the cluster if there are several."
		case i > 0:
			t.More = append(t.More, fits[0])
		}
	}
}

// findNamed returns what has the order's name, or else what has it as a part. Without a name, everything in the
// order's cluster fits.
func findNamed[T any](all []T, given order.Order, describe func(T) (cluster string, names []string)) []T {
	var whole, part []T
	wanted := strings.ToLower(given.Name)
	for _, x := range all {
		switch cluster, names := describe(x); {
		case given.Cluster != "" && !strings.EqualFold(given.Cluster, cluster):
		case given.Name == "" || slices.Contains(names, given.Name):
			whole = append(whole, x)
		case slices.ContainsFunc(names, func(n string) bool { return strings.Contains(strings.ToLower(n), wanted) }):
			part = append(part, x)
		}
	}

	if len(whole) > 0 {
		return whole
	}

	return part
}

// takeOrders works the orders of a command, once.
func (b *batch) takeOrders(ctx context.Context, cmd ordered) {
	if !b.Once(ctx, "command "+cmd.ID) {
		return
	}

	b.checkRefusal = cmd.CheckRefusal

	for _, given := range cmd.Orders {
		if cmd.MessageTS != "" && !given.Kind.Mutes() && !b.Once(ctx, "order "+cmd.ChannelID+" "+cmd.MessageTS+" "+string(given.Kind)) {
			continue // its message was edited
		}
		to := addressee{id: cmd.ID + " " + string(given.Kind), envelope: outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, playbooks.Message{})}
		b.countCommand(cmd.ID, string(given.Kind), b.takeOrder(ctx, cmd.Command, given, to))
	}

	askedBesides := cmd.Question && !slices.ContainsFunc(cmd.Orders, func(given typedOrder) bool { return given.Asked || given.Kind.Mutes() })
	if here, inThread := b.findThreadIncident(ctx, cmd.Command, slack.Query{}); inThread && askedBesides {
		b.takeThreadMessage(ctx, cmd.Command, here)
	}
}

// offerToAcknowledge answers a remark that asks nothing while mentions repeat: its author may think that it has stopped them.
func (b *batch) offerToAcknowledge(cmd slack.Command, state incident.State) {
	if state.Mention.Reason == incident.MentionRepeat {
		to := addressee{id: cmd.ID, envelope: outbox.ReplyTo(cmd.ResponseURL, cmd.ChannelID, cmd.ThreadTS, playbooks.Message{})}
		b.propose(to, directive{Order: order.Order{Kind: order.Acknowledge}, Incident: state.ID})
	}
}

func (b *batch) takeOrder(ctx context.Context, cmd slack.Command, given typedOrder, to addressee) string {
	if given.Refusal != "" {
		b.send(to, card.Sentence(given.Refusal))
		return "not_allowed"
	}
	return findOrder(given.Kind).takeOrder(b, ctx, cmd, given, to)
}

// takeUndoOrder shows the list, whose buttons say what each would undo.
func (b *batch) takeUndoOrder(_ context.Context, cmd slack.Command, _ typedOrder, to addressee) string {
	message := b.listMessage(cmd.ChannelID)
	message.Summary = playbooks.T(strings.TrimSpace("I undid nothing yet. What I have muted is listed below, with its Undo. " + message.Summary.String()))
	b.send(to, message)
	return "ok"
}

// takeGroupOrder proposes an override for a group or a topic.
func (b *batch) takeGroupOrder(ctx context.Context, cmd slack.Command, given typedOrder, to addressee) string {
	incidents := b.listAddressedIncidents(ctx, cmd, given.Order)
	return b.offerChoices(to, given.Order, setChannel(cmd.ChannelID, b.chat.listOverrideChoices(given, incidents)))
}

// takeIncidentOrder acknowledges or releases at once where no doubt is left, and proposes all else.
func (b *batch) takeIncidentOrder(ctx context.Context, cmd slack.Command, given typedOrder, to addressee) string {
	if b.splitFromOverflow(cmd, given, to) {
		return "waits"
	}
	return b.takeOrderForCard(ctx, cmd, given, to)
}

// takeOrderForCard is takeIncidentOrder once its subject has a card.
func (b *batch) takeOrderForCard(ctx context.Context, cmd slack.Command, given typedOrder, to addressee) string {
	incidents := b.listAddressedIncidents(ctx, cmd, given.Order)
	incidents = findNamed(incidents, given.Order, func(state incident.State) (string, []string) {
		return b.chat.Config().RefIn(state, "").Cluster, listNames(state)
	})

	if len(incidents) == 0 && given.Name == "" && b.chat.Config().IsTeamChannel(cmd.ChannelID) {
		b.send(to, card.Sentence("There is no open incident here, so I did nothing. To act on another team's, name its group."))
		return "no_fit"
	}

	if len(incidents) == 1 && !b.chat.Config().IsForeign(incidents[0], cmd.ChannelID) && !given.Kind.Mutes() && !given.Asked && (given.Name == "" || slices.Contains(listNames(incidents[0]), given.Name)) {
		message, result := b.setOwner(incidents[0], given.Kind, person{cmd.UserName, cmd.UserID})
		b.send(to, message)
		return result
	}

	var choices []directive
	for _, state := range incidents {
		choices = append(choices, directive{Order: given.Order, Incident: state.ID})
	}

	return b.offerChoices(to, given.Order, setChannel(cmd.ChannelID, choices))
}

func setChannel(channel string, choices []directive) []directive {
	for i := range choices {
		choices[i].From = channel
	}
	return choices
}

// listAddressedIncidents lists the incidents that an order may be meant for: the thread's, unless it names something else.
func (b *batch) listAddressedIncidents(ctx context.Context, cmd slack.Command, given order.Order) []incident.State {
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

		if !ok && given.Name == "" && len(b.chat.Config().Teams) > 0 { // the thread of one that has moved away
			return nil
		}
		if ok && (given.Name == "" || slices.Contains(listNames(here), given.Name)) {
			return []incident.State{here}
		}
	}

	return slices.DeleteFunc(b.ListOpen(), func(state incident.State) bool {
		needsItsName := given.Name == "" && b.chat.Config().IsTeamChannel(cmd.ChannelID) && b.chat.Config().IsForeign(state, cmd.ChannelID)
		return needsItsName || !inspect.IsOpen(state) || state.Hidden || state.Gathers() || !b.chat.Config().IsSpokenOf(state, cmd.ChannelID)
	})
}

// listOverrideChoices lists the groups and topics that a lesson may be meant for.
func (ch *Chat) listOverrideChoices(given typedOrder, incidents []incident.State) (choices []directive) {
	var groups []routing.Ref
	for _, state := range incidents {
		if !given.OfTopic {
			groups = append(groups, ch.Config().ListGroups(state)...)
		}
		if given.Kind == order.Ignore {
			groups = append(groups, ch.Config().ListTopics(state)...)
		}
	}

	if given.Name != "" {
		groups = append(groups, given.Groups...)
	}

	for _, ref := range findNamed(groups, given.Order, routing.Ref.Describe) {
		if wanted := (directive{Order: given.Order, Group: ref, More: given.More}); !slices.ContainsFunc(choices, func(x directive) bool { return x.Group == ref }) {
			choices = append(choices, wanted)
		}
	}

	return choices
}

// listNames lists the names by which an order may address an incident.
func listNames(state incident.State) (names []string) {
	for _, subject := range inspect.ListSubjects(state) {
		names = append(names, nameInOrders(subject))
	}
	return names
}

// nameInOrders is "orders" for a group, and "broker 3" for a broker.
func nameInOrders(subject incident.Subject) string {
	if subject.Kind == incident.SubjectBroker {
		return subject.String()
	}
	return subject.Name
}

// explainNoFit says why an order has nothing to act on.
func explainNoFit(given order.Order) string {
	what := "open incident"
	if given.OfTopic {
		what = "topic"
	} else if given.Kind.IsLesson() {
		what = "consumer group"
	}

	switch {
	case given.Name != "":
		named := playbooks.Clean(given.Name, card.MaxName)
		if given.Cluster != "" {
			named += "” in “" + playbooks.Clean(given.Cluster, card.MaxName)
		}
		return fmt.Sprintf("I know no %s that fits “%s”, so I did nothing. /kafka-diagnose list shows what is open.", what, named)
	case given.OfTopic:
		return "Which topic? Name it, for example: ignore topic payments for 2 days."
	case given.Kind.IsLesson():
		return "Which group? Name it, for example: ignore orders for 2 days, or: orders is a nightly job."
	}

	return "There is no open incident, so I did nothing."
}

// person is somebody in Slack. Their name may be unknown.
type person struct{ name, id string }

func (p person) String() string { return nameOrID(p.name, p.id) }

// announce is a sentence that begins with the person.
func (p person) announce(rest string) playbooks.Message {
	line := append(playbooks.Rich{playbooks.Somebody(p.String(), p.id)}, playbooks.Parted(" "+rest)...)
	return playbooks.Message{Text: cmp.Or(p.name, "Somebody") + " " + rest, Summary: line}
}

// setOwner acknowledges or releases an incident, and returns the answer with the result for the metric.
func (b *batch) setOwner(state incident.State, kind order.Kind, p person) (playbooks.Message, string) {
	switch {
	case state.Phase == incident.Closed:
		return card.Sentence("That incident is closed."), "closed"
	case kind != order.Release && inspect.HasEnded(state):
		return card.Sentence("That incident is over, so there is nothing to acknowledge."), "closed"
	case kind == order.Release && state.AckedBy == "":
		return card.Sentence("Nobody was on it any more."), "repeated"
	case kind == order.Release:
		b.Step(state, incident.Released{By: p.String()})
		return p.announce("released " + b.chat.Cards.NameIncident(state) + "."), "ok"
	case state.AckedBy != "":
		message := card.Sentence("Already acknowledged by " + state.AckedBy + ".")
		message.Summary = playbooks.Rich{{Text: "Already acknowledged by "}, playbooks.Somebody(state.AckedBy, state.AckedID), {Text: "."}}
		return message, "repeated"
	}

	b.Step(state, incident.Acknowledged{By: p.String(), ByID: p.id})
	return p.announce("acknowledged " + b.chat.Cards.NameIncident(state) + "."), "ok"
}
