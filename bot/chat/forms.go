package chat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// formState goes out with a form and comes back with its answer.
type formState struct {
	Incident string `json:"i"`
	// URL answers the person in private.
	URL string `json:"u,omitempty"`
	// Silences are those that the form shows.
	Silences []card.Matchers `json:"s,omitempty"`
	// Verdict is the class that the form showed. The incident's may change while the form is open.
	Verdict diagnose.Class `json:"v,omitempty"`
	// Channel is where the form was asked for.
	Channel string `json:"c,omitempty"`
	// WarnedOfPage says that the form has warned that saving it resolves its card's page.
	WarnedOfPage bool `json:"p,omitempty"`
	// Pasted is what the lines in a filled-in form say. It never goes to Slack.
	Pasted diagnose.LogText `json:"pasted,omitzero"`
}

// formBuilder builds a form for an incident, and notes in metadata what it shows. With a problem there is no form.
type formBuilder func(
	ch *Chat, ctx context.Context, state incident.State, user string, metadata *formState,
) (form slack.Form, problem string)

// formOnCard answers a click with a form about its incident, at once: Slack gives three seconds.
func formOnCard(build formBuilder) func(*Chat, context.Context, slack.Click) string {
	return func(ch *Chat, ctx context.Context, click slack.Click) string {
		state, ok := ch.ReadIncident(ctx, click.Value)
		if !ok || state.Phase == incident.Closed {
			ch.tellNow(ctx, click.ID, click.ResponseURL, "That incident is closed.")
			return "closed"
		}

		metadata := formState{Incident: state.ID, URL: click.ResponseURL, Channel: click.ChannelID}
		form, problem := build(ch, ctx, state, click.UserID, &metadata)
		if problem != "" {
			ch.tellNow(ctx, click.ID, click.ResponseURL, problem)
			return "repeated"
		}

		return ch.showForm(ctx, click, form, metadata)
	}
}

func (ch *Chat) showForm(ctx context.Context, click slack.Click, form slack.Form, metadata formState) string {
	body, err := json.Marshal(metadata)
	if err == nil {
		form.Name = string(click.Action)
		form.State = string(body)
		err = ch.Forms.Open(ctx, click.Trigger, form)
	}

	if err != nil {
		ch.Log.Warn("a form could not be opened", "action", string(click.Action), "error", err)
		ch.tellNow(ctx, click.ID, click.ResponseURL, "Slack didn't open the form. Please try again.")
		return "refused"
	}

	return "ok"
}

// OnSubmit stores a filled-in form. When it cannot, the person is told at once.
func (ch *Chat) OnSubmit(ctx context.Context, submission slack.Submission) {
	var metadata formState
	_ = json.Unmarshal([]byte(submission.State), &metadata) // the worker reports it if it is unreadable
	row := findButton(richtext.Action(submission.Form), "")

	request := routing.AccessRequest{User: submission.UserID, Channel: metadata.Channel, Needs: row.right}
	if refusal := ch.refuse(ctx, request, metadata.Incident); refusal != "" {
		ch.tellNow(ctx, submission.ID, metadata.URL, refusal)
		return
	}

	masked := ch.maskSubmission(ctx, submission, metadata.Channel)
	if err := ch.storeForm(ctx, row, masked, metadata); err != nil {
		ch.Log.Error("a form was not kept", "form_id", submission.ID, "error", err)
		ch.tellNow(ctx, submission.ID, metadata.URL, notStored)
	}
}

// CheckForm finds the mistakes in a form that its author can mend before it closes.
func (ch *Chat) CheckForm(ctx context.Context, submission slack.Submission) slack.FieldErrors {
	row := findButton(richtext.Action(submission.Form), "")
	if row.checkForm == nil {
		return nil
	}

	var metadata formState
	if err := json.Unmarshal([]byte(submission.State), &metadata); err != nil {
		return nil
	}

	masked := ch.maskSubmission(ctx, submission, metadata.Channel)
	return row.checkForm(ch, ctx, masked, metadata)
}

func (ch *Chat) storeForm(ctx context.Context, row action, submission slack.Submission, metadata formState) error {
	if row.keepForm != nil {
		return row.keepForm(ch, ctx, submission, metadata)
	}
	return ch.Inbox.Append(ctx, env.EventForm, submission)
}

// takeForm handles a filled-in form, once.
func (b *batch) takeForm(ctx context.Context, submission slack.Submission) error {
	if !b.Once(ctx, submission.ID) {
		return nil
	}

	var metadata formState
	if err := json.Unmarshal([]byte(submission.State), &metadata); err != nil {
		return fmt.Errorf("reading what a form carried: %w", err)
	}

	state, ok := b.Incident(metadata.Incident)
	if !ok || state.Phase == incident.Closed {
		b.tell(submission.ID, metadata.URL, "That incident is closed.")
		return nil
	}

	submit := findButton(richtext.Action(submission.Form), "").submit
	if submit == nil {
		return errors.New("nobody knows this form")
	}

	submit(b, state, submission, metadata)
	return nil
}
