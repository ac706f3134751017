package question

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
	"github.com/kafka-oncall/kafka-oncall/internal/remedy"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Bounds of what is read, and of the questions that one message gets answered.
const (
	maxText      = 1000
	maxQuestions = 4
)

var (
	// markup is Slack's mentions, links and emoji.
	markup      = regexp.MustCompile(`<[^<>]*>|:[a-z_+-][a-z0-9_+-]*:|&(?:amp|lt|gt);`)
	token       = regexp.MustCompile(`[\pL\pN_]+(?:[.-]+[\pL\pN_]+)*|[?!.,;\n]`)
	brokerName  = regexp.MustCompile(`\b(?:broker|kafka)[ -]?(\d+)\b`)
	leadingAnd  = regexp.MustCompile(`(?i)^\s*and (\S+?) ?\?\s*$`)
	conjunction = []string{"and", "or", "but", "plus"}
)

// clause is a part of a message that may hold a question.
type clause struct {
	words []string
	// asked says that its sentence ends with a question mark.
	asked bool
	about subjects.Subject
}

// Read returns the questions in a message, in their order. It returns none for "thanks", and
// Unknown for what it can't read.
func Read(text string, in Thread) []Question {
	text = leadingAnd.ReplaceAllString(text, "what about $1?")
	var found, guessed []Question
	var unread bool
	for _, c := range splitClauses(text) {
		c = c.replaceNames(in.Names)
		if (!c.asked || len(found) > 0) && acknowledges().MatchString(c.spell(false)) && !slices.Equal(c.words, []string{"help"}) {
			continue
		}
		qs, vague := c.read(c.spell(false), in, found)
		if len(qs) == 0 || vague {
			if again, still := c.read(c.spell(true), in, found); len(qs) == 0 || !still {
				qs, vague = again, still
			}
		}
		unread = unread || len(qs) == 0
		if vague && !c.asked && !asks().MatchString(c.spell(false)) {
			guessed = append(guessed, qs...) // a remark before a question needs no answer of its own
		} else {
			found = append(found, qs...)
		}
	}
	switch {
	case len(found) > 0:
		return merge(found)
	case len(guessed) > 0:
		return merge(guessed)
	case unread:
		return []Question{{Kind: Unknown}}
	case strings.Contains(text, "?"):
		return []Question{{Kind: Status}}
	}
	return nil
}

func splitClauses(text string) []clause {
	text = markup.ReplaceAllString(strings.ToLower(text[:min(len(text), maxText)]), " ")
	text = brokerName.ReplaceAllString(strings.NewReplacer("'", "", "’", "", "off and on", "off").Replace(text), "broker $1")
	var out []clause
	var words []string
	for _, w := range append(token.FindAllString(text, -1), ".") {
		w = cmp.Or(slang[w], w)
		if strings.Trim(w, "?!.,;\n") != "" && !slices.Contains(conjunction, w) {
			words = append(words, w)
			continue
		}
		if len(words) > 0 {
			out = append(out, clause{words: words, asked: w == "?" || w == "or"})
		}
		words = nil
	}
	return out
}

// replaceNames puts named_KIND for each name, so that a group "restart-job" asks nothing. A name
// that is a word of a phrase counts only behind its kind.
func (c clause) replaceNames(names []subjects.Subject) clause {
	var words []string
	for i, w := range c.words {
		var kind subjects.Kind
		if i > 0 {
			kind = subjects.Kind(c.words[i-1])
		}
		s := subjects.Subject{Kind: kind, Name: w}
		at := slices.IndexFunc(names, func(n subjects.Subject) bool {
			return strings.EqualFold(n.Name, w) && (n.Kind == kind || n.Kind != subjects.Broker && !vocabulary[w])
		})
		if at >= 0 {
			s = names[at]
		} else if kind != subjects.Broker || strings.Trim(w, "0123456789") != "" {
			words = append(words, w)
			continue
		}
		if s.Kind == kind {
			words = words[:max(0, len(words)-1)]
		}
		words, c.about = append(words, "named_"+string(s.Kind)), s
	}
	c.words = words
	return c
}

// spell joins the words with their typos corrected, and without the fillers that open them.
func (c clause) spell(boldly bool) string {
	words := slices.Clone(c.words)
	for i, w := range words {
		if !vocabulary[w] && len(w) >= 3 && !strings.ContainsAny(w, "._-0123456789") {
			words[i] = correct(w, boldly)
		}
	}
	return fillers().ReplaceAllString(strings.Join(words, " "), "")
}

// Typos, the likeliest first.
const (
	swappedLetters = iota
	missingLetter
	wrongLetter
	twoLetters
	noTypo
)

// correct returns the word of the vocabulary that w is a typo of, else w. A short word is often
// one letter from another real one, so it is corrected only boldly, where nothing else makes sense.
func correct(w string, boldly bool) string {
	best, likeliest := w, noTypo
	for known := range vocabulary {
		if known[0] != w[0] {
			continue
		}
		typo := noTypo
		switch far := nearest.Distance(known, w); {
		case far == 1 && sortLetters(known) == sortLetters(w):
			typo = swappedLetters
		case far == 1 && len(known) > len(w) && (boldly || len(w) >= 6):
			typo = missingLetter
		case far == 1 && (boldly && len(w) >= 4 || len(w) >= 7):
			typo = wrongLetter
		case far == 2 && boldly && len(w) >= 8:
			typo = twoLetters
		}
		if typo < likeliest || typo == likeliest && typo != noTypo && known < best {
			best, likeliest = known, typo
		}
	}
	return best
}

func sortLetters(w string) string { return string(slices.Sorted(slices.Values([]byte(w)))) }

