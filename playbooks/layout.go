package playbooks

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Layout is a user's own order and words for an incident's card, with a template for each line. Nil is
// the usual layout. Buttons and small print stay below it.
type Layout struct{ lines []template }

// maxLayoutLines bounds the lines of a layout, for Slack's sake and the reader's.
const maxLayoutLines = 20

// ParseLayout reads lines of text with **bold**, `code`, {parts} and links that begin with
// https://. An empty text gives nil, the usual layout.
func ParseLayout(text string) (*Layout, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return nil, nil //nolint:nilnil // nil is the usual layout
	}

	layout := &Layout{}
	for i, source := range strings.Split(text, "\n") {
		line, err := parseTemplate(strings.TrimSpace(source))
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}

		for _, name := range line.names() {
			if !slices.Contains(wording.LayoutParts, name) {
				return nil, fmt.Errorf("line %d: there is no {%s}; there are %s", i+1, name, strings.Join(wording.LayoutParts, ", "))
			}
		}

		layout.lines = append(layout.lines, line)
	}

	if len(layout.lines) > maxLayoutLines {
		return nil, fmt.Errorf("it has %d lines; a card has room for %d", len(layout.lines), maxLayoutLines)
	}

	return layout, nil
}

// Lay puts a card into the layout. A line is left out when all the parts that it names are empty.
func (l *Layout) Lay(m richtext.Message, v wording.View) richtext.Message {
	if l == nil {
		return m
	}

	parts := wording.CollectLayoutParts(m, v)
	hasText := func(name string) bool { return parts[name].String() != "" }

	for _, line := range l.lines {
		names := line.names()
		if len(names) == 0 || slices.ContainsFunc(names, hasText) {
			m.Own = append(m.Own, line.fillLayoutLine(parts))
		}
	}

	// The usual card is better than a blank one.
	isVisible := func(line richtext.Rich) bool { return strings.TrimSpace(line.String()) != "" }
	if !slices.ContainsFunc(m.Own, isVisible) {
		m.Own = nil
	}

	return m
}

// fillLayoutLine puts the card's parts into one line of a layout. Only an address that begins in the layout's own
// text becomes a link, because what is filled in may come from anybody.
func (t template) fillLayoutLine(parts map[string]richtext.Rich) richtext.Rich {
	var line layoutLine
	for _, segment := range t {
		if segment.name != "" {
			line.addPart(parts[segment.name], segment.style)
		} else {
			line.addText(segment.text, segment.style)
		}
	}

	line.endLink()
	return line.spans
}

var webAddress = regexp.MustCompile(`https?://\S*`)

// layoutLine is a line of a layout while it is being filled.
type layoutLine struct {
	spans richtext.Rich
	// link is the address that is being written. It may go on over several parts and texts, up to the next space.
	link string
}

// addPart adds a part of the card. Inside an address it is escaped; elsewhere its plain spans take the layout's style.
func (l *layoutLine) addPart(part richtext.Rich, style richtext.Style) {
	if l.link != "" {
		l.link += url.PathEscape(part.String())
		return
	}

	for _, span := range part {
		if span.Style == richtext.Plain {
			span.Style = style
		}
		l.spans = append(l.spans, span)
	}
}

// addText adds the layout's own text, in which addresses may begin, go on and end.
func (l *layoutLine) addText(text string, style richtext.Style) {
	if l.link != "" {
		addressEnd := strings.Index(text+" ", " ")
		l.link += text[:addressEnd]
		text = text[addressEnd:]
	}

	for text != "" {
		l.endLink()

		match := webAddress.FindStringIndex(text)
		if match == nil {
			l.spans = append(l.spans, richtext.Span{Text: text, Style: style})
			return
		}

		start, end := match[0], match[1]
		if start > 0 {
			l.spans = append(l.spans, richtext.Span{Text: text[:start], Style: style})
		}

		l.link = text[start:end]
		text = text[end:]
	}
}

func (l *layoutLine) endLink() {
	if l.link != "" {
		l.spans = append(l.spans, richtext.Span{Text: l.link, URL: l.link})
		l.link = ""
	}
}
