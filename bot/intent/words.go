package intent

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// role is what a word was taken as.
type role int

const (
	free role = iota
	nameWord
	clusterWord
	spanWord
	termWord
	verbWord
	summaryWord
)

// spelling is a text without its case and separators: "Order-Service" has the parts order and
// service, and is flat orderservice.
type spelling struct {
	parts []string
	flat  string
}

func spell(text string) spelling {
	var b strings.Builder
	last := ' '
	for _, c := range text {
		if unicode.IsUpper(c) && unicode.IsLower(last) {
			b.WriteByte(' ')
		}
		if last = c; !unicode.IsLetter(c) && !unicode.IsDigit(c) {
			c = ' '
		}

		b.WriteRune(unicode.ToLower(c))
	}

	parts := strings.Fields(b.String())
	if i := slices.Index(parts, "svc"); i >= 0 {
		parts[i] = "service"
	}

	return spelling{parts, strings.Join(parts, "")}
}

type word struct {
	spelling
	// text is as typed, without quotes and punctuation; low is in lower case, without apostrophes.
	text, low string
	quoted    bool
	// ends says that punctuation follows.
	ends bool
	role role
}

// maxWords bounds the work: a question has fewer.
const maxWords = 80

var (
	token = regexp.MustCompile("`[^`]+`|[\"“„«][^\"“”»]+[\"“”»]|\\B['‘][^'‘’]+['’]\\B|(?:\\d:\\d|[^\\s\\pZ,;:?!(){}\\[\\]=*~\"`“”„«»<>|&+/#…—–])+")
	// noise is emoji codes, people and addresses.
	noise = regexp.MustCompile(`(^|\s)(:[a-z0-9_+-]+:)+|(^|\s)@\S+|https?://\S+|^/kafka-diagnose\b`)
	// numbered is a partition as clients write it: orders[3], orders/3, orders:3.
	numbered  = regexp.MustCompile(`(\pL)(?: ?\[|[/:])(\d{1,3})\b`)
	adjective = regexp.MustCompile(`^[a-z]{3,}(ous|ible|ful|ish|ally|ously|ingly|edly)$`)
	// shortFlags are those that the keywords would have on a command line.
	shortFlags = map[string]string{"-g": "group", "-t": "topic", "-b": "broker", "-c": "cluster", "-p": "partition", "-s": "since"}
)

func splitWords(text string) (words []word) {
	text = numbered.ReplaceAllString(noise.ReplaceAllString(text, " "), "$1-$2")
	for _, at := range token.FindAllStringIndex(text, maxWords) {
		raw := text[at[0]:at[1]]
		inner := strings.Trim(raw, "`\"“”„«»'‘’")
		quoted := strings.IndexAny(raw, "`\"“„«'‘") == 0

		if keyword := len(words) > 0 && keywordKinds[words[len(words)-1].flat] != ""; quoted && !keyword && strings.ContainsAny(inner, " =\n") {
			words = append(words, splitWords(inner)...)
			continue
		}

		w := word{text: inner, quoted: quoted, ends: strings.HasSuffix(raw, ".") || strings.IndexAny(text[at[1]:], ",;?!\n") == 0}
		if long, ok := shortFlags[raw]; ok {
			w.text = long
		} else if !quoted {
			w.text = strings.Trim(inner, ".-_")
		}

		w.low = strings.NewReplacer("'", "", "’", "").Replace(strings.ToLower(w.text))
		if vocabulary[w.low] {
			w.spelling = spell(w.low)
		} else {
			w.text = strings.TrimSuffix(strings.TrimSuffix(w.text, "'s"), "’s")
			w.low, w.spelling = strings.ToLower(w.text), spell(w.text)
		}

		if w.flat != "" {
			words = append(words, w)
		}
	}

	return words
}

// at returns the word at a position, or an empty one.
func (r *reader) at(i int) word {
	if i < 0 || i >= len(r.words) {
		return word{}
	}
	return r.words[i]
}

// phrase joins n words from i on, if all are free and no punctuation divides them.
func (r *reader) phrase(i, n int) (string, bool) {
	if i+n > len(r.words) {
		return "", false
	}

	texts := make([]string, n)
	for k, w := range r.words[i : i+n] {
		if w.role != free || (w.ends && k < n-1) {
			return "", false
		}
		texts[k] = w.text
	}

	return strings.Join(texts, " "), true
}

func (r *reader) take(i, n int, as role) {
	for k := i; k < i+n; k++ {
		r.words[k].role = as
	}
}

// isCommon reports whether a word in lower case is everyday English or Kafka's own, in any inflection.
func isCommon(low string) bool {
	return isInflected(low, vocabulary) || strings.Trim(low, "0123456789.,:%km") == "" || adjective.MatchString(low)
}

// isInflected reports whether a word is one of some stems, in any inflection.
func isInflected(low string, stems map[string]bool) bool {
	for _, suffix := range []string{"s", "es", "ed", "d", "ing", "ly", "y"} {
		stem, ok := strings.CutSuffix(low, suffix)
		if !ok || len(stem) <= 2 {
			continue
		}

		last := len(stem) - 1
		switch {
		case stems[stem]:
			return true
		case suffix == "ing" && stems[stem+"e"]: // consuming
			return true
		case stem[last] == stem[last-1] && stems[stem[:last]]: // lagging
			return true
		}
	}

	return stems[low]
}

// isDistinctive reports whether a word looks like an identifier, not like English.
func (w word) isDistinctive() bool {
	return w.quoted || len(w.parts) > 1 || (strings.ContainsAny(w.flat, "0123456789") && unicode.IsLetter(rune(w.flat[0])))
}

// isMisspelt reports whether a typed word is within the typing errors that its length allows.
// Other digits make another name.
func isMisspelt(typed, right string) bool {
	allowed := 0
	switch n := max(len(typed), len(right)); {
	case n >= 7:
		allowed = 2
	case n >= 4:
		allowed = 1
	}

	return len(typed)-len(right) <= allowed && len(right)-len(typed) <= allowed && digits(typed) == digits(right) && say.EditDistance(typed, right) <= allowed
}

func digits(s string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsDigit(c) {
			return c
		}
		return -1
	}, s)
}

// correctKeywords mends "brokr" and "laging", unless a name is as near. Without a dictionary that
// may replace a real word, so the reading is doubted.
func (r *reader) correctKeywords() {
	for i, w := range r.words {
		if w.role != free || w.isDistinctive() || isCommon(w.low) {
			continue
		}

		right := say.NearestWord(w.low, keywords)
		if right == "" || right[0] != w.low[0] || !isMisspelt(w.low, right) {
			continue
		}

		far := say.EditDistance(w.low, right)
		isAsNear := func(part string) bool {
			return strings.HasPrefix(part, w.low) || (!isCommon(part) && isMisspelt(w.low, part) && say.EditDistance(w.low, part) <= far)
		}

		if far == 1 && !slices.ContainsFunc(r.names, func(n name) bool { return n.flat == w.flat || slices.ContainsFunc(n.parts, isAsNear) }) {
			r.words[i].low, r.words[i].spelling, r.mended = right, spell(right), w.text
		}
	}
}
