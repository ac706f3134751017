package intent

import (
	"slices"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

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

var listKnownWords = sync.OnceValue(question.ListWords)

// mendTypos returns the words with each that nothing has placed replaced by a known one that is one typo away, and the
// first word that it replaced.
func (r *reader) mendTypos() (words []word, first string) {
	words = slices.Clone(r.words)

	for i, w := range words {
		words[i].role = free
		isLooseName := w.role == nameWord && r.Loose
		if (w.role != free && !isLooseName) || len(w.low) < 3 || w.isDistinctive() || isCommon(w.low) || question.IsInPhrase(w.low) {
			continue
		}

		near := slices.DeleteFunc(slices.Clone(listKnownWords()), func(known string) bool {
			return known[0] != w.low[0] || say.EditDistance(known, w.low) != 1
		})
		if len(near) == 0 {
			continue
		}

		right := slices.MaxFunc(near, func(a, b string) int { return rateTypo(w.low, a) - rateTypo(w.low, b) })
		words[i].text, words[i].low, words[i].spelling = right, right, spell(right)

		if first == "" {
			first = w.text
		}
	}

	return words, first
}

// rateTypo is highest for swapped letters, then for a missing one.
func rateTypo(typed, known string) int {
	sortLetters := func(text string) []string { return slices.Sorted(slices.Values(strings.Split(text, ""))) }
	if slices.Equal(sortLetters(typed), sortLetters(known)) {
		return 2
	}

	return len(known) - len(typed)
}
