package bot

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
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

// readGist returns what a thread's newest card says. The zero gist is an unknown one, and equal to no card's.
func readGist(th store.Thread) (g gist) {
	if json.Unmarshal([]byte(th.Gist), &g) != nil {
		return gist{}
	}
	return g
}

func (g gist) encode() string {
	text, _ := json.Marshal(g) // it has only texts, numbers and booleans
	return string(text)
}

// renderCard returns an incident's card with its gist, which is booked once Slack has taken the card.
func (s *Server) renderCard(st incident.State) outgoing {
	m := s.rootMessage(st)
	return outgoing{Message: m, Gist: findGist(st, m)}
}

// replyInsteadOfEditing deals with an edit that came too late. Evidence stays as it is: More has the newest.
func (s *Server) replyInsteadOfEditing(ctx context.Context, o store.Out) error {
	const doing = "replying instead of editing"
	st, ok := s.stored(ctx, o.Thread)
	if !ok || o.Kind != store.KindEdit {
		return s.store.Update(ctx, doing, func(tx *store.Tx) error { return tx.Sent(ctx, o) })
	}
	card, now := s.renderCard(st), s.deps.Now()
	return s.store.Update(ctx, doing, func(tx *store.Tx) error {
		th, ok, err := tx.Thread(ctx, o.Thread)
		if err != nil {
			return err
		}
		was, is := readGist(th), card.Gist
		pressed := is.AckedBy != was.AckedBy || is.StepsDone != was.StepsDone
		switch due := th.Replaced.Add(cardEvery); {
		case !ok, is == was:
		case due.After(now) && !pressed && st.Phase != incident.Closed:
			err = scheduleRefresh(ctx, tx, th, due)
		default:
			s.deps.Log.Info("slack doesn't let a card be edited any more; it is posted in its thread", "incident_id", th.ID)
			card.Broadcast = is.Colour != was.Colour // the channel would show only the old colour
			th.Gist, th.Replaced = is.encode(), now
			err = errors.Join(enqueueCard(ctx, tx, th, st, card, now), tx.SaveThread(ctx, th))
		}
		return errors.Join(err, tx.Sent(ctx, o))
	})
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
