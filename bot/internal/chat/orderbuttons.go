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

func (ch *Chat) canClose(state incident.State) bool {
	return inspect.IsOpen(state) && !state.Gathers()
}

func (ch *Chat) canOverrideGroup(state incident.State) bool {
	return ch.canClose(state) && len(ch.Config().ListGroups(state)) > 0
}

func (ch *Chat) canOverrideTopic(state incident.State) bool {
	return ch.canClose(state) && !ch.canOverrideGroup(state) && len(ch.Config().ListTopics(state)) > 0
}

func (b *batch) proposeJob(state incident.State, click slack.Click) string {
	return b.proposeOnCard(privately(click.ID, click.ResponseURL), state.ID, order.Job)
}

// proposeClosing answers with what an order that closes the card would do.
func (b *batch) proposeClosing(_ context.Context, click pressed) string {
	_, id, detail := splitOrderValue(click.Value)

	kind := order.Kind(detail)
	_, isOffered := findAction(func(row action) bool { return kind != "" && row.proposes == kind })
	if !isOffered {
		return "unknown"
	}

	return b.proposeOnCard(privately(click.ID, click.ResponseURL), id, kind)
}

// proposeOnCard proposes an order for an incident, or for one of its groups.
func (b *batch) proposeOnCard(to addressee, id string, kind order.Kind) string {
	given := order.Order{Kind: kind}
	state, ok := b.Incident(id)
	if ok && kind.IsLesson() {
		return b.offerChoices(to, given, b.chat.listOverrideChoices(typedOrder{Order: given}, []incident.State{state}))
	}

	if !ok {
		b.send(to, card.Sentence("That incident is closed."))
		return "closed"
	}

	return b.propose(to, directive{Order: given, Incident: id})
}

// pressProposal works a button of a proposal, whose message then gives way to what followed.
func (b *batch) pressProposal(ctx context.Context, click pressed) string {
	verb, id, number := splitOrderValue(click.Value)
	body, ok, err := b.chat.Store.Proposal(ctx, id, b.Now.Add(-proposalLife))
	var p proposal

	if ok {
		err = json.Unmarshal(body, &p)
	}
	if err != nil {
		b.chat.Log.Error("a proposed command could not be read", "click_id", click.ID, "error", err)
	}

	i, err := strconv.Atoi(number)
	if err != nil || i < 0 || i >= len(p.Choices) || (verb == verbTake && p.Choices[i].Kind.Mutes()) {
		b.tell(click.ID, click.ResponseURL, "That button has expired, so I did nothing. Please repeat the command.")
		return "expired"
	}

	if refusal := b.refusePrivate(p.Choices[i], click.ChannelID); refusal != "" {
		b.tell(click.ID, click.ResponseURL, refusal)
		return "not_allowed"
	}

	if !b.Once(ctx, "proposal "+id) {
		b.tell(click.ID, click.ResponseURL, "That was pressed already, so I did nothing more.")
		return "repeated"
	}

	to := addressee{click.ID, outbox.Outgoing{URL: click.ResponseURL, Options: slack.ResponseOptions{ReplaceOriginal: true, InChannel: p.Public}}}
	if verb == verbPick {
		return b.propose(to, p.Choices[i])
	}

	before := b.CountReplies(ctx, p.Thread)
	message, result := b.actForTeams(p.Choices[i], click.ChannelID, func() (playbooks.Message, string) { return b.carryOut(click.Click, p.Choices[i]) })
	if b.CountReplies(ctx, p.Thread) > before { // the incident confirms it right below
		to.envelope.Options = slack.ResponseOptions{DeleteOriginal: true}
	}

	b.send(to, message)
	return result
}

// carryOut does what a button said, unless that has come to mean something else.
func (b *batch) carryOut(click slack.Click, wanted directive) (playbooks.Message, string) {
	by := person{click.UserName, click.UserID}
	if wanted.Kind.IsLesson() {
		return b.carryOutOverride(wanted, by)
	}

	if wanted.Plan != nil {
		return b.beginPlan(*wanted.Plan, by, b.Now.Add(wanted.For))
	}

	state, ok := b.Incident(wanted.Incident)
	switch {
	case !ok || !inspect.IsOpen(state) || (wanted.Kind == order.Silence && len(wanted.Silences) == 0 && !state.IsAiling()):
		return card.Sentence("That incident is over or closed by now, so I did nothing."), "closed"
	case !wanted.Seen.covers(b.chat.readScene(state)), wanted.Kind == order.Silence && len(wanted.Silences) == 0 && !b.chat.Cards.SilencesLocally(state):
		return card.Sentence("The incident has changed since, so I did nothing. Read its card, and repeat the command if it still holds."), "stale"
	case !wanted.Kind.Mutes():
		return b.setOwner(state, wanted.Kind, by)
	case wanted.Kind == order.Silence:
		end := b.Now.Add(wanted.For)
		b.orderSilence(state, silenceRequest{id: click.ID, url: click.ResponseURL, by: by.String(), end: end, sets: wanted.Silences})
		if len(wanted.Silences) > 0 {
			return by.announce("asked Alertmanager for a silence until " + say.Clock(end) + ". The incident's thread says when it holds."), "ok"
		}

		return by.announce("silenced " + b.chat.Cards.NameIncident(state) + " for " + say.Exactly(wanted.For) + "."), "ok"
	}

	reason := incident.AsResolved
	if wanted.Kind == order.NothingWrong {
		reason = incident.AsNothingWrong
	}

	b.Step(state, incident.Dismissed{Dismissal: incident.Dismissal{Reason: reason, By: by.String(), ByID: by.id}})
	return by.announce("closed " + b.chat.Cards.NameIncident(state) + "."), "ok"
}

func (b *batch) carryOutOverride(wanted directive, by person) (playbooks.Message, string) {
	if _, problem := b.chat.describeOverride(&wanted); problem != "" { // the configuration may be another by now
		return card.Sentence(problem), "refused"
	}

	override := ledger.Lesson{Period: wanted.Period, Retired: wanted.Retired, By: by.String(), ByID: by.id, At: b.Now}
	names := b.chat.Cards.NameGroups(wanted.listRefs())
	done := "marked " + names + " as " + say.Job(wanted.Period) + "."

	if wanted.Kind == order.Ignore {
		override.Until, done = b.Now.Add(wanted.For), "has me ignore "+names+" for "+say.Exactly(wanted.For)+"."
	}
	if wanted.Retired {
		done = "marked " + names + " as retired. I watch it again if it reads after " + say.Clock(b.Now.Add(memory.RetirementGrace)) + "."
	}

	for _, ref := range wanted.listRefs() {
		override.Cluster = ref.Cluster
		override.Group = ref.Group
		override.Topic = ref.Topic

		if err := b.Teach(override); err != nil {
			b.chat.Log.Error("an override was not saved", "error", err)
			return card.Sentence(notStored), "not_kept"
		}
	}

	return by.announce(done + " /kafka-diagnose list can undo that."), "ok"
}
