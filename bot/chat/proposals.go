package chat

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A command that mutes is first put into words and stored, and its button carries out only what was stored.

const (
	// proposalLife is how long a proposal's button works.
	proposalLife = time.Hour
	// maxOffered is how many incidents or groups a person is asked to choose from.
	maxOffered = 10
	// maxLabelName leaves room in a button's 75 characters for what it does.
	maxLabelName = 36

	defaultSilence = time.Hour
	defaultIgnore  = 7 * intent.Daily
	maxIgnore      = 90 * intent.Daily
)

// resolvedCommand is a command with what it acts on: an incident, a plan, or for an override a group or topic.
type resolvedCommand struct {
	intent.Command
	Incident string      `json:"incident,omitempty"`
	Group    routing.Ref `json:"group,omitzero"`
	// From is the channel in which it was typed, "" for a card's button.
	From string `json:"from,omitempty"`
	// More are the override's further groups. Retired is as in [ledger.Override].
	More    []routing.Ref `json:"more,omitempty"`
	Retired bool          `json:"retired,omitempty"`
	// Plan is the work that is announced, without its author and its times.
	Plan *ledger.Plan `json:"plan,omitempty"`
	// Seen is the incident, and Silences are the matchers, as the proposal showed them.
	Seen     scene           `json:"seen,omitzero"`
	Silences []card.Matchers `json:"silences,omitempty"`
}

func (d resolvedCommand) listRefs() []routing.Ref { return append([]routing.Ref{d.Group}, d.More...) }

// scene is what somebody could know of an incident when they gave a command.
type scene struct {
	Occurrence int                `json:"occurrence"`
	Urgency    diagnose.Urgency   `json:"urgency"`
	Subjects   []incident.Subject `json:"subjects"`
}

func (ch *Chat) readScene(state incident.State) scene {
	return scene{state.Occurrence, ch.Cards.ReadUrgency(state), state.ListSubjects()}
}

// covers reports whether a command given for this scene still holds: the incident has not fired again, become more
// urgent or gained a subject.
func (s scene) covers(current scene) bool {
	if s.Occurrence != current.Occurrence || current.Urgency.Exceeds(s.Urgency) {
		return false
	}

	isNew := func(subject incident.Subject) bool { return !slices.Contains(s.Subjects, subject) }
	return !slices.ContainsFunc(current.Subjects, isNew)
}

// proposal is what the buttons of one message stand for. One of them can be carried out, once.
type proposal struct {
	Choices []resolvedCommand `json:"choices"`
	// Public says that everybody sees the message. Thread is its thread, if it answers a mention.
	Public bool   `json:"public,omitempty"`
	Thread string `json:"thread,omitempty"`
}

// digest makes an id that a button can carry.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// offerChoices answers a command with the button that carries it out, or with a list of what it may be meant for.
func (b *batch) offerChoices(to addressee, given intent.Command, choices []resolvedCommand) string {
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

	verb := verbPick
	if !given.Kind.Mutes() {
		verb = verbTake
	}

	list := richtext.Detail{Title: "To choose from"}
	for i, choice := range choices {
		name := choice.Group.Subject().Name
		line := richtext.T(b.chat.Cards.NameGroup(choice.Group))
		if state, ok := b.Incident(choice.Incident); ok {
			name = strings.Join(listNames(state), ", ")
			line = b.chat.Cards.DescribeIncident(state)
			choices[i].Seen = b.chat.readScene(state)
		}

		number := strconv.Itoa(i+1) + ". "
		list.Lines = append(list.Lines, append(richtext.T(number), line...))

		label := number
		if verb == verbTake {
			label += say.Upper(string(given.Kind)) + " "
		}
		label += b.tagClusterOf(choice) + shortenForButton(cmp.Or(name, "the cluster"))
		message.Buttons = append(message.Buttons, newCommandButton(label, verb, digest(to.id), strconv.Itoa(i)))
	}

	message.Details = []richtext.Detail{list}
	b.sendProposal(to, message, choices)

	return "choice"
}

// propose says what a command would do, above the button that confirms it. A job without a period gets two buttons:
// daily and weekly.
func (b *batch) propose(to addressee, wanted resolvedCommand) string {
	message, problem := b.describeResolvedCommand(&wanted)
	if wanted.From != "" {
		message = b.warnOfOtherTeams(message, wanted)
		problem = cmp.Or(b.refusePrivate(wanted, wanted.From), problem)
	}

	if problem != "" {
		b.send(to, card.Sentence(problem))
		return "refused"
	}

	verb := verbConfirm
	if !wanted.Kind.Mutes() {
		verb = verbTake
	}

	choices := []resolvedCommand{wanted}
	if wanted.Kind == intent.Job && wanted.Period == 0 {
		choices = []resolvedCommand{wanted, wanted}
		choices[0].Period = intent.Daily
		choices[1].Period = intent.Weekly
	}

	for i, choice := range choices {
		button := newCommandButton(b.labelResolvedCommand(choice), verb, digest(to.id), strconv.Itoa(i))
		message.Buttons = append(message.Buttons, button)
	}

	b.sendProposal(to, message, choices)
	return "proposed"
}

// sendProposal stores the choices behind a message's buttons, and sends the message.
func (b *batch) sendProposal(to addressee, message richtext.Message, choices []resolvedCommand) {
	stored := proposal{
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
