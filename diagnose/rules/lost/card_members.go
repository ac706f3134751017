package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// maxNamedPartitions and maxCitedMembers keep a sentence within a line.
	maxNamedPartitions = 2
	maxCitedMembers    = 12
)

// Scope returns the lost members, and the partitions that they held.
func (losses Losses) Scope() (scope diagnose.Scope) {
	isListed := map[diagnose.TopicPartition]bool{}

	for _, l := range losses {
		if l.shortName() != "" {
			scope.Members = append(scope.Members, diagnose.ScopeMember{ID: l.Member.ID, Name: l.shortName(), Host: l.Host()})
		}

		for _, partition := range l.Member.Partitions {
			if !isListed[partition] {
				isListed[partition] = true
				scope.Partitions = append(scope.Partitions, partition)
			}
		}
	}

	return scope
}

func (losses Losses) namePartitions() string {
	partitions := losses.Scope().Partitions
	if len(partitions) > maxNamedPartitions {
		return say.Count(len(partitions)) + " partitions"
	}

	var names []string
	for _, partition := range partitions {
		names = append(names, partition.Name())
	}

	return say.List(names)
}

// Count words the number of lost consumers, such as "a consumer".
func (losses Losses) Count() string {
	n := len(losses.Consumers())

	switch {
	case losses[0].group.History.RecordsCut:
		return "at least " + say.Plural(n, "consumer", "consumers")
	case losses[0].logsAsWorker():
		return say.Fitting(n, "a Connect worker", say.Count(n)+" Connect workers")
	default:
		return say.Fitting(n, "a consumer", say.Count(n)+" consumers")
	}
}

// CountBack counts the members that have joined again.
func (losses Losses) CountBack() int {
	return len(losses.keep(func(l *Loss) bool { return l.IsBack() }))
}

func (losses Losses) listMemberLines() (lines []diagnose.MemberLine) {
	for _, l := range losses[:min(len(losses), diagnose.MaxMembers)] {
		away := l.Back.At.Sub(l.Out.To)
		state := cmp.Or(when(l.isFromLogOnly(), "dropped out"), when(!l.isInGroupAgain(), "still gone"), when(!l.IsBack(), "replaced"),
			when(away >= time.Second, "back after "+say.Ago(away)), "back")

		lines = append(lines, diagnose.MemberLine{Consumer: l.distinctName(), Host: l.Host(), State: state})
	}

	return lines
}

// findLaterAbsence returns the next loss of a consumer that came back, if it has been evicted for good since.
func (l *Loss) findLaterAbsence() *Loss {
	if next := l.next; next != nil && l.IsBack() && !next.IsBack() && !next.hasSuccessor() && !next.Is(diagnose.RollingDeploy) && !next.isPending {
		return next
	}

	return nil
}

// findLaterDeploy returns the last member that closed normally after this one, which may have brought a fix.
func (l *Loss) findLaterDeploy() *Loss {
	if closed := l.group.Losses.Of(diagnose.RollingDeploy); len(closed) > 0 && closed.Last().Out.To.After(l.Out.To) {
		return closed.Last()
	}

	return nil
}

func (l *Loss) endedInDeploy() bool {
	deploy := l.findLaterDeploy()
	return deploy != nil && deploy == l.group.Losses.Last()
}

// findLaterRestart returns when the group was restarted after its last eviction, or zero.
func (l *Loss) findLaterRestart() time.Time {
	if l.endedInDeploy() {
		return l.findLaterDeploy().Out.To
	}

	if evictions := l.group.evictions; evictions.Restart.At.After(timeline.Later(l.Out.To, evictions.Last)) {
		return evictions.Restart.At
	}

	return time.Time{}
}

func (losses Losses) wentLast() bool {
	all := losses[0].group.Losses
	return len(all) == 0 || losses.Any(func(l *Loss) bool { return all.Last().Out.To.Sub(l.Out.To) <= sameMoment })
}

// emptiedGroup reports whether the group has no members now, and these were the last to go.
func (losses Losses) emptiedGroup() bool {
	return losses[0].group.CountMembers() == 0 && losses.CountBack() < len(losses) && !losses[0].endedInDeploy() && losses.wentLast()
}

