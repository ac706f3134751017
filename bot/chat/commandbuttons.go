package chat

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// commandVerb says what a button of [richtext.ActionCommand] does. Its value is VERB.ID.DETAIL.
type commandVerb string

const (
	// verbOffer proposes a command: an incident and the command's kind follow.
	verbOffer commandVerb = "offer"
	// A proposal's id and the number of a choice follow these three. verbPick proposes that choice, verbConfirm carries
	// it out, and verbTake carries it out only if it mutes nothing.
	verbPick    commandVerb = "pick"
	verbConfirm commandVerb = "confirm"
	verbTake    commandVerb = "take"
	// verbUndo takes back what the list showed as muted: that entry's id follows.
	verbUndo commandVerb = "undo"
	// verbPage shows a page of the list in private, and verbTurn in place of a private one: its number follows.
	verbPage commandVerb = "page"
	verbTurn commandVerb = "turn"
)

func newCommandButton(label string, verb commandVerb, args ...string) richtext.Button {
	return richtext.Button{Action: richtext.ActionCommand, Label: label, Value: string(verb) + "." + strings.Join(args, ".")}
}

func splitCommandValue(value string) (verb commandVerb, id, detail string) {
	first, rest, _ := strings.Cut(value, ".")
	id, detail, _ = strings.Cut(rest, ".")
	return commandVerb(first), id, detail
}

func (ch *Chat) canClose(state incident.State) bool {
	return state.IsOpen() && !state.IsList()
}

func (ch *Chat) canOverrideGroup(state incident.State) bool {
	return ch.canClose(state) && len(ch.Config().ListGroups(state)) > 0
}

func (ch *Chat) canOverrideTopic(state incident.State) bool {
	return ch.canClose(state) && !ch.canOverrideGroup(state) && len(ch.Config().ListTopics(state)) > 0
}

func (b *batch) proposeJob(state incident.State, click slack.Click) string {
	return b.proposeOnCard(privately(click.ID, click.ResponseURL), state.ID, intent.Job)
}

// proposeClosing answers with what a command that closes the card would do.
func (b *batch) proposeClosing(_ context.Context, click pressed) string {
	_, id, detail := splitCommandValue(click.Value)

	kind := intent.CommandKind(detail)
	_, isOffered := findAction(func(row action) bool { return kind != "" && row.proposes == kind })
	if !isOffered {
		return "unknown"
	}

	return b.proposeOnCard(privately(click.ID, click.ResponseURL), id, kind)
}

// proposeOnCard proposes a command for an incident, or for one of its groups.
func (b *batch) proposeOnCard(to addressee, id string, kind intent.CommandKind) string {
	state, ok := b.Incident(id)
	if !ok {
		b.send(to, card.Sentence("That incident is closed."))
		return "closed"
	}

	given := intent.Command{Kind: kind}
	if kind.IsOverride() {
		choices := b.chat.listOverrideChoices(givenCommand{Command: given}, []incident.State{state})
		return b.offerChoices(to, given, choices)
	}

	return b.propose(to, resolvedCommand{Command: given, Incident: id})
}

// pressProposal handles a button of a proposal, and replaces the proposal's message with the outcome.
func (b *batch) pressProposal(ctx context.Context, click pressed) string {
	verb, id, number := splitCommandValue(click.Value)

	var stored proposal
	body, found, err := b.chat.Store.Proposal(ctx, id, b.Now.Add(-proposalLife))
	if found {
		err = json.Unmarshal(body, &stored)
	}
	if err != nil {
		b.chat.Log.Error("a proposed command could not be read", "click_id", click.ID, "error", err)
	}

	// verbTake needs only the right to acknowledge, so it must not carry out what mutes.
	i, ok := parseIndex(number, len(stored.Choices))
	if !ok || (verb == verbTake && stored.Choices[i].Kind.Mutes()) {
		b.tell(click.ID, click.ResponseURL, "That button has expired, so I did nothing. Please repeat the command.")
		return "expired"
	}

	chosen := stored.Choices[i]
	if refusal := b.refusePrivate(chosen, click.ChannelID); refusal != "" {
		b.tell(click.ID, click.ResponseURL, refusal)
		return "not_allowed"
	}

	if !b.Once(ctx, "proposal "+id) {
		b.tell(click.ID, click.ResponseURL, "That was pressed already, so I did nothing more.")
		return "repeated"
	}

	replace := slack.ResponseOptions{ReplaceOriginal: true, InChannel: stored.Public}
	to := addressee{click.ID, outbox.Outgoing{URL: click.ResponseURL, Options: replace}}
	if verb == verbPick {
		return b.propose(to, chosen)
	}

	repliesBefore := b.CountReplies(ctx, stored.Thread)
	message, result := b.actForTeams(chosen, click.ChannelID, func() (richtext.Message, string) {
		return b.carryOut(click.Click, chosen)
	})
	if b.CountReplies(ctx, stored.Thread) > repliesBefore { // the incident's own reply confirms it right below
		to.envelope.Options = slack.ResponseOptions{DeleteOriginal: true}
	}

	b.send(to, message)
	return result
}

