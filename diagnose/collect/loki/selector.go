package loki

import (
	"regexp"
	"strconv"
)

// Parts of LogQL.
const (
	stringLiteral  = `(?:"(?:[^"\\]|\\.)*"|` + "`[^`]*`)"
	streamSelector = `^\s*\{(?:` + stringLiteral + "|[^\"`}])*" + `\}`
	// originFilter chooses a namespace, pod or container. After the selector, it also finds structured metadata.
	originFilter = `\|\s*(?:k8s_)?(?:namespace|pod|container)(?:_name)?\s*(?:=|!=|=~|!~)\s*` + stringLiteral
)

var (
	// wholeLogQuery matches a query that only chooses logs, and leaves out none of their lines.
	wholeLogQuery = regexp.MustCompile(streamSelector + `(?:\s*` + originFilter + `)*\s*$`)

	leadingSelector = regexp.MustCompile(streamSelector)
	labelMatcher    = regexp.MustCompile(`(\w+)\s*(=|!=|=~|!~)\s*(` + stringLiteral + `)`)
)

// listRequiredLabels returns the labels without which a query's selector matches no stream.
func listRequiredLabels(query string) (labels []string) {
	for _, matcher := range labelMatcher.FindAllStringSubmatch(leadingSelector.FindString(query), -1) {
		label, operator := matcher[1], matcher[2]
		value, _ := strconv.Unquote(matcher[3]) // Loki refuses a query with a broken string or pattern

		// Loki takes a missing label for an empty one.
		matchesEmpty, _ := regexp.MatchString("^(?:"+value+")$", "")
		needsValue := (operator == "=" && value != "") || (operator == "=~" && !matchesEmpty)

		if needsValue {
			labels = append(labels, label)
		}
	}

	return labels
}
