package collect

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// maxScanGroups is the number of groups that a scan names.
	maxScanGroups = 5
	// maxDepartures bounds the departures in one Evidence, newest kept.
	maxDepartures = 2000
	// departuresMargin is how far before the window a departure can still show in a scraped counter.
	departuresMargin = time.Minute
)

// suspect is a group that lost members, or whose membership changed in a way
// that cannot be told.
type suspect struct {
	group string
	// lost counts members that left; unknown says that the record before the
	// change was not found.
	lost    int
	unknown bool
}

// scanResult is what a scan of a coordinator found, worst first.
type scanResult struct {
	reading  diagnose.Reading
	suspects []suspect
	losses   []diagnose.Loss
}

// scanOffsets finds the groups that lost members since a moment, on some coordinators or,
// if none is named, on all.
func (r *historyReader) scanOffsets(ctx context.Context, from time.Time, brokers ...int32) scanResult {
	info := r.topo.Topics[cluster.OffsetsTopic]
	if info == nil {
		return scanResult{reading: r.topic.offsetsHidden(ctx, r.now)}
	}
	partitions := map[int32][]string{}
	for p, part := range info.Partitions {
		if part.Leader >= 0 && (len(brokers) == 0 || slices.Contains(brokers, part.Leader)) {
			partitions[int32(p)] = nil
		}
	}
	var out scanResult
	failed := map[int32]outcome.Failure{}
	looked, complete := false, from
	lacksBaseline := func(c *cursor) bool {
		return slices.ContainsFunc(c.d.Changed(from), func(id string) bool { return !c.d.Baseline(id, from) })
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
			unknown := !c.d.Baseline(id, from) || changedIn(records, span{from, c.missedUntil()})
			if len(losses) > 0 || unknown {
				out.suspects, out.losses = append(out.suspects, suspect{id, len(losses), unknown}), append(out.losses, losses...)
			}
		}
		switch {
		case !c.covers(from):
			failed[c.leader], complete = c.describeStop(err), facts.Latest(complete, c.since)
		case c.d.Stats().Dropped > 0:
			failed[c.leader] = outcome.Failure{Status: diagnose.StatusPartial, Text: fmt.Sprintf("%s-%d holds more groups than one scan decodes", cluster.OffsetsTopic, c.partition)}
		case c.d.Stats().Malformed > 0:
			failed[c.leader] = outcome.Failure{Status: diagnose.StatusPartial, Text: fmt.Sprintf("%s-%d holds records that could not be decoded", cluster.OffsetsTopic, c.partition)}
		}
		looked, complete = looked || c.lo < c.hi, facts.Latest(complete, c.compacted)
	})
	out.reading = outcome.OK(srcOffsets+" from "+say.Clock(complete)+", all partitions of the coordinator", r.now())
	if n := len(info.Partitions) - len(partitions); n > 0 && len(brokers) == 0 {
		out.reading.Status, out.reading.Error = diagnose.StatusPartial, "no leader for "+say.Plural(n, "partition", "partitions")+" of "+cluster.OffsetsTopic
	}
	if len(failed) > 0 {
		out.reading.Status, out.reading.Error = diagnose.StatusPartial, outcome.DescribeFailures(failed)
		for _, f := range failed {
			out.reading.Hint = f.Hint
			if !looked && len(out.suspects) == 0 {
				out.reading.Status = f.Status
			}
		}
	}
	rank(out.suspects)
	return out
}

// rank sorts worst first.
func rank(s []suspect) {
	sort.Slice(s, func(i, j int) bool {
		a, b := s[i], s[j]
		if a.lost != b.lost {
			return a.lost > b.lost
		}
		if a.unknown != b.unknown {
			return a.unknown
		}
		return a.group < b.group
	})
}

func changedIn(records []diagnose.GroupRecord, sp span) bool {
	for _, r := range records {
		if r.At.After(sp.from) && !r.At.After(sp.to) {
			return true
		}
	}
	return false
}
