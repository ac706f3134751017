package chat

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// orderVerb says what a button of [playbooks.ActionOrder] does. Its value is VERB.ID.DETAIL.
type orderVerb string

const (
	// verbOffer proposes an order: an incident and the order's kind follow.
	verbOffer orderVerb = "offer"
	// A proposal and the number of a choice follow these. verbPick proposes it, verbConfirm carries it out, and verbTake
	// does so if it mutes nothing.
	verbPick    orderVerb = "pick"
	verbConfirm orderVerb = "confirm"
	verbTake    orderVerb = "take"
	// verbUndo takes back what the list showed as muted: that entry's id follows.
	verbUndo orderVerb = "undo"
	// verbPage shows a page of the list in private, and verbTurn in place of a private one: its number follows.
	verbPage orderVerb = "page"
	verbTurn orderVerb = "turn"
)

func newOrderButton(label string, verb orderVerb, args ...string) playbooks.Button {
	return playbooks.Button{Action: playbooks.ActionOrder, Label: label, Value: string(verb) + "." + strings.Join(args, ".")}
}

func splitOrderValue(value string) (verb orderVerb, id, detail string) {
	first, rest, _ := strings.Cut(value, ".")
	id, detail, _ = strings.Cut(rest, ".")
	return orderVerb(first), id, detail
}

func privately(id, url string) addressee { return addressee{id, outbox.Outgoing{URL: url}} }

func (ch *Chat) canClose(st incident.State) bool {
	return inspect.IsOpen(st) && !st.Gathers()
}

func (ch *Chat) canOverrideGroup(st incident.State) bool {
	return ch.canClose(st) && len(ch.Config().ListGroups(st)) > 0
}

func (ch *Chat) canOverrideTopic(st incident.State) bool {
	return ch.canClose(st) && !ch.canOverrideGroup(st) && len(ch.Config().ListTopics(st)) > 0
}

func (b *batch) proposeJob(st incident.State, c slack.Click) string {
	return b.offerOnCard(privately(c.ID, c.ResponseURL), st.ID, order.Job)
}

// proposeClosing answers with what an order that closes the card would do.
func (b *batch) proposeClosing(_ context.Context, c pressed) string {
	_, id, detail := splitOrderValue(c.Value)

	kind := order.Kind(detail)
	_, isOffered := findAction(func(row action) bool { return kind != "" && row.proposes == kind })
	if !isOffered {
		return "unknown"
	}

	return b.offerOnCard(privately(c.ID, c.ResponseURL), id, kind)
}

// offerOnCard proposes an order for an incident, or for one of its groups.
func (b *batch) offerOnCard(to addressee, id string, kind order.Kind) string {
	o := order.Order{Kind: kind}
	st, ok := b.Incident(id)
	if ok && kind.IsLesson() {
		return b.offer(to, o, b.chat.aimAtGroups(typedOrder{Order: o}, []incident.State{st}))
	}

	if !ok {
		b.send(to, card.Sentence("That incident is closed."))
		return "closed"
	}

	return b.propose(to, directive{Order: o, Incident: id})
}

// pressProposal works a button of a proposal, whose message then gives way to what followed.
func (b *batch) pressProposal(ctx context.Context, c pressed) string {
	verb, id, number := splitOrderValue(c.Value)
	body, ok, err := b.chat.Store.Proposal(ctx, id, b.Now.Add(-proposalLife))
	var p proposal

	if ok {
		err = json.Unmarshal(body, &p)
	}
	if err != nil {
		b.chat.Log.Error("a proposed command could not be read", "click_id", c.ID, "error", err)
	}

	i, err := strconv.Atoi(number)
	if err != nil || i < 0 || i >= len(p.Choices) || (verb == verbTake && p.Choices[i].Kind.Mutes()) {
		b.tell(c.ID, c.ResponseURL, "That button has expired, so I did nothing. Please repeat the command.")
		return "expired"
	}

	if refusal := b.refusePrivate(p.Choices[i], c.ChannelID); refusal != "" {
		b.tell(c.ID, c.ResponseURL, refusal)
		return "not_allowed"
	}

	if !b.Once(ctx, "proposal "+id) {
		b.tell(c.ID, c.ResponseURL, "That was pressed already, so I did nothing more.")
		return "repeated"
	}

	to := addressee{c.ID, outbox.Outgoing{URL: c.ResponseURL, Options: slack.ResponseOptions{ReplaceOriginal: true, InChannel: p.Public}}}
	if verb == verbPick {
		return b.propose(to, p.Choices[i])
	}

	before := b.CountReplies(ctx, p.Thread)
	m, result := b.actForTeams(p.Choices[i], c.ChannelID, func() (playbooks.Message, string) { return b.carryOut(c.Click, p.Choices[i]) })
	if b.CountReplies(ctx, p.Thread) > before { // the incident confirms it right below
		to.envelope.Options = slack.ResponseOptions{DeleteOriginal: true}
	}

	b.send(to, m)
	return result
}

