package collect

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
)

func (c *collection) newHistoryReader() *historyReader {
	cfg := &c.r.cfg
	r := cfg.Kafka.offsets.newReader(readerConfig{
		topo:      c.topo,
		sp:        c.q.sp,
		past:      c.q.past,
		commitsOf: targetGroup(c.q),
		maxBytes:  cfg.HistoryBytes,
		progress:  cfg.Progress,
		now:       c.now,
	})

	if w := cfg.Watcher; w != nil {
		w.follower.share(r, w.recallSighting)
	}
	return r
}

// beginDepartures reads who else left on the coordinators of the groups that changed.
func (c *collection) beginDepartures(ctx context.Context) section[diagnose.Departures] {
	var brokers []int32
	for _, g := range c.groups {
		if g.Coordinator >= 0 && changedIn(g.History.Records, c.q.sp) && !isFirstJoin(g.History) {
			brokers = append(brokers, g.Coordinator)
		}
	}
	if len(brokers) == 0 {
		return never(diagnose.Departures{Reading: outcome.Skipped("the offsets topic shows no change of membership")})
	}
	fail := func(f outcome.Failure) diagnose.Departures {
		return diagnose.Departures{Reading: f.Reading(srcOffsets, c.now())}
	}
	return begin(c.r, "departures", fail, func() diagnose.Departures {
		s := c.history.scanOffsets(ctx, c.q.sp.from.Add(-departuresMargin), brokers...)
		slices.SortFunc(s.losses, func(a, b diagnose.Loss) int { return cmp.Or(a.By.Compare(b.By), cmp.Compare(a.MemberID, b.MemberID)) })
		out := diagnose.Departures{Reading: s.reading, Losses: s.losses[max(0, len(s.losses)-maxDepartures):]}
		if out.OK() && (len(s.losses) > maxDepartures || slices.ContainsFunc(s.suspects, func(s suspect) bool { return s.unknown })) {
			out.Status, out.Error = diagnose.StatusPartial, "the earliest departures of some groups are missing"
		}
		return out
	})
}

// isFirstJoin says that nobody can have left: only the last record has members.
func isFirstJoin(h diagnose.GroupHistory) bool {
	return h.Baseline && slices.IndexFunc(h.Records, func(r diagnose.GroupRecord) bool { return len(r.Members) > 0 }) == len(h.Records)-1
}
