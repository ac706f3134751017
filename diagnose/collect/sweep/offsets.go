package sweep

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// groupOffsets is how far a coordinator says that a group has read. kadm's answers and raw ones are both brought
// into this form.
type groupOffsets struct {
	err error

	commits []Commit
	// hidden counts the partitions that came with an error, or without their topic's name.
	hidden int

	// isShare says that the answer is about a share group, which has shares in place of commits.
	isShare bool
	shares  []shareOffset
}

// shareOffset is where a share group stands in one partition.
type shareOffset struct {
	start, lag int64
	err        error
}

// addCommit takes one partition's answer. An offset below 0 means that nothing is committed.
func (o *groupOffsets) addCommit(partition diagnose.TopicPartition, offset int64, err error) {
	switch {
	case err != nil || partition.Topic == "":
		o.hidden++
	case offset >= 0:
		o.commits = append(o.commits, Commit{TopicPartition: partition, Offset: offset})
	}
}

func (g *Group) takeOffsets(o groupOffsets, at time.Time) {
	source := SrcLag
	if o.isShare {
		source = srcShareLag
	}

	if o.err != nil {
		g.LagReading = g.goneOr(o.err, at)
		g.LagReading.Source = source
		return
	}

	g.LagReading = readkafka.ReadingOK(source, at)
	if o.isShare {
		g.takeShareLag(o.shares)
		return
	}

	g.Lag.Hidden += o.hidden
	g.Commits = o.commits
	slices.SortFunc(g.Commits, func(a, b Commit) int { return cluster.ComparePartitions(a.TopicPartition, b.TopicPartition) })
}

// takeShareLag takes the broker's own count: records between the group's first offset and the
// end may be done already, so the ends of the logs would say too much.
func (g *Group) takeShareLag(partitions []shareOffset) {
	for _, p := range partitions {
		// Measured on 4.4.0: a partition that the group has not begun has neither.
		if p.err != nil || p.start < 0 || p.lag < 0 {
			g.Lag.Hidden++
			continue
		}

		g.Lag.Total += p.lag
		g.Lag.CommittedTotal += p.start
		g.Lag.EndTotal += p.start + p.lag
	}

	if g.Lag.Hidden > 0 && g.Lag.Total == 0 { // none seen is not none
		g.LagReading.Status = diagnose.StatusUnsupported
		g.LagReading.Error = "the broker does not give the lag of every partition"
	}
}
