package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

// ChannelPause is the wait after every channel that a thread may use has refused it.
const ChannelPause = time.Minute

// MovedThread begins the id of what an incident has left behind in its former channel.
const MovedThread = "moved "

// reroute moves a thread whose channel refuses it. Its home channel and the fallback are tried in turn, so it arrives
// whichever of them is fixed.
func (s *Sender) reroute(ctx context.Context, row store.Out, thread store.Thread, cause error) error {
	if strings.HasPrefix(thread.ID, MovedThread) { // such a note means nothing in another channel
		s.Log.Info("the note that an incident has moved was dropped: its former channel takes no messages",
			"channel", thread.Lane)
		return s.Store.Update(ctx, "dropping a note", func(tx *store.Tx) error { return tx.Drop(ctx, row.Seq) })
	}

	s.Log.Error("a channel does not take messages", "incident_id", row.Thread, "channel", thread.Lane, "error", cause)

	home, err := s.findHomeChannel(ctx, thread)
	if err != nil {
		return err
	}

	destination := home
	due := s.Now()
	switch thread.Lane {
	case home:
		destination = cmp.Or(s.Config().FindFallback(home), home)
	case s.Config().Fallback:
		due = due.Add(ChannelPause)
	}

	if destination == thread.Lane {
		return s.postpone(ctx, row, ChannelPause, false)
	}

	return s.Store.Update(ctx, "moving to another channel", func(tx *store.Tx) error {
		current, ok, err := tx.Thread(ctx, thread.ID)
		if err != nil || !ok {
			return err
		}

		// Posts and edits of one thread may find out at the same time. Only the first moves it.
		if current.Lane == thread.Lane {
			if err := s.moveThread(ctx, tx, current, destination, home); err != nil {
				return err
			}
		}

		if isEdit(row.Kind) || row.Kind == store.KindDetails {
			return tx.Drop(ctx, row.Seq)
		}

		return tx.Later(ctx, row.Seq, due, false)
	})
}

// findHomeChannel returns where today's configuration sends a thread: a wrong channel id
// may have been corrected since the incident opened.
func (s *Sender) findHomeChannel(ctx context.Context, thread store.Thread) (string, error) {
	row, ok, err := s.Store.Incident(ctx, thread.ID)
	if err != nil || !ok { // answers and lists have no route
		return thread.Lane, err
	}

	var state incident.State
	if err := json.Unmarshal(row.Body, &state); err != nil {
		return "", fmt.Errorf("reading incident %s: %w", thread.ID, err)
	}

	switch {
	case state.IsList() && slices.Contains(s.Config().Channels(), state.Owner.Channel):
		return state.Owner.Channel, nil
	case len(state.Cases) > 0:
		return s.Config().FindOwnerOf(state.Lead()).Channel, nil
	}

	return s.Config().Channel, nil
}

// moveThread sends a thread's waiting rows to another channel, and has its card posted there again if it had one.
func (s *Sender) moveThread(ctx context.Context, tx *store.Tx, thread store.Thread, destination, home string) error {
	for _, lane := range []func(string) string{PostLane, editLane} {
		if err := tx.MoveLane(ctx, thread.ID, lane(thread.Lane), lane(destination)); err != nil {
			return err
		}
	}

	thread.Lane = destination
	thread.Channel = ""
	thread.Reason = ""

	if destination != home {
		thread.Reason = fmt.Sprintf("This belongs in %s, which does not take messages (unknown, archived, or the bot is not in it).", home)
	}
	if thread.CardTS != "" {
		return s.requestRepost(ctx, tx, thread, "")
	}

	return tx.SaveThread(ctx, thread)
}
