package logs

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"
)

// People paste lines that a terminal, a ticket or a mail has wrapped. A line is held
// back until the next record begins; what belongs to it is put together again.

const (
	// maxWrapped is the longest line that something may have wrapped, in bytes.
	maxWrapped = 500
	// maxHeldLines and maxHeld bound what is held: 40 columns make some 40 lines of a long
	// record.
	maxHeldLines = 60
	maxHeld      = 12 << 10
	// minWidth is the narrowest that anything wraps to, in characters.
	minWidth = 28
)

// held are lines that may be one record.
type held struct {
	text  []byte
	ends  []int
	first int64
}

func (h *held) line(i int) []byte {
	from := 0
	if i > 0 {
		from = h.ends[i-1]
	}
	return h.text[from:h.ends[i]]
}

func (h *held) add(raw []byte, number int64) {
	if len(h.ends) == 0 {
		h.first = number
	}
	h.text = append(h.text, raw...)
	h.ends = append(h.ends, len(h.text))
}

// continuedBy says that a line may belong to the record that is held.
func (h *held) continuedBy(raw []byte) bool {
	n := len(h.ends)
	if n == 0 || n >= maxHeldLines || len(h.text)+len(raw) > maxHeld {
		return false
	}

	body, before := raw[margin(raw):], h.line(n-1)
	if len(body) == 0 || len(before) == margin(before) {
		return false
	}

	if bytes.Contains(h.line(0), []byte(`{"`)) && !bytes.HasSuffix(h.text, []byte("}")) {
		return !bytes.HasPrefix(body, []byte(`{"`)) && !sharePrefix(h.line(0), raw) && !frame(body) // inside an object
	}

	switch {
	case bytes.HasPrefix(body, []byte(`{"`)), bytes.Equal(body, []byte("{")):
		return false
	case level(body), body[0] == '[' && level(body[1:]):
		return n == 1 && begins(h.text[margin(h.text):]) && !levels.Match(h.text) // a stamp and its level
	case body[0] == '"': // a row of a table, or the end of a quote
		return !bytes.HasSuffix(before, []byte(`"`)) && !h.startsAnother(body)
	case bytes.HasPrefix(body, []byte("[Consumer ")):
		return !bytes.Contains(h.text, []byte("[Consumer "))
	case shaped(body, "00:00:00") && dayLast(h.text):
		return true // a stamp in two parts
	default:
		return !begins(body) && !h.startsAnother(body) && !h.object()
	}
}

// startsAnother finds the next record behind whatever stern, grep or an export put before it:
// the line has a part of a head that the held record has already, the same prefix, or another pod's.
func (h *held) startsAnother(line []byte) bool {
	first := h.line(0)
	first = first[margin(first):] // never empty: nothing continues a blank line

	repeats := func(part string) bool {
		return bytes.Contains(line, []byte(part)) && bytes.Contains(h.text, []byte(part))
	}

	switch {
	case hasLevel(line) && hasLevel(h.text) && !begins(first):
		return true // a second level
	case hasClock(line) && hasClock(first) && (hasLevel(first) || !begins(first)):
		return true // a second stamp
	case repeats(" clientId="), repeats("[thrd:"), repeats(`{"`):
		return true
	case sharePrefix(first, line), bytes.Contains(line, []byte("Caused by: ")):
		return true
	default:
		return areOfDifferentOrigins(string(first), string(line))
	}
}

// sharePrefix says that two lines begin alike, apart from their digits.
func sharePrefix(a, b []byte) bool {
	const enough = 8
	if len(a) < enough || len(b) < enough {
		return false
	}

	for i := range enough {
		if a[i] != b[i] && (!isDigit(a[i]) || !isDigit(b[i])) {
			return false
		}
	}

	return true
}

// dayLast says that a text ends with a day.
func dayLast(s []byte) bool {
	s = bytes.TrimRight(s, "T ")
	return len(s) >= 10 && shaped(s[len(s)-10:], "0000-00-00")
}

// shaped says that a text begins like a form, where 0 stands for a digit and a for a
// letter.
func shaped(s []byte, form string) bool {
	if len(s) < len(form) {
		return false
	}

	for i := range len(form) {
		c := s[i]
		switch form[i] {
		case '0':
			if c < '0' || c > '9' {
				return false
			}
		case 'a':
			if c|0x20 < 'a' || c|0x20 > 'z' {
				return false
			}
		default:
			if c != form[i] {
				return false
			}
		}
	}

	return true
}

// object says that what is held is a whole JSON object.
func (h *held) object() bool {
	i := bytes.IndexByte(h.text, '{')
	return i >= 0 && bytes.HasSuffix(h.text, []byte("}")) && json.Valid(h.text[i:])
}

// margin is the length of what mail and quotes put before a line.
func margin(s []byte) int {
	i := 0
	for i < len(s) && (s[i] == ' ' || s[i] == '\t' || s[i] == '>') {
		i++
	}
	return i
}

