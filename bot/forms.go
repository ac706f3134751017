package bot

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Forms opens a form for somebody who pressed a button.
type Forms interface {
	Open(ctx context.Context, trigger string, f slack.Form) error
}

func (s *Server) canSilence(st incident.State) bool {
	sets, _ := s.matchers(st)
	return s.deps.Forms != nil && !st.Gathers() && (s.deps.Silencer != nil && len(sets) > 0 || s.silencesLocally(st))
}

func newSilenceButton(st incident.State) playbooks.Button {
	return playbooks.Button{Action: playbooks.ActionSilence, Label: "Silence…", Value: st.ID, Describe: "Choose for how long these alerts stay quiet"}
}

// formState goes out with a form and comes back with its answer.
type formState struct {
	Incident string `json:"i"`
	// URL answers the person in private.
	URL string `json:"u,omitempty"`
	// Silences are those that the form shows.
	Silences []matchers `json:"s,omitempty"`
	// Verdict is the one that the form is about: it may change meanwhile.
	Verdict diagnose.Class `json:"v,omitempty"`
	// Channel is where the form was asked for.
	Channel string `json:"c,omitempty"`
	// WarnedOfPage says that the form tells that saving it resolves its card's page.
	WarnedOfPage bool `json:"p,omitempty"`
}

// formLayout lays a form out for an incident, and notes in the state what it shows. With a problem there is no form.
type formLayout func(s *Server, ctx context.Context, st incident.State, user string, state *formState) (f slack.Form, problem string)

// formOnCard answers a click with a form about its incident, at once: Slack gives three seconds.
func formOnCard(lay formLayout) func(*Server, context.Context, slack.Click) string {
	return func(s *Server, ctx context.Context, c slack.Click) string {
		tell := func(text string) { s.apologize(ctx, c.ID, outgoing{URL: c.ResponseURL, Message: sentence(text)}) }

		st, ok := s.stored(ctx, c.Value)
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

func (s *Server) showForm(ctx context.Context, c slack.Click, f slack.Form, state formState) string {
	body, err := json.Marshal(state)
	if err == nil {
		f.Name, f.State = string(c.Action), string(body)
		err = s.deps.Forms.Open(ctx, c.Trigger, f)
	}
	if err != nil {
		s.deps.Log.Warn("a form could not be opened", "action", string(c.Action), "error", err)
		s.apologize(ctx, c.ID, outgoing{URL: c.ResponseURL, Message: sentence("Slack didn't open the form. Please try again.")})
		return "refused"
	}
	return "ok"
}

// stored reads an incident as it was last written. The worker owns those in memory.
func (s *Server) stored(ctx context.Context, id string) (st incident.State, ok bool) {
	row, ok, err := s.store.Incident(ctx, id)
	if err != nil || !ok {
		return st, false
	}
	return st, json.Unmarshal(row.Body, &st) == nil
}

// OnSubmit stores a filled-in form. When it cannot, the person is told at once.
func (s *Server) OnSubmit(ctx context.Context, f slack.Submission) {
	var state formState
	_ = json.Unmarshal([]byte(f.State), &state) // the worker says so if it is unreadable
	row := findButton(playbooks.Action(f.Form), "")

	refusal := cmp.Or(s.refuseHiddenIncident(ctx, state.Incident, state.Channel), s.refusal(ctx, f.UserID, row.right))
	if refusal == "" {
		err := s.keepForm(ctx, row, s.maskSubmission(ctx, f, state.Channel), state)
		if err == nil {
			return
		}
		s.deps.Log.Error("a form was not kept", "form_id", f.ID, "error", err)
		refusal = notStored
	}
	s.apologize(ctx, f.ID, outgoing{URL: state.URL, Message: sentence(refusal)})
}

func (s *Server) keepForm(ctx context.Context, row action, f slack.Submission, state formState) error {
	if row.keepForm != nil {
		return row.keepForm(s, ctx, f, state)
	}
	return s.append(ctx, itemForm, f)
}

// form works a filled-in form, once.
func (b *batch) form(ctx context.Context, f slack.Submission) error {
	if !b.once(ctx, f.ID) {
		return nil
	}
	var state formState
	if err := json.Unmarshal([]byte(f.State), &state); err != nil {
		return fmt.Errorf("reading what a form carried: %w", err)
	}
	st, ok := b.incident(state.Incident)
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
