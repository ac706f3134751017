package config

import (
	"cmp"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"
)

// The functions here say why a pattern misses what it was written for, and what to write
// instead. They return "" for a sound one. Only a topic's name has a fixed alphabet, so of
// other names they say what a name would have to contain.

const topicLabel = "topic"

var (
	notInTopic = regexp.MustCompile(`[^A-Za-z0-9._-]`)
	// globEscape is an escaped sign or a class, which its author meant as it stands.
	globEscape = regexp.MustCompile(`\\[^\w.]|\[[^\]]*\]`)
	// regexpSign is what only a regular expression has. orders.* is a sound glob, for orders.eu.
	regexpSign = regexp.MustCompile(`^\^|\$$|\||\\[dws]|\\\.\.|\.\+|(?:^|[-_])\.\*|[*?]\+|[*?]\{\d|\(\?|\([^)]*[*?][^)]*\)|\)[*?+]`)
	braceList  = regexp.MustCompile(`\{[^{}]*,[^{}]*\}`)
)

// describeStray finds what was typed or pasted around a pattern.
func describeStray(pattern string) string {
	const quotes = "“”„‘’‚«»"
	invisible := strings.IndexFunc(pattern, func(r rune) bool {
		return (r != ' ' && unicode.IsSpace(r)) || unicode.IsControl(r) || unicode.Is(unicode.Cf, r)
	})

	switch {
	case strings.Trim(pattern, quotes) != pattern:
		return `has typographic quotes, which count as part of the name: type plain ones (")`
	case strings.Trim(pattern, `"'`) != pattern:
		return "has a quote at its start or end, which counts as part of the name: leave one pair around the value"
	case strings.TrimSpace(pattern) != pattern:
		return "has a space or line break at its start or end, which counts as part of the name: remove it"
	case invisible >= 0:
		return fmt.Sprintf("has an invisible character (%U), which counts as part of the name: retype it", []rune(pattern[invisible:])[0])
	case strings.ContainsAny(pattern, "‐‑–—"):
		return "has a typographic dash: type a plain one (-)"
	}

	return ""
}

// describeNeeded says that a pattern asks for a character that names don't have.
func describeNeeded(character, label, fix string) string {
	if label == topicLabel {
		return fmt.Sprintf("never matches, since no topic has %q in its name: %s", character, fix)
	}
	return fmt.Sprintf("matches only a name with %q in it: %s", character, fix)
}

// describeGlob judges a pattern with * and ?.
func describeGlob(pattern, label string) string {
	const oneEach = "write one entry for each pattern"
	plain := globEscape.ReplaceAllString(pattern, "?")
	literal := strings.NewReplacer("*", "", "?", "", `\`, "").Replace(plain)

	switch stray := describeStray(pattern); {
	case stray != "":
		return stray
	case regexpSign.MatchString(plain):
		return "looks like a regular expression, and is not read as one: write * for any text and ? for one character, and one entry for each alternative"
	case braceList.MatchString(plain):
		return describeNeeded("{", label, oneEach)
	case strings.Contains(plain, ","):
		return describeNeeded(",", label, oneEach)
	case label == topicLabel && notInTopic.MatchString(literal):
		return describeNeeded(notInTopic.FindString(literal), label, "a name has letters, digits and . _ - only; "+oneEach)
	}

	return ""
}

func describeStar(value, fix string) string {
	if strings.Contains(value, "*") {
		return "is compared letter by letter, so * is no wildcard: " + fix
	}
	return ""
}

// describeExact judges a value that has to be equal. fix says how to match several.
func describeExact(value, label, fix string) string {
	if why := cmp.Or(describeStray(value), describeStar(value, fix)); why != "" {
		return why
	}

	switch {
	case strings.Contains(value, ","):
		return describeNeeded(",", label, fix)
	case regexpSign.MatchString(value):
		return "is compared letter by letter, not as a regular expression: " + fix
	case label == topicLabel && notInTopic.MatchString(value):
		return describeNeeded(notInTopic.FindString(value), label, "a name has letters, digits and . _ - only")
	}

	return ""
}

var (
	// regexpEscape is an escaped sign or a class; a doubled backslash is left in.
	regexpEscape = regexp.MustCompile(`\\[^\\]|\[[^\]]*\]|\{\d+,\d*\}`)
	globStar     = regexp.MustCompile(`([A-Za-z_-])\*`)
	spacedBar    = regexp.MustCompile(` \||\| `)
	// listMember looks for one item in a label that is a list, as Consul's tags are.
	listMember = regexp.MustCompile(`^\(?\.\*,`)
)

// describeRegexp judges a regular expression. One that doesn't compile is an error elsewhere.
func describeRegexp(pattern, label string) string {
	re, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return ""
	}

	plain := regexpEscape.ReplaceAllString(strings.ReplaceAll(pattern, `\\`, "\x00"), ".")
	switch stray, star := describeStray(pattern), globStar.FindStringSubmatch(plain); {
	case stray != "":
		return stray
	case braceList.MatchString(plain):
		return describeNeeded("{", label, "write alternatives as (?:a|b)")
	case strings.Contains(plain, ",") && !listMember.MatchString(plain):
		return describeNeeded(",", label, "write alternatives as a|b")
	case spacedBar.MatchString(plain):
		return "has a space beside |, which counts as part of the name: remove it"
	case strings.Contains(plain, "\x00"):
		return describeNeeded(`\`, label, "write the backslash once")
	case star != nil:
		return fmt.Sprintf("is a regular expression, where * only repeats the %q before it: write .* for any text", star[1])
	case len(plain) > 2 && plain[0] == '/' && plain[len(plain)-1] == '/':
		return describeNeeded("/", label, "leave out the slashes around it")
	case label == topicLabel && findNonTopic(re) != "":
		return describeNeeded(findNonTopic(re), label, "a name has letters, digits and . _ - only")
	}

	return ""
}

// findNonTopic returns a character that every match has and no topic's name does, or "".
func findNonTopic(re *syntax.Regexp) (found string) {
	switch re.Op {
	case syntax.OpLiteral:
		return notInTopic.FindString(string(re.Rune))
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus:
		for _, sub := range re.Sub {
			found = cmp.Or(found, findNonTopic(sub))
		}
	default:
	}

	return found
}
