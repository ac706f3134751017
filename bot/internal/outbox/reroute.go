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

// reroute moves a thread whose channel refuses it. Its own channel and the fallback are
// tried in turn, so it arrives whichever of them is fixed.
func (s *Sender) reroute(ctx context.Context, o store.Out, th store.Thread, cause error) error {
	if strings.HasPrefix(th.ID, MovedThread) { // it would tell no other channel anything
		s.Log.Info("the note that an incident has moved was dropped: its former channel takes no messages", "channel", th.Lane)
		return s.Store.Update(ctx, "dropping a note", func(tx *store.Tx) error { return tx.Drop(ctx, o.Seq) })
	}

	s.Log.Error("a channel does not take messages", "incident_id", o.Thread, "channel", th.Lane, "error", cause)
	home, err := s.findHomeChannel(ctx, th)
	if err != nil {
		return err
	}

	to, due := home, s.Now()
	switch th.Lane {
	case home:
		to = cmp.Or(s.Config().FindFallback(home), home)
	case s.Config().Fallback:
		due = due.Add(ChannelPause)
	}

	if to == th.Lane {
		return s.later(ctx, o, ChannelPause, false)
	}

	return s.Store.Update(ctx, "moving to another channel", func(tx *store.Tx) error {
		now, ok, err := tx.Thread(ctx, th.ID)
		if err != nil || !ok {
			return err
		}

		// Posts and edits of one thread may find out at the same time.
		if now.Lane == th.Lane {
			if err := s.moveThread(ctx, tx, now, to, home); err != nil {
				return err
			}
		}

		if o.Kind == store.KindEdit || o.Kind == store.KindEditDetails || o.Kind == store.KindDetails {
			return tx.Drop(ctx, o.Seq)
		}

		return tx.Later(ctx, o.Seq, due, false)
	})
}

// findHomeChannel returns where today's configuration sends a thread: a wrong channel id
// may have been corrected since the incident opened.
func (s *Sender) findHomeChannel(ctx context.Context, th store.Thread) (string, error) {
	row, ok, err := s.Store.Incident(ctx, th.ID)
	if err != nil || !ok { // answers and lists have no route
		return th.Lane, err
	}

	var st incident.State
	if err := json.Unmarshal(row.Body, &st); err != nil {
		return "", fmt.Errorf("reading incident %s: %w", th.ID, err)
	}

	switch {
	case st.Gathers() && slices.Contains(s.Config().Channels(), st.Subjects[0].Name):
		return st.Subjects[0].Name, nil
	case len(st.Alerts) > 0:
		return s.Config().ChannelFor(st.Cluster, st.Alerts[0]), nil
	}

	return s.Config().Channel, nil
}

func (s *Sender) moveThread(ctx context.Context, tx *store.Tx, th store.Thread, to, home string) error {
	for _, lane := range []func(string) string{PostLane, editLane} {
		if err := tx.MoveLane(ctx, th.ID, lane(th.Lane), lane(to)); err != nil {
			return err
		}
	}

	th.Lane = to
	th.Channel = ""
	th.Reason = ""

	if to != home {
		th.Reason = fmt.Sprintf("This belongs in %s, which does not take messages (unknown, archived, or the bot is not in it).", home)
	}
	if th.RootTS != "" {
		return s.anew(ctx, tx, th, "")
	}

	return tx.SaveThread(ctx, th)
}
