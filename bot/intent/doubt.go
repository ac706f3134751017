package intent

import (
	"slices"
	"strings"
)

// findDoubt reports whether the words may ask for something else than was read, and returns the
// first that it couldn't place. A diagnosis is sure where a whole clause asks for it, and a
// remark may stand beside that.
func (r *reader) findDoubt() (doubted bool, unread string) {
	switch {
	case r.mended != "":
		return true, r.mended
	case r.Verb != Diagnose && r.Verb != Postmortem, r.Unknown != "", r.Term != "", r.Restart:
		return false, ""
	case r.Past != nil: // without a tense, "leave it over the weekend" names the next one
		asksForPast := r.has(summaryWord) || pastTense.MatchString(r.said()) || tellsPast.MatchString(r.said())
		return r.Verb == Diagnose && !asksForPast && slices.ContainsFunc(r.words, r.isBesideTrouble), ""
	}

	var onTopic, offTopic, spoilt bool
	for i, w := range r.words {
		switch {
		case w.role != free || r.isTypedName(w):
		case r.isUnread(i):
			if spoilt = true; unread == "" {
				unread = w.text
			}
		case isInflected(w.low, stateVocabulary) || r.isPredicate(i):
			onTopic = true
		case !isInflected(w.low, grammarVocabulary) && !w.isDistinctive() && digits(w.low) == "", w.low == "who", w.low == "whos":
			offTopic = true
		}

		if w.ends || i == len(r.words)-1 {
			if onTopic && !spoilt {
				return false, ""
			}
			onTopic = false
			spoilt = false
		}
	}

	return unread != "" || (offTopic && !r.Named() && r.Verb == Diagnose), unread
}

// isTypedName reports whether a word that is still free is part of the name: an everyday word, or a guess.
func (r *reader) isTypedName(w word) bool { return slices.Contains(strings.Fields(r.Typed), w.text) }

// isBesideTrouble reports whether a word says more than that trouble is asked about.
func (r *reader) isBesideTrouble(w word) bool {
	return w.role == free && !r.isTypedName(w) && !isInflected(w.low, grammarVocabulary) && !hasCue(w.low, slices.Concat(troubleCues, groupCues))
}

// isUnread reports whether a word is unknown, or asks for an action: "restart orders", not "since the restart" or
// "restart burst".
func (r *reader) isUnread(i int) bool {
	w := r.words[i]
	if slices.Contains(actions, w.low) {
		isNoun := slices.Contains(articles, r.at(i-1).low) || r.at(i+1).low == "burst"
		return !isNoun && !strings.HasPrefix(r.said(), "did ")
	}
	return !isCommon(w.low) && !w.isDistinctive() && !r.isPredicate(i) && digits(w.low) == ""
}

// isPredicate reports whether an unknown word says how something is: "kafka is kaput".
func (r *reader) isPredicate(i int) bool {
	return !isCommon(r.words[i].low) && slices.Contains(copulas, r.at(i-1).low) && !r.opensClause(i-1)
}
