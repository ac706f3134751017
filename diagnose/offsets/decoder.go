package offsets

import (
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Stats counts what a decoder was given.
type Stats struct {
	Records, Commits, Groups, KIP848, Skipped, Malformed int
	// Dropped counts records of groups above the decoder's limit.
	Dropped int
}

// Decoder collects the records of one partition. It is not safe for concurrent
// use.
type Decoder struct {
	only   map[string]bool
	groups map[string]*groupLog
	names  map[[16]byte]string
	oldest time.Time
	stats  Stats
	follow bool
	// commitsOf are the groups whose commits are kept; nil = all.
	commitsOf map[string]bool
	// last is the group of the record before: a request commits many partitions in a row.
	last selection
	// aborted are the records of aborted transactions.
	aborted []abortedBatch
}

// selection is what a decoder keeps of one group. log is nil where it keeps nothing.
type selection struct {
	name    string
	log     *groupLog
	commits bool
}

type groupLog struct {
	kip848   bool
	classic  []loggedRecord
	consumer consumerLog
	// adopted is a record from before a part of the log that wasn't read; nil without one.
	adopted *loggedRecord
	// records is the membership over time, of both protocols; stale says that
	// it lacks what was added last.
	records []loggedRecord
	stale   bool
	commits commitLog
	// added counts the membership records ever added, and addedBytes estimates their memory.
	added, addedBytes int
	// lastAt is the time of the newest record of any kind.
	lastAt time.Time
}

type loggedRecord struct {
	offset int64
	diagnose.GroupRecord
}

// NewDecoder returns a decoder for the named groups, or for every group of the
// partition (the scan of a coordinator) when none is named.
func NewDecoder(groups ...string) *Decoder {
	d := &Decoder{groups: map[string]*groupLog{}}
	if len(groups) > 0 {
		d.only = map[string]bool{}
		for _, g := range groups {
			d.only[g] = true
		}
	}

	return d
}

// NameTopics tells the names of topic ids. Records of KIP-848 groups hold ids
// only; a topic that is not named here appears by its id, and its commits are
// nobody's. It may be called again when topics were created.
func (d *Decoder) NameTopics(names map[[16]byte]string) { d.names = names }

// KeepCommitsOf skips the commits of all other groups by their key. Their membership is
// still decoded. It must be called before the first Add.
func (d *Decoder) KeepCommitsOf(groups ...string) {
	d.commitsOf = map[string]bool{}
	for _, g := range groups {
		d.commitsOf[g] = true
	}
}

// Add takes one record and says what it was, also for groups that were not
// asked for. Records of one piece must come in log order. It keeps no reference to
// the key or the value.
func (d *Decoder) Add(r Record) Kind {
	d.stats.Records++
	r.At = r.At.Add(-r.Ahead)
	if d.oldest.IsZero() || r.At.Before(d.oldest) {
		d.oldest = r.At.UTC()
	}

	kind := d.add(r)
	switch kind {
	case KindCommit:
		d.stats.Commits++
	case KindGroup:
		d.stats.Groups++
	case KindKIP848:
		d.stats.KIP848++
	case KindMalformed:
		d.stats.Malformed++
	case KindSkipped:
		d.stats.Skipped++
	}

	return kind
}

func (d *Decoder) add(r Record) Kind {
	_, kind := keyKind(r.Key)
	if kind == KindSkipped || kind == KindMalformed {
		return kind
	}

	group, ok := keyGroup(r.Key)
	if !ok || len(r.Value) > maxValueBytes {
		return KindMalformed
	}

	if d.last.log == nil || d.last.name != string(group) {
		if d.only != nil && !d.only[string(group)] {
			return kind
		}
		name := string(group)
		d.last = selection{name: name, log: d.group(name), commits: d.commitsOf == nil || d.commitsOf[name]}
	}

	g := d.last.log
	if g == nil {
		d.stats.Dropped++
		return kind
	}

	if kind != KindCommit {
		g.added++
		g.addedBytes = g.addedBytes + entryBytes + 2*len(r.Value)
	}

	if (kind != KindCommit || d.last.commits) && r.At.After(g.lastAt) {
		g.lastAt = r.At
	}

	switch {
	case kind == KindKIP848:
		return g.addConsumer(r)
	case kind == KindGroup:
		return g.addRecord(r)
	case d.last.commits:
		return g.commits.decode(r, r.Key[keyHeader+len(group):])
	}

	return kind
}

func (d *Decoder) group(name string) *groupLog {
	if g := d.groups[name]; g != nil {
		return g
	}
	if len(d.groups) >= maxGroups {
		return nil
	}

	g := &groupLog{}
	d.groups[name] = g

	return g
}

func (g *groupLog) addRecord(r Record) Kind {
	rec, err := decodeGroup(r)
	if err != nil {
		return KindMalformed
	}

	g.classic = append(g.classic, loggedRecord{r.Offset, rec})
	g.stale = true
	if len(g.classic) > 2*maxRecords {
		g.classic = newest(inOrder(g.classic))
	}

	return KindGroup
}

// Groups returns the names of the groups that have a record here, sorted.
func (d *Decoder) Groups() []string {
	out := make([]string, 0, len(d.groups))
	for name := range d.groups {
		out = append(out, name)
	}
	sort.Strings(out)
	return out
}

// Has reports whether a group has a record of any kind here.
func (d *Decoder) Has(group string) bool { return d.groups[group] != nil }

// KIP848 reports whether the group has records of the KIP-848 protocol, decoded
// or not.
func (d *Decoder) KIP848(group string) bool {
	g := d.groups[group]
	return g != nil && g.kip848
}

// Undecoded counts the KIP-848 records of a group that say who is a member and
// could not be decoded, and returns the reason of the first: a value version of
// the future, or damage.
func (d *Decoder) Undecoded(group string) (int, error) {
	g := d.groups[group]
	if g == nil {
		return 0, nil
	}
	return g.consumer.unread, g.consumer.first
}

// UnknownLost counts the KIP-848 members that were lost after windowStart and
// whose own record (key 5) was not read. It is written when a member joins and
// so may lie far before the group's last epoch; without it neither the client
// nor its timeouts are known. A classic record always holds them.
func (d *Decoder) UnknownLost(group string, windowStart time.Time) int {
	g := d.groups[group]
	if g == nil {
		return 0
	}
	return g.consumer.unknownLost(windowStart)
}

// entryBytes is roughly the memory of a group, a partition or a record, apart from its content.
const entryBytes = 150

// Size estimates the decoder's memory in bytes.
func (d *Decoder) Size() int {
	n := 0
	for _, g := range d.groups {
		n += (len(g.classic) + len(g.consumer.changes)) * g.addedBytes / max(1, g.added)
		n += entryBytes * (3 + len(g.commits.partitions))
		for _, ch := range g.commits.chunks {
			n += cap(ch.packed)
		}
	}

	return n
}

// Forget drops what no window from a moment on needs: earlier commits and classic membership
// records except the last few, and groups that were deleted by then.
func (d *Decoder) Forget(before time.Time) {
	aborted := d.abortedFilter()
	for name, g := range d.groups {
		g.commits.forget(before, aborted)
		g.sort(d.names)
		switch kept := g.fromBaseline(before); {
		case len(kept) > 0 && kept[len(kept)-1].Tombstone && g.lastAt.Before(before) && !g.lastAt.After(kept[len(kept)-1].At):
			delete(d.groups, name)
			d.last = selection{}
		case len(kept) < len(g.records) && !g.kip848:
			g.classic = slices.Clone(kept)
			g.adopted = nil
			g.records = nil
			g.stale = true
		}
	}

	d.aborted = slices.DeleteFunc(d.aborted, func(b abortedBatch) bool { return b.at.Before(before) })
}

// Stats returns what was added so far.
func (d *Decoder) Stats() Stats { return d.stats }

// Baseline reports whether the membership at windowStart is known: a
// membership record from before it (of a KIP-848 group: an epoch), or the
// group's beginning.
func (d *Decoder) Baseline(group string, windowStart time.Time) bool {
	g := d.groups[group]
	if g == nil {
		return false
	}

	g.sort(d.names)
	if len(g.records) == 0 {
		return false
	}

	first := g.records[0]
	if first.Protocol != "" {
		begun := g.consumer.changes[0].at
		return g.consumer.reachesBack(windowStart) && (!first.At.After(windowStart) || !first.At.After(begun))
	}

	return !first.At.After(windowStart) || (first.Generation <= 1 && !first.Tombstone)
}

// History returns what is known of one group: the membership records from the
// last one before windowStart on, oldest first, and the commits that date
// them. The caller fills in the Reading and OffsetsPartition (-1 here).
func (d *Decoder) History(group string, windowStart time.Time) diagnose.GroupHistory {
	h := diagnose.GroupHistory{OffsetsPartition: -1, From: d.oldest}
	g := d.groups[group]
	if g == nil {
		return h
	}

	h.Baseline = d.Baseline(group, windowStart)
	h.Records, h.Commits = d.Membership(group, windowStart), g.selectCommits()

	return h
}

// Membership returns the Records of [Decoder.History] without the cost of its commits.
func (d *Decoder) Membership(group string, windowStart time.Time) []diagnose.GroupRecord {
	g := d.groups[group]
	if g == nil {
		return nil
	}

	g.sort(d.names)
	var out []diagnose.GroupRecord
	for _, r := range g.fromBaseline(windowStart) {
		out = append(out, r.GroupRecord)
	}

	return out
}

// Changed lists the groups with a membership record after a moment, sorted.
func (d *Decoder) Changed(since time.Time) []string {
	var out []string
	for name, g := range d.groups {
		if g.sort(d.names); len(g.records) > 0 && g.records[len(g.records)-1].At.After(since) {
			out = append(out, name)
		}
	}

	sort.Strings(out)
	return out
}

// fromBaseline leaves out records older than the three before the window: the
// baseline, and the two that show what came before it.
func (g *groupLog) fromBaseline(windowStart time.Time) []loggedRecord {
	n := sort.Search(len(g.records), func(i int) bool { return g.records[i].At.After(windowStart) })
	return g.records[max(0, n-3):]
}

// sort puts everything in log order, drops what was added twice and brings the
// records up to date.
func (g *groupLog) sort(names map[[16]byte]string) {
	if !g.stale {
		return
	}
	g.classic = inOrder(g.classic)
	g.records = newest(converted(g.prependAdopted(inOrder(append(g.consumer.records(names), g.classic...)))))
	g.stale = false
}

func inOrder(rs []loggedRecord) []loggedRecord {
	sort.SliceStable(rs, func(i, j int) bool { return rs[i].offset < rs[j].offset })
	return uniq(rs, func(r loggedRecord) int64 { return r.offset })
}

// converted leaves out the end of a group that goes on at the same moment under
// the other protocol.
func converted(rs []loggedRecord) []loggedRecord {
	goesOn := func(i, j int) bool {
		return j >= 0 && j < len(rs) && rs[j].At.Equal(rs[i].At) && rs[j].Protocol != rs[i].Protocol && !rs[j].Tombstone
	}
	var out []loggedRecord

	for i, r := range rs {
		if !r.Tombstone || (!goesOn(i, i-1) && !goesOn(i, i+1)) {
			out = append(out, r)
		}
	}

	return out
}

func uniq[T any](in []T, offset func(T) int64) []T {
	out := in[:0]
	for i, x := range in {
		if i == 0 || offset(x) != offset(in[i-1]) {
			out = append(out, x)
		}
	}
	return out
}
