package collect

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

const (
	srcUnread = "kafka: DescribeGroups, OffsetFetch, ListOffsets"
	// maxUnread is the number of groups that are told in detail, besides the one
	// that was asked about.
	maxUnread = 5
)

// unreadResult is the groups whose records nobody reads.
type unreadResult struct {
	reading diagnose.Reading
	groups  []diagnose.UnreadGroup
	more    int
}

func (c *collection) beginUnread(ctx context.Context) section[unreadResult] {
	if c.q.past {
		return never(unreadResult{reading: c.unkept()})
	}
	if c.sweep.Sweep == nil {
		return never(unreadResult{reading: c.sweep.failed})
	}

	fail := func(f readkafka.Failure) unreadResult { return unreadResult{reading: f.Reading(srcUnread, c.now())} }
	return begin(c.r, "unread groups", fail, func() unreadResult { return c.readUnread(ctx) })
}

// readUnread picks the groups without members that stopped last and finds out who
// read them.
func (c *collection) readUnread(ctx context.Context) unreadResult {
	out := unreadResult{reading: c.listsReading()}
	now := c.now()
	waiting := c.sweep.ListUnread()

	if g := c.q.Target.Group; g != "" { // others have nothing to do with it
		waiting = slices.DeleteFunc(waiting, func(l *sweep.Group) bool { return l.ID != g })
	}
	if w := c.r.watcher; w != nil && c.q.Target.Group == "" && !c.surveys() { // their health won't be in the evidence
		waiting = slices.DeleteFunc(waiting, func(l *sweep.Group) bool { return w.IsEmptyOnPurpose(l.ID) })
	}
	if c.q.Target.Group == "" && c.q.Target.Topic == "" {
		waiting = slices.DeleteFunc(waiting, func(l *sweep.Group) bool { return c.ignores(l.ID) })
	}

	if topic := c.q.Target.Topic; topic != "" {
		waiting = slices.DeleteFunc(waiting, func(l *sweep.Group) bool {
			return !slices.ContainsFunc(l.Commits, func(x sweep.Commit) bool { return x.Topic == topic })
		})
	}

	if len(waiting) == 0 {
		return out
	}

	dated := c.prober().DateWaiting(ctx, c.topo, waiting, now)
	all := make([]unreadGroup, 0, len(waiting))
	for _, g := range waiting {
		u := unreadGroup{UnreadGroup: diagnose.UnreadGroup{
			Group: g.ID, Coordinator: g.Coordinator, Waiting: g.Lag.Total, Assigns: g.Assigns(), Oldest: probe.FindOldest(dated[g.ID], now),
		}, asked: g.ID == c.q.Target.Group}

		if w := c.r.watcher; w != nil {
			u.take(w.LastStay(g.ID))
		}

		all = append(all, u)
	}

	// A retired group must not hide a job that stopped today.
	told := func(u unreadGroup) bool { return u.asked || !u.retired(now) }
	slices.SortFunc(all, func(a, b unreadGroup) int { return cmp.Or(source.TrueFirst(told(a), told(b)), compareUnread(a, b)) })
	n := 0

	for n < len(all) && told(all[n]) && (all[n].asked || n < maxUnread) {
		n++
	}

	var open []*probe.WaitingRecord
	var wg source.Group
	for i := range all[:n] {
		u := &all[i]
		wg.Go(func() { u.take(c.history.FindLastStay(ctx, u.UnreadGroup, u.asked)) })
		open = append(open, dated[u.Group]...)
	}

	wg.Go(func() { c.prober().CloseIn(ctx, c.topo, open, now) })
	wg.Wait()
	c.prober().KeepDates(open, now)

	for _, u := range all[:n] {
		u.Oldest = probe.FindOldest(dated[u.Group], now)
		if told(u) {
			out.groups = append(out.groups, u.UnreadGroup)
		}
	}

	out.more = len(all) - len(out.groups)
	return out
}

type unreadGroup struct {
	diagnose.UnreadGroup
	asked bool
}

// stopped is the latest sign of a reader. A record that waits was written while the
// group was read, or soon after.
func (u unreadGroup) stopped() time.Time {
	out := u.Oldest
	for _, t := range []time.Time{u.Left, u.LastCommit} {
		if t.After(out) {
			out = t
		}
	}
	return out
}

func (u unreadGroup) retired(now time.Time) bool { return now.Sub(u.stopped()) >= probe.RetiredAfter }

func compareUnread(a, b unreadGroup) int {
	return cmp.Or(source.TrueFirst(a.asked, b.asked), source.TrueFirst(!a.Assigns, !b.Assigns), b.stopped().Compare(a.stopped()), cmp.Compare(a.Group, b.Group))
}

// take fills in what is known better now: the offsets topic dates to the
// millisecond, the watcher to its interval.
func (u *unreadGroup) take(s offsetstopic.Stay) {
	if !s.Left.IsZero() {
		u.Joined = s.Joined
		u.Left = s.Left
		u.MostMembers = max(u.MostMembers, s.MostMembers)
		u.LastClient = cmp.Or(s.Client, u.LastClient)
		u.LastHost = cmp.Or(s.Host, u.LastHost)
		u.EmptyBeforeSeconds = max(u.EmptyBeforeSeconds, int(s.EmptyBefore.Seconds()))
	}

	if !s.Commit.IsZero() {
		u.LastCommit = s.Commit
	}
}
