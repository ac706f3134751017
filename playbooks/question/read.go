package question

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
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
	// followsOr says that it is the alternative to the clause before.
	followsOr bool
	about     diagnose.Subject
}

// Read finds the questions in a message. It finds none in "thanks".
func Read(text string, in Thread) Reading {
	text = leadingAnd.ReplaceAllString(text, "what about $1?")
	var asked, remarked Reading
	var unread bool

	clauses := splitClauses(text)
	offersChoice := slices.ContainsFunc(clauses, func(c clause) bool { return c.followsOr })

	for _, c := range clauses {
		c = c.replaceNames(in.Names)
		said := c.spell()
		mended := c.mendTypos().spell()

		if suspect, found := c.readListedSuspect(said, asked.Sure); offersChoice && found {
			asked.Sure = append(asked.Sure, suspect)
			continue
		}

		if (!c.asked || len(asked.Sure) > 0) && acknowledges().MatchString(mended) && !slices.Equal(c.words, []string{"help"}) {
			continue
		}

		qs, vague := c.read(said, in, asked.Sure)
		if opening, found := c.readOpener(said); found {
			asked.Sure = append(asked.Sure, opening)
			if !vague && accountFor(qs, said) { // "why not restart it?" also asks about the restart
				asked.Sure = append(asked.Sure, slices.DeleteFunc(qs, Question.admitsIgnorance)...)
			}

			continue
		}

		sure := len(qs) > 0 && (qs[0].admitsIgnorance() || accountFor(qs, said))
		to := &asked

		if (vague || !sure) && !c.asked && !asks().MatchString(said) {
			to = &remarked // a remark before a question needs no answer of its own
		}

		if unread = unread || !sure; sure {
			to.Sure = append(to.Sure, qs...)
			continue
		}

		meant, _ := c.read(mended, in, asked.Sure)
		to.Nearest = slices.Concat(to.Nearest, meant, qs, c.readVague(said), c.listAkin())
	}

	switch {
	case len(asked.Sure) > 0:
		asked.TellsMore = unread
		return asked.settle(!unread && len(remarked.Sure) == 0)
	case unread:
		return Reading{TellsMore: true, Nearest: slices.Concat(asked.Nearest, remarked.Sure, remarked.Nearest, usual)}.settle(false)
	case len(remarked.Sure) == 0 && strings.Contains(text, "?"):
		return Reading{Sure: []Question{{Kind: Status}}}
	}

	remarked.TellsMore = len(remarked.Sure) > 0 && len(strings.Fields(text)) >= shortestRemark
	return remarked.settle(false)
}

// shortestRemark is the number of words from which a statement tells more than the question that it is answered as.
const shortestRemark = 4

// IsAsked reports whether a text has the form of a question.
func IsAsked(text string) bool {
	return slices.ContainsFunc(splitClauses(text), func(c clause) bool { return c.asked || asks().MatchString(c.spell()) })
}

// AsksWhy reports whether a text begins with "why".
func AsksWhy(text string) bool {
	clauses := splitClauses(text)
	if len(clauses) == 0 {
		return false
	}

	opening, _ := clauses[0].readOpener(clauses[0].spell())
	return opening.Kind == Why
}

// readOpener finds the question that a clause asks by its first word.
func (c clause) readOpener(text string) (Question, bool) {
	for _, opener := range openers {
		if opener.pattern().MatchString(text) {
			return Question{Kind: opener.kind, About: c.about}, true
		}
	}

	return Question{}, false
}

// usual fill up the buttons where nothing is nearer.
var usual = []Question{{Kind: Sleep}, {Kind: Next}, {Kind: Why}, {Kind: Help}}

// admitsIgnorance reports whether the answer says that the question's object isn't known, which holds whatever else was said.
func (q Question) admitsIgnorance() bool {
	return q.Kind == Unknown || (q.Kind == Subject && q.About.Kind == "") || (q.Kind == Should && q.Remedy.Action == "")
}

// settle leaves each question once, and its yes or no only where all of the message was read.
func (r Reading) settle(allRead bool) Reading {
	r.Sure = merge(r.Sure)
	r.TellsMore = r.TellsMore || slices.ContainsFunc(r.Sure, func(q Question) bool { return q.Kind == Did })
	r.Nearest = merge(slices.DeleteFunc(r.Nearest, func(q Question) bool {
		return q.admitsIgnorance() || slices.ContainsFunc(r.Sure, q.isSame)
	}))

	for i := range r.Sure {
		if !allRead {
			r.Sure[i].Form = Open
		}
	}

	for i := range r.Nearest {
		r.Nearest[i].Form = Open
	}

	return r
}

