package playbooks

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// template is text with its markup and placeholders taken apart. Values are
// put in after parsing, so nothing inside a value is ever markup.
type template []segment

// segment is literal text, or a placeholder when name is set.
type segment struct {
	text  string
	name  string
	exact bool
	style richtext.Style
	// address makes it a link. Without a text, the link shows its address.
	address template
}

// parseTemplate reads `code`, **bold**, {fact} and {fact.exact}. Any other brace is text, and {{ stands for
// one that would begin a placeholder.
func parseTemplate(s string) (template, error) { return parse(s, false) }

// parseProse also reads links, which a command has none of.
func parseProse(s string) (template, error) { return parse(s, true) }

func parse(s string, withLinks bool) (template, error) {
	var t template
	var lit strings.Builder
	style := richtext.Plain
	flush := func() {
		if lit.Len() > 0 {
			t = append(t, segment{text: lit.String(), style: style})
			lit.Reset()
		}
	}

	for i := 0; i < len(s); {
		rest := s[i:]
		switch link, n := cutLink(rest, withLinks && style != richtext.Code); {
		case n > 0:
			flush()
			link.style = style
			t = append(t, link)
			i += n
		case strings.HasPrefix(rest, "{{"):
			lit.WriteByte('{')
			i += 2
		case beginsPlaceholder(rest):
			seg, n, err := placeholder(rest)
			if err != nil {
				return nil, err
			}

			flush()
			seg.style = style
			t = append(t, seg)
			i += n
		case rest[0] == '`' && style != richtext.Bold:
			flush()
			style = toggle(style, richtext.Code)
			i++
		case strings.HasPrefix(rest, "**") && style != richtext.Code:
			flush()
			style = toggle(style, richtext.Bold)
			i += 2
		default:
			lit.WriteByte(rest[0])
			i++
		}
	}

	flush()
	if style != richtext.Plain {
		return nil, fmt.Errorf("a %s mark is opened and not closed", style)
	}

	return t, nil
}

func toggle(now, mark richtext.Style) richtext.Style {
	if now == mark {
		return richtext.Plain
	}
	return mark
}

// placeholderStart matches a name in braces, or one whose brace is never closed.
var placeholderStart = regexp.MustCompile(`^\{[a-z_][a-z_0-9]*(?:(?:\.exact)?\}|[^}]*$)`)

// beginsPlaceholder tells {group} from the braces of ${NAMESPACE}, awk, jsonpath, JSON and LogQL.
func beginsPlaceholder(s string) bool { return s[0] == '{' && placeholderStart.MatchString(s) }

// placeholder reads the one that s begins with, and returns its length.
func placeholder(s string) (segment, int, error) {
	end := strings.IndexByte(s, '}')
	if end < 0 {
		return segment{}, 0, errors.New("a { is not closed; write {{ for a brace")
	}

	name, exact := strings.CutSuffix(s[1:end], ".exact")

	return segment{name: name, exact: exact}, end + 1, nil
}

// doubledBraces matches what is left of {{name}} or {{ name }} after parsing.
var doubledBraces = regexp.MustCompile(`\{ *([a-z_][a-z_0-9]*) *\}\}`)

// listDoublyBraced returns the names that stand in double braces, as other templates would have them.
func (t template) listDoublyBraced() []string {
	var names []string
	for _, match := range doubledBraces.FindAllStringSubmatch(t.skeleton(), -1) {
		names = append(names, match[1])
	}

	return names
}

func describeDoubledBraces(name string) string {
	return fmt.Sprintf("%[1]s in double braces is shown as text: write {%[1]s} for its value", name)
}

func isName(s string) bool {
	for i, r := range s {
		letter := (r >= 'a' && r <= 'z') || r == '_'
		if !letter && (i == 0 || r < '0' || r > '9') {
			return false
		}
	}
	return s != ""
}

// names lists the facts a template needs, in order, once each.
func (t template) names() []string {
	var out []string
	seen := map[string]bool{}
	for _, s := range t {
		for _, name := range append(s.address.names(), s.name) {
			if name != "" && !seen[name] {
				seen[name] = true
				out = append(out, name)
			}
		}
	}

	return out
}

// fill puts values in. The first missing fact is the error.
func (t template) fill(v values) (richtext.Rich, error) {
	var r richtext.Rich
	one := false
	for i, s := range t {
		if s.address != nil {
			link, err := s.fillLink(v)
			if err != nil {
				return nil, err
			}

			r = append(r, link)
			one = false
			continue
		}

		if s.name == "" {
			r = richtext.AppendSpan(r, richtext.Span{Text: afterCount(s.text, one), Style: s.style})
			one = false
			continue
		}

		x, ok := v[s.name]
		if !ok {
			return nil, fmt.Errorf("the fact %s is missing", s.name)
		}

		span := x.Span(s.style, s.exact)
		if x.Unit == unit(diagnose.UnitText) && t.inCommand(i) && !survivesProse(x.Original) {
			span.Text = strings.ToUpper(s.name)
		}

		one = x.Unit == unit(diagnose.UnitCount) && span.Text == "1"
		if n := len(r) - 1; one && n >= 0 && allOf.MatchString(r[n].Text) {
			r[n].Text = allOf.ReplaceAllStringFunc(r[n].Text, func(all string) string { return singular[all] })
			continue
		}

		r = richtext.AppendSpan(r, span)
	}

	return r, nil
}

// countedNoun is what playbooks count, right behind the number.
var countedNoun = regexp.MustCompile(`^ (member|rebalance|partition|client|consumer|session|record|error|eviction|group|connection|slot|request)s\b( (?:are|were|have|send)\b)?`)

// allOf stands right before a number.
var allOf = regexp.MustCompile(`\b[Aa]ll $`)

// singular has the words around a count, as they read for one.
var singular = map[string]string{"all ": "the", "All ": "The", " are": " is", " were": " was", " have": " has", " send": " sends"}

// afterCount is the text behind a number: 1 member is, 2 members are.
func afterCount(text string, one bool) string {
	m := countedNoun.FindStringSubmatch(text)
	if !one || m == nil {
		return text
	}
	return " " + m[1] + singular[m[2]] + text[len(m[0]):]
}
