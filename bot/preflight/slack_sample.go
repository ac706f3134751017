package preflight

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A workspace may refuse what another one takes, so each channel gets a sample of all that an incident posts.

const sampleTitle = "Test by kafka-oncall check: this is no incident, and I delete it at once"

func makeSampleCard() richtext.Message {
	return richtext.Message{
		Text:    sampleTitle,
		Title:   richtext.Rich{{Text: sampleTitle, Style: richtext.Bold}},
		Summary: richtext.T("A card names the cause, and has the next step."),
		Next:    richtext.T("nothing. This change is only a sample."),
		Diff:    "- sample.setting=1\n+ sample.setting=2",
		Footer:  []richtext.Rich{richtext.T("sample card")},
		Buttons: []richtext.Button{
			{Action: richtext.ActionAcknowledge, Label: "Acknowledge", Value: "sample", Primary: true},
			{Action: richtext.ActionMore, Label: "More", Value: "sample"},
		},
	}
}

func makeSampleEvidence() richtext.Message {
	table := &richtext.Table{
		Columns: []string{"Partition", "Lag"},
		Rows:    [][]richtext.Cell{{{Text: "sample-0"}, {Text: "120", Number: new(120.0)}}},
	}
	chart := &diagnose.Chart{Title: "Sample lag", Unit: "records", Words: "Lag rose to 120.", Step: 1, Values: []float64{0, 60, 120}}

	return richtext.Message{Text: sampleTitle, Details: []richtext.Detail{
		{Title: "Sample lag", Text: richtext.T(chart.Words), Chart: chart},
		{Title: "Sample partitions", Lines: []richtext.Rich{richtext.T("sample-0: lag 120")}, Table: table},
	}}
}

// channel posts a sample card where alerts will go, tries on it what an incident does, and takes it back.
func (f *findings) channel(ctx context.Context, sender *slack.Sender, channel string) {
	if e, ok := errors.AsType[*slack.ChannelError](sender.Reach(ctx, channel)); ok {
		f.add(Fault, e.Problem, e.Fix+".")
		return
	}

	reported := len(f.all)
	card := slack.Post{Channel: channel, IncidentID: "check-" + strconv.FormatInt(time.Now().UnixNano(), 36), Message: makeSampleCard()}

	posted, isPosted := f.postSampleCard(ctx, sender, card)
	if !isPosted {
		return
	}

	reply := f.postSampleEvidence(ctx, sender, card, posted)
	f.findSample(ctx, sender, card, posted)
	f.editSample(ctx, sender, card, posted)

	var err error
	if reply.TS != "" { // first, or the card would leave a stub behind
		err = sender.Delete(ctx, reply.Channel, reply.TS)
	}
	if err = cmp.Or(err, sender.Delete(ctx, posted.Channel, posted.TS)); err != nil {
		f.add(Warning, fmt.Sprintf("I posted a sample card in %s and couldn't delete it (%s)", channel, describeRefusal(err)), "Delete it by hand.")
	}

	if len(f.all) == reported {
		f.fine("posted a sample card with its evidence in " + channel + ", found, edited and deleted it")
	}
}

func (f *findings) postSampleCard(ctx context.Context, sender *slack.Sender, card slack.Post) (_ slack.Posted, isPosted bool) {
	posted, refusal, err := sendSample(ctx, sender, card)

	switch {
	case errors.Is(err, slack.ErrChannel):
		f.add(Fault, "I can't post in "+card.Channel, "Check the channel's id, type /invite @kafka-oncall there, and check who may post.")
	case f.limited(err, "try to post in "+card.Channel):
	case err != nil:
		f.add(Fault, fmt.Sprintf("I can't post in %s: %s", card.Channel, err), "Run this again; if it stays so, look at the app's settings in "+settings+".")
	case refusal != "":
		f.add(Fault, fmt.Sprintf("Slack refuses a card's blocks in %s (%s), so I would post cards as plain text, without buttons", card.Channel, refusal),
			"Please report this as a bug. Until then, type commands in the card's thread.")
	}

	return posted, err == nil
}

