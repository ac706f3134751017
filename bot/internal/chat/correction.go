package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Fields of the form about a wrong verdict.
const (
	fieldReally = "really"
	fieldWords  = "words"
	// somethingElse is the choice for what no class says.
	somethingElse = "else"
	nothingWrong  = "nothing"
	maxWords      = 500
)

// maxCorrectionChoices keeps the choice short enough for a phone; the rest is said in words.
const maxCorrectionChoices = 10

func (ch *Chat) canCorrect(state incident.State) bool {
	return ch.Forms != nil && !state.Gathers() && state.Diagnosis != nil
}

func (ch *Chat) buildCorrectionForm(_ context.Context, state incident.State, _ string, metadata *formState) (slack.Form, string) {
	if state.Diagnosis == nil {
		return slack.Form{}, "It fires again, and I have no new diagnosis yet."
	}

	shown := state.Diagnosis.Primary()
	metadata.Verdict = shown.Class
	return correctionForm(shown, state.Diagnosis.Findings), ""
}

// correctionForm asks what it really was. What looks most like the verdict comes first.
func correctionForm(shown diagnose.Finding, all []diagnose.Finding) slack.Form {
	options := []slack.Option{{Value: somethingElse, Label: "Something else"}, {Value: nothingWrong, Label: "Nothing is wrong"}}
	add := func(c diagnose.Class) {
		e, ok := diagnose.Lookup(c)
		if !ok || len(options) > maxCorrectionChoices || c == shown.Class || !c.Decides() || slices.ContainsFunc(options, func(o slack.Option) bool { return o.Value == string(c) }) {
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

func (b *batch) takeCorrectionForm(state incident.State, submission slack.Submission, metadata formState) {
	c := incident.Correction{By: nameOrID(submission.UserName, submission.UserID), Shown: metadata.Verdict, Words: playbooks.Clean(submission.Values[fieldWords], maxWords)}
	if e, ok := diagnose.Lookup(diagnose.Class(submission.Values[fieldReally])); ok {
		c.Really = e.Class
	}

	if submission.Values[fieldReally] == nothingWrong {
		c.Really = diagnose.Quiet
	}

	b.Step(state, incident.Corrected{Correction: c})
	if c.Really == diagnose.Quiet && inspect.IsOpen(state) { // closing the card takes another right, and a button of its own
		b.proposeOnCard(privately(submission.ID, metadata.URL), state.ID, order.NothingWrong)
		return
	}

	b.tell(submission.ID, metadata.URL, "Thank you. I keep that with the incident's evidence.")
}
