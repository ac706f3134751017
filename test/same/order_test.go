//go:build same

package same

import (
	"context"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

// The product leaves the order of some lists to a map, or to which broker answers first. These functions fix it.

func sortByJSON[T any](list []T) []T {
	return slices.SortedFunc(slices.Values(list), func(a, b T) int {
		return strings.Compare(formatLine(a), formatLine(b))
	})
}

func sortEvidence(evidence diagnose.Evidence) diagnose.Evidence {
	evidence.Basics.Disks = sortByJSON(evidence.Basics.Disks)
	return evidence
}

func readCoverage(watcher *watch.Watcher) diagnose.Coverage {
	seen := watcher.Coverage()
	seen.Groups.Unseen = sortByJSON(seen.Groups.Unseen)
	seen.Brokers.Unseen = sortByJSON(seen.Brokers.Unseen)
	return seen
}

func readNames(ctx context.Context, runner *collect.Runner) diagnose.Names {
	names := runner.Names(ctx)
	names.Groups = sortByJSON(names.Groups)
	return names
}
