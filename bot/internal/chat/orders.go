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

func (ch *Chat) addUserName(ctx context.Context, c slack.Command) slack.Command {
	if people, can := ch.People.(userNamer); can && c.UserName == "" {
		c.UserName = people.UserName(ctx, c.UserID)
	}
	return c
}

// readOrders finds the orders in a command; ok is false for a question.
func (ch *Chat) readOrders(ctx context.Context, c slack.Command) (out ordered, ok bool) {
	orders := order.Read(c.Plain())
	if len(orders) == 0 {
		return out, false
	}

	var groups, topics []routing.Ref
	for _, k := range ch.listKnown(ctx, c.ChannelID).Clusters {
		for _, id := range k.Groups {
			groups = append(groups, routing.Ref{Cluster: k.Name, Group: id})
		}

		for name := range k.Topics {
			topics = append(topics, routing.Ref{Cluster: k.Name, Topic: name})
		}
	}

	out.Command = ch.addUserName(ctx, c)
	out.CheckRefusal = ch.refuseCheckInThread(ctx, c)
	for _, o := range orders {
		// "Can you ack?" may be a request, to the bot or to a colleague.
		o.Asked = o.Asked || c.ToOthers || (c.Question && !slices.Contains(order.Read(c.Plain()+"?"), o))
		fits := findFits(o, groups, topics)
		typed := typedOrder{Order: o, Refusal: ch.refuseCommand(ctx, c, findOrder(o.Kind).right), Groups: fits[:min(len(fits), maxOffered+1)]}
		typed.resolveMoreNames(groups, topics)
		out.Orders = append(out.Orders, typed)
	}

	// "ack" and "ignore lag" ask about a group of that name, unless they have something else to act on.
	words := strings.Fields(c.Plain())
	first := out.Orders[0]
	if len(words) <= 2 && slices.ContainsFunc(groups, func(g routing.Ref) bool { return g.Group == words[0] }) {
		return out, (first.Name == "" && ch.threadCluster(ctx, c) != "") || (first.Name != "" && len(first.Groups) > 0)
	}

	return out, true
}

