package outbox

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// isThreaded reports whether a row is to be posted under its root.
func isThreaded(o store.Out) bool {
	var body Outgoing
	return o.Kind == store.KindDetails || (o.Kind == store.KindReply && json.Unmarshal(o.Body, &body) == nil && !body.Unthreaded)
}

// unthread deals with a reply that its thread doesn't take. A mention goes into the channel, as does
// what was to show there anyway. The rest would flood it: the card and More have that.
func (s *Sender) unthread(ctx context.Context, o store.Out, th store.Thread) error {
	var body Outgoing
	if err := json.Unmarshal(o.Body, &body); err != nil {
		return s.drop(ctx, o, "unreadable", err)
	}

	if len(body.Message.Calls) == 0 && !body.Broadcast {
		s.Log.Warn("a reply is left out, as its thread takes none; allow replies in the channel's posting permissions", "incident_id", o.Thread, "channel", th.Lane, "kind", o.Kind)
		return s.Store.Update(ctx, "leaving a reply out", func(tx *store.Tx) error {
			if o.Kind != store.KindDetails {
				return tx.Drop(ctx, o.Seq)
			}
			// Edits of evidence that never came would hold up those of the card.
			return errors.Join(tx.Drop(ctx, o.Seq), tx.DropKind(ctx, o.Thread, store.KindEditDetails))
		})
	}

	body.Unthreaded = true
	body.Broadcast = false
	body.Message.Footer = append(body.Message.Footer, playbooks.Rich{
		{Text: "This belongs to "}, {Text: "a card", URL: s.Workspace.Permalink(th.Channel, th.RootTS)}, {Text: " that takes no replies."},
	})
	raw, err := Encode(body)
	if err != nil {
		return err
	}

	return s.Store.Update(ctx, "moving a reply into the channel", func(tx *store.Tx) error {
		if err := tx.Rewrite(ctx, o.Seq, raw); err != nil {
			return err
		}
		return tx.Later(ctx, o.Seq, s.Now(), false)
	})
}
