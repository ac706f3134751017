package changelog

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// outsideCauses has the troubles that few changes can cause, with the aspects of those changes. A change of a group
// itself, such as a deploy, can cause any trouble of that group.
var outsideCauses = map[diagnose.Class][]diagnose.Aspect{
	diagnose.DuplicateStaticID: nil,
	diagnose.RemovedByAdmin:    nil,
	diagnose.RollingDeploy:     nil,
	diagnose.StrayCommits:      nil,
	diagnose.UnownedPartition:  {diagnose.AspectTopics, diagnose.AspectACLs},
	diagnose.ShareLockShort:    {diagnose.AspectBrokerSettings, diagnose.AspectQuotas, diagnose.AspectRecordSizes},
	diagnose.HotPartition:      {diagnose.AspectTopics, diagnose.AspectQuotas, diagnose.AspectRecordSizes},
	diagnose.TopicMissing:      {diagnose.AspectTopics, diagnose.AspectACLs, diagnose.AspectBrokerSettings},
	diagnose.LoginFailed:       {diagnose.AspectBrokers, diagnose.AspectStarts, diagnose.AspectBrokerSettings},
	diagnose.AccessDenied:      {diagnose.AspectBrokers, diagnose.AspectStarts, diagnose.AspectBrokerSettings, diagnose.AspectACLs, diagnose.AspectTopics},
}

// canCause reports whether there is any way from a change to a finding's trouble, however near in time the two are.
func canCause(change diagnose.Change, finding diagnose.Finding) bool {
	isFullCache := finding.Class.Is(diagnose.FullCache)
	aspects, hasFewCauses := outsideCauses[finding.Class]
	isAutoscaled := eviction.ReadPattern(finding) == diagnose.PatternSwings

	switch {
	case hasFewCauses && change.Of.Kind != diagnose.EntityGroup && !slices.Contains(aspects, change.Aspect):
		return false

	case isAutoscaled && (change.Kind == diagnose.ChangeMembers || isNewcomers(change)):
		// The pods that an autoscaler adds are the trouble itself, and no release to roll back.
		return false

	case change.Aspect == diagnose.AspectACLs:
		return finding.Class != diagnose.ThrottledClient

	case change.Aspect == diagnose.AspectRates:
		// Writes rise and fall all day. Where they are why a group falls behind, its finding says so.
		return false

	case change.Aspect == diagnose.AspectBrokerSettings && strings.Contains(change.Key, "fetch.session"):
		isUnexplained := !finding.Class.Decides() && !isOfGroup(finding)
		return !hasRisen(change) && (isFullCache || finding.Class == diagnose.SessionsDisabled || isUnexplained)

	case change.Aspect == diagnose.AspectBrokerSettings:
		return !isFullCache

	case isReturnOfBroker(change):
		// A restart empties the broker's cache. It ends no consumer's process, and keeps none from calling poll().
		endsProcesses := finding.Class == diagnose.CrashLoop || finding.Class == diagnose.GroupWithoutMembers ||
			finding.Class.Is(diagnose.ProcessDied)
		isBusy := finding.Class.Trigger() == diagnose.PollInterval || finding.Class == diagnose.RebalanceTimeout

		return !isFullCache && !endsProcesses && !isBusy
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

// isHarmlessFirstStart reports whether a change brought the subject's first known consumers, and these worked for a
// while. They replaced no version, so their start only says how young the group is.
func isHarmlessFirstStart(change diagnose.Change, report diagnose.ChangeReport, finding diagnose.Finding) bool {
	if !isStart(change) || change.Of != report.Around.Subject {
		return false
	}

	_, isRelease := FindRelease(change, report)
	hadMembers := slices.ContainsFunc(report.List, func(other diagnose.Change) bool {
		return other.Kind == diagnose.ChangeMembers && other.Of == change.Of && other.To.Before(change.To)
	})

	_, neverCommitted := finding.Fact("started")
	hasWorked := !neverCommitted && report.Onset.Sub(change.End()) > firstStartLasts

	return hasWorked && !hadMembers && !isRelease
}

// isUsualRun reports whether a change is only a job's members coming or going. Each run may bring new hosts.
func isUsualRun(change diagnose.Change, report diagnose.ChangeReport) bool {
	return report.IsJob && (change.Kind == diagnose.ChangeMembers || isNewcomers(change))
}
