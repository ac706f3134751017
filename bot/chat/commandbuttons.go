package chat

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const (
	// proposalLife is how long a proposal's button works.
	proposalLife = time.Hour
	// maxOffered is how many incidents or groups a person is asked to choose from.
	maxOffered = 10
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

	given := givenCommand{Command: intent.Command{Kind: kind}}
	return b.offerChoices(to, given.Command, b.chat.listChoices(given, []incident.State{state}, ""))
}

// offerChoices answers a command with the button that carries it out, or with a list of what it may be meant for.
func (b *batch) offerChoices(to addressee, given intent.Command, choices []proposal) string {
	switch len(choices) {
	case 0:
		b.send(to, card.Sentence(explainNoFit(given)))
		return "no_fit"
	case 1:
		return b.propose(to, choices[0])
	}

	message := card.Sentence("Which one?")
	if len(choices) > maxOffered {
		message = card.Sentence("Which one? More fit than these: type its name if it isn't here.")
		choices = choices[:maxOffered]
	}

	verb, action := verbPick, ""
	if !given.Kind.Mutes() {
		verb, action = verbTake, say.Upper(string(given.Kind))+" "
	}

	list := richtext.Detail{Title: "To choose from"}
	for i, choice := range choices {
		line := richtext.T(b.chat.Cards.NameGroup(choice.Group))
		if state, ok := b.Incident(choice.Incident); ok {
			line = b.chat.Cards.DescribeIncident(state)
			choices[i].Seen = b.chat.readScene(state)
		}

		number := strconv.Itoa(i+1) + ". "
		list.Lines = append(list.Lines, append(richtext.T(number), line...))

		_, label := b.nameTarget(choice)
		message.Buttons = append(message.Buttons, newCommandButton(number+action+label, verb, digest(to.id), strconv.Itoa(i)))
	}

	message.Details = []richtext.Detail{list}
	b.sendChoices(to, message, choices)
	return "choice"
}

// storedChoices is what the buttons of one message stand for. One of them can be carried out, once.
type storedChoices struct {
	Choices []proposal `json:"choices"`
	// Public says that everybody sees the message. Thread is its thread, if it answers a mention.
	Public bool   `json:"public,omitempty"`
	Thread string `json:"thread,omitempty"`
}

// digest makes an id that a button can carry.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// sendChoices stores the choices behind a message's buttons, and sends the message. A button carries out only what
// was stored.
func (b *batch) sendChoices(to addressee, message richtext.Message, choices []proposal) {
	stored := storedChoices{
		Choices: choices,
		Public:  to.envelope.URL == "" || to.envelope.Options.InChannel,
		Thread:  to.envelope.ThreadTS,
	}
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(stored)
		if err != nil {
			return fmt.Errorf("encoding a proposed command: %w", err)
		}
		return tx.SaveProposal(ctx, digest(to.id), now, body)
	})

	b.send(to, message)
}

// pressProposal handles a button of a proposal, and replaces the proposal's message with the outcome.
func (b *batch) pressProposal(ctx context.Context, click pressed) string {
	verb, id, number := splitCommandValue(click.Value)

	var stored storedChoices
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
	agreed := confirmation{by: person{click.UserName, click.UserID}, id: click.ID, url: click.ResponseURL, channel: click.ChannelID}
	message, result := b.carryOut(chosen, agreed)
	if b.CountReplies(ctx, stored.Thread) > repliesBefore { // the incident's own reply confirms it right below
		to.envelope.Options = slack.ResponseOptions{DeleteOriginal: true}
	}

	b.send(to, message)
	return result
}
