package render

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Addresses stand once, at the end, where the terminal shows no links, and behind a
// word where it does.
func TestCardLinks(t *testing.T) {
	url := "https://prometheus.example/graph?g0.expr=" + strings.Repeat("x", 250)
	for _, live := range []bool{false, true} {
		var b bytes.Buffer
		p, w := &Printer{Out: &b, Width: 100}, Terminal{live: live}
		p.Line("%s", w.Text(richtext.Rich{{Text: "5 evictions "}, {Text: "▸", URL: url}}))
		p.Line("%s", w.Text(richtext.Rich{{Text: "64 slots "}, {Text: "▸", URL: "javascript:alert(1)"}}))
		w.queries(p)
		out := b.String()
		at := strings.Index(out, url)
		if strings.Count(out, url) != 1 || strings.Contains(out, "javascript") {
			t.Errorf("live %t:\n%s", live, out)
		}
		if heading := strings.Index(out, "Queries"); live != (heading < 0) || !live && at < heading {
			t.Errorf("live %t:\n%q", live, out)
		}
	}
}

// The terminal's reader has one clock, and sees whose it is.
func TestTimesAreLocalWithTheirZone(t *testing.T) {
	at := time.Date(2026, 12, 17, 5, 30, 9, 0, time.UTC)
	w := Terminal{Zone: time.FixedZone("CET", 3600)}
	for text, want := range map[string]string{"05:30 UTC": "since 06:30 CET", "05:30:09 UTC": "since 06:30:09 CET", "2026-12-17 05:30 UTC": "since 2026-12-17 06:30 CET"} {
		if got := w.Text(richtext.Rich{{Text: "since "}, {Text: text, Time: at}}); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

func TestHyperlinksOnlyWhereKnown(t *testing.T) {
	for env, want := range map[string]bool{
		"": false, "TERM=xterm-256color": false, "TERM=dumb": false, "VTE_VERSION=4200": false, "VTE_VERSION=7600": true,
		"TERM_PROGRAM=iTerm.app": true, "TERM_PROGRAM=Apple_Terminal": false, "KITTY_WINDOW_ID=1": true, "WT_SESSION=": false,
	} {
		if got := hyperlinks([]string{"A=b", env}); got != want {
			t.Errorf("%q: %t", env, got)
		}
	}
}

func TestCodeIsNotWrapped(t *testing.T) {
	var b bytes.Buffer
	(&Printer{Out: &b, Width: 20}).Wrapped("", "try it with `nc -vz kafka-1 9092`.")
	if want := "try it with\nnc -vz kafka-1 9092.\n"; b.String() != want {
		t.Errorf("%q, want %q", b.String(), want)
	}
}
