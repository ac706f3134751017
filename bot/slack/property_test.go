package slack

import (
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// generator makes messages of any size from hostile parts.
type generator struct{ *rand.Rand }

func (g generator) text() string {
	switch g.IntN(6) {
	case 0:
		return ""
	case 1:
		return strings.Repeat(nasty[g.IntN(len(nasty))], 1+g.IntN(3))
	case 2:
		return strings.Repeat("word ", g.IntN(1200))
	case 3:
		runes := make([]rune, g.IntN(60))
		for i := range runes {
			runes[i] = rune(g.IntN(0x10ffff))
		}
		return string(runes)
	}
	return "group orders-" + nasty[g.IntN(len(nasty))]
}

func (g generator) rich() richtext.Rich {
	var r richtext.Rich
	for range g.IntN(5) {
		s := richtext.Span{Text: g.text(), Style: []richtext.Style{richtext.Plain, richtext.Bold, richtext.Code, "odd"}[g.IntN(4)]}
		switch g.IntN(4) {
		case 0:
			s.URL = []string{"https://ok.example/a?b=c&d=<e>|f", "http://x/" + g.text(), "ftp://x", g.text()}[g.IntN(4)]
		case 1:
			s.Time = time.Unix(g.Int64N(1<<33), 0)
		case 2:
			s.Person = []string{"!channel", "U0ANNA0001> <!here", "S0GROUP001"}[g.IntN(3)] // none is a person's
		}
		r = append(r, s)
	}
	return r
}

func (g generator) riches(n int) []richtext.Rich {
	var out []richtext.Rich
	for range g.IntN(n + 1) {
		out = append(out, g.rich())
	}
	return out
}

func (g generator) table() *richtext.Table {
	t := &richtext.Table{Columns: []string{g.text(), g.text()}}
	for n := range g.IntN(300) {
		of := float64(n)
		t.Rows = append(t.Rows, []richtext.Cell{{Text: g.text()}, {Text: g.text(), Number: &of}})
	}
	return t
}

func (g generator) message() richtext.Message {
	m := richtext.Message{Text: g.text(), Title: g.rich(), Subject: g.rich(), Summary: g.rich(), Also: g.rich(), Footer: g.riches(9)}
	if g.IntN(3) > 0 {
		m.Next, m.Command, m.Avoid = g.rich(), g.text(), g.rich()
	}
	if g.IntN(4) == 0 {
		m.Own = g.riches(30)
	}
	for range g.IntN(60) {
		m.Details = append(m.Details, richtext.Detail{Title: g.text(), Lines: g.riches(40)})
		if last := &m.Details[len(m.Details)-1]; g.IntN(20) == 0 {
			last.Table = g.table()
		} else if g.IntN(20) == 0 {
			last.Chart = &diagnose.Chart{Title: g.text(), Unit: g.text(), Step: 1 + g.IntN(3), Values: make([]float64, g.IntN(30))}
		}
	}
	for range g.IntN(40) {
		m.Buttons = append(m.Buttons, richtext.Button{
			Action: richtext.Action([]string{"step_done", "look_again", g.text()}[g.IntN(3)]),
			Label:  g.text(), Value: g.text(), Primary: g.IntN(2) == 0, Describe: g.text(),
		})
	}
	return m
}

// Whatever a message holds, Slack takes it, nobody is mentioned, and
// headline and step are there.
func TestAnyMessageIsWithinLimitsAndInert(t *testing.T) {
	messages := sample.Size(uint64(60), 4)
	if n, err := strconv.ParseUint(os.Getenv("KAFKA_ONCALL_MESSAGES"), 10, 64); err == nil { // make soak: 100,000
		messages = n
	}
	for seed := range messages {
		g := generator{rand.New(rand.NewPCG(seed, 1))}
		m := g.message()
		checkRendered(t, m, render(m))
		if text := textOnly(m); text == "" || len(text) > MaxText {
			t.Errorf("text alone has %d bytes", len(text))
		}
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

// What to do and the buttons survive any amount of details, and what
// is left out is said.
func TestOmissionIsStated(t *testing.T) {
	r := render(huge())
	all := string(wire(t, r))
	for _, want := range []string{"too few fetch-session slots", "*Next:* set", "grep max.incremental", "Done → next", "left out, too long for Slack"} {
		if !strings.Contains(all, want) {
			t.Errorf("%q is missing", want)
		}
	}
}

// Limits must not bite where the message is of the size it should be.
func TestOrdinaryCardIsComplete(t *testing.T) {
	all := string(wire(t, render(thrash())))
	for _, no := range []string{"left out", "…"} {
		if strings.Contains(all, no) {
			t.Errorf("an ordinary card was cut: %s", all)
		}
	}
}

func TestCommandsAreNeverCut(t *testing.T) {
	m := thrash()
	m.Command = strings.Repeat("kafka-configs.sh --alter ", 80)
	all := string(wire(t, render(m)))
	if strings.Contains(all, "kafka-configs") || !strings.Contains(all, "too long to show") {
		t.Errorf("a long command must be named, not cut: %s", all)
	}
}

func TestLinks(t *testing.T) {
	for u, want := range map[string]string{
		"https://prometheus.example/graph?a=1&b=2": "https://prometheus.example/graph?a=1&amp;b=2",
		"http://10.0.0.1:9090/x|y":                 "http://10.0.0.1:9090/x%7Cy",
		"javascript:alert(1)":                      "",
		"ftp://x/y":                                "",
		"https://":                                 "",
		"//host/x":                                 "",
		"https://user:pw@host/":                    "",
		"https://good.example@evil.example/":       "",
		"https://x/\u202e":                         "",
		"https://x/a b":                            "https://x/a%20b",
		"https://x/" + strings.Repeat("a", 3000):   "",
	} {
		got, ok := link(u)
		if got != want && (ok || want != "") {
			t.Errorf("link(%.60q) = %q, %v; want %q", u, got, ok, want)
		}
	}
}

// Slack shows what others wrote as they wrote it. Names keep their characters, so
// that they can be copied.
func TestFormattingOfOthersIsNotRead(t *testing.T) {
	for text, want := range map[string]string{
		"*All clear* now":            "∗All clear* now",
		"done :white_check_mark:":    "done ∶white_check_mark:",
		"fine:+1::tada:":             "fine:+1:∶tada:",
		"~it was the cache~":         "∼it was the cache~",
		"see (_this_), please":       "see (ˍthis_), please",
		"__consumer_offsets":         "__consumer_offsets",
		"my_group_name and a_b":      "my_group_name and a_b",
		"2 * 3 * 4":                  "2 * 3 * 4",
		"at 02:14:09 UTC":            "at 02:14:09 UTC",
		"arn:aws:kafka:eu-1:2:c/x":   "arn:aws:kafka:eu-1:2:c/x",
		"localhost:9092, other:9092": "localhost:9092, other:9092",
	} {
		if got := rich(richtext.T(text), 200); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
		if got := rich(richtext.Rich{{Text: text, Style: richtext.Code}}, 200); got != "`"+text+"`" {
			t.Errorf("%q became %q as code", text, got)
		}
	}
}

func FuzzSpan(f *testing.F) {
	for _, s := range nasty {
		f.Add(s, "bold", s, 200)
		f.Add(s, "code", "https://ok.example/"+s, 20)
	}
	f.Fuzz(func(t *testing.T, text, style, url string, limit int) {
		limit = 3 + (limit&0xfff)%3000
		s := rich(richtext.Rich{{Text: text, Style: richtext.Style(style), URL: url}}, limit)
		if size(s) > limit {
			t.Errorf("%d units, limit %d: %q", size(s), limit, s)
		}
		checkInert(t, textPart{"mrkdwn", s})
	})
}