// begins says that a text begins like a record or a line of a stack trace.
func begins(s []byte) bool {
	switch c := s[0]; {
	case c >= '0' && c <= '9':
		return shaped(s, "0000-00-00") || shaped(s, "0000/00/00") || shaped(s, "00:00:00")
	case c == '[':
		hasStamp := shaped(s, "[0000-00-00") || shaped(s, "[00:00:00")
		return hasStamp || level(s[1:]) || bytes.HasPrefix(s, []byte("[sarama]"))
	case c == '%':
		return shaped(s, "%0|") // librdkafka
	case c == '.':
		return bytes.HasPrefix(s, []byte("... "))
	case c|0x20 < 'a' || c|0x20 > 'z':
		return false
	}

	firstWord, _, _ := bytes.Cut(s[:min(len(s), 120)], []byte(" "))
	afterFirstWord := bytes.TrimLeft(s[len(firstWord):], " ")

	switch {
	case shaped(s, "aaa 00 00:00:00"), shaped(s, "aaa  0 00:00:00"), shaped(s, "aaa 00, 0000 "):
		return true // a stamp with the month's name
	case level(s), beginsWithAny(s, "time=", "level=", "ts="):
		return true
	case frame(s), beginsWithAny(s, "Exception in thread", "Traceback", "Caused by", `File "`):
		return true // a stack trace
	case bytes.Count(firstWord, []byte(".")) >= 2 && bytes.Contains(firstWord, []byte("Exception")):
		return true // an exception's class with its package
	case bytes.HasSuffix(firstWord[1:], []byte("Error:")):
		return true // as in "ValueError:"
	default:
		return bytes.HasPrefix(afterFirstWord, []byte("| ")) // Docker Compose's "service | "
	}
}

// beginsWithAny says that a text begins with one of the prefixes.
func beginsWithAny(s []byte, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if len(s) >= len(prefix) && string(s[:len(prefix)]) == prefix {
			return true
		}
	}
	return false
}

// frame says that a text is one of a stack trace, and not a sentence that goes on with "at".
func frame(s []byte) bool {
	rest, ok := bytes.CutPrefix(s, []byte("at "))
	where, more, _ := bytes.Cut(rest, []byte(" "))
	return ok && (bytes.ContainsAny(where, "./") || bytes.HasPrefix(more, []byte("(")))
}

// level says that a text begins with the level of a log line.
func level(s []byte) bool {
	for _, l := range []string{"INFO", "WARN", "ERROR", "DEBUG", "FATAL", "TRACE"} {
		if bytes.HasPrefix(s, []byte(l)) {
			return true
		}
	}
	return false
}

// release reads what is held.
func (r *Reader) release() {
	h := &r.held
	switch n := len(h.ends); {
	case n == 1:
		r.whole(h.text, h.first)
	case n > 1:
		r.several()
	}

	h.text = h.text[:0]
	h.ends = h.ends[:0]
}

// several reads held lines, those that were wrapped as one.
func (r *Reader) several() {
	h := &r.held
	each := func(from, to int) {
		for i := from; i < to; i++ {
			r.whole(h.line(i), h.first+int64(i))
		}
	}

	if !r.table.matcher.any(h.text) {
		each(0, len(h.ends))
		return
	}

	all := make([]string, len(h.ends))
	for i := range all {
		all[i] = string(bytes.TrimRight(h.line(i), "\r"))
	}

	all = withoutMargin(all)
	if o := object(all); o != "" {
		r.whole([]byte(o), h.first)
		return
	}

	for from := 0; from < len(all); {
		to := from + 1
		for to < len(all) && r.goesOn(all, from, to) {
			to++
		}

		if to-from > 1 && !r.oneRecord(all[from:to]) {
			to = from + 1
		}

		if to = max(to, r.findKnownEnd(all, from)); to-from == 1 {
			each(from, to)
		} else {
			r.whole([]byte(joined(all[from:to])), h.first+int64(from))
		}

		from = to
	}
}

// findKnownEnd finds a record that somebody broke by hand, at any width: it ends with the last
// line that completes a known text. Without one it returns from.
func (r *Reader) findKnownEnd(all []string, from int) int {
	const mostParts = 6
	end := from
	known, _ := r.match(all[from])

	for to := from + 2; to <= min(len(all), from+mostParts); to++ {
		before := strings.TrimSpace(all[to-2])
		part, _ := r.match(all[to-1])
		if part.pattern != nil && known.pattern != nil && (part.pattern == known.pattern || strings.HasSuffix(before, ".")) {
			break // another record
		}

		whole, _ := r.match(strings.Join(all[from:to], " "))
		if whole.pattern != known.pattern && (whole.pattern != part.pattern || first(ownForms.client, all[from]) != "") {
			end = to
		}

		known = whole
	}

	return end
}

// withoutMargin drops the indentation and the quote marks that all lines share, and the
// indentation of lines below the first.
func withoutMargin(all []string) []string {
	shared := all[0][:margin([]byte(all[0]))]
	for _, s := range all {
		for !strings.HasPrefix(s, shared) {
			shared = shared[:len(shared)-1]
		}
	}

	out := make([]string, len(all))
	for i, s := range all {
		s = s[len(shared):]
		if i > 0 && (strings.HasPrefix(s, "  ") || strings.HasPrefix(s, "\t") || strings.HasPrefix(s, ">")) {
			s = s[margin([]byte(s)):]
		}
		out[i] = s
	}

	return out
}

