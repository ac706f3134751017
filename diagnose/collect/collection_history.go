package collect

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

const (
	// maxScanGroups is the number of groups that a scan names.
	maxScanGroups = 5
	// maxDepartures bounds the departures in one Evidence, newest kept.
	maxDepartures = 2000
	// departuresMargin is how far before the window a departure can still show in a scraped counter.
	departuresMargin = time.Minute
)

func (c *collection) newHistoryReader() *offsetstopic.Reader {
	cfg := &c.r.cfg
	r := cfg.Kafka.offsets.NewReader(offsetstopic.ReaderConfig{
		Topology:  c.topo,
		Window:    c.q.sp,
		Past:      c.q.past,
		CommitsOf: targetGroup(c.q),
		MaxBytes:  cfg.HistoryBytes,
		Progress:  cfg.Progress,
		Now:       c.now,
	})

	if w := c.r.watcher; w != nil {
		w.Follower().Share(r, w.RecallSighting)
	}

	return r
}

// beginDepartures reads who else left on the coordinators of the groups that changed.
func (c *collection) beginDepartures(ctx context.Context) section[diagnose.Departures] {
	var brokers []int32
	for _, g := range c.groups {
		if g.Coordinator >= 0 && offsetstopic.HasChangedIn(g.History.Records, c.q.sp) && !isFirstJoin(g.History) {
			brokers = append(brokers, g.Coordinator)
		}
	}

	if len(brokers) == 0 {
		return never(diagnose.Departures{Reading: readkafka.ReadingSkipped("the offsets topic shows no change of membership")})
	}

	fail := func(f readkafka.Failure) diagnose.Departures {
		return diagnose.Departures{Reading: f.Reading(offsetstopic.SrcOffsets, c.now())}
	}

	return begin(c.r, "departures", fail, func() diagnose.Departures {
		s := c.history.Scan(ctx, c.q.sp.From.Add(-departuresMargin), brokers...)
		slices.SortFunc(s.Losses, func(a, b diagnose.Loss) int { return cmp.Or(a.By.Compare(b.By), cmp.Compare(a.MemberID, b.MemberID)) })
		out := diagnose.Departures{Reading: s.Reading, Losses: s.Losses[max(0, len(s.Losses)-maxDepartures):]}

		if out.OK() && (len(s.Losses) > maxDepartures || slices.ContainsFunc(s.Suspects, func(s offsetstopic.Suspect) bool { return s.Unknown })) {
			out.Status = diagnose.StatusPartial
			out.Error = "the earliest departures of some groups are missing"
		}

		hasWatchedWindow := c.watcher.Usable() && !c.watcher.Since.After(c.q.sp.From)
		if out.OK() && !hasWatchedWindow && !c.q.past {
			out.StableGroups = c.countStableGroups(ctx, brokers, out.Losses)
		}

		return out
	})
}

// countStableGroups counts each coordinator's groups as the watcher does: those that lost a member in the window, and
// those with members that did not.
func (c *collection) countStableGroups(ctx context.Context, brokers []int32, losses []diagnose.Loss) []diagnose.CoordinatorGroups {
	var counts []diagnose.CoordinatorGroups

	for _, broker := range slices.Compact(slices.Sorted(slices.Values(brokers))) {
		hurt := map[string]bool{}
		for _, loss := range losses {
			if loss.Coordinator == broker && loss.By.After(c.q.sp.From) {
				hurt[loss.Group] = true
			}
		}

		if len(hurt) == 0 {
			continue
		}

		populated, known := c.r.cfg.Kafka.sweeper.ListGroupsWithMembers(ctx, broker)
		if !known {
			continue
		}

		stable := slices.DeleteFunc(populated, func(id string) bool { return hurt[id] })
		counts = append(counts, diagnose.CoordinatorGroups{Broker: broker, Stable: len(stable), Hurt: len(hurt)})
	}

	return counts
}

// isFirstJoin says that nobody can have left: only the last record has members.
func isFirstJoin(h diagnose.GroupHistory) bool {
	return h.Baseline && slices.IndexFunc(h.Records, func(r diagnose.GroupRecord) bool { return len(r.Members) > 0 }) == len(h.Records)-1
}
