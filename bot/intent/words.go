package intent

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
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
	// ends says that punctuation follows, and asks that it is a question mark.
	ends, asks bool
	role       role
}

// maxWords bounds the work: a question has fewer.
const maxWords = 80

var (
	token = regexp.MustCompile("`[^`]+`|[\"“„«][^\"“”»]+[\"“”»]|\\B['‘][^'‘’]+['’]\\B|(?:\\d:\\d|[^\\s\\pZ,;:?!(){}\\[\\]=*~\"`“”„«»<>|&+/#…—–])+")
	// noise is emoji codes, people and addresses.
	noise = regexp.MustCompile(`(^|\s)(:[a-z0-9_+-]+:)+|(^|\s)@\S+|https?://\S+|^/kafka-diagnose\b`)
	// numbered is a partition as clients write it: orders[3], orders/3, orders:3.
	numbered = regexp.MustCompile(`(\pL)(?: ?\[|[/:])(\d{1,3})\b`)
	// bareName is all of "group NAME", in which any word is a name, whatever characters it has.
	bareName = regexp.MustCompile(`(?i)^((?:history |postmortem |diagnose )?(?:group|topic)[ =])([^\s\x60"“„«'‘*_][^\s\x60]*[^\s\x60?!,.])( (?:cluster|since) \S+)*$`)
	// shortFlags are those that the keywords would have on a command line.
	shortFlags = map[string]string{"-g": "group", "-t": "topic", "-b": "broker", "-c": "cluster", "-p": "partition", "-s": "since"}
)

func splitWords(text string) (words []word) {
	text = strings.TrimSpace(text)
	if at := bareName.FindStringSubmatchIndex(text); at != nil {
		text = text[:at[4]] + "`" + text[at[4]:at[5]] + "`" + text[at[5]:]
	} else {
		text = numbered.ReplaceAllString(noise.ReplaceAllString(text, " "), "$1-$2")
	}

	for _, at := range token.FindAllStringIndex(text, maxWords) {
		raw := text[at[0]:at[1]]
		inner := strings.Trim(raw, "`\"“”„«»'‘’")
		quoted := strings.IndexAny(raw, "`\"“„«'‘") == 0

		if keyword := len(words) > 0 && keywordKinds[words[len(words)-1].flat] != ""; quoted && !keyword && strings.ContainsAny(inner, " =\n") {
			words = append(words, splitWords(inner)...)
			continue
		}

		after := strings.TrimLeft(text[at[1]:], " ")
		w := word{text: inner, quoted: quoted, asks: strings.HasPrefix(after, "?")}
		w.ends = strings.HasSuffix(raw, ".") || strings.IndexAny(after, ",;?!\n—") == 0

		if long, ok := shortFlags[raw]; ok {
			w.text = long
		} else if !quoted {
			w.text = strings.Trim(inner, ".-_")
		}

		w.low = strings.NewReplacer("'", "", "’", "").Replace(strings.ToLower(w.text))
		if isContraction(w.low) {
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

// isContraction tells "what's" from "billing's", which is a name.
func isContraction(low string) bool {
	return slices.Contains(strings.Fields("whats hows whys whos wheres its thats theres lets isnt arent dont doesnt didnt wasnt werent "+
		"hasnt havent cant couldnt wont shouldnt im ive ill youre weve theyre"), low)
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
func isCommon(low string) bool { return question.IsPlain(low) || question.IsInflected(low, vocabulary) }

// isDistinctive reports whether a word looks like an identifier, not like English.
func (w word) isDistinctive() bool {
	return w.quoted || len(w.parts) > 1 || (strings.ContainsAny(w.flat, "0123456789") && unicode.IsLetter(rune(w.flat[0])))
}

func digits(s string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsDigit(c) {
			return c
		}
		return -1
	}, s)
}
