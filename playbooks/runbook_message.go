package playbooks

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Message lays a runbook out for a chat. Times in it are written as seen from now.
func (r Runbook) Message(now time.Time) richtext.Message {
	message := richtext.Message{
		Text:    richtext.Clean(r.Title+": "+r.Meaning.String(), richtext.MaxOneLine),
		Title:   richtext.InBold(r.Title),
		Subject: richtext.Rich{{Text: "playbook "}, {Text: string(r.Class), Style: richtext.Code}},
		Summary: richtext.JoinSentences(r.Meaning, r.Impact),
		Footer:  []richtext.Rich{r.Note},
	}

	for _, section := range r.Sections {
		heading := section.Heading.String()
		detail := richtext.Detail{Title: heading}
		if len(heading) > richtext.MaxName { // a title would be cut, and a condition must be read whole
			opening, rest, _ := strings.Cut(heading, " ")
			detail = richtext.Detail{Title: opening, Text: richtext.T(rest)}
		}

		for _, item := range section.Items {
			detail.Lines = append(detail.Lines, item.listLines()...)
			detail.Lines = append(detail.Lines, item.Outcomes...)
		}

		message.Details = append(message.Details, detail)
	}

	return richtext.WithTimes(message, now)
}

// listLines returns the item in one line if it is short and has nothing to copy. Otherwise its snippets and its warning get
// lines of their own.
func (it RunbookItem) listLines() []richtext.Rich {
	text := it.Line()
	if it.Number > 0 {
		text = slices.Concat(richtext.T(strconv.Itoa(it.Number)+". "), text)
	}

	joined := richtext.JoinSentences(text, it.Avoid)
	if len(it.Snippets()) == 0 && len(richtext.WithAddresses(joined)) <= maxText {
		return []richtext.Rich{joined}
	}

	lines := append([]richtext.Rich{text}, it.Snippets()...)
	if len(it.Avoid) > 0 {
		lines = append(lines, it.Avoid)
	}

	return lines
}

// Snippets is like [richtext.Message.Snippets].
func (it RunbookItem) Snippets() []richtext.Rich { return richtext.ListSnippets(it.Diff, it.Command) }
