package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// These bound the memory of one group, so that a big one doesn't shorten that of all. The oldest changes go first.
const (
	maxSnapshots    = 64
	maxGroupEntries = maxEntries * 2 / 3
)

// watchedGroup is what the watcher remembers of one group. It keeps a snapshot for each change, not for each sample,
// and snapshots share the members that did not change.
type watchedGroup struct {
	id           string
	protocol     string
	protocolType string

	// The small fields stand together, because padding adds up over 20,000 groups.

	coordinator int32
	// wasCut says that it has lost snapshots to maxSnapshots or maxGroupEntries.
	wasCut bool
	// unlisted says that the group exists although no broker lists it.
	unlisted bool
	// hasHiddenTopics says that an ACL hides a part of its lag.
	hasHiddenTopics bool
	// hasReadablePart says that the last sample of its lag had the end of some partition.
	hasReadablePart bool
	// fellBehind says that the group fell behind during a gap in the watch, right before the last sample of its lag.
	fellBehind bool
	// unevenLag is what [watchedGroup.showsRepeatedStalls] said at the last sample.
	unevenLag bool
	// unowned counts the partitions of its topics that have neither an owner nor a commit.
	unowned uint16
	// unownedAt is the Unix minute in which unowned last rose.
	unownedAt int32
	// timeLag is its lag in seconds at the last sample, -1 if that is unknown.
	timeLag float32

	// reading is how the last attempt to describe the group went.
	reading   diagnose.Reading
	snapshots []storedSnapshot

	lag lagLog
	// lagReading is how the last attempt to read its lag went.
	lagReading diagnose.Reading
	// committedPartitions is the number of partitions that the last point of lag sums.
	committedPartitions int
	// members has each member's offsets. It is nil unless the offsets topic is closed.
	members *memberLogs
	// rests are the partitions that were behind at the last sample, sorted.
	rests restingOffsets
	// arrivals are nil unless a partition is minutes behind.
	arrivals map[diagnose.TopicPartition]arrival

	// health is as of the last sample of its lag; nil for a group that keeps up.
	health *diagnose.Health
	steady steadiness

	// lastRead is the last sign of a reader: a member, or a commit that moved.
	lastRead time.Time
	// createdAt is when the group appeared, zero if it was there when the watch began.
	createdAt time.Time
	// knownStem caches [watchedGroup.stem].
	knownStem string
	// disruptedAt is when it last lost a member or repeated a rebalance, or its offsets went back.
	disruptedAt time.Time
	// mostMembers is the largest size that it had.
	mostMembers int
	// timesEmptied is how often it was seen to become empty.
	timesEmptied int
	// advances counts the samples in which its offsets had moved on.
	advances int

	// missed counts complete lists in a row without the group; missedAt is the first of them.
	missed   int
	missedAt time.Time
	// undecided is the answer that left open whether the group exists.
	undecided diagnose.Reading
	// lastSeen is when its members and lag were last known.
	lastSeen time.Time
	// firstListed is when a broker first listed it, zero once an ACL or the service is known to hide it.
	firstListed time.Time
}

// storedSnapshot is a snapshot with its cost in memory.
type storedSnapshot struct {
	diagnose.GroupSnapshot
	// newEntries counts the entries that it doesn't share with the snapshot before.
	newEntries int
}

// last returns the newest snapshot, nil for a group that was never described.
func (g *watchedGroup) last() *diagnose.GroupSnapshot {
	if len(g.snapshots) == 0 {
		return nil
	}

	return &g.snapshots[len(g.snapshots)-1].GroupSnapshot
}

func (g *watchedGroup) hasMembers() bool { return g.last() != nil && len(g.last().Members) > 0 }

// isExcused reports whether the group's lag was judged, and is no harm.
func (g *watchedGroup) isExcused() bool { return g.health != nil && g.health.Healthy() }

