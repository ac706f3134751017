package say

import (
	"fmt"
	"strings"

	"github.com/hbollon/go-edlib"
)

// This file finds what a mistyped word was probably meant to be. Configuration
// keys, flags, classes, clusters, groups and topics share it.

// DidYouMean ends a message about a wrong word with the right one; it is empty where
// none is near.
func DidYouMean(word string, candidates []string) string {
	if near := NearestWord(strings.ToLower(word), candidates); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
}

// NearestWord returns the candidate that a mistyped word was probably meant to be,
// or nothing when none is near.
func NearestWord(word string, candidates []string) string {
	best := ""
	score := 6
	for _, c := range candidates {
		far := EditDistance(c, word)

		// Twice the distance, plus one for another length: "lisen" is "listen", not "list".
		if s := 2*far + min(1, max(len(c)-len(word), len(word)-len(c))); far <= 2 && s < score {
			best = c
			score = s
		}
	}

	return best
}

// EditDistance is the number of characters that have to be changed, added, left out or
// swapped with their neighbour to make one word of the other.
func EditDistance(a, b string) int { return edlib.OSADamerauLevenshteinDistance(a, b) }
