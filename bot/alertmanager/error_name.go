package alertmanager

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// findErrorName returns the error that annotations name, or "" without one. The summary goes first, because a
// description may also name the errors that its alert is not about. Of two in one text, that about fetch sessions wins:
// it only adds the caches to what is read.
func findErrorName(annotations map[string]string) diagnose.ErrorName {
	names := []diagnose.ErrorName{
		diagnose.FetchSessionIDNotFound,
		diagnose.InvalidFetchSessionEpoch,
		diagnose.UnknownMemberID,
	}
	keys := append([]string{"summary", "message", "description"}, slices.Sorted(maps.Keys(annotations))...)

	for _, key := range keys {
		for _, name := range names {
			if strings.Contains(annotations[key], string(name)) {
				return name
			}
		}
	}

	return ""
}
