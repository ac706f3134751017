package question

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Bounds of the questions that one message gets answered, and offered.
const (
	maxSure    = 4
	maxNearest = 3
)

// shortestRemark is the number of words from which a statement tells more than the question that it is answered as.
const shortestRemark = 4

// clause is a part of a message that may hold a question.
type clause struct {
	Place

	// text is its words, without the fillers that open it. placed are those that need no phrase.
	text   string
	placed []string
	// hasMark says that it ends with a question mark, and followsOr that it is the alternative to the clause before.
	hasMark, followsOr bool
}

func (c clause) isAsked() bool { return c.hasMark || asks.matches(c.text) }

// isRemark reports whether a clause in a thread tells something. It may be a note, and looks nothing up.
func (c clause) isRemark() bool { return c.InThread && !c.isAsked() && states.MatchString(c.text) }

// Read finds the questions in a message.
func Read(words []Word, place Place) Reading {
	clauses := splitClauses(dropListedHolders(words), place)
	offersChoice := slices.ContainsFunc(clauses, func(c clause) bool { return c.followsOr })

	// A remark beside a question needs no answer of its own.
	var asked, remarked Reading
	var isAnyUnread, isQuestionUnread bool

	for _, c := range clauses {
		if suspect, found := c.readListedSuspect(asked.Sure); offersChoice && found {
			asked.Sure = append(asked.Sure, suspect)
			continue
		}
		if (!c.hasMark || len(asked.Sure) > 0) && acknowledges.matches(c.text) && c.text != "help" {
			continue
		}

		found, isVague := c.read(asked.Sure)
		isSure := len(found.Sure) > 0

		// "Is it growing or shrinking?" is one question.
		continues := len(asked.Sure) > 0 && !asks.matches(c.text) && c.findUnread(asked.Sure[len(asked.Sure)-1:]) == ""
		if continues && ((!isSure && c.hasMark) || (isSure && c.followsOr && isVague && found.Sure[0].Kind == Status)) {
			asked.Sure[len(asked.Sure)-1].Form = Open
			continue
		}

		isAnyUnread = isAnyUnread || !isSure
		isQuestionUnread = isQuestionUnread || (!isSure && c.isAsked())
		asked.IsAsked = asked.IsAsked || c.isAsked() || (isSure && found.Sure[0].Kind.IsLookup())

		to := &asked
		if (isVague || !isSure) && !c.isAsked() {
			to = &remarked
		}

		to.Sure = append(to.Sure, found.Sure...)
		to.Nearest = append(to.Nearest, found.Nearest...)
		to.Unread = cmp.Or(to.Unread, found.Unread)
	}

	reading := asked
	isAllRead := !isAnyUnread && len(remarked.Sure) == 0
	isLongRemark := len(remarked.Sure) > 0 && (len(words) >= shortestRemark || slices.ContainsFunc(clauses, clause.isRemark))

	switch {
	case len(asked.Sure) > 0:
		reading.TellsMore = isAnyUnread || (!asked.IsAsked && len(words) >= shortestRemark && slices.ContainsFunc(clauses, clause.isRemark))
	case isQuestionUnread, isAnyUnread && len(remarked.Sure) == 0, place.InThread && (isAnyUnread || isLongRemark):
		reading.TellsMore = true
		reading.Nearest = slices.Concat(asked.Nearest, remarked.Sure, remarked.Nearest)
		reading.Unread = cmp.Or(asked.Unread, remarked.Unread)
	default:
		reading.Sure = remarked.Sure
	}

	if isQuestionUnread || (isAnyUnread && len(reading.Sure) == 0) {
		reading.Nearest = append(reading.Nearest, listUsual(place)...)
	}

	return reading.settle(isAllRead)
}

// holders are the words for what reads a partition. One answer names them all.
var holders = strings.Fields("consumer member client instance host machine ip pod container")

// dropListedHolders shortens "which consumer, host or pod" to "which consumer", so that it stays one clause.
func dropListedHolders(words []Word) (kept []Word) {
	isHolder := func(word Word) bool { return slices.Contains(holders, strings.TrimSuffix(word.Text, "s")) }

	for i := 0; i < len(words); i++ {
		last := len(kept) - 1
		followsHolder := last > 0 && isHolder(kept[last]) && !kept[last].Asks && slices.Contains([]string{"which", "what"}, kept[last-1].Text)
		joinsHolder := (words[i].Text == "or" || words[i].Text == "and") && i+1 < len(words) && isHolder(words[i+1])

		continuesList := followsHolder && (joinsHolder || (kept[last].Ends && isHolder(words[i])))
		if !continuesList {
			kept = append(kept, words[i])
			continue
		}

		if joinsHolder {
			i++
		}
		kept[last].Ends, kept[last].Asks = words[i].Ends, words[i].Asks
	}

	return kept
}

