package health

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// smallestJump leaves out the stale commit of a former owner, and one skipped record.
const smallestJump = 50

// findJumps finds offsets that were set back or ahead in the window, or whose records are
// still being read again.
func (g *group) findJumps() []diagnose.Sign {
	rewound := diagnose.Sign{Kind: diagnose.SignRewound}
	skipped := diagnose.Sign{Kind: diagnose.SignSkipped}

	for _, p := range g.parts {
		jump := p.LastJump()

		records := countJumped(p, jump)
		if !g.doesJumpMatter(p, jump, records) {
			continue
		}

		sign := &rewound
		if jump.To > jump.From {
			if diagnose.MayHaveCommittedLate(g.Group, jump.At) {
				continue
			}

			sign = &skipped
		}

		sign.Count += p.CountAlike()
		sign.Records += records * int64(p.CountAlike())

		if jump.At.After(sign.Since) {
			sign.Since = jump.At
			sign.Partition = p.TopicPartition
		}
	}

	signs := []diagnose.Sign{withUrgency(rewound, diagnose.Today), withUrgency(skipped, diagnose.Today)}

	return slices.DeleteFunc(signs, func(sign diagnose.Sign) bool { return sign.Records < smallestJump })
}

// countJumped returns the records that a jump repeats or skips.
func countJumped(p timeline.Partition, jump diagnose.OffsetJump) int64 {
	switch {
	case jump.To <= jump.From:
		return jump.From - jump.To
	case jump.To > p.End: // no record lies past the end
		return max(0, p.End-jump.From)
	}

	return jump.To - jump.From
}

func (g *group) doesJumpMatter(p timeline.Partition, jump diagnose.OffsetJump, records int64) bool {
	switch {
	case p.Topic == "": // the total lag has no offsets
		return false
	case float64(records) <= p.In.PerMinute/2: // it is no more than 30 s of traffic
		return false
	case jump.From > p.End: // the topic was created again, and nothing is read twice
		return false
	}

	isOver := jump.At.Before(g.f.From()) && p.Committed >= jump.From

	return !isOver
}
