package rules

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// partitionLines are the lines that an answer shows of a group, and the counts of its other partitions.
type partitionLines struct {
	shown                 []diagnose.PartitionLine
	more, moreStandingOut int
}

// cutPartitionLines keeps the first lines of the question's group, and counts the partitions that have none then.
func cutPartitionLines(f *facts.Facts, lines []diagnose.PartitionLine) partitionLines {
	if len(lines) == 0 {
		return partitionLines{}
	}

	past := timeline.Of(f, f.Group(f.Evidence.Target.Group))
	shown := slices.Clone(lines[:min(len(lines), diagnose.MaxProgress)])
	cut := partitionLines{shown: shown, more: past.CountPartitions() - len(shown)}

	unshown := map[string]int{}
	for _, partition := range past.Partitions {
		unshown[partition.Name()] = partition.CountAlike()
	}

	for _, line := range shown {
		unshown[line.Partition]--
	}

	for _, line := range lines {
		if line.StandsOut {
			cut.moreStandingOut += unshown[line.Partition]
		}
	}

	return cut
}

// addCutPartitions adds a blind spot if a group's partitions were summed up so roughly that a cause may hide in them.
func addCutPartitions(spots []diagnose.BlindSpot, f *facts.Facts, found []diagnose.Finding) []diagnose.BlindSpot {
	for _, group := range f.GroupsAsked() {
		past := timeline.Of(f, group)
		if rest := past.SumUnrepresented(); !rest.Mixed && rest.Partitions <= 0 {
			continue
		}

		open := []diagnose.Class{diagnose.HotPartition, diagnose.OffsetOutOfRange, diagnose.RecordsExpiring}
		open = slices.DeleteFunc(open, func(class diagnose.Class) bool { return isFound(found, class, facts.OfGroup(group.ID)) })

		reading := diagnose.Reading{
			Status: diagnose.StatusPartial,
			Error: fmt.Sprintf("%s of the %s partitions of group %s are only summed up, so counts may be off and commands leave them out",
				say.Count(group.Progress.Rest.Partitions), say.Count(past.CountPartitions()), group.ID),
		}

		spots = addBlindSpot(spots, diagnose.NeedLag, reading, open)
	}

	return spots
}
