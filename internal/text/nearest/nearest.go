// Package nearest finds what a mistyped word was probably meant to be. Configuration
// keys, flags, classes, clusters, groups and topics share it.
package nearest

import (
	"fmt"
	"strings"
)

// DidYouMean ends a message about a wrong word with the right one; it is empty where
// none is near.
func DidYouMean(word string, candidates []string) string {
	if near := Word(strings.ToLower(word), candidates); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
}

// Word returns the candidate that a mistyped word was probably meant to be,
// or nothing when none is near.
func Word(word string, candidates []string) string {
	best := ""
	score := 6
	for _, c := range candidates {
		far := Distance(c, word)

		// Twice the distance, plus one for another length: "lisen" is "listen", not "list".
		if s := 2*far + min(1, max(len(c)-len(word), len(word)-len(c))); far <= 2 && s < score {
			best = c
			score = s
		}
	}

	return best
}

// Distance is the number of characters that have to be changed, added, left out or
// swapped with their neighbour to make one word of the other.
func Distance(a, b string) int {
	before := make([]int, len(b)+1)
	last := make([]int, len(b)+1)
	row := make([]int, len(b)+1)

	for j := range last {
		last[j] = j
	}

	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := last[j-1]
			if a[i-1] != b[j-1] {
				cost++
			}

			row[j] = min(last[j]+1, row[j-1]+1, cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
		}

		before, last, row = last, row, before
	}

	return last[len(b)]
}
