package bottest

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Command types a slash command as ana.
func (r *Rig) Command(id, text string) {
	r.Server.OnCommand(r.T.Context(), slack.Command{ID: id, ChannelID: "C1", UserID: "U1", UserName: "ana", Text: text, ResponseURL: "url-" + id})
}

// Click presses a button as ana.
func (r *Rig) Click(id string, a richtext.Action, value string) {
	r.Server.OnClick(r.T.Context(), slack.Click{ID: id, Action: a, Value: value, ChannelID: "C1", UserID: "U1", UserName: "ana", ResponseURL: "url-" + id})
}

// Answers prints the answers: who got what.
func (r *Rig) Answers() string {
	r.Slack.mu.Lock()
	defer r.Slack.mu.Unlock()
	var b strings.Builder
	for _, a := range r.Slack.Answers {
		if a.Options.InChannel {
			b.WriteString("in channel ")
		}
		b.WriteString(a.URL + ": " + Title(a.Message) + "\n")
	}
	return b.String()
}

// WantAnswers compares all answers so far, without the tabs that indent want.
func (r *Rig) WantAnswers(want string) {
	r.T.Helper()
	want = strings.TrimLeft(strings.ReplaceAll(want, "\t", ""), "\n")
	if got := r.Answers(); got != want {
		r.T.Fatalf("answers are\n%s\nwant\n%s\nlog:\n%s", got, want, r.Log.String())
	}
}

// Ask mentions the bot in a thread and returns what it answers there.
func (r *Rig) Ask(id, thread, text string) string {
	r.T.Helper()
	r.Slack.mu.Lock()
	before := len(r.Slack.Messages)
	r.Slack.mu.Unlock()
	r.Server.OnCommand(r.T.Context(), slack.Command{ID: id, ChannelID: "C-kafka", ThreadTS: thread, UserID: "U1", Text: text})
	Pass(2 * time.Second)
	r.Slack.mu.Lock()
	defer r.Slack.mu.Unlock()
	if n := len(r.Slack.Messages) - before; n != 1 {
		r.T.Fatalf("%q was answered with %d messages", text, n)
	}
	m := r.Slack.Messages[before]
	if m.Thread != thread {
		r.T.Fatalf("%q was answered in %q", text, m.Thread)
	}
	return InWords(m.Post.Message)
}

// AnswerTo types a command and returns its answer.
func (r *Rig) AnswerTo(text string) richtext.Message {
	r.Command(fmt.Sprint("c", time.Now().Unix()), text)
	return r.LastAnswer()
}

// LastAnswer waits a minute, and returns the newest answer.
func (r *Rig) LastAnswer() richtext.Message {
	Pass(time.Minute)
	r.Slack.mu.Lock()
	defer r.Slack.mu.Unlock()
	return r.Slack.Answers[len(r.Slack.Answers)-1].Message
}

// FindButton returns a message's first button of a kind, or the zero Button.
func FindButton(m richtext.Message, a richtext.Action) richtext.Button {
	for _, b := range m.Buttons {
		if b.Action == a {
			return b
		}
	}
	return richtext.Button{}
}

// More presses that button of an incident's card, and returns the details of the answer.
func (r *Rig) More(value string) string {
	r.T.Helper()
	r.Click("more "+time.Now().String(), richtext.ActionMore, value)
	Pass(time.Second)

	var text strings.Builder
	for _, detail := range r.LastAnswer().Details {
		text.WriteString(detail.Title + " " + detail.Text.String() + "\n")
		for _, line := range detail.Lines {
			text.WriteString(line.String() + "\n")
		}
	}
	return text.String()
}