func splitClauses(text string) []clause {
	text = markup.ReplaceAllString(strings.ToLower(text[:min(len(text), maxText)]), " ")
	text = brokerName.ReplaceAllString(strings.NewReplacer("'", "", "’", "", "off and on", "off", "restart burst", "burst", "restart-burst", "burst").Replace(text), "broker $1")
	var out []clause
	var words []string
	var followsOr bool

	for _, w := range append(token.FindAllString(text, -1), ".") {
		w = cmp.Or(slang[w], w)
		if strings.Trim(w, "?!.,;\n") != "" && !slices.Contains(conjunction, w) {
			words = append(words, w)
			continue
		}

		if len(words) > 0 {
			out = append(out, clause{words: words, asked: w == "?" || w == "or", followsOr: followsOr})
		}

		words = nil
		followsOr = w == "or"
	}

	return out
}

// replaceNames puts named_KIND for each name, so that a group "restart-job" asks nothing. A name
// that is a word of a phrase counts only behind its kind.
func (c clause) replaceNames(names []diagnose.Subject) clause {
	var words []string
	for i, w := range c.words {
		var kind diagnose.SubjectKind
		if i > 0 {
			kind = diagnose.SubjectKind(c.words[i-1])
		}

		s := diagnose.Subject{Kind: kind, Name: w}
		at := slices.IndexFunc(names, func(n diagnose.Subject) bool {
			return strings.EqualFold(n.Name, w) && (n.Kind == kind || (n.Kind != diagnose.SubjectBroker && !vocabulary[w]))
		})

		if at >= 0 {
			s = names[at]
		} else if kind != diagnose.SubjectBroker || strings.Trim(w, "0123456789") != "" {
			words = append(words, w)
			continue
		}

		if s.Kind == kind {
			words = words[:max(0, len(words)-1)]
		}

		words = append(words, "named_"+string(s.Kind))
		c.about = s
	}

	c.words = words
	return c
}

// spell joins the words without the fillers that open them.
func (c clause) spell() string { return fillers().ReplaceAllString(strings.Join(c.words, " "), "") }

// mendTypos puts for each unknown word a known one that is one typo away. Without a dictionary
// that may replace a real word, so what is read from it is only offered.
func (c clause) mendTypos() clause {
	c.words = slices.Clone(c.words)
	known := slices.Sorted(maps.Keys(vocabulary))
	for i, w := range c.words {
		if vocabulary[w] || len(w) < 3 || strings.ContainsAny(w, "._-0123456789") {
			continue
		}

		near := slices.DeleteFunc(slices.Clone(known), func(k string) bool { return k[0] != w[0] || say.EditDistance(k, w) != 1 })
		if len(near) > 0 {
			c.words[i] = slices.MaxFunc(near, func(a, b string) int { return rateTypo(w, a) - rateTypo(w, b) })
		}
	}

	return c
}

// rateTypo is highest for swapped letters, then for a missing one.
func rateTypo(typed, known string) int {
	if sortLetters(typed) == sortLetters(known) {
		return 2
	}
	return len(known) - len(typed)
}

func sortLetters(w string) string { return string(slices.Sorted(slices.Values([]byte(w)))) }

// read finds the questions of a clause. vague says that a single word had to do.
func (c clause) read(text string, in Thread, before []Question) (qs []Question, vague bool) {
	if name := guessName(text); name != "" && c.about.Name == "" {
		if !strings.Contains(strings.ToLower(in.About.Name), name) {
			return []Question{{Kind: Subject, About: diagnose.Subject{Name: name}}}, false
		}
		text, c.about = strings.Replace(text, name, "named_"+string(in.About.Kind), 1), in.About // its short name
	}

	qs, rest := c.readClear(text)
	if q, ok := readRemedy(text, rest, c.about, in, before); ok {
		if supposes().MatchString(text) { // "do I lose data if I skip it?" is about the remedy
			qs = slices.DeleteFunc(qs, func(x Question) bool { return x.Kind == Lost || x.Kind == Twice || x.Kind == Impact })
		}
		if c.isWhole(text, listProposing(text)) {
			q.Form = Direct
		}

		qs = append(qs, q)
	}

	if len(qs) == 0 {
		return c.readVague(text), true
	}

	for i := range qs {
		qs[i].About = c.about
	}

	return qs, false
}

// listProposing lists the words of a text that propose a remedy.
func listProposing(text string) []string {
	words := slices.Concat([]string{"help", "up"}, raises.listMatched(text), lowers.listMatched(text))
	for _, r := range remedies {
		words = append(words, r.pattern.listMatched(text)...)
	}

	for _, s := range settings {
		words = append(words, s.pattern.listMatched(text)...)
	}

	return words
}

// ask is the question of a phrase that matches.
func (c clause) ask(p phrase, text string) Question {
	q := Question{Kind: p.kind, About: c.about}
	if c.isWhole(text, p.pattern.listMatched(text)) {
		q.Form = p.form
	}
	return q
}

// guessName returns the word that stands where a question has a name that the incident doesn't know, or "".
func guessName(text string) string {
	pattern := namesOther()

	for i, word := range pattern.FindStringSubmatch(text) {
		if pattern.SubexpNames()[i] != "name" || word == "" {
			continue
		}

		isKnown := vocabulary[word] || strings.HasPrefix(word, "named_")
		looksLikeName := letters.MatchString(word) && !strings.Contains(word, ".")
		if !isKnown && looksLikeName {
			return word
		}
	}

	return ""
}

