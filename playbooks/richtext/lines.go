package richtext

import (
	"slices"
)

// The labels of the three lines of a card about a group.
const (
	LabelWhy   = "Why:"
	LabelNow   = "Now:"
	LabelSoFar = "So far:"
)

// lineBreak parts the lines of a summary. Texts from outside are cleaned of line breaks, so none of them can make one.
var lineBreak = Span{Text: "\n"}

// Labelled puts a label in bold before a line. An empty line stays empty.
func Labelled(label string, line Rich) Rich {
	if len(line) == 0 {
		return nil
	}

	return slices.Concat(InBold(label), T(" "), line)
}

// JoinLines makes one text of the lines that aren't empty.
func JoinLines(lines ...Rich) (joined Rich) {
	for _, line := range lines {
		if len(line) > 0 && len(joined) > 0 {
			joined = append(joined, lineBreak)
		}

		joined = append(joined, line...)
	}

	return joined
}

// Lines returns the lines of a text, which a renderer shows one below the other.
func (r Rich) Lines() (lines []Rich) {
	for len(r) > 0 {
		end := slices.Index(r, lineBreak)
		if end < 0 {
			return append(lines, r)
		}

		lines = append(lines, r[:end:end])
		r = r[end+1:]
	}

	return lines
}

// FindLine returns the line with a label, without that label; nil if the text has none.
func FindLine(text Rich, label string) Rich {
	for _, line := range text.Lines() {
		if len(line) > 2 && line[0] == InBold(label)[0] {
			return line[2:]
		}
	}

	return nil
}

// HasLabels reports whether a text has one of the three lines of a card about a group.
func HasLabels(text Rich) bool {
	return slices.ContainsFunc([]string{LabelWhy, LabelNow, LabelSoFar}, func(label string) bool {
		return FindLine(text, label) != nil
	})
}

// AddParagraph puts a further text behind a summary: on a line of its own if the summary has labelled lines, and else
// as its next sentence.
func AddParagraph(summary, further Rich) Rich {
	if HasLabels(summary) || HasLabels(further) {
		return JoinLines(summary, further)
	}

	return JoinSentences(summary, further)
}
