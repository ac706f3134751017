package playbooks

import (
	"slices"
	"sort"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Widths in a title, as [measureWidth] counts them.
const (
	// maxHeader is what Slack's header holds.
	maxHeader = 150
	// symbolWidth is that of an urgency's symbol and the space behind it.
	symbolWidth = 3
	// maxWholeName is up to where a name stays whole although the end of its sentence has to go.
	maxWholeName = 64
	// minShownName is the least of a name that is worth showing.
	minShownName = 16
)

// dash parts a title's headline from its urgency.
var dash = Span{Text: " — "}

// makeTitle makes a title that fits Slack's header. Give it the headline and its names uncut.
func makeTitle(m mark, headline string) Rich {
	return append(T(m.symbol+" "), m.putAfter(headline)...)
}

// putAfter puts the urgency's words behind a headline, which gives way to them.
func (m mark) putAfter(headline string) Rich {
	title := bold(fitHeadline(Clean(headline, maxLink), m.measureRoom()))
	if m.words == "" {
		return title
	}
	return append(title, dash, Span{Text: m.words})
}

// measureRoom returns the width that the urgency leaves to a headline.
func (m mark) measureRoom() int {
	if m.words == "" {
		return maxHeader - symbolWidth
	}
	return maxHeader - symbolWidth - measureWidth(dash.Text+m.words)
}

// splitTitle returns the parts that headed was given. Each time in them may have become a span of its own.
func splitTitle(title Rich) (headline Rich, m mark) {
	m.symbol = strings.TrimSpace(title[0].Text)
	headline, m.words = splitUrgency(title[1:])
	return headline, m
}

// Headline is the title of a card or an answer without its urgency. It is empty where there is no title.
func (m Message) Headline() Rich {
	if len(m.Title) == 0 {
		return nil
	}
	headline, _ := splitTitle(m.Title)
	return headline
}

// IsGreen reports whether a card or an answer bears the mark of [diagnose.NothingToDo].
func (m Message) IsGreen() bool {
	if len(m.Title) == 0 {
		return false
	}
	_, urgency := splitTitle(m.Title)
	return urgency.symbol == marks[diagnose.NothingToDo].symbol
}

// splitUrgency returns the parts that follow has joined.
func splitUrgency(title Rich) (headline Rich, words string) {
	if i := slices.Index(title, dash); i >= 0 {
		return title[:i], title[i+1:].String()
	}
	return title, ""
}

// fitHeadline shortens a headline to room. Very long names lose their middle first; then the
// sentence loses its end, as headlines begin with whom they are about.
func fitHeadline(headline string, room int) string {
	if measureWidth(headline) <= room {
		return headline
	}

	whole := strings.Fields(headline)
	shortenAll := func(most int) []string {
		words := make([]string, len(whole))
		for i, w := range whole {
			words[i] = shortenName(w, most)
		}
		return words
	}

	if tooWide := sort.Search(maxHeader, func(most int) bool {
		return measureWidth(strings.Join(shortenAll(most), " ")) > room
	}); tooWide > maxWholeName {
		return strings.Join(shortenAll(tooWide-1), " ")
	}

	kept := ""
	for i, w := range shortenAll(maxWholeName) {
		left := room - measureWidth(kept+" …")
		if measureWidth(w) > left {
			if left >= minShownName && len(say.Moments(w)) == 0 {
				kept += shortenName(whole[i], left) + " "
			}
			break
		}

		kept += w + " "
	}

	return kept + "…"
}

// shortenName takes out the middle of a name that is wider than most: names that belong
// together often differ only at one end.
func shortenName(name string, most int) string {
	if measureWidth(name) <= most {
		return name
	}

	r := []rune(name)
	keep := func(n int) string {
		return string(r[:n-n/2]) + "…" + strings.TrimLeftFunc(string(r[len(r)-n/2:]), unicode.IsMark)
	}

	return keep(sort.Search(len(r)-1, func(n int) bool { return measureWidth(keep(n+1)) > most }))
}

// measureWidth returns the most that a text can take in Slack: in UTF-16 units, escaped, and with
// each time in its longest form.
func measureWidth(text string) int {
	width := 0
	for _, r := range text {
		switch r {
		case '&':
			width += len("&amp;")
		case '<', '>':
			width += len("&lt;")
		default:
			width += max(1, utf16.RuneLen(r))
		}
	}

	if strings.Contains(text, "Z") { // spares the search
		for _, at := range say.Moments(text) {
			width += len(dateLayout+secondLayout+zoneLayout) - (at[1] - at[0])
		}
	}

	return width
}
