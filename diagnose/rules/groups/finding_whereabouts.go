package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// describeWhereabouts returns the card's sentence on whether the lost members are back, and which consumers read their
// partitions now. The parameter who is what the sentence calls a single lost member, such as "the consumer".
func (s *groupHistory) describeWhereabouts(lost lossScope, who string) string {
	opening := say.Upper(lost.describeReturn(who))
	areAllBack := lost.countRejoined() == len(lost)
	laterAbsence := lost[0].findLaterAbsence()

	switch {
	case len(lost) == 1 && laterAbsence != nil:
		return opening + ", but has been gone again since " + say.Clock(laterAbsence.droppedBy) + "."
	case areAllBack && s.countMissing() > 0:
		missing := say.Plural(s.countMissing(), "consumer is", "consumers are")

		return say.Fitting(len(lost), opening, "The lost consumers came back") + ", but " + missing + " missing now."
	case areAllBack:
		return opening + "."
	case s.countMembers() == 0:
		return s.describeEmptyGroup(lost, opening)
	case s.countMembers() > 0:
		return s.describeRemainingMembers(lost, opening)
	default: // the members are not known
		return opening + "."
	}
}

// describeEmptyGroup returns the card's sentence on the present state of a group without members. If other members went
// after the lost ones, it says so, and begins with opening, which says since when the lost members are gone. Otherwise
// it says that the group has no members now.
func (s *groupHistory) describeEmptyGroup(lost lossScope, opening string) string {
	switch {
	case lost[0].endedInDeploy():
		return opening + "; the others were closed later, as in a deploy."
	case !lost.wentLast():
		return opening + "; the others were lost later."
	case s.group.LagReading.Status == diagnose.StatusEmpty:
		return "The group has no members now. It has committed no offset, so its lag is unknown."
	}

	return "The group has no members now." + health.DescribeBriefLife(s.facts.Facts, s.group)
}

// describeRemainingMembers returns the card's sentence on who reads the lost members' partitions, in a group that still
// has members. opening is its first half, which says that the lost members aren't back. The second half is, for
// example, "the others keep up".
func (s *groupHistory) describeRemainingMembers(lost lossScope, opening string) string {
	members := s.countMembers()
	leftGap := func(l *loss) bool { return l.rejoin == nil && !l.wasReplaced() }
	hasSurvivors := lost[0].hasSurvivors()
	readsOn := s.hasOnlyLostMembers()

	switch {
	case !slices.ContainsFunc(lost, leftGap):
		return say.Fitting(len(lost), "A new process has replaced the consumer.", "New processes have replaced the consumers.")
	case readsOn && !hasSurvivors:
		return opening + "; " + say.Fitting(members, "a new consumer has", "new consumers have") + " taken over."
	case readsOn && !s.hasOldRecords():
		return opening + "; the others keep up."
	case s.hasStoppedAsWhole():
		return opening + "."
	case s.isRebalancing():
		return opening + "; the rebalance isn't complete yet."
	case !hasSurvivors:
		return opening + "; the group has " + say.Plural(members, "consumer", "consumers") + " now."
	case s.hasUnassignedPartition(lost):
		return opening + "; nobody has " + say.Fitting(len(lost), "its", "their") + " partitions."
	default:
		return opening + "; the others have " + say.Fitting(len(lost), "its", "their") + " partitions."
	}
}

// hasUnassignedPartition reports whether a partition of the lost members has no consumer now, as happens when no other
// member subscribes to its topic.
func (s *groupHistory) hasUnassignedPartition(lost lossScope) bool {
	held := lost.toScope().Partitions

	return slices.ContainsFunc(s.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		return p.Owner == "" && slices.Contains(held, p.TopicPartition)
	})
}

// describeReturn returns the card's words on whether the lost members have rejoined their group, such as "neither
// consumer is back". If only one member was lost, the words give the time of its return or its drop, and call the
// member by the parameter who, such as "the consumer".
func (lost lossScope) describeReturn(who string) string {
	total := len(lost)
	away := total - lost.countRejoined()

	switch {
	case total == 1 && away == 0:
		return who + " " + lost[0].nameReturn() + " at " + say.Clock(lost[0].rejoin.at)
	case total == 1:
		return who + " has been gone since " + say.Clock(lost[0].droppedBy)
	case away == 0:
		return say.Fitting(total-1, "both consumers", "all of the consumers") + " are back"
	case away == total:
		return say.Fitting(total-1, "neither consumer", "none of the consumers") + " is back"
	}

	return say.Count(away) + " of the " + say.Count(total) + " consumers" + say.Fitting(away, " isn't", " aren't") + " back"
}

// nameReturn returns "rejoined" if the same process is known to have come back, and otherwise "returned". A restarted
// process has the same client id and host, so those don't show which it was. l.rejoin must not be nil.
func (l *loss) nameReturn() string {
	if l.rejoin.sameID {
		return "rejoined"
	}

	processEnded := l.pod.ended == diagnose.Yes ||
		l.decision.is(diagnose.ProcessGone) ||
		l.decision.is(diagnose.ProcessReplaced)
	wouldHaveKeptID := l.protocol() == "consumer"

	switch {
	case l.rejoin.elsewhere, processEnded, wouldHaveKeptID:
		return "returned"
	case l.usedOldID(), l.rejoinedOnExpiry():
		return "rejoined"
	default:
		return "returned"
	}
}

// hasOnlyLostMembers reports whether the loss of members is the group's only trouble, which means that the group has
// neither stalled nor fallen behind. It is false if the group's offsets or lag weren't read.
func (s *groupHistory) hasOnlyLostMembers() bool {
	groupHealth := s.facts.HealthOf(facts.OfGroup(s.group.ID))
	if !s.group.Progress.Usable() || groupHealth.State == diagnose.HealthUnknown {
		return false
	}

	showsOtherTrouble := func(sign diagnose.Sign) bool {
		return sign.Kind != diagnose.SignMembersLost && (sign.Kind != diagnose.SignChurn || sign.Records > 0)
	}
	_, isLagKnown := timeline.Of(s.facts, s.group).CountLag()

	return isLagKnown && !slices.ContainsFunc(groupHealth.Signs, showsOtherTrouble)
}

// hasOldRecords reports whether a record has been waiting unread for longer than a new owner needs for its first
// commit. This shows a delay minutes before package health would report the group as behind.
func (s *groupHistory) hasOldRecords() bool {
	return slices.ContainsFunc(timeline.Of(s.facts, s.group).Partitions, func(p timeline.Partition) bool {
		return p.Lag > 0 && !p.Arrived.IsZero() && s.facts.At().Sub(p.Arrived) > firstCommitDelay
	})
}
