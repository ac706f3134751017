// Package glob matches the names of groups and topics against patterns with * and ?.
package glob

import (
	"path"
	"slices"
	"strings"
)

// hideSlashes keeps path.Match from stopping at a slash, which means nothing in a group id.
func hideSlashes(s string) string { return strings.ReplaceAll(s, "/", "\x00") }

// Match reports whether a pattern fits a whole name. A malformed one fits none.
func Match(pattern, name string) bool {
	fits, _ := path.Match(hideSlashes(pattern), hideSlashes(name))
	return fits
}

// MatchAny reports whether one of the patterns fits a name.
func MatchAny(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return Match(p, name) })
}

// IsValid reports whether a pattern is well formed.
func IsValid(pattern string) bool {
	_, err := path.Match(pattern, "")
	return pattern != "" && err == nil
}
