package wording

import (
	"cmp"
	"sort"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// A title is an urgency's symbol, a headline and the urgency's words: "🔴 Group orders has no consumers — Act now".

// Widths in a title, as [measureWidth] counts them.
const (
	// maxHeader is what Slack's header holds.
	maxHeader = 150
	// symbolWidth is that of an urgency's symbol and the space behind it.
	symbolWidth = 3
	// maxWholeName is the width up to which a name stays whole, even if the end of its headline has to go.
	maxWholeName = 64
	// minShownName is the least of a name that is worth showing.
	minShownName = 16
)

// Marked is a headline with its urgency.
func Marked(u diagnose.Urgency, headline string) richtext.Rich {
	return makeTitle(cmp.Or(marks[u], marks[diagnose.UrgencyUnknown]), headline)
}

// makeTitle makes a title that fits Slack's header. Give it the headline and the names in it uncut.
func makeTitle(urgency mark, headline string) richtext.Rich {
	return append(richtext.T(urgency.symbol+" "), urgency.putAfter(headline)...)
}

// putAfter puts the urgency's words behind a headline, which is shortened to make room for them.
func (m mark) putAfter(headline string) richtext.Rich {
	headline = richtext.Clean(headline, richtext.MaxLink)
	title := richtext.InBold(fitHeadline(headline, m.measureRoom()))

	if m.words == "" {
		return title
	}
	return append(title, richtext.TitleDash, richtext.Span{Text: m.words})
}

// measureRoom returns the width that the urgency leaves to a headline.
func (m mark) measureRoom() int {
	if m.words == "" {
		return maxHeader - symbolWidth
	}
	return maxHeader - symbolWidth - measureWidth(richtext.TitleDash.Text+m.words)
}

// splitTitle returns the parts that [makeTitle] was given. Each time in them may have become a span of its own.
func splitTitle(title richtext.Rich) (headline richtext.Rich, urgency mark) {
	urgency.symbol = strings.TrimSpace(title[0].Text)
	headline, urgency.words = richtext.SplitUrgency(title[1:])
	return headline, urgency
}

// fitHeadline shortens a headline to the width of room. Very long names lose their middle first. Then the headline
// loses its end, because it begins with its subject.
func fitHeadline(headline string, room int) string {
	if measureWidth(headline) <= room {
		return headline
	}

	words := strings.Fields(headline)
	limitWords := func(limit int) string {
		shortened := make([]string, len(words))
		for i, word := range words {
			shortened[i] = shortenName(word, limit)
		}
		return strings.Join(shortened, " ")
	}

	firstTooWide := sort.Search(maxHeader, func(limit int) bool { return measureWidth(limitWords(limit)) > room })
	if firstTooWide > maxWholeName {
		return limitWords(firstTooWide - 1)
	}

	return cutHeadline(words, room)
}

// cutHeadline keeps as many of a headline's first words as fit. The first that doesn't fit is shortened, unless it
// holds a time or too little of it would be left.
func cutHeadline(words []string, room int) string {
	kept := ""
	for _, word := range words {
		shortened := shortenName(word, maxWholeName)
		left := room - measureWidth(kept+" …")

		if measureWidth(shortened) > left {
			if left >= minShownName && len(say.Moments(shortened)) == 0 {
				kept += shortenName(word, left) + " "
			}
			break
		}

		kept += shortened + " "
	}

	return kept + "…"
}

// shortenName takes out the middle of a name that is wider than limit. Both ends stay, because names that belong
// together often differ only at one of them.
func shortenName(name string, limit int) string {
	if measureWidth(name) <= limit {
		return name
	}

	runes := []rune(name)
	keep := func(n int) string {
		head := string(runes[:n-n/2])
		tail := string(runes[len(runes)-n/2:])
		return head + "…" + strings.TrimLeftFunc(tail, unicode.IsMark)
	}

	most := sort.Search(len(runes)-1, func(n int) bool { return measureWidth(keep(n+1)) > limit })
	return keep(most)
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

	const longestTime = len(richtext.DateLayout + richtext.SecondLayout + richtext.ZoneLayout)
	if strings.Contains(text, "Z") { // every time ends in Z, so most texts need no search
		for _, match := range say.Moments(text) {
			width += longestTime - (match[1] - match[0])
		}
	}

	return width
}
