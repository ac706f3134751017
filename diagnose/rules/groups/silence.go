package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// sameRequest joins the commits of one request.
const sameRequest = 100 * time.Millisecond

// handOver is how long after a rebalance a commit may still be the former owner's: Kafka accepts one for
// any partition, and kafka-go sends the last ones of an assignment in the next generation.
const handOver = 2 * time.Second

// commitOwners tells for each commit which member held its partition then.
func commitOwners(g *diagnose.Group) []string {
	if !g.History.Usable() {
		return nil
	}
	h := g.History
	out := make([]string, len(h.Commits))
	rec, owners := -1, map[diagnose.TopicPartition]string{}
	for i, c := range h.Commits {
		for rec+1 < len(h.Records) && !settledAt(h, rec+1).After(c.At) {
			rec++
			owners = map[diagnose.TopicPartition]string{}
			for _, m := range h.Records[rec].Members {
				for _, p := range m.Partitions {
					owners[p] = m.ID
				}
			}
		}
		out[i] = owners[c.TopicPartition]
	}
	return out
}

// settledAt is the moment from which a record's assignment holds.
func settledAt(h diagnose.GroupHistory, i int) time.Time {
	r := h.Records[i]
	if r.StateAt.IsZero() || i > 0 && h.Records[i-1].Generation == r.Generation {
		return r.At
	}
	return r.StateAt
}

// inOneRequest says whether two commits were sent together. Most have the same timestamp,
// which is cheaper to see than a difference.
func inOneRequest(earlier, later time.Time) bool {
	return later.Equal(earlier) || later.Sub(earlier) <= sameRequest
}

// requests are the distinct commit requests of a member in (from, to], by the
// index of one commit each.
func (s *groupHistory) requests(id string, from, to time.Time) []int {
	var out []int
	for _, i := range s.owned[id] {
		c := &s.g.History.Commits[i]
		if !c.At.After(from) || c.At.After(to) {
			continue
		}
		if n := len(out); n > 0 && inOneRequest(s.g.History.Commits[out[n-1]].At, c.At) {
			out[n-1] = i
			continue
		}
		out = append(out, i)
	}
	return out
}

// measureSilence measures the member's silence and narrows the moment of its drop.
func (l *loss) measureSilence() {
	l.sil = silence{commit: -1, served: -1, join: -1}
	if !l.s.hasRecords() {
		return
	}
	own := l.s.requests(l.m.ID, time.Time{}, l.by)
	if len(own) > 0 && (l.survivors <= 0 || l.commitAt(own[len(own)-1]).Sub(l.joined) >= handOver) {
		l.sil.known = true
		l.sil.commit = own[len(own)-1]
		l.sil.last = l.s.g.History.Commits[l.sil.commit].At
		l.sil.rhythm = l.longestGap(own, time.Time{})
	}
	if l.unread() {
		l.sil.known = false
		return
	}
	l.boundJoin()
	l.sil.idle = l.nothingToDo()
	if l.sil.known {
		l.sil.lo, l.sil.hi = max(0, l.after.Sub(l.sil.last)), max(0, l.by.Sub(l.sil.last))
	}
	l.findSurvivorCommits()
	l.still = l.stillness()
}

// unread says that the drop was seen after the log had been read: the member may
// have committed, and left, in between. One that had been silent for far longer than
// usual by then did not do both in the moment between the two reads of one look.
func (l *loss) unread() bool {
	asOf := l.s.g.History.AsOf
	if l.rec >= 0 || asOf.IsZero() || !asOf.Before(l.by) {
		return false
	}
	silent := l.sil.known && l.sil.rhythm > 0 && asOf.Sub(l.sil.last) > 3*l.sil.rhythm
	return !silent || l.by.Sub(asOf) > skew
}

