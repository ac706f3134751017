package chat

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// keepNote keeps what somebody said in a thread, and returns the sentence that says so.
func (b *batch) keepNote(state incident.State, by person, text string) string {
	if state.Phase == incident.Closed {
		return "This incident is closed, so I keep no note of that."
	}

	oneLine := strings.Join(strings.Fields(text), " ")
	text = secret.Mask(oneLine) // an earlier release may have left it unmasked in the inbox

	note := incident.Note{By: by.String(), ByID: by.id, Text: richtext.Clean(text, card.MaxNote)}
	b.Step(state, incident.Noted{Note: note})
	if utf8.RuneCountInString(text) > card.MaxNote {
		return "I noted the first 2,000 characters for the timeline, the handover and the postmortem."
	}

	return "I noted that for the timeline, the handover and the postmortem."
}

const keepAsNote = "Keep as a note"

// offeredNote is a remark that becomes its author's note once somebody presses its button.
type offeredNote struct {
	By   string `json:"by"`
	ByID string `json:"by_id"`
	Text string `json:"text"`
}

// replyWithNote keeps a note, and says so.
func (b *batch) replyWithNote(cmd slack.Command, state incident.State, by person, text string) {
	words := b.keepNote(state, by, text)
	if state.Mentions.Reason == incident.MentionRepeat {
		words += " A note doesn't stop the mentions: Acknowledge does."
	}

	b.reply(cmd, card.Sentence(words))
}

// describeLastNote continues an incident's line in the handover.
func describeLastNote(state incident.State) richtext.Rich {
	// Earlier releases kept the questions that they didn't understand.
	notes := slices.DeleteFunc(slices.Clone(state.Notes), func(note incident.Note) bool { return note.Asked })
	count := len(notes)
	if count == 0 {
		return nil
	}

	note := notes[count-1]
	words := " · " + cleanName(note.By) + " noted: “" + richtext.Clean(note.Text, card.MaxListedNote) + "”"
	if count > 1 {
		words += " (" + richtext.Count(count-1, "other note") + ")"
	}

	return richtext.Rich{{Text: words}}
}
