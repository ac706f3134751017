package slack

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// rich sets a text as mrkdwn within limit, its lines one below the other.
func rich(r richtext.Rich, limit int) string {
	var text string
	for _, line := range r.Lines() {
		room := limit
		if text != "" {
			room -= size(text + "\n")
		}
		if room <= minSpan {
			break
		}

		text = joinLines(text, richLine(line, room))
	}

	return text
}

// richLine sets a line as mrkdwn within limit. Spans are cut first and escaped then;
// what does not fit ends in an ellipsis.
func richLine(r richtext.Rich, limit int) string {
	var b strings.Builder
	room := limit - 1
	for i, s := range r {
		out := span(s, room-1)
		if strings.HasSuffix(b.String(), "`") && strings.HasPrefix(out, "`") {
			out = " " + out // two code spans that touch would be none
		}

		b.WriteString(out)
		room -= size(out)
		if room < minSpan && i < len(r)-1 {
			return strings.TrimRight(strings.TrimSpace(b.String()), "…") + "…"
		}
	}

	return strings.TrimSpace(b.String())
}

// minSpan is the least room in which starting another span makes sense.
const minSpan = 2

// span sets one span within limit. A span whose marks alone do not fit becomes
// plain text; so does one that its style cannot hold.
func span(s richtext.Span, limit int) string {
	if !s.Time.IsZero() {
		return moment(s, limit)
	}
	if id := "<@" + s.Person + ">"; person.MatchString(s.Person) && size(id) <= limit {
		return id
	}

	text := sanitizeInner(strings.ReplaceAll(s.Text, "`", "'"))
	if s.Style != richtext.Code {
		text = unformatted(text)
	}

	lead, core, tail := split(text)
	if core == "" {
		return text
	}

	before, after := marks(s, core)
	inner := limit - size(before) - size(after) - len(lead) - len(tail)
	if inner < minSpan {
		return escape(cut(text, limit, cost))
	}

	return lead + before + escape(cut(core, inner, cost)) + after + tail
}

// marks are what stands around the text of a span. Bold ends at the first
// asterisk, so text that has one stays plain.
func marks(s richtext.Span, core string) (before, after string) {
	switch {
	case s.Style == richtext.Bold && !strings.Contains(core, "*"):
		before = "*"
		after = "*"
	case s.Style == richtext.Code:
		before = "`"
		after = "`"
	}

	if u, ok := link(s.URL); ok {
		before = before + "<" + u + "|"
		after = ">" + after
	}

	return before, after
}

// split parts the blanks at both ends from the text, because marks must touch it.
func split(s string) (lead, core, tail string) {
	core = strings.TrimSpace(s)
	if core == "" {
		return "", "", ""
	}
	i := strings.Index(s, core)
	return s[:i], core, s[i+len(core):]
}

// moment sets a time in the reader's own time zone, as precisely as its
// fall-back says it: with the date if that has one, with seconds if that has
// them. The fall-back is for clients that do not know the form, in UTC.
func moment(s richtext.Span, limit int) string {
	text := strings.NewReplacer("`", "'", "|", "/", "^", "").Replace(sanitize(s.Text))
	if text == "" {
		text = s.Time.UTC().Format(time.DateTime)
	}

	if !strings.Contains(text, "UTC") {
		text += " UTC"
	}

	text = cut(text, maxFallback, cost)
	lead, _, tail := split(sanitizeInner(s.Text))
	out := lead + fmt.Sprintf("<!date^%d^%s|%s>", s.Time.Unix(), dateForm(text), escape(text)) + tail

	if size(out) > limit {
		return escape(cut(text, limit, cost))
	}

	return out
}

// maxFallback bounds the fall-back of a time.
const maxFallback = 60

func dateForm(fallback string) string {
	form := "{time}"
	if strings.Count(fallback, ":") > 1 {
		form = "{time_secs}"
	}

	if strings.Contains(fallback, "-") {
		form = "{date_short_pretty} " + form
	}

	return form
}

// plain sets a line for a plain_text object within limit: no marks, and no
// escaping, because nothing in it is read as markup.
func plain(r richtext.Rich, limit int) string {
	return cut(entityOpeners.Replace(sanitize(r.String())), limit, cost)
}

// entityOpeners breaks what would be a mention if some client did read plain
// text as markup.
var entityOpeners = strings.NewReplacer("<!", "‹!", "<@", "‹@", "<#", "‹#")

func section(text string) slackapi.Block {
	return slackapi.NewSectionBlock(mrkdwn(text), nil, nil)
}

