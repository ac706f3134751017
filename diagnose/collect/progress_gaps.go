package collect

import (
	"context"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// markCommitGaps gives its long gaps to the busiest of the partitions that have enough of them to add up.
func markCommitGaps(parts []diagnose.PartitionProgress, log offsetstopic.Log) {
	if !log.OK() || len(log.Missed) > 0 {
		return
	}

	byOwner := map[string][]offsets.PackedSteps{}
	for _, p := range parts {
		byOwner[p.Owner] = append(byOwner[p.Owner], log.Trail[p.TopicPartition])
	}

	var busiest *diagnose.PartitionProgress
	var most int64
	moves := map[string][]time.Time{}

	for i, p := range parts {
		steps := log.Trail[p.TopicPartition].Unpack()
		gaps := listGaps(steps, timeline.ShortestStall(time.Duration(p.PauseSeconds)*time.Second))
		if len(gaps) < timeline.StallsAddUp || p.Misdated {
			continue
		}

		if moves[p.Owner] == nil {
			moves[p.Owner] = listMoves(byOwner[p.Owner])
		}

		gaps = slices.DeleteFunc(gaps, func(gap diagnose.CommitGap) bool { return movesElsewhere(moves[p.Owner], gap) })
		if len(gaps) < timeline.StallsAddUp {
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

// listMoves returns the moments at which any of some partitions got a new offset, oldest first.
func listMoves(partitions []offsets.PackedSteps) (moves []time.Time) {
	for _, packed := range partitions {
		steps := packed.Unpack()
		for i := 1; i < len(steps); i++ {
			if steps[i].Offset != steps[i-1].Offset {
				moves = append(moves, steps[i].At)
			}
		}
	}

	slices.SortFunc(moves, time.Time.Compare)
	return slices.Clone(slices.CompactFunc(moves, time.Time.Equal))
}

// movesElsewhere reports whether one of a member's moves lies within a gap. Then that partition only waited its turn.
func movesElsewhere(moves []time.Time, gap diagnose.CommitGap) bool {
	const sameRound = 10 * time.Second

	next := sort.Search(len(moves), func(i int) bool { return moves[i].Sub(gap.From) > sameRound })
	return next < len(moves) && gap.To.Sub(moves[next]) > sameRound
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
