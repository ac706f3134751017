package chat

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Fields of the form about a wrong verdict.
const (
	fieldReally = "really"
	fieldWords  = "words"
	// somethingElse is the choice for a cause that no class describes.
	somethingElse = "else"
	nothingWrong  = "nothing"
	maxWords      = 500
)

// maxCorrectionChoices keeps the list short enough for a phone. Other causes can be given in words.
const maxCorrectionChoices = 10

func (ch *Chat) canCorrect(state incident.State) bool {
	return ch.Forms != nil && !state.IsList() && state.Diagnosis() != nil
}

func (ch *Chat) buildCorrectionForm(_ context.Context, state incident.State, _ string, metadata *formState) (slack.Form, string) {
	if state.Diagnosis() == nil {
		return slack.Form{}, "It fires again, and I have no new diagnosis yet."
	}

	shown := state.Diagnosis().Primary()
	metadata.Verdict = shown.Class
	return correctionForm(shown, state.Diagnosis().Findings), ""
}

// correctionForm asks what the cause really was. The classes that look most like the shown finding come first.
func correctionForm(shown diagnose.Finding, findings []diagnose.Finding) slack.Form {
	options := []slack.Option{
		{Value: somethingElse, Label: "Something else"},
		{Value: nothingWrong, Label: "Nothing is wrong"},
	}

	add := func(class diagnose.Class) {
		entry, ok := diagnose.Lookup(class)
		if !ok || class == shown.Class || !class.Decides() {
			return
		}

		isListed := slices.ContainsFunc(options, func(option slack.Option) bool { return option.Value == string(class) })
		if !isListed && len(options) <= maxCorrectionChoices {
			options = append(options, slack.Option{Value: string(class), Label: entry.Headline})
		}
	}

	for _, lookAlike := range diagnose.LookAlikes(shown.Class) {
		add(lookAlike.Class)
	}
	for _, alternative := range shown.Alternatives {
		add(alternative.Class)
	}
	for _, other := range findings {
		add(other.Class)
	}
	for _, entry := range diagnose.Catalogue() {
		if entry.Family == shown.Family {
			add(entry.Class)
		}
	}

	headline := richtext.Span{Text: richtext.Clean(shown.Headline, 200), Style: richtext.Bold}
	return slack.Form{
		Title:  "Wrong diagnosis",
		Submit: "Send",
		Text:   []richtext.Rich{append(richtext.T("I said: "), headline)},
		Fields: []slack.Field{
			{Name: fieldReally, Label: "What was it really?", Options: options},
			{
				Name: fieldWords, Label: "How do you know?", Optional: true, Most: maxWords,
				Hint: "Everybody in the thread can read this.",
			},
		},
	}
}

func (b *batch) takeCorrectionForm(state incident.State, submission slack.Submission, metadata formState) {
	correction := incident.Correction{
		By:    nameOrID(submission.UserName, submission.UserID),
		Shown: metadata.Verdict,
		Words: richtext.Clean(submission.Values[fieldWords], maxWords),
	}
	if entry, ok := diagnose.Lookup(diagnose.Class(submission.Values[fieldReally])); ok {
		correction.Really = entry.Class
	}

	if submission.Values[fieldReally] == nothingWrong {
		correction.Really = diagnose.Quiet
	}

	b.Step(state, incident.Corrected{Correction: correction})

	// Closing the card takes another right, so it gets a button of its own.
	if correction.Really == diagnose.Quiet && state.IsOpen() {
		b.proposeOnCard(privately(submission.ID, metadata.URL), state.ID, intent.NothingWrong)
		return
	}

	b.tell(submission.ID, metadata.URL, "Thank you. I keep that with the incident's evidence.")
}
