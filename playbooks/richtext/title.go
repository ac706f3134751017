package richtext

import (
	"slices"
	"strings"
)

// GreenSymbol begins the title of a message that asks for nothing.
const GreenSymbol = "🟢"

// TitleDash separates a title's headline from its urgency.
var TitleDash = Span{Text: " — "}

// SplitUrgency parts a title without its symbol at the [TitleDash].
func SplitUrgency(title Rich) (headline Rich, words string) {
	if i := slices.Index(title, TitleDash); i >= 0 {
		return title[:i], title[i+1:].String()
	}
	return title, ""
}

// Headline is the title of a card or an answer without its urgency. It is empty where there is no title.
func (m Message) Headline() Rich {
	if len(m.Title) == 0 {
		return nil
	}
	headline, _ := SplitUrgency(m.Title[1:])
	return headline
}

// IsGreen reports whether a card or an answer bears the mark of [diagnose.NothingToDo].
func (m Message) IsGreen() bool {
	if len(m.Title) == 0 {
		return false
	}
	return strings.TrimSpace(m.Title[0].Text) == GreenSymbol
}
