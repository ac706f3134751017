package chat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// formState goes out with a form and comes back with its answer.
type formState struct {
	Incident string `json:"i"`
	// URL answers the person in private.
	URL string `json:"u,omitempty"`
	// Silences are those that the form shows.
	Silences []card.Matchers `json:"s,omitempty"`
	// Verdict is the one that the form is about: it may change meanwhile.
	Verdict diagnose.Class `json:"v,omitempty"`
	// Channel is where the form was asked for.
	Channel string `json:"c,omitempty"`
	// WarnedOfPage says that the form tells that saving it resolves its card's page.
	WarnedOfPage bool `json:"p,omitempty"`
}

// formLayout lays a form out for an incident, and notes in the state what it shows. With a problem there is no form.
type formLayout func(s *Chat, ctx context.Context, st incident.State, user string, state *formState) (f slack.Form, problem string)

// formOnCard answers a click with a form about its incident, at once: Slack gives three seconds.
func formOnCard(lay formLayout) func(*Chat, context.Context, slack.Click) string {
	return func(s *Chat, ctx context.Context, c slack.Click) string {
		tell := func(text string) {
			s.Outbox.AnswerNow(ctx, c.ID, outbox.Outgoing{URL: c.ResponseURL, Message: card.Sentence(text)})
		}

		st, ok := s.ReadIncident(ctx, c.Value)
		if !ok || st.Phase == incident.Closed {
			tell("That incident is closed.")
			return "closed"
		}

		state := formState{Incident: st.ID, URL: c.ResponseURL, Channel: c.ChannelID}
		f, problem := lay(s, ctx, st, c.UserID, &state)
		if problem != "" {
			tell(problem)
			return "repeated"
		}

		return s.showForm(ctx, c, f, state)
	}
}

func (ch *Chat) showForm(ctx context.Context, c slack.Click, f slack.Form, state formState) string {
	body, err := json.Marshal(state)
	if err == nil {
		f.Name = string(c.Action)
		f.State = string(body)
		err = ch.Forms.Open(ctx, c.Trigger, f)
	}

	if err != nil {
		ch.Log.Warn("a form could not be opened", "action", string(c.Action), "error", err)
		ch.Outbox.AnswerNow(ctx, c.ID, outbox.Outgoing{URL: c.ResponseURL, Message: card.Sentence("Slack didn't open the form. Please try again.")})
		return "refused"
	}

	return "ok"
}

// OnSubmit stores a filled-in form. When it cannot, the person is told at once.
func (ch *Chat) OnSubmit(ctx context.Context, f slack.Submission) {
	var state formState
	_ = json.Unmarshal([]byte(f.State), &state) // the worker says so if it is unreadable
	row := findButton(playbooks.Action(f.Form), "")

	refusal := ch.refuse(ctx, gate.Request{User: f.UserID, Channel: state.Channel, Needs: row.right}, state.Incident)
	if refusal == "" {
		err := ch.keepForm(ctx, row, ch.maskSubmission(ctx, f, state.Channel), state)
		if err == nil {
			return
		}

		ch.Log.Error("a form was not kept", "form_id", f.ID, "error", err)
		refusal = notStored
	}

	ch.Outbox.AnswerNow(ctx, f.ID, outbox.Outgoing{URL: state.URL, Message: card.Sentence(refusal)})
}

// CheckForm finds the mistakes in a form that its author can mend before it closes.
func (ch *Chat) CheckForm(ctx context.Context, f slack.Submission) slack.FieldErrors {
	var state formState
	row := findButton(playbooks.Action(f.Form), "")
	if row.checkForm == nil || json.Unmarshal([]byte(f.State), &state) != nil {
		return nil
	}

	return row.checkForm(ch, ctx, ch.maskSubmission(ctx, f, state.Channel), state)
}

func (ch *Chat) keepForm(ctx context.Context, row action, f slack.Submission, state formState) error {
	if row.keepForm != nil {
		return row.keepForm(ch, ctx, f, state)
	}
	return ch.Inbox.Append(ctx, inbox.Form, f)
}

// form works a filled-in form, once.
func (b *batch) form(ctx context.Context, f slack.Submission) error {
	if !b.Once(ctx, f.ID) {
		return nil
	}

	var state formState
	if err := json.Unmarshal([]byte(f.State), &state); err != nil {
		return fmt.Errorf("reading what a form carried: %w", err)
	}

	st, ok := b.Incident(state.Incident)
	if !ok || st.Phase == incident.Closed {
		b.tell(f.ID, state.URL, "That incident is closed.")
		return nil
	}

	submit := findButton(playbooks.Action(f.Form), "").submit
	if submit == nil {
		return errors.New("nobody knows this form")
	}

	submit(b, st, f, state)
	return nil
}
