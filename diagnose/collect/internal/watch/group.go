package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// maxSnapshots bounds the memory of one group: the oldest changes go first.
const maxSnapshots = 64

// watchedGroup is what the watcher remembers of one group: its changes, not its
// samples. Snapshots share the members that did not change.
type watchedGroup struct {
	id, protocol, protocolType string
	// The small fields stand together, as padding counts 20,000 times.
	coordinator int32
	// isSuccessor says that it took over from another pod's group.
	isSuccessor bool
	// unlisted says that it exists although no broker lists it.
	unlisted bool
	// hasHiddenTopics says that an ACL hides a part of its lag.
	hasHiddenTopics bool
	// hasReadablePart says that the last sample of its lag had the end of some partition.
	hasReadablePart bool
	// fellBehind says that it did during a gap before the last sample of its lag.
	fellBehind bool
	// unevenLag is what [groupRing.lagsAgainAndAgain] said at the last sample.
	unevenLag bool
	// unowned counts the partitions of its topics that have neither an owner nor a commit. unownedAt is the Unix minute in which it last rose.
	unowned   uint16
	unownedAt int32
	// timeLag is its lag in seconds at the last sample, -1 if that is unknown.
	timeLag float32
	// reading is how the last attempt to describe it went.
	reading    diagnose.Reading
	snapshots      []storedSnapshot
	lag        lagLog
	lagReading diagnose.Reading
	// committedPartitions is the number of partitions that the last point of lag sums.
	committedPartitions int
	// dense are the points between those of lag, where the offsets topic is closed.
	dense lagLog
	// rests are the partitions that were behind at the last sample, sorted.
	rests []restingOffset
	// arrivals are nil unless a partition is minutes behind.
	arrivals map[diagnose.TopicPartition]arrival
	// health is as of the last sample at its lag; nil for a group that keeps up.
	health *diagnose.Health
	steady steadiness
	// lastRead is the last sign of a reader: a member, or a commit that moved.
	lastRead time.Time
	// createdAt is when it appeared, zero if it was there when the watch began. upset is when it last
	// lost a member, or its offsets went back.
	createdAt, disruptedAt time.Time
	// mostMembers is the largest size that it had, memberless how often it was seen to become empty.
	mostMembers, timesEmptied int
	// advances counts the samples in which its offsets had moved on.
	advances int
	// missed counts complete lists in a row without the group; missedAt is the
	// first of them.
	missed   int
	missedAt time.Time
	// undecided is the answer that left open whether it exists.
	undecided diagnose.Reading
	// lastSeen is when its members and lag were last known.
	lastSeen time.Time
	// firstListed is when it was first listed, zero once an ACL or the service is known to hide it.
	firstListed time.Time
}

// storedSnapshot is a sample with the entries that the one before does not hold.
type storedSnapshot struct {
	diagnose.GroupSnapshot
	newEntries int
}

func (r *watchedGroup) last() *diagnose.GroupSnapshot {
	if len(r.snapshots) == 0 {
		return nil
	}
	return &r.snapshots[len(r.snapshots)-1].GroupSnapshot
}

func (r *watchedGroup) hasMembers() bool { return r.last() != nil && len(r.last().Members) > 0 }

// isExcused says that the group's lag was judged, and is no harm.
func (r *watchedGroup) isExcused() bool { return r.health != nil && r.health.Healthy() }

// addSnapshot takes a new sample and returns the members that are gone since the last
// one. The first sample at a group loses nobody.
func (r *watchedGroup) addSnapshot(s diagnose.GroupSnapshot) []diagnose.Loss {
	if len(s.Members) > 0 {
		r.lastRead = s.At
	}

	r.mostMembers = max(r.mostMembers, len(s.Members))
	prev := r.last()
	if prev == nil {
		r.snapshots = append(r.snapshots, storedSnapshot{GroupSnapshot: s})
		return nil
	}

	if SameSnapshot(*prev, s) {
		prev.Until = s.At
		return nil
	}

	losses := history.CompareSnapshots(*prev, s, r.id, r.coordinator)
	if len(losses) > 0 {
		if r.disruptedAt = s.At; len(s.Members) == 0 {
			r.timesEmptied++
		}
	}

	var fresh int
	s.Members, fresh = shareMembers(prev.Members, s.Members)
	r.snapshots = append(r.snapshots, storedSnapshot{s, fresh})

	if len(r.snapshots) > maxSnapshots {
		r.snapshots = slices.Delete(r.snapshots, 0, len(r.snapshots)-maxSnapshots)
	}

	return losses
}

// SameSnapshot reports whether nothing but the time differs between two samples of a group.
func SameSnapshot(a, b diagnose.GroupSnapshot) bool {
	return a.State == b.State && a.Assignor == b.Assignor && a.Epoch == b.Epoch && slices.EqualFunc(a.Members, b.Members, sameMember)
}