func splitClauses(words []Word, place Place) (clauses []clause) {
	var said []string
	next := clause{Place: place}

	for i, word := range words {
		text := cmp.Or(slang[word.Text], word.Text)
		joins := slices.Contains([]string{"and", "or", "but", "plus"}, text) && !word.IsPlaced

		if !joins {
			said = append(said, text)
		}
		if word.IsPlaced {
			next.placed = append(next.placed, text)
		}
		if !joins && !word.Ends && i < len(words)-1 {
			continue
		}

		if len(said) > 0 {
			next.text = fillers.remove(idioms.Replace(strings.Join(said, " ")))
			next.hasMark = word.Asks || text == "or"
			clauses = append(clauses, next)
		}

		said = nil
		next = clause{Place: place, followsOr: text == "or"}
	}

	return clauses
}

// settle leaves each question once, and its yes or no only where all of the message was read.
func (r Reading) settle(isAllRead bool) Reading {
	r.Sure = merge(r.Sure, maxSure)
	r.TellsMore = r.TellsMore || slices.ContainsFunc(r.Sure, func(q Question) bool { return q.Kind == Did })
	r.Nearest = merge(slices.DeleteFunc(r.Nearest, func(q Question) bool {
		return q.admitsIgnorance() || slices.ContainsFunc(r.Sure, q.isSame)
	}), maxNearest)

	for i := range r.Sure {
		if !isAllRead {
			r.Sure[i].Form = Open
		}
	}
	for i := range r.Nearest {
		r.Nearest[i].Form = Open
	}

	return r
}

// merge leaves each question once. Asked both ways, it has no yes or no.
func merge(all []Question, most int) (merged []Question) {
	for _, q := range all {
		if i := slices.IndexFunc(merged, q.isSame); i < 0 {
			merged = append(merged, q)
		} else if merged[i].Form != q.Form {
			merged[i].Form = Open
		}
	}

	return merged[:min(len(merged), most)]
}

func (q Question) isSame(other Question) bool {
	return other.Kind == q.Kind && other.Remedy == q.Remedy && (q.Kind != Suspect || slices.Equal(other.Classes, q.Classes))
}

// admitsIgnorance reports whether the answer would only say that the question's object isn't known.
func (q Question) admitsIgnorance() bool {
	return q.Kind == Unknown || (q.Kind == Should && q.Remedy.Action == "")
}

// read reads one clause. before are the questions of those before it. isVague says that a single word had to do.
func (c clause) read(before []Question) (_ Reading, isVague bool) {
	found, isVague := c.match(before)
	unread := c.findUnread(found)

	// "Why" decides what is asked, whatever follows. In a thread, the incident's cause is the best answer there is.
	if opener, opens := findFirst(openers, c.text); opens && (c.InThread || unread == "") {
		if isVague || unread != "" {
			found = nil
		}

		// "Why not restart it?" also asks about the restart.
		return Reading{Sure: append([]Question{c.ask(opener)}, slices.DeleteFunc(found, Question.admitsIgnorance)...)}, false
	}

	// Whoever reports a symptom wants a diagnosis, in whatever words.
	reportsSymptom := !c.InThread && !c.isAsked() && isVague && (c.hasSymptom() || denies.matches(c.text) || c.addClasses(Question{}).Cause != "")

	isUnanswerable := slices.ContainsFunc(found, func(q Question) bool { return q.Kind == Unknown })
	isImagined := len(found) > 0 && c.imaginesChange(found[len(found)-1].Kind)

	switch {
	case reportsSymptom:
		return Reading{Sure: []Question{c.addClasses(Question{Kind: Status})}}, true
	case len(found) == 0, isImagined, isUnanswerable, unread != "" && !(c.InThread && found[0].admitsIgnorance()):
		return Reading{Nearest: append(found, c.listAkin()...), Unread: unread}, isVague
	case supposes.matches(c.text) && found[len(found)-1].Kind == Should: // "do I lose data if I skip it?" is about the remedy
		return Reading{Sure: found[len(found)-1:]}, false
	}

	return Reading{Sure: found}, isVague
}

// imaginesChange reports whether a clause has the words of a lookup, but asks about what isn't so yet. "Can we move to
// the new protocol?" stays a lookup, because the answer on protocols names the command that checks such a move.
func (c clause) imaginesChange(kind Kind) bool {
	proposesChange := asksPermission.matches(c.text) && !onlyLooks.matches(c.text) && kind != Protocol
	return kind.IsLookup() && (imagines.matches(c.text) || proposesChange)
}