func findFits(o order.Order, groups, topics []routing.Ref) []routing.Ref {
	fits := findNamed(groups, o, routing.Ref.Describe)
	if o.Kind == order.Ignore && (o.OfTopic || len(fits) == 0) {
		return findNamed(topics, o, routing.Ref.Describe)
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
func findNamed[T any](all []T, o order.Order, describe func(T) (cluster string, names []string)) []T {
	var whole, part []T
	wanted := strings.ToLower(o.Name)
	for _, x := range all {
		switch cluster, names := describe(x); {
		case o.Cluster != "" && !strings.EqualFold(o.Cluster, cluster):
		case o.Name == "" || slices.Contains(names, o.Name):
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
func (b *batch) takeOrders(ctx context.Context, c ordered) {
	if !b.Once(ctx, "command "+c.ID) {
		return
	}

	b.checkRefusal = c.CheckRefusal

	for _, o := range c.Orders {
		if c.MessageTS != "" && !o.Kind.Mutes() && !b.Once(ctx, "order "+c.ChannelID+" "+c.MessageTS+" "+string(o.Kind)) {
			continue // its message was edited
		}
		to := addressee{id: c.ID + " " + string(o.Kind), envelope: outbox.ReplyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, playbooks.Message{})}
		b.countCommand(c.ID, string(o.Kind), b.takeOrder(ctx, c.Command, o, to))
	}

	askedBesides := c.Question && !slices.ContainsFunc(c.Orders, func(o typedOrder) bool { return o.Asked || o.Kind.Mutes() })
	if here, inThread := b.threadOf(ctx, c.Command, slack.Query{}); inThread && askedBesides {
		b.inThread(ctx, c.Command, here)
	}
}

// offerToAcknowledge answers a remark that asks nothing while mentions repeat: its author may think that it has stopped them.
func (b *batch) offerToAcknowledge(c slack.Command, st incident.State) {
	if st.Mention.Reason == incident.MentionRepeat {
		to := addressee{id: c.ID, envelope: outbox.ReplyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, playbooks.Message{})}
		b.propose(to, directive{Order: order.Order{Kind: order.Acknowledge}, Incident: st.ID})
	}
}

func (b *batch) takeOrder(ctx context.Context, c slack.Command, o typedOrder, to addressee) string {
	if o.Refusal != "" {
		b.send(to, card.Sentence(o.Refusal))
		return "not_allowed"
	}
	return findOrder(o.Kind).takeOrder(b, ctx, c, o, to)
}

// takeUndoOrder shows the list, whose buttons say what each would undo.
func (b *batch) takeUndoOrder(_ context.Context, c slack.Command, _ typedOrder, to addressee) string {
	m := b.listMessage(c.ChannelID)
	m.Summary = playbooks.T(strings.TrimSpace("I undid nothing yet. What I have muted is listed below, with its Undo. " + m.Summary.String()))
	b.send(to, m)
	return "ok"
}

// takeGroupOrder proposes an override for a group or a topic.
func (b *batch) takeGroupOrder(ctx context.Context, c slack.Command, o typedOrder, to addressee) string {
	incidents := b.listAddressed(ctx, c, o.Order)
	return b.offer(to, o.Order, givenIn(c.ChannelID, b.chat.aimAtGroups(o, incidents)))
}

// takeIncidentOrder acknowledges or releases at once where no doubt is left, and proposes all else.
func (b *batch) takeIncidentOrder(ctx context.Context, c slack.Command, o typedOrder, to addressee) string {
	if b.giveThreadFirst(c, o, to) {
		return "waits"
	}
	return b.takeOrderForCard(ctx, c, o, to)
}

// takeOrderForCard is takeIncidentOrder once its subject has a card.
func (b *batch) takeOrderForCard(ctx context.Context, c slack.Command, o typedOrder, to addressee) string {
	incidents := b.listAddressed(ctx, c, o.Order)
	incidents = findNamed(incidents, o.Order, func(st incident.State) (string, []string) {
		return b.chat.Config().RefIn(st, "").Cluster, listNames(st)
	})

	if len(incidents) == 0 && o.Name == "" && b.chat.Config().IsTeamChannel(c.ChannelID) {
		b.send(to, card.Sentence("There is no open incident here, so I did nothing. To act on another team's, name its group."))
		return "no_fit"
	}

	if len(incidents) == 1 && !b.chat.Config().IsForeign(incidents[0], c.ChannelID) && !o.Kind.Mutes() && !o.Asked && (o.Name == "" || slices.Contains(listNames(incidents[0]), o.Name)) {
		m, result := b.setOwner(incidents[0], o.Kind, person{c.UserName, c.UserID})
		b.send(to, m)
		return result
	}

	var choices []directive
	for _, st := range incidents {
		choices = append(choices, directive{Order: o.Order, Incident: st.ID})
	}

	return b.offer(to, o.Order, givenIn(c.ChannelID, choices))
}

func givenIn(channel string, choices []directive) []directive {
	for i := range choices {
		choices[i].From = channel
	}
	return choices
}

// listAddressed lists the incidents that an order may be meant for: the thread's, unless it names something else.
func (b *batch) listAddressed(ctx context.Context, c slack.Command, o order.Order) []incident.State {
	id, inThread, err := b.chat.Store.ThreadAt(ctx, c.ChannelID, c.ThreadTS)
	if err != nil {
		b.chat.Log.Error("it could not be seen which thread a command is in", "command_id", c.ID, "error", err)
		return nil
	}

	if inThread && c.ThreadTS != "" {
		here, ok := b.Incident(id)
		if !ok {
			here, ok = b.ReadClosed(ctx, id)
		}

		if !ok && o.Name == "" && len(b.chat.Config().Teams) > 0 { // the thread of one that has moved away
			return nil
		}
		if ok && (o.Name == "" || slices.Contains(listNames(here), o.Name)) {
			return []incident.State{here}
		}
	}

	return slices.DeleteFunc(b.ListOpen(), func(st incident.State) bool {
		needsItsName := o.Name == "" && b.chat.Config().IsTeamChannel(c.ChannelID) && b.chat.Config().IsForeign(st, c.ChannelID)
		return needsItsName || !inspect.IsOpen(st) || st.Hidden || st.Gathers() || !b.chat.Config().IsSpokenOf(st, c.ChannelID)
	})
}

// aimAtGroups lists the groups and topics that a lesson may be meant for.
func (ch *Chat) aimAtGroups(o typedOrder, incidents []incident.State) (choices []directive) {
	var groups []routing.Ref
	for _, st := range incidents {
		if !o.OfTopic {
			groups = append(groups, ch.Config().ListGroups(st)...)
		}
		if o.Kind == order.Ignore {
			groups = append(groups, ch.Config().ListTopics(st)...)
		}
	}

	if o.Name != "" {
		groups = append(groups, o.Groups...)
	}

	for _, g := range findNamed(groups, o.Order, routing.Ref.Describe) {
		if d := (directive{Order: o.Order, Group: g, More: o.More}); !slices.ContainsFunc(choices, func(x directive) bool { return x.Group == g }) {
			choices = append(choices, d)
		}
	}

	return choices
}

// listNames lists the names by which an order may address an incident.
func listNames(st incident.State) (names []string) {
	for _, sub := range inspect.ListSubjects(st) {
		names = append(names, nameInOrders(sub))
	}
	return names
}

// nameInOrders is "orders" for a group, and "broker 3" for a broker.
func nameInOrders(sub incident.Subject) string {
	if sub.Kind == incident.SubjectBroker {
		return sub.String()
	}
	return sub.Name
}

// explainNoFit says why an order has nothing to act on.
func explainNoFit(o order.Order) string {
	what := "open incident"
	if o.OfTopic {
		what = "topic"
	} else if o.Kind.IsLesson() {
		what = "consumer group"
	}

	switch {
	case o.Name != "":
		named := playbooks.Clean(o.Name, card.MaxName)
		if o.Cluster != "" {
			named += "” in “" + playbooks.Clean(o.Cluster, card.MaxName)
		}
		return fmt.Sprintf("I know no %s that fits “%s”, so I did nothing. /kafka-diagnose list shows what is open.", what, named)
	case o.OfTopic:
		return "Which topic? Name it, for example: ignore topic payments for 2 days."
	case o.Kind.IsLesson():
		return "Which group? Name it, for example: ignore orders for 2 days, or: orders is a nightly job."
	}

	return "There is no open incident, so I did nothing."
}

// person is somebody in Slack. Their name may be unknown.
type person struct{ name, id string }

func (p person) String() string { return who(p.name, p.id) }

// says is a sentence that begins with the person.
func (p person) says(rest string) playbooks.Message {
	line := append(playbooks.Rich{playbooks.Somebody(p.String(), p.id)}, playbooks.Parted(" "+rest)...)
	return playbooks.Message{Text: cmp.Or(p.name, "Somebody") + " " + rest, Summary: line}
}

// setOwner acknowledges or releases an incident, and returns the answer with the result for the metric.
func (b *batch) setOwner(st incident.State, kind order.Kind, p person) (playbooks.Message, string) {
	switch {
	case st.Phase == incident.Closed:
		return card.Sentence("That incident is closed."), "closed"
	case kind != order.Release && inspect.HasEnded(st):
		return card.Sentence("That incident is over, so there is nothing to acknowledge."), "closed"
	case kind == order.Release && st.AckedBy == "":
		return card.Sentence("Nobody was on it any more."), "repeated"
	case kind == order.Release:
		b.Step(st, incident.Released{By: p.String()})
		return p.says("released " + b.chat.Cards.NameIncident(st) + "."), "ok"
	case st.AckedBy != "":
		m := card.Sentence("Already acknowledged by " + st.AckedBy + ".")
		m.Summary = playbooks.Rich{{Text: "Already acknowledged by "}, playbooks.Somebody(st.AckedBy, st.AckedID), {Text: "."}}
		return m, "repeated"
	}

	b.Step(st, incident.Acknowledged{By: p.String(), ByID: p.id})
	return p.says("acknowledged " + b.chat.Cards.NameIncident(st) + "."), "ok"
}
