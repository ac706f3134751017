package outbox

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// maxCards bounds how often a deleted card is posted again.
const maxCards = 5

// RepostEvent asks the worker to write an incident's messages again.
type RepostEvent struct {
	Incident string `json:"incident"`
}

// handleDeletedMessage deals with a row whose message to edit, or whose card to reply to, was deleted.
func (s *Sender) handleDeletedMessage(ctx context.Context, row store.Out, thread store.Thread) error {
	switch row.Kind {
	case store.KindCard:
		return s.postpone(ctx, row, backoff(row.Attempt), false)
	case store.KindEditDetails:
		return s.repostDetails(ctx, row, thread)
	}

	keepRow := row.Kind != store.KindEdit
	return s.repostCard(ctx, row, thread, keepRow)
}

// repostDetails turns an edit of deleted details into a new post. If the whole thread is gone, that post will find out.
func (s *Sender) repostDetails(ctx context.Context, row store.Out, thread store.Thread) error {
	return s.Store.Update(ctx, "replacing deleted details", func(tx *store.Tx) error {
		current, ok, err := tx.Thread(ctx, thread.ID)
		if err != nil || !ok {
			return err
		}

		if current.DetailsTS != thread.DetailsTS { // they were replaced meanwhile
			return tx.Drop(ctx, row.Seq)
		}

		current.DetailsTS = ""
		if err := tx.SaveThread(ctx, current); err != nil {
			return err
		}

		details := store.Out{
			Lane:    PostLane(current.Lane),
			Thread:  row.Thread,
			Kind:    store.KindDetails,
			Body:    row.Body,
			Created: s.Now(),
			Due:     s.Now(),
		}
		if _, err := tx.Enqueue(ctx, details); err != nil {
			return err
		}

		return tx.Drop(ctx, row.Seq)
	})
}

// repostCard has a deleted card posted again, once for each deletion. keepRow says whether the row that found it
// deleted follows into the new thread.
func (s *Sender) repostCard(ctx context.Context, row store.Out, thread store.Thread, keepRow bool) error {
	return s.Store.Update(ctx, "replacing a deleted root", func(tx *store.Tx) error {
		current, ok, err := tx.Thread(ctx, thread.ID)
		if err != nil || !ok {
			return err
		}

		isFirstToNotice := current.CardTS == thread.CardTS && current.CardTS != ""
		if isFirstToNotice {
			if current.Cards >= maxCards {
				s.Log.Error("the root was deleted again and again and is not posted any more", "incident_id", thread.ID)
				return tx.Drop(ctx, row.Seq)
			}

			s.Metrics.Recreated.Inc()
			s.Log.Warn("the root is gone and is posted again", "incident_id", thread.ID)
			if err := s.requestRepost(ctx, tx, current, current.CardTS); err != nil {
				return err
			}
		}

		if keepRow {
			return tx.Later(ctx, row.Seq, s.Now(), false)
		}

		return tx.Drop(ctx, row.Seq)
	})
}

// handleReplyInChannel deals with a reply that landed in the channel because its card is gone. If the poster can
// delete it, it follows into the new thread. Otherwise it stays where everybody can read it. It is never sent to the
// same place again.
func (s *Sender) handleReplyInChannel(ctx context.Context, row store.Out, thread store.Thread, posted slack.Posted) error {
	s.countAttempt(row, "stray")

	removed := false
	if deleter, ok := s.Poster.(Deleter); ok {
		callCtx, cancel := context.WithTimeout(ctx, CallTimeout)
		defer cancel()

		err := deleter.Delete(callCtx, posted.Channel, posted.TS)
		if err != nil {
			s.Log.Warn("a stray reply could not be removed", "incident_id", row.Thread, "error", err)
		}
		removed = err == nil
	}

	keepRow := removed && row.Kind == store.KindReply
	return s.repostCard(ctx, row, thread, keepRow)
}

// requestRepost forgets a thread's messages and asks the worker to post them again, as only it knows the incident's state.
func (s *Sender) requestRepost(ctx context.Context, tx *store.Tx, thread store.Thread, deletedCardTS string) error {
	thread.Previous = deletedCardTS
	thread.CardTS = ""
	thread.DetailsTS = ""

	if err := tx.SaveThread(ctx, thread); err != nil {
		return err
	}

	for _, kind := range []string{store.KindEdit, store.KindEditDetails, store.KindDetails} {
		if err := tx.DropKind(ctx, thread.ID, kind); err != nil {
			return err
		}
	}

	item, err := s.Inbox.NewItem(env.EventRepost, RepostEvent{thread.ID})
	if err != nil {
		return err
	}

	return tx.Put(ctx, item)
}
