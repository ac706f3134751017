package chat

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// offer is a question that a button asks. One of its pointers is set, or Postmortem.
type offer struct {
	Label string `json:"label"`
	// Question is about the incident in whose thread it was offered. Only an earlier release's buttons have it.
	Question *question.Question `json:"question,omitempty"`
	Intent   *intent.Intent     `json:"intent,omitempty"`
	Note     *offeredNote       `json:"note,omitempty"`
	// Postmortem is an incident's id.
	Postmortem string `json:"postmortem,omitempty"`
}

// offered holds the offers under one answer. It is stored among the asks, as an ask that is done.
type offered struct {
	worker.Ask
	Offers []offer `json:"offers"`
}

// offerMark precedes an offer's number in a button's value. That tells it from the number of a target to choose.
const offerMark = "q"

// addOffers adds a button for each offer, and keeps them for the click.
func (b *batch) addOffers(message richtext.Message, cmd slack.Command, offers ...offer) richtext.Message {
	kept := offered{Ask: *b.newAsk(typed{Command: cmd}), Offers: offers}
	kept.Done = true
	for i, o := range offers {
		message.Buttons = append(message.Buttons, richtext.Button{
			Action: richtext.ActionChoose,
			Label:  o.Label,
			Value:  kept.ID + "." + offerMark + strconv.Itoa(i),
		})
	}

	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(kept)
		if err != nil {
			return fmt.Errorf("encoding offered questions: %w", err)
		}
		return tx.SaveAsk(ctx, store.Ask{ID: kept.ID, Key: kept.Key, Created: kept.Created, Body: body})
	})

	return message
}

// takeOffer answers the question of a pressed button, in the place where the original question was asked.
func (b *batch) takeOffer(ctx context.Context, click slack.Click, id, number string) string {
	kept, found := b.readOffered(ctx, id)
	i, ok := parseIndex(number, len(kept.Offers))
	if !found || !ok {
		b.tell(click.ID, click.ResponseURL, notKept)
		return "unknown"
	}

	chosen := kept.Offers[i]
	again := newRepeatedCommand(kept.Ask, click)

	switch {
	case chosen.Postmortem != "":
		return b.givePostmortem(ctx, again, chosen.Postmortem)
	case chosen.Intent != nil:
		return b.answerTyped(ctx, typed{Command: again, Intent: chosen.Intent})
	}

	state, ok := b.findThreadIncident(ctx, again)

	switch {
	case ok && chosen.Question != nil:
		here := intent.Intent{Thread: new(state.Target()), IsOfThread: true, Fits: []diagnose.Target{{Cluster: state.Cluster}}}
		return b.answerTyped(ctx, typed{Command: again, Intent: new(here.Ask(*chosen.Question))})
	case !ok || chosen.Note == nil:
		b.tell(click.ID, click.ResponseURL, notKept)
		return "unknown"
	case b.Once(ctx, "note "+id):
		b.replyWithNote(again, state, person{chosen.Note.By, chosen.Note.ByID}, chosen.Note.Text)
	default:
		b.tell(click.ID, click.ResponseURL, "I have that note already.")
	}

	return "ok"
}

// readOffered reads what addOffers has stored. found is false if that is gone or unreadable.
func (b *batch) readOffered(ctx context.Context, id string) (kept offered, found bool) {
	row, ok, err := b.chat.Store.AskByID(ctx, id)
	if err != nil || !ok {
		return kept, false
	}

	err = json.Unmarshal(row.Body, &kept)
	return kept, err == nil
}

// admitUnread says that a message, or the rest of it, wasn't understood, and offers the nearest questions. In a thread,
// what isn't a question may be a note, which its author decides. What somebody says that they did is one at once.
func (b *batch) admitUnread(ctx context.Context, cmd typed) {
	reading := cmd.Intent
	state, inThread := b.findThreadIncident(ctx, cmd.Command)
	mayBeNote := inThread && !cmd.Question && !reading.IsAsked && state.Phase != incident.Closed
	author := person{cmd.UserName, cmd.UserID}

	var offers []offer
	for _, nearest := range reading.ListOffers() {
		offers = append(offers, offerIntent(nearest))
	}

	words := reading.NotUnderstood()
	if len(reading.Sure) > 0 && reading.Unknown == "" {
		words = "I don't understand the rest of your message."
	}

	switch {
	case inThread && slices.ContainsFunc(reading.Sure, func(q question.Question) bool { return q.Kind == question.Did }) && !reading.IsAsked:
		b.replyWithNote(cmd.Command, state, author, cmd.Plain())
		return
	case mayBeNote && reading.Unknown == "":
		words = "Is that a note for the handover and the postmortem?"
		note := &offeredNote{By: author.name, ByID: author.id, Text: secret.Mask(cmd.Plain())}
		offers = slices.Insert(offers, 0, offer{Label: keepAsNote, Note: note})
	case len(offers) == 0: // the rest was a remark beside a question
		return
	default:
		words += " I can answer these:"
	}

	message := card.Sentence(words)
	if reading.Named() {
		message.Subject = cmd.describeReading()
	}

	b.reply(cmd.Command, b.addOffers(message, cmd.Command, offers...))
}

func offerIntent(reading intent.Intent) offer {
	return offer{Label: reading.Caption(), Intent: &reading}
}