// read finds the questions of a clause. vague says that a single word had to do.
func (c clause) read(text string, in Thread, before []Question) (qs []Question, vague bool) {
	if name := guessName(text); name != "" && c.about.Name == "" {
		if !strings.Contains(strings.ToLower(in.About.Name), name) {
			return []Question{{Kind: Subject, About: subjects.Subject{Name: name}}}, false
		}
		text, c.about = strings.Replace(text, name, "named_"+string(in.About.Kind), 1), in.About // its short name
	}
	qs, rest := readClear(text)
	if q, ok := readRemedy(text, rest, c.about, in, before); ok {
		if supposes().MatchString(text) { // "do I lose data if I skip it?" is about the remedy
			qs = slices.DeleteFunc(qs, func(x Question) bool { return x.Kind == Lost || x.Kind == Twice || x.Kind == Impact })
		}
		qs = append(qs, q)
	}
	if vague = len(qs) == 0; vague {
		qs = readVague(text, c.about)
	}
	for i := range qs {
		if qs[i].About = c.about; negates().MatchString(text) || asksOpenly().MatchString(text) {
			qs[i].Form = Open // "no data lost, right?" can't be answered with yes or no
		}
	}
	return qs, vague
}

func guessName(text string) string {
	m := namesOther().FindStringSubmatch(text)
	for i := range m {
		if namesOther().SubexpNames()[i] == "name" && m[i] != "" && !vocabulary[m[i]] && !strings.HasPrefix(m[i], "named_") && !strings.Contains(m[i], ".") && letters.MatchString(m[i]) {
			return m[i]
		}
	}
	return ""
}

// readClear also returns the text with the words that it took blanked.
func readClear(text string) (qs []Question, rest string) {
	at := map[Kind]int{}
	for _, p := range clearPhrases {
		if m := p.pattern().FindStringIndex(text); m != nil {
			qs, at[p.kind] = append(qs, Question{Kind: p.kind, Form: p.form}), m[0]
			text = text[:m[0]] + strings.Repeat("#", m[1]-m[0]) + text[m[1]:]
		}
	}
	slices.SortStableFunc(qs, func(a, b Question) int { return at[a.Kind] - at[b.Kind] })
	return qs, text
}

func readVague(text string, about subjects.Subject) []Question {
	find := func(phrases []phrase) []Question {
		if i := slices.IndexFunc(phrases, func(p phrase) bool { return p.pattern().MatchString(text) }); i >= 0 {
			return []Question{{Kind: phrases[i].kind, Form: phrases[i].form}}
		}
		return nil
	}
	if qs := find(firstVague); qs != nil {
		return qs
	}
	if proposesAny().MatchString(text) {
		return []Question{{Kind: Should}}
	}
	for _, s := range suspects {
		if s.pattern().MatchString(text) {
			return []Question{{Kind: Suspect, Form: Direct, Classes: s.classes}}
		}
	}
	qs := find(lastVague)
	if about.Name != "" && (qs == nil || qs[0].Kind == Else || qs[0].Kind == Side || qs[0].Kind == Status || about.Kind == subjects.Broker) {
		return []Question{{Kind: Subject}}
	}
	return qs
}

// readRemedy finds what somebody proposes in the rest of a clause.
func readRemedy(text, rest string, about subjects.Subject, in Thread, before []Question) (Question, bool) {
	if asksOfPast().MatchString(text) && !proposes().MatchString(text) {
		return Question{}, false
	}
	if q, ok := readSetting(text, rest, before); ok {
		return q, true
	}
	for _, r := range remedies {
		if !r.pattern().MatchString(rest) {
			continue
		}
		action := r.action
		switch {
		case action == "" && in.About.Kind == subjects.Group:
			action = remedy.RestartConsumer
		case action == "":
			action = remedy.RestartBroker
		case action == remedy.RestartBroker && about.Kind == subjects.Broker && in.About.Kind == subjects.Broker && about != in.About:
			action = remedy.RestartOtherBrokers
		}
		return Question{Kind: Should, Remedy: remedy.Remedy{Action: action}}, true
	}
	return Question{}, false
}

func readSetting(text, rest string, before []Question) (Question, bool) {
	for _, s := range settings {
		said := s.pattern().FindString(rest)
		if said == "" {
			continue
		}
		q := Question{Kind: Should, Remedy: remedy.Remedy{Action: remedy.Change, Setting: cmp.Or(s.name, said)}}
		switch others := strings.Replace(rest, said, "", 1); {
		case lowers().MatchString(others):
			q.Remedy.Action = remedy.Lower
		case raises().MatchString(others):
			q.Remedy.Action = remedy.Raise
		case asksWhat().MatchString(text) && !proposes().MatchString(text):
			q.Kind = Value
		case changes().MatchString(others):
		case len(before) > 0 && before[len(before)-1].Remedy.Setting != "": // "raise this or that?"
			q.Remedy.Action = before[len(before)-1].Remedy.Action
		case len(strings.Fields(others)) > 2:
			return Question{}, false
		}
		return q, true
	}
	return Question{}, false
}

// merge leaves each question once. Asked both ways, it has no yes or no.
func merge(all []Question) []Question {
	var out []Question
	for _, q := range all {
		i := slices.IndexFunc(out, func(x Question) bool {
			return x.Kind == q.Kind && x.Remedy == q.Remedy && slices.Equal(x.Classes, q.Classes) && (x.About == q.About || q.Kind != Subject)
		})
		if i < 0 {
			out = append(out, q)
		} else if out[i].Form != q.Form {
			out[i].Form = Open
		}
	}
	return out[:min(len(out), maxQuestions)]
}
