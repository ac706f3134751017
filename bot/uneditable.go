package bot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// A workspace may limit for how long a message can be edited. The thread stays, and a card whose
// gist has changed is posted into it, buttons and all.

// cardEvery is the least time between two such cards, unless somebody has pressed a button.
const cardEvery = 5 * time.Minute

// gist is what a card says, without its figures.
type gist struct {
	// Colour is the symbol of its urgency.
	Colour   string          `json:"colour,omitempty"`
	Phase    playbooks.Phase `json:"phase,omitempty"`
	Class    diagnose.Class  `json:"class,omitempty"`
	Subject  string          `json:"subject,omitempty"`
	Silenced bool            `json:"silenced,omitempty"`
	// AckedBy and StepsDone decide what its buttons do.
	AckedBy   string `json:"acked_by,omitempty"`
	StepsDone int    `json:"steps_done,omitempty"`
}

func findGist(st incident.State, card playbooks.Message) gist {
	g := gist{Phase: phase(st), Silenced: st.Silence != nil, AckedBy: st.AckedBy, StepsDone: len(st.DoneSteps())}
	if g.Phase == playbooks.PhasePartly {
		g.Phase = playbooks.PhaseFiring // a count of alerts is a figure
	}
	if len(card.Title) > 1 { // a list of alerts has no symbol before its headline
		g.Colour = card.Title[0].Text
	}
	if st.Diagnosis != nil {
		f := st.Diagnosis.Primary()
		g.Class, g.Subject = f.Class, f.Subject
	}
	return g
}

func nameCard(channel, ts string) string { return "card " + channel + " " + ts }

// rememberGist notes what a card that Slack has just taken says.
func (s *Server) rememberGist(ctx context.Context, o store.Out, at slack.Posted, card playbooks.Message) {
	if o.Kind != store.KindRoot && o.Kind != store.KindEdit {
		return
	}
	var g gist // equal to no card's, for an incident that has moved on meanwhile
	if st, ok := s.stored(ctx, o.Thread); ok {
		if now := findGist(st, s.rootMessage(st)); now == findGist(st, card) {
			g = now
		}
	}
	s.shown.mu.Lock()
	defer s.shown.mu.Unlock()
	s.shown.gists[nameCard(at.Channel, at.TS)] = g
}

// recallGist returns what the newest card of a thread says, and when that was posted as a reply.
// The zero gist is an unknown one.
func (s *Server) recallGist(ctx context.Context, name string) (g gist, replied time.Time, err error) {
	remark, ok, err := s.store.Remark(ctx, name)
	if err != nil || ok && json.Unmarshal([]byte(remark.Text), &g) == nil {
		return g, remark.At, err
	}
	s.shown.mu.Lock()
	defer s.shown.mu.Unlock()
	return s.shown.gists[name], time.Time{}, nil
}

// replyInsteadOfEditing deals with an edit that came too late. Evidence stays as it is: More has the newest.
func (s *Server) replyInsteadOfEditing(ctx context.Context, o store.Out, th store.Thread) error {
	const doing = "replying instead of editing"
	st, ok := s.stored(ctx, o.Thread)
	if !ok || o.Kind != store.KindEdit {
		return s.store.Update(ctx, doing, func(tx *store.Tx) error { return tx.Sent(ctx, o) })
	}
	name, card, now := nameCard(th.Channel, th.RootTS), s.rootMessage(st), s.deps.Now()
	was, replied, err := s.recallGist(ctx, name)
	if err != nil {
		return err
	}
	is := findGist(st, card)
	pressed := is.AckedBy != was.AckedBy || is.StepsDone != was.StepsDone
	return s.store.Update(ctx, doing, func(tx *store.Tx) (err error) {
		switch due := replied.Add(cardEvery); {
		case is == was:
			err = saveGist(ctx, tx, name, is, replied)
		case due.After(now) && !pressed && st.Phase != incident.Closed:
			err = scheduleRefresh(ctx, tx, th, due)
		default:
			s.deps.Log.Info("slack doesn't let a card be edited any more; it is posted in its thread", "incident_id", th.ID)
			// The channel would show only the old colour.
			err = errors.Join(enqueueCard(ctx, tx, th, st, outgoing{Message: card, Broadcast: is.Colour != was.Colour}, now), saveGist(ctx, tx, name, is, now))
		}
		return errors.Join(err, tx.Sent(ctx, o))
	})
}

func saveGist(ctx context.Context, tx *store.Tx, name string, g gist, replied time.Time) error {
	text, err := json.Marshal(g)
	if err != nil {
		return fmt.Errorf("encoding what a card says: %w", err)
	}
	return tx.SaveRemark(ctx, name, store.Remark{Text: string(text), At: replied})
}

// scheduleRefresh has the worker edit the card again. An edit that waited instead would hold up the next one.
func scheduleRefresh(ctx context.Context, tx *store.Tx, th store.Thread, due time.Time) error {
	return scheduleDuplicateSearch(ctx, tx, th.ID, duplicateSearch{Channel: th.Channel, Kind: store.KindEdit}, due.Add(-duplicateSearchDelay))
}

func enqueueCard(ctx context.Context, tx *store.Tx, th store.Thread, st incident.State, card outgoing, now time.Time) error {
	card.Message.Footer = append(card.Message.Footer, playbooks.T("Slack doesn't let me edit the first card any more. This one replaces it."))
	body, err := encode(card)
	if err != nil {
		return err
	}
	_, err = tx.Enqueue(ctx, store.Out{Lane: postLane(th.Lane), Thread: th.ID, Kind: store.KindReply, Body: body, Rank: rank(st), Created: now, Due: now})
	return err
}
