package offsets

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Limits of what one decoder keeps of membership. Where one cuts into a window, [Decoder.IsCut] says so.
const (
	maxGroups = 5000
	// maxRecords is the number of membership records kept per group, and maxRecordBytes bounds their memory.
	maxRecords     = 1200
	maxRecordBytes = 64 << 20
	// memberBytes and partitionBytes are the memory of one entry in a record.
	memberBytes    = 216
	partitionBytes = 24
	// maxChanges is the number of KIP-848 records kept per group to work out its membership, and maxHeld bounds the
	// sum of partitions in them.
	maxChanges = 60_000
	maxHeld    = 1_200_000
	// maxKnownMembers is the number of KIP-848 members whose client is remembered.
	maxKnownMembers = 60_000
	// thinAfterBytes is how much membership a group takes in before the limits are applied.
	thinAfterBytes = 6 << 20
)

// A KIP-848 group gets fewer records as they list more members in all.
const (
	// Up to fewRecords and fewMembers, there is one for each step of an assignment.
	fewRecords = 200
	fewMembers = 20_000
	// Up to manyMembers, there is one for each moment at which somebody came or went.
	manyMembers = 60_000
)

// thin applies the limits to what was added.
func (g *groupLog) thin() {
	g.thinClassic()
	g.consumer.thin()
	g.stale = true
	g.thinnedAtBytes = g.addedBytes
}

// thinClassic keeps the newest classic records within the limits.
func (g *groupLog) thinClassic() {
	g.classic = inOrder(g.classic)

	var later []diagnose.RecordMember
	bytes := 0

	for i, record := range slices.Backward(g.classic) {
		bytes += measureUnshared(record.Members, later)
		later = record.Members

		if !fitsLimits(len(g.classic)-i, bytes) {
			g.classic = slices.Clone(g.classic[i+1:])
			g.classicFloor = g.classic[0].offset
			return
		}
	}
}

// fitsLimits allows two records of any size, since it takes two to see who left.
func fitsLimits(records, bytes int) bool {
	return records <= 2 || (records <= maxRecords && bytes <= maxRecordBytes)
}

// measureUnshared estimates the memory that a record's members take beside those of a neighbouring record.
func measureUnshared(members, neighbours []diagnose.RecordMember) (bytes int) {
	for i := range members {
		bytes += memberBytes

		same := findMember(neighbours, members[i].ID)
		if same == nil || !slices.Equal(same.Partitions, members[i].Partitions) {
			bytes += partitionBytes * len(members[i].Partitions)
		}
	}

	return bytes
}

// shareMemory makes members use the strings and partitions that another record has of them.
func shareMemory(members, others []diagnose.RecordMember) {
	for i := range members {
		member := &members[i]
		same := findMember(others, member.ID)
		if same == nil {
			continue
		}

		member.ID = same.ID
		if member.ClientID == same.ClientID && member.Host == same.Host && member.InstanceID == same.InstanceID {
			member.ClientID = same.ClientID
			member.Host = same.Host
			member.InstanceID = same.InstanceID
		}

		if slices.Equal(member.Partitions, same.Partitions) {
			member.Partitions = same.Partitions
		}
	}
}

// findMember looks an id up among sorted members. It returns nil without it.
func findMember(members []diagnose.RecordMember, id string) *diagnose.RecordMember {
	i, found := sort.Find(len(members), func(i int) int { return cmp.Compare(id, members[i].ID) })
	if !found {
		return nil
	}
	return &members[i]
}

// thin drops the changes that say nothing new, and then the oldest until the rest is within the limits.
func (l *consumerLog) thin() {
	l.sort()
	l.dropRepeatedAssignments()

	from := len(l.changes)
	for held := 0; from > 0 && len(l.changes)-from < maxChanges && held <= maxHeld; {
		from--
		held += l.changes[from].size()
	}

	if from > 0 {
		l.dropOldest(from)
	}
}

// dropRepeatedAssignments keeps the first and the last of a member's records that differ only in their epoch. Every
// member writes one whenever any other comes or goes.
func (l *consumerLog) dropRepeatedAssignments() {
	type run struct{ first, last int }

	runs := map[string]run{}
	repeated := map[int64]bool{}

	for i, c := range l.changes {
		current, begun := runs[c.member]

		switch {
		case c.now == nil:
			delete(runs, c.member)
		case begun && c.now.renews(l.changes[current.first].now):
			repeated[l.changes[current.last].offset] = current.last != current.first
			runs[c.member] = run{current.first, i}
		default:
			runs[c.member] = run{i, i}
		}
	}

	l.changes = slices.DeleteFunc(l.changes, func(c change) bool { return repeated[c.offset] })
}

// dropOldest drops some changes, except those that say what the members held after them.
func (l *consumerLog) dropOldest(count int) {
	held := map[string]change{}

	for _, c := range l.changes[:count] {
		switch {
		case c.now != nil:
			held[c.member] = c
		case c.isDeparture():
			delete(held, c.member)
			if l.members[c.member].offset < c.offset {
				delete(l.members, c.member)
			}
		}
	}

	l.floor = max(l.floor, l.changes[count].offset)
	l.changes = append(slices.Collect(maps.Values(held)), l.changes[count:]...)
	l.sort()
}

// choosePoints returns the points that get a record, from the baseline of a moment on. It reports whether the oldest of
// them had to go.
func choosePoints(all []point, from time.Time) (chosen []point, isCut bool) {
	fromBaseline := func(points []point) []point {
		n := sort.Search(len(points), func(i int) bool { return points[i].at.After(from) })
		return points[max(0, n-recordsBeforeWindow):]
	}

	chosen = fromBaseline(all)
	if len(chosen) <= fewRecords && sumMembers(chosen) <= fewMembers {
		return chosen, false
	}

	settled := dropUnsettled(all)
	chosen = fromBaseline(settled)

	for delay := timeline.MaxRecordDelay / 16; delay <= timeline.MaxRecordDelay && sumMembers(chosen) > manyMembers; delay *= 2 {
		chosen = fromBaseline(mergePoints(settled, delay))
	}

	for members := sumMembers(chosen); !fitsLimits(len(chosen), members*memberBytes); chosen = chosen[1:] {
		members -= chosen[0].members
		isCut = true
	}

	return chosen, isCut
}

func sumMembers(points []point) (members int) {
	for _, p := range points {
		members += p.members
	}
	return members
}

// dropUnsettled leaves out the points that only show assignments on their way. The first is the baseline.
func dropUnsettled(points []point) (kept []point) {
	for i, p := range points {
		isAtEdge := i == 0 || i+1 == len(points)
		if isAtEdge || p.changesMembers() || points[i+1].changesMembers() {
			kept = append(kept, p)
		}
	}

	return kept
}

// mergePoints lets the last of the joins and departures within a delay stand for them all. It never merges two of the
// same member, so each departure still shows.
func mergePoints(points []point, delay time.Duration) (kept []point) {
	var began time.Time
	open := -1 // the index of the point that later ones may replace
	merged := map[string]bool{}
	isMerged := func(id string) bool { return merged[id] }

	for _, p := range points {
		switch {
		case !p.changesMembers():
			kept = append(kept, p)
		case open > 0 && p.at.Sub(began) <= delay && !slices.ContainsFunc(p.who, isMerged):
			kept = append(kept[:open], p)
		default:
			began = p.at
			open = len(kept)
			kept = append(kept, p)
			clear(merged)
		}

		for _, id := range p.who {
			merged[id] = true
		}
	}

	return kept
}