// longestGap is the longest time between requests, the last dozen only; with
// an end, the time from the last one to it counts too.
func (l *loss) longestGap(reqs []int, end time.Time) time.Duration {
	reqs = reqs[max(0, len(reqs)-rhythmRequests):]
	var gap time.Duration
	for i := 1; i < len(reqs); i++ {
		gap = max(gap, l.commitAt(reqs[i]).Sub(l.commitAt(reqs[i-1])))
	}
	if len(reqs) < minRhythm && end.IsZero() {
		return 0
	}
	if !end.IsZero() && len(reqs) > 0 {
		gap = max(gap, end.Sub(l.commitAt(reqs[len(reqs)-1])))
	}
	return gap
}

const (
	// rhythmRequests is how far back a member's rhythm is looked for.
	rhythmRequests = 12
	// minRhythm is the number of requests below which there is no rhythm.
	minRhythm = 3
)

func (l *loss) commitAt(i int) time.Time { return l.s.g.History.Commits[i].At }

// boundJoin bounds the others' time to rejoin, and with it the moment of the
// drop from below: it lies at most that long before the end of the join phase.
func (l *loss) boundJoin() {
	if l.rec < 0 {
		return
	}
	end := settledAt(l.s.g.History, l.rec)
	l.by = facts.Earliest(l.by, end)
	l.sil.join = l.joinBound(end)
	if l.sil.join >= 0 {
		l.after = facts.Latest(l.after, end.Add(-l.sil.join))
	}
	l.after = facts.Earliest(l.after, l.by)
}

// joinBound is the survivors' longest gap between commits around the drop plus
// a heartbeat: a survivor hears of the rebalance at its next heartbeat and
// rejoins at its next poll. It is never above the rebalance timeout. A KIP-848
// group waits for nobody.
func (l *loss) joinBound(end time.Time) time.Duration {
	if epochs(l.s.g.History, l.rec) {
		return 0
	}
	limit := time.Duration(-1)
	if l.rebalance() > 0 {
		limit = l.rebalance()
	}
	stayed := l.s.change(l.rec).stayed
	if len(stayed) == 0 {
		return 0 // an empty group is written down at once
	}
	var gap time.Duration
	for _, m := range stayed {
		if len(m.Partitions) == 0 {
			continue // nothing to process: it polls all the time
		}
		from := l.sil.last
		if from.IsZero() {
			from = end.Add(-2 * max(l.rebalance(), l.session()))
		}
		reqs := l.s.requests(m.ID, from.Add(-max(l.session(), 10*time.Second)), end)
		if len(reqs) == 0 {
			return limit
		}
		gap = max(gap, l.longestGap(reqs, end))
	}
	gap += l.heartbeat()
	if limit >= 0 {
		return min(gap, limit)
	}
	return gap
}

// nothingToDo says that the next owner found the offsets where the member had
// left them.
func (l *loss) nothingToDo() bool {
	before, done := map[diagnose.TopicPartition]int64{}, map[diagnose.TopicPartition]bool{}
	for i, c := range l.s.g.History.Commits {
		if l.s.owners[i] == l.m.ID {
			before[c.TopicPartition] = c.Offset
			continue
		}
		was, held := before[c.TopicPartition]
		if !held || done[c.TopicPartition] || !c.At.After(l.after) {
			continue
		}
		done[c.TopicPartition] = true
		if c.Offset > was {
			return false
		}
	}
	return len(done) > 0
}

// quietSince is the last sign of life of the member: its last commit, or its
// join if it never committed. Where neither is known, the drop less a session
// timeout stands for it.
func (l *loss) quietSince() time.Time {
	switch {
	case l.sil.known:
		return l.sil.last
	case !l.joined.IsZero():
		return l.joined
	default:
		return l.after.Add(-max(l.session(), 10*time.Second))
	}
}

// lastActive is quietSince, or the later rebalance that a classic member took part in.
func (l *loss) lastActive() time.Time {
	if at := l.assignedAt(); l.s.classic() && !at.IsZero() {
		return facts.Latest(at, l.sil.last)
	}
	return l.quietSince()
}