// isMissing reports whether the member was evicted, and the group has been smaller since.
func (l *Loss) isMissing() bool {
	if l.IsBack() || l.hasSuccessor() || !l.isListed() || l.Is(diagnose.RollingDeploy) {
		return false
	}

	return len(l.group.Present().IDs) < len(l.group.Listings[l.last].IDs) && !l.IsHarmless()
}

func (g *Group) countMissing() int {
	missing, before := g.Losses.keep((*Loss).isMissing), 0
	for _, l := range missing {
		before = max(before, len(g.Listings[l.last].IDs))
	}

	return min(len(missing), max(0, before-g.CountMembers()))
}

// nameReturn says "rejoined" only of the same process. A restarted one has the same client id and host.
func (l *Loss) nameReturn() string {
	isSame := l.keptID() || (!l.KIP848 && l.isBackOnItsHost() && !l.ended() && (l.UsedOldID == yes || l.rejoinedOnExpiry()))
	return cmp.Or(when(isSame, "rejoined"), "returned")
}

// DescribeWhereabouts says whether the lost members are back, and who reads their partitions. who names a single one.
func (losses Losses) DescribeWhereabouts(who string) string {
	l, g := losses[0], losses[0].group
	total, away := len(losses), len(losses)-losses.CountBack()

	opening := say.Upper(cmp.Or(
		when(total == 1 && away == 0, who+" "+l.nameReturn()+" at "+say.Clock(l.Back.At)),
		when(total == 1, who+" has been gone since "+say.Clock(l.Out.To)),
		when(away == 0, say.Fitting(total-1, "both consumers", "all of the consumers")+" are back"),
		when(away == total, say.Fitting(total-1, "neither consumer", "none of the consumers")+" is back"),
		say.Count(away)+" of the "+say.Count(total)+" consumers"+say.Fitting(away, " isn't", " aren't")+" back"))

	switch members := g.CountMembers(); {
	case total == 1 && l.findLaterAbsence() != nil:
		return opening + ", but has been gone again since " + say.Clock(l.next.Out.To) + "."
	case away == 0 && g.countMissing() > 0:
		return say.Fitting(total, opening, "The lost consumers came back") + ", but " + say.Plural(g.countMissing(), "consumer is", "consumers are") + " missing now."
	case away == 0 && members == 0:
		return say.Fitting(total, opening, "The lost consumers came back") + ", but the group has no members now."
	case away == 0, members < 0:
		return opening + "."
	case members > 0 && losses.All((*Loss).isInGroupAgain):
		return say.Fitting(total, "A new process has replaced the consumer.", "New processes have replaced the consumers.")
	case members > 0:
		return opening + losses.describeOthers() + "."
	case l.endedInDeploy():
		return opening + "; the others were closed later, as in a deploy."
	case !losses.wentLast():
		return opening + "; the others were lost later."
	case g.LagReading.Status == diagnose.StatusEmpty:
		return "The group has no members now. It has committed no offset, so its lag is unknown."
	default:
		return "The group has no members now." + health.DescribeBriefLife(g.cluster.Facts, g.Group)
	}
}

// describeOthers ends a sentence on members that aren't back, in a group that has others.
func (losses Losses) describeOthers() string {
	l, g := losses[0], losses[0].group
	members, its := g.CountMembers(), say.Fitting(len(losses), "its", "their")

	hasSurvivors := !l.isListed() || g.compare(l.last, len(g.Listings)-1).stayed > 0
	isUnowned := func(partition diagnose.PartitionProgress) bool { return partition.Owner == "" }
	isOld := func(partition timeline.Partition) bool { // it shows a delay minutes before the group counts as behind
		return partition.Lag > 0 && !partition.Arrived.IsZero() && g.now().Sub(partition.Arrived) > firstCommitDelay
	}

	switch {
	case g.KeepsUp() && !hasSurvivors:
		return "; " + say.Fitting(members, "a new consumer has", "new consumers have") + " taken over"
	case g.KeepsUp() && !slices.ContainsFunc(g.Timeline.Partitions, isOld):
		return "; the others keep up"
	case g.hasStoppedAsWhole():
		return ""
	case g.Timeline.Rebalancing:
		return "; the rebalance isn't complete yet"
	case !hasSurvivors:
		return "; the group has " + say.Plural(members, "consumer", "consumers") + " now"
	case slices.ContainsFunc(g.listProgress(losses.Scope().Partitions), isUnowned):
		return "; nobody has " + its + " partitions"
	default:
		return "; the others have " + its + " partitions"
	}
}