func (f *findings) postSampleEvidence(ctx context.Context, sender *slack.Sender, card slack.Post, posted slack.Posted) slack.Posted {
	channel := card.Channel
	evidence := slack.Post{Channel: channel, ThreadTS: posted.TS, IncidentID: card.IncidentID, Seq: 1, Message: makeSampleEvidence()}
	reply, refusal, err := sendSample(ctx, sender, evidence)

	switch {
	case errors.Is(err, slack.ErrNoThreads):
		f.add(Warning, "Threads are off in "+channel+": mentions go into the channel, and evidence and other replies are left out",
			"Allow replies under the channel's Settings, Posting permissions, or configure another channel.")
	case f.limited(err, "try to reply in "+channel):
	case errors.As(err, new(*slack.RetryError)):
		f.add(Fault, fmt.Sprintf("Slack fails when I reply in %s, and mentions are replies: %s", channel, err), "Run this again; if it stays so, look at Slack's status page.")
	case err != nil:
		f.add(Fault, fmt.Sprintf("I can't reply in %s, and mentions are replies: %s", channel, err), "Check who may reply under the channel's Settings, Posting permissions, and run this again.")
	case refusal != "":
		f.add(Warning, fmt.Sprintf("Slack refuses a table or a chart in %s (%s), so I would write the same as text", channel, refusal),
			"Nothing is lost. I try them again once a day.")
	}

	return reply
}

func (f *findings) findSample(ctx context.Context, sender *slack.Sender, card slack.Post, posted slack.Posted) {
	seconds, _ := strconv.ParseFloat(posted.TS, 64) // by Slack's clock
	_, isFound, err := sender.Find(ctx, card, time.Unix(int64(seconds)-1, 0))
	if isFound || f.limited(err, "look for my card in "+card.Channel) {
		return
	}

	what := "I can't find my card in the history of " + card.Channel
	if err != nil {
		what += " (" + err.Error() + ")"
	}

	f.add(Warning, what+", so I may post a message twice when Slack's answer is lost",
		"Paste deploy/slack/manifest.yaml under App Manifest in "+settings+", and install the app again.")
}

func (f *findings) editSample(ctx context.Context, sender *slack.Sender, card slack.Post, posted slack.Posted) {
	card.Channel = posted.Channel
	card.UpdateTS = posted.TS
	card.Message.Summary = richtext.T("A card is edited as its incident goes on.")

	_, _, err := sendSample(ctx, sender, card)
	if err != nil && !f.limited(err, "try to edit in "+card.Channel) {
		f.add(Warning, fmt.Sprintf("I can't edit my card in %s (%s), so it would go out of date, and changes would come as replies", card.Channel, describeRefusal(err)),
			"Ask a workspace admin to allow message editing.")
	}
}

// sendSample sends a message as an incident would. refusal is Slack's error for its blocks, if it went out without some.
func sendSample(ctx context.Context, sender *slack.Sender, post slack.Post) (posted slack.Posted, refusal string, err error) {
	post.Refused = func(code string) { refusal = code }
	began := time.Now()
	posted, err = sender.Send(ctx, post)

	for range 3 {
		retry, canRetry := errors.AsType[*slack.RetryError](err)

		switch {
		case slack.IsInternalError(err): // the sender simplifies the message, unless it has arrived after all
			if found, isFound := findFailedPost(ctx, sender, post, began); isFound {
				return found, refusal, nil
			}
		case canRetry && !retry.Ambiguous && retry.After <= 2*time.Second: // the running bot may have just posted
			time.Sleep(retry.After)
		default:
			return posted, refusal, err
		}

		posted, err = sender.Send(ctx, post)
	}

	return posted, refusal, err
}

// findFailedPost searches for a message that Slack may have taken in spite of its error. An edit is safe to repeat.
func findFailedPost(ctx context.Context, sender *slack.Sender, post slack.Post, sent time.Time) (_ slack.Posted, isFound bool) {
	if post.UpdateTS != "" {
		return slack.Posted{}, false
	}

	posted, isFound, _ := sender.Find(ctx, post, sent.Add(-time.Minute)) // Slack's clock may differ
	return posted, isFound
}

// describeRefusal gives Slack's own error code if there is one. The rest of such an error says how the outbox takes it.
func describeRefusal(err error) string { return cmp.Or(slack.ErrorCode(err), err.Error()) }