// findSurvivorCommits looks for commits of others that were accepted while the member
// was silent.
func (l *loss) findSurvivorCommits() {
	from := l.quietSince()
	for _, m := range l.others() {
		reqs := l.s.requests(m, from, l.by)
		if len(reqs) == 0 {
			continue
		}
		gap := l.commitAt(reqs[0]).Sub(from)
		for i := 1; i < len(reqs); i++ {
			gap = max(gap, l.commitAt(reqs[i]).Sub(l.commitAt(reqs[i-1])))
		}
		gap = max(gap, l.after.Sub(l.commitAt(reqs[len(reqs)-1])))
		if l.session() > 0 && gap < l.silentAtLeast() {
			l.sil.served, l.sil.steady = reqs[len(reqs)-1], true
			return
		}
	}
}

// others are the ids of the members beside this one in the last listing.
func (l *loss) others() []string {
	if l.last < 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(l.s.seen[l.last].ids), func(id string) bool { return id == l.m.ID })
}

// leftAfterJoining says that it never committed, and was out sooner after a rebalance than its session can expire.
func (l *loss) leftAfterJoining() bool {
	at := l.assignedAt()
	return l.s.classic() && l.sil.commit < 0 && !at.IsZero() && l.by.Sub(at) < min(l.silentAtLeast(), l.rebalance()-pollSlack)
}

// leftAtOnce says that the member was dropped sooner after its last commit than
// any timeout allows, so that it must have left or been removed.
func (l *loss) leftAtOnce() bool {
	return l.sil.known && l.session() > 0 && l.sil.hi < l.silentAtLeast()
}

// brokeRhythm says that the silence was far longer than its usual time between
// commits: a client that closes commits first and would not be silent.
func (l *loss) brokeRhythm() bool {
	return l.sil.known && !l.sil.idle && l.sil.rhythm > 0 && l.sil.lo > 3*l.sil.rhythm
}

// stoppedCommitting says that its silence can be held against its timers as it is: it broke
// the member's rhythm, and no slow survivor stretched it.
func (l *loss) stoppedCommitting() bool {
	return l.session() > 0 && l.brokeRhythm() && (l.sil.join == 0 || l.sil.steady)
}

// noticedWithin is how much longer than the timer a silence usually is: the last commit is up to an
// interval old, and the survivors learn of the rebalance at their next heartbeat.
func (l *loss) noticedWithin() time.Duration {
	return l.sil.rhythm + min(l.heartbeat(), defaultHeartbeat) + skew
}

// pastSession says that its session would have run out long before, had the
// whole process been silent. Where it committed too rarely to have a rhythm, a second
// session stands for that.
func (l *loss) pastSession() bool {
	if l.session() == 0 || !l.sil.known || l.sil.idle {
		return false
	}
	if l.sil.rhythm == 0 {
		return l.sil.lo > 2*l.session()+l.heartbeat()
	}
	return l.brokeRhythm() && l.sil.lo > l.session()+l.sil.rhythm+l.heartbeat()
}

// longGone says that it has been away for longer than a pause explains: twice
// the session timeout after the drop, so three since it fell silent, and longer than last time.
func (l *loss) longGone() bool {
	if l.back != nil || l.logged() {
		return false
	}
	pause := 2 * cmp.Or(l.session(), defaultSession)
	if before := l.findPrevious(); before != nil && !before.leftAtOnce() {
		pause = max(pause, before.back.at.Sub(before.by)*3/2)
	}
	return l.away() > pause
}

// sampling is how far apart two looks at a group may be: the watcher lists
// groups every 10 s.
const sampling = 10 * time.Second

// exactWithin allows for the watcher's 10 s, and for records that follow the survivors' rejoin.
const exactWithin = 12 * time.Second

// words writes the silence as an interval, or as one number where it is one.
func (x silence) words() string {
	if x.hi-x.lo < 1500*time.Millisecond || say.Seconds(x.lo) == say.Seconds(x.hi) {
		return say.Seconds(x.hi)
	}
	if x.lo < time.Second {
		return "at most " + say.Seconds(x.hi)
	}
	return fmt.Sprintf("%s to %s", say.Seconds(x.lo), say.Seconds(x.hi))
}

// before says how long before the drop the last commit was.
func (x silence) before() string {
	if x.hi < 50*time.Millisecond {
		return "right before it dropped out"
	}
	return x.words() + " before it dropped out"
}

