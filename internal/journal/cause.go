package journal

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// canCause reports whether there is any way from a change to a finding's trouble, however near in time the two are.
func canCause(change diagnose.Change, finding diagnose.Finding) bool {
	isFullCache := finding.Class.Is(diagnose.FullCache)

	switch {
	case change.Aspect == diagnose.AspectRates:
		// Writes rise and fall all day. Where they are why a group falls behind, its finding says so.
		return false

	case change.Aspect == diagnose.AspectBrokerSettings && strings.Contains(change.Key, "fetch.session"):
		isUnexplained := !finding.Class.Decides() && !isOfGroup(finding)
		return !hasRisen(change) && (isFullCache || finding.Class == diagnose.SessionsDisabled || isUnexplained)

	case change.Aspect == diagnose.AspectBrokerSettings:
		return !isFullCache

	case isReturnOfBroker(change):
		// A restart empties the broker's cache, and ends no consumer's process.
		endsProcesses := finding.Class == diagnose.CrashLoop || finding.Class == diagnose.GroupWithoutMembers ||
			finding.Class.Is(diagnose.ProcessDied)
		return !isFullCache && !endsProcesses
	}

	return true
}

// isJob reports whether a group that has started among some changes pauses between its runs.
func isJob(evidence *diagnose.Evidence, group *diagnose.Group, changes []diagnose.Change) bool {
	hasStarted := slices.ContainsFunc(changes, func(c diagnose.Change) bool { return c.Of == Group(group.ID) && isStart(c) })

	return hasStarted && timeline.Build(group, evidence.At).FindRole(timeline.FindUnread(evidence, group.ID)).IsJob()
}

func isStart(change diagnose.Change) bool {
	return change.Kind == diagnose.ChangeMembers && change.Before == "0"
}

// isUsualRun reports whether a change is only a job's members coming or going. Each run may bring new hosts.
func isUsualRun(change diagnose.Change, report diagnose.ChangeReport) bool {
	return report.IsJob && (change.Kind == diagnose.ChangeMembers || isNewcomers(change))
}
