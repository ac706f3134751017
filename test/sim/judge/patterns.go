package judge

import (
	"regexp"
	"slices"
	"strings"
)

// The judge knows the bot's sentences by patterns. If a sentence is reworded, its pattern matches nothing, and the judge
// would stop checking it without a word. So every pattern is listed here, and held against what the bot writes.

// patterns has all that [newPattern] has compiled. It is complete once the package is initialised.
var patterns []*regexp.Regexp

// newPattern compiles a pattern for words that the bot writes. Call it only for a variable of the package.
func newPattern(source string) *regexp.Regexp {
	pattern := regexp.MustCompile(source)
	patterns = append(patterns, pattern)

	return pattern
}

// newUnlistedPattern compiles a pattern that needs no match, such as one for words that the bot must never write.
func newUnlistedPattern(source string) *regexp.Regexp { return regexp.MustCompile(source) }

// ListUnmatchedPatterns returns the judge's patterns that match none of the messages.
func ListUnmatchedPatterns(messages []Message) (unmatched []string) {
	texts := listTexts(messages)

	for _, pattern := range patterns {
		if !slices.ContainsFunc(texts, pattern.MatchString) {
			unmatched = append(unmatched, pattern.String())
		}
	}

	return unmatched
}

// listTexts returns each sentence, each line and each postmortem once, since those are what patterns are tried on.
func listTexts(messages []Message) (texts []string) {
	for _, message := range messages {
		if message.IsPostmortem {
			texts = append(texts, strings.Join(message.Lines, "\n"))
		}

		for _, line := range message.Lines {
			texts = append(texts, line)
			texts = append(texts, sentenceEnd.Split(line, -1)...)
		}
	}

	slices.Sort(texts)
	return slices.Compact(texts)
}
