package alertmanager

import (
	"maps"
	"regexp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var errorNames = regexp.MustCompile(
	string(diagnose.FetchSessionIDNotFound + "|" + diagnose.InvalidFetchSessionEpoch + "|" + diagnose.UnknownMemberID),
)

// findErrorName returns the first error that annotations name, "" without one. The summary goes first, because a
// description may also name the errors that its alert is not about.
func findErrorName(annotations map[string]string) diagnose.ErrorName {
	keys := append([]string{"summary", "message", "description"}, slices.Sorted(maps.Keys(annotations))...)
	for _, key := range keys {
		if name := errorNames.FindString(annotations[key]); name != "" {
			return diagnose.ErrorName(name)
		}
	}
	return ""
}
