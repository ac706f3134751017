package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// ReadPastLag works out a group's lag at a past moment, from the offsets that it had committed and the records'
// timestamps. The reading is partial at best, because one figure doesn't show whether the group kept up.
func (pr *Prober) ReadPastLag(
	ctx context.Context, topo *cluster.Topology, committed map[diagnose.TopicPartition]int64, at time.Time,
) (diagnose.LagPoint, diagnose.Reading) {
	parts := cluster.ByLeader(topo, slices.Collect(maps.Keys(committed)))

	// The end comes first: a record that is written meanwhile then has a mark.
	ends, _ := cluster.AskLeaders(ctx, parts, pr.client.AtTimestamp(readkafka.AtEnd), cluster.PickOffset)
	marks := pr.client.MarksAt(ctx, parts, at)
	starts, _ := cluster.AskLeaders(ctx, parts, pr.client.AtTimestamp(readkafka.AtStart), cluster.PickOffset)

	unknown := func(why string) (diagnose.LagPoint, diagnose.Reading) {
		return diagnose.LagPoint{}, diagnose.Reading{Status: diagnose.StatusUnsupported, AsOf: at, Source: srcProgress, Error: why}
	}

	lag := diagnose.LagPoint{At: at}
	for partition, offset := range committed {
		mark, isMarked := marks[partition]
		start := known(starts, partition)
		end := mark.Offset

		if end < 0 { // nothing was written since
			end = known(ends, partition)
		}

		switch {
		case !isMarked || start < 0 || end < 0 || offset < 0:
			return unknown("some partitions couldn't be read")
		case end == start && end > offset:
			return unknown("the records of that time have been deleted")
		case end < offset:
			return unknown("the records' timestamps don't tell when they were written")
		}

		lag.EndTotal += end
		lag.CommittedTotal += offset
	}

	lag.Total = lag.EndTotal - lag.CommittedTotal

	return lag, diagnose.Reading{
		Status: diagnose.StatusPartial,
		AsOf:   at,
		Source: srcProgress,
		Error:  "I have the lag of that moment, and not its trend",
	}
}