// addSnapshot takes a new description and returns the members that are gone since the last one. The first
// description of a group loses nobody.
func (g *watchedGroup) addSnapshot(snapshot diagnose.GroupSnapshot) []diagnose.Loss {
	if len(snapshot.Members) > 0 {
		g.lastRead = snapshot.At
	}

	g.mostMembers = max(g.mostMembers, len(snapshot.Members))

	previous := g.last()
	if previous == nil {
		g.snapshots = append(g.snapshots, storedSnapshot{GroupSnapshot: snapshot})
		return nil
	}

	if SameSnapshot(*previous, snapshot) {
		previous.Until = snapshot.At
		return nil
	}

	losses := offsetstopic.CompareSnapshots(*previous, snapshot, g.id, g.coordinator)
	if len(losses) > 0 {
		g.disruptedAt = snapshot.At
		if len(snapshot.Members) == 0 {
			g.timesEmptied++
		}
	}

	members, newEntries := shareMembers(previous.Members, snapshot.Members)
	snapshot.Members = members
	g.snapshots = append(g.snapshots, storedSnapshot{GroupSnapshot: snapshot, newEntries: newEntries})

	for len(g.snapshots) > maxSnapshots || g.countEntries() > maxGroupEntries {
		g.snapshots = slices.Delete(g.snapshots, 0, 1)
		g.wasCut = true
	}

	if g.keepsRebalancing() || hasIdleMembers(snapshot) {
		g.disruptedAt = snapshot.At
	}

	return losses
}

// hasIdleMembers reports whether a rebalance has left several members without a partition, as when a process never closes
// its consumers.
func hasIdleMembers(snapshot diagnose.GroupSnapshot) bool {
	idle := 0
	for _, member := range snapshot.Members {
		if len(member.Partitions) == 0 {
			idle++
		}
	}

	return diagnose.GroupStateOf(snapshot) == diagnose.GroupStable && idle > 1 && idle < len(snapshot.Members)
}

// keepsRebalancing reports whether the snapshots show rebalances that repeat among the same members.
func (g *watchedGroup) keepsRebalancing() bool {
	last := g.last()

	// Only the newest snapshots with as many members can count, which spares a deploy the work.
	var alike []diagnose.GroupSnapshot
	for _, snapshot := range slices.Backward(g.snapshots) {
		if len(snapshot.Members) != len(last.Members) {
			break
		}
		alike = append(alike, snapshot.GroupSnapshot)
	}

	slices.Reverse(alike)
	_, repeats := timeline.FindDescribedRepetition(alike, last.At)

	return repeats
}

// SameSnapshot reports whether nothing but the time differs between two samples of a group.
func SameSnapshot(a, b diagnose.GroupSnapshot) bool {
	return a.State == b.State &&
		a.Assignor == b.Assignor &&
		a.Epoch == b.Epoch &&
		slices.EqualFunc(a.Members, b.Members, sameMember)
}

func sameMember(a, b diagnose.Member) bool {
	return a.ID == b.ID &&
		a.InstanceID == b.InstanceID &&
		a.ClientID == b.ClientID &&
		a.Host == b.Host &&
		a.Epoch == b.Epoch &&
		slices.Equal(a.Partitions, b.Partitions)
}

// shareMembers makes the current members use the strings and partitions of the previous ones, so that those exist
// once in memory. It also counts the entries that are new.
func shareMembers(previous, current []diagnose.Member) (shared []diagnose.Member, newEntries int) {
	if slices.EqualFunc(previous, current, sameMember) {
		return previous, 0
	}

	byID := make(map[string]diagnose.Member, len(previous))
	for _, member := range previous {
		byID[member.ID] = member
	}

	for i := range current {
		member := &current[i]

		old, stayed := byID[member.ID]
		if stayed {
			member.ID = old.ID
			member.InstanceID = old.InstanceID
			member.ClientID = old.ClientID
			member.Host = old.Host
		}

		if stayed && slices.Equal(old.Partitions, member.Partitions) {
			member.Partitions = old.Partitions
			newEntries++
		} else {
			newEntries += countMemberEntries(*member)
		}
	}

	return current, newEntries
}

