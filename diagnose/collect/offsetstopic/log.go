package offsetstopic

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Log is what the offsets topic says about a group.
type Log struct {
	diagnose.GroupHistory
	Trail offsets.PackedTrail
	// Since is the moment from which the topic was read; zero when it was not. Of what was
	// compacted before any read, each partition's last commit is left, so no older one misleads.
	Since time.Time
	// Missed are the spans that were compacted between two reads: the trail skips their commits.
	Missed []Span
	// WindowFrom is where the judged window begins.
	WindowFrom time.Time
	// Unproven says that no commit was found, and that this doesn't show that there was none.
	Unproven bool
}

// HasMissed says that the last commit before a moment may be missing from the trail.
func (l Log) HasMissed(at time.Time) bool {
	return slices.ContainsFunc(l.Missed, func(s Span) bool { return at.After(s.From) && at.Before(s.To) })
}

// WithoutProof is the log of a group that has offsets, where it shows neither a commit nor that
// there was none. Like a hidden topic it covers no span, so that nothing is dated by it.
func (l Log) WithoutProof() Log {
	l.Since = time.Time{}
	l.CompleteFrom = time.Time{}
	if l.Status == diagnose.StatusEmpty {
		l.Error = "the group has offsets, and I found no record of them: this cluster may keep them elsewhere"
	}
	return l
}

// ReadGroups reads the logs of groups back to their last membership record before the
// window; of a KIP-848 group to its last epoch before that, and to the join of those it lost.
func (r *Reader) ReadGroups(ctx context.Context, groups []string) map[string]Log {
	start := r.now()
	from := r.sp.From.Add(-Margin)
	out := map[string]Log{}
	byPartition := map[int32][]string{}
	hidden := sync.OnceValue(func() diagnose.Reading { return r.topic.offsetsHidden(ctx, r.now) })

	for _, id := range groups {
		if partition, _, ok := cluster.FindOffsetsPartition(r.topo, id); ok {
			byPartition[partition] = append(byPartition[partition], id)
		} else {
			out[id] = Log{GroupHistory: diagnose.GroupHistory{Reading: hidden(), OffsetsPartition: -1}}
		}
	}

	lacksBaseline := func(c *cursor) bool {
		return slices.ContainsFunc(byPartition[c.partition], func(id string) bool {
			return c.d.UnknownLost(id, r.sp.From) > 0 || c.needsBaseline(id, r.sp.From)
		})
	}

	readWindow := func(ctx context.Context, c *cursor) error { return c.readWindowOf(ctx, byPartition[c.partition]) }
	r.read(ctx, byPartition, readWindow, lacksBaseline, func(c *cursor, err error) {
		for _, id := range byPartition[c.partition] {
			h := Log{GroupHistory: c.d.History(id, r.sp.From), Trail: c.d.PackedTrail(id), Missed: slices.Clone(c.missed), WindowFrom: r.sp.From}
			h.OffsetsPartition, h.Unproven = c.partition, len(h.Trail) == 0 && !c.wouldShowCommits(id)
			if h.Since = h.From; c.covers(from) {
				h.Since = from
			}

			if !h.Since.IsZero() {
				h.Since = timeline.Later(h.Since, c.forgotten)
				h.CompleteFrom = timeline.Later(h.Since, c.compacted)
			}

			if h.RecordsCut && len(h.Records) > 0 {
				h.CompleteFrom = timeline.Later(h.CompleteFrom, h.Records[0].At)
			}

			h.Elections = c.epochs.listElections(timeline.Later(from, c.compacted))
			hasAllRecords := err == nil && c.compacted.IsZero() && !h.RecordsCut
			h.Baseline = h.Baseline || (hasAllRecords && beginsGroup(h.Records))
			h.Reading = readkafka.WithDuration(c.describeHistory(id, h.GroupHistory, err), start, r.now())

			if at, ok := r.synced.Load(c.d); ok { // reading backwards took time, and brought nothing newer
				h.AsOf, _ = at.(time.Time)
			}

			out[id] = h
		}
	})

	return out
}

// beginsGroup says that the first record of a complete log is the group's start. Consumers that start
// together interrupt the first rebalances, and only a finished one is written.
func beginsGroup(records []diagnose.GroupRecord) bool {
	const interrupted = 2
	return len(records) > 0 && records[0].Protocol == "" && len(records[0].Members) > 1 && records[0].Generation <= 1+interrupted
}

// describeHistory says which span a history covers, and what it lacks.
func (c *cursor) describeHistory(group string, h diagnose.GroupHistory, err error) diagnose.Reading {
	const unseen = "who left is not visible"
	r := diagnose.Reading{Status: diagnose.StatusPartial, AsOf: c.r.now(), Source: fmt.Sprintf("%s[%d]", SrcOffsets, c.partition)}
	if !h.CompleteFrom.IsZero() {
		r.Source += " from " + say.Clock(h.CompleteFrom)
	}

	from := c.r.sp.From
	undecoded, why := c.d.Undecoded(group)
	unknown := c.d.UnknownLost(group, from)
	changedUntil := func(t time.Time) bool { return HasChangedIn(h.Records, Span{from, t}) }

	// Reading may have gone on for another group's sake.
	whole := h.Baseline && unknown == 0 && (c.covers(from.Add(-Margin)) || (c.covers(from) && c.d.HasAdopted(group)))
	switch {
	case err != nil && !whole:
		f := c.describeStop(err)
		if r.Error, r.Hint = f.Text, f.Hint; len(h.Records) == 0 && len(h.Commits) == 0 {
			r.Status = f.Status
		}
	case len(h.Records) == 0 && undecoded > 0:
		r.Status, r.Error = diagnose.StatusUnsupported, "records of the new consumer protocol (KIP-848) could not be decoded: "+why.Error()
	case len(h.Records) == 0:
		r.Status = diagnose.StatusEmpty
		r.Error = "the group has no membership record here"
	case h.RecordsCut:
		r.Error = "the group rebalanced more often than I can keep track of: before " + say.Clock(h.Records[0].At) + ", " + unseen
	case changedUntil(c.missedUntil()), !h.Baseline && changedUntil(c.compacted):
		r.Error = "compaction removed records up to " + say.Clock(c.compacted) + ": before that, " + unseen
	case !h.Baseline:
		r.Error = "the log holds no membership record from before the window: " + unseen
	case undecoded > 0:
		r.Error = fmt.Sprintf("%d records of the group could not be decoded, who left may be wrong: %v", undecoded, why)
	case unknown > 0:
		r.Error = fmt.Sprintf("the joins of %d lost members were not found: their clients and timeouts are not known from here", unknown)
	default:
		r.Status = diagnose.StatusOK
	}

	return r
}

// describeStop says why reading ended early, and where.
func (c *cursor) describeStop(err error) readkafka.Failure {
	f := readkafka.NewFailure(err, needOffsets)
	if errors.Is(err, errByteLimit) {
		f = readkafka.Failure{Status: diagnose.StatusPartial, Text: "reached the limit of " + say.Bytes(float64(c.r.maxBytes)), Hint: "raise --history-max-mb (history.max_mb)"}
	}

	if c.lo < c.hi {
		f.Text = "read back only to " + say.Clock(c.since) + ": " + f.Text
		if f.Status == diagnose.StatusTimeout {
			f.Hint = "raise --budget"
		}
	}

	return f
}
