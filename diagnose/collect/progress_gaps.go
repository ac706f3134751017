package collect

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// markCommitGaps gives its long gaps to the busiest of the partitions that have enough of them to add up.
func markCommitGaps(parts []diagnose.PartitionProgress, log history.Log) {
	if !log.OK() || len(log.Missed) > 0 {
		return
	}

	var busiest *diagnose.PartitionProgress
	var most int64
	for i, p := range parts {
		steps := log.Trail[p.TopicPartition]
		gaps := listGaps(steps, timeline.ShortestStall(time.Duration(p.PauseSeconds)*time.Second))
		gaps = slices.DeleteFunc(gaps, func(gap diagnose.CommitGap) bool { return movesElsewhere(parts, p.Owner, gap, log) })

		if len(gaps) < timeline.StallsAddUp || p.Misdated {
			continue
		}

		if read := steps[len(steps)-1].Offset - steps[0].Offset; read > most {
			if busiest != nil {
				busiest.Gaps = nil
			}

			busiest = &parts[i]
			most = read
			parts[i].Gaps = gaps[max(0, len(gaps)-arrivalRounds):]
		}
	}
}

// movesElsewhere reports whether a member committed progress during a gap. Then that partition only waited its turn.
func movesElsewhere(parts []diagnose.PartitionProgress, member string, gap diagnose.CommitGap, log history.Log) bool {
	const sameRound = 10 * time.Second
	for _, p := range parts {
		steps := log.Trail[p.TopicPartition]
		for i := 1; i < len(steps) && p.Owner == member; i++ {
			if s := steps[i]; s.Offset != steps[i-1].Offset && s.At.Sub(gap.From) > sameRound && gap.To.Sub(s.At) > sameRound {
				return true
			}
		}
	}

	return false
}

func listGaps(steps []offsets.Step, shortest time.Duration) (gaps []diagnose.CommitGap) {
	for i, moved := 1, 0; i < len(steps); i++ {
		if steps[i].Offset == steps[moved].Offset {
			continue
		}
		if from, to := steps[moved].At, steps[i].At; to.Sub(from) >= shortest {
			gaps = append(gaps, diagnose.CommitGap{From: from, To: to})
		}

		moved = i
	}

	return gaps
}

// dateCommitGaps looks up when the first record of each gap came. Without one, the consumer had nothing to commit.
func (c *collection) dateCommitGaps(ctx context.Context, groups []diagnose.Group) []diagnose.Group {
	open := map[diagnose.TopicPartition][]nextRecord{}
	for _, g := range groups {
		for _, p := range g.Progress.Partitions {
			for i, gap := range slices.Backward(p.Gaps) {
				open[p.TopicPartition] = append(open[p.TopicPartition], nextRecord{gap.From, func(m cluster.Mark) {
					if m.Offset >= 0 {
						p.Gaps[i].Written = m.At
					}
				}})
			}
		}
	}

	c.findNextRecords(ctx, open)
	return groups
}
