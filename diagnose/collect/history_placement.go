package collect

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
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

// withoutProof is the log of a group that has offsets, where it shows neither a commit nor that
// there was none. Like a hidden topic it covers no span, so that nothing is dated by it.
func (l groupLog) withoutProof() groupLog {
	l.since, l.CompleteFrom = time.Time{}, time.Time{}
	if l.Status == diagnose.StatusEmpty {
		l.Error = "the group has offsets, and I found no record of them: this cluster may keep them elsewhere"
	}
	return l
}
