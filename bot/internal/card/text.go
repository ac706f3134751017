package card

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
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
func Sentence(text string) playbooks.Message {
	return playbooks.Message{Text: text, Summary: playbooks.T(text)}
}

// Dated shows a moment with its day, because what is muted may outlast a shift.
func Dated(t time.Time) playbooks.Span {
	return playbooks.Span{Text: t.UTC().Format("2006-01-02 15:04 UTC"), Time: t}
}

func boldTitle(text string) playbooks.Rich {
	return playbooks.Rich{{Text: text, Style: playbooks.Bold}}
}