// object is a JSON object that lies over several lines; "" for anything else.
func object(all []string) string {
	if !strings.Contains(all[0], "{") || !strings.HasSuffix(strings.TrimSpace(all[len(all)-1]), "}") {
		return ""
	}

	for _, between := range []string{"", " "} {
		s := strings.Join(all, between)
		if json.Valid([]byte(s[strings.IndexByte(s, '{'):])) {
			return s
		}
	}

	return ""
}

// goesOn says that the next line goes on with a sentence, or that its first word had no
// room on the line before it, which is where a wrap breaks.
func (r *Reader) goesOn(all []string, from, next int) bool {
	if c := all[next][:1]; len(all[next-1]) >= minWidth && c >= "a" && c <= "z" && !strings.ContainsAny(all[next-1][len(all[next-1])-1:], ".:)]}") {
		return true
	}
	if before := strings.TrimSpace(all[next-1]); strings.HasSuffix(before, ",") || (strings.HasSuffix(before, ":") && !openMember.MatchString(before)) {
		return true // the reason follows
	}

	widest := 0
	for _, s := range all[from:] {
		if strings.Contains(strings.TrimSpace(s), " ") {
			widest = max(widest, utf8.RuneCountInString(s))
		}
	}

	word, _, _ := strings.Cut(strings.TrimSpace(all[next]), " ")
	n := utf8.RuneCountInString(all[next-1])

	return widest >= minWidth && n+1+utf8.RuneCountInString(word) > widest
}

// oneRecord says that lines are one, and not several that are known by themselves.
func (r *Reader) oneRecord(all []string) bool {
	known := 0
	var previous *pattern
	for i, s := range all {
		h, _ := r.match(s)
		if h.pattern == nil {
			continue
		}

		if h.pattern == previous && h.token == "" {
			return false
		}

		known++
		previous = h.pattern
		if i > 0 && (known > 1 || !hasClock([]byte(all[0]))) && strings.ContainsAny(s[:1], "ABCDEFGHIJKLMNOPQRSTUVWXYZ[") && strings.ContainsAny(all[i-1][len(all[i-1])-1:], ".)") {
			return false
		}
	}

	if h, _ := r.match(joined(all)); h.pattern == nil {
		return known == 0
	}

	return known < 2 || strings.Contains(all[0], "[Consumer ") || hasClock([]byte(all[0]))
}

// joined is a wrapped text in one line. A terminal breaks anywhere, people and programs
// between words.
func joined(all []string) string {
	widest := 0
	for _, s := range all {
		widest = max(widest, utf8.RuneCountInString(s))
	}

	anywhere := 0
	for i := 1; i < len(all); i++ {
		anywhere += broken(all[i-1], all[i])
		if short := widest - utf8.RuneCountInString(all[i-1]); short > 2 {
			anywhere -= 5
		} else if short == 0 && i > 1 {
			anywhere++
		}
	}

	var b strings.Builder
	b.WriteString(all[0])
	for i := 1; i < len(all); i++ {
		if anywhere <= 0 || utf8.RuneCountInString(all[i-1]) < widest {
			b.WriteByte(' ')
		}
		b.WriteString(all[i])
	}

	return b.String()
}

// broken weighs whether a break fell into a word (above 0) or between two (below).
func broken(before, after string) int {
	if strings.HasSuffix(before, " ") || strings.HasPrefix(after, " ") {
		return 1 // a wrap between words takes the space away
	}

	last := before[strings.LastIndexByte(before, ' ')+1:]
	first := after
	if i := strings.IndexByte(after, ' '); i >= 0 {
		first = after[:i]
	}

	if last == "" || first == "" {
		return 0
	}

	l := last[len(last)-1]
	f := first[0]
	switch {
	case strings.IndexByte("='\"([{/_@", l) >= 0, strings.IndexByte("=,)]}':;._/", f) >= 0, strings.HasPrefix(first, "()"):
		return 2
	case (f == '(' || f == '{') && unicode.IsUpper(rune(last[0])) && unicode.IsLetter(rune(l)):
		return 2 // Set(…), Generation{…}
	case strings.IndexByte(",;)]}", l) >= 0, strings.IndexByte("([{", f) >= 0:
		return -2
	}

	key, _, _ := strings.Cut(first, "=")
	a := plain(last)
	b := plain(key)

	switch whole, both := vocabulary()[a+b], vocabulary()[a] && vocabulary()[b]; {
	case whole && (!both || unicode.IsUpper(rune(f))):
		return 2
	case both:
		return -2
	case f == '-' && len(first) > 1 && isDigit(first[1]) && !vocabulary()[a]:
		return 1 // the number that ends a name, as in worker-1, and not "broker -1"
	case vocabulary()[a] || vocabulary()[b]:
		return -1
	default:
		return 1 // two parts of a name
	}
}

// plain is a word without the punctuation around it, in lower case.
func plain(s string) string { return strings.ToLower(strings.Trim(s, ".,:;()[]{}'\"!?")) }
