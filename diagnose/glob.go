package diagnose

import (
	"path"
	"slices"
	"strings"
)

// hideSlashes keeps path.Match from stopping at a slash, which means nothing in a group id.
func hideSlashes(s string) string { return strings.ReplaceAll(s, "/", "\x00") }

// MatchGlob reports whether a pattern fits a whole name. A malformed one fits none.
func MatchGlob(pattern, name string) bool {
	fits, _ := path.Match(hideSlashes(pattern), hideSlashes(name))
	return fits
}

// MatchAnyGlob reports whether one of the patterns fits a name.
func MatchAnyGlob(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return MatchGlob(p, name) })
}

// IsValidGlob reports whether a pattern is well formed.
func IsValidGlob(pattern string) bool {
	_, err := path.Match(pattern, "")
	return pattern != "" && err == nil
}
