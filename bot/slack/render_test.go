package slack

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

var update = flag.Bool("update", false, "write the golden files anew")

func span1(text string) richtext.Span    { return richtext.Span{Text: text} }
func code(text string) richtext.Span     { return richtext.Span{Text: text, Style: richtext.Code} }
func strong(text string) richtext.Span   { return richtext.Span{Text: text, Style: richtext.Bold} }
func ref(text, url string) richtext.Span { return richtext.Span{Text: text, URL: url} }

func when(clock string) richtext.Span {
	at, err := time.Parse(time.DateTime, "2026-11-30 "+(clock + ":00")[:8])
	if err != nil {
		panic(err)
	}
	return richtext.Span{Text: clock, Time: at}
}

// goldens are messages as the product writes them, and messages that nobody
// should write.
func goldens() map[string]richtext.Message {
	return map[string]richtext.Message{
		"burst":    burst(),
		"thrash":   thrash(),
		"reply":    {Text: "Over: no error for 10 min. Nothing to do."},
		"evidence": evidenceReply(),
		"hostile":  hostile(),
		"empty":    {},
		"huge":     huge(),
	}
}

func burst() richtext.Message {
	return richtext.Message{
		Text:    "Broker 3 restarted. Nothing to do. 20 consumers got an error at 2026-11-30T02:14:09Z.",
		Title:   richtext.T("🟢 Broker 3 restarted; its clients are reconnecting — Nothing to do"),
		Subject: richtext.Rich{span1("kafka-prod · KafkaFetchSessionErrors (warning) · since "), when("02:15")},
		Summary: richtext.Rich{
			span1("When broker 3 took its partitions back at "), when("02:14:09"), span1(", 20 of 20 Java consumers each got one "),
			code("FETCH_SESSION_ID_NOT_FOUND"), span1(" and carried on. No records are lost and nobody stops consuming."),
		},
		Avoid: richtext.Rich{span1("Don't raise the "), code("cache_slots"), span1(": the restart emptied the cache.")},
		Buttons: []richtext.Button{
			{Action: richtext.ActionCheckAgain, Label: "Check again", Value: "inc-7f3a"},
			{Action: richtext.ActionAcknowledge, Label: "Acknowledge", Value: "inc-7f3a"},
		},
		Footer: []richtext.Rich{{span1("restart burst · provisional · I'll check again at "), when("02:17")}},
	}
}

func thrash() richtext.Message {
	m := burst()
	m.Text = "Broker 5 has too few fetch-session slots for its clients. Can wait. Next: set the cache slots to 2072."
	m.Title = richtext.T("🟡 Broker 5 has too few fetch-session slots for its clients — Can wait")
	m.Summary = richtext.T("1,310 clients share 1,000 slots and keep pushing each other out.")
	m.Also = richtext.T("Also: broker 3 is down.")
	m.Next = richtext.Rich{span1("set "), code("max.incremental.fetch.session.cache.slots=2072"), span1(" on all brokers, with the next planned restart.")}
	m.Command = "kafka-configs.sh --bootstrap-server <broker> --describe --entity-type brokers --all \\\n  | grep max.incremental.fetch.session.cache.slots"
	m.Avoid = richtext.T("Restart them all now.")
	m.Buttons = append([]richtext.Button{{Action: richtext.ActionDone, Label: "Done → next", Value: "inc-7f3a", Primary: true, Describe: "Step 1 is done, show step 2"}}, m.Buttons...)
	return m
}

func evidenceReply() richtext.Message {
	return richtext.Message{
		Text: "Evidence for the verdict restart burst",
		Details: []richtext.Detail{
			{Title: "Evidence", Lines: []richtext.Rich{richtext.T("20 errors since 02:14:09"), {span1("from "), code("kafka_network_RequestMetrics_ErrorsPerSec")}}},
			{Title: "Ruled out", Lines: []richtext.Rich{richtext.T("sustained thrashing: 0 evictions in 600 s")}},
			{Title: "Not visible", Lines: []richtext.Rich{richtext.T("client metrics: not exported; leaves open client-unreachable")}},
		},
	}
}

// nasty is what a label, a group name or a log line may hold.
var nasty = []string{
	"<!channel> <!here> <!everyone> <!subteam^S0123>", "<@U0ANNA0001> <#C0ALERTS1|general>",
	"<https://evil.example|https://grafana.example>", "<!date^1|x>", "&lt;!channel&gt; &amp;amp;",
	"`code` ``` ``", "*bold* _it_ ~no~", "a\nb\r\n> quote\n• fake bullet", "\u202egnp.exe\u202c", "zero\u200bwidth\ufeff\u2066", "\x00\x1b[31m\x7f",
	strings.Repeat("&", 5000), strings.Repeat("<", 4000), strings.Repeat("🦀", 4000), strings.Repeat("e\u0301\u0301\u0301\u0301\u0301", 900),
	"\xff\xfe broken", "|x>", ">|<!", "javascript:alert(1)", "http://user:pw@host/", "https://ok.example/a|b>c<d", "",
}