// readClear also returns the text with the words that it took blanked.
func (c clause) readClear(text string) (qs []Question, rest string) {
	at := map[Kind]int{}
	rest = text
	for _, p := range clearPhrases {
		if m := p.pattern().FindStringIndex(rest); m != nil {
			qs = append(qs, c.ask(p, text))
			at[p.kind] = m[0]
			rest = rest[:m[0]] + strings.Repeat("#", m[1]-m[0]) + rest[m[1]:]
		}
	}

	slices.SortStableFunc(qs, func(a, b Question) int { return at[a.Kind] - at[b.Kind] })
	return qs, rest
}

// readVague reads a clause by the phrases that fit loosely. It returns one question at most.
func (c clause) readVague(text string) []Question {
	askFirstMatch := func(phrases []phrase) []Question {
		for _, p := range phrases {
			if p.pattern().MatchString(text) {
				return []Question{c.ask(p, text)}
			}
		}
		return nil
	}

	if questions := askFirstMatch(firstVague); questions != nil {
		return questions
	}
	if proposesAny().MatchString(text) {
		return []Question{{Kind: Should, About: c.about}}
	}

	if suspect, found := c.readSuspect(text); found {
		return []Question{suspect}
	}

	questions := askFirstMatch(lastVague)
	if c.about.Name == "" {
		return questions
	}

	// With a name, a general question is one about that subject. So is any that names a broker.
	isGeneral := questions == nil || slices.Contains([]Kind{Else, Side, Status}, questions[0].Kind)
	if isGeneral || c.about.Kind == diagnose.SubjectBroker {
		return []Question{{Kind: Subject, About: c.about}}
	}

	return questions
}

// readSuspect finds the cause that a clause names.
func (c clause) readSuspect(text string) (Question, bool) {
	for _, s := range suspects {
		if s.pattern().MatchString(text) {
			return Question{Kind: Suspect, About: c.about, Cause: s.pattern().FindString(text), Classes: s.classes}, true
		}
	}

	return Question{}, false
}

// readListedSuspect reads a cause that stands alone in a choice, as in "was it a deploy or a poll timeout?". Elsewhere
// those words would be a remark, or a setting to change.
func (c clause) readListedSuspect(text string, before []Question) (Question, bool) {
	suspect, found := c.readSuspect(text)
	rest := strings.Fields(strings.Replace(text, suspect.Cause, "", 1))
	saysMore := slices.ContainsFunc(rest, func(word string) bool { return !isAmong(word, frameWords) })
	if !found || saysMore {
		return Question{}, false
	}

	// A word such as "restart" may also be a remedy, so only a trigger's name counts without an "or" before it.
	namesTrigger := !slices.ContainsFunc(suspect.Classes, func(class diagnose.Class) bool { return class.Trigger() == "" })
	if len(before) == 0 {
		return suspect, namesTrigger
	}

	return suspect, before[len(before)-1].Kind == Suspect && (c.followsOr || namesTrigger)
}

// readRemedy finds what somebody proposes in the rest of a clause.
func readRemedy(text, rest string, about diagnose.Subject, in Thread, before []Question) (Question, bool) {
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
		case action == "" && in.About.Kind == diagnose.SubjectGroup:
			action = diagnose.RemedyRestartConsumer
		case action == "":
			action = diagnose.RemedyRestartBroker
		case action == diagnose.RemedyRestartBroker && about.Kind == diagnose.SubjectBroker && in.About.Kind == diagnose.SubjectBroker && about != in.About:
			action = diagnose.RemedyRestartOtherBrokers
		}

		return Question{Kind: Should, Remedy: diagnose.Remedy{Action: action}}, true
	}

	return Question{}, false
}

func readSetting(text, rest string, before []Question) (Question, bool) {
	for _, s := range settings {
		said := s.pattern().FindString(rest)
		if said == "" {
			continue
		}

		q := Question{Kind: Should, Remedy: diagnose.Remedy{Action: diagnose.RemedyChange, Setting: cmp.Or(s.name, said)}}
		switch others := strings.Replace(rest, said, "", 1); {
		case lowers().MatchString(others):
			q.Remedy.Action = diagnose.RemedyLower
		case raises().MatchString(others):
			q.Remedy.Action = diagnose.RemedyRaise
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
		if i := slices.IndexFunc(out, q.isSame); i < 0 {
			out = append(out, q)
		} else if out[i].Form != q.Form {
			out[i].Form = Open
		}
	}

	return out[:min(len(out), maxQuestions)]
}

func (q Question) isSame(x Question) bool {
	return x.Kind == q.Kind && x.Remedy == q.Remedy && slices.Equal(x.Classes, q.Classes) && (x.About == q.About || q.Kind != Subject)
}
