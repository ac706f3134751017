package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An eviction stays in the window for minutes after its fix. Steps must not advise that fix again.

func (l *loss) findRaisedPollLimit() time.Duration {
	return l.findRaisedTimeout(func(member diagnose.RecordMember) int32 { return member.RebalanceTimeoutMS })
}

func (l *loss) findRaisedSession() time.Duration {
	return l.findRaisedTimeout(func(member diagnose.RecordMember) int32 { return member.SessionTimeoutMS })
}

// findRaisedTimeout detects that somebody has raised a timeout since this loss. It returns the shortest value among the
// present members if that is longer than the lost member's was, and otherwise 0. readMS reads the timeout in question
// from a member, such as its session timeout.
func (l *loss) findRaisedTimeout(readMS func(diagnose.RecordMember) int32) time.Duration {
	if readMS(l.member) <= 0 {
		return 0
	}

	record, found := diagnose.LastRecord(l.history.group)
	if !found || len(record.Members) == 0 {
		return 0
	}

	shortest := readMS(record.Members[0])
	for _, member := range record.Members {
		shortest = min(shortest, readMS(member))
	}

	// If no member is new, nothing was raised: the remaining members may always have had a longer timeout.
	isNew := func(member diagnose.RecordMember) bool {
		return l.lastListing >= 0 && !slices.Contains(l.history.listings[l.lastListing].IDs, member.ID)
	}

	hasChanged := l.isBackInGroup() || slices.ContainsFunc(record.Members, isNew)
	if !hasChanged || shortest <= readMS(l.member) {
		return 0
	}

	return millis(shortest)
}
