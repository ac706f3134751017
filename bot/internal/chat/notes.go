package chat

import (
	"strings"
	"unicode/utf8"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// keepNote keeps what somebody said in a thread, and returns the sentence that says so.
func (b *batch) keepNote(st incident.State, by person, text string, isAsked bool) string {
	if st.Phase == incident.Closed {
		return "This incident is closed, so I keep no note of that."
	}
	text = secret.Mask(strings.Join(strings.Fields(text), " ")) // an earlier release may have left it in the inbox
	b.Step(st, incident.Noted{Note: incident.Note{Asked: isAsked, By: by.String(), ByID: by.id, Text: playbooks.Clean(text, card.MaxNote)}})
	if utf8.RuneCountInString(text) > card.MaxNote {
		return "I noted the first 2,000 characters for the timeline, the handover and the postmortem."
	}
	return "I noted that for the timeline, the handover and the postmortem."
}

// answerRemark keeps what is no known question as a note, and offers what may have been meant.
func (b *batch) answerRemark(c slack.Command, st incident.State, read question.Reading) {
	text := c.Plain()
	if c.Question {
		text += "?"
	}
	isAsked := c.Question || question.IsAsked(text)
	words := b.keepNote(st, person{c.UserName, c.UserID}, text, isAsked)
	if len(read.Nearest) > 0 && isAsked {
		words = askWhich("").Text + " " + words
	}
	var offers []offer
	for _, q := range read.Nearest {
		offers = append(offers, offer{Label: q.Label(), Question: &q})
	}
	m := b.addOffers(card.Sentence(words), c, offers...)
	if !isAsked && len(read.Sure) == 0 && inspect.IsOpen(st) && b.chat.Forms != nil {
		if m.Buttons = append([]playbooks.Button{card.NewExpectedButton(st.ID)}, m.Buttons...); st.Mention.Reason == incident.MentionRepeat {
			m.Summary = append(m.Summary, playbooks.T(" A note doesn't stop the mentions: Acknowledge, Silence… and Expected… do.")...)
		}
	}
	b.reply(c, m)
}

// describeLastNote continues an incident's line in the handover.
func describeLastNote(st incident.State) playbooks.Rich {
	n := len(st.Notes)
	if n == 0 {
		return nil
	}
	note := st.Notes[n-1]
	for _, x := range st.Notes { // a question must not hide what somebody knows
		if !x.Asked {
			note = x
		}
	}
	words := " · " + playbooks.Clean(note.By, card.MaxName) + " noted: “" + playbooks.Clean(note.Text, card.MaxListedNote) + "”"
	if n > 1 {
		words += " (" + playbooks.Count(n-1, "other note") + ")"
	}
	return playbooks.Rich{{Text: words}}
}
