package main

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
)

// writeJSON prints the public contract on one line.
func writeJSON(w io.Writer, d diagnose.Diagnosis, set *playbooks.Set) error {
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

// writeCard prints a diagnosis for a person at a terminal: the card as Slack shows
// it, then why. What does not fit a screen is for -v. Colours are dropped by themselves
// where NO_COLOR is set or the output is no terminal.
func (a *app) writeCard(d diagnose.Diagnosis, m playbooks.Message, verbose bool) error {
	p := &printer{w: colorprofile.NewWriter(a.stdout, a.env), width: widthOf(a.stdout)}
	if !verbose {
		p.most = screen - 2 - len(m.Footer)
	}
	w := words{zone: a.now().Location(), live: isTerminal(a.stdout) && hyperlinks(a.env)}
	p.line("%s", lipgloss.NewStyle().Bold(true).Foreground(colour(d)).Render(w.text(m.Title)))
	for _, r := range []playbooks.Rich{m.Subject, m.Summary, m.Also} {
		p.wrapped("", w.text(r))
	}
	if len(m.Next) > 0 {
		p.wrapped("", strong("Next:")+" "+w.text(m.Next))
	}
	if m.Command != "" {
		p.line("  $ %s", m.Command)
	}
	p.wrapped("", w.text(m.Avoid))
	for _, x := range m.Details {
		p.line("")
		if len(x.Text) > 0 {
			p.wrapped("", strong(x.Title)+" "+w.text(x.Text))
			continue
		}
		p.line("%s", strong(x.Title))
		for _, l := range x.Lines {
			if command, ok := l.Command(); ok { // in one piece, to be copied
				p.line("    $ %s", command)
				continue
			}
			p.wrapped("  • ", w.text(l))
		}
	}
	if verbose {
		w.queries(p)
	}
	p.rest()
	p.line("")
	for _, r := range m.Footer {
		if !verbose {
			r = append(r, playbooks.Span{Text: " · more with -v"})
		}
		p.line("%s", w.text(r))
	}
	return p.err
}

// colour only underlines what the words say.
func colour(d diagnose.Diagnosis) lipgloss.ANSIColor {
	switch playbooks.Urgency(d.Primary()) {
	case diagnose.ActNow, diagnose.Today:
		return lipgloss.ANSIColor(1)
	case diagnose.NothingToDo:
		return lipgloss.ANSIColor(2)
	default:
		return lipgloss.ANSIColor(3)
	}
}

func strong(s string) string { return lipgloss.NewStyle().Bold(true).Render(s) }

// maxLinks bounds the addresses that are printed in full.
const maxLinks = 3

// words writes lines for a terminal: times by its own clock, code in backticks, and
// queries as a word that leads there where the terminal can do that. Else those of the
// strongest observations stand once at the end.
type words struct {
	zone  *time.Location
	live  bool
	later []string
}

func (w *words) text(r playbooks.Rich) string {
	var b strings.Builder
	for _, s := range r {
		web := strings.HasPrefix(s.URL, "http://") || strings.HasPrefix(s.URL, "https://")
		switch {
		case !s.Time.IsZero():
			b.WriteString(s.In(w.zone))
		case web && w.live:
			b.WriteString(lipgloss.NewStyle().Underline(true).Hyperlink(playbooks.Clean(s.URL, 2000)).Render(s.Text))
		case web:
			if len(w.later) < maxLinks {
				w.later = append(w.later, strings.TrimSpace(b.String())+"\n    "+playbooks.Clean(s.URL, 2000))
			}
			b.WriteString(strings.TrimSuffix(s.Text, "▸"))
		case s.Style == playbooks.Code:
			b.WriteString("`" + s.Text + "`")
		default:
			b.WriteString(s.Text)
		}
	}
	return strings.TrimSpace(b.String())
}

func (w *words) queries(p *printer) {
	for i, line := range w.later {
		if i == 0 {
			p.line("")
			p.line("%s", strong("Queries"))
		}
		p.line("  %s", line)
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
