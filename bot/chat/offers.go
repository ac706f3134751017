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
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// offer is a question that a button asks. One of its pointers is set, or Postmortem.
type offer struct {
	Label string `json:"label"`
	// Question is about the incident in whose thread it was offered.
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
		asked := typed{Command: again, Intent: chosen.Intent}
		query, _ := asked.query() // it can't fail for a command with an intent
		return b.answerQuery(ctx, asked, query)
	}

	state, ok := b.findThreadIncident(ctx, again, slack.Query{})

	switch {
	case ok && chosen.Question != nil:
		b.answerInThread(ctx, again, state, []question.Question{*chosen.Question})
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

// askWhich says that something wasn't understood. unread is the word at fault, if one is known.
func askWhich(unread string) richtext.Message {
	if unread == "" {
		return card.Sentence("I'm not sure what you ask. Is it one of these?")
	}
	return card.Sentence("I'm not sure what you mean by “" + cleanName(unread) + "”. Is it one of these?")
}

// answerUnclear answers a question in a thread that wasn't understood. It gives the cause and the step, unless the rest
// of the message has asked for them, and offers the nearest questions.
func (b *batch) answerUnclear(cmd slack.Command, state incident.State, read question.Reading) {
	isExplained := slices.ContainsFunc(read.Sure, func(q question.Question) bool {
		return q.Kind == question.Why || q.Kind == question.Suspect || q.Kind == question.Unknown
	})

	message := askWhich("")
	if !isExplained {
		message = b.describeUnclear(state, read.Nearest...)
	}

	offers := listQuestionOffers(read)

	switch {
	case len(offers) > 0:
		b.reply(cmd, b.addOffers(message, cmd, offers...))
	case isExplained:
		b.reply(cmd, card.Sentence("I didn't understand the rest of your message."))
	default:
		b.reply(cmd, message)
	}
}

// describeUnclear gives the cause and the step, and the evidence too if the nearest questions name a cause.
func (b *batch) describeUnclear(state incident.State, nearest ...question.Question) richtext.Message {
	unknown := question.Question{Kind: question.Unknown}
	for _, q := range nearest {
		unknown.Classes = append(unknown.Classes, q.Classes...)
	}

	return playbooks.Replies(b.chat.Cards.View(state), wording.Background{}, []question.Question{unknown})
}

func listQuestionOffers(read question.Reading) (offers []offer) {
	for _, q := range read.Nearest {
		offers = append(offers, offer{Label: q.Label(), Question: &q})
	}
	return offers
}

// offerVerbs answers an unclear command with how it was read, and with what else can be asked about its subject.
func (b *batch) offerVerbs(cmd typed) string {
	verbs := []intent.Verb{intent.Diagnose, intent.List, intent.Help}
	if cmd.Intent.Named() {
		verbs = []intent.Verb{intent.Diagnose, intent.History, intent.Help}
	}

	offers := []offer{offerIntent(*cmd.Intent)}
	for _, verb := range verbs {
		lacksSubject := verb == intent.Diagnose && len(cmd.Intent.Fits) == 0
		if verb == cmd.Intent.Verb || lacksSubject {
			continue
		}

		alternative := *cmd.Intent
		alternative.Verb = verb
		alternative.Past = nil
		offers = append(offers, offerIntent(alternative))
	}

	b.reply(cmd.Command, b.addOffers(askWhich(cmd.Intent.Unread), cmd.Command, offers...))
	return "choice"
}

func offerIntent(reading intent.Intent) offer {
	reading.Doubted = false
	return offer{Label: reading.Caption(), Intent: &reading}
}
