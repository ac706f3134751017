package outbox

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// isThreaded reports whether a row is to be posted under its card.
func isThreaded(row store.Out) bool {
	switch row.Kind {
	case store.KindDetails:
		return true
	case store.KindReply:
		var body Outgoing
		err := json.Unmarshal(row.Body, &body)
		return err == nil && !body.Unthreaded
	}

	return false
}

// unthread deals with a reply that its thread doesn't take. A mention or a broadcast goes into the channel instead.
// Other replies are dropped: they would flood the channel, and the card and More show what they say.
func (s *Sender) unthread(ctx context.Context, row store.Out, thread store.Thread) error {
	var body Outgoing
	if err := json.Unmarshal(row.Body, &body); err != nil {
		return s.drop(ctx, row, "unreadable", err)
	}

	if len(body.Message.Calls) == 0 && !body.Broadcast {
		s.Log.Warn("a reply is left out, as its thread takes none; allow replies in the channel's posting permissions",
			"incident_id", row.Thread, "channel", thread.Lane, "kind", row.Kind)
		return s.Store.Update(ctx, "leaving a reply out", func(tx *store.Tx) error {
			if row.Kind != store.KindDetails {
				return tx.Drop(ctx, row.Seq)
			}
			// Edits of evidence that never came would hold up those of the card.
			return errors.Join(tx.Drop(ctx, row.Seq), tx.DropKind(ctx, row.Thread, store.KindEditDetails))
		})
	}

	body.Unthreaded = true
	body.Broadcast = false
	body.Message.Footer = append(body.Message.Footer, richtext.Rich{
		{Text: "This belongs to "},
		{Text: "a card", URL: s.Workspace.Permalink(thread.Channel, thread.CardTS)},
		{Text: " that takes no replies."},
	})

	encoded, err := Encode(body)
	if err != nil {
		return err
	}

	return s.Store.Update(ctx, "moving a reply into the channel", func(tx *store.Tx) error {
		if err := tx.Rewrite(ctx, row.Seq, encoded); err != nil {
			return err
		}
		return tx.Later(ctx, row.Seq, s.Now(), false)
	})
}
