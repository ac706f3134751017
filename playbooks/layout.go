package playbooks

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Layout is somebody's own order and words for an incident's card, a template a line. Nil is
// the usual one. Buttons and small print stay below it.
type Layout struct{ lines []template }

// maxLayoutLines bounds the lines of a layout: Slack's room, and a reader's.
const maxLayoutLines = 20

// layoutParts of a card that a layout may name.
var layoutParts = []string{"headline", "urgency", "context", "meaning", "before", "also", "next", "avoid", "cluster", "alert", "severity", "class"}

// ParseLayout reads lines of text with **bold**, `code`, {parts} and links that begin with
// https://. No text is no layout.
func ParseLayout(text string) (*Layout, error) {
	if strings.TrimSpace(text) == "" {
		return nil, nil //nolint:nilnil // nil is the usual layout
	}

	l := &Layout{}
	for i, line := range strings.Split(strings.TrimSpace(text), "\n") {
		t, err := parseTemplate(strings.TrimSpace(line))
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}

		for _, name := range t.names() {
			if !slices.Contains(layoutParts, name) {
				return nil, fmt.Errorf("line %d: there is no {%s}; there are %s", i+1, name, strings.Join(layoutParts, ", "))
			}
		}

		l.lines = append(l.lines, t)
	}

	if len(l.lines) > maxLayoutLines {
		return nil, fmt.Errorf("it has %d lines; a card has room for %d", len(l.lines), maxLayoutLines)
	}

	return l, nil
}

// Lay puts a card into the layout. A line is left out when nothing that it names is there.
func (l *Layout) Lay(m Message, v View) Message {
	if l == nil {
		return m
	}

	has := map[string]Rich{
		"context": m.Subject, "meaning": m.Summary, "before": m.Before, "also": m.Also, "next": m.Next, "avoid": m.Avoid,
		"cluster": T(Clean(v.Target.Cluster, maxName)), "severity": T(findSeverity(v)),
	}

	if len(m.Title) > 1 {
		headline, urgency := splitTitle(m.Title)
		has["urgency"] = T(strings.TrimSpace(urgency.symbol + " " + urgency.words))
		for _, s := range headline {
			s.Style = Plain // the layout says how
			has["headline"] = append(has["headline"], s)
		}
	}

	if len(v.Alerts) > 0 {
		has["alert"] = T(Clean(v.Alerts[0].Name, maxName))
	}
	if c := primary(v).Class; c != diagnose.Class("") {
		has["class"] = T(string(c))
	}

	for _, t := range l.lines {
		names := t.names()
		if len(names) == 0 || slices.ContainsFunc(names, func(name string) bool { return has[name].String() != "" }) {
			m.Own = append(m.Own, t.fillLayoutLine(has))
		}
	}

	if !slices.ContainsFunc(m.Own, func(r Rich) bool { return strings.TrimSpace(r.String()) != "" }) {
		m.Own = nil
	}

	return m
}

var webAddress = regexp.MustCompile(`https?://\S*`)

// fillLayoutLine fills a line. Only an address that the layout itself begins becomes a link: what is
// filled in may come from anybody.
func (t template) fillLayoutLine(has map[string]Rich) Rich {
	var out Rich
	link := ""
	end := func() {
		if link != "" {
			out = append(out, Span{Text: link, URL: link})
			link = ""
		}
	}

	for _, s := range t {
		if s.name != "" && link != "" {
			link += url.PathEscape(has[s.name].String())
			continue
		}

		if s.name != "" {
			for _, span := range has[s.name] {
				if span.Style == Plain {
					span.Style = s.style
				}
				out = append(out, span)
			}

			continue
		}

		text := s.text
		if link != "" {
			rest := strings.IndexAny(text+" ", " ")
			link = link + text[:rest]
			text = text[rest:]
		}

		for text != "" {
			end()
			at := webAddress.FindStringIndex(text)
			if at == nil {
				out = append(out, Span{Text: text, Style: s.style})
				text = ""
				continue
			}

			if at[0] > 0 {
				out = append(out, Span{Text: text[:at[0]], Style: s.style})
			}

			link = text[at[0]:at[1]]
			text = text[at[1]:]
		}
	}

	end()
	return out
}
