package bot

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Forms opens a form for somebody who pressed a button.
type Forms interface {
	Open(ctx context.Context, trigger string, f slack.Form) error
}

// pressed is a click as it waits in the inbox.
type pressed struct {
	slack.Click
	// May are the buttons of More that this person may press.
	May []playbooks.Action `json:"may,omitempty"`
}

// personal are the actions behind More.
func personal() []playbooks.Action {
	return []playbooks.Action{playbooks.ActionSilence, playbooks.ActionWrongVerdict}
}

// allowed lists the actions behind More that somebody may do. Where Slack can't say, the
// button is there: it says so when it is pressed.
func (s *Server) allowed(ctx context.Context, user string) []playbooks.Action {
	return slices.DeleteFunc(personal(), func(a playbooks.Action) bool {
		ok, known := s.may(ctx, user, s.cfg().Rights.of(a))
		return !ok && known
	})
}

func opensForm(a playbooks.Action) bool {
	return slices.Contains(personal(), a) || a == playbooks.ActionPasteLog || a == playbooks.ActionExpected
}

// listReadingButtons returns those behind More that mute nothing. Only the person who pressed More sees them, so they
// are what that person may do.
func (s *Server) listReadingButtons(st incident.State, may []playbooks.Action) []playbooks.Button {
	if s.deps.Forms == nil || st.Gathers() {
		return nil
	}
	out := s.listFileButtons(st)
	if slices.Contains(may, playbooks.ActionWrongVerdict) && st.Diagnosis != nil {
		out = append(out, playbooks.Button{Action: playbooks.ActionWrongVerdict, Label: "Wrong diagnosis…", Value: st.ID, Describe: "Say what it really was"})
	}
	return out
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

// openForm answers a click with a form at once: Slack gives three seconds.
func (s *Server) openForm(ctx context.Context, c slack.Click) string {
	tell := func(text string) { s.apologize(ctx, c.ID, outgoing{URL: c.ResponseURL, Message: sentence(text)}) }
	if c.Action == playbooks.ActionExpected && c.Value == noIncident {
		return s.showForm(ctx, c, s.maintenanceForm(ctx, c.UserID, c.ChannelID, order.Announcement{}), formState{URL: c.ResponseURL, Channel: c.ChannelID})
	}
	st, ok := s.stored(ctx, c.Value)
	if !ok || st.Phase == incident.Closed {
		tell("That incident is closed.")
		return "closed"
	}
	state := formState{Incident: st.ID, URL: c.ResponseURL, Channel: c.ChannelID}
	var f slack.Form
	switch {
	case c.Action == playbooks.ActionSilence:
		if f, state.Silences = s.silenceForm(ctx, st, c.UserID); len(f.Fields) == 0 {
			tell("None of these alerts fires any more.")
			return "repeated"
		}
	case c.Action == playbooks.ActionPasteLog:
		f = logForm(st)
	case c.Action == playbooks.ActionExpected:
		f, state.WarnedOfPage = s.expectedForm(ctx, st, c.UserID)
	case st.Diagnosis == nil:
		tell("It fires again, and I have no new diagnosis yet.")
		return "repeated"
	default:
		shown := st.Diagnosis.Primary()
		f, state.Verdict = correctionForm(shown, st.Diagnosis.Findings), shown.Class
	}
	return s.showForm(ctx, c, f, state)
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
	refusal := cmp.Or(s.refuseHiddenIncident(ctx, state.Incident, state.Channel), s.refusal(ctx, f.UserID, playbooks.Action(f.Form)))
	if refusal == "" {
		err := s.keepForm(ctx, s.maskSubmission(ctx, f, state.Channel), state)
		if err == nil {
			return
		}
		s.deps.Log.Error("a form was not kept", "form_id", f.ID, "error", err)
		refusal = notStored
	}
	s.apologize(ctx, f.ID, outgoing{URL: state.URL, Message: sentence(refusal)})
}

func (s *Server) keepForm(ctx context.Context, f slack.Submission, state formState) error {
	if playbooks.Action(f.Form) == playbooks.ActionExpected {
		return s.append(ctx, itemExpected, s.readExpectedForm(ctx, f, state))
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
	switch playbooks.Action(f.Form) { //nolint:exhaustive // the others have no form
	case playbooks.ActionSilence:
		return b.silence(st, f, state)
	case playbooks.ActionWrongVerdict:
		b.correct(st, f, state)
		return nil
	case playbooks.ActionPasteLog:
		b.takeLogForm(st, f, state)
		return nil
	}
	return errors.New("nobody knows this form")
}

// Fields of the form about a wrong verdict.
const (
	fieldReally = "really"
	fieldWords  = "words"
	// somethingElse is the choice for what no class says.
	somethingElse = "else"
	nothingWrong  = "nothing"
	maxWords      = 500
)

// maxReally keeps the choice short enough for a phone; the rest is said in words.
const maxReally = 10

// correctionForm asks what it really was. What looks most like the verdict comes first.
func correctionForm(shown diagnose.Finding, all []diagnose.Finding) slack.Form {
	options := []slack.Option{{Value: somethingElse, Label: "Something else"}, {Value: nothingWrong, Label: "Nothing is wrong"}}
	add := func(c diagnose.Class) {
		e, ok := diagnose.Lookup(c)
		if !ok || len(options) > maxReally || c == shown.Class || !c.Decides() || slices.ContainsFunc(options, func(o slack.Option) bool { return o.Value == string(c) }) {
			return
		}
		options = append(options, slack.Option{Value: string(c), Label: e.Headline})
	}
	for _, a := range diagnose.LookAlikes(shown.Class) {
		add(a.Class)
	}
	for _, a := range shown.Alternatives {
		add(a.Class)
	}
	for _, other := range all {
		add(other.Class)
	}
	for _, e := range diagnose.Catalogue() {
		if e.Family == shown.Family {
			add(e.Class)
		}
	}
	return slack.Form{
		Title: "Wrong diagnosis", Submit: "Send",
		Text: []playbooks.Rich{append(playbooks.T("I said: "), playbooks.Span{Text: playbooks.Clean(shown.Headline, 200), Style: playbooks.Bold})},
		Fields: []slack.Field{
			{Name: fieldReally, Label: "What was it really?", Options: options},
			{Name: fieldWords, Label: "How do you know?", Optional: true, Most: maxWords, Hint: "Everybody in the thread can read this."},
		},
	}
}

func (b *batch) correct(st incident.State, f slack.Submission, state formState) {
	c := incident.Correction{By: who(f.UserName, f.UserID), Shown: state.Verdict, Words: playbooks.Clean(f.Values[fieldWords], maxWords)}
	if e, ok := diagnose.Lookup(diagnose.Class(f.Values[fieldReally])); ok {
		c.Really = e.Class
	}
	if f.Values[fieldReally] == nothingWrong {
		c.Really = diagnose.Quiet
	}
	b.step(st, incident.Corrected{Correction: c})
	if c.Really == diagnose.Quiet && isOpen(st) { // closing the card takes another right, and a button of its own
		b.offerOnCard(privately(f.ID, state.URL), st.ID, order.NothingWrong)
		return
	}
	b.tell(f.ID, state.URL, "Thank you. I keep that with the incident's evidence.")
}

// correctionWords is the line about it in the thread.
func correctionWords(c incident.Correction) string {
	var b strings.Builder
	b.WriteString(c.By + " disagrees with this diagnosis")
	if e, ok := diagnose.Lookup(c.Really); c.Really == diagnose.Quiet {
		b.WriteString(": nothing was wrong")
	} else if ok {
		b.WriteString(": it was “" + e.Headline + "”")
	}
	b.WriteString(".")
	if c.Words != "" {
		b.WriteString(" “" + c.Words + "”")
	}
	return b.String()
}