// A member's timeouts, as far as a source shows them. 0 = not known.

// defaultSession is session.timeout.ms of a classic client since Kafka 3.0 (KIP-735),
// and the broker's group.consumer.session.timeout.ms (KIP-848).
const defaultSession = 45 * time.Second

// defaultHeartbeat is heartbeat.interval.ms of a classic client that does not set
// it, defaultGroupBeat the broker's group.consumer.heartbeat.interval.ms (KIP-848).
const (
	defaultHeartbeat = 3 * time.Second
	defaultGroupBeat = 5 * time.Second
)

func ms(n int32) time.Duration { return time.Duration(max(0, n)) * time.Millisecond }

// session is how long the coordinator waits for a heartbeat.
func (l *loss) session() time.Duration { return ms(l.m.SessionTimeoutMS) }

// rebalance is how long it waits for the member to rejoin: max.poll.interval.ms of Java
// and librdkafka.
func (l *loss) rebalance() time.Duration { return ms(l.m.RebalanceTimeoutMS) }

// heartbeat is the heartbeat interval that the rules reckon with: what a KIP-848
// group is set to, else a third of the session timeout, which clients are told not to
// go above (KIP-62).
func (l *loss) heartbeat() time.Duration {
	if n := l.setHeartbeat(); n > 0 {
		return n
	}
	return l.session() / 3
}

// setHeartbeat is the heartbeat interval where a source shows it: that of a KIP-848
// group is a setting, a classic client's is in no record.
func (l *loss) setHeartbeat() time.Duration {
	if l.s.classic() {
		return 0
	}
	if n := ms(l.s.serverSetting("consumer.heartbeat.interval.ms")); n < l.session() {
		return n
	}
	return 0
}

// usualHeartbeat is the interval of whoever does not set it.
func (l *loss) usualHeartbeat() time.Duration {
	if l.s.classic() {
		return defaultHeartbeat
	}
	return defaultGroupBeat
}

// longestHeartbeat is the interval that bounds the pause which ends a session, and where
// it is from. Where no source shows it, it is the longest that is likely: a third of the
// session (KIP-62), and not below the default, which many leave alone when they shorten
// the session.
func (l *loss) longestHeartbeat() (time.Duration, string) {
	third := l.session() / 3
	switch n := l.setHeartbeat(); {
	case n > 0:
		return n, "the setting of the group or its broker"
	case l.s.classic() && third < defaultHeartbeat && l.session() > defaultHeartbeat:
		return defaultHeartbeat, "not in any record; this is the clients' default"
	default:
		return third, "not in any record; a third of the session at most, as Kafka asks, " + say.Seconds(l.usualHeartbeat()) + " by default"
	}
}

// silentAtLeast is the shortest silence that lets a session run out: the
// session timeout less one heartbeat interval.
func (l *loss) silentAtLeast() time.Duration { return l.session() - l.heartbeat() }

// surelySilent is the shortest standstill that ends a session with the heartbeat
// interval that is set, or else the default one: 42 s of 45 s. With a longer interval,
// which no record shows, less is enough; then it is not sure.
func (l *loss) surelySilent() time.Duration {
	if n := l.setHeartbeat(); n > 0 {
		return l.session() - n
	}
	return l.session() - min(l.heartbeat(), l.usualHeartbeat())
}

// syncSlack is how much later than its rebalance timeout a pending member can
// be dropped: the coordinator's timer (measured 0.02 s).
const syncSlack = time.Second

// pollSlack covers the time between a poll and the commit that it sends.
const pollSlack = 500 * time.Millisecond

// defaultRebalance is the rebalance timeout of franz-go, Sarama and Connect.
const defaultRebalance = 60 * time.Second

// wasSilentForSession also holds where the session is too short to break a rhythm: 10 s, with a commit every 5 s.
func (l *loss) wasSilentForSession() bool {
	return l.session() > 0 && l.sil.known && !l.sil.idle && l.sil.rhythm > 0 && l.sil.rhythm < l.session() &&
		l.sil.hi >= l.surelySilent()-skew && l.sil.hi <= l.session()+l.noticedWithin()
}
