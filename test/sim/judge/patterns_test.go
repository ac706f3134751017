package judge

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestARewordedSentenceLeavesItsPatternUnmatched(t *testing.T) {
	isAboutQuiet := func(pattern string) bool { return strings.Contains(pattern, "I have seen no|No) eviction") }

	for line, isUnmatched := range map[string]bool{
		"It is back. I have seen no eviction since 01:05 UTC.": false,
		"It is back. Nobody was evicted after 01:05 UTC.":      true,
	} {
		unmatched := ListUnmatchedPatterns([]Message{{Lines: []string{line}}})
		if slices.ContainsFunc(unmatched, isAboutQuiet) != isUnmatched {
			t.Errorf("after %q, the pattern is unmatched: %t", line, !isUnmatched)
		}
	}
}

func TestNoPatternEscapesTheList(t *testing.T) {
	files, _ := filepath.Glob("*.go")

	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		isExempt := file == "patterns.go" || strings.HasSuffix(file, "_test.go")
		if !isExempt && strings.Contains(string(source), "regexp.MustCompile") {
			t.Errorf("%s compiles a pattern itself: use newPattern", file)
		}
	}
}