// mrkdwn makes a text object in which Slack links nothing on its own.
func mrkdwn(text string) *slackapi.TextBlockObject {
	return &slackapi.TextBlockObject{Type: slackapi.MarkdownType, Text: text, Verbatim: true}
}

func joinLines(lines ...string) string {
	var kept []string
	for _, line := range lines {
		if line != "" {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "\n")
}

// oneLine is sanitize for text that stands in mrkdwn outside a span.
func oneLine(s string) string { return sanitize(strings.ReplaceAll(s, "`", "'")) }

// bold sets s, which must be a single line; with an asterisk in it, it stays
// plain.
func bold(s string) string {
	if s == "" || strings.Contains(s, "*") {
		return escape(s)
	}
	return "*" + escape(s) + "*"
}

// italic sets a whole line. It would end at the first underscore, so a line that has
// one stays plain.
func italic(text string) string {
	if text == "" || strings.Contains(text, "_") {
		return text
	}
	return "_" + text + "_"
}

// avoid sets what not to do. It must never read as advice to do it, so text
// that does not say "not" itself gets a label.
func avoid(r richtext.Rich) string {
	r = slices.Clone(r)
	for i := range r {
		r[i].Style = richtext.Plain // marks inside of italics are not read everywhere
	}

	text := rich(r, maxAdvice)
	if text == "" {
		return ""
	}

	start := strings.ToLower(sanitize(r.String()))
	for _, word := range []string{"do not ", "don't ", "never "} {
		if strings.HasPrefix(start, word) {
			return text
		}
	}

	return "Do not do this: " + text
}

// command sets something to copy. A command that was cut or cleaned after quoting is
// another command, so it is shown as it is or not at all.
func command(c string) string {
	c = strings.Trim(strings.ReplaceAll(c, "\r\n", "\n"), "\n")
	switch {
	case strings.TrimSpace(c) == "":
		return ""
	case size(escape(c)) > maxCommand:
		return "_The command is too long to show here; `kafka-oncall diagnose -v` shows it whole._"
	case strings.Contains(c, "```") || strings.ContainsFunc(c, unprintable):
		return "_The command has characters that Slack would change; `kafka-oncall diagnose -v` shows it._"
	}

	return "```\n" + escape(c) + "\n```"
}

// snippets sets the diff and the command of a message's step.
func snippets(m richtext.Message) string {
	text := ""
	for _, snippet := range m.Snippets() {
		text = joinLines(text, command(snippet.String()))
	}

	return text
}

func unprintable(r rune) bool {
	return r != '\n' && (!unicode.IsPrint(r) || invisible(r) || r == unicode.ReplacementChar)
}

// listItem sets one line of a list. A command that a code span would change gets a block.
func listItem(line richtext.Rich, limit int) string {
	if diff, ok := line.Diff(); ok {
		return command(diff)
	}

	item := rich(line, limit)
	if c, ok := line.Command(); ok && item != "`"+escape(c)+"`" {
		return command(c)
	}
	return item
}

// lookalikes replace marks that Slack would take for formatting; it knows no way
// to escape them. Marks inside of names, as in __consumer_offsets, stay.
var lookalikes = map[rune]rune{'*': '∗', '_': 'ˍ', '~': '∼', ':': '∶'}

// unformatted keeps *bold*, _italic_, ~struck~ and :emoji: as they were written: an
// alert must not look like a verdict.
func unformatted(s string) string {
	in := []rune(s)
	last := map[rune]int{} // where formatting could end last, by its mark
	for i, r := range in {
		if lookalikes[r] != 0 && i > 0 && !unicode.IsSpace(in[i-1]) && !wordAt(in, i+1) {
			last[r] = i
		}
	}

	out := []rune(s)
	for i, r := range in {
		opens := last[r] > i+1 && !wordAt(in, i-1) && !unicode.IsSpace(in[i+1])
		if r == ':' {
			opens = emojiAt(in, i)
		}

		if opens {
			out[i] = lookalikes[r]
		}
	}

	return string(out)
}

func wordAt(s []rune, i int) bool {
	return i >= 0 && i < len(s) && (unicode.IsLetter(s[i]) || unicode.IsDigit(s[i]))
}

// emojiAt reports whether a name between colons begins at i. One that goes on
// behind them is none, as in arn:aws:kafka, and neither is a time.
func emojiAt(s []rune, i int) bool {
	letter := false
	for j := i + 1; j < len(s); j++ {
		switch r := s[j]; {
		case r == ':':
			return letter && !wordAt(s, j+1)
		case r >= 'a' && r <= 'z':
			letter = true
		case r != '_' && r != '-' && r != '+' && r != '\'' && !unicode.IsDigit(r):
			return false
		}
	}

	return false
}