// countMemberEntries is a member's cost in memory: one entry, and one more for every six partitions, which need as much.
func countMemberEntries(member diagnose.Member) int { return 1 + len(member.Partitions)/6 }

// addLag takes a sample of the group's lag, which is the sum over a number of partitions.
func (g *watchedGroup) addLag(point diagnose.LagPoint, partitions int, reading diagnose.Reading) {
	g.lagReading = reading
	if !reading.Usable() {
		return
	}

	previous := g.lag.last
	hasPrevious := g.lag.n > 0

	if hasPrevious && point.CommittedTotal > previous.committed {
		g.lastRead = g.dateCommit(previous.at(), point.At)
		g.advances++
	}

	// A sum that lacks partitions is smaller without any rewind.
	isComparable := hasPrevious && reading.OK() && partitions >= g.committedPartitions
	if isComparable && point.CommittedTotal < previous.committed {
		g.disruptedAt = point.At
	}

	// A partition counts from its first commit. The backlog that it brings along is no growth.
	hasNewPartitions := partitions > g.committedPartitions
	if hasNewPartitions && point.Total > previous.total() {
		g.lag = lagLog{}
	}

	if reading.OK() || hasNewPartitions {
		g.committedPartitions = partitions
	}

	g.lag.add(packLag(point))
}

// dateCommit returns the latest possible moment of a commit that came between two samples. If the members left
// between them, they committed before they left.
func (g *watchedGroup) dateCommit(after, by time.Time) time.Time {
	emptiedMeanwhile := len(g.snapshots) > 1 && !g.hasMembers() && g.last().At.After(after)
	if emptiedMeanwhile {
		return timeline.Earlier(g.last().At, by)
	}

	return by
}

// forget drops what ended before a cutoff. The current snapshot always stays.
func (g *watchedGroup) forget(cutoff time.Time) {
	expired := 0
	for expired < len(g.snapshots)-1 {
		hasEnded := g.snapshots[expired].Until.Before(cutoff) && !g.snapshots[expired+1].At.After(cutoff)
		if !hasEnded {
			break
		}

		expired++
	}

	g.snapshots = slices.Delete(g.snapshots, 0, expired)
	g.lag.forget(cutoff)

	if g.members != nil && g.members.forget(cutoff) {
		g.members = nil
	}
}

// countEntries is how much memory the group's changes hold, see [countMemberEntries]. The first snapshot doesn't
// count, because one stays whatever is forgotten.
func (g *watchedGroup) countEntries() int {
	changes := g.snapshots[min(1, len(g.snapshots)):]

	entries := 0
	for _, change := range changes {
		entries += 1 + change.newEntries
	}

	return entries
}

// listSnapshots copies the snapshots that overlap a span.
func (g *watchedGroup) listSnapshots(from, to time.Time) []diagnose.GroupSnapshot {
	var overlapping []diagnose.GroupSnapshot

	for i, stored := range g.snapshots {
		snapshot := stored.GroupSnapshot

		// A snapshot is in force until the next one begins.
		endedBefore := i+1 < len(g.snapshots) && !g.snapshots[i+1].At.After(from)
		if endedBefore || snapshot.At.After(to) {
			continue
		}

		if snapshot.Until.After(to) {
			snapshot.Until = to
		}

		overlapping = append(overlapping, snapshot)
	}

	return overlapping
}

func (g *watchedGroup) listLagPoints(from, to time.Time) []diagnose.LagPoint {
	var points []diagnose.LagPoint

	for sample := range g.lag.all() {
		if at := sample.at(); !at.Before(from) && !at.After(to) {
			points = append(points, sample.point())
		}
	}

	return points
}
