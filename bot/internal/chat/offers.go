package chat

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/worker"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// offer is a question that a button asks. One of its pointers is set, or Postmortem.
type offer struct {
	Label string `json:"label"`
	// Question is about the incident in whose thread it was offered.
	Question *question.Question `json:"question,omitempty"`
	Intent   *intent.Intent     `json:"intent,omitempty"`
	// Postmortem is an incident's id.
	Postmortem string `json:"postmortem,omitempty"`
}

// offered is kept among the asks, as one that is done.
type offered struct {
	worker.Ask
	Offers []offer `json:"offers"`
}

// offerMark stands before an offer's number in a button's value; a name's number has none.
const offerMark = "q"

// addOffers adds a button for each offer, and keeps them for the click.
func (b *batch) addOffers(m playbooks.Message, c slack.Command, offers ...offer) playbooks.Message {
	kept := offered{Ask: *b.newAsk(typed{Command: c}), Offers: offers}
	kept.Done = true
	for i, o := range offers {
		m.Buttons = append(m.Buttons, playbooks.Button{Action: playbooks.ActionChoose, Label: o.Label, Value: kept.ID + "." + offerMark + strconv.Itoa(i)})
	}

	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(kept)
		if err != nil {
			return fmt.Errorf("encoding offered questions: %w", err)
		}
		return tx.SaveAsk(ctx, store.Ask{ID: kept.ID, Key: kept.Key, Created: kept.Created, Body: body})
	})

	return m
}

// takeOffer answers the question of a pressed button, where the doubted one was asked.
func (b *batch) takeOffer(ctx context.Context, c slack.Click, id, number string) string {
	var kept offered
	row, ok, err := b.chat.Store.AskByID(ctx, id)
	i, notNumber := strconv.Atoi(number)
	if err != nil || !ok || notNumber != nil || json.Unmarshal(row.Body, &kept) != nil || i < 0 || i >= len(kept.Offers) {
		b.tell(c.ID, c.ResponseURL, notKept)
		return "unknown"
	}

	o, again := kept.Offers[i], repeatBy(kept.Ask, c)
	switch {
	case o.Postmortem != "":
		return b.givePostmortem(ctx, again, o.Postmortem)
	case o.Intent != nil:
		asked := typed{Command: again, Intent: o.Intent}
		q, _ := asked.query() // an intent has no error
		return b.obey(ctx, asked, q)
	}

	st, ok := b.threadOf(ctx, again, slack.Query{})
	if !ok || o.Question == nil {
		b.tell(c.ID, c.ResponseURL, notKept)
		return "unknown"
	}

	b.answerInThread(ctx, again, st, []question.Question{*o.Question})
	return "ok"
}

// askWhich says that something wasn't understood. unread is the word at fault, if one is known.
func askWhich(unread string) playbooks.Message {
	if unread == "" {
		return card.Sentence("I'm not sure what you ask. Is it one of these?")
	}
	return card.Sentence("I'm not sure what you mean by “" + playbooks.Clean(unread, card.MaxName) + "”. Is it one of these?")
}

// offerQuestions answers a doubted question in a thread with the nearest ones.
func (b *batch) offerQuestions(c slack.Command, nearest []question.Question) {
	var offers []offer
	for _, q := range nearest {
		offers = append(offers, offer{Label: q.Label(), Question: &q})
	}
	b.reply(c, b.addOffers(askWhich(""), c, offers...))
}

// offerVerbs answers a doubted command with how it was read, and with what else can be asked of its subject.
func (b *batch) offerVerbs(c typed) string {
	verbs := []intent.Verb{intent.Diagnose, intent.List, intent.Help}
	if c.Intent.Named() {
		verbs = []intent.Verb{intent.Diagnose, intent.History, intent.Help}
	}

	offers := []offer{offerIntent(*c.Intent)}
	for _, v := range slices.DeleteFunc(verbs, func(v intent.Verb) bool {
		return v == c.Intent.Verb || (v == intent.Diagnose && len(c.Intent.Fits) == 0)
	}) {
		in := *c.Intent
		in.Verb = v
		in.Past = nil
		offers = append(offers, offerIntent(in))
	}

	b.reply(c.Command, b.addOffers(askWhich(c.Intent.Unread), c.Command, offers...))
	return "choice"
}

func offerIntent(in intent.Intent) offer {
	in.Doubted = false
	return offer{Label: in.Caption(), Intent: &in}
}