// carryOut does what a button said, unless that has come to mean something else.
func (b *batch) carryOut(c slack.Click, d directive) (playbooks.Message, string) {
	by := person{c.UserName, c.UserID}
	if d.Kind.IsLesson() {
		return b.carryOutLesson(d, by)
	}

	if d.Plan != nil {
		return b.beginPlan(*d.Plan, by, b.Now.Add(d.For))
	}

	st, ok := b.Incident(d.Incident)
	switch {
	case !ok || !inspect.IsOpen(st) || (d.Kind == order.Silence && len(d.Silences) == 0 && !st.IsAiling()):
		return card.Sentence("That incident is over or closed by now, so I did nothing."), "closed"
	case !d.Seen.covers(b.chat.readScene(st)), d.Kind == order.Silence && len(d.Silences) == 0 && !b.chat.Cards.SilencesLocally(st):
		return card.Sentence("The incident has changed since, so I did nothing. Read its card, and repeat the command if it still holds."), "stale"
	case !d.Kind.Mutes():
		return b.setOwner(st, d.Kind, by)
	case d.Kind == order.Silence:
		end := b.Now.Add(d.For)
		b.orderSilence(st, silenceRequest{id: c.ID, url: c.ResponseURL, by: by.String(), end: end, sets: d.Silences})
		if len(d.Silences) > 0 {
			return by.says("asked Alertmanager for a silence until " + say.Clock(end) + ". The incident's thread says when it holds."), "ok"
		}

		return by.says("silenced " + b.chat.Cards.NameIncident(st) + " for " + say.Exactly(d.For) + "."), "ok"
	}

	reason := incident.AsResolved
	if d.Kind == order.NothingWrong {
		reason = incident.AsNothingWrong
	}

	b.Step(st, incident.Dismissed{Dismissal: incident.Dismissal{Reason: reason, By: by.String(), ByID: by.id}})
	return by.says("closed " + b.chat.Cards.NameIncident(st) + "."), "ok"
}

func (b *batch) carryOutLesson(d directive, by person) (playbooks.Message, string) {
	if _, problem := b.chat.describeLesson(&d); problem != "" { // the configuration may be another by now
		return card.Sentence(problem), "refused"
	}

	l := ledger.Lesson{Period: d.Period, Retired: d.Retired, By: by.String(), ByID: by.id, At: b.Now}
	names := b.chat.Cards.NameGroups(d.listGroups())
	done := "marked " + names + " as " + say.Job(d.Period) + "."

	if d.Kind == order.Ignore {
		l.Until, done = b.Now.Add(d.For), "has me ignore "+names+" for "+say.Exactly(d.For)+"."
	}
	if d.Retired {
		done = "marked " + names + " as retired. I watch it again if it reads after " + say.Clock(b.Now.Add(memory.RetirementGrace)) + "."
	}

	for _, g := range d.listGroups() {
		l.Cluster = g.Cluster
		l.Group = g.Group
		l.Topic = g.Topic

		if err := b.Teach(l); err != nil {
			b.chat.Log.Error("an override was not saved", "error", err)
			return card.Sentence(notStored), "not_kept"
		}
	}

	return by.says(done + " /kafka-diagnose list can undo that."), "ok"
}
