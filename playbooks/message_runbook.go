package playbooks

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Message sets a runbook for a chat. Times in it are told as seen from now.
func (r Runbook) Message(now time.Time) Message {
	m := Message{
		Text:    Clean(r.Title+": "+r.Meaning.String(), maxOneLine),
		Title:   Rich{{Text: r.Title, Style: Bold}},
		Subject: Rich{{Text: "playbook "}, {Text: string(r.Class), Style: Code}},
		Summary: joinSentences(r.Meaning, r.Impact),
		Footer:  []Rich{r.Note},
	}

	for _, s := range r.Sections {
		d := Detail{Title: s.Heading.String()}
		if len(d.Title) > maxName { // a title would be cut, and a condition must be read whole
			d = Detail{Title: "If", Text: T(strings.TrimPrefix(d.Title, "If "))}
		}

		for _, item := range s.Items {
			d.Lines = append(d.Lines, item.listLines()...)
		}

		m.Details = append(m.Details, d)
	}

	return m.withTimes(now)
}

func (it RunbookItem) listLines() []Rich {
	lines := []Rich{it.Line()}
	if it.Number > 0 {
		lines[0] = slices.Concat(T(strconv.Itoa(it.Number)+". "), lines[0])
	}

	if line := joinSentences(lines[0], it.Avoid); it.Command == "" && len(line.withAddresses()) <= maxText {
		return []Rich{line}
	}
	if it.Command != "" {
		lines = append(lines, Rich{{Text: it.Command, Style: Code}})
	}
	if len(it.Avoid) > 0 {
		lines = append(lines, it.Avoid)
	}

	return lines
}
