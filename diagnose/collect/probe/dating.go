package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// How old the records are that nobody has read yet: the index of the logs tells, and no
// record is read. Each request asks a leader about all partitions at once.

// RetiredAfter is the time without a reader after which a group is counted and not told,
// unless somebody asks about it or about all groups.
const RetiredAfter = 24 * time.Hour

// ages are the moments at which the logs of groups without members are looked up.
var ages = []time.Duration{10 * time.Minute, 2 * time.Hour, RetiredAfter}

// maxDated bounds the partitions whose oldest waiting record is dated. Beyond it, each group still gets one.
const maxDated = 5000

// datingRounds bounds the requests to a leader that date a group's oldest unread records, and
// datedReaders the groups of one partition that get theirs.
const datingRounds, datedReaders = 2, 3

// burstRounds more halve what is left, where those two were far off because records came in a burst.
const burstRounds = 3

// WaitingRecord is a record whose age is looked for: it lies between two records whose times
// are known.
type WaitingRecord struct {
	sweep.GroupPartition
	offset   int64
	from, to cluster.Mark
	rounds   int
}

// learn takes the first record at or after a moment.
func (u *WaitingRecord) learn(m cluster.Mark, at time.Time) {
	switch {
	case m.At.IsZero(): // not answered
	case m.Offset == u.offset:
		u.from = m
		u.to = m
	case m.Offset < 0 || m.Offset > u.offset:
		if at.Before(u.to.At) {
			u.to = cluster.Mark{Offset: max(m.Offset, u.offset+1), At: at}
		}
	case m.At.After(u.from.At) && !m.At.After(u.to.At):
		u.from = m
	}
}

// doubt is what a person would not notice.
func (u *WaitingRecord) doubt(now time.Time) time.Duration {
	return max(15*time.Second, now.Sub(u.to.At)/20)
}

func (u *WaitingRecord) vague(now time.Time) bool {
	return u.from.At.IsZero() || u.to.At.Sub(u.from.At) > u.doubt(now)
}

// wantsRound reports whether another request is worth it.
func (u *WaitingRecord) wantsRound(now time.Time) bool {
	farOff := !u.from.At.IsZero() && u.to.At.Sub(u.from.At) > 3*u.doubt(now)
	return (u.rounds < datingRounds && u.vague(now)) || (u.rounds < datingRounds+burstRounds && farOff)
}

// guess is the next moment to look at: where the record lies if they came at a steady pace,
// a little later or earlier, so that two rounds close in on it from both sides.
func (u *WaitingRecord) guess(now time.Time, later bool) time.Time {
	if u.from.At.IsZero() {
		return u.to.At.Add(-9 * max(time.Minute, now.Sub(u.to.At)))
	}

	span := u.to.At.Sub(u.from.At)
	if u.rounds >= datingRounds {
		return u.from.At.Add(span / 2)
	}

	at := u.from.At.Add(time.Duration(float64(span) * float64(u.offset-u.from.Offset) / float64(max(1, u.to.Offset-u.from.Offset))))
	edge := u.doubt(now) / 3
	if later {
		at = at.Add(edge)
	} else {
		at = at.Add(-edge)
	}

	// Never outside, or nothing is learnt.
	if least := u.from.At.Add(span / 20); at.Before(least) {
		return least
	}
	if most := u.to.At.Add(-span / 20); at.After(most) {
		return most
	}

	return at
}

// CloseIn narrows the doubt for all partitions at once, round by round.
func (pr *Prober) CloseIn(ctx context.Context, topo *cluster.Topology, open []*WaitingRecord, now time.Time) {
	for range datingRounds * datedReaders {
		asks := pickUnread(open, now)
		if len(asks) == 0 { // every group has had its turn
			asks = pickFirst(open, func(u *WaitingRecord) bool { return u.wantsRound(now) })
		}

		if len(asks) == 0 || ctx.Err() != nil {
			break
		}

		next := map[diagnose.TopicPartition]time.Time{}
		for tp, u := range asks {
			next[tp] = u.guess(now, u.rounds%2 == 0)
			u.rounds++
		}

		found, _ := cluster.AskLeaders(ctx, cluster.ByLeader(topo, slices.Collect(maps.Keys(asks))), pr.client.AtMoments(func(tp diagnose.TopicPartition) time.Time { return next[tp] }), cluster.PickMark)
		for _, u := range open {
			if m, ok := found[u.TopicPartition]; ok {
				u.learn(m, next[u.TopicPartition])
			}
		}
	}
}

// pickUnread chooses what the next round looks for. A request names a partition once, so
// of the groups that read it, the one that is furthest behind goes first.
func pickUnread(open []*WaitingRecord, now time.Time) map[diagnose.TopicPartition]*WaitingRecord {
	return pickFirst(open, func(u *WaitingRecord) bool { return u.rounds < datingRounds && u.vague(now) })
}

func pickFirst(open []*WaitingRecord, wanted func(*WaitingRecord) bool) map[diagnose.TopicPartition]*WaitingRecord {
	asks := map[diagnose.TopicPartition]*WaitingRecord{}
	for _, u := range open {
		if other := asks[u.TopicPartition]; wanted(u) && (other == nil || u.offset < other.offset) {
			asks[u.TopicPartition] = u
		}
	}
	return asks
}

// DateWaiting bounds the age of what waits for each group without members.
func (pr *Prober) DateWaiting(ctx context.Context, topo *cluster.Topology, groups []*sweep.Group, now time.Time) map[string][]*WaitingRecord {
	out := map[string][]*WaitingRecord{}
	var all []diagnose.TopicPartition

	for _, g := range groups {
		for _, c := range g.Commits {
			hasRoom := len(all) < maxDated || len(out[g.ID]) == 0
			if c.End <= c.Offset || !hasRoom {
				continue
			}

			record := &WaitingRecord{
				GroupPartition: sweep.GroupPartition{Group: g.ID, TopicPartition: c.TopicPartition},
				offset:         c.Offset,
				to:             cluster.Mark{Offset: c.End, At: now},
			}
			out[g.ID] = append(out[g.ID], record)

			if !pr.shared.recallDate(record) {
				all = append(all, c.TopicPartition)
			}
		}
	}

	parts := cluster.ByLeader(topo, all)
	marks := make([]map[diagnose.TopicPartition]cluster.Mark, len(ages))
	var wg source.Group

	for i, age := range ages {
		wg.Go(func() { marks[i] = pr.client.MarksAt(ctx, parts, now.Add(-age)) })
	}

	wg.Wait()
	for _, open := range out {
		for _, u := range open {
			for i, age := range ages {
				u.learn(marks[i][u.TopicPartition], now.Add(-age))
			}
		}
	}

	return out
}

// FindOldest is when the first of these records was written at the latest, zero when nothing is
// known.
func FindOldest(all []*WaitingRecord, now time.Time) time.Time {
	var at time.Time
	for _, u := range all {
		if known := !u.from.At.IsZero() || u.to.At.Before(now); known && (at.IsZero() || u.to.At.Before(at)) {
			at = u.to.At
		}
	}
	return at
}
