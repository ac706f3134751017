package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A workspace may limit for how long a message can be edited. The thread stays, and a card whose
// gist has changed is posted into it, buttons and all.

// CardEvery is the least time between two such cards, unless somebody has pressed a button.
const CardEvery = 5 * time.Minute

// ReadGist returns what a thread's newest card says. The zero gist is an unknown one, and equal to no card's.
func ReadGist(thread store.Thread) (gist card.Gist) {
	if err := json.Unmarshal([]byte(thread.Gist), &gist); err != nil {
		return card.Gist{}
	}
	return gist
}

// replyInsteadOfEditing deals with an edit that Slack no longer allows. A card whose gist has changed is posted into
// its thread. The details stay as they are, since More shows the newest evidence.
func (s *Sender) replyInsteadOfEditing(ctx context.Context, row store.Out) error {
	const doing = "replying instead of editing"

	state, ok := s.ReadIncident(ctx, row.Thread)
	if !ok || row.Kind != store.KindEdit {
		return s.Store.Update(ctx, doing, func(tx *store.Tx) error { return tx.Sent(ctx, row) })
	}

	newCard := s.RenderCard(state)
	now := s.Now()

	return s.Store.Update(ctx, doing, func(tx *store.Tx) error {
		thread, hasThread, err := tx.Thread(ctx, row.Thread)
		if err != nil {
			return err
		}

		oldGist := ReadGist(thread)
		newGist := newCard.Gist
		buttonPressed := newGist.AckedBy != oldGist.AckedBy || newGist.StepsDone != oldGist.StepsDone
		canWait := !buttonPressed && state.Phase != incident.Closed
		nextCardAt := thread.Replaced.Add(CardEvery)

		switch {
		case !hasThread, newGist == oldGist: // nothing to post
		case canWait && nextCardAt.After(now):
			err = scheduleRefresh(ctx, tx, thread, nextCardAt)
		default:
			s.Log.Info("slack doesn't let a card be edited any more; it is posted in its thread", "incident_id", thread.ID)
			newCard.Broadcast = newGist.Colour != oldGist.Colour // the channel would show only the old colour
			thread.Gist = newGist.Encode()
			thread.Replaced = now
			err = errors.Join(enqueueCard(ctx, tx, thread, state, newCard, now), tx.SaveThread(ctx, thread))
		}

		return errors.Join(err, tx.Sent(ctx, row))
	})
}

// scheduleRefresh has the worker edit the card again at due, which is what a search for duplicates of an edit does.
// An edit that waited in its lane instead would hold up the next one.
func scheduleRefresh(ctx context.Context, tx *store.Tx, thread store.Thread, due time.Time) error {
	search := DuplicateSearch{Channel: thread.Channel, Kind: store.KindEdit}
	return ScheduleDuplicateSearch(ctx, tx, thread.ID, search, due.Add(-duplicateSearchDelay))
}

// enqueueCard enqueues a card as a reply in its thread.
func enqueueCard(
	ctx context.Context, tx *store.Tx, thread store.Thread, state incident.State, newCard Outgoing, now time.Time,
) error {
	note := richtext.T("Slack doesn't let me edit the first card any more. This one replaces it.")
	newCard.Message.Footer = append(newCard.Message.Footer, note)

	body, err := Encode(newCard)
	if err != nil {
		return err
	}

	_, err = tx.Enqueue(ctx, store.Out{
		Lane:    PostLane(thread.Lane),
		Thread:  thread.ID,
		Kind:    store.KindReply,
		Body:    body,
		Rank:    Rank(state),
		Created: now,
		Due:     now,
	})
	return err
}
