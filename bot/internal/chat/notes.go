package chat

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// keepNote keeps what somebody said in a thread, and returns the sentence that says so.
func (b *batch) keepNote(st incident.State, by person, text string) string {
	if st.Phase == incident.Closed {
		return "This incident is closed, so I keep no note of that."
	}

	text = secret.Mask(strings.Join(strings.Fields(text), " ")) // an earlier release may have left it in the inbox
	b.Step(st, incident.Noted{Note: incident.Note{By: by.String(), ByID: by.id, Text: playbooks.Clean(text, card.MaxNote)}})
	if utf8.RuneCountInString(text) > card.MaxNote {
		return "I noted the first 2,000 characters for the timeline, the handover and the postmortem."
	}

	return "I noted that for the timeline, the handover and the postmortem."
}

// answerRemark keeps a statement as a note. A question that wasn't understood is none.
func (b *batch) answerRemark(c slack.Command, st incident.State, read question.Reading) {
	text := c.Plain()

	switch isAsked := c.Question || question.IsAsked(text); {
	case isAsked && len(read.Nearest) > 0:
		b.offerQuestions(c, read.Nearest)
	case isAsked:
		b.reply(c, playbooks.Replies(b.chat.Cards.View(st), playbooks.Background{}, []question.Question{{Kind: question.Unknown}}))
	default:
		words := b.keepNote(st, person{c.UserName, c.UserID}, text)
		if st.Mention.Reason == incident.MentionRepeat {
			words += " A note doesn't stop the mentions: Acknowledge does."
		}
		b.reply(c, card.Sentence(words))
	}
}

// describeLastNote continues an incident's line in the handover.
func describeLastNote(st incident.State) playbooks.Rich {
	// Earlier releases kept the questions that they didn't understand.
	notes := slices.DeleteFunc(slices.Clone(st.Notes), func(note incident.Note) bool { return note.Asked })
	n := len(notes)
	if n == 0 {
		return nil
	}

	note := notes[n-1]
	words := " · " + playbooks.Clean(note.By, card.MaxName) + " noted: “" + playbooks.Clean(note.Text, card.MaxListedNote) + "”"
	if n > 1 {
		words += " (" + playbooks.Count(n-1, "other note") + ")"
	}

	return playbooks.Rich{{Text: words}}
}
