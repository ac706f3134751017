package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A workspace may limit for how long a message can be edited. The thread stays, and a card whose
// gist has changed is posted into it, buttons and all.

// CardEvery is the least time between two such cards, unless somebody has pressed a button.
const CardEvery = 5 * time.Minute

// ReadGist returns what a thread's newest card says. The zero gist is an unknown one, and equal to no card's.
func ReadGist(th store.Thread) (g card.Gist) {
	if json.Unmarshal([]byte(th.Gist), &g) != nil {
		return card.Gist{}
	}
	return g
}

// RenderCard returns an incident's card with its gist, which is booked once Slack has taken the card.
func (s *Sender) RenderCard(st incident.State) Outgoing {
	m := s.Cards.Root(st)
	return Outgoing{Message: m, Gist: card.FindGist(st, m)}
}

// replyInsteadOfEditing deals with an edit that came too late. Evidence stays as it is: More has the newest.
func (s *Sender) replyInsteadOfEditing(ctx context.Context, o store.Out) error {
	const doing = "replying instead of editing"
	st, ok := s.ReadIncident(ctx, o.Thread)
	if !ok || o.Kind != store.KindEdit {
		return s.Store.Update(ctx, doing, func(tx *store.Tx) error { return tx.Sent(ctx, o) })
	}

	card := s.RenderCard(st)
	now := s.Now()

	return s.Store.Update(ctx, doing, func(tx *store.Tx) error {
		th, ok, err := tx.Thread(ctx, o.Thread)
		if err != nil {
			return err
		}

		was := ReadGist(th)
		is := card.Gist
		pressed := is.AckedBy != was.AckedBy || is.StepsDone != was.StepsDone

		switch due := th.Replaced.Add(CardEvery); {
		case !ok, is == was:
		case due.After(now) && !pressed && st.Phase != incident.Closed:
			err = scheduleRefresh(ctx, tx, th, due)
		default:
			s.Log.Info("slack doesn't let a card be edited any more; it is posted in its thread", "incident_id", th.ID)
			card.Broadcast = is.Colour != was.Colour // the channel would show only the old colour
			th.Gist = is.Encode()
			th.Replaced = now
			err = errors.Join(enqueueCard(ctx, tx, th, st, card, now), tx.SaveThread(ctx, th))
		}

		return errors.Join(err, tx.Sent(ctx, o))
	})
}

// scheduleRefresh has the worker edit the card again. An edit that waited instead would hold up the next one.
func scheduleRefresh(ctx context.Context, tx *store.Tx, th store.Thread, due time.Time) error {
	return ScheduleDuplicateSearch(ctx, tx, th.ID, DuplicateSearch{Channel: th.Channel, Kind: store.KindEdit}, due.Add(-duplicateSearchDelay))
}

func enqueueCard(ctx context.Context, tx *store.Tx, th store.Thread, st incident.State, card Outgoing, now time.Time) error {
	card.Message.Footer = append(card.Message.Footer, playbooks.T("Slack doesn't let me edit the first card any more. This one replaces it."))
	body, err := Encode(card)
	if err != nil {
		return err
	}
	_, err = tx.Enqueue(ctx, store.Out{Lane: PostLane(th.Lane), Thread: th.ID, Kind: store.KindReply, Body: body, Rank: Rank(st), Created: now, Due: now})
	return err
}
