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
func (b *batch) keepNote(state incident.State, by person, text string) string {
	if state.Phase == incident.Closed {
		return "This incident is closed, so I keep no note of that."
	}

	text = secret.Mask(strings.Join(strings.Fields(text), " ")) // an earlier release may have left it in the inbox
	b.Step(state, incident.Noted{Note: incident.Note{By: by.String(), ByID: by.id, Text: playbooks.Clean(text, card.MaxNote)}})
	if utf8.RuneCountInString(text) > card.MaxNote {
		return "I noted the first 2,000 characters for the timeline, the handover and the postmortem."
	}

	return "I noted that for the timeline, the handover and the postmortem."
}

// answerRemark keeps a statement as a note. A question that wasn't understood is none.
func (b *batch) answerRemark(cmd slack.Command, state incident.State, read question.Reading) {
	text := cmd.Plain()

	switch isAsked := cmd.Question || question.IsAsked(text); {
	case isAsked && len(read.Nearest) > 0:
		b.offerQuestions(cmd, read.Nearest)
	case isAsked:
		b.reply(cmd, playbooks.Replies(b.chat.Cards.View(state), playbooks.Background{}, []question.Question{{Kind: question.Unknown}}))
	default:
		words := b.keepNote(state, person{cmd.UserName, cmd.UserID}, text)
		if state.Mention.Reason == incident.MentionRepeat {
			words += " A note doesn't stop the mentions: Acknowledge does."
		}
		b.reply(cmd, card.Sentence(words))
	}
}

// describeLastNote continues an incident's line in the handover.
func describeLastNote(state incident.State) playbooks.Rich {
	// Earlier releases kept the questions that they didn't understand.
	notes := slices.DeleteFunc(slices.Clone(state.Notes), func(note incident.Note) bool { return note.Asked })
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
