package offsetstopic

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
)

// placementWitnesses is how many groups must lie where the hash puts them to show that the
// cluster uses it.
const placementWitnesses = 3

// wouldShowCommits says that a group of which no commit was read has made none in that span.
// Else its commits may be in another partition, or in a form that isn't decoded.
func (c *cursor) wouldShowCommits(group string) bool {
	if c.d.Stats().Malformed > 0 {
		return false
	}
	if c.d.Has(group) {
		return true
	}
	if c.atStart { // compaction keeps each partition's last commit
		return false
	}

	others := c.d.Groups()
	return len(others) >= placementWitnesses && !slices.ContainsFunc(others, func(id string) bool {
		partition, _, _ := cluster.FindOffsetsPartition(c.r.topo, id)
		return partition != c.partition
	})
}
