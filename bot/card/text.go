package card

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// How many characters are shown of texts that come from outside.
const (
	MaxName = 120
	MaxText = 500
	// MaxLine is for a line of the timeline.
	MaxLine = 300
	// MaxNote bounds a note, and MaxListedNote what the handover shows of it.
	MaxNote       = 2000
	MaxListedNote = 200
)

// Sentence is a message of plain text.
func Sentence(text string) richtext.Message {
	return richtext.Message{Text: text, Summary: richtext.T(text)}
}

// Dated shows a moment with its day, because what is muted may outlast a shift.
func Dated(t time.Time) richtext.Span {
	return richtext.Span{Text: t.UTC().Format("2006-01-02 15:04 UTC"), Time: t}
}

func boldTitle(text string) richtext.Rich {
	return richtext.Rich{{Text: text, Style: richtext.Bold}}
}
