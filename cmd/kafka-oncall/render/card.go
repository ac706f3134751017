package render

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// JSON prints the public contract on one line.
func JSON(w io.Writer, d diagnose.Diagnosis, set *playbooks.Set) error {
	b, err := json.Marshal(playbooks.NewReport(d, set, nil))
	if err != nil {
		return fmt.Errorf("encode the diagnosis: %w", err)
	}
	_, err = fmt.Fprintf(w, "%s\n", b)
	return err
}

// screen is how many lines an answer takes unless everything is asked for: what a
// terminal shows without scrolling.
const screen = 25

// Card prints a diagnosis for a person at a terminal: the card as Slack shows
// it, then why. What does not fit a screen is for -v. Colours are dropped by themselves
// where NO_COLOR is set or the output is no terminal.
func Card(out io.Writer, env []string, zone *time.Location, d diagnose.Diagnosis, m richtext.Message, verbose bool) error {
	p := &Printer{Out: colorprofile.NewWriter(out, env), Width: WidthOf(out)}
	p.keepBackticks = true
	if !verbose {
		p.most = screen - 2 - len(m.Footer)
	}

	w := Terminal{Zone: zone, live: IsTerminal(out) && hyperlinks(env)}
	p.Line("%s", lipgloss.NewStyle().Bold(true).Foreground(colour(d)).Render(w.Text(m.Title)))
	for _, line := range slices.Concat(m.Subject.Lines(), m.Summary.Lines(), m.Also.Lines(), m.Before.Lines()) {
		p.Wrapped("", w.Text(line))
	}

	if len(m.Next) > 0 {
		p.Wrapped("", Bold("Next:")+" "+w.Text(m.Next))
	}

	p.printSnippets("  ", m.Snippets()...)

	for _, outcome := range m.Outcomes {
		p.Wrapped("  • ", w.Text(outcome))
	}

	p.Wrapped("", w.Text(m.Avoid))
	for i, x := range m.Details {
		if i == 0 || len(x.Text) == 0 || len(m.Details[i-1].Text) == 0 { // one-liners stand together
			p.Line("")
		}

		if len(x.Text) > 0 {
			p.Wrapped("", Bold(x.Title)+" "+w.Text(x.Text))
			continue
		}

		p.Line("%s", Bold(x.Title))
		for _, l := range x.Lines {
			if _, ok := l.Command(); ok { // in one piece, to be copied
				p.printSnippets("    ", l)
				continue
			}
			p.Wrapped("  • ", w.Text(l))
		}
	}

	if verbose {
		w.queries(p)
	}

	p.rest()
	p.Line("")
	for _, r := range m.Footer {
		if !verbose {
			r = append(r, richtext.Span{Text: " · more with -v"})
		}
		p.Line("%s", w.Text(r))
	}

	return p.Err
}

// colour only underlines what the words say.
func colour(d diagnose.Diagnosis) lipgloss.ANSIColor {
	switch wording.Urgency(d.Primary()) {
	case diagnose.ActNow, diagnose.Today:
		return lipgloss.ANSIColor(1)
	case diagnose.NothingToDo:
		return lipgloss.ANSIColor(2)
	default:
		return lipgloss.ANSIColor(3)
	}
}

// Bold emphasises s on a terminal.
func Bold(s string) string { return lipgloss.NewStyle().Bold(true).Render(s) }

// maxLinks bounds the addresses that are printed in full.
const maxLinks = 3

// Terminal writes lines for a terminal: times by its own clock, code in backticks, and
// queries as a word that leads there where the terminal can do that. Else those of the
// strongest observations stand once at the end.
type Terminal struct {
	Zone  *time.Location
	live  bool
	later []string
}

// Text formats one line.
func (w *Terminal) Text(r richtext.Rich) string {
	var b strings.Builder
	for _, s := range r {
		web := strings.HasPrefix(s.URL, "http://") || strings.HasPrefix(s.URL, "https://")
		switch {
		case !s.Time.IsZero():
			b.WriteString(s.In(w.Zone))
		case web && w.live:
			b.WriteString(lipgloss.NewStyle().Underline(true).Hyperlink(richtext.Clean(s.URL, 2000)).Render(s.Text))
		case web && s.Text == s.URL:
			b.WriteString(s.Text)
		case web && s.HidesAddress() && !strings.HasSuffix(s.Text, "▸"):
			b.WriteString(s.Text + " (" + richtext.Clean(s.URL, 2000) + ")")
		case web:
			if len(w.later) < maxLinks {
				w.later = append(w.later, strings.TrimSpace(b.String())+"\n    "+richtext.Clean(s.URL, 2000))
			}
			b.WriteString(strings.TrimSuffix(s.Text, "▸"))
		case s.Style == richtext.Code:
			b.WriteString("`" + s.Text + "`")
		default:
			b.WriteString(s.Text)
		}
	}

	return strings.TrimSpace(b.String())
}

func (w *Terminal) queries(p *Printer) {
	for i, line := range w.later {
		if i == 0 {
			p.Line("")
			p.Line("%s", Bold("Queries"))
		}
		p.Line("  %s", line)
	}
}

// hyperlinks says that the environment is that of a terminal known to show links
// (OSC 8). Others may show the address's bytes, so doubt means no.
func hyperlinks(env []string) bool {
	for _, e := range env {
		name, value, _ := strings.Cut(e, "=")
		switch {
		case value == "":
		case name == "KITTY_WINDOW_ID", name == "WT_SESSION", name == "KONSOLE_VERSION", name == "WEZTERM_PANE":
			return true
		case name == "VTE_VERSION":
			n, err := strconv.Atoi(value)
			if err == nil && n >= 5000 {
				return true
			}
		case name == "TERM_PROGRAM" && slices.Contains([]string{"iTerm.app", "vscode", "ghostty", "WezTerm", "Hyper", "rio"}, value):
			return true
		case name == "TERM" && slices.Contains([]string{"xterm-kitty", "xterm-ghostty", "alacritty", "foot"}, value):
			return true
		}
	}

	return false
}
