package offsetstopic

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Suspect is a group that lost members, or whose membership changed in a way
// that cannot be told.
type Suspect struct {
	Group string
	// Lost counts members that left; Unknown says that the record before the
	// change was not found.
	Lost    int
	Unknown bool
}

// Scan is what a scan of a coordinator found, worst first.
type Scan struct {
	Reading  diagnose.Reading
	Suspects []Suspect
	Losses   []diagnose.Loss
}

// Scan finds the groups that lost members since a moment, on some coordinators or,
// if none is named, on all.
func (r *Reader) Scan(ctx context.Context, from time.Time, brokers ...int32) Scan {
	info := r.topo.Topics[cluster.OffsetsTopic]
	if info == nil {
		return Scan{Reading: r.topic.offsetsHidden(ctx, r.now)}
	}

	partitions := map[int32][]string{}
	for p, part := range info.Partitions {
		if part.Leader >= 0 && (len(brokers) == 0 || slices.Contains(brokers, part.Leader)) {
			partitions[int32(p)] = nil
		}
	}

	var out Scan
	failed := map[int32]readkafka.Failure{}
	looked := false
	complete := from
	lacksBaseline := func(c *cursor) bool {
		return slices.ContainsFunc(c.d.Changed(from), func(id string) bool { return c.needsBaseline(id, from) })
	}
	readWindow := func(ctx context.Context, c *cursor) error {
		err := c.readBackTo(ctx, from)
		if err == nil {
			c.adoptBaselines(ctx, c.d.Changed(from), from)
		}
		return err
	}

	r.read(ctx, partitions, readWindow, lacksBaseline, func(c *cursor, err error) {
		for _, id := range c.d.Changed(from) {
			records := c.d.Membership(id, from)
			losses := findLosses(id, c.leader, records, from)
			unknown := !c.d.Baseline(id, from) || HasChangedIn(records, Span{from, c.missedUntil()})

			if len(losses) > 0 || unknown {
				out.Suspects = append(out.Suspects, Suspect{id, len(losses), unknown})
				out.Losses = append(out.Losses, losses...)
			}
		}

		switch {
		case !c.covers(from):
			failed[c.leader], complete = c.describeStop(err), timeline.Later(complete, c.since)
		case c.d.Stats().Dropped > 0:
			failed[c.leader] = readkafka.Failure{Status: diagnose.StatusPartial, Text: fmt.Sprintf("%s-%d holds more groups than one scan decodes", cluster.OffsetsTopic, c.partition)}
		case c.d.Stats().Malformed > 0:
			failed[c.leader] = readkafka.Failure{Status: diagnose.StatusPartial, Text: fmt.Sprintf("%s-%d holds records that could not be decoded", cluster.OffsetsTopic, c.partition)}
		}

		looked, complete = looked || c.lo < c.hi, timeline.Later(complete, c.compacted)
	})

	out.Reading = readkafka.ReadingOK(SrcOffsets+" from "+say.Clock(complete)+", all partitions of the coordinator", r.now())
	if n := len(info.Partitions) - len(partitions); n > 0 && len(brokers) == 0 {
		out.Reading.Status, out.Reading.Error = diagnose.StatusPartial, "no leader for "+say.Plural(n, "partition", "partitions")+" of "+cluster.OffsetsTopic
	}

	if len(failed) > 0 {
		out.Reading.Status, out.Reading.Error = diagnose.StatusPartial, readkafka.DescribeFailures(failed)
		for _, f := range failed {
			out.Reading.Hint = f.Hint
			if !looked && len(out.Suspects) == 0 {
				out.Reading.Status = f.Status
			}
		}
	}

	Rank(out.Suspects)
	return out
}

// Rank sorts worst first.
func Rank(s []Suspect) {
	sort.Slice(s, func(i, j int) bool {
		a := s[i]
		b := s[j]
		if a.Lost != b.Lost {
			return a.Lost > b.Lost
		}

		if a.Unknown != b.Unknown {
			return a.Unknown
		}

		return a.Group < b.Group
	})
}

// HasChangedIn reports whether a membership record was written within a span.
func HasChangedIn(records []diagnose.GroupRecord, sp Span) bool {
	for _, r := range records {
		if r.At.After(sp.From) && !r.At.After(sp.To) {
			return true
		}
	}
	return false
}