// match finds the phrases of a clause. An earlier one takes its words from the later ones.
func (c clause) match(before []Question) (found []Question, isVague bool) {
	rest := c.text
	at := map[Kind]int{}

	take := func(phrases []phrase) {
		for _, p := range phrases {
			if match := p.pattern.regexp().FindStringIndex(rest); match != nil {
				found = append(found, c.ask(p))
				at[p.kind] = match[0]
				rest = rest[:match[0]] + strings.Repeat("#", match[1]-match[0]) + rest[match[1]:]
			}
		}
	}

	take(leadingPhrases)
	leading := len(found)

	if _, proposesRemedy := c.readRemedy(rest, before); !c.isRemark() && (!proposesRemedy || asksForFact.matches(c.text)) {
		whole := rest
		rest = adverbs.remove(rest)

		if take(lookupPhrases); len(found) == leading {
			rest = whole
		}
	}

	// The rest of a lookup asks nothing more, unless it is a condition: "what goes offline if I restart broker 2?".
	isLookup := len(found) > leading
	if !isLookup {
		take(incidentPhrases)
	}

	slices.SortStableFunc(found, func(a, b Question) int { return at[a.Kind] - at[b.Kind] })

	if remedy, isFound := c.readRemedy(rest, before); isFound && (!isLookup || supposes.matches(c.text)) {
		found = append(found, remedy)
	}
	if len(found) > 0 {
		return found, false
	}

	return c.guess(), true
}

// guess reads a clause by the phrases that fit loosely. It returns one question at most.
func (c clause) guess() []Question {
	if p, found := findFirst(hints, c.text); found {
		return []Question{c.ask(p)}
	}
	if proposesAny.matches(c.text) {
		return []Question{{Kind: Should}}
	}
	if suspect := c.addClasses(Question{Kind: Suspect}); suspect.Cause != "" && !asksForAmount.matches(c.text) {
		return []Question{suspect}
	}
	if p, found := findFirst(threadHints, c.text); found && c.InThread {
		return []Question{c.ask(p)}
	}

	onlyNames := !slices.ContainsFunc(strings.Fields(c.text), func(word string) bool {
		return !IsInflected(word, looking) && !slices.Contains(c.placed, word) && !strings.ContainsAny(word, "._0123456789")
	})
	if onlyNames || c.hasSymptom() {
		return []Question{{Kind: Status}}
	}

	return nil
}

func (c clause) hasSymptom() bool {
	return slices.ContainsFunc(strings.Fields(c.text), func(word string) bool { return IsInflected(word, symptoms) })
}

func findFirst(phrases []phrase, text string) (phrase, bool) {
	i := slices.IndexFunc(phrases, func(p phrase) bool { return p.pattern.matches(text) })
	if i < 0 {
		return phrase{}, false
	}
	return phrases[i], true
}

// ask returns the question of a phrase that matches.
func (c clause) ask(p phrase) Question {
	q := Question{Kind: p.kind}
	if c.isWhole(p.pattern.listMatched(c.text)) {
		q.Form = p.form
	}

	// In a thread the cause is known. Elsewhere the words pick one of several findings.
	if p.kind == Suspect || !c.InThread {
		return c.addClasses(q)
	}

	return q
}

// isWhole reports whether a clause is nothing but one phrase, put as a question. Only then is it
// certain what "yes" would mean: "is it dangerous to sleep?" holds "sleep", and asks the opposite.
func (c clause) isWhole(phrase []string) bool {
	words := strings.Fields(c.text)
	isOpened := len(words) > 0 && slices.Contains(auxiliary, words[0])
	if isOpened {
		words = words[1:]
	}

	return (isOpened || c.hasMark) && !slices.ContainsFunc(words, func(word string) bool { return !isAmong(word, phrase, frame) })
}

// addClasses adds the first cause that a clause names.
func (c clause) addClasses(q Question) Question {
	for _, s := range suspects {
		if said := s.pattern.regexp().FindString(c.text); said != "" {
			q.Cause = strings.TrimSpace(names.remove(said))
			q.Classes = s.classes
			break
		}
	}

	return q
}

// readListedSuspect reads a cause that stands alone in a choice, as in "was it a deploy or a poll timeout?". Elsewhere
// those words would be a remark, or a setting to change.
func (c clause) readListedSuspect(before []Question) (Question, bool) {
	suspect := c.addClasses(Question{Kind: Suspect})
	rest := strings.Fields(strings.Replace(c.text, suspect.Cause, "", 1))
	saysMore := slices.ContainsFunc(rest, func(word string) bool { return !isAmong(word, frame) })
	if suspect.Cause == "" || saysMore {
		return Question{}, false
	}

	// A word such as "restart" may also be a remedy, so only a trigger's name counts without an "or" before it.
	namesTrigger := !slices.ContainsFunc(suspect.Classes, func(class diagnose.Class) bool { return class.Trigger() == "" })
	if len(before) == 0 {
		return suspect, namesTrigger
	}

	return suspect, before[len(before)-1].Kind == Suspect && (c.followsOr || namesTrigger)
}
