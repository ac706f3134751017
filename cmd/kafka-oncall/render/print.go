// Package render writes diagnoses and incidents for a terminal, as Markdown and as JSON.
package render

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// textWidth is the width of wrapped text where the terminal's is not known.
const textWidth = 100

// Printer writes lines and keeps the first error.
type Printer struct {
	Out   io.Writer
	Width int
	Err   error
	// most bounds the lines, 0 = none; what is beyond it is counted.
	most, lines int
	// keepBackticks shows where a name or a string to search for ends.
	keepBackticks bool
}

// rest says how much was left out, and lifts the bound.
func (p *Printer) rest() {
	more := p.lines - p.most
	cut := p.most > 0 && more > 0
	p.most = 0
	if cut {
		p.Line("… %s with -v", say.Plural(more, "more line", "more lines"))
	}
}

// Line writes one formatted line.
func (p *Printer) Line(format string, args ...any) {
	p.lines++
	if p.most > 0 && p.lines > p.most {
		return
	}
	if p.Err == nil {
		_, p.Err = fmt.Fprintf(p.Out, format+"\n", args...)
	}
}

// unbreakable is a word, or code with blanks: a command or search term must stay on one line to be pasted.
var unbreakable = regexp.MustCompile("(?:`[^`\\n]{1,90}`|\\S)+")

// Wrapped writes a text in lines of the width, each after the first indented as
// far as the prefix. The marks of code are left out: a terminal shows them raw.
func (p *Printer) Wrapped(prefix, text string) {
	width := p.Width
	if width == 0 {
		width = textWidth
	}

	indent := strings.Repeat(" ", len([]rune(prefix)))
	line := prefix
	start := true

	for _, word := range unbreakable.FindAllString(text, -1) {
		if !p.keepBackticks {
			word = strings.ReplaceAll(word, "`", "")
		}

		if !start && lipgloss.Width(line)+1+lipgloss.Width(word) > width {
			p.Line("%s", line)
			line = indent
			start = true
		}

		if !start {
			line += " "
		}

		line += word
		start = false
	}

	if !start {
		p.Line("%s", line)
	}
}