func sameMember(a, b diagnose.Member) bool {
	return a.ID == b.ID && a.InstanceID == b.InstanceID && a.ClientID == b.ClientID && a.Host == b.Host &&
		a.Epoch == b.Epoch && slices.Equal(a.Partitions, b.Partitions)
}

// shareMembers replaces members of the new snapshot by equal ones of the old,
// so that their strings and partitions exist once. It also returns the entries
// that are new.
func shareMembers(old, now []diagnose.Member) ([]diagnose.Member, int) {
	if slices.EqualFunc(old, now, sameMember) {
		return old, 0
	}

	fresh := 0
	byID := make(map[string]diagnose.Member, len(old))
	for _, m := range old {
		byID[m.ID] = m
	}

	for i, m := range now {
		was, ok := byID[m.ID]
		if ok {
			now[i].ID, now[i].InstanceID, now[i].ClientID, now[i].Host = was.ID, was.InstanceID, was.ClientID, was.Host
		}

		if ok && slices.Equal(was.Partitions, m.Partitions) {
			now[i].Partitions = was.Partitions
			fresh++
			continue
		}

		fresh += entriesOf(m)
	}

	return now, fresh
}

// entriesOf is what a member takes: one entry, and one more for six partitions,
// which need as much memory.
func entriesOf(m diagnose.Member) int { return 1 + len(m.Partitions)/6 }

func (r *watchedGroup) addLag(p diagnose.LagPoint, committed int, reading diagnose.Reading) {
	r.lagReading = reading
	if !reading.Usable() {
		return
	}

	if r.lag.n > 0 && p.CommittedTotal > r.lag.last.committed {
		r.lastRead = r.dateCommit(r.lag.last.at(), p.At)
		r.advances++
	}

	if r.lag.n > 0 && reading.OK() && committed >= r.committedPartitions && p.CommittedTotal < r.lag.last.committed {
		r.disruptedAt = p.At
	}

	// A partition counts from its first commit. The backlog that it brings along is no growth.
	if committed > r.committedPartitions && p.Total > r.lag.last.total() {
		r.lag = lagLog{}
		r.dense = lagLog{}
	}

	if reading.OK() || committed > r.committedPartitions {
		r.committedPartitions = committed
	}

	r.lag.add(packLag(p))
}

// dateCommit returns the latest moment of a commit that came between two samples. Members that left meanwhile made it before.
func (r *watchedGroup) dateCommit(after, by time.Time) time.Time {
	if len(r.snapshots) > 1 && !r.hasMembers() && r.last().At.After(after) {
		return facts.Earliest(r.last().At, by)
	}
	return by
}

// forget drops what ended before the cut. The current snapshot always stays.
func (r *watchedGroup) forget(before time.Time) {
	n := 0
	for n < len(r.snapshots)-1 && r.snapshots[n].Until.Before(before) && !r.snapshots[n+1].At.After(before) {
		n++
	}
	r.snapshots = slices.Delete(r.snapshots, 0, n)
	r.lag.forget(before)
}

// countEntries is how much its changes hold, see [entriesOf]. The first sample is not among
// them: it stays whatever is forgotten.
func (r *watchedGroup) countEntries() int {
	n := 0
	for _, s := range r.snapshots[min(1, len(r.snapshots)):] {
		n += 1 + s.newEntries
	}
	return n
}

// listSnapshots copies those that overlap the span.
func (r *watchedGroup) listSnapshots(from, to time.Time) []diagnose.GroupSnapshot {
	var out []diagnose.GroupSnapshot
	for i, x := range r.snapshots {
		s := x.GroupSnapshot

		// A snapshot is in force until the next one begins.
		if (i+1 < len(r.snapshots) && !r.snapshots[i+1].At.After(from)) || s.At.After(to) {
			continue
		}
		if s.Until.After(to) {
			s.Until = to
		}

		out = append(out, s)
	}

	return out
}

func (r *watchedGroup) listLagPoints(from, to time.Time) []diagnose.LagPoint {
	var out []diagnose.LagPoint
	for p := range r.lag.all() {
		if at := p.at(); !at.Before(from) && !at.After(to) {
			out = append(out, p.point())
		}
	}
	return out
}

// steadiness is what the samples show of a group's commits before it stopped.
type steadiness struct {
	// run counts the latest samples before each of which it committed wherever records waited. untilMS is the last of such a run.
	run int32
	// broke says that its present stop came right after such a run. A sign is dated within the window only, so that is decided once.
	broke   bool
	untilMS int64
	// commits are those of the last sample, kept only while that shows it stopped. A pointer keeps all other groups small.
	commits *[]sweep.Commit
}

// arrival is when the record at a committed offset arrived.
type arrival struct{ offset, atMS int64 }