// carryOut does what a button said, unless the incident has changed so that the command would mean something else.
func (b *batch) carryOut(click slack.Click, wanted resolvedCommand) (richtext.Message, string) {
	by := person{click.UserName, click.UserID}
	if wanted.Kind.IsOverride() {
		return b.carryOutOverride(wanted, by)
	}
	if wanted.Plan != nil {
		return b.beginPlan(*wanted.Plan, by, b.Now.Add(wanted.For))
	}

	state, ok := b.Incident(wanted.Incident)
	isOpen := ok && state.IsOpen()
	isLocalSilence := wanted.Kind == intent.Silence && len(wanted.Silences) == 0

	switch {
	case !isOpen, isLocalSilence && !state.IsInTrouble():
		return card.Sentence("That incident is over or closed by now, so I did nothing."), "closed"

	case !wanted.Seen.covers(b.chat.readScene(state)), isLocalSilence && !b.chat.Cards.SilencesLocally(state):
		return card.Sentence("The incident has changed since, so I did nothing. " +
			"Read its card, and repeat the command if it still holds."), "stale"

	case !wanted.Kind.Mutes():
		return b.setOwner(state, wanted.Kind, by)

	case wanted.Kind == intent.Silence:
		end := b.Now.Add(wanted.For)
		request := silenceRequest{id: click.ID, url: click.ResponseURL, by: by.String(), end: end, sets: wanted.Silences}
		b.requestSilence(state, request)

		if isLocalSilence {
			return by.announce("silenced " + b.chat.Cards.NameIncident(state) + " for " + say.Exactly(wanted.For) + "."), "ok"
		}
		return by.announce("asked Alertmanager for a silence until " + say.Clock(end) +
			". The incident's thread says when it holds."), "ok"
	}

	reason := incident.MuteResolved
	if wanted.Kind == intent.NothingWrong {
		reason = incident.MuteNothingWrong
	}

	b.Step(state, incident.Muted{Mute: incident.Mute{Kind: reason, By: by.String(), ByID: by.id}})
	return by.announce("closed " + b.chat.Cards.NameIncident(state) + "."), "ok"
}

// carryOutOverride stores an override for each of a resolved command's groups or topics.
func (b *batch) carryOutOverride(wanted resolvedCommand, by person) (richtext.Message, string) {
	if _, problem := b.chat.describeOverride(&wanted); problem != "" { // the configuration may have changed since
		return card.Sentence(problem), "refused"
	}

	override := ledger.Override{Period: wanted.Period, Retired: wanted.Retired, By: by.String(), ByID: by.id, At: b.Now}
	names := b.chat.Cards.NameGroups(wanted.listRefs())
	done := "marked " + names + " as " + say.Job(wanted.Period) + "."

	if wanted.Kind == intent.Ignore {
		override.Until = b.Now.Add(wanted.For)
		done = "has me ignore " + names + " for " + say.Exactly(wanted.For) + "."
	}
	if wanted.Retired {
		graceEnd := b.Now.Add(memory.RetirementGrace)
		done = "marked " + names + " as retired. I watch it again if it reads after " + say.Clock(graceEnd) + "."
	}

	for _, ref := range wanted.listRefs() {
		override.Cluster = ref.Cluster
		override.Group = ref.Group
		override.Topic = ref.Topic

		if err := b.SaveOverride(override); err != nil {
			b.chat.Log.Error("an override was not saved", "error", err)
			return card.Sentence(notStored), "not_kept"
		}
	}

	return by.announce(done + " /kafka-diagnose list can undo that."), "ok"
}