func hostile() richtext.Message {
	evil := strings.Join(nasty[:11], " ")
	r := richtext.Rich{span1(evil), code(evil), strong(evil), ref(evil, "https://ok.example/?a=b&c=<!here>|x"), ref(evil, "javascript:alert(1)"), {Text: evil, Time: time.Unix(1732932849, 0)}}
	return richtext.Message{
		Text: evil, Title: r, Subject: r, Summary: r, Also: r, Next: r, Command: evil, Avoid: r,
		Details: []richtext.Detail{{Title: evil, Lines: []richtext.Rich{r}}},
		Footer:  []richtext.Rich{r},
		Buttons: []richtext.Button{{Action: richtext.ActionDone, Label: evil, Value: "id", Describe: evil}},
	}
}

func huge() richtext.Message {
	m := thrash()
	for i := range 60 {
		d := richtext.Detail{Title: fmt.Sprintf("List %d", i)}
		for j := range 30 {
			d.Lines = append(d.Lines, richtext.T(fmt.Sprintf("line %d of list %d", j, i)))
		}
		m.Details = append(m.Details, d)
	}
	return m
}

// sent is a rendered message as it goes over the wire.
type sent struct {
	Text   string `json:"text"`
	Blocks any    `json:"blocks"`
}

func wire(t *testing.T, r rendered) []byte {
	t.Helper()
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(sent{Text: r.text, Blocks: r.blocks}); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestRenderGoldens(t *testing.T) {
	for name, m := range goldens() {
		t.Run(name, func(t *testing.T) {
			got := wire(t, render(m))
			file := filepath.Join("testdata", name+".golden.json")
			if *update {
				if err := os.WriteFile(file, got, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(got, want) {
				t.Errorf("%s differs; run with -update and look at the change\n%s", file, got)
			}
			checkRendered(t, m, render(m))
		})
	}
}

// ourEntity are the only entities that a rendered message may hold: times, and
// links to http(s).
var ourEntity = regexp.MustCompile(`<(!date\^\d+\^[^|<>]+\|[^<>]*|https?://[^|<>]+\|[^<>]*)>`)

// checkRendered states what holds for every message: inside every limit, inert,
// and the headline, what to do and something to read are there.
func checkRendered(t *testing.T, m richtext.Message, r rendered) {
	t.Helper()
	if r.text == "" || len(r.text) > MaxText || !utf8.ValidString(r.text) {
		t.Errorf("text has %d bytes", len(r.text))
	}
	if strings.ContainsAny(ourEntity.ReplaceAllString(r.text, ""), "<>\n") {
		t.Errorf("text is not inert: %q", r.text)
	}
	if errs := slackdouble.CheckMessage(r.text, wireBlocks(t, r)); len(errs) > 0 {
		t.Errorf("the double would refuse it: %v", errs)
	}
	if len(r.blocks) == 0 {
		t.Error("no blocks")
	}
	total := size(r.text)
	for _, s := range stringsOf(t, r) {
		total += size(s.text)
		checkInert(t, s)
	}
	if total > MaxTotal {
		t.Errorf("%d characters in all, limit %d", total, MaxTotal)
	}
	all := string(wire(t, r))
	if len(m.Own) > 0 {
		return // somebody's own layout has what it names
	}
	if rich(m.Next, maxNext) != "" && !strings.Contains(all, "*Next:*") {
		t.Error("what to do is gone")
	}
	if title := plain(m.Title, maxTitle); title != "" && !strings.Contains(all, `"header"`) {
		t.Error("the headline is gone")
	}
}

// text is a string of a message with the kind of text object it stands in.
type textPart struct{ kind, text string }

func checkInert(t *testing.T, s textPart) {
	t.Helper()
	text := s.text
	if s.kind == "mrkdwn" {
		text = ourEntity.ReplaceAllString(text, "")
		if strings.ContainsAny(text, "<>") {
			t.Errorf("mrkdwn holds an entity that is not ours: %q", text)
		}
		if regexp.MustCompile(`&(?:[^alg]|a[^m]|$)`).MatchString(text) {
			t.Errorf("mrkdwn holds a bare ampersand: %.200q", text)
		}
		if n := strings.Count(text, "`"); n%2 != 0 {
			t.Errorf("a code span is not closed: %.300q", text)
		}
	}
	for _, opener := range []string{"<!channel", "<!here", "<!everyone", "<!subteam", "<@", "<#"} {
		if strings.Contains(text, opener) {
			t.Errorf("%s holds %s: %q", s.kind, opener, text)
		}
	}
	for _, r := range text {
		if invisible(r) || (r < ' ' && r != '\n') || r == 0x7f {
			t.Errorf("%s holds %U", s.kind, r)
		}
	}
}

func wireBlocks(t *testing.T, r rendered) []map[string]any {
	t.Helper()
	data, err := json.Marshal(r.blocks)
	if err != nil {
		t.Fatal(err)
	}
	var out []map[string]any
	if err := json.Unmarshal(data, &out); err != nil {
		t.Fatal(err)
	}
	return out
}

// stringsOf collects every text of the blocks, and values and ids beside them.
func stringsOf(t *testing.T, r rendered) []textPart {
	var out []textPart
	var walk func(kind string, v any)
	walk = func(kind string, v any) {
		switch x := v.(type) {
		case map[string]any:
			k, _ := x["type"].(string)
			for key, e := range x {
				if key != "type" && key != "style" {
					walk(k, e)
				}
			}
		case []any:
			for _, e := range x {
				walk(kind, e)
			}
		case string:
			out = append(out, textPart{kind, x})
		}
	}
	for _, b := range wireBlocks(t, r) {
		walk("", b)
	}
	return out
}
