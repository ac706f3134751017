package offsetstopic

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// A partition of the offsets topic is a small compacted start, and then up to a segment of 100 MB with every
// commit. A group that has been stable for long has its membership record in the start. Where the watcher
// has seen the members of that record, it is taken from there, and the commits between stay unread.
// The verdict is the one that reading them all gives.

const (
	// startPiece is the size of one fetch from the start: it holds about 2,500 keys.
	startPiece = 256 << 10
	// paceMargin is how far before the window commits are read first. It shows the pace of most groups.
	paceMargin = 30 * time.Second
)

// Sighting is what the watcher has seen of a group.
type Sighting struct {
	Snapshots []diagnose.GroupSnapshot
	// Behind are the partitions with lag at its last sample.
	Behind map[diagnose.TopicPartition]bool
}

// confirms reports whether the group was seen with a record's members and assignments. A member id is given
// out once, so none of them has left in between.
func (s Sighting) confirms(r diagnose.GroupRecord) bool {
	assigned := map[string][]diagnose.TopicPartition{}
	for _, m := range r.Members {
		assigned[m.ID] = slices.SortedFunc(slices.Values(m.Partitions), cluster.ComparePartitions)
	}

	differs := func(m diagnose.Member) bool {
		partitions, listed := assigned[m.ID]
		return !listed || !slices.Equal(partitions, slices.SortedFunc(slices.Values(m.Partitions), cluster.ComparePartitions))
	}

	return len(assigned) > 0 && slices.ContainsFunc(s.Snapshots, func(x diagnose.GroupSnapshot) bool {
		return len(x.Members) == len(assigned) && !slices.ContainsFunc(x.Members, differs)
	})
}

// readWindowOf reads the window and the margin before it. On a busy partition it spares the margin if
// that can't matter: the groups were stable then, and their commits are dated.
func (c *cursor) readWindowOf(ctx context.Context, groups []string) error {
	from := c.r.sp.From
	margin := c.r.sp.From.Add(-Margin)
	if c.r.recallSighting == nil {
		return c.readBackTo(ctx, margin)
	}

	isUndated := func(id string) bool { return !c.isDated(id) }
	mayHaveChanged := func(id string) bool { return !c.d.Baseline(id, margin) || c.d.KIP848(id) }
	if err := c.readBackTo(ctx, from.Add(-paceMargin)); err != nil {
		return err
	}

	adoptsFirst := !c.covers(margin) && c.isBusy() && !slices.ContainsFunc(groups, isUndated)
	if adoptsFirst {
		if c.adoptBaselines(ctx, groups, from); !slices.ContainsFunc(groups, mayHaveChanged) {
			return nil
		}
	}

	err := c.readBackTo(ctx, margin)
	if err == nil && !adoptsFirst {
		// Dating a group goes through all of its commits, so it comes last.
		adoptsNothing := func(id string) bool { return c.d.KIP848(id) || !c.needsBaseline(id, from) || isUndated(id) }
		c.adoptBaselines(ctx, slices.DeleteFunc(slices.Clone(groups), adoptsNothing), from)
	}

	return err
}

// needsBaseline reports whether a group lacks its membership at a moment, and has room for older records.
func (c *cursor) needsBaseline(group string, at time.Time) bool {
	return !c.d.Baseline(group, at) && !c.d.IsCut(group, at)
}

// isDated reports whether older commits would date nothing: each partition of the group has moved before the
// window, or stands still without lag.
func (c *cursor) isDated(group string) bool {
	const paceSteps = 3
	seen := c.r.recallSighting(group, c.since)
	trail := c.d.PackedTrail(group)

	if len(seen.Snapshots) == 0 || len(trail) == 0 {
		return false
	}

	for tp := range seen.Behind {
		if trail[tp].Len() == 0 {
			return false
		}
	}

	for tp, steps := range trail {
		moves := slices.CompactFunc(steps.Unpack(), func(a, b offsets.Step) bool { return a.Offset == b.Offset })
		idle := len(moves) == 1 && !seen.Behind[tp] && moves[0].At.Before(c.r.sp.From)
		if !idle && (len(moves) < paceSteps || moves[paceSteps-1].At.After(c.r.sp.From)) {
			return false
		}
	}

	return true
}

// adoptBaselines looks in the compacted start of the log for the membership records that groups lack before a moment.
// After a failure they still lack them, and the search that follows says why.
func (c *cursor) adoptBaselines(ctx context.Context, groups []string, before time.Time) {
	groups = slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return c.d.KIP848(id) || !c.needsBaseline(id, before) })
	if len(groups) == 0 || c.atStart || c.r.recallSighting == nil {
		return
	}

	first, err := c.offsetAt(ctx, readkafka.AtStart)
	if err != nil || float64(c.lo-first)*c.perOffset <= fetchBytes { // one more piece has it all
		return
	}

	start, err := c.decodeStart(ctx, first, groups)
	if err != nil {
		return
	}

	for _, id := range groups {
		records := start.Membership(id, c.since)
		if n := len(records); n > 0 && c.r.recallSighting(id, c.since).confirms(records[n-1]) {
			c.d.AdoptBaseline(id, start)
		}
	}
}

// decodeStart reads the groups' membership from the start of the log, for as long as that is compacted.
func (c *cursor) decodeStart(ctx context.Context, next int64, groups []string) (*offsets.Decoder, error) {
	d := offsets.NewDecoder(groups...)
	d.KeepCommitsOf()
	for compacted := true; compacted && next < c.lo; {
		if c.r.bytesLeft() <= 0 {
			return nil, errByteLimit
		}

		f, err := c.fetch(ctx, next, startPiece)
		if err != nil {
			return nil, err
		}

		var records int64
		if err := f.Visit(next, c.lo, func(r *readkafka.Record) {
			if records++; !r.Control {
				d.Add(offsets.Record{Offset: r.Offset, At: r.At, Key: r.Key, Value: r.Value, Ahead: c.ahead})
			}
		}); err != nil {
			return nil, err
		}

		compacted = records < f.Next-next
		next = f.Next
	}

	return d, nil
}
